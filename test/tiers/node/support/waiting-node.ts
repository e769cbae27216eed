/** A gated node in a phase of its wait, with applications that fail if they run without the cluster. */
import { expect } from 'vitest';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { minTimeoutMs, poll } from '../../../harnesses/lab/poll.ts';
import { untilTwoMoreHeartbeats, type Phase } from '../../lab/support/boot-phases.ts';
import { countStartsOfAll } from '../../lab/support/journal.ts';
import { addUnit } from '../../lab/support/site.ts';
import {
  daemons,
  dependants,
  deploySite,
  everStarted,
  expectAllUpInOrder,
  expectStartsAfter,
  oneshot,
  provideData,
  queuedUnits,
} from './gated-node.ts';

export const needsData = 'prerequisites:\n  data: { path: /srv/data }\n';
export const usesCluster = '/bin/systemctl is-active pacemaker.service';
const applications = ['app.service', 'wanter.service'] as const;

export async function addApplications(node: LabNode): Promise<void> {
  await addUnit(node, 'app.service', oneshot('After=pacemaker.service', usesCluster));
  await addUnit(node, 'wanter.service', oneshot('Wants=pacemaker.service\nAfter=pacemaker.service', usesCluster));
}

export async function deployFor(node: LabNode, { fields }: Pick<Phase, 'fields'>, rest = needsData): Promise<void> {
  await deploySite(node, `version: 1\n${fields}${rest}`);
  await addApplications(node);
}

export async function bootInto(node: LabNode, phase: Phase, rest = needsData): Promise<void> {
  await deployFor(node, phase, rest);
  await node.boot();
  await phase.reach(node);
}

export async function signalMain(node: LabNode, unit: string, signal: 'KILL' | 'STOP'): Promise<void> {
  const { mainPid } = await node.unit(unit);
  expect(mainPid).toBeGreaterThan(1);
  await node.execChecked(['kill', '-s', signal, String(mainPid)]);
}

export async function untilNextInvocation(node: LabNode): Promise<void> {
  await poll('the next invocation runs', minTimeoutMs, async () => {
    const { restarts, subState } = await node.unit('muster.service');
    return restarts > 0 && subState === 'start';
  });
}

/** Every unit that needs the cluster is up, and its last start came after that of pacemaker. */
export async function expectWhole(node: LabNode): Promise<void> {
  await expectStartsAfter(node, 'pacemaker.service', 'corosync.service');
  for (const unit of [...dependants, ...applications]) await expectStartsAfter(node, unit, 'pacemaker.service');
}

/** The node is whole, and no unit has run without the cluster. */
export async function expectOrderKept(node: LabNode): Promise<void> {
  await expectWhole(node);
  await expectAllUpInOrder(node);
  expect(await countStartsOfAll(node, applications), 'starts of the applications').toEqual([1, 1]);
}

/** muster starts nothing without its prerequisite, and ends well with it. */
export async function expectWaitGoesOn(node: LabNode): Promise<void> {
  await untilTwoMoreHeartbeats(node);
  expect(await everStarted(node, ...daemons)).toEqual([]);
  await provideData(node);
  await node.waitForUnit('muster.service');
}

export async function untilSettled(node: LabNode): Promise<void> {
  await poll(
    'muster, its watcher and all jobs have ended',
    minTimeoutMs,
    async () => {
      const own = await node.units('muster.service', 'muster-fallback.service');
      const haveEnded = own.every(({ activeState, mainPid }) => mainPid === 0 && !activeState.endsWith('ing'));
      return haveEnded && (await queuedUnits(node)).length === 0;
    },
    100,
  );
}

/** The node has booted without the cluster, and nothing is left that would start it. */
export async function expectLeftDown(node: LabNode): Promise<void> {
  await untilSettled(node);
  expect(await everStarted(node, ...daemons, 'pacemaker_remote.service', ...dependants)).toEqual([]);
  expect(await node.unit('multi-user.target')).toMatchObject({ activeState: 'active' });
}
