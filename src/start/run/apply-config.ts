/** Applies the prerequisites file to a run: at its beginning, and when the file is read again during the wait. */
import type { Config } from '../../config/config.ts';
import { findDeferredPrerequisites } from '../../config/deferred-prerequisites.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { describeConditionSpec } from '../../prerequisites/spec.ts';
import { wasRestartedBySystemd, type RunContext, type RunSettings } from '../context/run-context.ts';
import type { RunPlan } from '../events/run-event.ts';
import { isEqualAsJson, type PrerequisiteWatchlist } from '../wait/watchlist.ts';

/**
 * Returns which of the keys `services` and `stack` differ in a reloaded muster.yaml. A run cannot apply those, because
 * it read the services from systemd when it began.
 */
export function findUnreloadableChanges(before: Config, current: Config): string[] {
  return (['services', 'stack'] as const).filter(key => !isEqualAsJson(before[key], current[key]));
}

/**
 * Applies a reloaded muster.yaml to the waiting run, entirely or not at all, because half of an edit is never what the
 * administrator meant.
 */
export function applyReloadedConfig(context: RunContext, watchlist: PrerequisiteWatchlist, config: Config): void {
  const { config: before, emit, progress } = context;
  const keys = findUnreloadableChanges(before, config);
  if (keys.length > 0) {
    const reason = `${keys.join(' and ')} changed, which a run in progress cannot apply, so nothing of the file was applied; to apply it: systemctl restart muster`;
    emit({ type: 'config-kept', reason, problems: [] });
    return;
  }

  context.config = config;
  const old = new Map(before.prerequisites.map(prerequisite => [prerequisite.name, prerequisite]));
  const current = new Map(config.prerequisites.map(prerequisite => [prerequisite.name, prerequisite]));
  const added = [...current.keys()].filter(name => !old.has(name));
  const changed = [...current.keys()].filter(name => old.has(name) && !isEqualAsJson(old.get(name), current.get(name)));
  const removed = [...old.keys()].filter(name => !current.has(name));

  emit({ type: 'config-reloaded', ...buildRunPlan(config), added, changed, removed });
  for (const name of removed) {
    if (!progress.skippedPrerequisites.has(name))
      emit({ type: 'prerequisite-skipped', name, reason: 'no longer in the file' });
  }
  watchlist.replace(config.prerequisites);
}

export function buildRunPlan(config: Config): RunPlan {
  const ofLaterServices = findDeferredPrerequisites(config);
  const optional = config.services.filter(({ required }) => !required).map(({ unit }) => unit);
  const prerequisites = config.prerequisites.map(({ name, description, implicit, spec, required, timeout, after }) => {
    const requiredBy = ofLaterServices.get(name) ?? [];
    const isForOptional = requiredBy.length > 0 && requiredBy.every(unit => optional.includes(unit));
    return {
      name,
      kind: spec.kind,
      text: describeConditionSpec(spec),
      required,
      timeout,
      after,
      requiredBy,
      ...(isForOptional && { isForOptional }),
      ...(description && !implicit && { description }),
    };
  });
  return { sources: config.sources, deadline: config.deadline, prerequisites };
}

/**
 * The minimum deadline after systemd has restarted muster. On a busy node a check may outlast a short deadline, and the
 * node would then never start.
 */
const minDeadlineMs: Milliseconds = 600_000;

/**
 * If systemd has restarted muster, this drops the timeouts of the required prerequisites and raises a short
 * deadline. Those limits only keep the boot short, and it has continued by then.
 */
export function relaxTimeoutsAfterRestart(config: Config, run: RunSettings): Config {
  if (!wasRestartedBySystemd(run)) return config;
  const prerequisites = config.prerequisites.map(prerequisite =>
    prerequisite.required ? { ...prerequisite, timeout: undefined } : prerequisite,
  );
  return { ...config, deadline: Math.max(config.deadline, minDeadlineMs), prerequisites };
}
