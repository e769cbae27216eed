import { expect, test } from 'vitest';
import { readLoggedRestarts } from '../../../../src/start/gate/stops/logged-restarts.ts';
import { musterServiceUnit } from '../../../../src/system/muster-units.ts';
import type { Systemd } from '../../../../src/system/systemd/systemd.ts';
import { systemdOf } from '../../../units/muster-fallback/support/both-sides.ts';
import { journalWith, type LoggedStart } from '../support/logged-starts.ts';

const restart = (at: number): LoggedStart => ({ at, isRestart: true });

test.for([
  { has: 'nothing', starts: [] },
  {
    has: 'a start by hand after a restart',
    starts: [{ at: 1 }, restart(5), { at: 9 }],
    found: { count: 0, since: 9, followsStartByHand: true },
  },
  {
    has: 'a restart on request',
    starts: [{ at: 1 }, restart(5), { ...restart(9), isRequested: true }],
    found: { count: 0, since: 9, followsStartByHand: true },
  },
  { has: 'only earlier invocations', starts: [{ at: 1 }, restart(5)] },
  {
    has: 'two restarts',
    starts: [{ at: 1 }, restart(5), restart(9)],
    found: { count: 2, since: 1, followsStartByHand: false },
  },
  {
    has: 'a restart after a start by hand',
    starts: [restart(3), { at: 5 }, restart(9)],
    found: { count: 1, since: 5, followsStartByHand: true },
  },
  {
    has: 'lost the first start',
    starts: [restart(5), restart(9)],
    found: { count: 2, since: 5, followsStartByHand: false },
  },
])('a journal that has $has proves $found', async ({ starts, found }) => {
  const systemd = systemdOf({ [musterServiceUnit]: { invocationId: 'at-9' } }) as Systemd;
  expect(await readLoggedRestarts({ systemd, commands: journalWith(starts) })).toEqual(found);
});
