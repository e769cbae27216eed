/**
 * The cluster starts without an optional service, so a job that delays only such services must not keep it down. A service
 * with `evenIfHeld` counts as optional here.
 */
import { clusterDaemonUnits, qdevice } from '../../cluster/unit-names.ts';
import type { Service } from '../../config/config.ts';
import { blocksNextServices } from '../../config/essential-services.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { formatShortList } from '../../lib/text/phrasing.ts';
import type { UnitFacts } from '../../system/systemd/systemd.ts';
import { emitWarning, type RunContext } from '../context/run-context.ts';

/**
 * muster lets a start job stay in systemd's queue at least this long, however short the deadline is. The job may wait
 * for a dependency, as pcsd does for pcsd-ruby.
 */
const minQueueTimeMs: Milliseconds = 30_000;

/** Returns those of the `busy` units that only optional services of the `stack` are ordered after. */
export function listJobsOfOptionalServices(
  context: RunContext,
  busy: readonly string[],
  stack: readonly UnitFacts[],
): string[] {
  const optional = context.config.services.filter(service => !blocksNextServices(service)).map(({ unit }) => unit);
  const needed = new Set(stack.filter(({ name }) => !optional.includes(name) || clusterDaemonUnits.includes(name)));
  for (const { after } of needed)
    for (const earlier of stack.filter(({ id }) => after.includes(id))) needed.add(earlier);
  const delaysOnlyOptional = (unit: string): boolean => {
    const delayed = stack.filter(({ after }) => after.includes(unit));
    return delayed.length > 0 && !delayed.some(service => needed.has(service));
  };
  return busy.filter(delaysOnlyOptional);
}

/** Returns how long the jobs of these units may delay the cluster. Only a `startTimeout` of each delayed service limits that. */
export function getOptionalJobsLimit(context: RunContext, busy: readonly string[]): Milliseconds {
  const isDelayed = ({ unit }: Service): boolean =>
    context.progress.unitFacts.get(unit)?.after.some(earlier => busy.includes(earlier)) === true;
  const delayed = context.config.services.filter(service => !blocksNextServices(service) && isDelayed(service));
  return Math.max(minQueueTimeMs, ...delayed.map(({ startTimeout = Infinity }) => startTimeout));
}

export function giveUpOptionalJobs(context: RunContext, units: readonly string[]): void {
  for (const unit of units) context.progress.givenUpJobs.add(unit);
  const message = `a service that the cluster can do without still waits for ${formatShortList(units)}, so the cluster may start first`;
  emitWarning(context, 'job-given-up', message, 'see what it waits for: systemctl list-jobs --before');
}

/** Returns how long the start jobs of a service may wait in systemd's queue, in all its attempts together. */
export function getQueueTime({ config, progress, unitStates }: RunContext, service: Service): Milliseconds {
  const { unit, startTimeout } = service;
  const longest = Math.max(config.deadline, minQueueTimeMs);
  if (blocksNextServices(service)) return longest;

  const givenUp = [...progress.givenUpJobs].filter(earlier => unitStates.get(earlier)?.job !== undefined);
  if (progress.unitFacts.get(unit)?.after.some(earlier => givenUp.includes(earlier))) return 0;
  // The services after an optional corosync-qdevice must not wait long for a tunnel to its server.
  if (unit === qdevice || progress.givenUpJobs.size > 0) return minQueueTimeMs;
  return startTimeout === undefined ? longest : Math.max(startTimeout, minQueueTimeMs);
}
