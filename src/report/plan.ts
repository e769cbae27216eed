/** Prints the result of `muster plan` as text or as JSON. */
import type { Plan, PlannedPrerequisite, PlannedService } from '../config/plan.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import type { Finding } from '../messages/findings.ts';
import type { NextBoot } from '../outlook/next-boot.ts';
import { clean, Page, prefixed, present, type Style } from './text/layout.ts';
import { addNextBoot } from './text/next-boot.ts';
import { addFindings } from './text/report.ts';
import { cut, padEnd, widthOf, wrap, wrapWhole } from './text/wrap.ts';
import { checkWords, described, inBrackets, isForCorosync, noLimit } from './phrases/phase.ts';

/**
 * Returns the output of `muster plan` as text. `nextBoot` predicts whether the node starts after a reboot. The caller
 * must leave that prediction's reasons out of `findings`, or they would be printed twice.
 */
export function renderPlan(plan: Plan, findings: readonly Finding[], style: Style, nextBoot?: NextBoot): string {
  const page = new Page(style);
  if (nextBoot) addNextBoot(page, nextBoot);

  const { pause, deadline, prerequisites, stopAfterPacemaker } = plan;
  if (pause > 0) page.section('Pause', ` until ${formatDuration(pause)} after the boot, only after a crash or fencing`);
  page.section('Wait', ` for all of these; ${byHand(deadline)}`);
  if (prerequisites.some(isForCorosync))
    addTable(page, buildTreeRows(prerequisites.filter(isForCorosync), deadline, style));
  else page.add('  nothing');

  addServices(page, plan);
  if (stopAfterPacemaker.length > 0) {
    page.section('Stop', ' these after pacemaker, like the units and mounts above');
    page.add(...wrap('  ', stopAfterPacemaker.join(', '), style.columns));
  }

  addWorstCase(page, plan);
  addFindings(page, findings);
  if (findings.length === 0) page.add('', nextBoot?.reasons.length ? 'No other findings' : 'No findings');
  return String(page);
}

export function byHand(deadline: Milliseconds): string {
  return `a run by hand gives up after ${formatDuration(deadline)}`;
}

function addServices(page: Page, plan: Plan): void {
  page.section('Start', ' these in order, once all prerequisites are met');
  const units = Math.min(30, Math.max(18, ...plan.services.map(({ unit }) => widthOf(unit))));
  for (const [index, service] of plan.services.entries()) {
    const [start, ...rest] = startPhrases(service);
    const steps = `${start}${service.ownStartTimeout ? ' (TimeoutStartSec)' : ''}, then ${rest.join('; ')}`;
    page.say(`  ${index + 1}. ${padEnd(service.unit, units)}  `, describeRequires(service, plan) + steps);
  }
}

export function startPhrases({
  attempts,
  startTimeout,
  ready,
  readyTimeout,
  evenIfHeld,
}: PlannedService): [string, ...string[]] {
  const start = `${attempts === 1 ? 'one attempt' : `${attempts} attempts`} of ${formatDuration(startTimeout)}`;
  const verify = `${ready === undefined ? 'ready' : `${ready} met`} within ${formatDuration(readyTimeout)}`;
  return [start, verify, ...present(evenIfHeld && 'starts even if the cluster does not')];
}

/**
 * Returns the `waits for …` text of a service that has its own prerequisites. Those that corosync also needs appear by
 * name only, because the plan's table of prerequisites already describes them.
 */
function describeRequires(service: PlannedService, { prerequisites }: Plan): string {
  const { requires, longestRequired } = service;
  if (requires.length === 0) return '';
  const required = prerequisites.filter(({ name }) => requires.includes(name));
  const described = required.map(prerequisite => {
    const after = prefixed('after ', prerequisite.after.join(', '));
    return (
      prerequisite.name +
      inBrackets(
        present(!isForCorosync(prerequisite) && checkWords(prerequisite), !prerequisite.required && 'optional', after),
      )
    );
  });
  const isEndless = service.required && required.some(prerequisite => prerequisite.required);
  return `waits for ${described.join(' and ')}, ${isEndless ? noLimit : `at most ${formatDuration(longestRequired)}`}; then `;
}

export function longestWords({ total }: Plan['longest']): string {
  return `muster up ends within ${formatDuration(total)}, even if every step is slow`;
}

function addWorstCase(page: Page, { longest, criticalPath, ...plan }: Plan): void {
  page.section();
  page.say('By hand        ', longestWords(longest), 'By hand');

  // The line "Critical path" names the slowest chain of prerequisites that wait for each other through `after`. It is
  // printed only if their timeouts end that chain before the run's deadline does.
  const last = plan.prerequisites.find(({ name }) => name === criticalPath.at(-1));
  if (!last || last.latest >= plan.deadline || criticalPath.length < 2) return;

  const title = 'Critical path  ';
  const fits = criticalPath.every(name => title.length + widthOf(name) + 2 <= page.style.columns);
  if (!fits) page.add(page.paint('Critical path', 'bold'));
  page.say(fits ? title : '  ', criticalPath.join(' > '), 'Critical path');
}

/**
 * One prerequisite in the tree that `muster plan` prints. `label` is its name with the tree's branch characters.
 * `under` holds the tree's vertical lines for its continuation lines.
 */
type Row = Readonly<Record<'label' | 'under' | 'text' | 'flags' | 'limit', string>>;

/**
 * The tree of prerequisites in `muster plan` is indented by at most this many columns. Below that depth the tree cannot
 * show what a prerequisite waits for, so its row names its `after` list.
 */
const maxIndent = 17;

/**
 * Arranges the prerequisites as a tree by their `after` lists. One that comes after several others stands below the one
 * that can take longest, and names the rest.
 */
function buildTreeRows(prerequisites: readonly PlannedPrerequisite[], deadline: Milliseconds, style: Style): Row[] {
  const [fork, corner, trunk] = style.utf8 ? ['├─ ', '└─ ', '│  '] : ['|- ', '`- ', '|  '];
  const latest = new Map(prerequisites.map(prerequisite => [prerequisite.name, prerequisite.latest]));
  const latestFirst = (a: string, b: string) => (latest.get(b) ?? 0) - (latest.get(a) ?? 0);
  const below = Map.groupBy(prerequisites, ({ after }) => after.toSorted(latestFirst)[0]);
  const childrenOf = (parent: string | undefined, indent: string, isFlat = false) =>
    (below.get(parent) ?? [])
      .toReversed()
      .map((prerequisite, index) => ({ prerequisite, parent, indent, isFlat, isLast: index === 0 }));

  const rows: Row[] = [];
  // The tree is walked with a stack instead of recursion, because a chain of `after` entries may be long enough to
  // overflow the call stack.
  const stack = childrenOf(undefined, '  ');
  for (let next = stack.pop(); next; next = stack.pop()) {
    const { prerequisite, parent, indent, isFlat, isLast } = next;
    const deeper = indent + (isLast ? '   ' : trunk);
    const others = prerequisite.after.filter(name => isFlat || name !== parent).join(', ');
    const flags = inBrackets(
      present(...flagsOf(prerequisite, deadline), prefixed(isFlat ? 'after ' : 'also after ', others)),
    ).trimStart();
    const label = clean(indent + (isLast ? corner : fork) + prerequisite.name, style);
    rows.push({
      label,
      under: deeper + (below.has(prerequisite.name) ? trunk : ''),
      text: textOf(prerequisite),
      flags,
      limit: limitOf(prerequisite, deadline),
    });
    stack.push(
      ...(indent.length < maxIndent
        ? childrenOf(prerequisite.name, deeper)
        : childrenOf(prerequisite.name, indent, true)),
    );
  }
  return rows;
}

export function textOf(prerequisite: PlannedPrerequisite): string {
  return prerequisite.implicit
    ? checkWords(prerequisite)
    : described(prerequisite.description, checkWords(prerequisite));
}

/** Says how long a boot waits for a prerequisite. Only an optional one has a limit, which is a figure of the file. */
export function limitOf({ required, timeout = Infinity }: PlannedPrerequisite, deadline: Milliseconds): string {
  return required ? noLimit : `at most ${formatDuration(Math.min(timeout, deadline))}`;
}

export function flagsOf(prerequisite: PlannedPrerequisite, deadline: Milliseconds): string[] {
  const { required, implicit, stable, timeout = Infinity } = prerequisite;
  return present(
    !required && 'optional',
    implicit && 'added by muster',
    stable > 0 && `stable for ${formatDuration(stable)}`,
    required && !implicit && timeout < deadline && `by hand at most ${formatDuration(timeout)}`,
    !required && Number.isFinite(timeout) && timeout > deadline && 'deadline ends the wait before its timeout',
  );
}

const maxLabelWidth = 32;
const minTextWidth = 12;

/**
 * Prints the tree of prerequisites with columns for name, description and time limit. A name that is too long for its
 * column gets its own line instead of being cut, because people type it.
 */
function addTable(page: Page, rows: readonly Row[]): void {
  const { style } = page;
  // The column of names is as wide as its widest entry. A name that is too long gets its own line, so only the tree's
  // indent counts for it.
  const labelWidth = Math.max(
    ...rows.map(({ label, under }) => widthOf(widthOf(label) <= maxLabelWidth ? label : under)),
  );
  const wholeWidth = style.columns - labelWidth - 2;
  const textWidth = wholeWidth - Math.max(...rows.map(({ limit }) => limit.length)) - 2;
  const fit = (text: string, width: number) => padEnd(cut(text, width, style), width);

  for (const { label, under, text, flags, limit } of rows) {
    const whole = page.clean(`${text} ${flags}`);
    if (textWidth < minTextWidth) {
      // The terminal is too narrow for a table, so the prerequisite's description and time limit go below its name.
      const room = Math.max(minTextWidth, style.columns - widthOf(under) - 2);
      page.add(label, ...[whole, limit].flatMap(fact => wrapWhole(fact, room, style)).map(line => `${under}  ${line}`));
      continue;
    }

    const below = fit(style.utf8 ? under.trimEnd() : under, labelWidth);
    const [first = '', ...more] =
      widthOf(whole) <= textWidth ? [whole] : wrapDescription(text, textWidth, wholeWidth, style);
    if (whole !== first && flags !== '') more.push(...wrap('', page.clean(flags), wholeWidth));

    const isLong = widthOf(label) > labelWidth;
    if (isLong) page.add(cut(label, style.columns, style));
    page.add(`${isLong ? below : fit(label, labelWidth)}  ${fit(first, textWidth)}  ${limit}`);
    for (const line of more) page.add(`${below}  ${cut(line, wholeWidth, style)}`.trimEnd());
  }
}

/**
 * Wraps the description of a prerequisite. The first line is narrower, because the column with the time limit stands
 * beside it.
 */
function wrapDescription(text: string, firstWidth: number, width: number, style: Style): string[] {
  const words = clean(text, style).replaceAll(/ +/g, ' ');
  const [first = ''] = wrapWhole(words, firstWidth, style);
  const rest = words.slice(first.length).trimStart();
  return rest === '' ? [first] : [first, ...wrapWhole(rest, width, style)];
}

type Durations<Key extends string> = Readonly<Record<`${Key}Ms`, Milliseconds>>;

type PrerequisiteJson = Omit<PlannedPrerequisite, 'stable' | 'timeout' | 'latest'> &
  Durations<'stable' | 'latest'> & { readonly timeoutMs: Milliseconds | null };

type ServiceJson = Pick<PlannedService, 'unit' | 'requires' | 'attempts' | 'evenIfHeld'> &
  Durations<'longestRequired' | 'startTimeout' | 'longestStart' | 'readyTimeout'> & { readonly ready: string | null };

interface PlanJson extends Durations<'deadline' | 'pause' | 'longestWait'> {
  readonly schema: string;
  readonly ok: boolean;
  readonly nextBoot: NextBoot | null;
  readonly stopAfterPacemaker: readonly string[];
  readonly prerequisites: readonly PrerequisiteJson[];
  readonly gate: { readonly after: readonly string[]; readonly deadlineMs: Milliseconds };
  readonly services: readonly ServiceJson[];
  readonly longestWait: Durations<'prerequisites' | 'services' | 'queued' | 'again'>;
  readonly criticalPath: readonly string[];
  readonly findings: readonly Finding[];
}

/**
 * Builds the JSON of `muster plan`. Keys may be added, but never renamed or removed. Durations are milliseconds. `ok`
 * is true if the exit status is 0.
 */
export function planDocument(plan: Plan, findings: readonly Finding[], ok: boolean, nextBoot?: NextBoot): PlanJson {
  const { deadline, prerequisites, services, longest, criticalPath } = plan;
  return {
    schema: 'muster.plan/1',
    ok,
    nextBoot: nextBoot ?? null,
    deadlineMs: deadline,
    pauseMs: plan.pause,
    stopAfterPacemaker: plan.stopAfterPacemaker,
    prerequisites: prerequisites.map(({ description = '', stable, timeout, latest, ...rest }) => {
      return { ...rest, description, stableMs: stable, timeoutMs: timeout ?? null, latestMs: latest };
    }),
    gate: { after: prerequisites.filter(isForCorosync).map(({ name }) => name), deadlineMs: deadline },
    services: services.map(({ unit, requires, longestRequired, attempts, startTimeout, longestStart, ...rest }) => ({
      unit,
      requires,
      longestRequiredMs: longestRequired,
      attempts,
      startTimeoutMs: startTimeout,
      longestStartMs: longestStart,
      readyTimeoutMs: rest.readyTimeout,
      ready: rest.ready ?? null,
      evenIfHeld: rest.evenIfHeld,
    })),
    longestWaitMs: longest.total,
    longestWait: {
      prerequisitesMs: longest.prerequisites,
      servicesMs: longest.services,
      queuedMs: longest.queued,
      againMs: longest.again,
    },
    criticalPath,
    findings,
  };
}
