/** What a boot and a reload prove on two real nodes, and that asking leaves no line in a log. */
import { expect, test } from 'vitest';
import type { NextBootVerdict } from '../../../../src/report/next-boot-verdict.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { minTimeoutMs } from '../../../harnesses/lab/poll.ts';
import { sh } from '../../lab/support/cluster/resource-site.ts';
import { reboot, runningSite } from '../support/next-boot/site.ts';

const conf = '/etc/corosync/corosync.conf';

async function planAfter(node: LabNode, script: string): Promise<string> {
  await sh(node, script);
  const { nextBoot } = JSON.parse((await node.muster(['plan', '--format', 'json'])).stdout) as {
    nextBoot: NextBootVerdict;
  };
  return [nextBoot.outcome, ...nextBoot.reasons.map(({ message }) => message), ...nextBoot.unknown].join('; ');
}

test('a forecast logs nothing, and takes from a reload only what is in use', async () => {
  await using lab = await runningSite('networkd');
  const [n1, n2] = [lab.node('n1'), lab.node('n2')];
  const logs = 'journalctl --sync; journalctl -t corosync | cat - /var/log/corosync/*.log | grep -c exiting || true';
  const logged = await sh(n1, logs);
  const restore = `cp /root/conf ${conf}`;

  expect.soft(await planAfter(n1, `cp ${conf} /root/conf; ${restore}; muster status --check || true`)).toBe('starts');
  const silentFault = `sed -i -e 's/to_syslog: yes/&\\nto_stderr: no/' -e 's/version: 2/version: 3/' ${conf}`;
  expect.soft(await planAfter(n1, silentFault)).toMatch(/^waits; .*only parse version 2/);
  expect.soft(await planAfter(n1, `${restore}; mv /var/log/corosync /root`)).toMatch(/^waits; .*Can't open logfile/);
  expect.soft(await planAfter(n1, 'mkdir /var/log/corosync')).toBe('starts');
  await sh(n1, 'rmdir /var/log/corosync; mv /root/corosync /var/log');
  expect.soft(await sh(n1, logs)).toBe(logged);

  const reloadWith = async (lines: string) => {
    const edit = `sed -i 's/transport: knet/&\\n${lines}/' ${conf}`;
    await sh(n2, edit);
    return planAfter(n1, `${edit}; corosync-cfgtool -R`);
  };
  expect.soft(await reloadWith('token: 6000\\nconsensus: 9000')).toBe('starts');
  expect
    .soft(await reloadWith('interface {\\nlinknumber: 0\\nmcastport: 5415\\n}'))
    .toMatch(/^waits; .*mcastport 5415, but the cluster runs with 5405/);
  const failedReload = `echo '}' >>${conf}; corosync-cfgtool -R || true; ${restore}`;
  expect.soft(await planAfter(n1, failedReload)).toMatch(/^unknown; .*the last reload of corosync has failed/);

  expect.soft(await planAfter(n1, 'rm /usr/lib/*/libnss3.so')).toMatch(/^stays-down; .*libnss3.so not found/);
  const empty = 'for file in /usr/lib*/pacemaker/pacemaker-controld; do install /dev/null $file; done';
  expect.soft(await planAfter(n1, empty)).toMatch(/ldd cannot read \S+pacemaker-controld/);
}, 600_000);

test('the file of init covers optional entries, and a rescued boot is no proof', async () => {
  await using lab = await runningSite('networkd');
  const n1 = lab.node('n1');
  const optional = `echo '  store: { unit: store, required: false, timeout: 5s }'`;
  await sh(n1, 'cp /etc/muster/muster.yaml /root; rm /etc/muster/muster.yaml');
  expect.soft(await planAfter(n1, 'muster init; test -s /etc/muster/muster.yaml')).toBe('starts');
  const withOptional = `{ grep -v store /root/muster.yaml; ${optional}; } >/etc/muster/muster.yaml`;
  expect.soft(await planAfter(n1, withOptional)).toBe('starts');
  expect.soft(await planAfter(n1, 'systemctl disable store')).toMatch(/^unknown; store \(optional\): .*not enabled/);

  await sh(n1, 'systemctl enable store');
  await n1.write('/etc/systemd/network/br0.netdev', '[NetDev]\nName=br0\nKind=bridge\n');
  await n1.write('/etc/systemd/network/10-host0.network', '[Match]\nName=host0\n[Network]\nBridge=br1\n');
  await n1.write(
    '/etc/systemd/network/br0.network',
    '[Match]\nName=br0\n[Network]\nAddress=10.77.0.11/24\nConfigureWithoutCarrier=yes\n',
  );
  await sh(n1, 'systemctl mask systemd-networkd-wait-online');
  await reboot(n1);
  await n1.waitForUnit('muster.service', 'active', 2 * minTimeoutMs);
  const rescue = `ip address flush host0; ip link set host0 up master br0
until corosync-quorumtool -l | grep -q n2; do sleep 0.3; done`;
  expect.soft(await planAfter(n1, rescue)).toMatch(/^unknown; .*no boot has proved .* saw no other node/);
}, 600_000);
