/** The text of `muster status --cluster`. */
import type { ClusterOverview, NodeOverview } from '../../../cluster/pacemaker/node-overview.ts';
import { formatTimestamp } from '../../../lib/iso-time.ts';
import { formatOutcomeLabel } from '../../../report/phrases/outcome.ts';
import { TerminalPage, type StatusTone, type TerminalStyle, type TextHighlight } from '../../../report/text/layout.ts';
import { displayWidth, padEnd } from '../../../report/text/wrap.ts';

/** Renders all nodes of the cluster as one table. */
export function renderClusterTable({ nodes, dc, unseen }: ClusterOverview, style: TerminalStyle): string {
  const page = new TerminalPage(style);
  const head = ['NODE', 'PACEMAKER', 'MUSTER', 'WHEN', 'UNMET'].map((title): Cell => [title, 'bold']);
  const rows = [head, ...nodes.map(node => buildCells(node, dc))];
  const widths = head
    .slice(0, -1)
    .map((_, i) => Math.max(...rows.map(row => displayWidth(page.sanitize(row[i]?.[0] ?? '')))));

  const write = ([text, colour]: Cell, column: number) => {
    const padded = padEnd(page.sanitize(text), widths[column] ?? 0);
    return colour ? page.paint(padded, colour) : padded;
  };

  for (const row of rows) page.add(row.map(write).join('  ').trimEnd());
  for (const { node, waited } of nodes)
    if (waited) page.addWrapped(`${page.sanitize(node)}: `, `the boot waited ${waited}`);
  for (const text of unseen) page.addWrapped('not seen: ', text);
  return String(page);
}

type Cell = readonly [text: string, colour?: TextHighlight];

function buildCells({ node, state, outcome, degraded, unmet, publishedAt }: NodeOverview, dc: string | null): Cell[] {
  return [
    [node],
    [node === dc ? `${state}, DC` : state, toneOfState(state)],
    outcome === null ? ['-'] : [formatOutcomeLabel({ outcome }), toneOfOutcome({ outcome, degraded })],
    [publishedAt === null ? '-' : formatTimestamp(publishedAt)],
    [unmet.join(', ')],
  ];
}

function toneOfState(state: NodeOverview['state']): StatusTone {
  if (state === 'online') return 'good';
  return state === 'UNCLEAN' ? 'bad' : 'doubtful';
}

function toneOfOutcome({ outcome, degraded }: Pick<NodeOverview, 'outcome' | 'degraded'>): StatusTone {
  if (outcome === 'ready' && !degraded) return 'good';
  return outcome === 'ready' || outcome === 'starting' || outcome === 'degraded' ? 'doubtful' : 'bad';
}
