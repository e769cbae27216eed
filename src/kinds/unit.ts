/**
 * `unit: NAME` is met when a systemd unit reaches the wanted `state:`, which is `active` (the default), `finished` or
 * `inactive`. muster follows D-Bus signals.
 */
import * as z from 'zod/mini';
import { askLastWords, logLeads } from '../cluster/logs.ts';
import { untilAborted } from '../lib/async.ts';
import { noted } from '../lib/schema.ts';
import { shellQuote } from '../lib/shell.ts';
import type { Ports } from '../ports.ts';
import { deviceOutlook } from '../outlook/devices.ts';
import { mountOutlook } from '../outlook/mounts.ts';
import { idleUnitOutlook, unitOutlook } from '../outlook/units.ts';
import { isDevice, isUp, restartIsDue, startIsQueued, type UnitDetails, type UnitState } from '../systemd/systemd.ts';
import { completeUnitName, isUnitName, pathOfUnit, unitType } from '../systemd/unit-name.ts';
import { toPullIn, stateOf, unmetConditions, whyNotLoaded, whyServiceDown, whySkipped } from '../systemd/failures.ts';
import {
  askForReason,
  asUnknown,
  broken,
  eventKind,
  met,
  unknown,
  unmet,
  type Condition,
  type Observation,
} from './condition.ts';
import { optional, textField, unitPattern, withRules } from './fields.ts';

/** The schema of a unit name in muster.yaml. It appends `.service` to a name without a suffix. */
export const unitName = textField({
  error: 'must be the name of a systemd unit, such as `iscsid.service`',
  read: text => (isUnitName(completeUnitName(text)) ? completeUnitName(text) : undefined),
  explain(text, shown) {
    if (text.startsWith('/')) return `\`${shown}\` is a path, not a unit: for a mount point write \`mount: ${shown}\``;
    if (/@(\.|$)/.test(text))
      return `\`${shown}\` is a template: name an instance of it, such as \`${shown.replace(/@(?=\.|$)/, '@NAME')}\``;
    return `\`${shown}\` cannot be the name of a unit: letters, digits and \`:_.\\@-\`, then a suffix such as \`.service\`, at most 255 in all`;
  },
  pattern: unitPattern,
  examples: ['iscsid.service', 'multipathd', 'drbd@r0.service'],
});

const wantedState = z.enum(['active', 'finished', 'inactive'], 'must be `active`, `finished` or `inactive`');
type WantedState = z.infer<typeof wantedState>;

const fields = z.strictObject({
  unit: unitName,
  state: noted(z._default(wantedState, 'active'), {
    description: 'the state to wait for',
    values: {
      active: 'it is active, or is a oneshot that has succeeded',
      finished: 'the service has run in this boot, succeeded and ended',
      inactive: 'the unit is not running',
    },
  }),
  start: optional(
    z.boolean(),
    '`true`: muster starts the unit as soon as its `after` is met, and at boot again after each failure',
    {
      default: false,
    },
  ),
});

export const unit = eventKind({
  key: 'unit',
  metWhen: 'the unit is active, or is a oneshot without `RemainAfterExit=` that has succeeded in this boot',
  schema: withRules(fields, ({ unit, state, start }, refuse) => {
    if (start && state === 'inactive')
      refuse('start', 'a unit that must be inactive is not started: leave out `start` or `state`');
    if (state === 'finished' && unitType(unit) !== 'service')
      refuse('state', '`finished` is for services only: other units run nothing that could finish');
  }),
  describe: ({ unit, state, start }) =>
    `unit ${unit}${state === 'active' ? '' : ` ${state}`}${start === true ? ', started by muster' : ''}`,
  afterReboot({ unit, state }, node) {
    if (state === 'inactive') return idleUnitOutlook(unit, node);
    if (unitType(unit) === 'mount') return mountOutlook({ mount: pathOfUnit(unit) }, node);
    return unitType(unit) === 'device' ? deviceOutlook(pathOfUnit(unit), node) : unitOutlook(unit, node);
  },
  condition({ unit, state, start }, ports, { startsAgain }) {
    if (start !== true) return unitCondition(unit, unitRules(state), ports);
    const condition = unitCondition(unit, startsAgain ? startedAgain(unitRules(state)) : unitRules(state), ports);
    const before = unitCondition(unit, unitRules(state, true), ports);
    const look = (signal: AbortSignal) => before.look(signal);
    return { ...condition, look, starts: [{ unit, look }] };
  },
});

// To watch a unit, muster first judges the basic state that systemd reports, such as `active`. It fetches the unit's
// other properties over D-Bus only if that is not enough.

export interface UnitRules {
  /**
   * Decides from the unit's basic state, such as `active` or `failed`, whether the prerequisite is met. Returns
   * undefined if `byDetails` must decide from further properties.
   */
  byState(state: UnitState): Observation | undefined;
  byDetails(details: UnitDetails, context: UnitContext): Observation;
}

export interface UnitContext {
  /**
   * The active units that can start the awaited unit later: a timer, path or socket unit, or a unit that names it in
   * Upholds=.
   */
  readonly starters: readonly string[];
  /**
   * The dependencies that keep the unit from starting: device units that are missing, and systemd-fsck units that
   * failed.
   */
  readonly lacking: readonly UnitState[];
  /**
   * True if muster has seen the unit run since it began to watch it. muster must remember that, because systemd unloads
   * a finished unit that nothing refers to.
   */
  readonly ran: boolean;
}

export function unitCondition(unit: string, rules: UnitRules, ports: Ports): Condition {
  const { systemd, clock } = ports;
  const silent = asUnknown(`${unit}: systemd did not answer`);
  const statesOf = async (names: string[]) => (names.length === 0 ? [] : await systemd.list(names));

  async function explain(ran: boolean, signal: AbortSignal): Promise<Observation> {
    const details = await systemd.details(unit);
    const seen = rules.byState(details);
    if (seen) return seen;

    const { triggeredBy, upheldBy, requires, bindsTo } = details;
    const [triggers, needed] = await Promise.all([
      statesOf([...triggeredBy, ...upheldBy]),
      statesOf([...new Set([...requires, ...bindsTo])].filter(name => /^systemd-fsck@|\.device$/.test(name))),
    ]);
    const starters = triggers.filter(({ activeState }) => activeState === 'active').map(({ id }) => id);
    const lacking = needed.filter(state => (isDevice(state) ? !isUp(state) : state.activeState === 'failed'));
    const observation = rules.byDetails(details, { starters, lacking, ran });

    const hasFailed = observation.status !== 'met' && (details.activeState === 'failed' || restartIsDue(details));
    const words = hasFailed ? await askLastWords(ports, details, signal) : undefined;
    return words === undefined
      ? observation
      : { ...observation, reason: `${observation.reason}; ${logLeads.unit}${words}` };
  }

  async function checkOnce(signal: AbortSignal): Promise<Observation> {
    const [state] = await systemd.list([unit]);
    if (!state) return unknown(`${unit}: systemd did not tell its state`);
    return rules.byState(state) ?? (await explain(false, signal));
  }

  return {
    look: signal => untilAborted(checkOnce(signal).catch(silent), signal),
    watch(report, signal) {
      let latest: UnitState | undefined;
      let ran = false;
      const look = () => explain(ran, signal).catch(silent);

      const changed = (state: UnitState) => {
        latest = state;
        // systemd 239 does not signal the state `failed` before an automatic restart.
        ran = state.activeState !== 'failed' && !restartIsDue(state) && (ran || isAtWork(state));
        const observation = rules.byState(state);
        if (observation) report(observation);
        // muster retries the request for the unit's details if it fails. A new event comes when systemd is back after
        // an outage, but not after a single lost D-Bus call.
        else void askForReason({ look, report, isCurrent: () => state === latest }, clock, signal);
      };

      systemd.watch(unit, changed, signal);
    },
  };
}

/**
 * True if the unit has reached its ExecStart= command and is still running. ExecCondition= and ExecStartPre= do not
 * count, because systemd may still skip the unit at that stage.
 */
function isAtWork({ activeState, subState }: UnitState): boolean {
  if (activeState === 'activating') return /^start(-post)?$/.test(subState);
  return activeState === 'active' && subState === 'running';
}

// The following functions say what the state of a unit means for `unit:`. They have no side effects.

/**
 * Returns the functions that judge a unit against the `state:` of its prerequisite. `yetToStart` is true if muster will
 * start the unit, but has not done so yet.
 */
function unitRules(wanted: WantedState, yetToStart = false): UnitRules {
  if (wanted === 'inactive') return { byState: idleByState, byDetails: idleNow };
  return {
    byState(state) {
      if (!isUp(state)) return notUpByState(state);
      if (wanted === 'active' || state.subState === 'exited') return met(`${state.name} is ${stateOf(state)}`);
      return unmet(`${state.name} is still running`);
    },
    byDetails(details, context) {
      const { name, loadState } = details;
      const unusable = notLoaded(details);
      if (unusable) return unusable;
      if (hasFinished(details, context, wanted)) return met(`${name} has finished successfully`);

      // muster has yet to start this unit, so an earlier failure makes the prerequisite only unmet, not broken.
      if (yetToStart && !details.refuseManualStart && loadState === 'loaded' && isDown(details))
        return unmet(`${name} ${whyServiceDown(details).fact}`, 'muster starts it in the next run');
      return explainDown(details, context.starters.join(' and '));
    },
  };
}

/**
 * Changes how a unit is judged if muster restarts it after each failure (`start: true` at boot). A failed unit is then
 * unmet and not broken, and the message says that muster starts it again.
 */
function startedAgain(rules: UnitRules): UnitRules {
  return {
    ...rules,
    byDetails(details, context) {
      const seen = rules.byDetails(details, context);
      if (details.loadState !== 'loaded' || details.activeState !== 'failed' || restartIsDue(details)) return seen;
      const { fact, remedy } = whyServiceDown(details);
      return unmet(`${details.name} ${fact}, and muster starts it again`, remedy, 'started-again');
    },
  };
}

function isDown({ activeState }: UnitState): boolean {
  return activeState === 'inactive' || activeState === 'failed';
}

function notUpByState(state: UnitState): Observation | undefined {
  const { name, activeState, loadState, subState } = state;
  if (loadState === 'not-found') return notFound(state);

  // Returning undefined makes muster fetch the unit's full properties, because only they say what is wrong with the
  // unit file.
  if (loadState === 'bad-setting' || loadState === 'error') return undefined;

  const unusable = notLoaded(state);
  if (unusable) return unusable;

  // If systemd is about to restart the unit, muster fetches its full properties to report why it failed.
  if (activeState === 'activating' && restartIsDue(state)) return undefined;

  const seeUnit = `see what it is doing: systemctl status ${shellQuote(name)}`;
  if (activeState === 'activating')
    return unmet(`${name} is starting${subState === 'start' ? '' : ` (${subState})`}`, seeUnit);
  if (activeState === 'deactivating') return unmet(`${name} is stopping (${subState})`, seeUnit);
  if (activeState === 'maintenance') return unmet(`${name} is ${stateOf(state)}`);
  if (!isDown(state) || !startIsQueued(state)) return undefined;
  return unmet(`${name} is ${activeState}, and its start is queued`, seeJobsBefore(name));
}

export function seeJobsBefore(unit: string): string {
  return `see what it waits for: systemctl list-jobs --before ${shellQuote(unit)}`;
}

/**
 * Pairs of unit names that Red Hat and Debian use for the same daemon. If a unit does not exist, the hint suggests its
 * other name.
 */
const twins = [
  ['chronyd', 'chrony'],
  ['ntpd', 'ntpsec'],
  ['iscsi', 'open-iscsi'],
  ['multipathd', 'multipath-tools'],
  ['named', 'bind9'],
  ['sshd', 'ssh'],
].map(names => names.map(name => `${name}.service`));

function notFound(state: UnitState): Observation | undefined {
  const { name } = state;
  // Mount, swap, scope and device units can appear later without a unit file, so a missing one is unmet and not broken.
  if (['mount', 'swap', 'scope', 'device'].includes(unitType(name) ?? ''))
    return unmet(`${name} does not exist`, 'no unit file creates it, so it exists only once something creates it');
  const twin = twins.find(names => names.includes(name))?.find(other => other !== name);
  return notLoaded(state, twin && `some distributions call it ${twin}; `);
}

function notLoaded(unit: UnitState & { readonly loadError?: string }, alias = ''): Observation | undefined {
  const problem = whyNotLoaded(unit.name, unit);
  return problem && broken(`${unit.name} ${problem.fact}`, alias + problem.remedy);
}

function hasFinished({ service, ...unit }: UnitDetails, { ran }: UnitContext, wanted: 'active' | 'finished'): boolean {
  if (!service || unit.activeState !== 'inactive' || service.result !== 'success') return false;
  const isOneshot = service.type === 'oneshot' && !service.remainAfterExit;
  const wasReset = unit.stateChangeAt > unit.inactiveEnterAt;
  return (isOneshot || wanted === 'finished') && (ran || (unit.inactiveEnterAt > 0 && !wasReset));
}

function explainDown(details: UnitDetails, starters: string): Observation {
  const { name } = details;
  const { fact, remedy } = whyServiceDown(details);
  if (restartIsDue(details)) return unmet(`${name} ${fact}, and systemd starts it again`, remedy);
  if (details.activeState === 'failed') {
    if (starters !== '') return unmet(`${name} ${fact}, and ${starters} starts it again`, remedy);
    return broken(
      `${name} ${fact}, and nothing starts it again`,
      `${remedy}; then: systemctl restart ${shellQuote(name)}`,
    );
  }

  const skipped = unmetConditions(details) === '' ? undefined : whySkipped(details);
  if (skipped) return unmet(`${name} ${skipped.fact}`, skipped.remedy);
  if (details.service?.result === 'exec-condition') return unmet(`${name} ${fact}`, remedy);
  if (starters !== '') return unmet(`${name} is inactive, and ${starters} will start it`);
  return unmet(`${name} is inactive`, howToStart(details));
}

function howToStart({ name, unitFileState, refuseManualStart }: UnitDetails): string {
  if (refuseManualStart) return toPullIn(name);
  const start = `systemctl start ${shellQuote(name)}`;
  if (unitFileState.startsWith('enabled'))
    return `it is enabled, so it was stopped or its target was not reached; to start it: ${start}`;
  // The hint omits `systemctl enable` for a `static` unit, which has no [Install] section and cannot be enabled.
  const enable = unitFileState === 'static' ? ', ' : `: systemctl enable ${shellQuote(name)}; or `;
  return `no other unit starts it, so start it now: ${start}; at each boot${enable}add \`start: true\` to its prerequisite`;
}

function idleByState(state: UnitState): Observation | undefined {
  const { name, activeState } = state;
  if (isUp(state)) {
    if (state.job?.type === 'stop') return unmet(`${name} is active, and its stop is queued`);
    return unmet(
      `${name} is ${stateOf(state)}`,
      `no other unit stops it, so stop it: systemctl stop ${shellQuote(name)}`,
    );
  }

  if (!isDown(state)) return unmet(`${name} is ${stateOf(state)}`);
  if (startIsQueued(state)) return unmet(`${name} is ${activeState}, and its start is queued`);
  if (restartIsDue(state)) return unmet(`${name} is down, and systemd starts it again`);
  if (state.loadState === 'not-found') return met(`${name} does not exist, so it does not run`);

  // systemd 252 shows a service as failed or inactive for an instant before it restarts it. So muster asks for the
  // service's full properties before it believes that, because by then systemd has decided.
  return unitType(state.id) === 'service' ? undefined : idleNow(state);
}

function idleNow({ name, activeState }: UnitState): Observation {
  return met(`${name} does not run (${activeState})`);
}
