/** Times, orders and counts on both nodes, by systemd's own records. */
import { stat } from 'node:fs/promises';
import { expect } from 'vitest';
import type { LabNode } from '../../../../harnesses/lab/lab-node.ts';
import { countStarts, monotonic } from '../journal.ts';
import { readReport } from '../site.ts';
import type { Check } from './life.ts';

/** Seconds that a busy machine may add to a limit, mostly for the start of Node.js. Nothing may come earlier for it. */
const allowance = 10;

/** A step gives this file the time at which a fault begins. Without the file, the fault was there when the boot began. */
export const faultMark = '/run/fault-began';

/** In this boot, muster's node has started corosync at most this much later than the other node. */
export function laterByAtMost(seconds: number): Check {
  return async (muster, plain) => {
    const delay = (await secondsToCorosync(muster)) - (await secondsToCorosync(plain));
    expect(delay, 'seconds later than with systemctl enable').toBeLessThanOrEqual(seconds + allowance);
  };
}

/** muster has waited for the whole limit, and no longer. */
export function waitsFor(seconds: number): Check {
  return async (muster, plain) => {
    expect(await secondsToCorosync(muster), 'seconds of waiting').toBeGreaterThanOrEqual(seconds);
    await laterByAtMost(seconds)(muster, plain);
  };
}

/** systemd has started corosync this long after the fault began, and not earlier. */
export function stepsInAfter(seconds: number): Check {
  return async muster => {
    const waited = ((await muster.unit('corosync.service')).inactiveExit - (await beginOfFault(muster))) / 1000;
    expect(waited, 'seconds until systemd steps in').toBeGreaterThanOrEqual(seconds);
    expect(waited, 'seconds until systemd steps in').toBeLessThanOrEqual(seconds + allowance);
  };
}

/** On both nodes all of these are active, and none began to start before the one in front of it was active. */
export function startInOrder(...names: readonly string[]): Check {
  return async (muster, plain) => {
    expect(await outOfOrder(plain, names), 'out of order with systemctl enable').toEqual([]);
    expect(await outOfOrder(muster, names), 'out of order with muster').toEqual([]);
  };
}

/** On muster's node the first became active before the second. */
export function activeBefore(first: string, second: string): Check {
  return async muster => {
    const [earlier, later] = await Promise.all([muster.unit(first), muster.unit(second)]);
    expect([earlier.activeState, later.activeState]).toEqual(['active', 'active']);
    expect(earlier.activeEnter, `${first} before ${second}`).toBeLessThan(later.activeEnter);
  };
}

/** The same expectation holds on both nodes. `which` names the node for the message of a failure. */
export function onBoth(check: (node: LabNode, which: string) => Promise<void>): Check {
  return async (muster, plain) => {
    await check(plain, 'with systemctl enable');
    await check(muster, 'with muster');
  };
}

/** On both nodes systemd has started the unit once in this boot, so no run came too early and was repeated. */
export function startsOnce(unit: string): Check {
  return onBoth(async (node, which) => expect(await countStarts(node, unit), `starts of ${unit} ${which}`).toBe(1));
}

/** On muster's node systemd has not started the unit in this boot. The other node had done so before the event. */
export function neverStarts(unit: string): Check {
  return async muster => expect(await countStarts(muster, unit), `starts of ${unit}`).toBe(0);
}

export function hasState(unit: string, state: string): Check {
  return async muster => expect((await muster.unit(unit)).activeState, `the state of ${unit}`).toBe(state);
}

export const endsHeld: Check = async muster => expect(await readReport(muster)).toMatchObject({ outcome: 'held' });
export const endsReady: Check = async muster => expect(await readReport(muster)).toMatchObject({ outcome: 'ready' });

async function outOfOrder(node: LabNode, names: readonly string[]): Promise<string[]> {
  const units = await node.units(...names);
  const wrong = units.filter(
    ({ activeState, inactiveExit }, index) =>
      activeState !== 'active' || inactiveExit < (units[index - 1]?.activeEnter ?? 0),
  );
  return wrong.map(({ id }) => id);
}

async function secondsToCorosync(node: LabNode): Promise<number> {
  const [from, corosync] = await Promise.all([node.unit('basic.target'), node.unit('corosync.service')]);
  expect(corosync.inactiveExit, 'the start of corosync').toBeGreaterThan(0);
  return (corosync.inactiveExit - from.activeEnter) / 1000;
}

async function beginOfFault(node: LabNode): Promise<number> {
  const mark = await stat(await node.path(faultMark)).catch(() => undefined);
  if (mark === undefined) return (await node.unit('muster-fallback.service')).inactiveExit;
  return monotonic() - (Date.now() - mark.mtimeMs);
}
