import { expect, test } from 'vitest';
import { node, type NodeOptions } from './support/node.ts';

const unmet: NodeOptions = { file: 'version: 1\nprerequisites: { data: { path: /srv/data, timeout: 5s } }\n' };

const circular: NodeOptions = {
  file: 'version: 1\nprerequisites: { ready: { path: /srv/ready }, daemon: { unit: pacemaker } }\n',
};

test('check reports a deadlock only for the prerequisites that it checks', async () => {
  const testNode = node(circular);
  const { out } = await testNode.run('check', '--format', 'json');
  expect(JSON.parse(out)).toMatchObject({ findings: [{ code: 'deadlock', prerequisite: 'daemon' }] });
  expect((await testNode.run('check', 'ready', '--format', 'json')).out).toContain('"findings": []');
  expect((await testNode.run('check')).out).toMatch(/\n\nFindings\n  error    deadlock: prerequisite daemon/);
});

test('check tests a prerequisite once even if it is named twice, and has stable JSON keys', async () => {
  const { code, out } = await node(unmet).run('check', 'data', 'data', '--format', 'json');
  const document = JSON.parse(out) as { prerequisites: readonly object[] };
  expect([code, Object.keys(document)]).toEqual([1, ['schema', 'met', 'prerequisites', 'findings']]);
  expect(document.prerequisites.map(Object.keys)).toEqual([
    ['name', 'kind', 'description', 'text', 'required', 'status', 'reason'],
  ]);
});
