import { corosync, managerOf, pacemaker, pacemakerRemote } from '../cluster/units.ts';
import type { Service } from '../config/config.ts';
import { qdeviceUnit } from '../config/fields.ts';
import { isUp } from '../systemd/systemd.ts';
import { typed } from '../systemd/unit-name.ts';
import { lookAt } from '../systemd/why.ts';
import type { RunContext } from './context.ts';
import { stopFirst, type Ending } from './ending.ts';
import { inOrderOfStart, startService, startTogether, Together, type StartResult } from './start-service.ts';
import type { Verified } from './verify-service.ts';
import { createVerification } from './verify.ts';
import { whatIsMissing, type ServiceWaits, type Turn } from './wait.ts';

/**
 * Starts each service as soon as the one before is active, and verifies all of them at the same time. The verification of a service begins
 * when the next one has been requested or waits, so that it does not delay the start.
 */
export async function startInOrder(
  context: RunContext,
  waits: ServiceWaits,
  missingAtTheGate: readonly string[],
): Promise<Ending> {
  const { config, emit, done } = context;
  const downBelow = await downBelowPacemaker(context);
  if (downBelow) return downBelow;
  const verification = createVerification(context);
  let missing = new Set(missingAtTheGate);
  const beforeRetry = async () => {
    const turn = await waits.beforeRetry?.();
    if (turn?.is === 'go') missing = new Set(turn.missing);
    return turn?.is === 'unmet' ? { ending: turn.ending } : {};
  };
  let previous: Service | undefined;
  const verifyPrevious = () => {
    if (previous) verification.begin(previous);
    previous = undefined;
  };
  let failure: Ending | undefined;
  const lacking: Lacking[] = [];
  const together = startTogether(context) ? new Together(context) : undefined;
  try {
    for (const service of inOrderOfStart(config, together !== undefined)) {
      const { unit } = service;
      if (waits.waitsFor(service)) verifyPrevious();
      const turn = await waits.beforeStart(service, () => verification.hasFailed());
      if (turn.is !== 'go') {
        failure = notStarted(context, unit, turn);
        break;
      }
      for (const name of turn.missing) missing.add(name);
      const onRequested = () => {
        done.handled.add(unit);
        verifyPrevious();
      };
      const hooks = { onRequested, together, beforeRetry: unit === corosync ? beforeRetry : undefined };
      const result = await startService(context, service, hooks);
      if (result.is !== 'active') {
        emit({ type: 'service-failed', unit, detail: result.detail, log: [] });
        if (!service.required) {
          lacking.push({ unit, detail: result.detail });
          continue;
        }
        failure = result.is === 'unmet' ? notTriedAgain(unit, result) : failedStart(unit, result);
        break;
      }
      waits.passed(service);
      if (result.finished) emit({ type: 'service-ready', unit, detail: 'finished' });
      else previous = service;
    }
    if (failure && leavesCorosyncAlone(context)) return failure;
    verifyPrevious();
    return verdict(context, await verification.finish(config.stack.settle), {
      missing: [...missing],
      lacking,
      failure,
    });
  } finally {
    together?.leave();
    verification.abandon();
  }
}

/**
 * True if corosync is up but pacemaker never started. corosync is stopped next, so verifying it is pointless. If corosync itself went
 * down, that is the failure to report.
 */
function leavesCorosyncAlone({ config, board, done }: RunContext): boolean {
  const pacemakerIsMissing =
    config.services.some(({ unit }) => unit === pacemaker) &&
    !done.started.has(pacemaker) &&
    !isUp(board.get(pacemaker));
  return pacemakerIsMissing && isUp(board.get(corosync));
}

/** A required service below a running pacemaker is down. Somebody else runs that cluster, so muster restarts nothing in it. */
async function downBelowPacemaker(context: RunContext): Promise<Ending | undefined> {
  const { config, board, emit, done, recover } = context;
  const manager = managerOf(config);
  if (recover || !isUp(board.get(manager))) return undefined;
  const below = config.services.slice(
    0,
    config.services.findIndex(({ unit }) => unit === manager),
  );
  const down = below.find(({ unit, required }) => required && !isUp(board.get(unit)))?.unit;
  if (down === undefined) return undefined;
  const detail = `it is ${board.get(down)?.activeState ?? 'down'} although ${manager} is active; muster restarts nothing in a cluster that was already running`;
  done.handled.add(down);
  emit({ type: 'service-failed', unit: down, detail, log: [] });
  const own = config.services.find(({ unit }) => unit === manager);
  if (own) await startService(context, own, { onRequested: () => done.handled.add(manager) });
  return {
    outcome: 'failed',
    reason: `${down} does not work, because ${detail}`,
    advice: `find out why it went down and whether this node may rejoin: journalctl -b -u ${typed(down)}`,
    culprit: down,
    again: 'muster up --recover',
  };
}

/** Starts and verifies what is needed even if the run fails: pcsd manages the node. */
export async function startEvenIfHeld(context: RunContext): Promise<void> {
  if (context.dryRun) return;
  const { done, config, emit } = context;
  const verification = createVerification(context);
  try {
    for (const service of config.services) {
      const { unit, evenIfHeld } = service;
      if (!evenIfHeld || done.handled.has(unit)) continue;
      const without = await whatIsMissing(context, service);
      if (without !== undefined) {
        done.handled.add(unit);
        emit({
          type: 'service-skipped',
          unit,
          cause: 'requires',
          detail: `not started without what it requires: ${without}`,
        });
        continue;
      }
      const result = await startService(context, service, { onRequested: () => done.handled.add(unit) });
      if (result.is === 'active') verification.begin(service);
      else emit({ type: 'service-failed', unit, detail: result.detail, log: [] });
    }
    await verification.finish(0);
  } finally {
    verification.abandon();
  }
}

/** A service that is not required, and what is wrong with it. */
interface Lacking {
  readonly unit: string;
  readonly detail: string;
}

interface Shortcomings {
  /** Prerequisites that are not required. */
  readonly missing: readonly string[];
  readonly lacking: readonly Lacking[];
  readonly failure: Ending | undefined;
}

function verdict(
  context: RunContext,
  results: readonly Verified[],
  { missing, lacking: notStarted, failure }: Shortcomings,
): Ending {
  const { done, config, board, leftOut } = context;
  const optional = config.services.filter(({ required }) => !required).map(({ unit }) => unit);
  const bad = results.filter(result => result.is === 'failed');
  // If a service went down, later ones did not start because of it.
  const failed = bad.find(({ unit }) => !optional.includes(unit));
  if (failed) return besideTheCluster(context, notReady(failed));
  if (failure) return besideTheCluster(context, failure);
  const lacking = [...notStarted, ...bad];
  const works = (unit: string) => isUp(board.get(unit)) && !lacking.some(other => other.unit === unit);
  const names = config.services.map(({ unit }) => unit).filter(works);
  const up =
    done.started.size === 0
      ? `everything was already running and works: ${names.join(', ')}`
      : `${names.join(', ')} are up and work`;
  const without = namesLeftOut(context);
  const unmet = missing.filter(name => !leftOut.has(name));
  if (without.length + unmet.length + lacking.length === 0) return { outcome: 'ready', reason: up, advice: '' };
  const reasons = [
    up,
    ...(without.length > 0 ? [`skipped on request: ${without.join(', ')}`] : []),
    ...(unmet.length > 0 ? [`missing but optional: ${unmet.join(', ')}`] : []),
    ...lacking.map(({ unit, detail }) => `${unit}, which is not required, does not work, because ${detail}`),
  ];
  const toCheck = [...without, ...unmet];
  return {
    outcome: 'degraded',
    reason: reasons.join('; '),
    advice: [
      ...(toCheck.length > 0 ? [`see what is missing: muster check ${toCheck.join(' ')}`] : []),
      ...lacking.map(({ unit }) => adviceFor(unit)),
    ].join('; '),
  };
}

/** In the order of the file. */
export function namesLeftOut({ config, leftOut }: RunContext): string[] {
  return config.prerequisites.map(({ name }) => name).filter(name => leftOut.has(name));
}

/** Says that the cluster works in spite of the failure, or that the running pacemaker has to be stopped before another run. */
function besideTheCluster({ config, board, done }: RunContext, ending: Ending): Ending {
  const manager = managerOf(config);
  if (!isUp(board.get(manager))) return ending;
  const units = config.services.map(({ unit }) => unit);
  const position = units.indexOf(ending.culprit ?? '') - units.indexOf(manager);
  if (position > 0 && done.ready.has(manager)) return besideWorking(ending, manager);
  // One that is only late may still start.
  if (position >= 0 || !units.includes(ending.culprit ?? '') || ending.outcome === 'late') return ending;
  return { ...ending, again: stopFirst };
}

function besideWorking(ending: Ending, manager: string): Ending {
  return { ...ending, beside: manager === pacemakerRemote ? 'pacemaker_remote works' : 'corosync and pacemaker work' };
}

function notStarted({ emit, done }: RunContext, unit: string, turn: Exclude<Turn, { readonly is: 'go' }>): Ending {
  if (turn.is === 'given-up') {
    const reason = `${unit} was not started: a service before it does not work`;
    return { outcome: 'failed', reason, ...mending(unit) };
  }
  done.handled.add(unit);
  emit({ type: 'service-skipped', unit, cause: 'requires', detail: turn.ending.reason });
  return turn.ending;
}

/** The lost prerequisite is the reason to report, because it may have caused the failure. */
function notTriedAgain(unit: string, { ending, detail }: { readonly ending: Ending; readonly detail: string }): Ending {
  const reason = `${ending.reason}, so ${unit} was not started again; it had not started, because ${detail}`;
  return { ...ending, reason };
}

function failedStart(unit: string, { outcome, detail, why, hopeless }: Extract<StartResult, { is: 'failed' }>): Ending {
  if (outcome === 'late') {
    const advice = 'see what it waits for: systemctl list-jobs --before';
    return {
      outcome,
      reason: `${unit} has not started yet, because ${detail}`,
      advice,
      again: 'muster up',
      culprit: unit,
    };
  }
  return { outcome, reason: `${unit} did not start, because ${detail}`, ...mending(unit), why, hopeless };
}

function notReady({ unit, detail, why, hopeless = false }: Extract<Verified, { is: 'failed' }>): Ending {
  const reason = `${unit} does not work, because ${detail}`;
  return { outcome: 'failed', reason, ...mending(unit), why, hopeless };
}

function adviceFor(unit: string): string {
  if (unit === qdeviceUnit)
    return 'see why the quorum device does not vote for this node: corosync-qdevice-tool -s; journalctl -b -u corosync-qdevice; on its server: corosync-qnetd-tool -l';
  return lookAt(unit);
}

function mending(unit: string): Pick<Ending, 'advice' | 'again' | 'culprit'> {
  return { advice: lookAt(unit), again: 'muster up', culprit: unit };
}
