/** `unit: NAME`: a systemd unit is active, has finished, or does not run. Lives on D-Bus signals. */
import * as z from 'zod/mini';
import { ignoreAbort, untilAborted } from '../lib/async.ts';
import { noted } from '../lib/schema.ts';
import { messageOf } from '../lib/words.ts';
import type { Ports } from '../ports.ts';
import {
  isDevice,
  isUp,
  restartIsDue,
  startIsQueued,
  type Systemd,
  type UnitDetails,
  type UnitState,
} from '../systemd/systemd.ts';
import { completeUnitName, isUnitName, typed, unitType } from '../systemd/unit-name.ts';
import { stateOf, unmetConditions, whyNotLoaded, whyServiceDown, whySkipped } from '../systemd/why.ts';
import type { Condition, Kind, Observation } from './condition.ts';
import { unitPattern } from './fields.ts';

// What a unit's state means for `unit:`. Pure.

const wantedStates = ['active', 'finished', 'inactive'] as const;
type WantedState = (typeof wantedStates)[number];

/** `yetToStart`: muster will start it, and has not. */
function judgeUnit(wanted: WantedState, yetToStart = false): UnitJudge {
  if (wanted === 'inactive') return { byState: idleByState, byDetails: idleByDetails };
  return {
    byState: state => (isUp(state) ? judgeUp(state, wanted) : notUpByState(state)),
    byDetails: (details, context) => {
      const observation = notUpByDetails(details, context, wanted);
      return yetToStart && isStartable(details) ? beforeItsStart(details, observation) : observation;
    },
  };
}

function isStartable({ loadState, activeState }: UnitDetails): boolean {
  return loadState === 'loaded' && (activeState === 'inactive' || activeState === 'failed');
}

/** A failure of before says nothing about the start that comes. */
function beforeItsStart(details: UnitDetails, observation: Observation): Observation {
  if (observation.status === 'met') return observation;
  return unmet(`${details.name} ${whyServiceDown(details).fact}`, 'muster up starts it');
}

function judgeUp(state: UnitState, wanted: 'active' | 'finished'): Observation {
  if (wanted === 'active' || state.subState === 'exited') return met(`${state.name} is ${stateOf(state)}`);
  return unmet(`${state.name} is still running`);
}

function notUpByState(state: UnitState): Observation | undefined {
  const { name, activeState, loadState, subState } = state;
  if (loadState === 'not-found') return notFound(state);
  // Only the details say what is wrong with a unit file.
  if (loadState === 'bad-setting' || loadState === 'error') return undefined;
  const unusable = notLoaded(state);
  if (unusable) return unusable;
  switch (activeState) {
    case 'activating':
      // Why it failed before is worth the question.
      return restartIsDue(state) ? undefined : unmet(`${name} is starting (${subState})`);
    case 'deactivating':
      return unmet(`${name} is stopping (${subState})`);
    case 'inactive':
    case 'failed':
      if (startIsQueued(state)) {
        return unmet(
          `${name} is ${activeState}, and its start is queued`,
          `see what it waits for: systemctl list-jobs --before ${typed(name)}`,
        );
      }
      return undefined;
    case 'active':
    case 'reloading':
    case 'refreshing':
    case 'maintenance':
      return unmet(`${name} is ${stateOf(state)}`);
  }
}

/** Daemons that clusters wait for, and that Debian and Red Hat name differently. */
const otherNames: Readonly<Record<string, string>> = Object.fromEntries(
  [
    ['chronyd', 'chrony'],
    ['ntpd', 'ntpsec'],
    ['iscsi', 'open-iscsi'],
    ['multipathd', 'multipath-tools'],
    ['named', 'bind9'],
    ['sshd', 'ssh'],
  ].flatMap(([one, other]) => [
    [`${one}.service`, `${other}.service`],
    [`${other}.service`, `${one}.service`],
  ]),
);

/** Units of these types come into being without a file. */
function notFound(state: UnitState): Observation | undefined {
  const { name } = state;
  const type = unitType(name);
  if (type === 'mount' || type === 'swap' || type === 'scope' || type === 'device') {
    return unmet(`${name} does not exist`, 'no unit file creates it, so it exists only once something creates it');
  }
  const elsewhere = otherNames[name];
  const alias = elsewhere === undefined ? '' : `some distributions call it ${elsewhere}; `;
  return notLoaded(state, alias);
}

function notLoaded(unit: UnitState & { readonly loadError?: string }, alias = ''): Observation | undefined {
  const why = whyNotLoaded(unit.name, unit);
  return why && broken(`${unit.name} ${why.fact}`, alias + why.remedy);
}

function notUpByDetails(details: UnitDetails, context: UnitContext, wanted: 'active' | 'finished'): Observation {
  const { name } = details;
  const unusable = notLoaded(details);
  if (unusable) return unusable;
  if (hasFinished(details, context, wanted)) return met(`${name} has finished successfully`);
  if (restartIsDue(details)) {
    const { fact, remedy } = whyServiceDown(details);
    return unmet(`${name} ${fact}, and systemd starts it again`, remedy);
  }
  if (details.activeState === 'failed') return judgeFailed(details, context);
  return judgeInactive(details, context);
}

function hasFinished({ service, ...unit }: UnitDetails, { ran }: UnitContext, wanted: 'active' | 'finished'): boolean {
  if (!service || unit.activeState !== 'inactive' || service.result !== 'success') return false;
  const isOneshot = service.type === 'oneshot' && !service.remainAfterExit;
  const wasReset = unit.stateChangeAt > unit.inactiveEnterAt;
  return (isOneshot || wanted === 'finished') && (ran || (unit.inactiveEnterAt > 0 && !wasReset));
}

function judgeFailed(details: UnitDetails, { starters }: UnitContext): Observation {
  const { name } = details;
  const { fact, remedy } = whyServiceDown(details);
  if (starters.length > 0) return unmet(`${name} ${fact}, and ${starters.join(' and ')} starts it again`, remedy);
  return broken(`${name} ${fact}, and nothing starts it again`, `${remedy}; then: systemctl restart ${typed(name)}`);
}

function judgeInactive(details: UnitDetails, { starters }: UnitContext): Observation {
  const { name } = details;
  if (unmetConditions(details) !== '') {
    const { fact, remedy } = whySkipped(details);
    return unmet(`${name} ${fact}`, remedy);
  }
  if (details.service?.result === 'exec-condition') {
    const { fact, remedy } = whyServiceDown(details);
    return unmet(`${name} ${fact}`, remedy);
  }
  if (starters.length > 0) return unmet(`${name} is inactive, and ${starters.join(' and ')} will start it`);
  const hint = details.unitFileState.startsWith('enabled')
    ? `it is enabled, so it was stopped or its target was not reached; to start it: systemctl start ${typed(name)}`
    : `nothing starts it; to start it now: systemctl start ${typed(name)}; at each boot: systemctl enable ${typed(name)}`;
  return unmet(`${name} is inactive`, hint);
}

function idleByState(state: UnitState): Observation | undefined {
  const { name, activeState } = state;
  const stopping = state.job?.type === 'stop';
  if (isUp(state)) {
    if (stopping) return unmet(`${name} is active, and its stop is queued`);
    return unmet(`${name} is ${stateOf(state)}`, `nothing stops it; to stop it: systemctl stop ${typed(name)}`);
  }
  if (activeState !== 'inactive' && activeState !== 'failed') return unmet(`${name} is ${stateOf(state)}`);
  if (startIsQueued(state)) return unmet(`${name} is ${activeState}, and its start is queued`);
  if (restartIsDue(state)) return unmet(`${name} is down, and systemd starts it again`);
  if (state.loadState === 'not-found') return met(`${name} does not exist, so it does not run`);
  // systemd 252 shows a service for an instant as failed or inactive before it restarts it: ask, then it has decided.
  return unitType(state.id) === 'service' ? undefined : idleNow(state);
}

function idleByDetails(details: UnitDetails): Observation {
  return idleNow(details);
}

function idleNow({ name, activeState }: UnitState): Observation {
  return met(`${name} does not run (${activeState})`);
}

function met(reason: string): Observation {
  return { status: 'met', reason };
}

function unmet(reason: string, hint?: string): Observation {
  return { status: 'unmet', reason, ...(hint === undefined ? {} : { hint }) };
}

function broken(reason: string, hint: string): Observation {
  return { status: 'broken', reason, hint };
}

export interface UnitSettings {
  /** With its suffix. */
  readonly unit: string;
  /** `active` takes a oneshot without RemainAfterExit that finished successfully in this boot. */
  readonly state: WantedState;
  /** muster starts it when the watch begins. */
  readonly start?: boolean | undefined;
}

export const unitName = z.pipe(
  noted(
    z
      .string({ error: 'must be the name of a systemd unit, such as `iscsid.service`' })
      .check(z.refine(isCompletable, { error: issue => badName(String(issue.input)) })),
    { pattern: unitPattern, examples: ['iscsid.service', 'multipathd', 'drbd@r0.service'] },
  ),
  z.transform(completeUnitName),
);

export const unit: Kind<UnitSettings> = {
  key: 'unit',
  metWhen: 'the unit is active, or is a oneshot without `RemainAfterExit=` that has succeeded in this boot',
  polled: false,
  schema: z
    .strictObject({
      unit: unitName,
      state: noted(
        z._default(z.enum(wantedStates, { error: 'must be `active`, `finished` or `inactive`' }), 'active'),
        {
          description: 'the state to wait for',
          values: {
            active: 'it is active, or is a oneshot that has succeeded',
            finished: 'the service has run in this boot, succeeded and ended',
            inactive: 'the unit is not running',
          },
        },
      ),
      start: noted(z.optional(z.boolean()), {
        description: '`true`: muster starts the unit once, as soon as its `after` is met',
        default: false,
      }),
    })
    .check(
      z.refine(({ start, state }) => !(start === true && state === 'inactive'), {
        path: ['start'],
        error: 'a unit that must be inactive is not started: leave out `start` or `state`',
      }),
      z.refine(({ unit, state }) => state !== 'finished' || unitType(unit) === 'service', {
        path: ['state'],
        error: '`finished` is for services only: other units run nothing that could finish',
      }),
    ),
  describe: ({ unit, state, start }) =>
    `unit ${unit}${state === 'active' ? '' : ` ${state}`}${start === true ? ', started by muster' : ''}`,
  condition: ({ unit, state, start }, _polling, ports) => {
    const condition = unitCondition(unit, judgeUnit(state), ports);
    if (start !== true) return condition;
    const before = unitCondition(unit, judgeUnit(state, true), ports);
    const look = (signal: AbortSignal) => before.look(signal);
    return { ...condition, look, starts: [{ unit, look }] };
  },
};

function isCompletable(text: string): boolean {
  return isUnitName(completeUnitName(text));
}

function badName(text: string): string {
  const shown = text.slice(0, 60);
  if (text.startsWith('/')) return `\`${shown}\` is a path, not a unit: for a mount point write \`mount: ${shown}\``;
  if (/@(\.|$)/.test(text))
    return `\`${shown}\` is a template: name an instance of it, such as \`${instanceOf(shown)}\``;
  return `\`${shown}\` cannot be the name of a unit: letters, digits and \`:_.\\@-\`, then a suffix such as \`.service\`, at most 255 in all`;
}

function instanceOf(template: string): string {
  return template.replace(/@(?=\.|$)/, '@NAME');
}

// Watching one unit: the cheap state first, and its details only where the state alone does not tell.

export interface UnitJudge {
  /** Undefined where only details can tell. */
  byState(state: UnitState): Observation | undefined;
  byDetails(details: UnitDetails, context: UnitContext): Observation;
}

export interface UnitContext {
  /** Active units that will start it (a timer, a path, a socket, an upholder). */
  readonly starters: readonly string[];
  /** Of the devices that it needs those that are not there, and of the checks of its file system those that failed. */
  readonly lacking: readonly UnitState[];
  /** It was seen at work since this watch began: systemd forgets the run of a finished unit that nothing refers to. */
  readonly ran: boolean;
}

/** systemd was not there to answer: the watch tells again once it is, but not when only this one call was lost. */
const retryAfter = 2000;

export function unitCondition(unit: string, judge: UnitJudge, ports: Ports): Condition {
  return {
    look: signal => untilAborted(lookOnce(unit, judge, ports.systemd), signal),
    watch: (tell, signal) => watchUnit(unit, judge, ports, { tell, signal }),
    freshFor: undefined,
  };
}

async function lookOnce(unit: string, judge: UnitJudge, systemd: Systemd): Promise<Observation> {
  try {
    const [state] = await systemd.list([unit]);
    if (!state) return { status: 'unknown', reason: `${unit}: systemd did not tell its state` };
    return judge.byState(state) ?? (await explain(unit, judge, systemd, false));
  } catch (error) {
    return silent(unit, error);
  }
}

interface Listener {
  readonly tell: (observation: Observation) => void;
  readonly signal: AbortSignal;
}

function watchUnit(unit: string, judge: UnitJudge, ports: Ports, { tell, signal }: Listener): void {
  let latest: UnitState | undefined;
  let ran = false;

  /** Until systemd answers; a state that comes meanwhile takes the place of the one that is asked about. */
  async function ask(state: UnitState): Promise<void> {
    for (let answered = false; !answered;) {
      const observation = await explain(unit, judge, ports.systemd, ran).catch((error: unknown) => silent(unit, error));
      if (state !== latest || signal.aborted) return;
      tell(observation);
      answered = observation.status !== 'unknown';
      if (!answered) await ports.clock.sleep(retryAfter, signal).catch(ignoreAbort(signal));
    }
  }

  ports.systemd.watch(
    unit,
    state => {
      latest = state;
      ran = state.activeState !== 'failed' && (ran || isAtWork(state));
      const observation = judge.byState(state);
      if (observation) tell(observation);
      else void ask(state);
    },
    signal,
  );
}

/** ExecCondition= and ExecStartPre= come before, in other sub-states: a unit that was skipped there has not run. */
function isAtWork({ activeState, subState }: UnitState): boolean {
  return (
    (activeState === 'activating' && /^start(-post)?$/.test(subState)) ||
    (activeState === 'active' && subState === 'running')
  );
}

async function explain(unit: string, judge: UnitJudge, systemd: Systemd, ran: boolean): Promise<Observation> {
  const details = await systemd.details(unit);
  const seen = judge.byState(details);
  if (seen) return seen;
  const [starters, lacking] = await Promise.all([findStarters(details, systemd), findLacking(details, systemd)]);
  return judge.byDetails(details, { starters, lacking, ran });
}

async function findStarters(details: UnitDetails, systemd: Systemd): Promise<string[]> {
  const names = [...details.triggeredBy, ...details.upheldBy];
  if (names.length === 0) return [];
  const states = await systemd.list(names);
  return states.filter(({ activeState }) => activeState === 'active').map(({ id }) => id);
}

async function findLacking({ requires, bindsTo }: UnitDetails, systemd: Systemd): Promise<UnitState[]> {
  const names = [...new Set([...requires, ...bindsTo])].filter(name => /^systemd-fsck@|\.device$/.test(name));
  if (names.length === 0) return [];
  const states = await systemd.list(names);
  return states.filter(state => (isDevice(state) ? !isUp(state) : state.activeState === 'failed'));
}

function silent(unit: string, error: unknown): Observation {
  return {
    status: 'unknown',
    reason: `${unit}: systemd did not answer: ${messageOf(error)}`,
  };
}
