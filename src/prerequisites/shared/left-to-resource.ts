/**
 * muster makes no start or login for what a resource runs on one node at a time. The cluster does not wait for that
 * either, because the node would then stay down where an enabled one comes up.
 */
import { readCib, type CibResource } from '../../cluster/pacemaker/cib.ts';
import { findExclusiveResource } from '../../cluster/pacemaker/resource-units.ts';
import { timedOut, withTimeout } from '../../lib/async.ts';
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import type { Ports } from '../../system/ports.ts';
import { isAutoRestartPending, listActivatingSockets, type UnitFacts } from '../../system/systemd/systemd.ts';
import { createCachedUnitReader } from '../../system/systemd/unit-graph.ts';
import { met, unmet, type ConditionOptions, type Observation } from '../condition.ts';
import type { UnitConditionRules } from './unit/unit-condition.ts';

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
  const { systemd } = ports;
  const resources = await readResourcesInTime(ports, signal);
  return findExclusiveResource(unit, resources, createCachedUnitReader(systemd), units => systemd.list(units));
}

/** A service after pacemaker keeps waiting, because the resource may yet start on this node. */
export function leaveToResource(subject: string, { id }: CibResource, { isDeferred }: ConditionOptions): Observation {
  const reason = `muster leaves ${subject} to the cluster resource ${id}, which may run on another node`;
  return isDeferred?.() ? unmet(reason) : met(reason, 'remove it from the prerequisites');
}

/** Extends the rules of a unit that muster would start, because it has `start: true` or a socket. */
export function withResourceRules(
  rules: UnitConditionRules,
  hasStart: boolean,
  ports: Ports,
  options: ConditionOptions,
): UnitConditionRules {
  return {
    byState(state, history) {
      // A mount no longer exists once its line of /etc/fstab has become a resource.
      if (hasStart && state.loadState !== 'loaded') return undefined;
      return rules.byState(state, history);
    },
    async byDetails(details, context) {
      const observation = await (rules.byState(details, context) ?? rules.byDetails(details, context));
      const wouldStart = hasStart || listActivatingSockets(details).length > 0;
      if (!wouldStart || observation.status === 'met' || isAutoRestartPending(details)) return observation;
      const resource = await findResourceOfUnit(details, ports, context.signal);
      return resource ? leaveToResource(details.name, resource, options) : observation;
    },
  };
}
