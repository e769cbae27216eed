/**
 * Defines the prerequisites that `muster init` proposes for muster.yaml, and the timeout that each type of them gets.
 */
import { getMaxStartDelayWithoutFencing } from '../../cluster/pacemaker/startup-fencing.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import type { YamlFlowValue } from '../../lib/text/yaml-line.ts';
import { mountUnitName } from '../../system/systemd/unit-name.ts';
import type { NodeInventory } from './node-inventory.ts';

/** A prerequisite that `muster init` proposes for the file. */
export interface ProposedPrerequisite {
  /** The preferred name. `proposeConfigFile` adds a number if another proposal has it too. */
  readonly name: string;
  /**
   * The keys and values of the entry in muster.yaml. The first key gives the type of prerequisite, such as `device` or
   * `tcp`.
   */
  readonly fields: Readonly<Record<string, YamlFlowValue>>;
  /** The time after which the cluster starts without this prerequisite. */
  readonly limit: Milliseconds;
  /**
   * The proposed prerequisites that must be met before this one. Each is identified by its `getProposalKey` value, because names
   * are assigned later.
   */
  readonly after?: readonly string[];
  /** Why `muster init` proposes this prerequisite. It becomes the comment above the entry in muster.yaml. */
  readonly reason: string;
}

/** One section of the generated muster.yaml, such as the storage or the fence devices. */
export interface ProposedConfigSection {
  readonly heading: string;
  readonly proposals: readonly ProposedPrerequisite[];
  /**
   * The units that systemd must stop after pacemaker at shutdown, because resources need them to stop. muster does not
   * wait for them at boot.
   */
  readonly stopAfterPacemaker?: readonly string[];
  /** The facts that the administrator has to know or decide on. They become comments in the file. */
  readonly remarks?: readonly string[];
  /** Lines for the output of `muster init`. Each names a source, such as /etc/fstab, and what muster found there. */
  readonly taken: readonly string[];
}

/**
 * The timeouts of the prerequisites that `muster init` proposes. A guessed prerequisite gets a finite one, so that a
 * wrong guess delays the cluster but cannot keep it down.
 */
export const proposedTimeoutsMs = {
  /**
   * No timeout. It applies only to prerequisites without which pacemaker cannot start, or that the administrator has
   * asked to require.
   */
  required: Infinity,
  /**
   * The timeout for storage that a resource needs. It is long, because a disk array may take minutes to start after a
   * power cut.
   */
  storage: 300_000,
  /** The timeout for storage, such as an fstab mount, that no cluster resource is known to need. */
  otherStorage: 120_000,
  /**
   * The timeout for a network mount. It is short, because a separate prerequisite has already waited for the server.
   */
  mount: 30_000,
  /**
   * The timeout for the iSCSI login if the disks have their own prerequisites. It is short, because muster keeps
   * retrying the login while it waits for those disks.
   */
  login: 15_000,
} satisfies Record<string, Milliseconds>;

/**
 * Returns the timeout for prerequisites that a node can work without. It stays below pacemaker's dc-deadtime, after
 * which peers fence a node that they have not seen.
 */
export function getFencingSafeTimeout({ cib }: NodeInventory): Milliseconds {
  return getMaxStartDelayWithoutFencing(cib);
}

/** Describes in one line what a proposal waits for. */
export function describeProposalTarget({ fields }: ProposedPrerequisite): string {
  const texts = (of: YamlFlowValue): string[] =>
    typeof of === 'object' ? Object.values(of).flatMap(texts) : [String(of)];
  return 'iscsi' in fields ? 'iSCSI' : texts(Object.values(fields)[0] ?? '').join(' or ');
}

/** Returns a key that is equal for proposals that wait for the same thing, such as a mount point and its unit. */
export function getProposalKey(proposal: ProposedPrerequisite): string {
  const [kind = ''] = Object.keys(proposal.fields);
  const thing = describeProposalTarget(proposal);
  return kind === 'mount' ? `unit ${mountUnitName(thing) ?? thing}` : `${kind} ${thing}`;
}

/** Makes the name of a prerequisite from any text, so that `/srv/data` becomes `srv-data`. */
export function toPrerequisiteName(text: string, fallback: string): string {
  const name = text.replaceAll(/[^A-Za-z0-9_.]+/g, '-').replaceAll(/^[^A-Za-z0-9]+|[-.]+$/g, '');
  return name.slice(0, 48) || fallback;
}

export function joinHostAndPort(host: string, port: string): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`;
}

export function proposeTcpPrerequisite(
  host: string,
  port: string,
  rest: Pick<ProposedPrerequisite, 'limit' | 'reason'>,
): ProposedPrerequisite {
  return {
    name: toPrerequisiteName(`server-${host}`, 'server'),
    fields: { tcp: joinHostAndPort(host, port) },
    ...rest,
  };
}

export function proposeDevicePrerequisite(
  path: string,
  rest: Pick<ProposedPrerequisite, 'limit' | 'reason'>,
): ProposedPrerequisite {
  const name = path.split('/').at(-1) ?? '';
  const isByTag = /^\/dev\/disk\/by-(uuid|label)\//.test(path);
  return { name: toPrerequisiteName(isByTag ? `disk-${name}` : name, 'disk'), fields: { device: path }, ...rest };
}
