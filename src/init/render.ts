/** The file as text, with a comment for each thing that says where it comes from. Pure. */
import { printable } from '../lib/terminal-text.ts';
import type { Part, Proposal, Value } from './proposal.ts';

export interface Draft {
  readonly parts: readonly Part[];
  readonly services: readonly string[];
  readonly schemaPath: string;
  readonly hostname: string;
}

const width = 116;

export function render({ parts, services, schemaPath, hostname }: Draft): string {
  const sections = parts.filter(({ proposals, remarks }) => proposals.length + remarks.length > 0).map(section);
  const lines = [
    `# yaml-language-server: $schema=${schemaPath}`,
    '#',
    ...comment('', `What ${hostname || 'this node'} needs before its cluster starts, as found by \`muster init\`.`),
    '#',
    ...comment(
      '',
      'Check this file, because only you know what matters here. `muster check` tests each prerequisite now, `muster plan` shows the start order and any problems, and `muster up --dry-run` waits as at boot.',
    ),
    '',
    'version: 1',
    '',
    '# For all prerequisites together. After that, muster keeps trying at boot, but `muster up` by hand ends.',
    'deadline: 10min',
    '',
    'prerequisites:',
    sections.map(each => each.join('\n')).join('\n\n'),
    '',
    ...stopOrder(parts.flatMap(({ stopAfterPacemaker = [] }) => stopAfterPacemaker)),
    '# muster starts these in this order.',
    'services:',
    ...services.map(name => `  - ${name}`),
  ];
  return `${lines.join('\n')}\n`;
}

function stopOrder(units: readonly string[]): string[] {
  if (units.length === 0) return [];
  return [
    '# Resources may need these units to stop. muster does not wait for them, because they may start only on demand.',
    'stopAfterPacemaker:',
    ...[...new Set(units)].map(unit => `  - ${word(unit)}`),
    '',
  ];
}

function section({ heading, proposals, remarks }: Part): string[] {
  return [
    ...comment('  ', heading),
    ...proposals.flatMap(proposal => [...comment('  ', `${capital(proposal.why)}:`), entry(proposal)]),
    ...remarks.flatMap(remark => comment('  ', remark)),
  ];
}

function entry({ name, fields }: Proposal): string {
  return `  ${word(name)}: ${inOneLine(fields)}`;
}

function inOneLine(value: Value): string {
  if (typeof value !== 'object') return word(value);
  if (Array.isArray(value)) return `[${value.map(inOneLine).join(', ')}]`;
  const pairs = Object.entries(value).map(([key, each]) => `${key}: ${inOneLine(each)}`);
  return `{ ${pairs.join(', ')} }`;
}

/** Plain where YAML takes a word for nothing but text, else in double quotes, which mean the same as in JSON. */
function word(value: string | number | boolean): string {
  if (typeof value !== 'string') return String(value);
  const plain = /^[A-Za-z/][\w./@-]*$/.test(value) && !/^(true|false|null|yes|no|on|off|y|n)$/i.test(value);
  const isAddress = /^\d+(\.\d+){3}$/.test(value) || /^\d+(ms|s|min|h)$/.test(value);
  return plain || isAddress ? value : JSON.stringify(value);
}

function comment(indent: string, text: string): string[] {
  const lines: string[] = [];
  for (const next of printable(text).replaceAll('\ufffd', '?').split(' ')) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + next.length < width - indent.length)
      lines[lines.length - 1] = `${last} ${next}`;
    else lines.push(`${indent}# ${next}`);
  }
  return lines;
}

function capital(text: string): string {
  return /^[a-z]+[ ,;]/.test(text) ? text.charAt(0).toUpperCase() + text.slice(1) : text;
}
