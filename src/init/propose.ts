/** From what the node shows to the text of its file. Pure. */
import { quorumOptions } from '../config/quorum-options.ts';
import { clusterProvides } from '../plan/cluster-provides.ts';
import { daemonPart } from './daemons.ts';
import { dropInPart } from './drop-ins.ts';
import { exists, isRemoteNode, type Evidence } from './evidence.ts';
import { fencingPart } from './fencing.ts';
import { fstabPart } from './fstab.ts';
import { keyOf, thingOf, type Part, type Proposal } from './proposal.ts';
import { render } from './render.ts';
import { ringPart } from './ring.ts';
import { sbdPart } from './sbd.ts';
import { storagePart } from './storage.ts';
import { timePart } from './time-daemon.ts';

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
