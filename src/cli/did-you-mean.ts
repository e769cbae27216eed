/**
 * Turns the errors of commander, the command-line parser, into muster's messages, and suggests what the user may have
 * meant.
 */
import type { Command, CommanderError } from 'commander';
import { appendSuggestion } from '../commands/shared/usage-errors.ts';
import {
  helpOption,
  listVisibleOptions,
  parseOptionFlags,
  verbDefinitions,
  type VerbDefinition,
} from '../commands/verbs.ts';
import { UserError, type MessageCodeAndValues } from '../lib/messages/catalogue.ts';
import { findClosestMatch } from '../lib/text/closest-match.ts';
import { formatCount } from '../lib/text/phrasing.ts';
import { shellQuote } from '../lib/text/shell-quote.ts';
import { replaceControlCharacters } from '../lib/text/terminal-text.ts';

/** A command line that cannot be parsed. Its message says all, so muster does not point to `muster explain`. */
export class CommandLineError extends UserError {}

/** The names that other tools have for muster's verbs and options. */
const verbSynonyms = {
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
const optionSynonyms = {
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
const adviceByForeignOption: Readonly<Record<string, string>> = {
  '-o': toAFile,
  '--output': toAFile,
  '--timeout': inTheFile,
  '--deadline': inTheFile,
};

function translate(word: string, others: Readonly<Record<string, readonly string[]>>): string | undefined {
  return Object.keys(others).find(own => others[own]?.includes(word));
}

/** Throws for `-config`. commander would read it as `-c onfig`, and report a missing file. */
export function rejectSingleDashLongOption([name, ...words]: readonly string[]): void {
  const verb = verbDefinitions.find(candidate => candidate.name === name);
  const known = verb ? listVisibleOptions(verb).map(({ long }) => long) : [];
  const mistyped = words.map(word => word.split('=')[0] ?? '').find(word => known.includes(`-${word}`));
  if (mistyped)
    throw new UserError('unknown-name', {
      what: `option of muster ${name}`,
      names: appendSuggestion(mistyped, `-${mistyped}`),
    });
}

/** Turns an error of commander into a message of muster. `command` is the program or verb that was being parsed. */
export function translateCommanderError(
  error: CommanderError,
  command: Command,
  argv: readonly string[],
): MessageCodeAndValues {
  const verb = verbDefinitions.find(({ name }) => name === command.name());
  const commandName = verb ? `muster ${verb.name}` : 'muster';
  const { word, guess } = extractDetails(error);

  switch (error.code) {
    case 'commander.unknownCommand':
      return ['unknown-name', { what: 'verb', names: appendSuggestion(word, translate(word, verbSynonyms) ?? guess) }];
    case 'commander.unknownOption': {
      const what = verb ? `option of ${commandName}` : 'option before the verb';
      return [
        'unknown-name',
        { what, names: suggestLongOption(word, verb, argv) ?? describeUnknownOption(word, guess, verb) },
      ];
    }
    case 'commander.missingArgument':
      return ['argument-missing', { verb: commandName, what: word }];
    case 'commander.optionMissingArgument': {
      const { long, placeholder = 'value' } = parseOptionFlags(word);
      return ['value-missing', { option: long, what: placeholder }];
    }
    case 'commander.excessArguments':
      return explainExcessArguments(command, commandName);
    default:
      return ['wrong-usage', { reason: replaceControlCharacters(error.message.replace(/^error: /, '').trim()) }];
  }
}

/** commander's errors have no fields for the word at fault and for its suggestion, so only their text has these. */
function extractDetails({ message }: CommanderError): { word: string; guess: string | undefined } {
  const [, word = ''] = message.split("'");
  const [, guess] = /\(Did you mean (?:one of )?(.*)\?\)/.exec(message) ?? [];
  return { word, guess };
}

/**
 * Suggests a long option for a misspelt one with a single dash, such as `--watch` for `-wach`. commander would read `-w
 * -ach`, and report `-ach`.
 */
function suggestLongOption(
  word: string,
  verb: VerbDefinition | undefined,
  argv: readonly string[],
): string | undefined {
  const written = argv.find(candidate => /^-[^-]/.test(candidate) && candidate.endsWith(word.slice(1)));
  if (word.startsWith('--') || written === undefined) return undefined;
  const guess = findClosestMatch(
    `-${written}`,
    verb ? listVisibleOptions(verb).map(({ long }) => long) : ['--help', '--version'],
  );
  return guess && appendSuggestion(written, guess);
}

function describeUnknownOption(word: string, guess: string | undefined, verb: VerbDefinition | undefined): string {
  const takes = (candidate: VerbDefinition, flag = '') =>
    listVisibleOptions(candidate).some(
      ({ flags, short, long }) => flags !== helpOption.flags && [short, long].includes(flag),
    );
  const takers = verbDefinitions.filter(candidate => takes(candidate, word)).map(({ name }) => name);
  if (!verb) return takers.length > 0 ? `${word} (options come after the verb)` : appendSuggestion(word, guess);

  const advice = Object.hasOwn(adviceByForeignOption, word) ? adviceByForeignOption[word] : undefined;
  if (advice !== undefined) return appendSuggestion(word, undefined, advice);

  const own = translate(word, optionSynonyms);
  if (takes(verb, own?.split(' ')[0])) return appendSuggestion(word, own);
  if (takers.length > 0) return `${word} (it is one of: ${takers.join(', ')})`;
  return appendSuggestion(word, guess, `see: muster ${verb.name} --help`);
}

/** Returns a parser for commander that accepts only `choices`, and suggests the nearest one for another value. */
export function createChoiceParser(optionName: string, choices: readonly string[]): (value: string) => string {
  return value => {
    if (choices.includes(value)) return value;
    const guess = findClosestMatch(value, choices);
    throw new CommandLineError('option-value', {
      option: optionName,
      what: choices.join(', ').replace(/, (\S+)$/, ' or $1'),
      given: guess ? appendSuggestion(value, guess) : replaceControlCharacters(value),
    });
  };
}

function explainExcessArguments({ args, registeredArguments }: Command, verb: string): MessageCodeAndValues {
  const most = registeredArguments.length;
  const extra = args.slice(most).map(replaceControlCharacters).join(' ');
  if (/^\S+\.ya?ml$/i.test(extra)) return ['file-as-argument', { verb, file: shellQuote(extra) }];
  return ['arguments-left', { verb, most: most === 0 ? 'no argument' : formatCount(most, 'argument'), extra }];
}
