/** What starts the cluster at boot, and what keeps it from starting. */
import { dropInOf, isClusterDisabled, startsFolder } from '../cluster/enabled.ts';
import { corosync, managerOf, pacemaker, pacemakerRemote } from '../cluster/units.ts';
import type { Finding } from '../messages/findings.ts';
import { unmetKernelCondition } from '../systemd/kernel-command-line.ts';
import { typed } from '../systemd/unit-name.ts';
import { whyKeptByKernel } from '../systemd/why.ts';
import { collect, startersOf, walk, type Sight } from './sight.ts';

/** A unit that starts the cluster at boot without muster. */
export interface AutostartUnit {
  readonly unit: string;
  /** The daemon that it pulls in, or itself. */
  readonly starts: string;
  /** The way from the unit down to the daemon: backup.timer, backup.service, corosync.service. */
  readonly chain: readonly string[];
  /** The boot target that pulls it in although it is not enabled. `systemctl disable` does not change that. */
  readonly pulledInBy?: string;
  /** muster is installed, but the unit was enabled in another way since, for example by a reinstalled package. */
  readonly isPastMuster?: boolean;
}

/** Targets of systemd itself (systemd.special(7)). They want a unit because it is enabled. */
const reachedAtBoot =
  /^(multi-user|graphical|default|basic|sysinit|timers|sockets|paths|network|network-online|remote-fs|local-fs|boot-complete)\.target$/;
const notReachedAtBoot = /^(rescue|emergency|initrd|system-update|runlevel\d)\.target$/;
/** sbd must stay enabled. It starts and stops with corosync, and without it the node has no watchdog. */
const staysEnabled = /^(sbd|sbd_remote|muster)\.service$/;

/**
 * All units that systemd starts at boot and that pull in corosync, pacemaker or pacemaker_remote, and the services of
 * muster. pcsd is left out, because other nodes need it to reach this one while muster waits. They can be disabled in
 * this order. pacemaker comes last: as long as it is enabled, it pulls in corosync, and the node still starts whole.
 * Only units that systemd has loaded are found: see `loadEnabled`.
 */
export async function autostart(sight: Sight): Promise<AutostartUnit[]> {
  // Only muster may start these. corosync without pacemaker, or the reverse, is a danger to the peers.
  const daemons = [corosync, pacemaker, ...sight.services.filter(unit => unit === pacemakerRemote)];
  const counts = (unit: string) => ![reachedAtBoot, notReachedAtBoot, staysEnabled].some(names => names.test(unit));
  const above = async (unit: string) => startersOf(await sight.unit(unit)).filter(counts);
  const ways = await walk(daemons, level => Promise.all(level.map(above)));
  const own = sight.services.filter(unit => unit !== 'pcsd.service' && !ways.has(unit));
  // The list of unit files does not name instances of templates, so each unit is asked.
  const started = await collect([...own, ...ways.keys()], unit => atBoot(unit, ways.get(unit) ?? [unit], sight));
  const rank = ({ unit }: AutostartUnit) => Number(unit === pacemaker) - Number(unit === corosync);
  return started.sort((a, b) => rank(a) - rank(b));
}

async function atBoot(unit: string, way: readonly string[], sight: Sight): Promise<AutostartUnit[]> {
  const { unitFileState, loadState, wantedBy, requiredBy, upheldBy, dropInPaths } = await sight.unit(unit);
  const one = { unit, starts: way[0] ?? unit, chain: way.toReversed() };
  const pulledInBy = [...requiredBy, ...wantedBy, ...upheldBy].find(other => reachedAtBoot.test(other));
  if (unitFileState === 'enabled') {
    const isByMuster = wantedBy.includes(pacemaker) || (await sight.files.type(`${startsFolder}/${unit}`));
    return isByMuster && !pulledInBy ? [] : [{ ...one, isPastMuster: dropInPaths.includes(dropInOf(unit)) }];
  }
  // A link under /usr/lib or a drop-in of the target starts a unit that systemd does not count as enabled.
  return pulledInBy && loadState === 'loaded' && unitFileState !== 'enabled-runtime' ? [{ ...one, pulledInBy }] : [];
}

/** Reports units that start the cluster without muster. If there are none, checks that muster starts it. */
export async function checkAutostart(sight: Sight): Promise<Finding[]> {
  const found = await autostart(sight);
  if (found.length === 0) return await whyNobodyStarts(sight);
  // Before `muster install` it is how the node is meant to start.
  const severity = (await sight.unit('muster.service')).unitFileState === 'enabled' ? 'error' : 'warning';
  return found.map(one => ({ code: 'autostart', message: howItStarts(one), remedy: howToEnd(one), severity }));
}

function howItStarts({ unit, starts, chain, pulledInBy, isPastMuster }: AutostartUnit): string {
  const enabled = isPastMuster ? 'is enabled outside of muster' : 'is enabled';
  const [state, and] = pulledInBy ? [`is not enabled, but ${pulledInBy} pulls it in`, ', and it'] : [enabled, ' and'];
  const way = unit === starts ? '' : `${and} pulls in ${starts}${chain.length > 2 ? ` (${chain.join(' > ')})` : ''}`;
  return `${unit} ${state}${way}. systemd starts ${unit === starts ? 'it' : starts} at boot without waiting for any prerequisite`;
}

function howToEnd({ unit, starts, pulledInBy, isPastMuster }: AutostartUnit): string {
  if (isPastMuster)
    return `a package that was purged and reinstalled may have enabled it; to let muster start it: systemctl reenable ${typed(unit)}`;
  if (pulledInBy)
    return `muster install cannot undo this; find the link and remove it: ls /{etc,run,usr/lib}/systemd/system/${pulledInBy}.*/${unit}; if there is none, a drop-in has Wants=${unit}: systemctl cat ${typed(pulledInBy)}`;
  if (unit === starts) return 'to let muster start it in order: muster install';
  return `disable it: muster install (or systemctl disable ${typed(unit)}); ${howToKeep(unit)}`;
}

/** How to keep a unit that muster disables because it pulls the cluster in. */
export function howToKeep(unit: string): string {
  if (!unit.endsWith('.service'))
    return `if you need it at boot, remove its dependency on the cluster and enable it again: systemctl edit --full ${typed(unit)}`;
  const place = unit === 'corosync-qdevice.service' ? 'between corosync and pacemaker' : 'after pacemaker';
  return `if you need it, add it to services: ${place}`;
}

async function whyNobodyStarts(sight: Sight): Promise<Finding[]> {
  const { unitFileState, loadState, loadError } = await sight.unit('muster.service');
  if (unitFileState !== 'enabled') {
    const isInstalled = loadState !== 'not-found';
    // An administrator has enabled the cluster and expects it to start.
    const isWanted = (await sight.files.type(`${startsFolder}/${managerOf(sight.config)}`)) !== undefined;
    const message = `muster.service is ${isInstalled ? 'not enabled' : 'not installed'}, so nothing starts the cluster at boot${isWanted ? ', although its daemons are enabled' : ''}`;
    const remedy = `to start it at boot: ${isWanted && isInstalled ? 'systemctl enable muster' : 'muster install'}`;
    return [{ code: 'not-at-boot', severity: isWanted ? 'error' : 'note', message, remedy }];
  }
  if (loadState !== 'loaded') {
    const message = `systemd cannot load muster.service (${loadError || loadState}), so nothing starts the cluster at boot`;
    const remedy = 'find and correct the setting, which may be in a drop-in: systemctl cat muster.service';
    return [{ code: 'not-at-boot', severity: 'error', message, remedy }];
  }
  if (!(await isClusterDisabled(sight.config, sight.files))) return [];
  const message = 'the cluster is disabled on this node, so nothing starts it at boot';
  const remedy = 'to start it at boot: systemctl enable pacemaker corosync';
  return [{ code: 'not-at-boot', severity: 'note', message, remedy }];
}

/** Finds units that systemd starts at boot and that stop a service by `Conflicts=`. */
export function checkConflicts(sight: Sight): Promise<Finding[]> {
  return collect(sight.services, async service =>
    collect((await sight.unit(service)).conflictedBy, async other => {
      const { name: unit, unitFileState, conditionAt, conditionResult } = await sight.unit(other);
      // A unit whose condition was not met at this boot has nothing to do on this node.
      if (unitFileState !== 'enabled' || (conditionAt !== 0 && !conditionResult)) return [];
      const message = `${unit} is enabled, but it conflicts with ${service}. systemd runs only one of them, and the start of one stops the other`;
      const remedy = `disable it: systemctl disable --now ${typed(unit)}`;
      return [{ code: 'conflict', severity: 'warning', message, remedy }];
    }),
  );
}

/** `nocluster` on the kernel command line: a boot in which this node is not to join. */
export function checkKernelCommandLine(sight: Sight): Promise<Finding[]> {
  return collect(sight.services, async unit => {
    const condition = await unmetKernelCondition(await sight.unit(unit), sight.files);
    const why = condition && whyKeptByKernel(condition);
    return why ? [{ code: 'nocluster', severity: 'error', message: `${unit} ${why.fact}`, remedy: why.remedy }] : [];
  });
}
