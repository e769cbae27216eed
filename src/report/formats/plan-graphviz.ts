/** Prints `muster plan --format dot`: a Graphviz graph of what `muster up` would wait for and start. */
import type { PlannedPrerequisite, WorstCaseRunPlan } from '../../config/worst-case-plan.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import { formatCount } from '../../lib/text/phrasing.ts';
import { groupFindingsBySeverity } from '../phrases/outcome.ts';
import { isAwaitedBeforeCorosync } from '../phrases/states.ts';
import { dropEmpty, sanitizeLine } from '../text/layout.ts';
import {
  describeManualRunDeadline,
  describePlannedPrerequisite,
  describePlannedStart,
  describeWaitLimit,
  describeWorstCaseDuration,
  listPlannedPrerequisiteRemarks,
} from '../text/plan.ts';
import { wrapBreakingLongWords } from '../text/wrap.ts';

/**
 * Returns the plan in Graphviz's DOT language. An arrow from A to B means that B waits for A. The nodes are
 * `prerequisite NAME`, `service UNIT` and `gate`, the point at which all of corosync's prerequisites are met.
 */
export function renderPlanAsGraphviz(
  { prerequisites, services, deadline, longest }: WorstCaseRunPlan,
  findings: readonly Finding[],
): string {
  const prerequisiteId = (name: string) => quoteId(`prerequisite ${name}`);
  const serviceId = (unit: string) => quoteId(`service ${unit}`);
  const formatNode = (planned: PlannedPrerequisite) => {
    const isNeeded =
      isAwaitedBeforeCorosync(planned) ||
      services.some(dependent => dependent.required && planned.requiredBy.includes(dependent.unit));
    const limit = describeWaitLimit({ ...planned, required: planned.required && isNeeded }, deadline);
    const text = formatLabel(
      planned.name,
      describePlannedPrerequisite(planned),
      ...dropEmpty(listPlannedPrerequisiteRemarks(planned, deadline).join(', ')),
      limit,
    );
    return `${prerequisiteId(planned.name)} [label=${text}${planned.required ? '' : ', style=dashed'}];`;
  };

  const beforeCorosync = prerequisites.filter(isAwaitedBeforeCorosync);
  const waitedFor = new Set(beforeCorosync.flatMap(({ after }) => after));
  const order = services.map(({ unit }) => serviceId(unit));
  const counts = groupFindingsBySeverity(findings).flatMap(([severity, { length }]) =>
    length > 0 ? formatCount(length, severity) : [],
  );
  const found = counts.length === 0 ? 'No findings' : `Findings: ${counts.join(', ')} (muster plan)`;

  const lines = [
    'rankdir=LR;',
    `label=${formatLabel(`By hand, ${describeWorstCaseDuration(longest)}`, found)};`,
    'fontname="sans-serif"; node [shape=box, fontname="sans-serif"]; edge [fontname="sans-serif"];',
    'subgraph cluster_prerequisites {',
    `  label=${formatLabel('Wait for all of these', describeManualRunDeadline(deadline))}; style=rounded;`,
    ...beforeCorosync.map(planned => `  ${formatNode(planned)}`),
    '}',
    'gate [shape=diamond, label="all are met together"];',
    ...prerequisites.filter(planned => !isAwaitedBeforeCorosync(planned)).map(formatNode),
    ...services.map(
      planned =>
        `${serviceId(planned.unit)} [shape=component, label=${formatLabel(planned.unit, ...describePlannedStart(planned))}];`,
    ),
    ...prerequisites.flatMap(planned =>
      planned.after.map(before => `${prerequisiteId(before)} -> ${prerequisiteId(planned.name)};`),
    ),
    ...beforeCorosync.flatMap(({ name }) => (waitedFor.has(name) ? [] : `${prerequisiteId(name)} -> gate;`)),
    ...order.map((to, i) => `${order[i - 1] ?? 'gate'} -> ${to}${i === 0 ? '' : ' [penwidth=2]'};`),
    ...services.flatMap(({ unit, requires }) =>
      requires.map(name => `${prerequisiteId(name)} -> ${serviceId(unit)} [label="requires"];`),
    ),
  ];
  return `digraph muster {\n${lines.map(line => `  ${line}\n`).join('')}}\n`;
}

/** Graphviz labels wrap at this many columns, which is the longest allowed name of a prerequisite. */
const maxLabelColumns = 64;

/** Wraps and escapes the lines of a label. In a label, `&` begins an entity and a backslash begins an escape. */
function formatLabel(...lines: readonly string[]): string {
  const wrapped = lines.flatMap(line => wrapBreakingLongWords(sanitizeLine(line), maxLabelColumns, { utf8: true }));
  const safe = wrapped.map(line => line.replaceAll(/[\\"]/g, '\\$&').replaceAll('&', '&amp;'));
  return `"${safe.join(String.raw`\n`)}"`;
}

/**
 * Quotes the name of a node. Graphviz takes a quoted name literally, so only quotes and a final backslash are escaped.
 */
function quoteId(name: string): string {
  return `"${sanitizeLine(name).replaceAll(/"|\\$/g, '\\$&')}"`;
}
