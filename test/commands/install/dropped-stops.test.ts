import { expect, test } from 'vitest';
import { pacemaker } from '../../../src/cluster/unit-names.ts';
import { requeueDroppedStops } from '../../../src/commands/install/dropped-stops.ts';
import type { JobRequestResult } from '../../../src/system/systemd/systemd.ts';
import { fakeSystemd, type FakeUnit } from '../../advice/support/fake-systemd.ts';

const [sysinit, mount] = ['sysinit.target', 'srv.mount'];
const all = [pacemaker, sysinit, mount];

test.for([
  { when: 'outside a shutdown', dropped: all, isShutdown: false, requests: [] },
  { when: 'after a cycle', dropped: all, requests: [sysinit, pacemaker, mount] },
  { when: 'beside a cycle of the site', dropped: all, refused: sysinit, requests: [sysinit, pacemaker] },
  { when: 'with a mount that is newer than the shutdown', dropped: all, newer: mount, requests: [sysinit, pacemaker] },
  { when: 'without a cycle', dropped: [mount], requests: [] },
])('$when, muster stops $requests', async ({ dropped, isShutdown = true, refused, newer, requests }) => {
  const job = isShutdown ? { id: 1, type: 'start' } : undefined;
  const stopping: FakeUnit = { activeState: 'active', job: { id: 2, type: 'stop' } };
  const units: Record<string, FakeUnit> = {
    'shutdown.target': { job, conflictedBy: [pacemaker, sysinit] },
    'muster-stop-order.service': { activeExitAt: 100 },
    'umount.target': { job, conflictedBy: [mount] },
    ...Object.fromEntries(
      all.map(unit => [
        unit,
        dropped.includes(unit) ? { activeState: 'active', activeEnterAt: unit === newer ? 101 : 1 } : stopping,
      ]),
    ),
  };
  const stopped: string[] = [];
  const stop = (unit: string): Promise<JobRequestResult> => {
    stopped.push(unit);
    if (unit !== refused) units[unit] = stopping;
    return Promise.resolve((unit === refused ? { refused: {} } : { job: {} }) as JobRequestResult);
  };

  const lines: string[] = [];
  const listAfter = (words: string): string[] => lines.flatMap(line => line.split(words)[1]?.split(' ') ?? []);
  await requeueDroppedStops({ systemd: { ...fakeSystemd(units), stop }, printProgress: line => lines.push(line) });
  expect(stopped).toEqual(requests);
  expect(listAfter('without a stop job: ')).toEqual(refused ? [sysinit, mount] : []);
  expect(listAfter('had dropped: ').toSorted()).toEqual(requests.filter(unit => unit !== refused).toSorted());
});
