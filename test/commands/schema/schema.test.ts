import { expect, test } from 'vitest';
import { node } from '../support/node.ts';

test('schema prints the JSON Schema', async () => {
  const { code, out, err } = await node().run('schema');
  expect([code, err]).toEqual([0, '']);
  expect(JSON.parse(out)).toMatchObject({ $schema: 'http://json-schema.org/draft-07/schema#', type: 'object' });
});
