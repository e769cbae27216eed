/** Lets one verb at a time change the node, also beside a run of the boot unit. */
import * as z from 'zod/mini';
import { leaveQueue } from '../boot/parking.ts';
import { giveSignsOfLife } from '../boot/signs-of-life.ts';
import { bootUnit, gateUnit } from '../boot/units.ts';
import { clusterDaemons } from '../cluster/units.ts';
import { isInactive } from '../engine/context.ts';
import { isDown } from '../engine/stop-in-order.ts';
import { scope, timedOut, within } from '../lib/async.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { formatMoment } from '../lib/iso-time.ts';
import { printable } from '../lib/terminal-text.ts';
import { messageOf } from '../lib/text.ts';
import { UserError } from '../messages/catalogue.ts';
import type { Ports } from '../ports.ts';
import { parseJson } from '../report/report.ts';
import type { Lock, Operator } from './operator.ts';

const holderSchema = z.object({
  pid: z.number(),
  trigger: z.string(),
  since: z.string(),
  verb: z.optional(z.string()),
});

/** A lock that this process holds. `waited` is true if another run came first. */
type Held = Extract<Lock, { acquired: true }> & { readonly waited?: boolean };
type Verb = 'up' | 'down' | 'release';

/**
 * Allows only one run at a time. The lock disappears with its process. A waiting run of the boot unit gives way to a
 * command by hand. It continues afterwards, unless that command is `muster down`.
 */
export async function takeLock(caller: Operator, verb: Verb): Promise<Held> {
  const lock = await tryRunLock(caller, verb);
  if (lock.acquired) return lock;

  const { holder, trigger } = readHolder(lock.holder);
  const isOfBoot = trigger === 'boot' && caller.bus === 'system';
  const own = isOfBoot ? await caller.withPorts(ports => takeOver(caller, ports, verb)) : undefined;
  if (!own?.acquired) throw new UserError('run-in-progress', { holder });

  if (verb === 'down') caller.notice('boot-run-ended');
  else caller.notice('boot-run-put-off', { holder });
  return own;
}

/** Stops the boot unit and starts it again, because a stop calls none of the hooks that report trouble. */
async function takeOver(caller: Operator, ports: Ports, verb: Verb): Promise<Lock | undefined> {
  const [gate, ...daemons] = await ports.systemd.list([gateUnit, ...clusterDaemons]);
  // Behind a shut gate, the jobs of the daemons are those of the boot.
  const hasStartedNothing = daemons.every(gate?.job ? isInactive : isDown);
  if (!hasStartedNothing || !(await endBootRun(ports))) return undefined;

  try {
    return await tryRunLock(caller, verb);
  } finally {
    // The boot unit then waits for the lock. Start it even if another process was faster or the lock failed.
    if (verb !== 'down') await ports.systemd.start(bootUnit);
  }
}

/** The time between two attempts to take the lock at boot. Each attempt runs a program. */
const pause: Milliseconds = 5000;
/** How often a boot tries again if locking itself fails, for example without memory for a new process. */
const mostFailures = 12;

/**
 * At boot, `up` waits for another `up` by hand, because that one may fail and nothing would start the boot run again.
 * It does not wait for `muster down`, because somebody wants the cluster down then.
 */
export async function takeLockToStart(caller: Operator, ports: Ports): Promise<Held> {
  if (!caller.atBoot) return takeLock(caller, 'up');

  let waited = false;
  using waiting = scope();
  for (let failures = 0; ;) {
    const lock = await tryRunLock(caller, 'up').catch((error: unknown) => {
      if (++failures >= mostFailures) throw error;
    });
    if (lock?.acquired) return { ...lock, waited };

    const other = lock ? readHolder(lock.holder) : undefined;
    if (other?.verb === 'down') throw new UserError('run-in-progress', other);
    if (other && !waited) {
      caller.notice('run-awaited', other);
      void giveSignsOfLife(caller.system.giveSign, ports, waiting.signal);
      letBootEnd(ports);
      await caller.system.notify?.([`STATUS=waiting for another run to finish (${other.holder})`]);
      waited = true;
    }
    await ports.clock.sleep(pause, new AbortController().signal);
  }
}

function tryRunLock(caller: Operator, verb: Verb): Promise<Lock> {
  const { pid, trigger } = caller.system.identity();
  const since = caller.host.clock.wallTime().toISOString();
  return tryLock(caller, `${caller.runtime}/lock`, JSON.stringify({ pid, verb, trigger, since }));
}

/** Throws UserError if locking itself fails, because a full disk or a missing `flock` is no bug in muster. */
export async function tryLock({ system }: Operator, path: string, holder: string): Promise<Lock> {
  try {
    return await system.lock(path, holder);
  } catch (error) {
    throw new UserError('lock-untried', { reason: messageOf(error) });
  }
}

function readHolder(text: string): Partial<z.infer<typeof holderSchema>> & { readonly holder: string } {
  const { data } = holderSchema.safeParse(parseJson(text));
  // The holder has not written its description yet, or is another version of muster.
  if (!data) return { holder: 'an unknown process' };
  const how = data.trigger === 'boot' ? 'by the boot unit' : 'by hand';
  return { ...data, holder: `process ${data.pid}, started ${how} at ${formatMoment(printable(data.since))}` };
}

/** How long to wait for a boot run to stop. If its disk hangs, systemd kills it within two minutes. */
const stopLimit: Milliseconds = 150_000;

/** Makes the boot stop waiting for this run. That includes units with After=muster.service. */
export function letBootEnd(ports: Ports): void {
  // If systemd does not answer, the run itself reports it.
  leaveQueue(ports).catch(() => undefined);
}

/**
 * Ends a waiting run of the boot unit, or the pause before its next attempt. Returns false if there is none or it does
 * not end.
 */
export async function endBootRun({ systemd, clock }: Ports): Promise<boolean> {
  const [own] = await systemd.list([bootUnit]);
  if (own?.activeState !== 'activating' && own?.job?.type !== 'start') return false;

  // A pending start job would conflict with the stop.
  if (own.job) await systemd.cancel(own.job.id);
  const stop = await systemd.stop(bootUnit);
  if ('refused' in stop) return false;
  return (await within(stop.job.ended, stopLimit, clock, new AbortController().signal)) !== timedOut;
}
