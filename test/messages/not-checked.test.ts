import { expect, test } from 'vitest';
import { notChecked } from '../../src/messages/not-checked.ts';

test('suggests root only if access was denied', () => {
  expect(notChecked('EACCES: /etc/corosync').remedy).toContain('as root');
  expect(notChecked('no answer').remedy).not.toContain('as root');
});
