/** The events of a run as lines, for the journal, plain output and the live view. */
import { noCause } from '../../cluster/evidence.ts';
import { corosync } from '../../cluster/units.ts';
import type { RunEvent, SkipCause } from '../../engine/event.ts';
import {
  apply,
  initialState,
  isToldByAnother,
  toldAtOnce,
  type PrerequisiteEvent,
  type RunState,
  type ServiceEvent,
} from '../../engine/state.ts';
import { withinDeadline } from '../../engine/wait.ts';
import { hasCommand } from '../../lib/advice.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import { count, joinNames, mostNamed, times } from '../../lib/text.ts';
import { factOf } from '../../systemd/failures.ts';
import { clean, prefixed, present, safeLine, timed } from '../text/layout.ts';
import { logSteps } from '../text/steps.ts';
import { describeAttempt, describeCluster, outcomeMeaning, stopMeaning, toneOf, withCode } from './outcome.ts';
import { forCorosync, gateWords, isAtTheGate } from './run.ts';
import {
  described,
  inBrackets,
  isForCorosync,
  marksOf,
  nextAttempt,
  notChecked,
  queueWords,
  settledWords,
  phases,
  waitingWords,
} from './phase.ts';

export interface Line {
  readonly level: 'info' | 'warning' | 'error';
  /** Not yet made safe for where it goes: pass it through safeLine(). */
  readonly text: string;
}

/** Follows one run: give it every event in order. */
export function createNarrator(): (event: RunEvent) => Line[] {
  let state = initialState;
  return event => {
    const before = state;
    state = apply(before, event);
    return narrate(event, before, state);
  };
}

/** sd-daemon(3): the priority of a line on stderr, for the journal to take off. */
const prefixes = { info: '<6>', warning: '<4>', error: '<3>' };

/** The lines of a run for the journal, without line feeds. One such function follows one run. */
export function createJournalLines(): (event: RunEvent) => string[] {
  const narrate = createNarrator();
  return event => narrate(event).map(({ level, text }) => prefixes[level] + safeLine(text));
}

/** The same for a pipe or a file. */
export function createProgressLines(style: { readonly utf8: boolean }): (event: RunEvent) => string[] {
  const narrate = createNarrator();
  return event => narrate(event).flatMap(({ text }) => (isLeftToTheReport(event) ? [] : clean(text, style)));
}

/** A note can wait for the report, which follows on the same screen and has it anyway. */
export function isLeftToTheReport(event: RunEvent): boolean {
  return event.type === 'finding' && event.finding.severity === 'note';
}

/** The lines about one event; none where another event or an earlier line says it. */
export function narrate(event: RunEvent, before: RunState, after: RunState): Line[] {
  if (event.type === 'prerequisite-watched' && before.waitBeganAt === undefined) return say('info', waitWords(after));
  if ('name' in event) return prerequisiteLines(event, before, after);
  return 'unit' in event ? serviceLines(event, before, after) : runLines(event, before, after);
}

/** One line for each text that is present. */
function say(level: Line['level'], ...texts: (string | false)[]): Line[] {
  return present(...texts).map(text => ({ level, text }));
}

/** Words without a command stay on the line of their fact. */
function sayWithAdvice(level: Line['level'], fact: string | false, advice = ''): Line[] {
  if (fact === false) return [];
  return hasCommand(advice) ? say(level, fact, ...logSteps(advice)) : say(level, fact + prefixed('; ', advice));
}

function prerequisiteLines(event: PrerequisiteEvent, before: RunState, { prerequisites, run }: RunState): Line[] {
  const { name } = event;
  const [was, row] = [before.prerequisites.get(name), prerequisites.get(name)];
  if (!was || !row) return [];
  const { planned, observation, losses } = row;
  const grave = planned.required ? 'error' : 'warning';
  const optional = planned.required ? '' : ' (optional)';
  const hint = observation?.hint;
  // An earlier line has listed the steps.
  const withoutSteps = hasCommand(hint ?? '') ? undefined : hint;
  const seen = prefixed(': ', observation?.reason);
  switch (event.type) {
    case 'prerequisite-watched':
      return [];
    case 'prerequisite-observed': {
      // It is news if it is unmet for the first time or for another reason, and that does not change all the time.
      const { status, reason } = event;
      const isSame = was.observation?.status === status && was.observation.reason === reason;
      if (isSame || isToldByAnother(was, status) || row.told.untold > 0) return [];
      const untold = was.told.untold > 0 ? ` (and ${count(was.told.untold, 'change')} since the last such line)` : '';
      const stage = status === 'unknown' ? status : phases.prerequisite;
      return sayWithAdvice('info', `${name}: ${stage}: ${reason}${untold}`, hint);
    }
    case 'prerequisite-met': {
      const when = settledWords('met', event.at - (run?.at ?? 0), event.at - (row.watchedAt ?? event.at));
      return say('info', losses.untold === 0 && `${name}: ${when.join(', ')}${seen}`);
    }
    case 'prerequisite-lost': {
      const often = losses.count < toldAtOnce ? '' : timed(` ${times(row.lost)} in `, losses.lastAt - losses.firstAt);
      const rarely = losses.count === toldAtOnce ? ' (from now on reported only now and then)' : '';
      return sayWithAdvice(
        'warning',
        losses.untold === 0 && `${name}: lost${often}${seen}${rarely}`,
        row.lost > 1 ? withoutSteps : hint,
      );
    }
    case 'prerequisite-broken':
      return sayWithAdvice(grave, `${name}: broken${optional}: ${event.reason}`, hint);
    case 'prerequisite-late': {
      const often = row.lost > 1 ? `; lost ${times(row.lost)}` : '';
      const last = observation ? `last seen: ${observation.reason}${often}` : notChecked(row);
      const limits = {
        timeout: timed('within its timeout of ', planned.timeout),
        deadline: withinDeadline(run?.deadline ?? 0),
        peers: 'before this node had to follow its peers, which may fence a late node',
      };
      const limit = limits[event.limit] || limits.deadline;
      return sayWithAdvice(grave, `${name}: late${optional}: not met ${limit}; ${last}`, withoutSteps);
    }
    case 'prerequisite-skipped':
      return say(event.by === undefined ? 'info' : 'warning', `${name}: skipped: ${event.reason}`);
  }
}

const skipMeaning: Readonly<Record<SkipCause, string>> = {
  'earlier-service': 'a service before it did not start',
  requires: 'something that it requires is missing',
  outcome: 'the cluster cannot start now',
  stopped: 'muster was told to stop',
  'dry-run': 'dry run',
};

function serviceLines(event: ServiceEvent, before: RunState, after: RunState): Line[] {
  const { unit } = event;
  const [was, row] = [before.services.get(unit), after.services.get(unit)];
  if (!was || !row) return [];
  const at = formatDuration(event.at - (after.run?.at ?? 0));
  const last = row.attempts.at(-1);
  const took = last ? formatDuration(event.at - last.requestedAt) : '0';
  const log = 'log' in event ? event.log.map(line => `  | ${line}`) : [];
  switch (event.type) {
    case 'service-found-active':
      return say('info', `${unit}: already running`);
    case 'service-requested':
      return say('info', `${unit}: start requested at ${at}${event.attempt > 1 ? `, attempt ${event.attempt}` : ''}`);
    case 'service-starting':
      return [];
    case 'service-attempt-ended': {
      const text = `${unit}: attempt ${event.attempt} ended after ${took}: ${event.detail || event.jobResult}`;
      return event.active ? [] : say('warning', text, ...log);
    }
    case 'service-retry':
      return say('info', `${unit}: ${nextAttempt(event.delay)}`);
    case 'service-waiting':
      return say('info', event.prerequisites.length > 0 && `${unit}: ${waitingWords(was, event.prerequisites)}`);
    case 'service-active':
      return say('info', `${unit}: active at ${at}, started in ${took}`);
    case 'service-observed':
      if (event.status === 'met' || (was.observed === event.status && was.detail === event.reason)) return [];
      if (was.status === 'ready') return say('warning', `${unit}: ${phases.lost}: ${event.reason}`);
      return say('info', `${unit}: ${row.status === 'active' ? `${phases.readiness}: ` : ''}${event.reason}`);
    case 'service-ready':
      return say('info', `${unit}: ready at ${at}${prefixed(': ', event.detail)}`);
    case 'service-failed': {
      const what = last?.detail === event.detail ? ` after ${count(last.number, 'attempt')}` : `: ${event.detail}`;
      return say('error', `${unit}: failed${what}`, ...(last?.log.join('\n') === event.log.join('\n') ? [] : log));
    }
    case 'service-stopping':
      return say('warning', `${unit}: ${phases.stop}${timed(', which may take ', event.limit)}`);
    case 'service-stopped':
      return say('info', `${unit}: stopped at ${at}`);
    case 'service-skipped':
      return say(event.cause === 'dry-run' ? 'info' : 'warning', `${unit}: not started: ${skipMeaning[event.cause]}`);
  }
}

type OfTheRun = Exclude<RunEvent, PrerequisiteEvent | ServiceEvent>;

function runLines(event: OfTheRun, before: RunState, after: RunState): Line[] {
  switch (event.type) {
    case 'run-started': {
      const { version, host, prerequisites, services, dryRun, attempt } = event;
      const plan = count(prerequisites.length, 'prerequisite') + prefixed(', then ', joinNames(services));
      const dry = dryRun ? ' (dry run: nothing is started)' : '';
      return say('info', `muster ${version} on ${host}: ${plan}${dry}${prefixed('; ', describeAttempt(attempt))}`);
    }
    case 'finding': {
      const { code, severity, message, remedy } = event.finding;
      return say(severity === 'note' ? 'info' : severity, `finding ${code}: ${message}`, ...logSteps(remedy));
    }
    case 'config-reloaded':
      return say('info', reloadWords(event, before.run?.deadline ?? event.deadline));
    case 'config-kept':
      return say(
        event.problems.length > 0 ? 'error' : 'warning',
        `the changed file does not apply to this run: ${event.reason}`,
      );
    case 'gate-blocked':
      return say('info', event.jobs.length > 0 && `all prerequisites are met; ${queueWords(event.jobs)}`);
    case 'gate-passed':
      return [{ level: 'info', text: gatePassedWords(after) }];
    case 'stack-paused':
      return say('info', `${phases.pause}: the cluster starts in ${formatDuration(event.delay)} at the earliest`);
    case 'stack-staggered':
      return say('info', `all prerequisites are met; ${phases.stagger}: ${formatDuration(event.delay)}`);
    case 'stack-settling':
      return say('info', `${phases.settle}: ${formatDuration(event.duration)}`);
    case 'stack-retry':
      return say('warning', `starting the stack again, attempt ${event.attempt} of ${event.of}: ${event.reason}`);
    case 'cluster-observed':
      if (describeCluster(event.cluster) === describeCluster(before.cluster)) return [];
      return say('info', prefixed('cluster: ', describeCluster(event.cluster)));
    case 'lone-corosync':
      if (event.state === 'left') return say('warning', `${corosync}: left running without pacemaker: ${event.detail}`);
      return say(
        'warning',
        `${corosync}: ${event.state === 'stopped' ? 'stopped' : `${phases.stop}: ${event.detail}`}`,
      );
    case 'stop-requested':
      return say('warning', stopMeaning[event.cause]);
    case 'diagnosis': {
      // The rest is in the report: a journal that is read after a failure should be short.
      const { cause, units } = event.diagnosis;
      const states = units.map(unit => `${unit.unit} ${factOf(unit)}`).join(', ');
      const found = cause ? `${withCode(cause)}: ${cause.seen}` : noCause;
      return [...say('error', `diagnosis: ${found}`), ...say('info', `checked: ${states}; details: muster report -v`)];
    }
    case 'run-held':
      return say('warning', `held: ${event.reason}`, ...logSteps(event.advice));
    case 'run-ended': {
      const { at, outcome, reason, advice } = event;
      const took = formatDuration(at - (before.run?.at ?? 0));
      const level = ({ good: 'info', doubtful: 'warning', bad: 'error', none: 'info' } as const)[toneOf(outcome)];
      return say(level, `${outcome} after ${took}: ${reason || outcomeMeaning[outcome]}`, ...logSteps(advice));
    }
  }
}

/** So many are named in the line that opens the wait. */
const mostAwaited = 20;
const mostChanged = 10;

/** What the run begins to wait for. */
function waitWords({ run, prerequisites, services }: RunState): string {
  const planned = prerequisites.rows().flatMap(row => (row.status === 'skipped' ? [] : row.planned));
  // A running cluster waits for nothing.
  if (services.rows().some(({ unit, foundActive }) => foundActive && unit !== 'pcsd.service'))
    return `checking ${count(planned.length, 'prerequisite')} once, without waiting`;
  const first = planned.filter(isForCorosync).map(({ name, description, text, timeout, required }) => {
    return name + inBrackets([described(description, text) + timed(', at most ', timeout), ...marksOf({ required })]);
  });
  const units = joinNames([...new Set(planned.flatMap(({ requiredBy }) => requiredBy))], mostNamed);
  const later = prefixed(`; ${count(planned.length - first.length, 'more prerequisite')} only for `, units);
  if (first.length === 0) return `nothing to wait for before corosync${later}`;
  const limit = formatDuration(run?.deadline ?? 0);
  return `waiting at most ${limit} until all of these are met: ${joinNames(first, mostAwaited)}${later}`;
}

function gatePassedWords({ run, prerequisites }: RunState): string {
  const all = prerequisites.rows();
  const rows = all.filter(isAtTheGate);
  if (rows.length === 0) return `nothing to wait for${all.length === 0 ? '' : ' before corosync'}`;
  const settled = rows.map(({ planned: { name, required }, status, since }) => ({
    ...{ name, required, met: status === 'met', skipped: status === 'skipped', at: since - (run?.at ?? 0) },
  }));
  return gateWords(settled, ` prerequisites${rows.length < all.length ? forCorosync : ''}`);
}

function reloadWords(event: Extract<RunEvent, { type: 'config-reloaded' }>, was: Milliseconds): string {
  const facts = present(
    prefixed('new: ', joinNames(event.added, mostChanged)),
    prefixed('changed, so checked again: ', joinNames(event.changed, mostChanged)),
    prefixed('removed: ', joinNames(event.removed, mostChanged)),
    was !== event.deadline && `deadline: ${formatDuration(event.deadline)} instead of ${formatDuration(was)}`,
  );
  const what = facts.join('; ') || 'nothing that this run waits for has changed';
  return `the file was read again (${joinNames(event.sources, mostChanged)}): ${what}`;
}
