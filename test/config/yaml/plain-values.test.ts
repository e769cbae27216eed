import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { formatPlainValueAsYaml } from '../../../src/config/yaml/plain-values.ts';

test.each(['true', '1.10', '0x10', 'a: b', 'a, b', ''])('the text %j survives formatting and parsing', text => {
  expect(parse(formatPlainValueAsYaml({ key: [text] }))).toEqual({ key: [text] });
});

test('paths and addresses get no quotes', () => {
  expect(formatPlainValueAsYaml(['/srv/data', '10.0.0.1'])).toBe('[/srv/data, 10.0.0.1]');
});
