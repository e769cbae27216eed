/** From the first look to the start of the services. */
import { isClusterDisabled, startsTarget } from '../cluster/enabled.ts';
import { corosync } from '../cluster/units.ts';
import type { Config } from '../config/config.ts';
import { behindTheGate } from '../config/plan.ts';
import { describeSpec } from '../kinds/registry.ts';
import { timedOut, untilAborted, within } from '../lib/async.ts';
import { SystemdError, type UnitFacts } from '../systemd/systemd.ts';
import type { RunContext } from './context.ts';
import type { Ending } from './ending.ts';
import type { Finding } from './event.ts';
import { openGate, type Gate } from './gate.ts';
import { untilMended, withoutHaste } from './patience.ts';
import { preflight, stackOf, type Preflight, type Stack } from './preflight.ts';
import { heldByGuard } from './rejoin.ts';
import { corosyncAlone, tellUnproved, unmetWhileUp } from './run-findings.ts';
import { namesLeftOut, startInOrder } from './start-in-order.ts';
import { startPrerequisite } from './start-prerequisite.ts';
import { isDown } from './stop-in-order.ts';
import { awaitPrerequisites, createServiceWaits, withPredecessors, type Turn } from './wait.ts';
import { changesBetween, createWatchlist, needsNewRun, type Watchlist } from './watchlist.ts';
import { withRetries } from './whole-stack.ts';

/** Gets what was read of the services before anything was waited for. */
export type OnWatching = (details: Preflight['details']) => unknown;

/**
 * Looks, waits and starts, up to the verdict. `onWatching` is called once the waiting has begun, `onGivenUp` before a stack
 * that is given up is stopped. Rejects with `Stopped` when the run is stopped.
 */
export async function proceed(
  context: RunContext,
  onWatching: OnWatching,
  onGivenUp: (ending: Ending) => unknown,
): Promise<Ending> {
  const { stop } = context;
  const { details, hopeless } = await untilAborted(preflight(context), stop.signal);
  const held =
    hopeless ?? (stackOf(context) === 'down' ? await untilAborted(heldByGuard(context), stop.signal) : undefined);
  if (held) return held;
  return withRetries(context, () => attempt(context, details, onWatching), onGivenUp);
}

/** One start of the stack: waits for the prerequisites, then starts in order. */
async function attempt(context: RunContext, details: Preflight['details'], onWatching: OnWatching): Promise<Ending> {
  const { config, ports, emit, wakeup, over, stop } = context;
  const watchlist = createWatchlist({
    prerequisites: config.prerequisites,
    conditionOf: ({ spec, polling, required }) => {
      const condition = context.probes.condition(spec, polling);
      return required ? untilMended(condition, context) : condition;
    },
    clock: ports.clock,
    emit,
    start: (unit, note, signal) => startPrerequisite(context, unit, note, signal),
    onChange: () => wakeup.poke(),
    leftOut: context.leftOut,
    signal: over,
  });
  try {
    const stack = stackOf(context);
    if (stack !== 'down') {
      // The cluster is up, so this cannot delay its start.
      if (stack === 'running' && !context.recover) onWatching(details);
      return await goOnAtOnce(context, watchlist, stack);
    }
    const gate = await within(openGate(context, details), config.deadline, ports.clock, stop.signal);
    if (gate === timedOut) throw new SystemdError('systemd-late');
    return await waitAndStart(context, watchlist, gate, () => onWatching(details));
  } finally {
    watchlist.abandon();
  }
}

async function waitAndStart(
  context: RunContext,
  watchlist: Watchlist,
  gate: Gate,
  onWatching: () => unknown,
): Promise<Ending> {
  const { ports } = context;
  const heldBy = heedStops(context);
  // The deadline is for all these waits together, without the pause after a crash.
  let spent = 0;
  const waitAtTheGate = async (retriedUnit?: string) => {
    const began = Math.max(ports.clock.now(), context.pausedUntil);
    try {
      for (;;) {
        const atTheGate = awaitedAtTheGate(context.config);
        const awaited = retriedUnit === undefined ? atTheGate : requiredOf(atTheGate, context.config);
        const deadlineAt = began + context.config.deadline - spent;
        const waited = await awaitPrerequisites(context, watchlist, gate, {
          awaited,
          atTheGate,
          deadlineAt,
          retriedUnit,
          heldBy,
        });
        if (waited.is === 'go') watchlist.hush(atTheGate);
        if (waited.is !== 'reloaded') return waited;
        takeOver(context, watchlist, waited.config);
      }
    } finally {
      context.orders.accept('none');
      spent += ports.clock.now() - began;
    }
  };
  const waiting = waitAtTheGate();
  onWatching();
  const waited = await waiting;
  if (waited.is === 'ended') return waited.ending;
  if (waited.is === 'found') return goOnAtOnce(context, watchlist, waited.stack);
  tellUnproved(context, watchlist);
  if (context.dryRun) return dryRunEnding(context, watchlist, waited.missing);
  const disabled = await heldAsDisabled(context);
  if (disabled) return disabled;
  const beforeRetry = async (): Promise<Turn> => {
    const next = await waitAtTheGate(corosync);
    if (next.is === 'ended') return { is: 'unmet', ending: next.ending };
    return { is: 'go', missing: (next.is === 'go' ? next : waited).missing };
  };
  return startInOrder(context, createServiceWaits(context, watchlist, beforeRetry), waited.missing);
}

function awaitedAtTheGate(config: Config): ReadonlySet<string> {
  const behind = behindTheGate(config);
  return new Set(config.prerequisites.map(({ name }) => name).filter(name => !behind.has(name)));
}

/** An optional one that was lost meanwhile is missing: a start that is late already does not wait for it. */
function requiredOf(names: ReadonlySet<string>, { prerequisites }: Config): ReadonlySet<string> {
  return new Set(prerequisites.filter(({ name, required }) => required && names.has(name)).map(({ name }) => name));
}

/**
 * The cluster or corosync alone was already running, so the run does not wait. It checks the prerequisites once for the report, starts what is down
 * in order, and checks every service.
 */
async function goOnAtOnce(context: RunContext, watchlist: Watchlist, stack: Exclude<Stack, 'down'>): Promise<Ending> {
  context.orders.accept('none');
  const tell = (finding: Finding) => context.emit({ type: 'finding', finding });
  if (stack === 'corosync-alone' && !context.recover) tell(corosyncAlone);
  const waits = createServiceWaits(context, watchlist, undefined);
  const stillAwaited = context.dryRun ? [] : context.config.services.filter(waits.waitsFor);
  const looking = watchlist.lookOnce(context.stop.signal, withPredecessors(context, stillAwaited));
  if (context.dryRun) {
    const ending: Ending = {
      outcome: namesLeftOut(context).length > 0 ? 'degraded' : 'ready',
      reason: 'dry run: the cluster is already running; muster up would start what is down',
      advice: '',
    };
    return degradedWithout(ending, missed(context, await looking));
  }
  const [unmet, ending] = await Promise.all([looking, startInOrder(context, waits, [])]);
  for (const name of unmet) tell(unmetWhileUp(name, watchlist.observationOf(name).reason));
  return degradedWithout(ending, missed(context, unmet));
}

/** Without `corosync-config`: what a corosync that runs has read is valid, whatever became of the file. */
function missed({ config }: RunContext, unmet: readonly string[]): string[] {
  const kinds = new Map(config.prerequisites.map(({ name, spec }) => [name, spec.kind]));
  return unmet.filter(name => kinds.get(name) !== 'corosync-config');
}

/** A cluster that works without a required prerequisite is degraded. */
function degradedWithout(ending: Ending, unmet: readonly string[]): Ending {
  if (unmet.length === 0 || (ending.outcome !== 'ready' && ending.outcome !== 'degraded')) return ending;
  const look = `see what is missing: muster check ${unmet.join(' ')}`;
  return {
    ...ending,
    outcome: 'degraded',
    reason: `${ending.reason}; missing: ${unmet.join(', ')}`,
    advice: ending.advice === '' ? look : `${ending.advice}; ${look}`,
  };
}

function dryRunEnding(context: RunContext, watchlist: Watchlist, missing: readonly string[]): Ending {
  const { leftOut } = context;
  const { services } = context.config;
  const later = services
    .filter(service => createServiceWaits(context, watchlist, undefined).waitsFor(service))
    .flatMap(({ unit, requires }) => {
      const unmet = requires.filter(name => !leftOut.has(name) && watchlist.observationOf(name).status !== 'met');
      return unmet.length > 0 ? [`${unit} would then wait for ${unmet.join(', ')}`] : [];
    });
  const without = namesLeftOut(context);
  const first = without.filter(name => leftOut.get(name)?.by === undefined);
  const onRequest = without.filter(name => !first.includes(name));
  const reason = [
    `dry run: everything${without.length > 0 ? ' else' : ''} that ${later.length > 0 ? 'corosync needs' : 'is required'} is met, so muster up would start the services ${first.length > 0 ? 'then' : 'now'}`,
    ...later,
    ...(onRequest.length > 0 ? [`skipped: ${onRequest.join(', ')}`] : []),
    ...(first.length > 0 ? [`not checked, because muster up starts a unit for it first: ${first.join(', ')}`] : []),
  ].join('; ');
  return { outcome: missing.length + without.length > 0 ? 'degraded' : 'ready', reason, advice: '' };
}

export const tooLate = 'it comes too late for this run, and counts from the next one on';

/** A file that was read again takes the place of the run's own, or is refused as a whole. */
function takeOver(context: RunContext, watchlist: Watchlist, read: Config): void {
  const { emit } = context;
  const config = withoutHaste(read, context.patience);
  const before = context.config;
  const keys = needsNewRun(before, config);
  if (keys.length > 0) {
    const reason = `${keys.join(' and ')} changed, which a run in progress cannot apply, so nothing of the file was applied; to apply it: systemctl restart muster`;
    emit({ type: 'config-kept', reason, problems: [] });
    return;
  }
  context.config = config;
  const changes = changesBetween(before.prerequisites, config.prerequisites);
  emit({ type: 'config-reloaded', ...describePlan(config), ...changes });
  for (const name of changes.removed) {
    if (!context.leftOut.has(name)) emit({ type: 'prerequisite-skipped', name, reason: 'no longer in the file' });
  }
  watchlist.replace(config.prerequisites);
}

/** As a run's events tell it. */
export function describePlan(config: Config) {
  const { sources, deadline, prerequisites } = config;
  const behind = behindTheGate(config);
  return {
    sources,
    deadline,
    prerequisites: prerequisites.map(({ name, spec, required, timeout, after }) => {
      const requiredBy = behind.get(name) ?? [];
      return { name, kind: spec.kind, text: describeSpec(spec), required, timeout, after, requiredBy };
    }),
  };
}

// Orders of other tools while a boot waits: `pcs cluster disable` and `pcs cluster stop`.

const startAgain = 'then: muster up';

/** Only a boot respects a disabled cluster. An administrator may start it by hand. */
async function heldAsDisabled({ config, ports, trigger }: RunContext): Promise<Ending | undefined> {
  // A disk that cannot say so does not keep the node down.
  if (trigger !== 'boot' || !(await isClusterDisabled(config, ports.files).catch(() => false))) return undefined;
  return {
    outcome: 'held',
    reason: 'the cluster was disabled on this node while muster waited, so muster does not start it',
    advice: `to start it: systemctl enable pacemaker corosync; ${startAgain}`,
    step: startAgain,
    culprit: startsTarget,
  };
}

/**
 * Detects that an administrator stops the cluster while muster waits. Nothing runs yet, so the only sign is a job of corosync that ends without
 * changing the unit. A job of pacemaker is no sign, because Debian stops pacemaker at each upgrade. An upgrade of corosync on RHEL 8 looks the same
 * (`try-restart`), but it has replaced the unit's file.
 */
function heedStops(context: RunContext): () => Ending | undefined {
  const { config, ports, board, wakeup, over, trigger, dryRun } = context;
  if (trigger !== 'boot' || dryRun || !config.services.some(({ unit }) => unit === corosync)) return () => undefined;
  const fileChangedAt = async ({ fragmentPath }: UnitFacts) => (await ports.files.entry(fragmentPath))?.changedAt;
  const atFirst = ports.systemd
    .unit(corosync)
    .then(async unit => ({ fileChangedAt: await fileChangedAt(unit), startedAt: unit.conditionAt }))
    .catch(() => undefined);
  let lastStartAt: number | undefined;
  let ending: Ending | undefined;
  let jobId: number | undefined;
  const judge = async () => {
    const { result, unit } = await (await ports.systemd.follow(corosync)).ended;
    const before = await atFirst;
    // systemd tests the conditions at each start, also at one that is skipped or fails at once.
    const wasStarted = unit.conditionAt !== (lastStartAt ?? before?.startedAt);
    lastStartAt = unit.conditionAt;
    if ((result !== 'done' && result !== 'lost') || wasStarted || !isDown(unit)) return;
    // What cannot be told from an upgrade must not keep the node down. One upgrade may stop corosync several times.
    if (before?.fileChangedAt === undefined || before.fileChangedAt !== (await fileChangedAt(unit))) return;
    ending = stoppedByOrder;
    wakeup.poke();
  };
  board.onChange(({ name, activeState, job }) => {
    if (name !== corosync || job === undefined || job.id === jobId) return;
    jobId = job.id;
    // A signal reports a job without its type.
    if (job.type !== 'start' && (activeState === 'inactive' || activeState === 'failed'))
      judge().catch(() => undefined);
  }, over);
  return () => ending;
}

const stoppedByOrder: Ending = {
  outcome: 'held',
  reason: 'the cluster was stopped on this node while muster waited, so muster does not start it in this boot',
  advice: 'to start it: muster up',
};
