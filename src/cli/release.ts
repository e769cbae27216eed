import { bootUnit } from '../boot/units.ts';
import { corosync, pacemaker } from '../cluster/units.ts';
import { guardFolder } from '../engine/guard.ts';
import { timedOut, within } from '../lib/async.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { messageOf } from '../lib/text.ts';
import { UserError } from '../messages/catalogue.ts';
import type { Ports } from '../ports.ts';
import { isUp } from '../systemd/systemd.ts';
import { misplaced, type Call } from './context.ts';
import { guardOf, loadOrExplain } from '../control/load.ts';
import { refuseWithAbandonedLockspace } from '../control/recover.ts';
import { takeLock } from '../control/take-lock.ts';

/** How long systemd may take to stop muster.service, which has no process then. */
const stopLimit: Milliseconds = 10_000;
const logLimit: Milliseconds = 5_000;

/** Releases a node that the rejoin guard holds, and starts the boot unit without waiting for it. */
export async function release(call: Call<{ once?: boolean }>): Promise<number> {
  const { user, once = false } = call.options;
  if (user) throw misplaced('--user', 'the rejoin guard is about the cluster of this machine');
  const what = 'muster release lets this node join its cluster';
  if (!call.isPrivileged) throw new UserError('needs-root', { what, look: 'muster status' });
  const finish = (released: boolean, detail: string) => {
    call.print({ schema: 'muster.release/1', released, detail }, { text: () => `${detail}\n` });
    return 0;
  };
  await refuseWithAbandonedLockspace(call);
  const guard = guardOf(call, await loadOrExplain(call));
  // Lock, so that a run that is deciding right now does not miss the release.
  const lock = await takeLock(call, 'release');
  const releasing = call.withPorts(async ({ systemd }) => {
    if ((await systemd.list([corosync, pacemaker])).some(isUp)) return 'the cluster is running';
    if ((await guard?.look())?.held === undefined) return 'this node is not held; to start the cluster: muster up';
    await guard?.release(once).catch((error: unknown) => {
      throw new UserError('release-unwritable', { folder: guardFolder, reason: messageOf(error) });
    });
    return undefined;
  });
  const whyNot = await releasing.finally(() => lock.release());
  if (whyNot) return finish(false, `nothing to release, because ${whyNot}`);
  return call.interruptible(signal =>
    call.withPorts(async ports => {
      await audit(call, once ? 'muster release --once' : 'muster release', signal);
      const reason = await startUnit(ports, signal);
      const released = once ? 'released for this start' : 'released';
      if (reason !== undefined) throw new UserError('released-not-started', { released, unit: bootUnit, reason });
      return finish(true, `${released}; ${bootUnit} is starting; see: muster status`);
    }),
  );
}

/** Records in the journal who released the node. */
async function audit({ console, system, host, notice }: Call, command: string, signal: AbortSignal): Promise<void> {
  const { SUDO_USER: sudo, LOGNAME: name = 'root' } = console.environment;
  const text = `${sudo ?? name} released ${system.identity().host} (${command}), so it may rejoin the cluster`;
  const argv = ['systemd-cat', '--identifier=muster', '--priority=notice', 'echo', text];
  const { exitCode } = await host.commands.run(argv, { timeout: logLimit, signal });
  if (exitCode !== 0) notice('release-untold');
}

/** Returns the reason if the unit does not start. */
async function startUnit({ systemd, clock }: Ports, signal: AbortSignal): Promise<string | undefined> {
  const unit = await systemd.unit(bootUnit);
  if (unit.loadState !== 'loaded') return `it is ${unit.loadState} (to install it: muster install)`;
  // The unit stays active after a run, so a start would do nothing. Stopping it does not stop the cluster.
  if (isUp(unit)) {
    const stop = await systemd.stop(bootUnit);
    if ('refused' in stop) return stop.refused.message;
    if ((await within(stop.job.ended, stopLimit, clock, signal)) === timedOut) return 'its last run is still stopping';
  }
  const start = await systemd.start(bootUnit);
  return 'refused' in start ? start.refused.message : undefined;
}
