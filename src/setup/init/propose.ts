/** From what the node shows to the text of its file. Pure. */
import { quorumOptions } from '../../cluster/corosync-conf.ts';
import { printable } from '../../lib/terminal-text.ts';
import {
  exists,
  isRemoteNode,
  keyOf,
  thingOf,
  type Evidence,
  type Part,
  type Proposal,
  type Value,
} from './evidence.ts';
import { fencingPart, remotePart, ringPart } from './network.ts';
import { fstabPart, sbdPart, storagePart } from './storage.ts';
import { daemonPart, dropInPart, timePart } from './units.ts';

export interface Starter {
  readonly text: string;
  /** What was taken from where, and what could not be looked at: one line each. */
  readonly taken: readonly string[];
}

export function propose(evidence: Evidence, schemaPath: string): Starter {
  const daemons = daemonPart(evidence);
  const parts = merged([
    isRemoteNode(evidence) ? remotePart(evidence) : ringPart(evidence),
    sbdPart(evidence),
    storagePart(evidence),
    fencingPart(evidence),
    fstabPart(evidence),
    daemons,
    dropInPart(evidence, daemons.stopAfterPacemaker ?? []),
    timePart(evidence),
  ]);
  const text = render(parts, evidence, schemaPath);
  return { text, taken: [...parts.flatMap(({ taken }) => taken), ...evidence.unseen, ...evidence.misread] };
}

/** The same thing seen twice is waited for once; two things of one name get a number. */
function merged(parts: readonly Part[]): Part[] {
  const all = parts.flatMap(({ proposals }) => proposals);
  const required = new Set(all.filter(({ fields }) => fields['required'] !== false).map(keyOf));
  const nameByKey = new Map<string, string>();
  const names = new Set(['corosync-config']);
  const named = (proposal: Proposal): Proposal[] => {
    // What is no text would make the file invalid.
    if (/\p{Cc}|\ufffd/u.test(thingOf(proposal)) || nameByKey.has(keyOf(proposal))) return [];
    let { name } = proposal;
    for (let number = 2; names.has(name); number += 1) name = `${proposal.name}-${number}`;
    names.add(name);
    nameByKey.set(keyOf(proposal), name);
    return [{ ...proposal, name }];
  };
  const settled = (proposal: Proposal): Proposal => {
    // A guess in one part does not make optional what another part requires.
    const dropped = required.has(keyOf(proposal)) ? ['required', 'timeout'] : [];
    const fields = Object.fromEntries(Object.entries(proposal.fields).filter(([key]) => !dropped.includes(key)));
    const after = [...new Set(proposal.after)].flatMap(key => nameByKey.get(key) ?? []);
    return { ...proposal, fields: after.length > 0 ? { ...fields, after } : fields };
  };
  const unique = parts.map(part => ({ ...part, proposals: part.proposals.flatMap(named) }));
  return unique.map(part => ({ ...part, proposals: part.proposals.map(settled) }));
}

function services(evidence: Evidence): string[] {
  const pcsd = exists(evidence, 'pcsd.service') ? ['pcsd'] : [];
  if (isRemoteNode(evidence)) return ['pacemaker_remote', ...pcsd];
  const qdevice = quorumOptions(evidence.corosyncConf ?? '').hasDevice && exists(evidence, 'corosync-qdevice.service');
  // Some platforms use corosync with a resource manager of their own.
  const isCorosyncAlone = exists(evidence, 'corosync.service') && !exists(evidence, 'pacemaker.service');
  return ['corosync', ...(qdevice ? ['corosync-qdevice'] : []), ...(isCorosyncAlone ? [] : ['pacemaker']), ...pcsd];
}

/** The file as text, with a comment for each thing that says where it comes from. */
function render(parts: readonly Part[], evidence: Evidence, schemaPath: string): string {
  const list = (items: readonly string[]) => [...new Set(items)].map(item => `  - ${word(item)}\n`).join('');
  const stopLater = list(parts.flatMap(({ stopAfterPacemaker = [] }) => stopAfterPacemaker));
  const gaps = evidence.unseen.map(line => `#\n${comment(`This file may be incomplete: ${line}.`)}\n`);
  const stopOrder = `
# Resources may need these units to stop. muster does not wait for them, because they may start only on demand.
stopAfterPacemaker:
${stopLater}`;
  return `# yaml-language-server: $schema=${schemaPath}
#
${comment(`What ${evidence.hostname || 'this node'} needs before its cluster starts, as found by \`muster init\`.`)}
#
${comment('Check this file, because only you know what matters here. `muster check` tests each prerequisite now, `muster plan` shows the start order and any problems, and `muster up --dry-run` waits as at boot.')}
${gaps.join('')}
version: 1

# For all prerequisites together. After that, muster keeps trying at boot, but \`muster up\` by hand ends.
deadline: 10min

prerequisites:
${parts.flatMap(section).join('\n\n')}
${stopLater && stopOrder}
# muster starts these in this order.
services:
${list(services(evidence))}`;
}

function section({ heading, proposals, remarks = [] }: Part): string[] {
  const note = (text: string) => comment(text, '  ');
  const capital = (text: string) => text.replace(/^[a-z](?=[a-z]*[ ,;])/, letter => letter.toUpperCase());
  const entry = ({ name, fields, why }: Proposal) => [
    note(`${capital(why)}:`),
    `  ${word(name)}: ${inOneLine(fields)}`,
  ];
  const lines = [...proposals.flatMap(entry), ...remarks.map(note)];
  return lines.length > 0 ? [[note(heading), ...lines].join('\n')] : [];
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

function comment(text: string, indent = ''): string {
  const width = 116 - indent.length;
  const lines: string[] = [];
  for (const next of printable(text).replaceAll('\ufffd', '?').split(' ')) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + next.length < width) lines[lines.length - 1] = `${last} ${next}`;
    else lines.push(`${indent}# ${next}`);
  }
  return lines.join('\n');
}
