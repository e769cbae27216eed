import { describe, expect, test } from 'vitest';
import { crmMonCommand, parseCrmMonOutput, queryCrmMon } from '../../../../src/cluster/pacemaker/crm-mon.ts';
import { createPacemakerReadinessCheck, evaluateNodeReadiness } from '../../../../src/start/daemons/pacemaker.ts';
import type { ReadinessResult } from '../../../../src/start/daemons/readiness.ts';
import type { CommandResult } from '../../../../src/system/ports.ts';
import { createVirtualClock } from '../../../harnesses/simulation/clock.ts';
import { createVirtualCommands } from '../../../harnesses/simulation/commands.ts';
import { createVirtualFiles } from '../../../harnesses/simulation/host.ts';
import { ended, fixture, notInstalled, pacemakers, timedOut } from '../fixtures.ts';

const signal = new AbortController().signal;

function lookAt(result: CommandResult, nodeName: string | undefined): ReadinessResult {
  const view = parseCrmMonOutput(result);
  return 'reason' in view ? view : evaluateNodeReadiness(view, nodeName);
}

describe.each(pacemakers)('%s', version => {
  test.each<[string, string | undefined, string, RegExp, object | undefined]>([
    ['down', 'n1', 'unmet', /^pacemaker does not answer yet$/, undefined],
    ['corosync-only', 'n1', 'unmet', /^pacemaker does not answer yet$/, undefined],
    ['starting-without-nodes', undefined, 'unmet', /no nodes$/, undefined],
    [
      'starting-without-dc',
      'alpha',
      'unmet',
      /^node alpha is not online.* not found a DC /,
      { standby: false, maintenance: false },
    ],
    ['corosync-killed', 'alpha', 'unmet', /: Could not connect to the CIB/, undefined],
    [
      'single-online',
      'alpha',
      'met',
      /^node alpha is online; DC is alpha$/,
      { dc: 'alpha', standby: false, maintenance: false },
    ],
    ['single-online', 'n1', 'unmet', /^pacemaker does not list this node \(n1\)$/, undefined],
    ['single-online', undefined, 'unmet', /pacemaker-controld does not answer/, undefined],
    ['single-standby', 'alpha', 'met', /^node alpha is online, standby; DC is alpha$/, { standby: true }],
    [
      'single-maintenance-mode',
      'alpha',
      'met',
      /^node alpha is online, maintenance; DC is alpha$/,
      { maintenance: true },
    ],
    ['lone-node-of-two', 'n1', 'met', /^node n1 is online; DC is n1$/, { dc: 'n1' }],
    ['lone-node-of-two', 'n2', 'unmet', /^node n2 is OFFLINE$/, { dc: 'n1' }],
    ['two-online', 'n2', 'met', /^node n2 is online; DC is n1$/, { dc: 'n1' }],
    ['two-node-maintenance', 'n1', 'met', /^node n1 is online, maintenance; DC is n1$/, { maintenance: true }],
    ['two-node-maintenance', 'n2', 'met', /^node n2 is online; DC is n1$/, { maintenance: false }],
    ['two-peer-pending', 'n2', 'unmet', /^node n2 .*pending/, undefined],
    ['two-peer-pending', 'n1', 'met', /^node n1 is online/, { standby: false }],
    ['two-peer-unclean', 'n2', 'unmet', /^node n2 is UNCLEAN/, { dc: 'n1' }],
    ['two-peer-unclean', 'n1', 'met', /^node n1 is online/, { dc: 'n1' }],
  ])('%s, as node %s', (...[name, nodeName, status, reason, cluster]) => {
    const look = lookAt(fixture(version, name), nodeName);
    expect(look).toMatchObject({ status, reason: expect.stringMatching(reason) as string });
    if (cluster) expect(look.cluster).toMatchObject(cluster);
    else expect(look.cluster).toBeUndefined();
  });
});

test.each([
  ['down', 'n1', 'unmet', /^pacemaker does not answer yet$/],
  ['starting-without-fencer', undefined, 'unmet', /^the fencer of pacemaker does not answer yet /],
  ['starting-without-dc', 'n1', 'unmet', /^node n1 is not online.* not found a DC /],
  ['two-standby', 'n1', 'met', /^node n1 is online; DC is n1$/],
  ['two-standby', 'n2', 'met', /^node n2 is online, standby; DC is n1$/],
])('pacemaker-2.0.5, %s, as node %s', (...[name, nodeName, status, reason]) => {
  const look = lookAt(fixture('pacemaker-2.0.5', name), nodeName);
  expect(look).toMatchObject({ status, reason: expect.stringMatching(reason) as string });
});

test.each<[string, CommandResult, string, RegExp]>([
  ['not installed', notInstalled, 'unknown', /^crm_mon cannot be run \(ENOENT\)$/],
  ['no answer', timedOut, 'unmet', /did not answer within 10s/],
  ['nothing printed', ended(0, ''), 'unknown', /something other than its XML/],
  ['text instead of XML', ended(0, 'Cluster Summary:\n'), 'unknown', /something other than its XML/],
  ['a crm_mon that writes no XML', ended(64, ''), 'unknown', /does not know --output-as=xml/],
  ['no right to ask', ended(4, ''), 'unknown', /not allowed/],
  ['cut in the middle', ended(0, '<pacemaker-result><nodes><node name="n1" online="tr'), 'unknown', /something other/],
])('crm_mon: %s', (_, result, status, reason) => {
  expect(lookAt(result, 'n1')).toMatchObject({ status, reason: expect.stringMatching(reason) as string });
});

test('a node whose health keeps resources away', () => {
  const { stdout, ...rest } = fixture('pacemaker-2.1.5', 'single-online');
  const red = stdout.replace('health="green"', 'health="red"');
  expect(lookAt({ ...rest, stdout: red }, 'alpha')).toMatchObject({
    status: 'met',
    reason: 'node alpha is online, health red; DC is alpha',
  });
});

test.each<[string, string, string, string]>([
  ['the words of the agent', 'op_key="a_start_0" exitstatus="error" exitreason="no disk"', 'a_start_0', 'no disk'],
  [
    'no words of the agent',
    'op_key="a_start_0" exitstatus="not installed" exitreason=""',
    'a_start_0',
    'not installed',
  ],
  ['an operation of an old CIB', 'id="a_start_0" exitstatus="error" exitreason="none"', 'a_start_0', 'error'],
  ['a time that ran out', 'op_key="a_stop_0" exitstatus="error" status="Timed Out"', 'a_stop_0', 'it timed out'],
])('a failed operation: %s', (_, attributes, operation, reason) => {
  const failures = `<failures><failure ${attributes} node="n1"/></failures>`;
  const view = parseCrmMonOutput(ended(0, `<pacemaker-result><nodes/>${failures}</pacemaker-result>`));
  expect(view).toMatchObject({ failures: [{ operation, node: 'n1', reason }] });
});

test("the node's name, which need not be the host's, is asked of crm_node at first, then as soon as there are nodes, until it is known", async () => {
  const calls: string[] = [];
  let mon = fixture('pacemaker-2.1.5', 'starting-without-nodes');
  let name = ended(102, '', 'error: Could not connect to controller: Connection refused');
  const run = (argv: readonly string[]) => {
    calls.push(argv[0] ?? '');
    return Promise.resolve(argv[0] === 'crm_mon' ? mon : name);
  };
  const clock = createVirtualClock();
  const ports = { commands: { ...createVirtualCommands(clock), run }, clock, files: createVirtualFiles() };
  const readiness = createPacemakerReadinessCheck(ports);
  const look = async () => (await readiness.check(signal)).reason;

  expect(await look()).toMatch(/no nodes/);
  expect(calls).toEqual(['crm_mon', 'crm_node']);
  expect(await look()).toMatch(/no nodes/);
  expect(calls).toHaveLength(3);
  mon = fixture('pacemaker-2.1.5', 'starting-without-dc');
  expect(await look()).toMatch(/does not answer/);
  name = ended(0, 'alpha\n');
  expect(await look()).toMatch(/^node alpha is not online/);
  mon = fixture('pacemaker-2.1.5', 'single-online');
  expect(await look()).toMatch(/^node alpha is online/);
  expect(calls.filter(program => program === 'crm_node')).toHaveLength(3);
});

test('300 nodes with five resources each, of which crm_mon writes more than a mebibyte', async () => {
  const commands = createVirtualCommands(createVirtualClock());
  const nodes = Array.from({ length: 300 }, (_, index) => `<node name="r${index}" online="true" type="remote"/>`);
  const resource = (index: number) =>
    `<resource id="app-${index}" resource_agent="ocf:heartbeat:apache" role="Started" active="true">` +
    `<node name="r${index % 300}" id="r${index % 300}" cached="true"/></resource>${' '.repeat(800)}`;
  const resources = Array.from({ length: 1500 }, (_, index) => resource(index));
  const stdout = `<pacemaker-result><nodes>${nodes.join('')}</nodes><resources>${resources.join('')}</resources></pacemaker-result>`;
  expect(stdout.length).toBeGreaterThan(1024 * 1024);
  commands.answer(crmMonCommand, { stdout });
  expect(await queryCrmMon({ commands }, signal)).toMatchObject({
    nodes: { length: 300 },
    resources: { length: 1500 },
  });
});

test('a short time limit is named, and does not count as a hang', async () => {
  const commands = { ...createVirtualCommands(createVirtualClock()), run: () => Promise.resolve(timedOut) };
  expect(await queryCrmMon({ commands }, signal, 3000)).toMatchObject({ reason: 'crm_mon did not answer within 3s' });
});
