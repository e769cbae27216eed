/**
 * muster makes no start or login for what a resource runs on one node at a time. It does not wait for that either,
 * because the node would then stay down where an enabled one comes up.
 */
import { readCib, type CibResource } from '../../cluster/pacemaker/cib.ts';
import { findExclusiveResource } from '../../cluster/pacemaker/resource-units.ts';
import { timedOut, withTimeout } from '../../lib/async.ts';
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import type { Ports } from '../../system/ports.ts';
import type { UnitFacts } from '../../system/systemd/systemd.ts';
import { met, type Observation } from '../condition.ts';

const cibTimeoutMs: Milliseconds = 10_000;

/** Returns none if the CIB is unreadable or hangs. It may be on a mount that needs this very prerequisite. */
export async function readResourcesInTime(
  { files, clock }: Pick<Ports, 'files' | 'clock'>,
  signal: AbortSignal,
): Promise<readonly CibResource[]> {
  const cib = await withTimeout(readCib(files).catch(logError), cibTimeoutMs, clock, signal);
  return cib === timedOut ? [] : (cib?.resources ?? []);
}

export async function findResourceOfUnit(
  unit: UnitFacts,
  ports: Pick<Ports, 'files' | 'clock' | 'systemd'>,
  signal: AbortSignal,
): Promise<CibResource | undefined> {
  return findExclusiveResource(unit, await readResourcesInTime(ports, signal), units => ports.systemd.list(units));
}

export function leaveToResource(subject: string, { id }: CibResource): Observation {
  const reason = `muster leaves ${subject} to the cluster resource ${id}, which may run on another node`;
  return met(reason, 'remove it from the prerequisites');
}
