/** The units that the file names: whether they can start, their order at boot and at shutdown, and what starts them. */
import { readCib } from '../cluster/cib.ts';
import { dropInOf, isClusterDisabled, startsFolder } from '../cluster/enabled.ts';
import {
  corosync,
  managerOf,
  pacemaker,
  pacemakerRemote,
  stopOrderTarget,
  writtenStopOrder,
} from '../cluster/units.ts';
import { behindTheGate, prerequisiteUnits, unitsUnderTheCluster } from '../config/plan.ts';
import type { Finding } from '../messages/findings.ts';
import type { UnitFacts, UnitState } from '../systemd/systemd.ts';
import { isUnitName, typed } from '../systemd/unit-name.ts';
import { unmetKernelCondition, whyKeptByKernel, whyNotLoaded } from '../systemd/why.ts';
import { clusterProvides } from './cluster-provides.ts';
import {
  collect,
  factsOfThoseDown,
  startersOf,
  stopsAfter,
  walk,
  waysFrom,
  type NodeFacts,
  type Ways,
} from './node-facts.ts';

/** Services and prerequisites that systemd cannot start, and prerequisites that nothing starts. */
export async function checkUnits(node: NodeFacts): Promise<Finding[]> {
  const behind = behindTheGate(node.config);
  const prerequisites = prerequisiteUnits(node.config);
  const names = prerequisites.map(({ unit }) => unit);
  const [services, down] = await Promise.all([checkServiceUnits(node), factsOfThoseDown(names, node)]);
  const later = down.size > 0 ? await startedLater(node) : [];
  const found = prerequisites.flatMap(({ prerequisite: { name, required }, unit, alternative, ...wanted }) => {
    const facts = down.get(unit);
    // A unit that must not run may be masked or missing.
    if (facts === undefined || wanted.state === 'inactive') return [];
    const role = `${alternative ? 'an alternative of ' : ''}the prerequisite ${name}`;
    const needed = required && !alternative;
    const load = notLoaded(facts, role, needed);
    // A mount needs no unit file. systemd creates the unit when something is mounted.
    if (wanted.kind === 'mount') return facts.loadState === 'not-found' ? [] : load;
    // The cluster starts its resources, and may start a unit that only services after pacemaker require.
    const isStarted = wanted.started || behind.has(name) || later.includes(unit);
    return load.length > 0 || isStarted ? load : nothingStarts(facts, role, needed);
  });
  return [...services, ...found];
}

/** A wait for one of these is `circular`. That check also reports a CIB that cannot be read. */
async function startedLater({ files }: NodeFacts): Promise<string[]> {
  return clusterProvides(await readCib(files).catch(() => undefined)).flatMap(({ units }) => units);
}

export function checkServiceUnits(node: NodeFacts): Promise<Finding[]> {
  return collect(node.config.services, async one => notLoaded(await node.unit(one.unit), 'a service', one.required));
}

function notLoaded(facts: UnitFacts, role: string, needed: boolean): Finding[] {
  const why = whyNotLoaded(facts.name, facts);
  const severity = needed ? 'error' : 'warning';
  return why ? [{ code: why.code, severity, message: `${facts.name}, ${role}, ${why.fact}`, remedy: why.remedy }] : [];
}

/** D-Bus or udev may still start a static unit, so this is at most a warning. */
function nothingStarts(facts: UnitFacts, role: string, needed: boolean): Finding[] {
  const { name, activeState, job, unitFileState } = facts;
  // Devices and scopes appear without a starter.
  const comesByItself = /\.(device|scope|swap|slice)$/.test(name);
  if (startersOf(facts).length > 0 || activeState !== 'inactive' || job || comesByItself) return [];
  const message = `${name}, ${role}, is not running, and no other unit starts it, so it may be missing at boot`;
  const remedy =
    unitFileState === 'disabled'
      ? `start it at boot: systemctl enable ${typed(name)}`
      : `find out what should start it: systemctl list-dependencies --reverse ${typed(name)}`;
  return [{ code: 'nothing-starts', severity: needed ? 'warning' : 'note', message, remedy }];
}

/** At boot, these have a job until the first run of muster ends. */
const waitForMuster = ['muster.service', 'multi-user.target'];

/**
 * Prerequisites that wait for a service of muster, or for a unit that systemd starts only after muster. A unit that is
 * only ordered after a service is fine: it waits only while both have a job, and that service has none yet.
 */
export async function checkDeadlock(node: NodeFacts): Promise<Finding[]> {
  const prerequisites = prerequisiteUnits(node.config).filter(({ state }) => state !== 'inactive');
  const behind = behindTheGate(node.config);
  const { services } = node;
  const units = prerequisites.map(({ unit }) => unit);
  const ways = await waysFrom(waitForMuster, units, node);
  return prerequisites.flatMap(({ prerequisite: { name, required }, unit, alternative }): Finding[] => {
    // The run continues without it, through an alternative or after its timeout.
    const severity = alternative || !required ? 'warning' : 'error';
    // A prerequisite of later services may start with the services before them.
    const [first = ''] = behind.get(name) ?? services;
    if (services.slice(0, services.indexOf(first)).includes(unit)) return [];
    if (services.includes(unit)) {
      const after = behind.has(name) ? `${first}, and ${first} requires ${name}` : 'all prerequisites';
      const needsItself = behind.has(name) && first === unit;
      const why = needsItself ? `and ${unit} requires ${name}` : `which muster starts only after ${after}`;
      const message = `prerequisite ${name} waits for ${unit}, ${why}`;
      const remedy = `remove ${name} from the prerequisites, or ${unit} from the services`;
      return [{ code: 'deadlock', prerequisite: name, message, remedy, severity }];
    }
    const way = waitForMuster.includes(unit) ? ['muster.service', unit] : ways.get(unit);
    if (!way) return [];
    const through = way.length > 2 ? ` (through ${way.slice(1, -1).join(', ')})` : '';
    const message = `prerequisite ${name} waits for ${unit}, which systemd starts at boot only after ${way[0] ?? ''}${through}. muster and ${unit} would wait for each other`;
    const remedy = ['cloud-final.service', 'cloud-init.target'].includes(unit)
      ? 'wait for cloud-config.service instead, the last stage of cloud-init before multi-user.target'
      : `${removeOrder(way)}; or remove ${name} from the prerequisites`;
    return [{ code: 'deadlock', prerequisite: name, message, remedy, severity }];
  });
}

/** A drop-in can only add to After=, so the whole unit has to be edited. */
function removeOrder(way: readonly string[]): string {
  const [first, last] = [way[0] ?? '', way.at(-1) ?? ''];
  return way.length > 2
    ? `change the start order so that ${last} does not come after ${first}`
    : `remove After=${first} from ${last}: systemctl edit --full ${typed(last)}`;
}

/** The agent nfsserver stops these through systemd, too. */
const nfsHelpers = ['nfs-mountd', 'nfs-idmapd', 'nfsdcld', 'rpc-statd', 'rpc-gssd'].map(name => `${name}.service`);

/** Storage and network units that systemd could stop while pacemaker still stops its resources. */
export async function checkStopOrder(node: NodeFacts): Promise<Finding[]> {
  const units = unitsUnderTheCluster(node.config);
  const manager = node.services.find(unit => unit === pacemaker || unit === pacemakerRemote);
  if (units.length === 0 || manager === undefined) return [];
  const safe = await stopsAfter(manager, units, node);
  const exposed = units.filter(unit => !safe.has(unit));
  if (exposed.length === 0) return [];
  const ordered = await unitsToStopLater(node);
  const states = await node.states(exposed.filter(unit => ordered.includes(unit)));
  return [...states.values()].filter(canRun).map(({ name: unit }) => ({
    code: 'stop-order',
    severity: 'warning',
    message: `at shutdown, systemd may stop ${unit} while ${manager.replace('.service', '')} still needs it. A resource that then fails to stop gets this node fenced`,
    remedy: 'make systemd stop it after the cluster: muster plan --fix',
  }));
}

/** Units of `stopAfterPacemaker` for which the setting has no effect. */
export async function checkStopAfterPacemaker(node: NodeFacts): Promise<Finding[]> {
  const units = node.config.stopAfterPacemaker;
  const [ways, ...facts] = await Promise.all([afterTheCluster(units, node), ...units.map(node.unit)]);
  const role = 'which is in stopAfterPacemaker';
  return facts.flatMap((unit): Finding[] => {
    const load = canRun(unit) ? [] : notLoaded(unit, role, false);
    const way = ways.get(unit.name);
    if (load.length > 0 || way === undefined) return load;
    const [fact, remedy] =
      way.length > 1
        ? [`starts only after ${way[0] ?? ''}`, `${removeOrder(way)}; then: muster plan --fix`]
        : ['is a service or a resource of the cluster', 'remove it from stopAfterPacemaker'];
    const message = `${unit.name}, ${role}, ${fact}, so systemd cannot stop it after pacemaker`;
    return [{ code: 'stop-order', severity: 'warning', message, remedy }];
  });
}

/** Units that can be ordered before pacemaker. */
export async function unitsToStopLater(node: NodeFacts): Promise<string[]> {
  const units = unitsUnderTheCluster(node.config);
  const later = await afterTheCluster(units, node);
  return units.filter(unit => !later.has(unit));
}

/** Units that muster has ordered earlier, and that have become resources or have got another order since. */
export async function checkWrittenOrder(node: NodeFacts): Promise<Finding[]> {
  const wrong = await afterTheCluster(await writtenStopOrder(node.files), node);
  return [...wrong.keys()].map(unit => ({
    code: 'stop-order',
    severity: 'warning',
    message: `${unit} is in muster's stop order, but starts only with the cluster or after it. At shutdown or at boot, it and pacemaker would wait for each other`,
    remedy: 'write the stop order again: muster plan --fix',
  }));
}

/**
 * Ordered before pacemaker, these would make a cycle or wait for muster. pacemaker stops its resources through
 * systemd, so the stop of a resource would wait for that of pacemaker, fail, and get the node fenced.
 */
async function afterTheCluster(units: readonly string[], node: NodeFacts): Promise<Ways> {
  const resources = units.length === 0 ? [] : (await startedLater(node)).filter(isUnitName);
  const withNfs = resources.includes('nfs-server.service') ? nfsHelpers : [];
  return waysFrom([...waitForMuster, ...node.services, ...resources, ...withNfs, stopOrderTarget], units, node);
}

/** Another check reports the other units. A mount can exist without a unit file. */
function canRun({ name, loadState }: UnitState): boolean {
  return loadState === 'loaded' || (loadState === 'not-found' && name.endsWith('.mount'));
}

// What starts the cluster at boot, and what keeps it from starting.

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
export async function autostart(node: NodeFacts): Promise<AutostartUnit[]> {
  // Only muster may start these. corosync without pacemaker, or the reverse, is a danger to the peers.
  const daemons = [corosync, pacemaker, ...node.services.filter(unit => unit === pacemakerRemote)];
  const counts = (unit: string) => ![reachedAtBoot, notReachedAtBoot, staysEnabled].some(names => names.test(unit));
  const above = async (unit: string) => startersOf(await node.unit(unit)).filter(counts);
  const ways = await walk(daemons, level => Promise.all(level.map(above)));
  const own = node.services.filter(unit => unit !== 'pcsd.service' && !ways.has(unit));
  // The list of unit files does not name instances of templates, so each unit is asked.
  const started = await collect([...own, ...ways.keys()], unit => atBoot(unit, ways.get(unit) ?? [unit], node));
  const rank = ({ unit }: AutostartUnit) => Number(unit === pacemaker) - Number(unit === corosync);
  return started.sort((a, b) => rank(a) - rank(b));
}

async function atBoot(unit: string, way: readonly string[], node: NodeFacts): Promise<AutostartUnit[]> {
  const { unitFileState, loadState, wantedBy, requiredBy, upheldBy, dropInPaths } = await node.unit(unit);
  const one = { unit, starts: way[0] ?? unit, chain: way.toReversed() };
  const pulledInBy = [...requiredBy, ...wantedBy, ...upheldBy].find(other => reachedAtBoot.test(other));
  if (unitFileState === 'enabled') {
    const isByMuster = wantedBy.includes(pacemaker) || (await node.files.type(`${startsFolder}/${unit}`));
    return isByMuster && !pulledInBy ? [] : [{ ...one, isPastMuster: dropInPaths.includes(dropInOf(unit)) }];
  }
  // A link under /usr/lib or a drop-in of the target starts a unit that systemd does not count as enabled.
  return pulledInBy && loadState === 'loaded' && unitFileState !== 'enabled-runtime' ? [{ ...one, pulledInBy }] : [];
}

/** Reports units that start the cluster without muster. If there are none, checks that muster starts it. */
export async function checkAutostart(node: NodeFacts): Promise<Finding[]> {
  const found = await autostart(node);
  if (found.length === 0) return await whyNobodyStarts(node);
  // Before `muster install` it is how the node is meant to start.
  const severity = (await node.unit('muster.service')).unitFileState === 'enabled' ? 'error' : 'warning';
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

async function whyNobodyStarts(node: NodeFacts): Promise<Finding[]> {
  const { unitFileState, loadState, loadError } = await node.unit('muster.service');
  if (unitFileState !== 'enabled') {
    const isInstalled = loadState !== 'not-found';
    // An administrator has enabled the cluster and expects it to start.
    const isWanted = (await node.files.type(`${startsFolder}/${managerOf(node.config)}`)) !== undefined;
    const message = `muster.service is ${isInstalled ? 'not enabled' : 'not installed'}, so nothing starts the cluster at boot${isWanted ? ', although its daemons are enabled' : ''}`;
    const remedy = `to start it at boot: ${isWanted && isInstalled ? 'systemctl enable muster' : 'muster install'}`;
    return [{ code: 'not-at-boot', severity: isWanted ? 'error' : 'note', message, remedy }];
  }
  if (loadState !== 'loaded') {
    const message = `systemd cannot load muster.service (${loadError || loadState}), so nothing starts the cluster at boot`;
    const remedy = 'find and correct the setting, which may be in a drop-in: systemctl cat muster.service';
    return [{ code: 'not-at-boot', severity: 'error', message, remedy }];
  }
  if (!(await isClusterDisabled(node.config, node.files))) return [];
  const message = 'the cluster is disabled on this node, so nothing starts it at boot';
  const remedy = 'to start it at boot: systemctl enable pacemaker corosync';
  return [{ code: 'not-at-boot', severity: 'note', message, remedy }];
}

/** Finds units that systemd starts at boot and that stop a service by `Conflicts=`. */
export function checkConflicts(node: NodeFacts): Promise<Finding[]> {
  return collect(node.services, async service =>
    collect((await node.unit(service)).conflictedBy, async other => {
      const { name: unit, unitFileState, conditionAt, conditionResult } = await node.unit(other);
      // A unit whose condition was not met at this boot has nothing to do on this node.
      if (unitFileState !== 'enabled' || (conditionAt !== 0 && !conditionResult)) return [];
      const message = `${unit} is enabled, but it conflicts with ${service}. systemd runs only one of them, and the start of one stops the other`;
      const remedy = `disable it: systemctl disable --now ${typed(unit)}`;
      return [{ code: 'conflict', severity: 'warning', message, remedy }];
    }),
  );
}

/** `nocluster` on the kernel command line: a boot in which this node is not to join. */
export function checkKernelCommandLine(node: NodeFacts): Promise<Finding[]> {
  return collect(node.services, async unit => {
    const condition = await unmetKernelCondition(await node.unit(unit), node.files);
    const why = condition && whyKeptByKernel(condition);
    return why ? [{ code: 'nocluster', severity: 'error', message: `${unit} ${why.fact}`, remedy: why.remedy }] : [];
  });
}
