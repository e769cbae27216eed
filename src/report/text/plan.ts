/** Prints the result of `muster plan` as text or as JSON. */
import type { PlannedPrerequisite, PlannedService, WorstCaseRunPlan } from '../../config/worst-case-plan.ts';
import { formatDuration, type Milliseconds } from '../../lib/duration.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import type { NextBootVerdict } from '../next-boot-verdict.ts';
import {
  describeWhatIsChecked,
  formatInParentheses,
  isAwaitedBeforeCorosync,
  noTimeLimitText,
  prependDescription,
} from '../phrases/states.ts';
import { dropEmpty, prefixIfPresent, sanitizeLineForCharset, TerminalPage, type TerminalStyle } from './layout.ts';
import { addNextBootSection } from './next-boot.ts';
import { addFindingsSection } from './report.ts';
import { displayWidth, padEnd, truncateToWidth, wrapBreakingLongWords, wrapText } from './wrap.ts';

/**
 * Returns the output of `muster plan` as text. `nextBoot` predicts whether the node starts after a reboot. The caller
 * must leave that prediction's reasons out of `findings`, or they would be printed twice.
 */
export function renderPlan(
  plan: WorstCaseRunPlan,
  findings: readonly Finding[],
  style: TerminalStyle,
  nextBoot?: NextBootVerdict,
): string {
  const page = new TerminalPage(style);
  if (nextBoot) addNextBootSection(page, nextBoot);

  const { pause, deadline, prerequisites, stopAfterPacemaker } = plan;
  if (pause > 0)
    page.addSection('Pause', ` until ${formatDuration(pause)} after the boot, only after a crash or fencing`);
  page.addSection('Wait', ` for all of these; ${describeManualRunDeadline(deadline)}`);
  if (prerequisites.some(isAwaitedBeforeCorosync))
    addTable(page, buildTreeRows(prerequisites.filter(isAwaitedBeforeCorosync), deadline, style));
  else page.add('  nothing');

  addServices(page, plan);
  if (stopAfterPacemaker.length > 0) {
    page.addSection('Stop', ' these after pacemaker, like the units and mounts above');
    page.add(...wrapText('  ', stopAfterPacemaker.join(', '), style.columns));
  }

  addWorstCase(page, plan);
  addFindingsSection(page, findings);
  if (findings.length === 0) page.add('', nextBoot?.reasons.length ? 'No other findings' : 'No findings');
  return String(page);
}

export function describeManualRunDeadline(deadline: Milliseconds): string {
  return `a run by hand gives up after ${formatDuration(deadline)}`;
}

function addServices(page: TerminalPage, plan: WorstCaseRunPlan): void {
  page.addSection('Start', ' these in order, once all prerequisites are met');
  const units = Math.min(30, Math.max(18, ...plan.services.map(({ unit }) => displayWidth(unit))));
  for (const [index, service] of plan.services.entries()) {
    const [start, ...rest] = describePlannedStart(service);
    const steps = `${start}${service.ownStartTimeout ? ' (TimeoutStartSec)' : ''}, then ${rest.join('; ')}`;
    page.addWrapped(`  ${index + 1}. ${padEnd(service.unit, units)}  `, describeRequires(service, plan) + steps);
  }
}

export function describePlannedStart({
  attempts,
  startTimeout,
  ready,
  readyTimeout,
  evenIfHeld,
}: PlannedService): [string, ...string[]] {
  const start = `${attempts === 1 ? 'one attempt' : `${attempts} attempts`} of ${formatDuration(startTimeout)}`;
  const verify = `${ready === undefined ? 'ready' : `${ready} met`} within ${formatDuration(readyTimeout)}`;
  return [start, verify, ...dropEmpty(evenIfHeld && 'starts even if the cluster does not')];
}

/**
 * Returns the `waits for …` text of a service that has its own prerequisites. Those that corosync also needs appear by
 * name only, because the plan's table of prerequisites already describes them.
 */
function describeRequires(service: PlannedService, { prerequisites }: WorstCaseRunPlan): string {
  const { requires, longestRequired } = service;
  if (requires.length === 0) return '';
  const required = prerequisites.filter(({ name }) => requires.includes(name));
  const described = required.map(prerequisite => {
    const after = prefixIfPresent('after ', prerequisite.after.join(', '));
    return (
      prerequisite.name +
      formatInParentheses(
        dropEmpty(
          !isAwaitedBeforeCorosync(prerequisite) && describeWhatIsChecked(prerequisite),
          !prerequisite.required && 'optional',
          after,
        ),
      )
    );
  });
  const isEndless = service.required && required.some(prerequisite => prerequisite.required);
  return `waits for ${described.join(' and ')}, ${isEndless ? noTimeLimitText : `at most ${formatDuration(longestRequired)}`}; then `;
}

export function describeWorstCaseDuration({ total }: WorstCaseRunPlan['longest']): string {
  return `muster up ends within ${formatDuration(total)}, even if every step is slow`;
}

function addWorstCase(page: TerminalPage, { longest, criticalPath, ...plan }: WorstCaseRunPlan): void {
  page.addSection();
  page.addWrapped('By hand        ', describeWorstCaseDuration(longest), 'By hand');

  // The line "Critical path" names the slowest chain of prerequisites that wait for each other through `after`. It is
  // printed only if their timeouts end that chain before the run's deadline does.
  const last = plan.prerequisites.find(({ name }) => name === criticalPath.at(-1));
  if (!last || last.latest >= plan.deadline || criticalPath.length < 2) return;

  const title = 'Critical path  ';
  const fits = criticalPath.every(name => title.length + displayWidth(name) + 2 <= page.style.columns);
  if (!fits) page.add(page.paint('Critical path', 'bold'));
  page.addWrapped(fits ? title : '  ', criticalPath.join(' > '), 'Critical path');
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
function buildTreeRows(
  prerequisites: readonly PlannedPrerequisite[],
  deadline: Milliseconds,
  style: TerminalStyle,
): Row[] {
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
    const flags = formatInParentheses(
      dropEmpty(
        ...listPlannedPrerequisiteRemarks(prerequisite, deadline),
        prefixIfPresent(isFlat ? 'after ' : 'also after ', others),
      ),
    ).trimStart();
    const label = sanitizeLineForCharset(indent + (isLast ? corner : fork) + prerequisite.name, style);
    rows.push({
      label,
      under: deeper + (below.has(prerequisite.name) ? trunk : ''),
      text: describePlannedPrerequisite(prerequisite),
      flags,
      limit: describeWaitLimit(prerequisite, deadline),
    });
    stack.push(
      ...(indent.length < maxIndent
        ? childrenOf(prerequisite.name, deeper)
        : childrenOf(prerequisite.name, indent, true)),
    );
  }
  return rows;
}

export function describePlannedPrerequisite(prerequisite: PlannedPrerequisite): string {
  return prerequisite.implicit
    ? describeWhatIsChecked(prerequisite)
    : prependDescription(prerequisite.description, describeWhatIsChecked(prerequisite));
}

/** Says how long a boot waits for a prerequisite. Only an optional one has a limit, which is a figure of the file. */
export function describeWaitLimit(
  { required, timeout = Infinity }: PlannedPrerequisite,
  deadline: Milliseconds,
): string {
  return required ? noTimeLimitText : `at most ${formatDuration(Math.min(timeout, deadline))}`;
}

export function listPlannedPrerequisiteRemarks(prerequisite: PlannedPrerequisite, deadline: Milliseconds): string[] {
  const { required, implicit, stable, timeout = Infinity } = prerequisite;
  return dropEmpty(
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
function addTable(page: TerminalPage, rows: readonly Row[]): void {
  const { style } = page;
  // The column of names is as wide as its widest entry. A name that is too long gets its own line, so only the tree's
  // indent counts for it.
  const labelWidth = Math.max(
    ...rows.map(({ label, under }) => displayWidth(displayWidth(label) <= maxLabelWidth ? label : under)),
  );
  const wholeWidth = style.columns - labelWidth - 2;
  const textWidth = wholeWidth - Math.max(...rows.map(({ limit }) => limit.length)) - 2;
  const fit = (text: string, width: number) => padEnd(truncateToWidth(text, width, style), width);

  for (const { label, under, text, flags, limit } of rows) {
    const whole = page.sanitize(`${text} ${flags}`);
    if (textWidth < minTextWidth) {
      // The terminal is too narrow for a table, so the prerequisite's description and time limit go below its name.
      const room = Math.max(minTextWidth, style.columns - displayWidth(under) - 2);
      page.add(
        label,
        ...[whole, limit].flatMap(fact => wrapBreakingLongWords(fact, room, style)).map(line => `${under}  ${line}`),
      );
      continue;
    }

    const below = fit(style.utf8 ? under.trimEnd() : under, labelWidth);
    const [first = '', ...more] =
      displayWidth(whole) <= textWidth ? [whole] : wrapDescription(text, textWidth, wholeWidth, style);
    if (whole !== first && flags !== '') more.push(...wrapText('', page.sanitize(flags), wholeWidth));

    const isLong = displayWidth(label) > labelWidth;
    if (isLong) page.add(truncateToWidth(label, style.columns, style));
    page.add(`${isLong ? below : fit(label, labelWidth)}  ${fit(first, textWidth)}  ${limit}`);
    for (const line of more) page.add(`${below}  ${truncateToWidth(line, wholeWidth, style)}`.trimEnd());
  }
}

/**
 * Wraps the description of a prerequisite. The first line is narrower, because the column with the time limit stands
 * beside it.
 */
function wrapDescription(text: string, firstWidth: number, width: number, style: TerminalStyle): string[] {
  const words = sanitizeLineForCharset(text, style).replaceAll(/ +/g, ' ');
  const [first = ''] = wrapBreakingLongWords(words, firstWidth, style);
  const rest = words.slice(first.length).trimStart();
  return rest === '' ? [first] : [first, ...wrapBreakingLongWords(rest, width, style)];
}

type Durations<Key extends string> = Readonly<Record<`${Key}Ms`, Milliseconds>>;

type PrerequisiteJson = Omit<PlannedPrerequisite, 'stable' | 'timeout' | 'latest'> &
  Durations<'stable' | 'latest'> & { readonly timeoutMs: Milliseconds | null };

type ServiceJson = Pick<PlannedService, 'unit' | 'requires' | 'attempts' | 'evenIfHeld'> &
  Durations<'longestRequired' | 'startTimeout' | 'longestStart' | 'readyTimeout'> & { readonly ready: string | null };

interface PlanJson extends Durations<'deadline' | 'pause' | 'longestWait'> {
  readonly schema: string;
  readonly ok: boolean;
  readonly nextBoot: NextBootVerdict | null;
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
export function buildPlanJson(
  plan: WorstCaseRunPlan,
  findings: readonly Finding[],
  ok: boolean,
  nextBoot?: NextBootVerdict,
): PlanJson {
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
    gate: { after: prerequisites.filter(isAwaitedBeforeCorosync).map(({ name }) => name), deadlineMs: deadline },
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
