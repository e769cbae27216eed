import { expect, test } from 'vitest';
import { allNodeChecks } from '../../../src/advice/checks/list.ts';
import { factsWith } from '../support/node-facts.ts';
import { findings } from '../support/start-findings.ts';

test('no two checks share a subject, which is their key in the cache', () => {
  expect(new Set(allNodeChecks.map(({ subject }) => subject)).size).toBe(allNodeChecks.length);
});

test('a wildcard is only a warning during muster up', async () => {
  const facts = factsWith({ file: 'prerequisites: { data: { path: "/srv/*" } }' });
  expect(await findings(facts)).toContainEqual(expect.objectContaining({ code: 'not-a-pattern', severity: 'warning' }));
});
