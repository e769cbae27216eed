import { expect, it } from 'vitest';
import { parsePacemakerDuration } from '../../../src/cluster/pacemaker/cib.ts';

it.each([
  ['20', 20_000],
  ['20s', 20_000],
  [' 20 sec ', 20_000],
  ['500ms', 500],
  ['2min', 120_000],
  ['2minutes', 120_000],
  ['1.5m', 60_000],
  ['1h', 3_600_000],
  ['PT2M', 120_000],
  ['P1DT1H30S', 90_030_000],
  ['2 days', undefined],
  ['', undefined],
  ['soon', undefined],
])('%s', (text, length) => expect(parsePacemakerDuration(text)).toBe(length));
