/**
 * Reads and writes the list of the units that wait for the cluster. The script units/muster-fallback does so too. Each
 * line is `UNIT ROLE [late] [enabled] [watched] [queued]`, in start order.
 */
import { clusterDaemonUnits } from '../../../cluster/unit-names.ts';
import { logError } from '../../../lib/debug-log.ts';
import { musterRunFolder } from '../../../system/muster-units.ts';
import type { Ports } from '../../../system/ports.ts';
import { sysinitTarget } from '../../../system/systemd/earlier-boots.ts';

const roles = ['own', 'needs', 'wants', 'follows', 'beyond'] as const;

/**
 * How a unit relates to the cluster. `own` is a service that muster itself starts, and `needs` cannot run without a
 * cluster daemon. `wants` would pull in a daemon or a later service, and `follows` is only ordered after them. `beyond`
 * comes after a boot target, such as multi-user.target, or waits for a shared volume. muster never takes its job.
 */
export type ParkedUnitRole = (typeof roles)[number];

export interface ParkedUnit {
  readonly unit: string;
  readonly role: ParkedUnitRole;
  /**
   * True if the unit must wait not only for pacemaker, but also for a service of muster.yaml that starts after
   * pacemaker. A service of the file is late only if a daemon pulls it in.
   */
  readonly isLate: boolean;
  /** True if the unit was enabled when muster listed it. If it is disabled later, somebody wants it to stay down. */
  readonly wasEnabled?: boolean;
  /** True if the unit has a stop marker, so that a stop of it leaves a trace. */
  readonly isWatched?: boolean;
  /** True if the unit's job was left to systemd, so the unit may have run. Otherwise it is parked. */
  readonly wasQueued?: boolean;
}

/** True for the daemons and the services that they need. No stop marker keeps those down. */
export function isIndispensable({ role, isWatched }: ParkedUnit): boolean {
  return role === 'own' && !isWatched;
}

interface ListPorts {
  readonly files: Ports['files'];
  readonly systemd: Pick<Ports['systemd'], 'unit'>;
}

/**
 * This file exists while units wait whose start jobs muster has removed. muster-unpark.service, which starts those
 * units, runs only if the file exists, so it delays no other start of the cluster.
 */
const unparkFlagPath = `${musterRunFolder}/unpark`;

/** No process of muster outlives a soft-reboot, so each connection asks for the id once. */
const bootIds = new WeakMap<ListPorts['systemd'], string>();

/**
 * Returns the path of a file in /run/muster that holds for this boot only. It ends in the invocation id of
 * sysinit.target, because a soft-reboot keeps /run and the boot id.
 */
export async function resolvePerBootPath(name: string, { systemd }: ListPorts): Promise<string> {
  const id = bootIds.get(systemd) ?? (await systemd.unit(sysinitTarget)).invocationId;
  if (id !== '') bootIds.set(systemd, id);
  return `${musterRunFolder}/${name}.${id}`;
}

export function readParkedUnits(ports: ListPorts): Promise<ParkedUnit[]> {
  return readList('parked', ports);
}

/** A daemon is not on the list if an enabled unit, such as booth-arbitrator, has taken its job from the boot. */
export async function readParkedDaemons(ports: ListPorts): Promise<string[]> {
  const parked = await readParkedUnits(ports);
  return parked.map(({ unit }) => unit).filter(unit => clusterDaemonUnits.includes(unit));
}

/** Returns all units that have waited in this boot. This list outlasts the start of the cluster, for `muster status`. */
export function readUnitsThatWaited(ports: ListPorts): Promise<ParkedUnit[]> {
  return readList('waited', ports);
}

export async function recordUnitsThatWaited(units: readonly ParkedUnit[], ports: ListPorts): Promise<void> {
  await writeList('waited', mergeParkedLists(units, await readUnitsThatWaited(ports)), ports);
}

/** This list exists from just before muster's own stop of the stack until muster has parked what went down with it. */
export function readRollbackList(ports: ListPorts): Promise<ParkedUnit[]> {
  return readList('rollback', ports);
}

export function writeRollbackList(units: readonly ParkedUnit[], ports: ListPorts): Promise<void> {
  return writeList('rollback', units, ports);
}

async function writeList(name: string, units: readonly ParkedUnit[], ports: ListPorts): Promise<void> {
  const path = await resolvePerBootPath(name, ports);
  if (units.length === 0) await ports.files.remove(path).catch(logError);
  else await ports.files.write(path, units.map(formatEntry).join('')).catch(logError);
}

async function readList(name: string, ports: ListPorts): Promise<ParkedUnit[]> {
  const text = await ports.files.read(await resolvePerBootPath(name, ports)).catch(logError);
  return (text ?? '').split('\n').flatMap(line => parseEntry(line) ?? []);
}

function parseEntry(line: string): ParkedUnit | undefined {
  const [unit = '', roleName, ...flags] = line.split(' ');
  const role = roles.find(known => known === roleName);
  if (role === undefined) return undefined;
  return {
    unit,
    role,
    isLate: flags.includes('late'),
    wasEnabled: flags.includes('enabled'),
    isWatched: flags.includes('watched'),
    wasQueued: flags.includes('queued'),
  };
}

function formatEntry({ unit, role, isLate, wasEnabled, isWatched, wasQueued }: ParkedUnit): string {
  const flags = Object.entries({ late: isLate, enabled: wasEnabled, watched: isWatched, queued: wasQueued });
  const setFlags = flags.filter(([, isSet]) => isSet).map(([flag]) => flag);
  return `${[unit, role, ...setFlags].join(' ')}\n`;
}

/**
 * Saves the list while systemd still has the jobs. It ignores write errors, because the run also has the list in
 * memory.
 */
export function writeParkedList(units: readonly ParkedUnit[], ports: ListPorts): Promise<void> {
  return writeList('parked', units, ports);
}

/** Saves the list, and has muster-unpark.service request its units at the next start of the cluster. */
export async function writeParkedListAndUnparkFlag(units: readonly ParkedUnit[], ports: ListPorts): Promise<void> {
  const { files } = ports;
  await writeParkedList(units, ports);
  const hasOnlyDaemons = units.every(({ unit, role }) => role === 'own' && clusterDaemonUnits.includes(unit));
  if (hasOnlyDaemons) await files.remove(unparkFlagPath).catch(logError);
  else await files.write(unparkFlagPath, '').catch(logError);
}

/** Returns the units of `first`, and then those of `second` that `first` lacks. */
export function mergeParkedLists(first: readonly ParkedUnit[], second: readonly ParkedUnit[]): ParkedUnit[] {
  const known = new Set(first.map(({ unit }) => unit));
  return [...first, ...second.filter(({ unit }) => !known.has(unit))];
}

/** Returns the list in its order, with the `changed` entries in the place of the old ones. */
export function replaceParkedEntries(list: readonly ParkedUnit[], changed: readonly ParkedUnit[]): ParkedUnit[] {
  return list.map(entry => changed.find(({ unit }) => unit === entry.unit) ?? entry);
}
