/** A start of muster.service by hand overrules a stop of the cluster, and an automatic restart does not. */
import { expect, test } from 'vitest';
import { readDismissedUntil } from '../../../src/start/gate/stops/dismissed-stops.ts';
import { wasMusterStartedAfterStop } from '../../../src/start/gate/stops/overruled-stop.ts';
import { fallbackUnit, musterServiceUnit, musterWaitingTarget } from '../../../src/system/muster-units.ts';
import type { Systemd } from '../../../src/system/systemd/systemd.ts';
import { formatLoggedStarts, journalWith, type LoggedStart } from '../../start/gate/support/logged-starts.ts';
import { showUnits, systemdOf, type Facts } from './support/both-sides.ts';
import { filesOf } from './support/muster-side.ts';
import { parkedNode } from './support/scenes.ts';

type Step =
  | 'stop'
  | 'crash'
  | 'crash and reset'
  | 'restart'
  | 'restart in RestartSec'
  | 'start in RestartSec'
  | 'reset-failed'
  | 'kill fallback';

/** What systemd remembers of a node on which no invocation of muster lives long enough to judge a stop. */
interface Traces {
  readonly target: Facts;
  readonly invokedAt: number;
  readonly restarts: number;
  readonly fallbackStartedAt: number;
  readonly fallbackKills: number;
}

const afterBoot: Traces = {
  target: { activeState: 'active', activeEnterAt: 1 },
  invokedAt: 1,
  restarts: 0,
  fallbackStartedAt: 1,
  fallbackKills: 0,
};
const secondsPerStep = 2;

function applyStep(traces: Traces, step: Step, at: number): Traces {
  const started: Facts = { activeState: 'active', activeEnterAt: at };
  const target = traces.target.activeState === 'active' ? traces.target : { ...traces.target, ...started };
  switch (step) {
    case 'stop':
      return { ...traces, target: { ...traces.target, activeState: 'inactive', activeExitAt: at } };
    case 'crash':
    case 'start in RestartSec':
      return { ...traces, target, invokedAt: at, restarts: traces.restarts + 1 };
    case 'crash and reset':
    case 'restart':
      return { ...traces, target, invokedAt: at, restarts: 0 };
    case 'restart in RestartSec':
      return { ...traces, target, invokedAt: at };
    case 'reset-failed':
      return { ...traces, restarts: 0, fallbackKills: 0 };
    case 'kill fallback':
      return { ...traces, fallbackStartedAt: at, fallbackKills: traces.fallbackKills + 1 };
  }
}

function toUnits({ target, invokedAt, fallbackStartedAt }: Traces): Record<string, Facts> {
  return {
    [musterWaitingTarget]: target,
    [musterServiceUnit]: {
      activeState: 'activating',
      invocationId: `at-${invokedAt}`,
      inactiveEnterAt: invokedAt,
      inactiveExitAt: invokedAt,
    },
    [fallbackUnit]: { activeState: 'active', activeEnterAt: fallbackStartedAt },
  };
}

/** The fallback watches all steps. muster then finds their traces, and the notes of the fallback. */
async function doesStopCount(
  steps: readonly Step[],
  { hasJournal = true } = {},
): Promise<{ forMuster: boolean; forFallback: boolean }> {
  const node = parkedNode();
  const show = (traces: Traces): void => {
    showUnits(node, toUnits(traces));
    node.set(musterServiceUnit, { InvocationID: `at-${traces.invokedAt}`, NRestarts: traces.restarts });
    node.set(fallbackUnit, { NRestarts: traces.fallbackKills });
  };

  let traces = afterBoot;
  let second = 0;
  const starts: LoggedStart[] = [{ at: afterBoot.invokedAt }];
  show(traces);
  for (const [index, step] of steps.entries()) {
    const isCrash = step.startsWith('crash');
    traces = applyStep(traces, step, (index + 1) * secondsPerStep * 1000);
    if (hasJournal && (isCrash || step.startsWith('restart')))
      starts.push({ at: traces.invokedAt, isRestart: isCrash });
    if (step === 'start in RestartSec') starts.push({ at: traces.invokedAt, isRestart: true, isRequested: true });
    second += secondsPerStep;
    const now = traces;
    node.at(second, () => {
      show(now);
      node.write('/stand-ins/journal', formatLoggedStarts(starts));
    });
    if (step !== 'kill fallback') continue;
    node.run('watch', { seconds: second });
    second = 0;
  }
  const forFallback = node.run('watch').said.includes('because somebody has stopped it');

  const systemd = systemdOf(toUnits(traces)) as Systemd;
  systemd.restarts = unit => Promise.resolve(unit === fallbackUnit ? traces.fallbackKills : traces.restarts);
  const target = await systemd.unit(musterWaitingTarget);
  const isDismissed = target.activeExitAt <= (await readDismissedUntil(filesOf(node)));
  const ports = { systemd, files: filesOf(node), commands: journalWith(starts) };
  return { forMuster: !isDismissed && !(await wasMusterStartedAfterStop(target, ports)), forFallback };
}

test.each<[Step[], boolean]>([
  [['stop'], true],
  [['stop', 'crash'], true],
  [['stop', 'crash', 'crash'], true],
  [['stop', 'reset-failed', 'crash'], true],
  [['stop', 'kill fallback', 'crash'], true],
  [['stop', 'crash', 'kill fallback', 'crash'], true],
  [['restart', 'stop', 'crash'], true],
  [['stop', 'restart', 'stop', 'crash'], true],
  [['stop', 'restart'], false],
  [['stop', 'restart', 'crash'], false],
  [['stop', 'restart', 'crash', 'crash'], false],
  [['stop', 'restart', 'kill fallback'], false],
  [['stop', 'restart', 'crash', 'kill fallback', 'crash'], false],
  [['stop', 'kill fallback', 'restart'], false],
])('after %j, muster and its fallback agree that the stop counts: %s', async (steps, counts) => {
  for (const hasJournal of [true, false])
    expect(await doesStopCount(steps, { hasJournal })).toEqual({ forMuster: counts, forFallback: counts });
});

test.each<[Step[], boolean]>([
  [['stop', 'crash and reset'], true],
  [['stop', 'crash and reset', 'kill fallback'], true],
  [['stop', 'crash', 'reset-failed'], true],
  [['stop', 'crash', 'kill fallback', 'crash', 'reset-failed'], true],
  [['stop', 'crash', 'restart'], false],
  [['stop', 'crash', 'crash', 'restart in RestartSec'], false],
  [['stop', 'start in RestartSec'], false],
  [['stop', 'start in RestartSec', 'crash'], false],
  [['start in RestartSec', 'stop', 'crash'], true],
])('after %j, the journal tells both whether the stop counts: %s', async (steps, counts) => {
  expect(await doesStopCount(steps)).toEqual({ forMuster: counts, forFallback: counts });
});

test('a restarted fallback dismisses no stop if muster restarts between two of its queries', async () => {
  const node = parkedNode();
  const stopped = applyStep(applyStep(afterBoot, 'kill fallback', 1000), 'stop', 2000);
  showUnits(node, toUnits(stopped));
  node.set(musterServiceUnit, { InvocationID: 'first' });
  node.beforeQueryOf(musterWaitingTarget, () => {
    showUnits(node, toUnits(applyStep(stopped, 'crash', 3000)));
    node.set(musterServiceUnit, { InvocationID: 'second', NRestarts: 1 });
  });
  node.run('watch', { seconds: 2 });
  expect(await readDismissedUntil(filesOf(node))).toBeLessThan(2000);
});

// Both steps clear the count of restarts, and leave no other trace. docs/boot.md names this limit.
test.each<Step>(['restart', 'reset-failed'])('without a journal, only muster takes `%s` for a start', async step => {
  expect(await doesStopCount(['stop', 'crash', step], { hasJournal: false })).toEqual({
    forMuster: false,
    forFallback: true,
  });
});
