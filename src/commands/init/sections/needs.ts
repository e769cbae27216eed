/** Proposes the mounts and services that the resources need from outside the cluster. */
import {
  formatNeededUnit,
  proposePrerequisiteForNeed,
  type UnitNeededByResources,
} from '../../../advice/resource-needs/need.ts';
import { cibPath } from '../../../cluster/pacemaker/cib.ts';
import { formatShortList, joinNames, maxListedNames } from '../../../lib/text/phrasing.ts';
import type { NodeInventory } from '../node-inventory.ts';
import { getProposalKey, type ProposedConfigSection, type ProposedPrerequisite } from '../proposal.ts';
import { findReasonToOmitMount, proposeMountServers } from './mounts.ts';

export function proposeResourceDependencySection(inventory: NodeInventory): ProposedConfigSection {
  // Only the inventory has the addresses of this node, behind which Pacemaker may run the server of a mount.
  const needs = inventory.needs.filter(
    ({ mount }) => mount === undefined || findReasonToOmitMount(mount, inventory) === undefined,
  );
  return {
    heading: 'The mounts and services that the resources need, and that the boot starts.',
    proposals: needs.flatMap(proposeForNeed),
    taken: needs.length > 0 ? [`${cibPath}: resources need ${formatShortList(needs.map(formatNeededUnit))}`] : [],
  };
}

function proposeForNeed(need: UnitNeededByResources): ProposedPrerequisite[] {
  const servers = need.mount ? proposeMountServers(need.mount) : [];
  const reason = `for ${joinNames(need.resources, maxListedNames)}`;
  return [...servers, { ...proposePrerequisiteForNeed(need), after: servers.map(getProposalKey), reason }];
}
