/** Defines the form of a proposal of `muster init`, and how long a boot waits for each kind of thing. */
import { safeDelay } from '../../cluster/startup-fencing.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { mountUnitName } from '../../systemd/unit-name.ts';
import type { NodeEvidence } from './evidence.ts';

/** A value in the prerequisites file. A list holds alternatives or names. */
export type Value = string | number | boolean | readonly Value[] | { readonly [key: string]: Value };

/** A prerequisite that `muster init` proposes for the file. */
export interface Proposal {
  /** The preferred name. `propose` adds a number if another proposal has it too. */
  readonly name: string;
  /** The settings as the file will have them, beginning with the kind. */
  readonly fields: Readonly<Record<string, Value>>;
  /** The time after which the cluster starts without this prerequisite. */
  readonly limit: Milliseconds;
  /** The `keyOf` of each proposal that must be met first. Their final names are not known yet. */
  readonly after?: readonly string[];
  /** The origin of the proposal, for the comment above its entry. */
  readonly reason: string;
}

/** One section of the file. */
export interface Part {
  readonly heading: string;
  readonly proposals: readonly Proposal[];
  /** Units that muster does not wait for, but that must outlast the resources at shutdown. */
  readonly stopAfterPacemaker?: readonly string[];
  /** The facts that the administrator has to know or decide on. They become comments in the file. */
  readonly remarks?: readonly string[];
  /** One line for each source, which says what muster took from it. */
  readonly taken: readonly string[];
}

/** A guess may delay a start, but never prevent it. */
export const limits = {
  /** A wait has no limit only if pacemaker cannot start without the thing, or the administrator has asked for it. */
  required: Infinity,
  /** An array may take minutes after a power cut. */
  storage: 300_000,
  /** This limit applies to storage that no resource is known to need. */
  otherStorage: 120_000,
  /** This limit applies to a mount after the separate wait for its server. */
  mount: 30_000,
  /** The iSCSI login needs little time, because muster keeps logging in while it waits for a named disk. */
  login: 15_000,
} satisfies Record<string, Milliseconds>;

/**
 * Returns the limit for things that a node can work without. Peers fence a node that they have not seen within
 * dc-deadtime.
 */
export function briefLimit({ cib }: NodeEvidence): Milliseconds {
  return safeDelay(cib);
}

/** Describes in one line what a proposal waits for. */
export function thingOf({ fields }: Proposal): string {
  const texts = (of: Value): string[] => (typeof of === 'object' ? Object.values(of).flatMap(texts) : [String(of)]);
  return 'iscsi' in fields ? 'iSCSI' : texts(Object.values(fields)[0] ?? '').join(' or ');
}

/** Returns a key that is equal for proposals that wait for the same thing, such as a mount point and its unit. */
export function keyOf(proposal: Proposal): string {
  const [kind = ''] = Object.keys(proposal.fields);
  const thing = thingOf(proposal);
  return kind === 'mount' ? `unit ${mountUnitName(thing) ?? thing}` : `${kind} ${thing}`;
}

/** Makes the name of a prerequisite from any text, so that `/srv/data` becomes `srv-data`. */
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
