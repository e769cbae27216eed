/**
 * Reads and writes the list of parked units: those whose start jobs muster has removed from systemd's queue, to request
 * them later. The script units/muster-fallback reads it too. Each line is `UNIT ROLE` or `UNIT ROLE late`, in start
 * order.
 */
import { clusterDaemons } from '../cluster/units.ts';
import type { Ports } from '../ports.ts';
import { runFolder } from './units.ts';

const roles = ['own', 'needs', 'wants', 'follows'] as const;

/**
 * How a unit whose start muster has postponed relates to the cluster. `own` is a service that muster itself starts, and
 * `needs` cannot run without a cluster daemon. `wants` would pull in a daemon or a later service, and `follows` is only
 * ordered after them.
 */
export type Role = (typeof roles)[number];

export interface ParkedUnit {
  readonly unit: string;
  readonly role: Role;
  /**
   * True if the unit must wait not only for pacemaker, but also for a service of muster.yaml that starts after
   * pacemaker.
   */
  readonly isLate: boolean;
}

type ListPorts = Pick<Ports, 'files' | 'systemd'>;

/**
 * This file exists while units wait whose start jobs muster has removed. muster-unpark.service, which starts those
 * units, runs only if the file exists, so it delays no other start of the cluster.
 */
const unparkMark = `${runFolder}/unpark`;

/**
 * Returns the path of the list of postponed units. It contains the invocation id of sysinit.target, so that a
 * soft-reboot, which keeps /run and the boot id, gets a new list.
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

/**
 * Saves the list of postponed units under /run. It ignores write errors such as a full /run, because the run also has
 * the list in memory.
 */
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
