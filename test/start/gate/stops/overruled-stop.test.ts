import { expect, test } from 'vitest';
import { wasMusterStartedAfterStop } from '../../../../src/start/gate/stops/overruled-stop.ts';
import { fallbackUnit, musterServiceUnit, musterWaitingTarget } from '../../../../src/system/muster-units.ts';
import type { Systemd } from '../../../../src/system/systemd/systemd.ts';
import { files } from '../../../advice/support/node.ts';
import { journalWith } from '../support/logged-starts.ts';
import { systemdOf } from '../../../units/muster-fallback/support/both-sides.ts';

interface History {
  readonly restarts: number;
  readonly targetStart?: number;
  readonly fallbackStart?: number;
  readonly fallbackKills?: number;
}

// The cluster was stopped at 10, and the previous invocation ended at 30.
test.each<[string, boolean, History]>([
  ['nothing has started the target', false, { restarts: 0 }],
  ['this invocation was started by hand', true, { restarts: 0, targetStart: 40 }],
  ['it was started by hand after a kill of the fallback', true, { restarts: 0, targetStart: 40, fallbackKills: 1 }],
  ['an automatic restart has started the target', false, { restarts: 1, targetStart: 40 }],
  ['that restart has started the fallback too', false, { restarts: 2, targetStart: 40, fallbackStart: 40 }],
  ['a slow restart has started the target', false, { restarts: 1, targetStart: 5000 }],
  ['a late start by hand has kept the count', true, { restarts: 5, targetStart: 5000, fallbackStart: 5000 }],
  ['the previous invocation was started by hand', true, { restarts: 1, targetStart: 20 }],
  ['an earlier restart has started the target', false, { restarts: 2, targetStart: 20 }],
  ['an earlier start has started the fallback too', true, { restarts: 2, targetStart: 20, fallbackStart: 20 }],
  [
    'the fallback has restarted after a kill',
    false,
    { restarts: 2, targetStart: 20, fallbackStart: 20, fallbackKills: 1 },
  ],
])('if %s, the stop is overruled: %s', async (_, isOverruled, history) => {
  const { restarts, targetStart = 0, fallbackStart = 1, fallbackKills = 0 } = history;
  const activeState = targetStart > 0 ? 'active' : 'inactive';
  const systemd = systemdOf({
    [musterWaitingTarget]: { activeState, activeExitAt: 10, activeEnterAt: targetStart },
    [musterServiceUnit]: { inactiveEnterAt: 30, inactiveExitAt: Math.max(targetStart, 40) },
    [fallbackUnit]: { activeEnterAt: fallbackStart },
  }) as Systemd;
  systemd.restarts = unit => Promise.resolve(unit === fallbackUnit ? fallbackKills : restarts);
  const ports = { systemd, files: files({}), commands: journalWith([]) };
  expect(await wasMusterStartedAfterStop(await systemd.unit(musterWaitingTarget), ports)).toBe(isOverruled);
});

test('a fallback that an automatic restart has started overrules no stop', async () => {
  const systemd = systemdOf({
    [musterWaitingTarget]: { activeState: 'active', activeExitAt: 10, activeEnterAt: 20 },
    [musterServiceUnit]: { inactiveEnterAt: 30, inactiveExitAt: 40, invocationId: 'at-40' },
    [fallbackUnit]: { activeEnterAt: 20 },
  }) as Systemd;
  systemd.restarts = unit => Promise.resolve(unit === fallbackUnit ? 0 : 2);
  const commands = journalWith([{ at: 1 }, { at: 20, isRestart: true }, { at: 40, isRestart: true }]);
  const ports = { systemd, files: files({}), commands };
  expect(await wasMusterStartedAfterStop(await systemd.unit(musterWaitingTarget), ports)).toBe(false);
});
