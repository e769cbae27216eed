/** What starts the cluster at boot, and what keeps it from starting. */
import { dropInOf, isClusterDisabled, startsFolder } from '../cluster/enabled.ts';
import { managerOf, pacemaker, pacemakerRemote } from '../cluster/units.ts';
import type { Finding } from '../messages/findings.ts';
import { unmetKernelCondition } from '../systemd/kernel-command-line.ts';
import type { UnitFacts } from '../systemd/systemd.ts';
import { typed } from '../systemd/unit-name.ts';
import { whyKeptByKernel } from '../systemd/why.ts';
import type { Sight } from './sight.ts';

/** Reports units that start the cluster without muster. If there are none, checks that muster starts it. */
export async function checkAutostart(sight: Sight): Promise<Finding[]> {
  const found = await autostart(sight);
  if (found.length === 0) return await whyNobodyStarts(sight);
  // Before `muster install` it is how the node is meant to start.
  const isInUse = (await sight.unit('muster.service')).unitFileState === 'enabled';
  return found.map(unit => ({ ...describeAutostart(unit), severity: isInUse ? 'error' : 'warning' }));
}

function describeAutostart({
  unit,
  starts,
  chain,
  pulledInBy,
  isPastMuster,
}: AutostartUnit): Omit<Finding, 'severity'> {
  const state = isPastMuster
    ? 'is enabled outside of muster'
    : pulledInBy === undefined
      ? 'is enabled'
      : `is not enabled, but ${pulledInBy} pulls it in`;
  const way =
    unit === starts
      ? ''
      : `${pulledInBy === undefined ? ' and' : ', and it'} pulls in ${starts}${chain.length > 2 ? ` (${chain.join(' > ')})` : ''}`;
  return {
    code: 'autostart',
    message: `${unit} ${state}${way}. systemd starts ${unit === starts ? 'it' : starts} at boot without waiting for any prerequisite`,
    remedy: isPastMuster
      ? `a package that was purged and reinstalled may have enabled it; to let muster start it: systemctl reenable ${typed(unit)}`
      : pulledInBy === undefined
        ? unit === starts
          ? 'to let muster start it in order: muster install'
          : `disable it: muster install (or systemctl disable ${typed(unit)}); ${howToKeep(unit)}`
        : `muster install cannot undo this; find the link and remove it: ls /{etc,run,usr/lib}/systemd/system/${pulledInBy}.*/${unit}; if there is none, a drop-in has Wants=${unit}: systemctl cat ${typed(pulledInBy)}`,
  };
}

async function whyNobodyStarts(sight: Sight): Promise<Finding[]> {
  const { unitFileState, loadState, loadError } = await sight.unit('muster.service');
  const isInstalled = loadState !== 'not-found';
  if (unitFileState === 'enabled' && loadState !== 'loaded') {
    return [
      {
        code: 'not-at-boot',
        severity: 'error',
        message: `systemd cannot load muster.service (${loadError === '' ? loadState : loadError}), so nothing starts the cluster at boot`,
        remedy: 'find and correct the setting, which may be in a drop-in: systemctl cat muster.service',
      },
    ];
  }
  if (unitFileState === 'enabled' && !(await isClusterDisabled(sight.config, sight.files))) return [];
  if (unitFileState === 'enabled') {
    return [
      {
        code: 'not-at-boot',
        severity: 'note',
        message: 'the cluster is disabled on this node, so nothing starts it at boot',
        remedy: 'to start it at boot: systemctl enable pacemaker corosync',
      },
    ];
  }
  // An administrator has enabled the cluster and expects it to start.
  const isWanted = (await sight.files.type(`${startsFolder}/${managerOf(sight.config)}`)) !== undefined;
  return [
    {
      code: 'not-at-boot',
      severity: isWanted ? 'error' : 'note',
      message: `muster.service is ${isInstalled ? 'not enabled' : 'not installed'}, so nothing starts the cluster at boot${isWanted ? ', although its daemons are enabled' : ''}`,
      remedy: `to start it at boot: ${isWanted && isInstalled ? 'systemctl enable muster' : 'muster install'}`,
    },
  ];
}

/** Finds units that systemd starts at boot and that stop a service by `Conflicts=`. */
export async function checkConflicts(sight: Sight): Promise<Finding[]> {
  const services = sight.config.services.map(({ unit }) => unit);
  const found = await Promise.all(
    services.map(async service => {
      const { conflictedBy } = await sight.unit(service);
      const others = await Promise.all(conflictedBy.map(unit => sight.unit(unit)));
      return others.filter(startsAtBoot).map(({ name }) => describeConflict(name, service));
    }),
  );
  return found.flat();
}

/** False if its condition was not met at this boot: it has nothing to do on this node. */
function startsAtBoot({ unitFileState, conditionAt, conditionResult }: Awaited<ReturnType<Sight['unit']>>): boolean {
  return unitFileState === 'enabled' && (conditionAt === 0 || conditionResult);
}

function describeConflict(unit: string, service: string): Finding {
  return {
    code: 'conflict',
    severity: 'warning',
    message: `${unit} is enabled, but it conflicts with ${service}. systemd runs only one of them, and the start of one stops the other`,
    remedy: `disable it: systemctl disable --now ${typed(unit)}`,
  };
}

/** `nocluster` on the kernel command line: a boot in which this node is not to join. */
export async function checkKernelCommandLine(sight: Sight): Promise<Finding[]> {
  const found = await Promise.all(
    sight.config.services.map(async ({ unit }) => ({
      unit,
      condition: await unmetKernelCondition(await sight.unit(unit), sight.files),
    })),
  );
  return found.flatMap(({ unit, condition }) => {
    if (!condition) return [];
    const { fact, remedy } = whyKeptByKernel(condition);
    return { code: 'nocluster', severity: 'error', message: `${unit} ${fact}`, remedy };
  });
}

// Units that start the cluster at boot without muster.

export interface AutostartUnit {
  readonly unit: string;
  /** The daemon that it pulls in, or itself. */
  readonly starts: string;
  /** How, from the unit down to the daemon: `backup.timer triggers backup.service, which pulls in corosync.service`. */
  readonly chain: readonly string[];
  /** The boot target that pulls it in although it is not enabled. `systemctl disable` does not change that. */
  readonly pulledInBy: string | undefined;
  /** muster is installed, but the unit was enabled in another way since, for example by a reinstalled package. */
  readonly isPastMuster: boolean;
}

/** How to keep a unit that muster disables because it pulls the cluster in. */
export function howToKeep(unit: string): string {
  if (!unit.endsWith('.service'))
    return `if you need it at boot, remove its dependency on the cluster and enable it again: systemctl edit --full ${typed(unit)}`;
  const place = unit === 'corosync-qdevice.service' ? 'between corosync and pacemaker' : 'after pacemaker';
  return `if you need it, add it to services: ${place}`;
}

/** Only muster may start these. corosync without pacemaker, or the reverse, is a danger to the peers. */
const clusterDaemons = ['corosync.service', 'pacemaker.service'];

/**
 * All units that systemd starts at boot and that pull in corosync, pacemaker or pacemaker_remote, and the services of
 * muster. pcsd is left out, because other nodes need it to reach this one while muster waits. They can be disabled in
 * this order. pacemaker comes last: as long as it is enabled, it pulls in corosync, and the node still starts whole.
 * Only units that systemd has loaded are found: see `loadEnabled`.
 */
export async function autostart(sight: Sight): Promise<AutostartUnit[]> {
  const { services } = sight.config;
  const remote = services.filter(({ unit }) => unit === pacemakerRemote).map(({ unit }) => unit);
  const pulling = await climb([...clusterDaemons, ...remote], sight);
  const own = services.filter(({ unit }) => unit !== 'pcsd.service').map(({ unit }) => itself(unit));
  const all = [...own.filter(({ unit }) => !pulling.has(unit)), ...pulling.values()];
  // The list of unit files does not name instances of templates, so each unit is asked.
  const started = await Promise.all(all.map(async one => atBoot(one, await sight.unit(one.unit), sight)));
  return started.flat().sort((a, b) => rank(a) - rank(b));
}

function itself(unit: string): AutostartUnit {
  return { unit, starts: unit, chain: [unit], pulledInBy: undefined, isPastMuster: false };
}

/**
 * Enabled outside of muster, or pulled in by a link under /usr/lib or a drop-in of the target, which systemd does not
 * count as enabled.
 */
async function atBoot(one: AutostartUnit, details: UnitFacts, { files }: Sight): Promise<AutostartUnit[]> {
  const { unitFileState, loadState, wantedBy, requiredBy, upheldBy, dropInPaths } = details;
  const pulledInBy = [...requiredBy, ...wantedBy, ...upheldBy].find(isReachedAtBoot);
  if (unitFileState === 'enabled') {
    const comesWithPacemaker = wantedBy.includes(pacemaker);
    const isByMuster = comesWithPacemaker || (await files.type(`${startsFolder}/${one.unit}`)) !== undefined;
    if (isByMuster && pulledInBy === undefined) return [];
    return [{ ...one, isPastMuster: dropInPaths.includes(dropInOf(one.unit)) }];
  }
  if (unitFileState === 'enabled-runtime' || loadState !== 'loaded') return [];
  return pulledInBy === undefined ? [] : [{ ...one, pulledInBy }];
}

function rank({ unit }: AutostartUnit): number {
  if (unit === 'corosync.service') return 0;
  return unit === 'pacemaker.service' ? 2 : 1;
}

/** Finds all units that pull the daemons in, level by level. */
async function climb(daemons: readonly string[], sight: Sight): Promise<ReadonlyMap<string, AutostartUnit>> {
  let level = daemons.map(itself);
  const found = new Map(level.map(one => [one.unit, one]));
  while (level.length > 0) {
    const above = await Promise.all(level.map(async from => pulledInBy(from, await sight.unit(from.unit))));
    level = above.flat().filter(next => {
      if (found.has(next.unit) || isOfTheBoot(next.unit) || belongsToTheDaemons(next.unit)) return false;
      found.set(next.unit, next);
      return true;
    });
  }
  return found;
}

function pulledInBy(from: AutostartUnit, details: UnitFacts): AutostartUnit[] {
  const { wantedBy, requiredBy, boundBy, upheldBy, triggeredBy } = details;
  return [...wantedBy, ...requiredBy, ...boundBy, ...upheldBy, ...triggeredBy].map(unit => ({
    unit,
    starts: from.starts,
    chain: [unit, ...from.chain],
    pulledInBy: undefined,
    isPastMuster: false,
  }));
}

/** Targets of systemd itself (systemd.special(7)). They want a unit because it is enabled. */
function isOfTheBoot(unit: string): boolean {
  return /^(multi-user|graphical|default|basic|sysinit|rescue|emergency|runlevel\d|timers|sockets|paths|network|network-online|remote-fs|local-fs|boot-complete|initrd|system-update)\.target$/.test(
    unit,
  );
}

function isReachedAtBoot(unit: string): boolean {
  return isOfTheBoot(unit) && !/^(rescue|emergency|initrd|system-update|runlevel\d)\.target$/.test(unit);
}

/** sbd must stay enabled. It starts and stops with corosync, and without it the node has no watchdog. */
function belongsToTheDaemons(unit: string): boolean {
  return unit === 'sbd.service' || unit === 'sbd_remote.service' || unit === 'muster.service';
}
