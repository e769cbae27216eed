/** A running cluster whose whole configuration a test replaces, and an agent that fails when a file in /run tells it to. */
import { expect, vi } from 'vitest';
import type { StatusDocument } from '../../../../../src/commands/status/output/json-and-metrics.ts';
import type { ClusterObstacle } from '../../../../../src/lib/messages/findings/findings.ts';
import type { Suite } from '../../../../harnesses/lab/debian-tree.ts';
import type { LabNode } from '../../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../../harnesses/lab/lab.ts';
import { poll } from '../../../../harnesses/lab/poll.ts';
import { configuration, type Configuration } from '../../../../support/cib-configuration.ts';
import { awaitBootRun, deploy } from '../site.ts';
import { installFenceAgent } from './fence-agent.ts';

const agent = `#!/bin/sh
own=/run/lab/\${OCF_RESOURCE_INSTANCE%:*}
case $1 in
  meta-data) echo '<resource-agent name="Service"><version>1.0</version><parameters/><actions/></resource-agent>' ;;
  start)
    [ ! -e $own.fails ] || { echo 'ocf-exit-reason:the data folder is missing' >&2; exit 1; }
    [ ! -e $own.prints ] || { echo starting; echo 'the lock file exists' >&2; exit 1; }
    [ ! -e $own.wrong ] || exit 6
    while [ -e $own.slow ]; do sleep 0.2; done
    echo 0 >$own ;;
  stop) [ ! -e $own.stuck ] || exit 1; rm -f $own ;;
  promote) echo 8 >$own ;;
  demote) echo 0 >$own ;;
  monitor) [ ! -e $own.missing ] || exit 5; exit $(cat $own 2>/dev/null || echo 7) ;;
esac
`;

export const sh = (node: LabNode, script: string): Promise<string> =>
  node.execChecked(['timeout', '110', 'sh', '-ec', script], { timeout: 120_000 });

export async function installServiceAgent(node: LabNode): Promise<void> {
  await node.write('/usr/lib/ocf/resource.d/lab/Service', agent, 0o755);
  await node.write('/etc/tmpfiles.d/lab.conf', 'd /run/lab\n');
}

export async function twoRunningNodes(suite: Suite): Promise<Lab> {
  const lab = await Lab.create({ nodes: 2, suite, daemons: 'dummy-pcsd' });
  for (const node of lab.nodes) {
    await deploy(node, { config: 'version: 1\nservices: [corosync, pacemaker]\n' });
    await installServiceAgent(node);
    await installFenceAgent(node);
    await node.boot();
  }
  for (const node of lab.nodes) await awaitBootRun(node);
  return lab;
}

export async function configure(node: LabNode, wanted: Configuration): Promise<void> {
  await node.write('/root/configuration.xml', configuration(wanted));
  await sh(node, 'cibadmin --replace --scope configuration --xml-file /root/configuration.xml');
}

export async function awaitIdle(node: LabNode): Promise<void> {
  const dc = "$(crm_mon -1 | grep -oP 'Current DC: \\K\\S+')";
  await sh(node, `until timeout 5 crmadmin --status ${dc} | grep -q S_IDLE; do sleep 0.3; done`);
}

/** Leaves two online nodes without resources, failures and attributes. */
export async function reset(lab: Lab): Promise<void> {
  const n1 = lab.node('n1');
  for (const node of lab.nodes) await sh(node, 'rm -f /run/lab/*.*; systemctl start pacemaker');
  await configure(n1, {});
  await sh(n1, 'until crm_mon -1 | grep -q "Online: . n1 n2"; do sleep 0.3; done');
  await awaitIdle(n1);

  // Pacemaker may forget a resource that is removed during its start, and so never stop it.
  for (const node of lab.nodes) await sh(node, 'rm -f /run/lab/*');
  await sh(n1, 'crm_resource --cleanup');
  await awaitIdle(n1);
}

export async function readStatus(node: LabNode): Promise<StatusDocument> {
  return JSON.parse((await node.muster(['status', '--format', 'json'])).stdout) as StatusDocument;
}

/** On a busy machine a tool may answer too late, and muster then knows less. */
export function eventually<Result>(check: () => Promise<Result>): Promise<Result> {
  return vi.waitFor(check, { timeout: 150_000, interval: 700 });
}

/** Waits until `muster status` has exactly these obstacles. Their absence counts only if all checks have finished. */
export async function awaitObstacles(node: LabNode, ...codes: readonly string[]): Promise<StatusDocument> {
  let last: StatusDocument | undefined;
  const check = async () => {
    last = await readStatus(node);
    const isReady = last.daemons.every(({ unit, ready }) => ready === true || unit.includes('qdevice'));
    if (codes.length === 0 && last.unchecked.length > 0) return undefined;
    return isReady && last.obstacles.map(({ code }) => code).join() === codes.join() ? last : undefined;
  };
  return poll(`"${codes.join()}" on ${node.name}`, 150_000, check, 700).catch(async (error: unknown) => {
    const { stdout } = await node.exec(['crm_mon', '-1rfL']);
    throw new Error(`${JSON.stringify([last?.headline, last?.obstacles, last?.unchecked])}\n${stdout}`, {
      cause: error,
    });
  });
}

export async function awaitRunning(node: LabNode, resource: string): Promise<void> {
  await sh(node, `until crm_resource --resource ${resource} --locate 2>&1 | grep -q 'running on'; do sleep 0.3; done`);
}

/** Runs a command that the remedy must have. */
export async function followRemedy(
  node: LabNode,
  { remedy }: Pick<ClusterObstacle, 'remedy'>,
  command: string,
): Promise<void> {
  expect(remedy).toContain(command);
  await sh(node, command);
}
