/** Each obstacle on real nodes, and its remedy up to a resource that runs. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { StatusDocument } from '../../../../src/commands/status/output/json-and-metrics.ts';
import { corosyncConf, hosts } from '../../../harnesses/lab/cluster-files.ts';
import { contractSuites, isFull } from '../../../harnesses/lab/debian-tree.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { poll } from '../../../harnesses/lab/poll.ts';
import { pickSuitesForTurn } from '../../../harnesses/lab/turns.ts';
import { enableFencing, endFencing, installFenceAgent } from '../support/cluster/fence-agent.ts';
import { awaitBootRun, deploy, readFindings, readReport } from '../support/site.ts';

const firewall = 'ipproto 17 dport 5405 blackhole';
const sh = (node: LabNode, script: string) => node.execChecked(['sh', '-ec', script], { timeout: 120_000 });

/** Waits until `muster status` has exactly this obstacle, or none, and returns its remedy. */
async function has(node: LabNode, code: string): Promise<string> {
  let last: StatusDocument | undefined;
  const isSo = async () => {
    last = JSON.parse((await node.muster(['status', '--format', 'json'])).stdout) as StatusDocument;
    return last.headline?.word === 'READY' && last.obstacles.map(obstacle => obstacle.code).join() === code;
  };
  await poll(`"${code}" on ${node.name}`, 90_000, isSo, 500).catch((error: unknown) => {
    throw new Error(JSON.stringify(last?.headline), { cause: error });
  });
  return last?.headline?.remedy ?? '';
}

async function follow(node: LabNode, code: string, ...commands: string[]): Promise<void> {
  const remedy = await has(node, code);
  for (const command of commands) {
    expect(remedy).toContain(command);
    // pcs asks a question first.
    await sh(node, command.startsWith('pcs') ? `${command} --force` : command);
  }
}

/** `warning` is the code of the obstacle that remains. */
async function works(node: LabNode, warning = ''): Promise<void> {
  await poll(
    'the resource runs',
    90_000,
    async () => (await node.exec(['crm_resource', '-r', 'work', '--locate'])).stdout.includes('running on'),
    500,
  );
  expect((await has(node, warning)) === '').toBe(warning === '');
}

describe.each(pickSuitesForTurn(contractSuites))('two nodes of %s that are READY', suite => {
  let lab: Lab;
  let n1: LabNode;
  let n2: LabNode;

  beforeAll(async () => {
    lab = await Lab.create({ nodes: 2, suite, daemons: 'dummy-pcsd' });
    [n1, n2] = [lab.node('n1'), lab.node('n2')];
    for (const node of lab.nodes) {
      await deploy(node, { config: 'version: 1\nservices: [corosync, pacemaker]\n' });
      await installFenceAgent(node);
      await lab.box.runChecked(['ip', '-n', node.name, 'rule', 'add', ...firewall.split(' ')]);
      await node.boot();
    }
  });
  afterAll(() => lab.down());

  it("behind a firewall that drops corosync's packets", async () => {
    for (const node of lab.nodes) {
      expect(await awaitBootRun(node)).toBe('active');
      expect((await node.muster(['report'])).stdout).toMatch(/^READY .*, but corosync does not see n\d/);
      expect(await has(node, 'peer-unseen')).toMatch(/^(?!.*unblock).*UDP 5405/);
    }
    expect((await n1.muster(['status', '--check'])).exitCode).toBe(2);
    for (const node of lab.nodes) await sh(node, `ip rule del ${firewall}`);
    await poll('both are online', 90_000, async () => (await sh(n1, 'crm_mon -1')).includes('Online: [ n1 n2 ]'), 500);
    await sh(n1, `cibadmin -C -o resources -X '<primitive id="work" class="ocf" provider="pacemaker" type="Dummy"/>'`);
    await works(n1);
    expect((await n1.muster(['status', '--check'])).exitCode).toBe(0);
  });

  it.runIf(isFull)('with a full disk, after which pacemaker does not write by itself', async () => {
    await sh(
      n1,
      'mount -t tmpfs -o size=4M tmpfs /mnt; cp -a /var/lib/pacemaker/. /mnt; mount --bind /mnt /var/lib/pacemaker',
    );
    await sh(n1, '! cat /dev/zero >/mnt/big; crm_attribute -n kept -v yes');
    await poll('the write fails', 60_000, async () => (await n1.journal()).includes('disk writes after'), 200);
    expect((await n1.muster(['up'])).stdout).toMatch(/^READY .*, but \/var\/lib\/pacemaker is full/);
    expect((await readFindings(n1)).map(({ code }) => code)).toContain('disk-full');
    await sh(n1, 'rm /mnt/big');
    await follow(
      n1,
      'cib-unsaved',
      'pkill -PIPE -x pacemaker-based',
      'crm_attribute -n last-lrm-refresh -v $(date +%s)',
    );
    await works(n1);
    expect(await n1.read('/var/lib/pacemaker/cib/cib.xml')).toContain('name="kept"');
  });

  it.runIf(isFull)('after /etc/hosts has sent one of them to 127.0.1.1', async () => {
    await n2.systemctl('stop', 'corosync');
    // A peer that has left in order is no obstacle.
    await works(n1);
    await n2.write('/etc/corosync/corosync.conf', corosyncConf(2).replace(n2.address, 'n2'));
    await n2.write('/etc/hosts', `127.0.1.1 n2\n${hosts(2)}`);
    await n2.systemctl('start', 'pacemaker');
    expect(await has(n2, 'ring-loopback')).toContain('127.0.1.1 in /etc/hosts');
    await n2.write('/etc/hosts', hosts(2));
    await follow(n2, 'ring-loopback', 'systemctl restart corosync && muster up');
    await works(n2);
  });

  it.runIf(isFull)('while the fencing of the other one does not end', async () => {
    await enableFencing(n1, 'n2');
    await n2.crash();
    // The network of a node outlives it.
    await n2.cut();
    await has(n1, 'peer-unclean');
    await endFencing(n1);
    await works(n1, 'peer-out');
  });

  it.runIf(isFull).each([
    ['its fence device', 'stonith_admin --fence n2'],
    ['an administrator', 'stonith_admin --confirm n2'],
  ])('of which one starts alone, until %s proves that the other one is off', async (_, proof) => {
    await sh(n1, 'systemctl stop corosync; systemctl restart muster');
    const { outcome, advice, findings } = await readReport(n1);
    expect([outcome, findings.at(-1)?.code]).toEqual(['ready', 'peer-silent']);
    expect(advice).toMatch(/^(?!.*(unblock|confirm)).*stonith_admin --fence n2/);
    // From here on, only the word of an administrator counts.
    if (proof.includes('confirm'))
      await sh(n1, `cibadmin --delete -X '<primitive id="fencing"/>'; crm_attribute -n stonith-enabled -v false`);
    await sh(n1, proof);
    await follow(n1, 'peer-fenced', 'pcs quorum unblock');
    await works(n1, 'peer-out');
  });
});

it.runIf(isFull).each(pickSuitesForTurn(contractSuites))(
  'both nodes of %s name the fencing of one that is online',
  async suite => {
    await using lab = await Lab.create({ nodes: 2, suite, daemons: 'dummy-pcsd' });
    const n1 = lab.node('n1');
    for (const node of lab.nodes) {
      await deploy(node, { config: 'version: 1\nservices: [corosync, pacemaker]\n' });
      await installFenceAgent(node);
      await node.boot();
    }
    for (const node of lab.nodes) await awaitBootRun(node);
    await sh(n1, 'until crm_mon -1 | grep -q "Online: . n1 n2"; do sleep 0.3; done');
    await enableFencing(n1, 'n2');
    await sh(n1, 'until stonith_admin --list n2 | grep -q fencing; do sleep 0.3; done');
    await sh(n1, 'systemd-run stonith_admin --reboot n2');
    for (const node of lab.nodes) expect(await has(node, 'fencing-pending')).toContain('stonith_admin --history');
  },
);
