/** Proposes prerequisites for the mounts of /etc/fstab that the cluster may need. */
import { fstabPath, isAutomount, isNoauto, readFstab, serversOf, type Mount } from '../../cluster/fstab.ts';
import { whyOfCluster } from '../../checks/cluster/needs/cluster-owned.ts';
import { shortList } from '../../lib/text.ts';
import type { NodeEvidence } from './evidence.ts';
import { keyOf, limits, nameFrom, serverProposal, type Part, type Proposal } from './proposal.ts';
import { leftOutRemarks } from './shorten.ts';

/**
 * Matches system mount points that `muster init` never proposes. Either no cluster needs them, or they are mounted
 * before muster starts.
 */
const systemMountPattern = /^\/((boot|dev|proc|sys|run|media)(\/.*)?|var\/log\/audit|etc|tmp|root)?$/;
/**
 * Matches mount points such as /usr and /opt, which may hold the cluster's programs. They need a prerequisite only if
 * they are remote or `nofail`, because otherwise systemd waits for them.
 */
const programMountPattern = /^\/(home|opt|(usr|var)(\/\w+)?)$/;
const virtual = new Set(['swap', 'tmpfs', 'proc', 'sysfs', 'devpts', 'devtmpfs', 'cgroup', 'cgroup2', 'debugfs']);

const onAccess = 'systemd mounts it at the first access';

export function fstabPart(inventory: NodeEvidence): Part {
  const mounts = readFstab(inventory.fstab).filter(
    mount => mount.unit && !virtual.has(mount.type) && !isMountedBeforeMuster(mount),
  );
  const checked = mounts.map(mount => ({ mount, because: whyLeftOut(mount, inventory) }));
  const wanted = checked.filter(({ because }) => because === undefined).map(({ mount }) => mount);
  const automounts = checked.filter(({ because }) => because === onAccess).map(({ mount }) => mount);
  const fromServers = automounts.filter(mount => serversOf(mount).length > 0);
  const leftOut = checked.flatMap(({ mount, because }) => (because ? [{ thing: mount.path, because }] : []));

  return {
    heading: 'File systems of /etc/fstab that the cluster does not mount itself.',
    // For an automount, wait only for its server, because the first access fails if the server is not there yet.
    proposals: [...wanted.flatMap(proposeMount), ...fromServers.flatMap(serverProposals)],
    stopAfterPacemaker: fromServers.flatMap(({ unit }) => unit ?? []),
    remarks: leftOutRemarks(leftOut),
    taken: [`${fstabPath}: ${shortList(wanted.map(({ path }) => path)) || 'nothing that the cluster needs'}`],
  };
}

/** Returns why `muster init` must not wait for a mount, or undefined if it may. */
export function whyLeftOut(mount: Mount, inventory: NodeEvidence): string | undefined {
  const ofCluster = whyOfCluster(mount, inventory);
  if (ofCluster !== undefined) return ofCluster;
  if (isAutomount(mount)) return onAccess;
  return isNoauto(mount) ? 'it is noauto in fstab' : undefined;
}

function isMountedBeforeMuster(mount: Mount): boolean {
  const { path, options } = mount;
  const isLate = serversOf(mount).length > 0 || options.includes('_netdev') || options.includes('nofail');
  return systemMountPattern.test(path) || (programMountPattern.test(path) && !isLate);
}

function proposeMount(mount: Mount): Proposal[] {
  const { path, options, unit = '' } = mount;
  const noted = options.filter(option => ['_netdev', 'nofail'].includes(option));
  const reason = `${path} in /etc/fstab, from ${mount.source}${noted.length > 0 ? ` (${noted.join(', ')})` : ''}`;
  const name = nameFrom(path.slice(1), 'mount');
  const servers = serverProposals(mount);
  if (servers.length === 0) return [{ name, fields: { mount: path }, limit: limits.otherStorage, reason }];
  // systemd tries a network mount only once at boot. `start: true` makes muster start the .mount unit again once the
  // file server answers.
  return [...servers, { name, fields: { unit, start: true }, after: servers.map(keyOf), limit: limits.mount, reason }];
}

export function serverProposals(mount: Mount): Proposal[] {
  const rest = { limit: limits.otherStorage, reason: `the server of ${mount.path}` };
  return serversOf(mount).flatMap(({ host, port }) => (port === undefined ? [] : serverProposal(host, port, rest)));
}
