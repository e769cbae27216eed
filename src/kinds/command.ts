/** `command: [ARGV]`: a command exits as wanted. Polled, without a shell. Its whole process group ends with the try. */
import * as z from 'zod/mini';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import { redactOutput, redactWords } from '../lib/redact.ts';
import { duration, noted } from '../lib/schema.ts';
import type { CommandResult, Ports } from '../ports.ts';
import type { Kind, Observation } from './condition.ts';
import { expression, matches } from './fields.ts';
import { pollingCondition } from './poll.ts';

export interface CommandSettings {
  readonly command: readonly [string, ...string[]];
  /** The limit of one try. The common field `timeout` is that of the prerequisite. */
  readonly tryTimeout: Milliseconds;
  readonly exit: readonly number[];
  /** A regular expression that standard output has to match. */
  readonly contains: string | undefined;
}

const exitCode = z.number({ error: 'must be an exit code from 0 to 255, or a list of them' }).check(
  z.refine(code => Number.isInteger(code) && code >= 0 && code <= 255, {
    error: 'must be an exit code from 0 to 255',
  }),
);

const argument = z
  .string({ error: 'each argument must be text: put numbers and `true` or `false` in quotes' })
  .check(z.refine(text => !text.includes('\0'), { error: 'an argument cannot have a NUL character in it' }));

const argv = z.pipe(
  noted(
    z.array(argument, { error: issue => badCommand(issue.input) }).check(
      z.refine(words => (words[0] ?? '') !== '', {
        error: 'must name a program first, such as `["systemctl", "is-system-running"]`',
      }),
    ),
    { examples: [['chronyc', 'waitsync', '1', '0.5']] },
  ),
  z.transform((words): CommandSettings['command'] => [words[0] ?? '', ...words.slice(1)]),
);

const schema = z.pipe(
  z.strictObject({
    command: argv,
    tryTimeout: noted(z._default(duration(), 10_000), {
      description: 'time limit of one try, after which muster kills the whole process group',
    }),
    exit: noted(
      z._default(
        z.union([exitCode, z.array(exitCode).check(z.minLength(1))], {
          error: 'must be an exit code from 0 to 255, or a list of them',
        }),
        0,
      ),
      { description: 'the exit code that counts as met, or a list of them' },
    ),
    contains: noted(z.optional(expression('^Leap status *: Normal')), {
      description: 'a regular expression for its standard output',
      examples: ['^Leap status *: Normal'],
    }),
  }),
  z.transform((raw): CommandSettings => ({
    command: raw.command,
    tryTimeout: raw.tryTimeout,
    exit: typeof raw.exit === 'number' ? [raw.exit] : raw.exit,
    contains: raw.contains,
  })),
);

export const command: Kind<CommandSettings> = {
  key: 'command',
  metWhen: 'the command exits with 0, or with `exit:`, and its output matches `contains:`',
  polled: true,
  schema,
  describe: ({ command }) => `command ${shorten(redactWords(command).join(' '))}`,
  condition: (settings, polling, ports) =>
    pollingCondition(
      { look: signal => look(settings, ports, signal), tryTimeout: settings.tryTimeout, polling },
      ports,
    ),
};

function badCommand(input: unknown): string {
  if (typeof input === 'string' && /[|<>;&$`*]/.test(input))
    return 'must be a list of the program and its arguments; there is no shell: name one (`["sh", "-c", "…"]`), or say with `contains` what the output has to match';
  const example = typeof input === 'string' ? input.trim().split(/\s+/).slice(0, 6) : ['chronyc', 'waitsync', '1'];
  return `must be a list of the program and its arguments (there is no shell), such as \`${JSON.stringify(example)}\``;
}

async function look(settings: CommandSettings, ports: Ports, signal: AbortSignal): Promise<Observation> {
  return judge(
    settings,
    await ports.commands.run(settings.command, { timeout: settings.tryTimeout, signal, outside: true }),
  );
}

function judge(settings: CommandSettings, result: CommandResult): Observation {
  const name = shorten(redactWords(settings.command).join(' '), 40);
  if (result.spawnError !== undefined) return notStarted(settings.command[0], result.spawnError);
  if (result.timedOut) {
    return {
      status: 'unmet',
      reason: `${name} did not finish within ${formatDuration(settings.tryTimeout)} and was killed`,
      hint: 'if it needs more time, raise `tryTimeout`',
    };
  }
  const said = lastLine(result.stderr, settings.command) || lastLine(result.stdout, settings.command);
  const told = said ? `: ${said}` : '';
  if (result.exitCode === undefined)
    return { status: 'unmet', reason: `${name} was killed by ${result.signal ?? 'a signal'}${told}` };
  if (!settings.exit.includes(result.exitCode)) {
    return { status: 'unmet', reason: `${name} exited with ${result.exitCode}${told}` };
  }
  if (settings.contains !== undefined && !matches(settings.contains, result.stdout)) {
    return {
      status: 'unmet',
      reason: `the output of ${name} does not match /${shorten(settings.contains, 40)}/${told}`,
    };
  }
  return { status: 'met', reason: `${name} exited with ${result.exitCode}` };
}

/** A program with a path may still be mounted. One that is not in PATH will not appear. */
function notStarted(program: string, error: string): Observation {
  if (error === 'ENOENT' && !program.includes('/')) {
    return { status: 'broken', reason: `${program} does not exist`, hint: 'install it, or give its full path' };
  }
  if (error === 'ENOENT') {
    return {
      status: 'unmet',
      reason: `${program} does not exist`,
      hint: 'mount or install what contains it, or correct the path',
    };
  }
  if (error === 'EACCES') {
    return {
      status: 'unmet',
      reason: `${program} is not executable`,
      hint: `make it executable: chmod +x ${program}`,
    };
  }
  return { status: 'unknown', reason: `${program} could not be started (${error})` };
}

function lastLine(text: string, argv: readonly string[]): string {
  return shorten(redactOutput(text.trimEnd().split('\n').at(-1)?.trim() ?? '', argv), 120);
}

function shorten(text: string, most = 80): string {
  return text.length > most ? `${text.slice(0, most - 1)}…` : text;
}
