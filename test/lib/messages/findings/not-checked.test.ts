import { expect, test } from 'vitest';
import { createNotCheckedFinding } from '../../../../src/lib/messages/findings/not-checked.ts';

test('suggests root only if access was denied', () => {
  expect(createNotCheckedFinding('EACCES: /etc/corosync').remedy).toContain('as root');
  expect(createNotCheckedFinding('no answer').remedy).not.toContain('as root');
});
