/** Lays out advice with one step per line. Each command gets a line of its own, so that it can be pasted. */
import { formatStepIntro, parseRemedySteps, type RemedyStep } from '../../lib/messages/remedy-steps.ts';
import { splitQuotedWords } from '../../lib/text/quoted-words.ts';
import { displayWidth, narrowTerminalIndent, wrapText } from './wrap.ts';

/** Wraps advice so that its steps stand under each other. The first line begins with `label`. */
export function wrapAdviceSteps(label: string, advice: string, columns: number): string[] {
  const steps = parseRemedySteps(advice);
  const [lone] = steps.length === 1 && steps[0]?.text === '' ? steps[0].commands : [];
  if (lone === advice && displayWidth(label + lone) <= columns) return [label + lone];

  const bullet = steps.length > 1 ? '- ' : '';
  const isBeside = columns - displayWidth(label) >= minColumnsBesideLabel;
  const margin = ' '.repeat(isBeside ? displayWidth(label) : narrowTerminalIndent - bullet.length);
  const [head = '', ...rest] = steps.flatMap(step => wrapStep(step, margin + bullet, columns));
  if (isBeside) return [label + head.slice(margin.length), ...rest];
  return [label.trimEnd(), head, ...rest].filter(line => line !== '');
}

/**
 * Advice begins beside its label, such as `to do:`, only if this many columns remain there. Otherwise it goes below the
 * label, because few commands would fit.
 */
const minColumnsBesideLabel = 40;

function wrapStep(step: RemedyStep, first: string, columns: number): string[] {
  // An entry for the prerequisites file is pasted too, and YAML has no backslash that continues a line.
  const [, lead, entry] = /^(.*:) `([^`]* \})`$/.exec(formatStepIntro(step)) ?? [];
  if (lead !== undefined && entry !== undefined) {
    const indent =
      [displayWidth(first) + 2, narrowTerminalIndent].find(width => width + displayWidth(entry) <= columns) ?? 0;
    return [...wrapText(first, lead, columns), ' '.repeat(indent) + entry];
  }

  const commands = step.commands.flatMap(command => wrapCommand(command, displayWidth(first) + 2, columns));
  return [...wrapText(first, formatStepIntro(step), columns), ...commands];
}

/**
 * Lays out a shell command so that it can be pasted. A command that is too wide gets a smaller indent. If that is not
 * enough, it is split into lines that end with a backslash.
 */
function wrapCommand(command: string, indent: number, columns: number): string[] {
  const fitting = [indent, narrowTerminalIndent].find(width => width + displayWidth(command) <= columns);
  if (fitting !== undefined) return [' '.repeat(fitting) + command];

  const margin = ' '.repeat(narrowTerminalIndent);
  const [program = '', ...words] = splitQuotedWords(command, 'shell');
  const lines: string[] = [];
  let line = margin + program;
  for (const word of words) {
    const fits = displayWidth(`${line} ${word} \\`) <= columns;
    if (!fits) lines.push(`${line} \\`);
    line = fits ? `${line} ${word}` : `${margin}  ${word}`;
  }
  return [...lines, line];
}

/**
 * Splits advice into lines for a log, without wrapping them, because the log viewer decides the width. `subject` names
 * the prerequisite that the advice is about.
 */
export function formatAdviceForLog(advice: string, subject = ''): string[] {
  return parseRemedySteps(advice).flatMap(step => formatAdviceStepForLog(step, subject));
}

/** Only a step with a command says `to do:`, because the others are mostly explanations. */
export function formatAdviceStepForLog(step: RemedyStep, subject = ''): string[] {
  const lead = subject === '' ? '' : `${subject}: `;
  const [first, ...more] = step.commands;
  if (first === undefined) return [lead + step.text];
  if (step.text === '' && more.length === 0) return [`${lead}to do: ${first}`];
  const label = /^(?:to|then)\b/.test(step.text) ? '' : 'to do: ';
  return [
    lead + label + formatStepIntro(step),
    ...step.commands.map(command => ' '.repeat(narrowTerminalIndent) + command),
  ];
}

/** Breaks a line of a message at blanks if it is too long for a terminal. Its commands get lines of their own. */
export function wrapMessageLine(line: string, columns: number): string[] {
  if (displayWidth(line) <= columns) return [line];
  const [first = ''] = /^ *(?:(?:=|->) )?/.exec(line) ?? [];
  const margin = ' '.repeat(first.length);

  // `parseRemedySteps` splits the message into clauses at its semicolons. Clauses without a command are joined again, so that
  // only a command forces a line break.
  const parts: RemedyStep[] = [];
  for (const step of parseRemedySteps(line.slice(first.length))) {
    const before = parts.at(-1)?.commands.length === 0 ? parts.pop() : undefined;
    parts.push(before ? { ...step, text: `${before.text}; ${step.text}` } : step);
  }

  if (parts[0]?.text === '' && first !== '') return wrapCommand(line.slice(first.length), first.length, columns);
  // An unindented line that begins with a program's name is a sentence about that program, because muster's messages
  // always indent commands. So it is wrapped as ordinary text.
  if (parts[0]?.text === '') return wrapText(first, line, columns);
  return parts.flatMap((part, index) => wrapStep(part, index === 0 ? first : margin, columns));
}
