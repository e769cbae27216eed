import { describe, expect, test } from 'vitest';
import { node } from '../../support/node.ts';

const active = { initially: 'active' } as const;
const running = { daemons: { corosync: active, pacemaker: active } };

describe('muster status --cluster', () => {
  test('is one table of all nodes, and says what it cannot see', async () => {
    const machine = node(running);
    await machine.world.host.clock.advance(3000);
    const { code, out } = await machine.run('status', '--cluster');
    expect(out).toMatch(
      /^NODE {2}PACEMAKER +MUSTER +WHEN +UNMET\nn1 +online, DC +- +-\nnot seen: there is no result of n1/,
    );
    expect(code).toBe(0);
  });

  test.each<[string, Parameters<typeof node>[0], RegExp]>([
    [
      'pacemaker is down',
      {},
      /cannot be seen from this node: pacemaker.service is inactive on this node; ask on a node where/,
    ],
    ['pacemaker hangs', { ...running, cluster: { hangs: true } }, /crm_mon did not answer within 10s/],
  ])('%s: exit status 1, and a document that says why', async (_, options, why) => {
    const text = await node(options).run('status', '--cluster');
    expect([text.code, text.out]).toEqual([1, '']);
    expect(text.err).toMatch(why);
    const json = await node(options).run('status', '--cluster', '--format', 'json');
    expect(JSON.parse(json.out)).toMatchObject({
      schema: 'muster.cluster/1',
      dc: null,
      nodes: [],
      unseen: [expect.any(String)],
    });
  });

  test('prints no empty table while pacemaker knows no node yet', async () => {
    const machine = node(running);
    const stdout = '<pacemaker-result><summary/><nodes/><status code="0"/></pacemaker-result>';
    machine.world.host.commands.answer(['crm_mon', '--one-shot', '--inactive', '--output-as=xml'], { stdout });
    expect(await machine.run('status', '--cluster')).toMatchObject({
      code: 1,
      err: expect.stringContaining('its controller has not joined yet'),
    });
  });

  test('does not work with --user', async () => {
    expect(await node().run('status', '--cluster', '--user')).toMatchObject({ code: 2 });
  });
});
