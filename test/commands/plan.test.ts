import { expect, test } from 'vitest';
import { node, type NodeOptions } from './support/node.ts';

const circular: NodeOptions = {
  file: 'version: 1\nprerequisites: { ready: { path: /srv/ready }, daemon: { unit: pacemaker } }\n',
};

const sleepy: NodeOptions = {
  daemons: { corosync: { execStartPre: [['/bin/sleep', '10']] } },
};

test.each<[string, NodeOptions, string, number]>([
  ['an error', circular, 'plan', 1],
  ['only warnings', sleepy, 'plan', 0],
  ['only warnings, taken strictly', sleepy, 'plan --strict', 1],
  ['only notes, taken strictly', {}, 'plan --strict', 0],
])('plan with %s: the status and the document say the same', async (_, options, command, status) => {
  const { code, out } = await node(options).run(...command.split(' '), '--format', 'json');
  expect([code, JSON.parse(out)]).toMatchObject([status, { ok: status === 0 }]);
});
