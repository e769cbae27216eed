/** What muster says of real agents on an active and a passive node, and what asking them leaves behind. */
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import type { NextBootVerdict } from '../../../../src/report/next-boot-verdict.ts';
import { primitive } from '../../../advice/support/cib.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { bannedIf, clone, group } from '../../../support/cib-configuration.ts';
import { awaitIdle, awaitObstacles, awaitRunning, configure, sh } from '../../lab/support/cluster/resource-site.ts';
import { awaitBootRun, deploy } from '../../lab/support/site.ts';

const siteAgent = `#!/bin/sh
. /usr/lib/ocf/lib/heartbeat/ocf-shellfuncs
case $1 in
  meta-data) echo '<resource-agent name="Site"><version>1.0</version><parameters/><actions/></resource-agent>' ;;
  start) touch /run/site ;;
  stop) rm -f /run/site ;;
  monitor) [ -e /run/site ] || exit 7 ;;
  validate-all)
    logger trace-of-agent
    for file in /var/log/open.log /tmp/trace /var/tmp/trace /dev/shm/trace; do echo trace-of-agent >>$file; done
    [ "$(ip -o link show up)" = '' ] || exit 5
    [ ! -e /etc/hang ] || { setsid sleep 4711 & sleep 4711; }
    check_binary appctl ;;
esac
`;
const shopUnit = `[Unit]\nRequires=srv-data.mount\n[Service]\nEnvironmentFile=/etc/shop/env\nExecStart=/bin/sleep infinity\n`;
const programs = {
  '/usr/lib/ocf/resource.d/lab/Site': siteAgent,
  '/usr/sbin/modprobe': '#!/bin/sh\nexit 1\n',
  '/usr/local/bin/fuser': '#!/bin/sh\nexit 1\n',
  '/usr/sbin/fence_mock': `#!/bin/sh\necho '<resource-agent name="fence_mock"><parameters/><actions/></resource-agent>'\n`,
  // The nodes need no uplink for this stand-in.
  '/usr/local/bin/ping': '#!/bin/sh\n[ ! -e /etc/no-uplink ]\n',
  '/var/lib/shared/job': '#!/bin/sh\nwhile sleep 60; do :; done\n',
};
const app = group(
  'app',
  primitive('fs', 'ocf:heartbeat:Filesystem', {
    device: '/var/lib/shared',
    directory: '/srv/data',
    fstype: 'none',
    options: 'bind',
  }),
  primitive('link', 'ocf:heartbeat:symlink', { link: '/etc/shop', target: '/srv/data' }),
  primitive('job', 'ocf:heartbeat:anything', { binfile: '/srv/data/job' }),
  primitive('web', 'ocf:heartbeat:nginx'),
  primitive('shop', 'systemd:shop'),
  primitive('site', 'ocf:lab:Site'),
);
const ping = primitive('uplink', 'ocf:pacemaker:ping', { host_list: '127.0.0.1', dampen: '0' }).replace('10s', '2s');

let lab: Lab;
let passive: LabNode;
let active: LabNode;

beforeAll(async () => {
  lab = await Lab.create({ nodes: 2, suite: 'trixie-services', daemons: 'dummy-pcsd' });
  [passive, active] = [lab.node('n1'), lab.node('n2')];
  for (const node of lab.nodes) {
    for (const [path, text] of Object.entries(programs)) await node.write(path, text, 0o755);
    await node.write('/usr/local/bin/appctl', '#!/bin/sh\n', 0o750);
    await node.write('/var/lib/shared/env', '');
    await node.write('/var/log/open.log', '', 0o666);
    await node.write('/etc/systemd/system/shop.service', shopUnit);
    await deploy(node, { config: 'version: 1\nservices: [corosync, pacemaker]\n' });
    await node.boot();
  }
  for (const node of lab.nodes) {
    await awaitBootRun(node);
    await sh(node, 'systemctl disable --now nginx; mkdir -p /srv/data');
  }
  await sh(active, 'until crm_mon -1 | grep -q "Online: . n1 n2"; do sleep 0.3; done');
  const rule = bannedIf('app', '<expression id="lost" attribute="pingd" operation="lt" value="1"/>');
  const homes = ['app', 'fence'].map(id => `<rsc_location id="${id}-home" rsc="${id}" node="n2" score="9"/>`);
  await configure(active, {
    resources: app + clone('uplinks', ping) + primitive('fence', 'stonith:fence_mock'),
    constraints: rule + homes.join(''),
  });
  await awaitRunning(active, 'site');
  await awaitIdle(active);
});
afterAll(() => lab.down());

async function forecastOf(node: LabNode): Promise<NextBootVerdict> {
  return (JSON.parse((await node.muster(['plan', '--format', 'json'])).stdout) as { nextBoot: NextBootVerdict })
    .nextBoot;
}

async function change(node: LabNode, script: string, undo: string): Promise<void> {
  onTestFinished(async () => void (await sh(node, undo)));
  await sh(node, script);
}

const remove = (node: LabNode, path: string) => change(node, `mv ${path} ${path}.away`, `mv ${path}.away ${path}`);

it('says that both sound nodes start, and leaves no trace', async () => {
  const sound = { outcome: 'starts', reasons: [], unknown: [] };
  expect(await forecastOf(active)).toMatchObject(sound);
  expect(await forecastOf(passive)).toMatchObject({
    ...sound,
    limits: expect.arrayContaining(['shop', 'job'].map(id => `the files of ${id} that come with another resource`)),
  });
  const traces = await sh(
    passive,
    'journalctl --sync; journalctl -b; cat /var/log/open.log; find /tmp /var/tmp /dev/shm',
  );
  expect(traces).not.toMatch(/trace-of-agent|\/trace$|FAILED SU|systemd-(analyze|temporary)-/m);
});

it('raises an alarm for what root finds missing, and a doubt for the rest', async () => {
  for (const path of ['/usr/sbin/fence_mock', '/usr/local/bin/appctl', '/usr/sbin/nginx']) await remove(passive, path);
  const { reasons, unknown } = await forecastOf(passive);
  expect(reasons.map(({ message }) => message)).toEqual([
    'fence (stonith:fence_mock) is not installed here: the agent is missing or not executable',
    'site (ocf:lab:Site) is not installed here: the program appctl is missing or not executable',
  ]);
  expect(unknown.join()).toContain('nginx binary not found');
});

it('counts a missing file where the storage is mounted', async () => {
  await remove(active, '/srv/data/env');
  expect((await forecastOf(active)).summary).toBe('this node could not run shop');
});

it('refuses a reboot that would harm the peer', async () => {
  await change(passive, 'systemctl enable nginx', 'systemctl disable nginx');
  await change(passive, "echo '/var/lib/shared /srv/data none bind' >>/etc/fstab", "sed -i '$d' /etc/fstab");
  expect((await forecastOf(passive)).reasons.map(({ code }) => code)).toEqual([
    'boot-takes-storage',
    'resource-enabled',
  ]);
  expect((await passive.muster(['status', '--check'])).exitCode).toBe(1);
  expect((await passive.muster(['down', '--strict', '--dry-run'])).exitCode).toBe(1);
});

it('leaves nothing of a hanging agent, even if muster is killed', async () => {
  const awaitEnd = "while pgrep -xf 'sleep 4711'; do sleep 0.2; done";
  await change(passive, 'touch /etc/hang', 'rm /etc/hang');
  await sh(passive, `muster plan & until pgrep -xf 'sleep 4711'; do sleep 0.2; done; kill -KILL $!`);
  // crm_resource itself would give up after 20 s.
  await sh(passive, `timeout 15 sh -c "${awaitEnd}"`);

  expect((await forecastOf(passive)).unknown).toContain('the agent of site (ocf:lab:Site) has not answered in time');
  await sh(passive, awaitEnd);
});

it('warns on the passive node when its ping fails', async () => {
  await change(passive, 'touch /etc/no-uplink', 'rm /etc/no-uplink');
  const { health, obstacles } = await awaitObstacles(passive, 'resource-not-here');
  expect([health, obstacles[0]?.message]).toEqual(['WARNING', expect.stringContaining('pingd (from uplink) is 0')]);
});
