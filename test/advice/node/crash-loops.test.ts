import { expect, test } from 'vitest';
import { findCrashLoops } from '../../../src/advice/node/crash-loops.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';
import { createVirtualSystemd } from '../../harnesses/simulation/systemd.ts';
import type { StartScript } from '../../harnesses/simulation/unit.ts';
import { config } from '../support/node.ts';

const crashes: StartScript = { dies: { after: 1000, exitStatus: 1 } };
const failsToStart: StartScript = { takes: 1000, ends: { exitStatus: 1 } };

async function loopsAt(
  time: number,
  starts: readonly StartScript[],
  file = 'prerequisites: [store]',
): Promise<string[]> {
  const clock = createVirtualClock();
  const systemd = createVirtualSystemd(clock, [
    { name: 'store.service', initially: 'starting', restartAfter: 3000, starts },
  ]);
  await clock.advance(time);
  return (await findCrashLoops(config(file), { systemd, clock })).map(({ message }) => message);
}

test.each([
  ['while it runs', 12_500],
  ['between two runs', 10_000],
])('a required service that keeps crashing is found %s', async (_, time) => {
  expect(await loopsAt(time, [crashes])).toEqual([
    'store.service keeps crashing, and systemd has restarted it 3 times',
  ]);
});

test('a service that muster starts counts too', async () => {
  expect(await loopsAt(60_000, [crashes], 'services: [corosync, pacemaker, store]')).toHaveLength(1);
});

test.each<[string, number, StartScript[]]>([
  ['two crashes', 9000, [crashes, crashes, {}]],
  ['crashes before two good minutes', 133_000, [crashes, crashes, crashes, {}]],
  ['failed starts before a good one', 13_000, [failsToStart, failsToStart, failsToStart, {}]],
])('%s are no loop', async (_, time, starts) => {
  expect(await loopsAt(time, starts)).toEqual([]);
});

test.each(['{ unit: store, required: false }', '{ any: [{ unit: store }, { path: /srv }] }'])(
  'the node does not depend on %s',
  async entry => {
    expect(await loopsAt(60_000, [crashes], `prerequisites: { store: ${entry} }`)).toEqual([]);
  },
);
