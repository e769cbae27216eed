/**
 * Reads and writes the list of the units whose start jobs muster has taken off the queue, in their start order.
 * units/muster-fallback reads the same file. A line is `UNIT ROLE` or `UNIT ROLE late`.
 */
import { clusterDaemons } from '../cluster/units.ts';
import type { Ports } from '../ports.ts';
import { runFolder } from './units.ts';

const roles = ['own', 'needs', 'wants', 'follows'] as const;

/**
 * An `own` unit is a service of the file, which muster starts in its turn. A unit that `needs` a daemon cannot run
 * without it. One that `wants` would pull in a daemon or a later service. One that `follows` is only ordered after
 * them.
 */
export type Role = (typeof roles)[number];

export interface ParkedUnit {
  readonly unit: string;
  readonly role: Role;
  /**
   * True if the unit comes after a service that muster starts after pacemaker, so it has to wait for that start too.
   */
  readonly isLate: boolean;
}

type ListPorts = Pick<Ports, 'files' | 'systemd'>;

/** muster-unpark.service runs only while this file exists, so it delays no start that has nothing to bring back. */
const unparkMark = `${runFolder}/unpark`;

/**
 * Names the list after the invocation of sysinit.target. /run and the boot id outlive a soft-reboot, but sysinit.target
 * starts again.
 */
async function listPath({ systemd }: ListPorts): Promise<string> {
  return `${runFolder}/parked.${(await systemd.unit('sysinit.target')).invocationId}`;
}

export async function readParked(ports: ListPorts): Promise<ParkedUnit[]> {
  const text = await ports.files.read(await listPath(ports)).catch(() => undefined);
  return (text ?? '').split('\n').flatMap(line => {
    const [unit = '', word, late] = line.split(' ');
    const role = roles.find(known => known === word);
    return role ? [{ unit, role, isLate: late === 'late' }] : [];
  });
}

/** Writes the list. A full /run does not fail the run, which also remembers what it has parked. */
export async function writeParked(units: readonly ParkedUnit[], ports: ListPorts): Promise<void> {
  const { files } = ports;
  const path = await listPath(ports);
  const lines = units.map(({ unit, role, isLate }) => `${unit} ${role}${isLate ? ' late' : ''}\n`);
  const hasOthers = units.some(({ unit, role }) => role !== 'own' || !clusterDaemons.includes(unit));
  await Promise.allSettled([
    lines.length > 0 ? files.write(path, lines.join('')) : files.remove(path),
    hasOthers ? files.write(unparkMark, '') : files.remove(unparkMark),
  ]);
}
