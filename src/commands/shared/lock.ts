/**
 * The lock that lets only one of `muster up`, `muster down`, `muster release` and muster.service change the node at a
 * time.
 */
import * as z from 'zod/mini';
import { clusterDaemonUnits } from '../../cluster/unit-names.ts';
import { createAbortScope, timedOut, withTimeout } from '../../lib/async.ts';
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { formatTimestamp } from '../../lib/iso-time.ts';
import { UserError } from '../../lib/messages/catalogue.ts';
import { getErrorMessage } from '../../lib/text/phrasing.ts';
import { replaceControlCharacters } from '../../lib/text/terminal-text.ts';
import { parseJsonOrUndefined } from '../../report/json-report.ts';
import { runHeartbeatLoop } from '../../start/gate/heartbeat.ts';
import { cancelMusterStartJob } from '../../start/gate/parking/park-jobs.ts';
import { removeStopNote, writeStopNote } from '../../start/gate/stops/stop-notes.ts';
import type { HeartbeatStatus } from '../../system/heartbeat-file.ts';
import { gateUnit, musterServiceUnit } from '../../system/muster-units.ts';
import type { Ports } from '../../system/ports.ts';
import { isInactive, isInactiveWithoutJob, type UnitState } from '../../system/systemd/systemd.ts';
import type { CommandContext } from './command-context.ts';
import type { HostSystemAccess, LockResult } from './process.ts';
import { disableCtrlZ } from './suspend.ts';
import { answerHeartbeatRequests, readProcessStart, TypedRunWatch } from './typed-run-heartbeat.ts';

export type LockContext = Pick<
  CommandContext,
  'system' | 'host' | 'bus' | 'runtime' | 'notice' | 'withPorts' | 'console'
>;

const holderSchema = z.object({
  pid: z.number(),
  trigger: z.string(),
  since: z.string(),
  verb: z.optional(z.string()),
  processStart: z.optional(z.number()),
  heartbeats: z.optional(z.number()),
});

/** The lock that lets this process change the node. `waited` is true if it first had to wait for another muster process. */
type HeldLock = Extract<LockResult, { acquired: true }> & { readonly waited?: boolean };
type Verb = 'up' | 'down' | 'release';

/**
 * Takes the lock that lets only one muster process change the node. If muster.service holds it but only waits for
 * prerequisites, this command takes over. muster.service resumes afterwards, except after `muster down`. With
 * `evenIfStarted`, it also takes over from a run that has started the cluster.
 */
export async function acquireRunLock(
  context: LockContext,
  verb: Verb,
  { evenIfStarted = false } = {},
): Promise<HeldLock> {
  const lock = await tryRunLock(context, verb);
  if (lock.acquired) return lock;

  const { holder, trigger } = parseHolder(lock.holder);
  const isOfBoot = trigger === 'boot' && context.bus === 'system';
  const own = isOfBoot ? await context.withPorts(ports => takeOver(context, ports, verb, evenIfStarted)) : undefined;
  if (!own?.acquired) throw new UserError('run-in-progress', { holder });

  if (verb === 'down') context.notice('boot-run-ended');
  else context.notice('boot-run-put-off', { holder });
  return own;
}

/**
 * Takes the lock from a waiting muster.service by stopping that unit, and starts it again except for `muster down`.
 * Unlike a failure, a stop triggers no alert hooks.
 */
async function takeOver(
  context: LockContext,
  ports: Ports,
  verb: Verb,
  evenIfStarted: boolean,
): Promise<LockResult | undefined> {
  const [gate, ...daemons] = await ports.systemd.list([gateUnit, ...clusterDaemonUnits]);
  // The boot queues start jobs for the cluster daemons, which wait behind muster-gate.service. Such a job does not mean
  // that muster has started a daemon, so this command may still take over.
  const hasStartedNothing = daemons.every(gate?.job ? isInactive : isInactiveWithoutJob);
  if (!hasStartedNothing && !evenIfStarted) return undefined;
  if (!(await isMusterServiceStarting(ports))) return undefined;
  if (verb === 'down') return (await stopMusterServiceIfStarting(ports)) ? tryRunLock(context, verb) : undefined;

  // With this note, the fallback starts muster.service again if this process ends before it has done so.
  await writeStopNote('takeover', context.system.identity().pid, ports.files);
  const allowSuspend = disableCtrlZ(context, 'muster.service has stopped');
  if (!(await stopMusterServiceIfStarting(ports).finally(allowSuspend))) return undefined;
  try {
    return await tryRunLock(context, verb);
  } finally {
    // Start muster.service again, because it was stopped only to free muster's lock. That is safe even if another
    // process got the lock, because the service waits for it.
    await ports.systemd.start(musterServiceUnit);
    await removeStopNote('takeover', ports.files);
  }
}

/**
 * How long muster.service waits before it tries again to take muster's lock. The pause is long, because each try
 * starts a `flock` process.
 */
const retryIntervalMs: Milliseconds = 5000;
/** How often a boot tries again if locking itself fails, for example without memory for a new process. */
const maxFailures = 12;

/**
 * Takes the lock for `muster up`. muster.service waits for a typed `muster up` that holds it, because that one may fail
 * and nothing else would retry. It gives up if `muster down` holds the lock.
 */
export async function acquireRunLockForUp(
  context: LockContext & Pick<CommandContext, 'atBoot'>,
  ports: Ports,
): Promise<HeldLock> {
  if (!context.atBoot) return acquireRunLock(context, 'up');

  let waited = false;
  using waiting = createAbortScope();
  const holderWatch = new TypedRunWatch(context, retryIntervalMs);
  // Without heartbeats, the fallback steps in if muster cannot end a silent holder of the lock.
  const writeHeartbeat = (status: HeartbeatStatus): void => {
    if (!holderWatch.hasGivenUp) context.system.writeHeartbeat(status);
  };
  for (let failures = 0; ;) {
    const lock = await tryRunLock(context, 'up').catch((error: unknown) => {
      if (++failures >= maxFailures) throw error;
    });
    if (lock?.acquired) return { ...lock, waited };

    const other = lock ? parseHolder(lock.holder) : undefined;
    if (other?.verb === 'down') throw new UserError('run-in-progress', other);
    if (other && !waited) {
      context.notice('run-awaited', other);
      void runHeartbeatLoop(writeHeartbeat, ports, waiting.signal);
      cancelMusterStartJobInBackground(ports);
      await context.system.notify?.([`STATUS=waiting for another run to finish (${other.holder})`]);
      waited = true;
    }
    await holderWatch.check(other);
    await ports.clock.sleep(retryIntervalMs, new AbortController().signal);
  }
}

async function tryRunLock(
  { system, host, runtime }: Pick<CommandContext, 'system' | 'host' | 'runtime'>,
  verb: Verb,
): Promise<LockResult> {
  const { pid, trigger } = system.identity();
  const since = host.clock.wallTime().toISOString();
  // units/muster-fallback finds the process only if this text begins with `{"pid":`, so that key must come first.
  const holder = { pid, verb, trigger, since };
  if (trigger === 'boot') return tryLockFile(system, `${runtime}/lock`, JSON.stringify(holder));

  const processStart = await readProcessStart('self', host.files);
  const describe = (heartbeats: number): string => JSON.stringify({ ...holder, processStart, heartbeats });
  const lock = await tryLockFile(system, `${runtime}/lock`, describe(0));
  if (!lock.acquired) return lock;
  const stopAnswering = answerHeartbeatRequests(count => lock.update(describe(count)), system);
  const release = (): void => {
    stopAnswering();
    lock.release();
  };
  return { ...lock, release };
}

/**
 * Tries once to take the lock. Throws UserError if locking itself fails, because a full disk or a missing `flock` is no
 * bug in muster.
 */
export async function tryLockFile(system: HostSystemAccess, path: string, holder: string): Promise<LockResult> {
  try {
    return await system.lock(path, holder);
  } catch (error) {
    throw new UserError('lock-untried', { reason: getErrorMessage(error) });
  }
}

function parseHolder(text: string): Partial<z.infer<typeof holderSchema>> & { readonly holder: string } {
  const { data } = holderSchema.safeParse(parseJsonOrUndefined(text));
  // The lock file has no readable description: its holder has not written one yet, or is another version of muster.
  if (!data) return { holder: 'an unknown process' };
  const how = data.trigger === 'boot' ? 'by the boot unit' : 'by hand';
  return {
    ...data,
    holder: `process ${data.pid}, started ${how} at ${formatTimestamp(replaceControlCharacters(data.since))}`,
  };
}

/** How long to wait for muster.service to stop. If it hangs on a disk, systemd kills it within two minutes. */
const stopTimeoutMs: Milliseconds = 150_000;

/**
 * Cancels the start job of muster.service, so that the boot and units with After=muster.service go on while muster
 * keeps running.
 */
export function cancelMusterStartJobInBackground(ports: Ports): void {
  // Ignore errors here, because the run reports an unreachable systemd by itself.
  cancelMusterStartJob(ports).catch(logError);
}

/** True if muster.service needs the lock now or soon, because it is starting, queued or about to restart. */
export async function isMusterServiceStarting({ systemd }: Ports): Promise<boolean> {
  return (await systemd.list([musterServiceUnit])).some(isStarting);
}

function isStarting({ activeState, job }: UnitState): boolean {
  return activeState === 'activating' || job?.type === 'start';
}

/**
 * Stops muster.service while it is still starting or waiting for its restart. Returns false if it is doing neither, or
 * does not stop.
 */
export async function stopMusterServiceIfStarting({ systemd, clock }: Ports): Promise<boolean> {
  const [own] = await systemd.list([musterServiceUnit]);
  if (!own || !isStarting(own)) return false;

  // Cancel a pending start job of muster.service first, because it would conflict with the stop job.
  if (own.job) await systemd.cancel(own.job.id);
  const stop = await systemd.stop(musterServiceUnit);
  if ('refused' in stop) return false;
  return (await withTimeout(stop.job.ended, stopTimeoutMs, clock, new AbortController().signal)) !== timedOut;
}
