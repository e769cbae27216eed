import { expect, test, vi } from 'vitest';
import { crmMonCommand, parseCrmMonOutput } from '../../../../src/cluster/pacemaker/crm-mon.ts';
import { createPacemakerReadinessCheck, evaluateNodeReadiness } from '../../../../src/start/daemons/pacemaker.ts';
import type { CommandResult, Ports } from '../../../../src/system/ports.ts';
import { createVirtualClock } from '../../../harnesses/simulation/clock.ts';
import { createVirtualCommands } from '../../../harnesses/simulation/commands.ts';
import { createVirtualFiles } from '../../../harnesses/simulation/host.ts';

function look(inside: string, nodeName: string | undefined = 'n1') {
  const stdout = `<pacemaker-result api-version="2.25">${inside}<status code="0" message="OK"/></pacemaker-result>`;
  const result: CommandResult = {
    exitCode: 0,
    signal: undefined,
    timedOut: false,
    spawnError: undefined,
    stdout,
    stderr: '',
  };
  const view = parseCrmMonOutput(result);
  return 'reason' in view ? view : evaluateNodeReadiness(view, nodeName);
}

const node = (attributes: string) => `<nodes><node name="n1" ${attributes}/></nodes>`;
const dc = '<summary><current_dc present="true" name="n2"/></summary>';

test.each([
  ['no nodes yet in a new CIB', `${dc}<nodes/>`, 'no-nodes'],
  ['an empty summary, too', '<summary/><nodes/>', 'no-nodes'],
  ['the cluster below is gone: exit status 0 and no nodes', '<pacemakerd state="running"/>', 'no-nodes'],
  ['online without a DC', node('online="true" pending="false" unclean="false"'), 'no-dc'],
  ['online, unclean and without a DC', node('online="true" unclean="true"'), 'no-dc'],
  ['pending', dc + node('online="true" pending="true" unclean="false"'), 'pending'],
  ['unclean', dc + node('online="true" pending="false" unclean="true"'), 'unclean'],
  ['offline without a DC', node('online="false"'), 'no-dc'],
  ['unclean only because no DC has judged it yet', node('online="false" unclean="true"'), 'no-dc'],
])('is not met, with a code for why: %s', (_title, inside, reasonCode) => {
  expect(look(inside)).toMatchObject({ status: 'unmet', reasonCode });
});

test.each([
  ['online', dc + node('online="true" pending="false" unclean="false"'), 'met', /n1 is online; DC is n2/],
  ['standby is ready', dc + node('online="true" standby="true"'), 'met', /online, standby/],
  ['something else', '<nodes>none</nodes>', 'unknown', /something other than its XML/],
])('%s', (_title, inside, status, reason) => {
  expect(look(inside)).toMatchObject({ status, reason: expect.stringMatching(reason) as string });
});

test('a frozen controller gives no name: the node has not joined, and it says what does not answer', () => {
  const view = parseCrmMonOutput({
    exitCode: 0,
    signal: undefined,
    timedOut: false,
    spawnError: undefined,
    stdout: `<pacemaker-result>${node('online="false"')}</pacemaker-result>`,
    stderr: '',
  });
  expect('nodes' in view && evaluateNodeReadiness(view, undefined)).toMatchObject({
    status: 'unmet',
    reason: 'pacemaker-controld does not answer, so this node has not joined',
  });
});

test.each([
  [1, 500],
  [16, 500],
  [32, 512],
  [116, 1856],
  [600, 5000],
])(
  'a cluster of %i nodes is polled every %i ms, because more nodes make a poll more expensive',
  async (count, every) => {
    const { readiness } = pacemakerWith(
      Array.from({ length: count }, (_, index) => `<node name="n${index + 1}" online="false"/>`),
    );
    await readiness.check(new AbortController().signal);
    expect(readiness.every).toBe(every);
  },
);

test.each([
  ['grows', [1, 2, 3, 4], [1, 1, 1, 1]],
  ['falls silent: again after 2 s', [1, 2, 2, 2, 2, 2, 2, 2], [1, 1, 0, 0, 0, 1, 0, 0]],
  ['is written again: at once', [1, 2, 2, 3, 3], [1, 1, 0, 1, 0]],
  ['was never seen to grow, so that it may be an old one', [1, 1, 1], [1, 1, 1]],
  ['is not there', [undefined, undefined, undefined], [1, 1, 1]],
])(
  'crm_mon runs only if something may have changed, with a log of pacemaker that %s',
  async (_title, written, asked) => {
    const { readiness, clock, commands, files } = pacemakerWith(['<node name="n1" online="false"/>']);
    const seen: number[] = [];
    for (const modifiedAt of written) {
      const log = '/var/log/pacemaker/pacemaker.log';
      if (modifiedAt === undefined) files.remove(log);
      else files.put(log, { modifiedAt });
      const before = commands.calls.length;
      expect(await readiness.check(new AbortController().signal)).toMatchObject({ status: 'unmet' });
      seen.push(commands.calls.slice(before).filter(call => call === crmMonCommand.join(' ')).length);
      await clock.advance(500);
    }
    expect(seen).toEqual(asked);
  },
);

test('an unanswered query is repeated even if the log is unchanged', async () => {
  const { readiness, clock, commands, files } = pacemakerWith(['<node name="n1" online="false"/>']);
  const look = () => readiness.check(new AbortController().signal);
  files.put('/var/log/pacemaker/pacemaker.log', { modifiedAt: 1 });
  await look();
  files.put('/var/log/pacemaker/pacemaker.log', { modifiedAt: 2 });
  commands.answer(crmMonCommand, { exitCode: 102 });
  const failed = await look();
  await clock.advance(500);
  commands.answer(crmMonCommand, {
    stdout: '<pacemaker-result><nodes><node name="n1" online="false"/></nodes></pacemaker-result>',
  });
  expect((await look()).reason).not.toBe(failed.reason);
});

test('a log that hangs delays only the first check, and muster reads it no more', async () => {
  const { readiness, clock, files } = pacemakerWith(['<node name="n1" online="false"/>']);
  const entry = vi.spyOn(files, 'entry').mockImplementation(() => new Promise(() => undefined));
  const look = () => clock.run(readiness.check(new AbortController().signal));
  const began = clock.now();
  expect([await look(), await look()]).toMatchObject([{ reasonCode: 'no-dc' }, { reasonCode: 'no-dc' }]);
  expect([clock.now() - began, entry.mock.calls.length]).toEqual([500, 1]);
});

function pacemakerWith(nodes: readonly string[]) {
  const clock = createVirtualClock();
  const commands = createVirtualCommands(clock);
  const files = createVirtualFiles();
  commands.answer(crmMonCommand, { stdout: `<pacemaker-result><nodes>${nodes.join('')}</nodes></pacemaker-result>` });
  commands.answer(['crm_node', '--name'], { stdout: 'n1\n' });
  const ports: Partial<Ports> = { clock, commands, files };
  return { readiness: createPacemakerReadinessCheck(ports as Ports), clock, commands, files };
}

test('a node does not count as online because another one is', () => {
  const nodes = '<nodes><node name="n2" online="true"/><node name="n1" online="false"/></nodes>';
  expect(look(dc + nodes)).toMatchObject({ status: 'unmet', reasonCode: 'offline' });
  expect(look(dc + nodes, 'n3')).toMatchObject({ status: 'unmet', reasonCode: 'not-listed' });
});
