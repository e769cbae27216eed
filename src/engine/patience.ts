/**
 * Later attempts of a boot do not delay anything else. While no cluster service was requested, they also wait for broken prerequisites, because an
 * administrator may repair them. Only the deadline ends such an attempt.
 */
import type { Config } from '../config/config.ts';
import { behindTheGate } from '../config/plan.ts';
import type { Condition, Observation } from '../kinds/condition.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { Patience, RunContext } from './context.ts';
import type { Ending } from './ending.ts';
import type { Trigger } from './event.ts';

export function patienceOf(trigger: Trigger, isLater: boolean, dryRun: boolean): Patience {
  const beginsAgain = trigger === 'boot' && !dryRun;
  return { beginsAgain, isLater: beginsAgain && isLater };
}

/** True if systemd starts the run again: always after a deadline, and also if an administrator may repair the cause. */
export function goesOn({ patience }: RunContext, { outcome, mayGoOn = false }: Ending): boolean {
  return patience.beginsAgain && (outcome === 'late' || mayGoOn);
}

/** False after any start of a service, because an administrator then has to find out why the cluster is down. */
export function isUntouched({ done }: RunContext): boolean {
  return done.attempts.size === 0;
}

/** A check may take longer than a short deadline, for example on a busy node. Without this minimum, the node would never start. */
const leastDeadline: Milliseconds = 600_000;

/** Removes limits that only keep the boot short: timeouts of required prerequisites, and a very short deadline. */
export function withoutHaste(config: Config, { isLater }: Patience): Config {
  if (!isLater) return config;
  const behind = behindTheGate(config);
  const prerequisites = config.prerequisites.map(each =>
    each.required && !behind.has(each.name) ? { ...each, timeout: undefined } : each,
  );
  return { ...config, deadline: Math.max(config.deadline, leastDeadline), prerequisites };
}

/** Treats a broken prerequisite as unmet while it may still be repaired. */
export function untilMended(condition: Condition, context: RunContext): Condition {
  if (!context.patience.isLater) return condition;
  const soften = (seen: Observation): Observation =>
    seen.status === 'broken' && isUntouched(context) ? { ...seen, status: 'unmet' } : seen;
  return {
    ...condition,
    look: async signal => soften(await condition.look(signal)),
    watch: (tell, signal) => condition.watch((seen, lookedAt) => tell(soften(seen), lookedAt), signal),
  };
}
