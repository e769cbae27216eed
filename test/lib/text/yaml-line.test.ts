import { expect, test } from 'vitest';
import { formatYamlFlowValue } from '../../../src/lib/text/yaml-line.ts';

test('writes nested values in flow style', () => {
  expect(formatYamlFlowValue({ hosts: ['10.0.0.1', 'nas'], timeout: '30s', count: 2 })).toBe(
    '{ hosts: [10.0.0.1, nas], timeout: 30s, count: 2 }',
  );
});

test.each(['no', '1.10', 'a: b', ''])('quotes %j, which YAML would not read as that text', text => {
  expect(formatYamlFlowValue(text)).toBe(`"${text}"`);
});
