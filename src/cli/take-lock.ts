/** Lets one verb at a time change the node, also beside a run of the boot unit. */
import * as z from 'zod/mini';
import { corosync, pacemaker, pacemakerRemote } from '../cluster/units.ts';
import { isDown } from '../engine/stop-in-order.ts';
import { timedOut, within } from '../lib/async.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { formatMoment } from '../lib/iso-time.ts';
import { printable } from '../lib/terminal-text.ts';
import { messageOf } from '../lib/words.ts';
import { ToldError } from '../messages/catalogue.ts';
import type { Ports } from '../ports.ts';
import { parseJson } from '../report/json.ts';
import { unitName } from '../setup/layout.ts';
import { busOf, noticeTo, withPorts, type CliContext, type CommonOptions, type Lock } from './context.ts';

const holderSchema = z.looseObject({
  pid: z.number(),
  trigger: z.string(),
  since: z.string(),
  verb: z.optional(z.string()),
});

type Held = Extract<Lock, { acquired: true }>;

type Verb = 'up' | 'down' | 'release';

/**
 * Allows only one run at a time. The lock disappears with its process. A waiting run of the boot unit gives way to a command by hand, and
 * continues afterwards; not after `muster down`.
 */
export async function takeLock(context: CliContext, options: CommonOptions, verb: Verb): Promise<Held> {
  const lock = await tryRunLock(context, options, verb);
  if (lock.acquired) return lock;
  const holder = describeHolder(lock.holder);
  const isOfBoot = readHolder(lock.holder)?.trigger === 'boot' && busOf(options) === 'system';
  const own = isOfBoot
    ? await withPorts(context, options, ports => takeOver(ports, context, options, verb))
    : undefined;
  if (own === undefined) throw new ToldError('run-in-progress', { holder });
  if (verb === 'down') noticeTo(context)('boot-run-ended');
  else noticeTo(context)('boot-run-put-off', { holder });
  return own;
}

async function takeOver(
  ports: Ports,
  context: CliContext,
  options: CommonOptions,
  verb: Verb,
): Promise<Held | undefined> {
  if (!(await isClusterDown(ports)) || !(await endBootRun(ports))) return undefined;
  try {
    const lock = await tryRunLock(context, options, verb);
    return lock.acquired ? lock : undefined;
  } finally {
    // It then waits for the lock. Start it even if another process was faster or the lock failed.
    if (verb !== 'down') await ports.systemd.start(unitName);
  }
}

/** The time between two attempts at boot. Each attempt runs a program. */
const pause: Milliseconds = 5000;
/** How often a boot tries again if locking itself fails, for example without memory for a new process. */
const mostFailures = 12;

/**
 * At boot, `up` waits for another `up` by hand, because that one may fail and nothing would start the boot run again. It does not wait for
 * `muster down`. `waited` is true if the file has to be read again.
 */
export async function takeLockToStart(
  context: CliContext,
  options: CommonOptions,
  ports: Ports,
): Promise<Held & { readonly waited: boolean }> {
  const { system } = context;
  if (system.identity().trigger !== 'boot') return { ...(await takeLock(context, options, 'up')), waited: false };
  let waited = false;
  for (let failures = 0; ;) {
    const lock = await tryRunLock(context, options, 'up').catch((error: unknown) => {
      failures += 1;
      if (failures >= mostFailures) throw error;
      return undefined;
    });
    if (lock?.acquired === true) return { ...lock, waited };
    if (lock) {
      const holder = describeHolder(lock.holder);
      if (readHolder(lock.holder)?.verb === 'down') throw new ToldError('run-in-progress', { holder });
      if (!waited) noticeTo(context)('run-awaited', { holder });
      if (!waited) letBootEnd(ports);
      if (!waited) await system.notify?.([`STATUS=waiting for another run to finish (${holder})`]);
      waited = true;
    }
    await system.host.clock.sleep(pause, new AbortController().signal);
  }
}

function tryRunLock({ system }: CliContext, options: CommonOptions, verb: Verb): Promise<Lock> {
  const { pid, trigger } = system.identity();
  const holder = JSON.stringify({ pid, verb, trigger, since: system.host.clock.wallTime().toISOString() });
  return tryLock(`${system.folders(busOf(options)).runtime}/lock`, holder, system);
}

/** Locking may fail because of a full disk or a missing `flock`, which is no bug in muster. */
export async function tryLock(path: string, holder: string, system: CliContext['system']): Promise<Lock> {
  try {
    return await system.lock(path, holder);
  } catch (error) {
    throw new ToldError('lock-untried', { reason: messageOf(error) });
  }
}

function readHolder(text: string) {
  return holderSchema.safeParse(parseJson(text)).data;
}

function describeHolder(text: string): string {
  const holder = readHolder(text);
  // The process has not written it yet, or is another version of muster.
  if (!holder) return 'an unknown process';
  const { pid, trigger, since } = holder;
  return `process ${pid}, started ${trigger === 'boot' ? 'by the boot unit' : 'by hand'} at ${formatMoment(printable(since))}`;
}

// Handles a waiting run of muster.service when a command is run by hand, or when the boot should finish.

/** A waiting run ends at once. If its disk hangs, systemd kills it within two minutes. */
const stopLimit: Milliseconds = 150_000;

/**
 * multi-user.target waits for the start job of this unit. Cancelling the job lets the boot finish, and the run continues.
 */
export function letBootEnd({ systemd }: Ports): void {
  const leaveQueue = async () => {
    if ((await systemd.systemState()) !== 'starting') return;
    const [own] = await systemd.list([unitName]);
    if (own?.job?.type === 'start') await systemd.cancel(own.job.id);
  };
  // If systemd does not answer, the run itself reports it.
  leaveQueue().catch(() => undefined);
}

/** True if no cluster service is active or starting. Then a run of the boot unit has started nothing. */
async function isClusterDown({ systemd }: Ports): Promise<boolean> {
  const states = await systemd.list([corosync, pacemaker, pacemakerRemote]);
  return states.every(isDown);
}

/** Ends a waiting run of the boot unit, or the pause before its next attempt. Returns false if there is none or it does not end. */
export async function endBootRun({ systemd, clock }: Ports): Promise<boolean> {
  const [own] = await systemd.list([unitName]);
  if (own?.activeState !== 'activating' && own?.job?.type !== 'start') return false;
  // A pending start job would conflict with the stop.
  if (own.job) await systemd.cancel(own.job.id);
  const stop = await systemd.stop(unitName);
  if ('refused' in stop) return false;
  return (await within(stop.job.ended, stopLimit, clock, new AbortController().signal)) !== timedOut;
}
