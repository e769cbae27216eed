/**
 * Proposes a prerequisite for the disks of sbd. By default it is the only one that `muster init` makes required,
 * because pacemaker does not start without sbd.
 */
import { sbdDisksOf } from '../../cluster/sbd.ts';
import { isEnabled, type NodeEvidence } from './evidence.ts';
import { limits, type Part } from './proposal.ts';

export function sbdPart(inventory: NodeEvidence): Part {
  const heading = 'The disks of sbd. pacemaker does not start without sbd.';
  const { file, values } = inventory.sbd;
  if (file === undefined || !values.has('SBD_DEVICE')) return { heading, proposals: [], taken: [] };

  const reason = inventory.unitFiles ? 'sbd is not enabled' : 'muster cannot tell whether sbd is enabled';
  const found = hasSbd(inventory) ? sbdDisks(inventory).join(', ') || 'no disks' : `left out, because ${reason}`;
  const disks = {
    name: 'sbd-disks',
    fields: { sbd: 'disks' },
    limit: limits.required,
    reason: `SBD_DEVICE in ${file}, as it is at each boot`,
  };
  return { heading, proposals: sbdDisks(inventory).length > 0 ? [disks] : [], taken: [`${file}: ${found}`] };
}

/** Returns the disks of sbd. There are none if sbd does not run on this node, or runs with a watchdog alone. */
export function sbdDisks(inventory: NodeEvidence): readonly string[] {
  return hasSbd(inventory) ? sbdDisksOf(inventory.sbd.values) : [];
}

function hasSbd(inventory: NodeEvidence): boolean {
  return isEnabled(inventory, 'sbd.service') || isEnabled(inventory, 'sbd_remote.service');
}
