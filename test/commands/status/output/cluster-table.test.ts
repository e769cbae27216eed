import { describe, expect, it } from 'vitest';
import type { NodeOverview } from '../../../../src/cluster/pacemaker/node-overview.ts';
import { renderClusterTable } from '../../../../src/commands/status/output/cluster-table.ts';

const silent: NodeOverview = {
  node: 'n1',
  state: 'online',
  outcome: null,
  degraded: null,
  unmet: [],
  publishedAt: null,
  waited: null,
};
const codes = { green: 32, yellow: 33, red: 31 };
type Colour = keyof typeof codes;

function table(nodes: readonly Partial<NodeOverview>[], colour: boolean): string {
  const overview = { dc: 'beta', nodes: nodes.map(node => ({ ...silent, ...node })), unseen: [] };
  return renderClusterTable({ schema: 'muster.cluster/1', ...overview }, { columns: 80, colour, utf8: true });
}

describe('the table of the cluster', () => {
  it('has each node in aligned columns, and marks only the DC', () => {
    const publishedAt = '2026-03-01T03:12:09Z';
    const nodes: Partial<NodeOverview>[] = [
      { node: 'alpha', outcome: 'degraded', unmet: ['clock', 'nas'], publishedAt },
      { node: 'beta', outcome: 'ready', publishedAt },
      { node: 'hamburg-3', state: 'OFFLINE' },
    ];
    expect(table(nodes, false).split('\n')).toEqual([
      'NODE       PACEMAKER   MUSTER        WHEN                     UNMET',
      'alpha      online      partly ready  2026-03-01 03:12:09 UTC  clock, nas',
      'beta       online, DC  ready         2026-03-01 03:12:09 UTC',
      'hamburg-3  OFFLINE     -             -',
      '',
    ]);
  });

  it.each<[NodeOverview['state'], Colour]>([
    ['online', 'green'],
    ['standby', 'yellow'],
    ['OFFLINE', 'yellow'],
    ['UNCLEAN', 'red'],
  ])('shows a node that is %s in %s', (state, colour) => {
    expect(table([{ state }], true)).toContain(`\u001b[${codes[colour]}m${state}`);
  });

  it.each<[string, Colour, boolean]>([
    ['ready', 'green', false],
    ['ready', 'yellow', true],
    ['starting', 'yellow', false],
    ['degraded', 'yellow', true],
    ['failed', 'red', false],
  ])('shows the outcome %s in %s where muster-degraded is %s', (outcome, colour, degraded) => {
    const words = outcome.replace('degraded', 'partly ready');
    expect(table([{ outcome, degraded }], true)).toContain(`\u001b[${codes[colour]}m${words}`);
  });

  it('says below the table what a boot has waited for', () => {
    expect(table([{ waited: '3h for san' }], false)).toMatch(/\nn1: the boot waited 3h for san\n$/);
  });
});
