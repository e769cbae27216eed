/**
 * Watches a systemd unit for `unit:` and `mount:`. muster first judges the basic state that systemd reports, such as
 * `active`. It fetches the unit's other properties over D-Bus only if that is not enough.
 */
import { logQuotePrefixes, readExitReasonFromLog } from '../../../cluster/logs/unit-log.ts';
import { ignoreAbort, untilAborted } from '../../../lib/async.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import type { Ports } from '../../../system/ports.ts';
import {
  isAutoRestartPending,
  isDeviceUnit,
  isUp,
  type UnitDetails,
  type UnitState,
} from '../../../system/systemd/systemd.ts';
import {
  createErrorToUnknownHandler,
  unknown,
  type Condition,
  type Observation,
  type ObservationListener,
} from '../../condition.ts';
import { recheckUntilKnown } from '../event-driven.ts';
import { emptyUnitHistory, updateUnitHistory, type UnitHistory } from './unit-history.ts';

export interface UnitObservation extends Observation {
  /** The time at which the result changes although the unit does not. */
  readonly expiresAt?: Milliseconds;
  /** Other units whose changes can change the result. */
  readonly dependsOn?: readonly string[];
}

export interface UnitConditionRules {
  /**
   * Decides from the unit's basic state, such as `active` or `failed`, whether the prerequisite is met. Returns
   * undefined if `byDetails` must decide from further properties.
   */
  byState(state: UnitState, history: UnitHistory): Observation | Promise<UnitObservation> | undefined;
  byDetails(details: UnitDetails, context: UnitConditionContext): Observation | Promise<UnitObservation>;
}

export interface UnitConditionContext extends UnitHistory {
  /**
   * The active units that can start the awaited unit later: a timer, path or socket unit, or a unit that names it in
   * Upholds=.
   */
  readonly starters: readonly string[];
  /**
   * The dependencies that keep the unit from starting: device units that are missing, and systemd-fsck units that
   * failed.
   */
  readonly blockers: readonly UnitState[];
  readonly signal: AbortSignal;
}

export function createUnitCondition(unit: string, rules: UnitConditionRules, ports: Ports): Condition {
  const { systemd, clock } = ports;
  const onSystemdError = createErrorToUnknownHandler(`${unit}: systemd did not answer`);
  const listStates = async (names: string[]) => (names.length === 0 ? [] : await systemd.list(names));

  async function explain(history: UnitHistory, signal: AbortSignal): Promise<UnitObservation> {
    const details = await systemd.details(unit);
    const result = await rules.byState(details, history);
    if (result) return result;

    const { triggeredBy, upheldBy, requires, bindsTo } = details;
    const dependencies = [...new Set([...requires, ...bindsTo])];
    const storageUnits = dependencies.filter(name => /^systemd-fsck@|\.device$/.test(name));
    const [triggers, needed] = await Promise.all([listStates([...triggeredBy, ...upheldBy]), listStates(storageUnits)]);
    const starters = triggers.filter(({ activeState }) => activeState === 'active').map(({ id }) => id);
    const blockers = needed.filter(state => (isDeviceUnit(state) ? !isUp(state) : state.activeState === 'failed'));
    const observation = await rules.byDetails(details, { ...history, starters, blockers, signal });

    const hasFailed =
      observation.status !== 'met' && (details.activeState === 'failed' || isAutoRestartPending(details));
    const lastLogLine = hasFailed ? await readExitReasonFromLog(ports, details, signal) : undefined;
    return lastLogLine === undefined
      ? observation
      : { ...observation, reason: `${observation.reason}; ${logQuotePrefixes.unit}${lastLogLine}` };
  }

  async function checkOnce(signal: AbortSignal): Promise<Observation> {
    const [state] = await systemd.list([unit]);
    if (!state) return unknown(`${unit}: systemd did not tell its state`);
    const result = await (rules.byState(state, emptyUnitHistory) ?? explain(emptyUnitHistory, signal));
    return toObservation(result);
  }

  function watch(report: ObservationListener, signal: AbortSignal): void {
    let latest: UnitState | undefined;
    let history = emptyUnitHistory;
    let latestCheck = 0;
    const watchedOthers = new Set<string>();

    function publish(observation: UnitObservation): void {
      const { expiresAt, dependsOn = [] } = observation;
      report(toObservation(observation));
      if (expiresAt !== undefined)
        clock.sleep(Math.max(1, expiresAt - clock.now()), signal).then(recheck, ignoreAbort(signal));
      for (const other of dependsOn.filter(name => !watchedOthers.has(name))) {
        watchedOthers.add(other);
        systemd.watch(other, recheck, signal);
      }
    }

    function recheck(): void {
      latestCheck += 1;
      const thisCheck = latestCheck;
      const byState = latest && rules.byState(latest, history);
      if (byState && !(byState instanceof Promise)) {
        report(byState);
        return;
      }

      // muster retries the request for the unit's details if it fails. A new event comes when systemd is back after an
      // outage, but not after a single lost D-Bus call.
      const checkDetails = () => (byState ?? explain(history, signal)).catch(onSystemdError);
      const isCurrent = () => thisCheck === latestCheck;
      void recheckUntilKnown({ check: checkDetails, report: publish, isCurrent }, clock, signal);
    }

    const onStateChange = (state: UnitState): void => {
      history = updateUnitHistory(history, latest, state);
      latest = state;
      recheck();
    };
    systemd.watch(unit, onStateChange, signal);
  }

  return { check: signal => untilAborted(checkOnce(signal).catch(onSystemdError), signal), watch };
}

function toObservation(result: UnitObservation): Observation {
  const observation = { ...result };
  delete observation.expiresAt;
  delete observation.dependsOn;
  return observation;
}
