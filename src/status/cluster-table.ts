/** The text of `muster status --cluster`. */
import type { ClusterOverview, NodeOverview } from '../cluster/overview.ts';
import { formatMoment } from '../lib/iso-time.ts';
import { outcomeWords } from '../report/phrases/outcome.ts';
import { Page, type Paint, type Style, type Tone } from '../report/text/layout.ts';
import { padEnd, widthOf } from '../report/text/wrap.ts';

/** Renders all nodes of the cluster as one table. */
export function renderCluster({ nodes, dc, unseen }: ClusterOverview, style: Style): string {
  const page = new Page(style);
  const head = ['NODE', 'PACEMAKER', 'MUSTER', 'WHEN', 'UNMET'].map((title): Cell => [title, 'bold']);
  const rows = [head, ...nodes.map(node => buildCells(node, dc))];
  const widths = head.slice(0, -1).map((_, i) => Math.max(...rows.map(row => widthOf(page.clean(row[i]?.[0] ?? '')))));

  const write = ([text, colour]: Cell, column: number) => {
    const padded = padEnd(page.clean(text), widths[column] ?? 0);
    return colour ? page.paint(padded, colour) : padded;
  };

  for (const row of rows) page.add(row.map(write).join('  ').trimEnd());
  for (const { node, waited } of nodes) if (waited) page.say(`${page.clean(node)}: `, `the boot waited ${waited}`);
  for (const text of unseen) page.say('not seen: ', text);
  return String(page);
}

type Cell = readonly [text: string, colour?: Paint];

function buildCells({ node, state, outcome, degraded, unmet, publishedAt }: NodeOverview, dc: string | null): Cell[] {
  return [
    [node],
    [node === dc ? `${state}, DC` : state, toneOfState(state)],
    outcome === null ? ['-'] : [outcomeWords({ outcome }), toneOfOutcome({ outcome, degraded })],
    [publishedAt === null ? '-' : formatMoment(publishedAt)],
    [unmet.join(', ')],
  ];
}

function toneOfState(state: NodeOverview['state']): Tone {
  if (state === 'online') return 'good';
  return state === 'UNCLEAN' ? 'bad' : 'doubtful';
}

function toneOfOutcome({ outcome, degraded }: Pick<NodeOverview, 'outcome' | 'degraded'>): Tone {
  if (outcome === 'ready' && !degraded) return 'good';
  return outcome === 'ready' || outcome === 'starting' || outcome === 'degraded' ? 'doubtful' : 'bad';
}
