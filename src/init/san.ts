/** Finds the way to shared disks: iSCSI portals, the login and multipath. */
import { isEnabled, type Evidence } from './evidence.ts';
import { keyOf, optional, type Proposal } from './proposal.ts';
import { sbdDisks } from './sbd.ts';

/** They log in to the storage network before any resource starts. systemd skips them where no portal is known. */
const loginUnits = ['open-iscsi.service', 'iscsi.service'];
const why = 'enabled on this node';

/** `onDisks`: a resource of the cluster uses a disk. */
export function sanProposals(evidence: Evidence, onDisks: boolean): readonly Proposal[] {
  const ofSbd = sbdDisks(evidence).length;
  if (!onDisks && ofSbd === 0) return [];
  const all = [...iscsi(evidence), ...multipath(evidence)];
  // muster does not know which target holds which disk, and sbd has several disks so that one target may be down.
  return onDisks && ofSbd < 2 ? all : all.map(optional);
}

function iscsi(evidence: Evidence): readonly Proposal[] {
  const portals = evidence.iscsiPortals.map(portal);
  // A login gives up after two minutes, and systemd does not begin it again.
  const logins = (portals.length > 0 ? loginUnits : [])
    .filter(unit => isEnabled(evidence, unit))
    .map(unit => ({
      name: unit.replace('.service', ''),
      fields: { unit, start: true },
      after: portals.map(keyOf),
      why,
    }));
  return [...portals, ...logins];
}

/** One portal of each target has to answer: several are paths to the same storage. */
function portal(paths: readonly string[]): Proposal {
  const [first = '', ...others] = paths;
  return others.length === 0
    ? { name: 'portal', fields: { tcp: first }, why: 'an iSCSI portal that this node logs in to' }
    : {
        name: 'portal',
        fields: { any: paths.map(tcp => ({ tcp })) },
        why: 'the paths to an iSCSI target that this node logs in to; one is enough',
      };
}

function multipath(evidence: Evidence): readonly Proposal[] {
  const unit = 'multipathd.service';
  if (!isEnabled(evidence, unit)) return [];
  const proposal: Proposal = { name: 'multipathd', fields: { unit }, why };
  if (evidence.hasMultipathConf) return [proposal];
  // On RHEL, systemd skips multipathd without multipath.conf.
  return evidence.hasMultipathTraces ? [optional(proposal)] : [];
}
