/** Finds the disks without which sbd, and so pacemaker, does not start. */
import { isEnabled, type Evidence } from './evidence.ts';
import { optional, type Part, type Proposal } from './proposal.ts';

const heading = 'The disks of sbd. pacemaker does not start without sbd.';

export function sbdPart(evidence: Evidence): Part {
  const { file, values } = evidence.sbd;
  if (file === undefined || !values.has('SBD_DEVICE')) return { heading, proposals: [], remarks: [], taken: [] };
  const disks = sbdDisks(evidence);
  return {
    heading,
    proposals: proposals(disks, `SBD_DEVICE in ${file}`),
    remarks: [],
    taken: [`${file}: ${hasSbd(evidence) ? disks.join(', ') || 'no disks' : 'left out, because sbd is not enabled'}`],
  };
}

/** Empty if sbd does not run on this node, or runs with a watchdog alone. */
export function sbdDisks(evidence: Evidence): readonly string[] {
  const listed = hasSbd(evidence) ? (evidence.sbd.values.get('SBD_DEVICE') ?? '').split(';') : [];
  return [...new Set(listed.map(path => path.trim()).filter(path => path.startsWith('/')))];
}

function hasSbd(evidence: Evidence): boolean {
  return isEnabled(evidence, 'sbd.service') || isEnabled(evidence, 'sbd_remote.service');
}

/** muster requires as many disks as sbd does: one of two, or the majority of more. */
function proposals(disks: readonly string[], why: string): Proposal[] {
  if (disks.length < 2) return disks.map(path => ({ name: 'sbd-disk', fields: diskAt(path), why }));
  const count = disks.length === 2 ? 1 : Math.floor(disks.length / 2) + 1;
  return [
    { name: 'sbd-disks', fields: { atLeast: { count, of: disks.map(diskAt) } }, why: `${why}, as many as sbd needs` },
    ...disks.map((path, index) =>
      optional({
        name: `sbd-disk-${index + 1}`,
        fields: diskAt(path),
        why: 'the report names this disk if it is missing',
      }),
    ),
  ];
}

/** sbd also opens links made by hand and single paths of a multipath map, for which systemd never has a device. */
function diskAt(path: string): Proposal['fields'] {
  return /^\/dev\/(disk\/by-id|mapper)\/./.test(path) ? { device: path } : { path };
}
