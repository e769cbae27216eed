/** The form of what `muster init` proposes, and how long a boot waits for it. */
import { safeDelay } from '../../cluster/startup-fencing.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { mountUnitName } from '../../systemd/unit-name.ts';
import type { NodeEvidence } from './evidence.ts';

/** A list is one of alternatives, or of names. */
export type Value = string | number | boolean | readonly Value[] | { readonly [key: string]: Value };

/** A prerequisite for the file. */
export interface Proposal {
  /** Made unique when all are put together. */
  readonly name: string;
  /** As in the file: the kind first. */
  readonly fields: Readonly<Record<string, Value>>;
  /** After this time the cluster starts without it. */
  readonly limit: Milliseconds;
  /** What has to be there first, as `keyOf` has it: the names are known only when all are put together. */
  readonly after?: readonly string[];
  /** Where it comes from, for the comment above it. */
  readonly reason: string;
}

/** One section of the file. */
export interface Part {
  readonly heading: string;
  readonly proposals: readonly Proposal[];
  /** Units that muster does not wait for, but that must outlast the resources at shutdown. */
  readonly stopAfterPacemaker?: readonly string[];
  /** What the administrator has to know or decide: comments in the file. */
  readonly remarks?: readonly string[];
  /** What was taken from where, one line each. */
  readonly taken: readonly string[];
}

/** A guess may delay a start, but never prevent it. */
export const limits = {
  /** Only for what pacemaker cannot start without, or what the administrator has asked for. */
  required: Infinity,
  /** An array may take minutes after a power cut. */
  storage: 300_000,
  /** For storage that no resource is known to need. */
  otherStorage: 120_000,
  /** For a mount whose server has had its own time. */
  mount: 30_000,
  /** muster goes on logging in while it waits for a named disk. */
  login: 15_000,
} satisfies Record<string, Milliseconds>;

/** For what a node can work without. Peers fence a node that they have not seen within dc-deadtime. */
export function briefLimit({ cib }: NodeEvidence): Milliseconds {
  return safeDelay(cib);
}

/** What a proposal waits for, in one line. */
export function thingOf({ fields }: Proposal): string {
  const texts = (of: Value): string[] => (typeof of === 'object' ? Object.values(of).flatMap(texts) : [String(of)]);
  return 'iscsi' in fields ? 'iSCSI' : texts(Object.values(fields)[0] ?? '').join(' or ');
}

/** The same for two proposals that wait for the same thing: a mount point and its unit are one. */
export function keyOf(proposal: Proposal): string {
  const [kind = ''] = Object.keys(proposal.fields);
  const thing = thingOf(proposal);
  return kind === 'mount' ? `unit ${mountUnitName(thing) ?? thing}` : `${kind} ${thing}`;
}

/** A name of a prerequisite out of any text: `/srv/data` is `srv-data`. */
export function nameFrom(text: string, otherwise: string): string {
  const name = text.replaceAll(/[^A-Za-z0-9_.]+/g, '-').replaceAll(/^[^A-Za-z0-9]+|[-.]+$/g, '');
  return name.slice(0, 48) || otherwise;
}

export function hostAndPort(host: string, port: string): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`;
}

export function serverProposal(host: string, port: string, rest: Pick<Proposal, 'limit' | 'reason'>): Proposal {
  return { name: nameFrom(`server-${host}`, 'server'), fields: { tcp: hostAndPort(host, port) }, ...rest };
}

export function deviceProposal(path: string, rest: Pick<Proposal, 'limit' | 'reason'>): Proposal {
  const name = path.split('/').at(-1) ?? '';
  const isByTag = /^\/dev\/disk\/by-(uuid|label)\//.test(path);
  return { name: nameFrom(isByTag ? `disk-${name}` : name, 'disk'), fields: { device: path }, ...rest };
}
