/**
 * Proposes a prerequisite for the disks of sbd. By default it is the only one that `muster init` makes required,
 * because pacemaker does not start without sbd.
 */
import { sbdDisksOf } from '../../cluster/sbd.ts';
import { isEnabled, type NodeEvidence } from './evidence.ts';
import { limits, type Part } from './proposal.ts';

export function sbdPart(evidence: NodeEvidence): Part {
  const heading = 'The disks of sbd. pacemaker does not start without sbd.';
  const { file, values } = evidence.sbd;
  if (file === undefined || !values.has('SBD_DEVICE')) return { heading, proposals: [], taken: [] };

  const reason = evidence.unitFiles ? 'sbd is not enabled' : 'muster cannot tell whether sbd is enabled';
  const found = hasSbd(evidence) ? sbdDisks(evidence).join(', ') || 'no disks' : `left out, because ${reason}`;
  const disks = {
    name: 'sbd-disks',
    fields: { sbd: 'disks' },
    limit: limits.required,
    reason: `SBD_DEVICE in ${file}, as it is at each boot`,
  };
  return { heading, proposals: sbdDisks(evidence).length > 0 ? [disks] : [], taken: [`${file}: ${found}`] };
}

/** Returns the disks of sbd. There are none if sbd does not run on this node, or runs with a watchdog alone. */
export function sbdDisks(evidence: NodeEvidence): readonly string[] {
  return hasSbd(evidence) ? sbdDisksOf(evidence.sbd.values) : [];
}

function hasSbd(evidence: NodeEvidence): boolean {
  return isEnabled(evidence, 'sbd.service') || isEnabled(evidence, 'sbd_remote.service');
}
