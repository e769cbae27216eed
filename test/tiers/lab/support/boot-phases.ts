/** The two phases of a wait: first the boot waits with all its jobs, and then it ends and muster parks them. */
import { readdir } from 'node:fs/promises';
import { expect } from 'vitest';
import { gateUnit, musterRunFolder } from '../../../../src/system/muster-units.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { minTimeoutMs, poll } from '../../../harnesses/lab/poll.ts';
import { clusterWasNeverStarted } from './site.ts';

export interface Phase {
  readonly when: string;
  /** These lines of the prerequisites file keep a node in the phase for longer than any test lasts. */
  readonly fields: string;
  readonly reach: (node: LabNode) => Promise<void>;
}

export const bootWaits: Phase = {
  when: 'while the boot waits',
  fields: 'bootWait: 1h\ndeadline: 50min\n',
  async reach(node) {
    await untilWaitIsRecorded(node);
    await expectBootWaits(node);
  },
};

export const bootHasEnded: Phase = {
  when: 'after parking',
  fields: 'bootWait: 3s\ndeadline: 50min\n',
  async reach(node) {
    await node.waitForUnit('multi-user.target');
    await poll('the gate is open', minTimeoutMs, async () => !(await hasJob(node, gateUnit)));
    expect(await clusterWasNeverStarted(node), 'the cluster waits').toBe(true);
  },
};

export const phases: readonly Phase[] = [bootWaits, bootHasEnded];

export async function hasJob(node: LabNode, unit: string): Promise<boolean> {
  return Number(await node.systemctl('show', '--value', '--property=Job', unit)) > 0;
}

export async function expectBootWaits(node: LabNode): Promise<void> {
  expect(await clusterWasNeverStarted(node), 'the cluster waits').toBe(true);
  for (const unit of [gateUnit, 'multi-user.target']) expect(await hasJob(node, unit), `${unit} has a job`).toBe(true);
}

/** No event tells that muster has ignored something. Between two heartbeats, it and its watcher have had time to react. */
export async function untilTwoMoreHeartbeats(node: LabNode): Promise<void> {
  const read = (): Promise<string> => node.read(`${musterRunFolder}/life`).catch(() => '');
  const heartbeats = new Set([await read()]);
  const hasTwoMore = async (): Promise<boolean> => {
    const heartbeat = await read();
    return heartbeat.startsWith('alive') && heartbeats.add(heartbeat).size > 2;
  };
  await poll('muster has written two more heartbeats', minTimeoutMs, hasTwoMore, 100);
}

/** muster writes the record when it begins to listen for requests, or when it parks. */
export async function untilWaitIsRecorded(node: LabNode): Promise<void> {
  await poll('muster has recorded the wait', minTimeoutMs, async () => {
    const names = await readdir(await node.path(musterRunFolder)).catch(() => []);
    return names.some(name => name.startsWith('boot-waits.'));
  });
}
