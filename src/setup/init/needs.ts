/** Proposes the mounts and services that the resources need from outside the cluster. */
import { entryFor, labelOf, type Need } from '../../checks/cluster/needs/need.ts';
import { cibPath } from '../../cluster/cib.ts';
import { joinNames, mostNamed, shortList } from '../../lib/text.ts';
import type { NodeEvidence } from './evidence.ts';
import { whyLeftOut, serverProposals } from './mounts.ts';
import { keyOf, type Part, type Proposal } from './proposal.ts';

export function needsPart(inventory: NodeEvidence): Part {
  // Only the inventory has the addresses of this node, behind which Pacemaker may run the server of a mount.
  const needs = inventory.needs.filter(
    ({ mount }) => mount === undefined || whyLeftOut(mount, inventory) === undefined,
  );
  return {
    heading: 'The mounts and services that the resources need, and that the boot starts.',
    proposals: needs.flatMap(proposeForNeed),
    taken: needs.length > 0 ? [`${cibPath}: resources need ${shortList(needs.map(labelOf))}`] : [],
  };
}

function proposeForNeed(need: Need): Proposal[] {
  const servers = need.mount ? serverProposals(need.mount) : [];
  const reason = `for ${joinNames(need.resources, mostNamed)}`;
  return [...servers, { ...entryFor(need), after: servers.map(keyOf), reason }];
}
