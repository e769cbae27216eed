/**
 * `command: [ARGV]` is met when a command exits as wanted. muster polls it, and runs it without a shell. The whole
 * process group of the command ends with each try.
 */
import * as z from 'zod/mini';
import { formatDuration } from '../../../lib/duration.ts';
import { commandLineToArgv } from '../../../lib/text/command-line.ts';
import {
  redactArguments,
  redactCommandOutput,
  redactConfigText,
  redactPartsOfSecrets,
} from '../../../lib/text/redact.ts';
import { shellQuote } from '../../../lib/text/shell-quote.ts';
import { annotateSchema, durationSchema } from '../../../lib/zod-helpers.ts';
import type { Ports } from '../../../system/ports.ts';
import { broken, met, unknown, unmet, type Observation } from '../../condition.ts';
import { pauseIfAutomountFailed } from '../../shared/failing-automount.ts';
import {
  defineContainsField,
  matchesMultilineRegex,
  transformSchema,
  truncateWithEllipsis,
} from '../../shared/fields.ts';
import { definePolledKind } from '../../shared/polling.ts';
import { concealSecretSettings, revealSecretSettings, secretPlaceholder } from '../../shared/secrets.ts';

const badExit = 'must be an exit code from 0 to 255';
const isExitCode = (code: number) => Number.isInteger(code) && code >= 0 && code <= 255;
const exitCode = z.number(`${badExit}, or a list of them`).check(z.refine(isExitCode, badExit));
const exitCodes = z.union([exitCode, z.array(exitCode).check(z.minLength(1))], `${badExit}, or a list of them`);
const exit = annotateSchema(z._default(exitCodes, 0), {
  description: 'the exit code that counts as met, or a list of them',
});

const argument = z
  .string({ error: 'each argument must be text: put numbers and `true` or `false` in quotes' })
  .check(z.refine(text => !text.includes('\0'), { error: 'an argument cannot have a NUL character in it' }));
const noProgram = 'must name a program first, such as `["systemctl", "is-system-running"]`';
const argv = annotateSchema(
  z
    .array(argument, { error: ({ input }) => explainInvalidCommand(input) })
    .check(z.refine(([name = '']) => name !== '', noProgram)),
  { examples: [['chronyc', 'waitsync', '1', '0.5']] },
);

const schema = z.strictObject({
  command: transformSchema(argv, ([program = '', ...rest]) => [program, ...rest] as const),
  /**
   * The time limit for one run of the command. It is not called `timeout`, because that field limits the whole wait for
   * the prerequisite.
   */
  tryTimeout: annotateSchema(z._default(durationSchema(), 10_000), {
    description: 'time limit of one try, after which muster kills the whole process group',
  }),
  exit: transformSchema(exit, (codes): readonly number[] => [codes].flat()),
  contains: defineContainsField('its standard output', '^Leap status *: Normal'),
});
type Settings = z.infer<typeof schema>;

export const commandKind = definePolledKind({
  key: 'command',
  metWhen: 'the command exits with 0, or with `exit:`, and its output matches `contains:`',
  schema,
  describe: ({ command }) => `command ${formatCommand(command)}`,
  conceal: settings => concealSecretSettings(settings, { command: concealArguments(settings.command) }),
  poll: (settings, ports) => ({
    check: signal => checkCommand(settings, ports, signal),
    tryTimeout: settings.tryTimeout,
    prolongPause: (beganAt, signal) => pauseIfAutomountFailed(beganAt, ports, signal),
  }),
});

/**
 * Replaces the arguments of a command by a placeholder, because they may hold a password. If the commas are forgotten,
 * YAML joins program and arguments into one string. So the program name is cut at the first character that is unusual
 * in a path.
 */
function concealArguments([first, ...rest]: readonly [string, ...string[]]): readonly [string, ...string[]] {
  const program = first.replace(/[^\p{L}\p{N}_./+*[-].*/su, secretPlaceholder);
  return rest.length === 0 ? [program] : [program, secretPlaceholder];
}

/** The limit is generous, because administrators copy the command from a message into their shell. */
const maxShownLength = 200;

/** Returns the command without its secrets, and quoted so that a shell would pass the same arguments. */
function formatCommand(command: readonly string[]): string {
  const shown = redactArguments(command).map((word, index) => {
    // What stands for a secret needs no quotes, and neither do the signs of a usual option such as `--to=a,b`.
    const withoutMasks = word.replaceAll(word === command[index] ? secretPlaceholder : '***', 'x');
    const bare = index === 0 ? withoutMasks : withoutMasks.replaceAll(/[=,+%]/g, 'x');
    return shellQuote(bare) === bare ? word : shellQuote(word);
  });
  return truncateWithEllipsis(shown.join(' '), maxShownLength);
}

function explainInvalidCommand(input: unknown): string {
  const isLine = typeof input === 'string' && input.length <= 200;
  const example = isLine ? commandLineToArgv(redactConfigText(input)) : ['chronyc', 'waitsync', '1'];
  return `must be a list of the program and its arguments (there is no shell), such as \`${JSON.stringify(example)}\``;
}

async function checkCommand(settings: Settings, { commands }: Ports, signal: AbortSignal): Promise<Observation> {
  const { command, tryTimeout, exit, contains } = settings;
  const real = revealSecretSettings(settings);
  // The administrator's command runs outside the systemd sandbox of muster's own service. Inside it, a command that
  // passes in a shell could fail at boot.
  const result = await commands.run(real.command, { timeout: tryTimeout, signal, outside: true });
  const name = formatCommand(command);
  if (result.spawnError !== undefined) return explainSpawnError(command[0], result.spawnError);
  if (result.timedOut) {
    return unmet(
      `${name} did not finish within ${formatDuration(tryTimeout)} and was killed`,
      'if it needs more time, raise `tryTimeout`',
    );
  }

  const output = truncateWithEllipsis(
    redactLastLine(result.stderr, settings) || redactLastLine(result.stdout, settings),
    120,
  );
  const suffix = output ? `: ${output}` : '';
  if (result.exitCode === undefined) return unmet(`${name} was killed by ${result.signal ?? 'a signal'}${suffix}`);
  if (!exit.includes(result.exitCode)) return unmet(`${name} exited with ${result.exitCode}${suffix}`);
  if (contains === undefined || matchesMultilineRegex(real.contains ?? contains, result.stdout))
    return met(`${name} exited with ${result.exitCode}`);
  return unmet(`the output of ${name} does not match /${truncateWithEllipsis(contains, 40)}/${suffix}`);
}

/**
 * Returns the last line that the command printed, for use in a message. It removes passwords, and any argument of the
 * command that muster hides.
 */
function redactLastLine(output: string, settings: Settings): string {
  const real = revealSecretSettings(settings);
  const line = redactCommandOutput(output.trimEnd().split('\n').at(-1)?.trim() ?? '', real.command);
  if (real === settings) return line;

  const concealedWords = real.command.filter((word, index) => word !== settings.command[index]);
  return redactPartsOfSecrets(concealedWords, truncateWithEllipsis(line, 1000));
}

/**
 * Explains why the program of `command:` did not start. A missing full path is only unmet, because its file system may
 * be mounted later. A bare name that is not in PATH is broken, so waiting cannot help.
 */
function explainSpawnError(program: string, error: string): Observation {
  if (error === 'EACCES')
    return unmet(`${program} is not executable`, `make it executable: chmod +x ${shellQuote(program)}`);
  if (error !== 'ENOENT') return unknown(`${program} could not be started (${error})`);
  if (!program.includes('/')) return broken(`${program} does not exist`, 'install it, or give its full path');
  return unmet(`${program} does not exist`, 'mount or install what contains it, or correct the path');
}
