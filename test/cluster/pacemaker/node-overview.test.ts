import { describe, expect, it } from 'vitest';
import { parseCrmMonOutput, type CrmMonStatus } from '../../../src/cluster/pacemaker/crm-mon.ts';
import { buildClusterOverview } from '../../../src/cluster/pacemaker/node-overview.ts';
import { renderClusterTable } from '../../../src/commands/status/output/cluster-table.ts';
import { fixture, pacemakers } from '../../start/daemons/fixtures.ts';

const style = { columns: 80, colour: false, utf8: true };

function view(version: string, name: string, extra = ''): CrmMonStatus {
  const { stdout, ...rest } = fixture(version, name);
  const read = parseCrmMonOutput({ ...rest, stdout: stdout.replace('<attribute name="muster-unmet"', `${extra}$&`) });
  if ('reason' in read) throw new Error(read.reason);
  return read;
}

const published =
  '<attribute name="muster-outcome" value="degraded"/><attribute name="muster-time" value="2026-11-22T15:00:00.000Z"/>';

describe.each(pacemakers)('the overview of %s', version => {
  it('has what each node published, and says of which it knows nothing', () => {
    const overview = buildClusterOverview(view(version, 'two-all-kinds', published));
    expect(overview).toEqual({
      schema: 'muster.cluster/1',
      dc: 'n1',
      nodes: [
        {
          node: 'n1',
          state: 'online',
          outcome: 'degraded',
          degraded: true,
          unmet: ['nas', 'clock'],
          publishedAt: '2026-11-22T15:00:00.000Z',
          waited: null,
        },
        { node: 'n2', state: 'online', outcome: null, degraded: null, unmet: [], publishedAt: null, waited: null },
      ],
      unseen: [
        'there is no result of n2, because the file there lacks publish: true, or pacemaker was started without muster',
      ],
    });
    expect(renderClusterTable(overview, style)).toBe(`NODE  PACEMAKER   MUSTER        WHEN                     UNMET
n1    online, DC  partly ready  2026-11-22 15:00:00 UTC  nas, clock
n2    online      -             -
not seen: there is no result of n2, because the file there lacks publish: true,
          or pacemaker was started without muster
`);
  });

  it.each([
    ['two-peer-pending', ['pending']],
    ['two-peer-unclean', ['UNCLEAN']],
    ['single-standby', ['standby']],
    ['single-maintenance-mode', ['maintenance']],
    ['starting-without-dc', ['OFFLINE']],
  ])('%s: %s', (name, states) => {
    expect(buildClusterOverview(view(version, name)).nodes.map(({ state }) => state)).toEqual(
      expect.arrayContaining(states),
    );
  });

  it('expects nothing of remote nodes and of guests, on which muster publishes nothing', () => {
    const seen = view(version, 'two-all-kinds', published);
    const nodes = seen.nodes.map(node => (node.name === 'n2' ? { ...node, type: 'remote' } : node));
    const overview = buildClusterOverview({ ...seen, nodes });
    expect([overview.nodes.length, overview.unseen]).toEqual([2, []]);
  });

  it('of many nodes that published nothing it names the first ones', () => {
    const seen = view(version, 'two-all-kinds');
    const nodes = Array.from({ length: 32 }, (_, index) => ({ ...seen.nodes[0]!, name: `n${index + 1}` }));
    const overview = buildClusterOverview({ ...seen, nodes, attributes: new Map() });
    expect(overview.nodes).toHaveLength(32);
    expect(overview.unseen).toEqual([expect.stringMatching(/^there is no result of n1, n2, n3, n4, n5 and 27 more,/)]);
  });

  it('says that nothing is settled without a DC', () => {
    expect(buildClusterOverview(view(version, 'starting-without-dc')).unseen[0]).toMatch(
      /^this node has not found a DC/,
    );
  });
});
