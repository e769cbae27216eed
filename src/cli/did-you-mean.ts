/**
 * Turns the errors of commander, the command-line parser, into muster's messages, and suggests what the user may have
 * meant.
 */
import { nearest } from '../lib/nearest.ts';
import { shellQuote } from '../lib/shell.ts';
import { printable } from '../lib/terminal-text.ts';
import { count } from '../lib/text.ts';
import { UserError, type Message } from '../messages/catalogue.ts';
import { flagParts, helpOption, verbs, visibleOptions, type VerbDefinition } from './verbs.ts';

/** The names that other tools have for muster's verbs and options. */
const otherVerbs = {
  up: ['start', 'run', 'boot', 'wait'],
  'up --recover': ['restart', 'recover'],
  'up --dry-run': ['dry-run'],
  down: ['stop', 'shutdown'],
  plan: ['validate', 'lint', 'graph', 'dot', 'tree'],
  check: ['verify', 'test'],
  rehearse: ['simulate'],
  status: ['show', 'state', 'info'],
  report: ['log', 'logs', 'history'],
  install: ['enable', 'setup'],
  uninstall: ['disable', 'remove'],
  release: ['unhold', 'resume', 'continue'],
  '--version': ['version'],
};
const otherOptions = {
  '--format json': ['--json', '--xml'],
  '--config': ['--file', '-f'],
  '--color never': ['--no-color'],
  '--color': ['--colour'],
  '--verbose': ['--debug'],
  '--quiet': ['--silent'],
  '--dry-run': ['--simulate', '-n', '--noop'],
  '--without': ['--skip', '--exclude'],
};

const toAFile = 'choose the output with --format, and save it with >FILE';
const inTheFile = 'set `deadline:` or `timeout:` in the prerequisites file';
/**
 * Maps options that users know from other tools, such as `--timeout`, to advice on how to get the same effect with
 * muster.
 */
const inOtherWays: Readonly<Record<string, string>> = {
  '-o': toAFile,
  '--output': toAFile,
  '--timeout': inTheFile,
  '--deadline': inTheFile,
};

function translate(word: string, others: Readonly<Record<string, readonly string[]>>): string | undefined {
  return Object.keys(others).find(own => others[own]?.includes(word));
}

function withGuess(word: string, guess: string | undefined, otherwise = 'see: muster --help'): string {
  return `${printable(word)} (${guess === undefined ? otherwise : `did you mean ${guess}?`})`;
}

/**
 * Makes one error for mistyped names. It suggests the closest known name for each, or shows the hint `otherwise` if
 * none is close.
 */
export function unknownNames(what: string, names: readonly string[], known: string[], otherwise: string): UserError {
  const described = [...new Set(names)].map(name => withGuess(name, nearest(name, known), otherwise));
  return new UserError('unknown-name', { what, names: described.join(', ') });
}

/** Throws if the user has typed a name that is not one of the prerequisites in `among`. */
export function expectNames(names: readonly string[], among: readonly { name: string }[], whose = 'the file'): void {
  const known = among.map(({ name }) => name);
  const unknown = names.filter(name => !known.includes(name));
  if (unknown.length === 0) return;

  const isFile = unknown.some(name => /\.ya?ml$/i.test(name));
  const otherwise = isFile ? 'a file follows --config' : `${whose} has: ${known.join(', ') || 'none'}`;
  throw unknownNames('prerequisite', unknown, known, otherwise);
}

/** Throws for `-config`. commander would read it as `-c onfig`, and report a missing file. */
export function expectTwoDashes([name, ...words]: readonly string[]): void {
  const verb = verbs.find(one => one.name === name);
  const known = verb ? visibleOptions(verb).map(({ long }) => long) : [];
  const given = words.map(word => word.split('=')[0] ?? '').find(word => known.includes(`-${word}`));
  if (given)
    throw new UserError('unknown-name', { what: `option of muster ${name}`, names: withGuess(given, `-${given}`) });
}

/** Turns an error of commander into a message of muster. `message` is commander's text, including `error: `. */
export function explainUsage(message: string, verb?: VerbDefinition, argv: readonly string[] = []): Message {
  const command = verb ? `muster ${verb.name}` : 'muster';
  const { problem, word, guess } = parseError(message);

  if (problem === 'unknown command')
    return ['unknown-name', { what: 'verb', names: withGuess(word, translate(word, otherVerbs) ?? guess) }];
  if (problem === 'unknown option') {
    const what = verb ? `option of ${command}` : 'option before the verb';
    return ['unknown-name', { what, names: dashMissing(word, verb, argv) ?? unknownOption(word, guess, verb) }];
  }

  if (problem === 'missing required argument') return ['argument-missing', { verb: command, what: word }];
  if (message.startsWith(`error: option '${word}' argument missing`)) {
    const { long, placeholder = 'value' } = flagParts(word);
    return ['value-missing', { option: long, what: placeholder }];
  }

  const reason = printable(message.replace(/^error: /, '').trim());
  return wrongChoice(message, command) ?? tooMany(message, command) ?? ['wrong-usage', { reason }];
}

/** Returns the kind of commander's error, the word that it is about, and commander's own suggestion. */
function parseError(message: string): { problem: string | undefined; word: string; guess: string | undefined } {
  const [, problem, word = ''] = /^error: ([a-z ]+) '([^']*)'/.exec(message) ?? [];
  const [, guess] = /\(Did you mean (?:one of )?(.*)\?\)/.exec(message) ?? [];
  return { problem, word, guess };
}

/**
 * Suggests a long option for a misspelt one with a single dash, such as `--watch` for `-wach`. commander would read `-w
 * -ach`, and report `-ach`.
 */
function dashMissing(word: string, verb: VerbDefinition | undefined, argv: readonly string[]): string | undefined {
  const written = argv.find(one => /^-[^-]/.test(one) && one.endsWith(word.slice(1)));
  if (word.startsWith('--') || written === undefined) return undefined;
  const guess = nearest(`-${written}`, verb ? visibleOptions(verb).map(({ long }) => long) : ['--help', '--version']);
  return guess && withGuess(written, guess);
}

function unknownOption(word: string, guess: string | undefined, verb: VerbDefinition | undefined): string {
  const takes = (one: VerbDefinition, flag = '') =>
    visibleOptions(one).some(({ flags, short, long }) => flags !== helpOption.flags && [short, long].includes(flag));
  const takers = verbs.filter(one => takes(one, word)).map(({ name }) => name);
  if (!verb) return takers.length > 0 ? `${word} (options come after the verb)` : withGuess(word, guess);

  const advice = Object.hasOwn(inOtherWays, word) ? inOtherWays[word] : undefined;
  if (advice !== undefined) return withGuess(word, undefined, advice);

  const own = translate(word, otherOptions);
  if (takes(verb, own?.split(' ')[0])) return withGuess(word, own);
  if (takers.length > 0) return `${word} (it is one of: ${takers.join(', ')})`;
  return withGuess(word, guess, `see: muster ${verb.name} --help`);
}

function wrongChoice(message: string, command: string): Message | undefined {
  const pattern =
    /(?:option '[^']*?(--[\w-]+)[^']*' argument|command-argument value) '([^']*)' is invalid(?: for argument '[^']*')?\. Allowed choices are ([^\n]*)\.\n?$/;
  const [, option = command, written = '', choices] = pattern.exec(message) ?? [];
  if (choices === undefined) return undefined;
  const guess = nearest(written, choices.split(', '));
  const given = guess ? withGuess(written, guess) : printable(written);
  return ['option-value', { option, what: choices.replace(/, (\S+)$/, ' or $1'), given }];
}

function tooMany(message: string, verb: string): Message | undefined {
  const [, most, words] = /^error: too many .* Expected (\d+) arguments? but got \d+: (.*)\.\n?$/.exec(message) ?? [];
  if (words === undefined) return undefined;
  const extra = words.split(', ').slice(Number(most)).map(printable).join(' ');
  if (/^\S+\.ya?ml$/i.test(extra)) return ['file-as-argument', { verb, file: shellQuote(extra) }];
  return ['arguments-left', { verb, most: most === '0' ? 'no argument' : count(Number(most), 'argument'), extra }];
}
