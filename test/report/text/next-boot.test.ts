import { expect, test } from 'vitest';
import type { NextBootVerdict } from '../../../src/report/next-boot-verdict.ts';
import { formatPostInstallWarning, renderNextBoot } from '../../../src/report/text/next-boot.ts';

const text = (nextBoot: NextBootVerdict): string =>
  renderNextBoot(nextBoot, { columns: 100, colour: false, utf8: true });
const reason = {
  code: 'unit-not-at-boot',
  severity: 'warning',
  message: 'store is not enabled',
  remedy: 'enable it',
} as const;

test.each([
  ['waits', 'why:     store is not enabled'],
  ['starts', 'beware:  store is not enabled'],
] as const)('for a node that %s, a reason reads "%s"', (outcome, line) => {
  expect(text({ outcome, summary: 'this node', reasons: [reason], unknown: [] })).toContain(line);
});

test('an answer that muster cannot give ends with the way to find it out', () => {
  const shown = text({ outcome: 'unknown', summary: 'this node may start', reasons: [], unknown: ['ring: unmanaged'] });
  expect(shown).toMatch(/unknown: ring: unmanaged\n {2}to do: .*watch the next reboot[^]*muster report/);
});

test.each([
  ['waits', true],
  ['stays-down', true],
  ['unknown', false],
  ['starts', false],
] as const)('an installation on a node that %s ends with a warning: %s', (outcome, isWarned) => {
  const warning = formatPostInstallWarning({ outcome, summary: 'this node', reasons: [reason], unknown: [] });
  expect(warning.includes('would NOT go well')).toBe(isWarned);
});
