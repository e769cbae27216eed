/** From what the node shows to the text of its file. Pure. */
import { quorumOptions } from '../../cluster/corosync-conf.ts';
import { clusterProvides } from '../../findings/cluster-provides.ts';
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
import { fstabPart } from './fstab.ts';
import { fencingPart, ringPart } from './network.ts';
import { sbdPart, storagePart } from './storage.ts';
import { daemonPart, dropInPart, timePart } from './units.ts';

export interface Starter {
  readonly text: string;
  /** What was taken from where, and what could not be looked at: one line each. */
  readonly taken: readonly string[];
}

export function propose(evidence: Evidence, schemaPath: string): Starter {
  const drbd = evidence.drbd.map(file => file.text);
  const provided = evidence.cib ? clusterProvides(evidence.cib, drbd) : [];
  const daemons = daemonPart(evidence, provided);
  const parts = withUniqueNames([
    ringPart(evidence),
    sbdPart(evidence),
    storagePart(evidence, provided),
    fencingPart(evidence),
    fstabPart(evidence.fstab, provided),
    daemons,
    dropInPart(evidence, provided, daemons.stopAfterPacemaker ?? []),
    timePart(evidence),
  ]);
  const text = render({ parts, services: services(evidence), schemaPath, hostname: evidence.hostname });
  return { text, taken: [...parts.flatMap(({ taken }) => taken), ...evidence.unseen] };
}

/** The same thing seen twice is waited for once; two things of one name get a number. */
function withUniqueNames(parts: readonly Part[]): Part[] {
  const things = new Map<string, string>();
  const names = new Set<string>();
  const fresh = (proposal: Proposal): boolean => {
    const key = keyOf(proposal);
    return !things.has(key) && things.set(key, '').size > 0;
  };
  // What is no text would make the file invalid.
  const isText = (proposal: Proposal) => !/\p{Cc}|\ufffd/u.test(thingOf(proposal));
  const named = (proposal: Proposal): Proposal => {
    let name = proposal.name;
    for (let number = 2; names.has(name) || name === 'corosync-config'; number += 1)
      name = `${proposal.name}-${number}`;
    names.add(name);
    things.set(keyOf(proposal), name);
    return { ...proposal, name };
  };
  const ordered = ({ after = [], ...proposal }: Proposal): Proposal => {
    const first = [...new Set(after)].flatMap(key => things.get(key) ?? []);
    return first.length === 0 ? proposal : { ...proposal, fields: { ...proposal.fields, after: first } };
  };
  return withRequired(parts)
    .map(part => ({ ...part, proposals: part.proposals.filter(isText).filter(fresh).map(named) }))
    .map(part => ({ ...part, proposals: part.proposals.map(ordered) }));
}

/** A guess in one part does not make optional what another part requires. */
function withRequired(parts: readonly Part[]): Part[] {
  const all = parts.flatMap(({ proposals }) => proposals);
  const required = new Set(all.filter(({ fields }) => fields['required'] !== false).map(keyOf));
  const settled = (proposal: Proposal): Proposal => {
    const fields = Object.entries(proposal.fields).filter(([key]) => key !== 'required' && key !== 'timeout');
    return required.has(keyOf(proposal)) ? { ...proposal, fields: Object.fromEntries(fields) } : proposal;
  };
  return parts.map(part => ({ ...part, proposals: part.proposals.map(settled) }));
}

function services(evidence: Evidence): string[] {
  const pcsd = exists(evidence, 'pcsd.service') ? ['pcsd'] : [];
  if (isRemoteNode(evidence)) return ['pacemaker_remote', ...pcsd];
  const qdevice = quorumOptions(evidence.corosyncConf ?? '').hasDevice && exists(evidence, 'corosync-qdevice.service');
  return ['corosync', ...(qdevice ? ['corosync-qdevice'] : []), 'pacemaker', ...pcsd];
}

// The file as text, with a comment for each thing that says where it comes from. Pure.

export interface Draft {
  readonly parts: readonly Part[];
  readonly services: readonly string[];
  readonly schemaPath: string;
  readonly hostname: string;
}

const width = 116;

function render({ parts, services, schemaPath, hostname }: Draft): string {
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
