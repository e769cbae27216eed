/** Prints `muster plan --format dot`: a Graphviz graph of what `muster up` would wait for and start. */
import type { Plan, PlannedPrerequisite } from '../config/plan.ts';
import { count } from '../lib/text.ts';
import type { Finding } from '../messages/findings.ts';
import { byHand, flagsOf, limitOf, longestWords, startPhrases, textOf } from './plan.ts';
import { present, safeLine } from './text/layout.ts';
import { wrapWhole } from './text/wrap.ts';
import { bySeverity } from './phrases/outcome.ts';
import { isForCorosync } from './phrases/phase.ts';

/**
 * Returns the plan in Graphviz's DOT language. An arrow from A to B means that B waits for A. The nodes are
 * `prerequisite NAME`, `service UNIT` and `gate`, the point at which all of corosync's prerequisites are met.
 */
export function planDot({ prerequisites, services, deadline, longest }: Plan, findings: readonly Finding[]): string {
  const prerequisite = (name: string) => quoted(`prerequisite ${name}`);
  const service = (unit: string) => quoted(`service ${unit}`);
  const node = (one: PlannedPrerequisite) => {
    const isNeeded = isForCorosync(one) || services.some(each => each.required && one.requiredBy.includes(each.unit));
    const limit = limitOf({ ...one, required: one.required && isNeeded }, deadline);
    const text = label(one.name, textOf(one), ...present(flagsOf(one, deadline).join(', ')), limit);
    return `${prerequisite(one.name)} [label=${text}${one.required ? '' : ', style=dashed'}];`;
  };

  const atTheGate = prerequisites.filter(isForCorosync);
  const waitedFor = new Set(atTheGate.flatMap(({ after }) => after));
  const order = services.map(({ unit }) => service(unit));
  const counts = bySeverity(findings).flatMap(([severity, { length }]) => (length > 0 ? count(length, severity) : []));
  const found = counts.length === 0 ? 'No findings' : `Findings: ${counts.join(', ')} (muster plan)`;

  const lines = [
    'rankdir=LR;',
    `label=${label(`By hand, ${longestWords(longest)}`, found)};`,
    'fontname="sans-serif"; node [shape=box, fontname="sans-serif"]; edge [fontname="sans-serif"];',
    'subgraph cluster_prerequisites {',
    `  label=${label('Wait for all of these', byHand(deadline))}; style=rounded;`,
    ...atTheGate.map(one => `  ${node(one)}`),
    '}',
    'gate [shape=diamond, label="all are met together"];',
    ...prerequisites.filter(one => !isForCorosync(one)).map(node),
    ...services.map(one => `${service(one.unit)} [shape=component, label=${label(one.unit, ...startPhrases(one))}];`),
    ...prerequisites.flatMap(one => one.after.map(before => `${prerequisite(before)} -> ${prerequisite(one.name)};`)),
    ...atTheGate.flatMap(({ name }) => (waitedFor.has(name) ? [] : `${prerequisite(name)} -> gate;`)),
    ...order.map((to, i) => `${order[i - 1] ?? 'gate'} -> ${to}${i === 0 ? '' : ' [penwidth=2]'};`),
    ...services.flatMap(({ unit, requires }) =>
      requires.map(name => `${prerequisite(name)} -> ${service(unit)} [label="requires"];`),
    ),
  ];
  return `digraph muster {\n${lines.map(line => `  ${line}\n`).join('')}}\n`;
}

/** Graphviz labels wrap at this many columns, which is the longest allowed name of a prerequisite. */
const widest = 64;

/** Wraps and escapes the lines of a label. In a label, `&` begins an entity and a backslash begins an escape. */
function label(...lines: readonly string[]): string {
  const wrapped = lines.flatMap(line => wrapWhole(safeLine(line), widest, { utf8: true }));
  const safe = wrapped.map(line => line.replaceAll(/[\\"]/g, '\\$&').replaceAll('&', '&amp;'));
  return `"${safe.join(String.raw`\n`)}"`;
}

/**
 * Quotes the name of a node. Graphviz takes a quoted name literally, so only quotes and a final backslash are escaped.
 */
function quoted(name: string): string {
  return `"${safeLine(name).replaceAll(/"|\\$/g, '\\$&')}"`;
}
