/** The running web cluster, in which n1 is the active node and n2 the passive one. */
import type { LabNode } from '../../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../../harnesses/lab/lab.ts';
import { minTimeoutMs, poll } from '../../../../harnesses/lab/poll.ts';
import { requireOutput } from '../../../../harnesses/lab/run.ts';
import { sh } from '../../../lab/support/cluster/resource-site.ts';
import { powerOn, serviceAddress, setUp } from './setup.ts';

/** Both nodes have the file of `muster init`, and have booted through muster. */
export async function webCluster(): Promise<Lab> {
  const lab = await Lab.create({ nodes: 2, suite: 'trixie-server', ring: 'late', daemons: 'dummy-pcsd' });
  try {
    await setUp(lab);
    await Promise.all(lab.nodes.map(powerOn));
    await awaitHealthy(lab);
    await Promise.all(lab.nodes.map(installMuster));
    for (const node of lab.nodes) {
      await reboot(node);
      await awaitHealthy(lab);
    }
    return lab;
  } catch (error) {
    await lab.down();
    throw error;
  }
}

async function installMuster(node: LabNode): Promise<void> {
  for (const verb of ['init', 'install']) requireOutput([verb], await node.muster([verb]));
}

export async function reboot(node: LabNode): Promise<void> {
  await node.poweroff();
  await powerOn(node);
}

export async function succeeds(node: LabNode, script: string): Promise<boolean> {
  return (await node.exec(['sh', '-ec', script])).exitCode === 0;
}

export async function clusterStatus(node: LabNode): Promise<string> {
  return (await node.exec(['crm_mon', '-1rfA'])).stdout;
}

/** The cluster has nothing left to do, and `crm_mon` shows all of the patterns. */
export async function isSettled(node: LabNode, ...patterns: readonly RegExp[]): Promise<boolean> {
  const status = await clusterStatus(node);
  const dc = /Current DC: (n\d)/.exec(status)?.[1];
  if (dc === undefined || !patterns.every(pattern => pattern.test(status))) return false;
  return succeeds(node, `timeout 5 crmadmin --status ${dc} | grep -q S_IDLE`);
}

export async function awaitSettled(node: LabNode, ...patterns: readonly RegExp[]): Promise<void> {
  const check = (): Promise<boolean> => isSettled(node, ...patterns);
  await poll(`an idle cluster with ${patterns.join(' ')}`, minTimeoutMs, check, 500).catch(async (error: unknown) => {
    throw new Error(`${String(error)}\n${await clusterStatus(node)}\n${(await node.journal()).slice(-4_000)}`, {
      cause: error,
    });
  });
}

export async function awaitHealthy(lab: Lab): Promise<void> {
  await awaitSettled(lab.node('n1'), /Online: \[ n1 n2/, /Started: \[ n1 n2/, /nginx\):\s+Started/);
  for (const node of lab.nodes) {
    await node.waitForBoot();
    await sh(node, 'until [ "$(systemctl show -P MainPID muster)" = 0 ]; do sleep 0.5; done');
  }
}

/** The node's database writes to the shared disk, and a client gets the page from the floating address. */
export async function serves(node: LabNode): Promise<boolean> {
  if (!(await succeeds(node, 'redis-cli save | grep -qx OK'))) return false;
  const request = `ip neighbour flush dev lan; chroot /run/box/tree curl -s --noproxy '*' -m 5 http://${serviceAddress}/`;
  return (await node.box.run(['sh', '-c', request])).stdout === 'shop';
}
