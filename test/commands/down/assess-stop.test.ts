import { expect, test, vi } from 'vitest';
import { buildCrmSimulateCommand } from '../../../src/cluster/pacemaker/crm-simulate.ts';
import { runs, stopped } from '../../advice/resources/support/cluster.ts';
import { predict } from '../../advice/resources/support/scheduler.ts';
import { service } from '../../support/cib-configuration.ts';
import { node, type CliNode, type NodeOptions } from '../support/node.ts';

const up = { initially: 'active' } as const;
const inGroup = (member: string): string => `<group id="site">${member}</group>`;

/** A node whose peer is in standby, so that www would stop with it. Nothing would start its cluster after a reboot. */
function lastHost(options: NodeOptions = {}): CliNode {
  const shown = inGroup(runs('www', 'n1'));
  const testNode = node({
    daemons: { corosync: up, pacemaker: up, pcsd: up },
    cluster: { resources: shown, joins: 0 },
    ...options,
  });
  const states = ['', 'standby="true"'] as const;
  predict(
    testNode.world.host.commands,
    { resources: service('www'), shown, states },
    { shown: inGroup(stopped('www')) },
  );
  return testNode;
}

async function strictObjections(testNode: CliNode, ...options: string[]): Promise<string[]> {
  const { code, out } = await testNode.run('down', '--strict', '--format', 'json', ...options);
  expect([code, testNode.requests()]).toEqual([1, []]);
  return (JSON.parse(out) as { objections: { code: string }[] }).objections.map(objection => objection.code);
}

test('without a terminal, names what would run nowhere and stops', async () => {
  const testNode = lastHost();
  const { code, err } = await testNode.run('down');
  expect(err).toMatch(/resources-would-stop: [^]*these would run nowhere: www; n2 is in standby/);
  expect([code, testNode.requests().length]).toEqual([0, 3]);
});

test.each([
  [[], true, { code: 0, asked: 1, stops: 3 }],
  [[], false, { code: 1, asked: 1, stops: 0 }],
  [['--force'], false, { code: 0, asked: 0, stops: 3 }],
  [['--force', '--strict'], false, { code: 0, asked: 0, stops: 3 }],
  [['--may-stop', 'www'], false, { code: 0, asked: 0, stops: 3 }],
  [['--dry-run'], false, { code: 0, asked: 0, stops: 0 }],
])('on a terminal with %j and the answer %s', async (options, answer, expected) => {
  const confirm = vi.fn(() => Promise.resolve(answer));
  const testNode = lastHost({ console: { confirm } });
  const { code, err } = await testNode.run('down', ...options);
  expect({ code, asked: confirm.mock.calls.length, stops: testNode.requests().length }).toEqual(expected);
  expect(err).toContain('these would run nowhere: www');
  expect(err.includes('muster: stop-declined: ')).toBe(code === 1);
});

test('--strict refuses for a lost resource, unless its group may stop', async () => {
  expect(await strictObjections(lastHost())).toEqual(['no-return', 'resources']);
  expect(await strictObjections(lastHost(), '--may-stop', 'site')).toEqual(['no-return']);
});

test('--strict refuses while pacemaker stays busy', async () => {
  const testNode = lastHost();
  testNode.world.host.commands.answer(['crmadmin', '--status', 'n1'], { stdout: 'S_TRANSITION_ENGINE' });
  expect(await strictObjections(testNode)).toContain('busy');
});

test.each([[{ takes: Infinity }], [{ exitCode: 127, stderr: 'crm_simulate: not found' }]])(
  'a scheduler with %j stops only --strict',
  async answer => {
    const testNode = lastHost();
    testNode.world.host.commands.answer(buildCrmSimulateCommand({ transitions: 1, leaving: 'n1' }), answer);
    expect(await strictObjections(testNode)).toContain('unseen');

    const { code, err } = await testNode.run('down');
    expect(code).toBe(0);
    expect(err).toMatch(/scheduler-silent: .*crm_simulate/);
  },
);
