/** The nodes of corosync.conf and their ring addresses. Pure. */
import { confSections, type ConfSection } from '../cluster/corosync-conf.ts';

export interface ClusterNode {
  /** Its `name`, else its first address. */
  readonly name: string;
  /** Its `nodeid`, which corosync 2 does not need. */
  readonly id?: string | undefined;
  /** The names by which corosync may know it, including its `ring0_addr`. */
  readonly names: readonly string[];
  /** One for each ring, as in the file: an address or a name. */
  readonly addresses: readonly string[];
}

export function clusterNodes(conf: string): readonly ClusterNode[] {
  const sections = confSections(conf);
  const nodes = sections.filter(({ path }) => path === 'nodelist.node');
  if (nodes.length === 0) return members(sections);
  return nodes.map(({ values }) => {
    const rings = [...values.keys()].filter(key => /^ring\d+_addr$/.test(key));
    const inOrder = rings.toSorted((one, other) => Number(/\d+/.exec(one)) - Number(/\d+/.exec(other)));
    const names = [values.get('name'), values.get('ring0_addr')].filter(name => name !== undefined);
    return {
      name: names[0] ?? '',
      id: values.get('nodeid'),
      names,
      addresses: inOrder.map(key => values.get(key) ?? ''),
    };
  });
}

/** Without a nodelist, each ring of corosync 2 may list the addresses of all nodes. Those of the first ring are enough. */
function members(sections: readonly ConfSection[]): readonly ClusterNode[] {
  const listed = sections.slice(sections.findIndex(({ path }) => path === 'totem.interface') + 1);
  const end = listed.findIndex(({ path }) => path !== 'totem.interface.member');
  return listed
    .slice(0, end < 0 ? undefined : end)
    .flatMap(({ values }) => values.get('memberaddr') ?? [])
    .map(address => ({ name: address, names: [address], addresses: [address] }));
}

/**
 * Finds the node that corosync takes for this one. It tries the whole host name, then the name without its last parts,
 * one by one, and at last both names without their domain.
 */
export function nodeNamed(hostname: string, nodes: readonly ClusterNode[]): ClusterNode | undefined {
  if (hostname === '') return undefined;
  const parts = hostname.split('.');
  for (let count = parts.length; count > 0; count -= 1) {
    const node = nodes.find(({ names }) => names.includes(parts.slice(0, count).join('.')));
    if (node) return node;
  }
  return nodes.find(({ names }) => names.some(name => name.split('.')[0] === parts[0]));
}

/** The ring addresses, as written, of the node that has this name; empty when none has. */
export function ringAddressesByName(conf: string, hostname: string): readonly string[] {
  return nodeNamed(hostname, clusterNodes(conf))?.addresses ?? [];
}
