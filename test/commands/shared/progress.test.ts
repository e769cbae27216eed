import { beforeAll, describe, expect, test } from 'vitest';
import type { CliContext } from '../../../src/commands/shared/process.ts';
import { node } from '../support/node.ts';

/** The virtual clock does not wait for a module to load. */
beforeAll(() => import('log-update'));

describe('the progress', () => {
  const environment = { TERM: 'xterm' };
  test.each<[string, Partial<CliContext['console']>, string[], boolean]>([
    ['is redrawn on a terminal', { errIsTerminal: true, environment }, [], true],
    ['is plain lines in a pipe', { environment }, [], false],
    ['is plain lines with --plain', { errIsTerminal: true, environment }, ['--plain'], false],
    ['is plain lines on a dumb terminal', { errIsTerminal: true, environment: { TERM: 'dumb' } }, [], false],
    ['is plain lines on a terminal that says nothing of itself', { errIsTerminal: true, environment: {} }, [], false],
  ])('%s', async (_, console, argv, redrawn) => {
    const { err } = await node({ console }).run('up', '--color', 'never', ...argv);
    expect(err.includes('\u001b[1A')).toBe(redrawn);
    expect(err).toContain('all prerequisites met');
  });
});
