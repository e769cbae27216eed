/** `muster release` lets a held node join its cluster again. */
import { findLastClusterDaemon, pacemaker } from '../cluster/unit-names.ts';
import { timedOut, withTimeout } from '../lib/async.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { UserError } from '../lib/messages/catalogue.ts';
import { exitStatus } from '../lib/messages/exit-status.ts';
import { getErrorMessage } from '../lib/text/phrasing.ts';
import { writeStopNote } from '../start/gate/stops/stop-notes.ts';
import { rejoinGuardFolder, rejoinGuardUnit, type RejoinGuard } from '../start/rejoin/crash-records.ts';
import { musterServiceUnit } from '../system/muster-units.ts';
import type { Ports } from '../system/ports.ts';
import { isUp, isUpWithoutJob } from '../system/systemd/systemd.ts';
import { throwIfLockspaceAbandoned } from './shared/abandoned-lockspace.ts';
import type { CommandContext } from './shared/command-context.ts';
import { createCallerRejoinGuard } from './shared/config-and-guard.ts';
import { acquireRunLock, type LockContext } from './shared/lock.ts';
import { loadConfigOrThrow } from './shared/require-config.ts';
import { createInterruptSignal } from './shared/stop-services.ts';
import { createMisplacedOptionError, createNeedsRootError } from './shared/usage-errors.ts';
import type { VerbOptions } from './verbs.ts';

/**
 * How long `muster release` waits for systemd to stop muster.service. It is short, because that unit has no process
 * left on a held node.
 */
const stopTimeoutMs: Milliseconds = 10_000;
const logTimeoutMs: Milliseconds = 5_000;

type Needless = { readonly is: 'needless'; readonly reason: string };
type Hold = { readonly is: 'held'; readonly unit: { readonly isLeftUp: boolean } };
type ReleaseResult = { readonly is: 'released' } | Needless;

/** Lets a node rejoin that muster has held back after a crash, and starts muster.service without waiting for it. */
export async function runReleaseCommand(context: CommandContext<VerbOptions<'release'>>): Promise<number> {
  const { user, once = false } = context.options;
  if (user) throw createMisplacedOptionError('--user', 'the rejoin guard is about the cluster of this machine');
  const what = 'muster release lets this node join its cluster';
  if (!context.isPrivileged) throw createNeedsRootError(what, 'muster status');

  const finish = (released: boolean, detail: string) => {
    context.print({ schema: 'muster.release/1', released, detail }, { text: () => `${detail}\n` });
    return exitStatus.success;
  };

  const result = await releaseGuard(context, once);
  if (result.is === 'needless') return finish(false, `nothing to release, because ${result.reason}`);
  // From here on no signal ends the command, because a released node must also start. That takes seconds at most.
  createInterruptSignal(context.system);
  const { signal } = new AbortController();
  return context.withPorts(async ports => finish(true, await startReleased(context, once, ports, signal)));
}

/**
 * Lets a node rejoin that muster holds back after a crash. Does nothing if the node is not held or its cluster is
 * running.
 */
async function releaseGuard(
  context: LockContext & Pick<CommandContext, 'atBoot' | 'givenFile' | 'printError'>,
  once: boolean,
): Promise<ReleaseResult> {
  await throwIfLockspaceAbandoned(context);
  const config = await loadConfigOrThrow(context);
  const guard = createCallerRejoinGuard(context, config);
  // An upgrade may have started corosync alone, and that node still needs its release.
  const daemon = findLastClusterDaemon(config.services.map(({ unit }) => unit)) ?? pacemaker;
  // Taking the lock restarts a waiting muster.service, and that would overrule a conflict with the cluster.
  const preview = await context.withPorts(ports => findHold(guard, daemon, ports));
  if (preview.is === 'needless') return preview;

  // Take the lock that `muster up` uses. Otherwise a concurrent run could miss this release and keep the node out of
  // the cluster.
  const lock = await acquireRunLock(context, 'release');
  const releasing = context.withPorts(async (ports): Promise<ReleaseResult> => {
    const hold = await findHold(guard, daemon, ports);
    if (hold.is === 'needless') return hold;
    await guard?.release(once, hold.unit).catch((error: unknown) => {
      throw new UserError('release-unwritable', { folder: rejoinGuardFolder, reason: getErrorMessage(error) });
    });
    return { is: 'released' };
  });
  return releasing.finally(() => lock.release());
}

async function findHold(guard: RejoinGuard | undefined, daemon: string, { systemd }: Ports): Promise<Hold | Needless> {
  const [guardUnit, daemonUnit] = await systemd.list([rejoinGuardUnit, daemon]);
  if (isUp(daemonUnit)) return { is: 'needless', reason: 'the cluster is running' };

  const unit = { isLeftUp: isUpWithoutJob(guardUnit) };
  const state = await guard?.previewDecision(unit);
  if (state?.held === undefined)
    return { is: 'needless', reason: 'this node is not held; to start the cluster: muster up' };
  return { is: 'held', unit };
}

/** Logs the release and starts muster.service without waiting for it. Returns the confirmation to print. */
async function startReleased(
  context: Pick<CommandContext, 'system' | 'host' | 'console' | 'notice'>,
  once: boolean,
  ports: Ports,
  signal: AbortSignal,
): Promise<string> {
  await logRelease(context, once ? 'muster release --once' : 'muster release', signal);

  const reason = await startUnit(ports, signal);
  const released = once ? 'released for this start' : 'released';
  if (reason !== undefined) throw new UserError('released-not-started', { released, unit: musterServiceUnit, reason });
  return `${released}; ${musterServiceUnit} is starting; see: muster status`;
}

/** Records in the journal who released the node. */
async function logRelease(
  { console, system, host, notice }: Pick<CommandContext, 'system' | 'host' | 'console' | 'notice'>,
  command: string,
  signal: AbortSignal,
): Promise<void> {
  const { SUDO_USER: sudo, LOGNAME: name = 'root' } = console.environment;
  const text = `${sudo ?? name} released ${system.identity().host} (${command}), so it may rejoin the cluster`;
  const argv = ['systemd-cat', '--identifier=muster', '--priority=notice', 'echo', text];
  const { exitCode } = await host.commands.run(argv, { timeout: logTimeoutMs, signal });
  if (exitCode !== 0) notice('release-untold');
}

/** Starts muster.service. Returns the reason if it does not start. */
async function startUnit({ systemd, clock, files }: Ports, signal: AbortSignal): Promise<string | undefined> {
  const unit = await systemd.unit(musterServiceUnit);
  if (unit.loadState !== 'loaded') return `it is ${unit.loadState} (to install it: muster install)`;

  // muster.service stays active after a run, so stop it first, or the start would do nothing. Stopping it does not stop
  // the cluster.
  if (isUp(unit)) {
    const stop = await systemd.stop(musterServiceUnit);
    if ('refused' in stop) return stop.refused.message;
    if ((await withTimeout(stop.job.ended, stopTimeoutMs, clock, signal)) === timedOut)
      return 'its last run is still stopping';
  }

  await writeStopNote('released', Math.floor(clock.now() * 1000), files);
  const start = await systemd.start(musterServiceUnit);
  return 'refused' in start ? start.refused.message : undefined;
}
