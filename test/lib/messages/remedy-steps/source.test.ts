/** The parser knows commands by a list of programs. These tests know them by their shape, so they notice a gap in that list. */
import { execFileSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { parseRemedySteps } from '../../../../src/lib/messages/remedy-steps.ts';
import { sourceTexts, type SourceText } from './source-texts.ts';

const english =
  /(?:^| )(?:a|an|the|it|its|this|that|they|them|is|are|was|has|have|does|did|not|no|if|of|to|in|at|by|or|and|for|with|without|when|then|can|may|must|only|each|again|nothing)(?= |$)/;
const withoutAsides = (text: string): string => text.replaceAll(/`[^`]*`|\([^()]*\)|\{[^{}]*\}/g, '`…`');
const withoutQuotes = (command: string): string => command.replaceAll(/'[^']*'|"[^"]*"/g, "''");

function commandsLeftAsProse({ text, isAdvice }: Omit<SourceText, 'place'>): string[] {
  return parseRemedySteps(text).flatMap(step => {
    const clauses = withoutAsides(step.text).split(': ');
    const hasOption = (clause: string) =>
      /^[a-z][\w-]*(?: [a-z]+)? (?:--?[a-zA-Z]|[a-z]+=)/.test(clause) && !english.test(clause);
    const isBare = (clause: string) => /^[a-z][\w.-]*(?: [^\s,`]+)*$/.test(clause) && !english.test(clause);
    const afterColon = clauses.slice(1).filter(clause => hasOption(clause) || (isAdvice && isBare(clause)));
    return isAdvice && hasOption(clauses[0] ?? '') ? [clauses[0] ?? '', ...afterColon] : afterColon;
  });
}

function proseTakenAsCommands({ text }: Pick<SourceText, 'text'>): string[] {
  return parseRemedySteps(text).flatMap(({ commands }) =>
    commands.filter(command => english.test(withoutQuotes(command))),
  );
}

describe('the checks of this file notice', () => {
  test.each([
    ['activate it: vgchange --activate y data', 'vgchange --activate y data'],
    ['mount it: zfs mount tank', 'zfs mount tank'],
    ['see who has it: wdctl', 'wdctl'],
    ['drbdadm --dry-run up X; then: muster up', 'drbdadm --dry-run up X'],
  ])('the unknown program in "%s"', (text, command) => {
    expect(commandsLeftAsProse({ text, isAdvice: true })).toEqual([command]);
  });

  test('a sentence that begins with a command', () => {
    expect(proseTakenAsCommands({ text: 'muster status --watch shows a node' })).toHaveLength(1);
  });
});

describe('in the texts of the source', () => {
  const texts = sourceTexts();
  const advice = texts.filter(({ isAdvice }) => isAdvice);
  const faults = (of: readonly SourceText[], find: (text: SourceText) => string[]): string[] =>
    of.flatMap(text => find(text).map(found => `${text.place}: ${found}`));

  test('no command stays prose', () => {
    expect(advice.length).toBeGreaterThan(500);
    expect(faults(texts, commandsLeftAsProse)).toEqual([]);
  });

  test('no prose becomes a command', () => {
    expect(faults(texts, proseTakenAsCommands)).toEqual([]);
  });

  test('each advised command is shell', () => {
    const commands = advice.flatMap(({ text }) => parseRemedySteps(text).flatMap(step => step.commands));
    expect(commands.length).toBeGreaterThan(200);
    execFileSync('bash', ['-n'], { input: commands.join('\n') });
  });
});
