import { describe, expect, test } from 'vitest';
import { formatCodeAndMessage, formatMessageText, UserError } from '../../../src/lib/messages/catalogue.ts';

describe('a message', () => {
  test('fills its placeholders with the literal values', () => {
    const reason = 'a $& {reason}';
    expect(formatMessageText('systemd-refused', { purpose: 'stop a.service', reason })).toBe(
      'systemd refused to stop a.service: a $& {reason}',
    );
  });

  test('is printed with its code before it', () => {
    expect(formatCodeAndMessage('run-unseen', { reason: 'EIO' })).toBe(
      'run-unseen: the state of the run in progress cannot be read: EIO',
    );
  });

  test('as an error has the exit status of the catalogue, and 1 where it is no reason to end', () => {
    expect(new UserError('no-terminal')).toMatchObject({ code: 'no-terminal', exitCode: 2 });
    expect(new UserError('daemons-unseen', { reason: 'x' }).exitCode).toBe(1);
  });
});

// What no virtual node does: bugs, and a systemd that answers nonsense.
test.each([
  new UserError('bug', { trace: 'Error: x' }),
  new UserError('init-invalid', { problems: 'a.yaml:1:1: x' }),
  new UserError('install-failed', { reason: 'EIO: i/o error' }),
  new UserError('not-built'),
  new UserError('systemd-late'),
  new UserError('systemd-strange', { answer: '/x' }),
  new UserError('systemd-silent', { call: 'GetAll', socket: '/run/bus', waited: '25s' }),
])('%o', error => {
  expect(error.message).not.toMatch(/[{}]/);
  // Only a run can end with it, and then it is late.
  expect(error.exitCode).toBe(error.code === 'systemd-late' ? 124 : 1);
});
