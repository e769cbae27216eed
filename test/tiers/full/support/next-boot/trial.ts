/** Changes a node of a running cluster, lets muster predict its next boot, and reboots it. */
import { expect, test } from 'vitest';
import type { NextBootVerdict } from '../../../../../src/report/next-boot-verdict.ts';
import type { LabNode } from '../../../../harnesses/lab/lab-node.ts';
import { minTimeoutMs, poll } from '../../../../harnesses/lab/poll.ts';
import { awaitIdle, readStatus, sh } from '../../../lab/support/cluster/resource-site.ts';
import { reboot, runningSite, type Manager } from './site.ts';

export interface Change {
  readonly title: string;
  readonly manager: Manager;
  readonly script: string;
  readonly onPeer?: string;
  /** The code of a reason, or else the outcome. The default is `starts`. */
  readonly says?: string;
}

interface Played {
  readonly ofPlan: NextBootVerdict;
  readonly ofStatus: NextBootVerdict | null;
  readonly findings: NextBootVerdict['reasons'];
  readonly cameBack: boolean;
}

async function play({ manager, script, onPeer = '' }: Change): Promise<Played> {
  await using lab = await runningSite(manager);
  const [n1, n2] = [lab.node('n1'), lab.node('n2')];
  // Monitoring has run before, so it has to notice the change by itself.
  await readStatus(n1);
  await sh(n1, script);
  await sh(n2, onPeer);
  const ofStatus = (await readStatus(n1)).nextBoot;
  const { stdout } = await n1.muster(['plan', '--format', 'json']);
  const { nextBoot: ofPlan, findings } = JSON.parse(stdout) as {
    nextBoot: NextBootVerdict;
    findings: NextBootVerdict['reasons'];
  };

  await reboot(n1);
  await poll('the boot is decided', minTimeoutMs, () => isDecided(n1), 1000);
  return { ofPlan, ofStatus, findings, cameBack: await takesOver(n1, n2) };
}

/** True once muster has ended its first attempt, or the boot has ended without muster. */
async function isDecided(node: LabNode): Promise<boolean> {
  const { activeState, restarts } = await node.unit('muster.service');
  const { stdout } = await node.exec(['systemctl', 'is-system-running']);
  return restarts > 0 || (activeState !== 'activating' && !/initializing|starting/.test(stdout));
}

async function takesOver(node: LabNode, peer: LabNode): Promise<boolean> {
  if ((await node.unit('pacemaker.service')).activeState !== 'active') return false;
  // knet needs a few pings until it uses a link, and nothing announces that it never will.
  const join = 'until crm_mon -1 | grep -q "Online: . n1 n2"; do sleep 1; done';
  if ((await peer.exec(['timeout', '15', 'sh', '-c', join])).exitCode !== 0) return false;
  await sh(
    peer,
    'crm_standby --node n2 --update on; while crm_resource -r fs --locate | grep -q n2; do sleep 0.5; done',
  );
  await awaitIdle(peer);
  return (await node.unit('web.service')).activeState === 'active';
}

/** Declares the tests of one network manager. Each manager has a file of its own, so that they run beside each other. */
export function testChanges(manager: Manager, harmful: readonly Change[], harmless: readonly Change[]): void {
  const own = [...harmful, ...harmless].filter(change => change.manager === manager);
  test.each(own.map(change => [change.title, change] as const))('%s', async (_, change) => {
    const { ofPlan, ofStatus, findings, cameBack } = await play(change);
    const details = [
      ofPlan.outcome,
      ...(ofPlan.outcome === 'unknown' ? findings : ofPlan.reasons).map(({ code }) => code),
    ];
    expect(details, JSON.stringify(ofPlan)).toContain(change.says ?? 'starts');
    // On a busy machine, monitoring may not get all its answers in time.
    const hasTimedOut = ofStatus?.unfinished ?? ofStatus?.unknown.join().includes('has not answered in time');
    if (!hasTimedOut) expect(ofStatus?.outcome).toBe(ofPlan.outcome);
    expect(cameBack).toBe(harmless.includes(change));
  });
}
