/** The rejoin guard in a run: asked before anything is waited for, told when the wait is over, looked after once corosync is up. */
import { corosync } from '../cluster/units.ts';
import { timedOut, within } from '../lib/async.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { messageOf } from '../lib/words.ts';
import type { Ports } from '../ports.ts';
import { isUp, type UnitState } from '../systemd/systemd.ts';
import type { RunContext } from './context.ts';
import type { Ending } from './ending.ts';
import type { Finding } from './event.ts';
import { guardFolder, guardUnit, usesGuard, type RejoinGuard, type Verdict } from './guard.ts';
import { requestStart } from './job.ts';
import { stackOf } from './preflight.ts';
import { isDown } from './stop-in-order.ts';

/** How long the guard's unit may take to note how the stack has just been stopped; longer than its own time limit. */
const guardSettles: Milliseconds = 35_000;
/** How long somebody else's corosync may be on its way up or down: its unit has 90 s. */
const corosyncSettles: Milliseconds = 90_000;
/** How long its folder may take, so that a hanging disk does not block the boot. */
const diskLimit: Milliseconds = 20_000;

/** Why this node may not join again by itself; undefined: it may, or somebody else has just started it. The stack was found down. */
export async function heldByGuard(context: RunContext): Promise<Ending | undefined> {
  const { guard, config, dryRun, emit } = context;
  if (guard === undefined || !usesGuard(config.rejoin)) return undefined;
  if ((await untilAtRest(context)) === 'starting' || stackOf(context) !== 'down') return undefined;
  const { held, trouble, hasCrashed } = await answer(context, dryRun ? guard.look() : guard.enter());
  if (held) return { outcome: 'held', ...held, culprit: guardUnit };
  if (trouble !== undefined) emit({ type: 'finding', finding: cannotGuard(trouble) });
  // In doubt it pauses, because a fenced node that is back too soon stays down.
  if (hasCrashed !== false && config.rejoin.pause > 0 && !dryRun) await beginPause(context);
  return undefined;
}

async function beginPause(context: RunContext): Promise<void> {
  const { config, ports, emit } = context;
  const delay = Math.ceil(config.rejoin.pause - (await sinceBoot(ports)));
  if (delay <= 0) return;
  context.pausedUntil = ports.clock.now() + delay;
  emit({ type: 'stack-paused', delay });
}

/** The age of process 1, because the clock of a container counts from the boot of its host. */
async function sinceBoot({ files, clock }: Ports): Promise<Milliseconds> {
  const read = (path: string) => files.read(path).catch(() => undefined);
  const [uptime = '', stat = ''] = await Promise.all([read('/proc/uptime'), read('/proc/1/stat')]);
  // proc_pid_stat(5): starttime is the 20th field after the name, in hundredths of a second.
  const started = Number(stat.slice(stat.lastIndexOf(')') + 2).split(' ')[19]) * 10;
  const now = Number.parseFloat(uptime) * 1000;
  if (Number.isNaN(now)) return clock.now();
  // lxcfs already shows the uptime of the container.
  return started <= now ? now - started : now;
}

/** Also when it was never entered. Bounded: how the run ends is decided. */
export async function leaveGuard({ guard, ports, dryRun, over }: RunContext): Promise<void> {
  if (guard && !dryRun) await within(guard.leave(), diskLimit, ports.clock, over);
}

/**
 * A corosync without the guard's mark: the unit could not write it, or came to this node later than the stack. It is
 * asked once more, and told when the next crash would go unnoticed.
 */
export async function watchOver(context: RunContext): Promise<void> {
  const { guard, config, board, dryRun, ports, emit, stop } = context;
  if (!guard || dryRun || stop.signal.aborted || !isUp(board.get(corosync))) return;
  const unit = await ports.systemd.unit(guardUnit);
  // Not installed, or not wanted by corosync, which would have it stopped again at once: `guard-missing` tells.
  if (unit.loadState !== 'loaded' || unit.unitFileState !== 'enabled') return;
  const why = isUp(unit) ? await unmarked(context, guard) : await startGuard(context);
  if (why === undefined) return;
  emit({ type: 'finding', finding: unnoticed(why, config.rejoin.afterUncleanShutdown === 'hold') });
}

/**
 * Until the guard's unit is, or the stack is up. It goes with corosync: while that is on its way up or down, it has its time left. `starting`:
 * somebody's start of corosync takes longer, and the mark is of that start, not of a crash.
 */
async function untilAtRest(context: RunContext): Promise<'at rest' | 'starting'> {
  const { board, wakeup, ports, stop } = context;
  const { clock } = ports;
  await board.follow([guardUnit]);
  let giveUpAt = clock.now() + corosyncSettles + guardSettles;
  while (isBusy(board.get(guardUnit)) && stackOf(context) === 'down') {
    const own = board.get(corosync);
    const isOnItsWay = own !== undefined && !isDown(own);
    if (!isOnItsWay) giveUpAt = Math.min(giveUpAt, clock.now() + guardSettles);
    if (clock.now() >= giveUpAt)
      return own?.activeState === 'activating' || own?.job?.type === 'start' ? 'starting' : 'at rest';
    await wakeup.next(clock, giveUpAt, stop.signal);
  }
  return 'at rest';
}

function isBusy(state: UnitState | undefined): boolean {
  if (state?.loadState !== 'loaded') return false;
  return state.activeState !== 'inactive' && state.activeState !== 'failed';
}

async function answer({ ports, config, stop }: RunContext, asked: Promise<Verdict>): Promise<Verdict> {
  const verdict = await within(asked, diskLimit, ports.clock, stop.signal);
  if (verdict !== timedOut) return verdict;
  const trouble = `${guardFolder} did not answer within 20s: its disk hangs`;
  if (config.rejoin.afterUncleanShutdown === 'start') return { held: undefined, trouble };
  const step = 'then: muster up';
  const reason = `${trouble}, so muster cannot tell whether this node crashed (rejoin: afterUncleanShutdown: hold)`;
  return {
    held: { reason, advice: `see what is wrong with the disk: findmnt -T ${guardFolder}; ${step}`, step },
    trouble,
  };
}

async function unmarked({ ports, stop }: RunContext, guard: RejoinGuard): Promise<string | undefined> {
  const seen = await within(
    guard.isMarked().catch((error: unknown) => messageOf(error)),
    diskLimit,
    ports.clock,
    stop.signal,
  );
  if (seen === true) return undefined;
  if (seen === timedOut) return `${guardFolder} does not answer`;
  return typeof seen === 'string' ? `its record cannot be read: ${seen}` : `its record in ${guardFolder} is missing`;
}

async function startGuard(context: RunContext): Promise<string | undefined> {
  const request = await requestStart(context, guardUnit);
  if ('refused' in request) return `systemd refused to start it: ${request.refused.message}`;
  const ended = await within(request.job.ended, guardSettles, context.ports.clock, context.stop.signal);
  if (ended === timedOut) return 'it does not finish';
  return isUp(ended.unit) ? undefined : `it could not write its record: journalctl -b -u ${guardUnit}`;
}

function cannotGuard(trouble: string): Finding {
  return {
    code: 'guard-failed',
    severity: 'warning',
    message: `${trouble}, so the rejoin guard did not check this start, and it does not count for maxUncleanBoots`,
    remedy: `make sure that ${guardFolder} can be read and written and has free space: df ${guardFolder}; findmnt -T ${guardFolder}`,
  };
}

function unnoticed(why: string, isHold: boolean): Finding {
  return {
    code: 'guard-failed',
    severity: isHold ? 'error' : 'warning',
    message: `${guardUnit} does not watch the running cluster: ${why}. If this node crashes, its next start will not notice`,
    remedy: `make sure that ${guardFolder} can be written and has free space (df ${guardFolder}; findmnt -T ${guardFolder}), then: systemctl restart ${guardUnit}`,
  };
}
