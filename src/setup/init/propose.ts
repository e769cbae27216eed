/** Builds the text of muster.yaml for `muster init`, from the configuration found on the node. It does no I/O. */
import { quorumOptions } from '../../cluster/corosync-conf.ts';
import { formatDuration } from '../../lib/duration.ts';
import type { Value } from '../../lib/yaml-line.ts';
import { exists, isRemoteNode, type NodeEvidence } from './evidence.ts';
import { fstabPart } from './mounts.ts';
import { needsPart } from './needs.ts';
import { fencingPart, interfacePart, quorumPart, remotePart } from './network.ts';
import { keyOf, limits, thingOf, type Part, type Proposal } from './proposal.ts';
import { render } from './render.ts';
import { sbdPart } from './sbd.ts';
import { shortened } from './shorten.ts';
import { storagePart } from './storage.ts';
import { daemonPart, dropInPart, timePart } from './units.ts';

export interface Starter {
  readonly text: string;
  /**
   * Lines for the output of `muster init`: what it found in each source, such as /etc/fstab, and which sources it could
   * not read.
   */
  readonly taken: readonly string[];
  /**
   * Output lines that say whether missing storage keeps this node down or only delays it, and how `--require-storage`
   * changes that.
   */
  readonly choice: readonly string[];
}

export function propose(inventory: NodeEvidence, schemaPath: string, { requireStorage = false } = {}): Starter {
  const daemons = daemonPart(inventory);
  const storage = storagePart(inventory, requireStorage);
  const found = [
    isRemoteNode(inventory) ? remotePart(inventory) : quorumPart(inventory),
    sbdPart(inventory),
    storage,
    interfacePart(inventory),
    fencingPart(inventory),
    needsPart(inventory),
    fstabPart(inventory),
    daemons,
    dropInPart(inventory, daemons.stopAfterPacemaker ?? []),
    timePart(inventory),
  ];

  const parts = mergeDuplicates(found.map(shortened));
  return {
    text: render({ parts, services: unusualServices(inventory), schemaPath }, inventory),
    taken: [...parts.flatMap(({ taken }) => taken), ...inventory.unseen, ...inventory.misread],
    choice: explainStorageChoice(storage, requireStorage),
  };
}

function explainStorageChoice({ proposals }: Part, requireStorage: boolean): string[] {
  if (!requireStorage) {
    return [
      `if the storage of a resource stays away, the cluster starts without it after ${formatDuration(limits.storage)}`,
      'to keep this node down until it is there: muster init --force --require-storage',
    ];
  }
  if (proposals.some(({ limit }) => limit === limits.required))
    return ['the storage of the resources is required, so one missing disk or server keeps this node down'];
  return ['--require-storage had no effect, because muster found no disk or server that it is sure of'];
}

/**
 * Merges proposed prerequisites that wait for the same thing, and keeps the longest timeout. If different ones share a
 * name, it appends a number.
 */
function mergeDuplicates(parts: readonly Part[]): Part[] {
  const alike = Map.groupBy(
    parts.flatMap(({ proposals }) => proposals),
    keyOf,
  );
  const nameByKey = new Map<string, string>();
  const names = new Set(['corosync-config']);

  const assignName = (proposal: Proposal): Proposal[] => {
    // Drop a duplicate prerequisite, and one whose path or name has control characters or undecodable bytes. Those
    // would make muster.yaml invalid.
    if (/\p{Cc}|\ufffd/u.test(thingOf(proposal)) || nameByKey.has(keyOf(proposal))) return [];
    let { name } = proposal;
    for (let number = 2; names.has(name); number += 1) name = `${proposal.name}-${number}`;
    names.add(name);
    nameByKey.set(keyOf(proposal), name);
    return [{ ...proposal, name }];
  };

  const resolveTimeoutAndAfter = (proposal: Proposal): Proposal => {
    const limit = Math.max(...(alike.get(keyOf(proposal)) ?? []).map(duplicate => duplicate.limit));
    const after = [...new Set(proposal.after)].flatMap(key => nameByKey.get(key) ?? []);
    return { ...proposal, limit, fields: after.length > 0 ? { ...proposal.fields, after } : proposal.fields };
  };

  const unique = parts.map(part => ({ ...part, proposals: part.proposals.flatMap(assignName) }));
  return unique.map(part => ({ ...part, proposals: part.proposals.map(resolveTimeoutAndAfter) }));
}

/**
 * Returns the `services:` list for a pacemaker_remote node or one without pacemaker. Other nodes get undefined, because
 * a written copy of the default list would become wrong when the node changes.
 */
function unusualServices(inventory: NodeEvidence): Value[] | undefined {
  const pcsd = exists(inventory, 'pcsd.service') ? [{ unit: 'pcsd', required: false }] : [];
  if (isRemoteNode(inventory)) return ['pacemaker_remote', ...pcsd];

  // A node may have corosync but no pacemaker, because some platforms bring their own resource manager.
  const isCorosyncAlone = exists(inventory, 'corosync.service') && !exists(inventory, 'pacemaker.service');
  if (!isCorosyncAlone) return undefined;
  const hasDevice =
    quorumOptions(inventory.corosyncConf ?? '').hasDevice && exists(inventory, 'corosync-qdevice.service');
  return ['corosync', ...(hasDevice ? ['corosync-qdevice'] : []), ...pcsd];
}
