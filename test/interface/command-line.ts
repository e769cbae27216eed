/** Every form in which a verb, its arguments and its options can be written: `up --without VALUE`. */
import type { Argument, Command, Option } from 'commander';
import { parser } from '../cli/support/parser.ts';

export function commandLines(): string[] {
  const program = parser();
  return [...optionLines('muster', program), 'muster help', 'muster help VERB', ...program.commands.flatMap(verbLines)];
}

function verbLines(verb: Command): string[] {
  const name = `muster ${verb.name()}`;
  const needsNone = verb.registeredArguments.every(({ required }) => !required);
  return [
    ...(needsNone ? [name] : []),
    ...verb.registeredArguments.flatMap(argument => wordsOf(argument).map(words => `${name} ${words}`)),
    ...optionLines(name, verb),
  ];
}

function wordsOf({ argChoices, variadic }: Argument): string[] {
  return [...(argChoices ?? ['VALUE']), ...(variadic ? ['VALUE VALUE'] : [])];
}

function optionLines(name: string, { options }: Command): string[] {
  // commander keeps the option of help apart.
  return [...options.flatMap(formsOf), '--help', '-h'].map(form => `${name} ${form}`);
}

function formsOf(option: Option): string[] {
  const { short, long = '', required, optional, variadic, argChoices, parseArg } = option;
  const usual: unknown = option.defaultValue;
  const isRepeated = variadic || (parseArg !== undefined && argChoices === undefined);
  const values = argChoices ?? ['VALUE'];
  return [
    ...(required ? [] : [long]),
    ...(required || optional ? values.map(value => `${long} ${value}`) : []),
    ...(variadic ? [`${long} VALUE VALUE`] : []),
    ...(isRepeated ? [`${long} VALUE ${long} VALUE`] : []),
    ...(short === undefined ? [] : [short]),
    ...(typeof usual === 'string' ? [`without ${long}, as ${long} ${usual}`] : []),
  ];
}
