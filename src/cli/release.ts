import { corosync, pacemaker } from '../cluster/units.ts';
import { guardFolder } from '../engine/guard.ts';
import { timedOut, within } from '../lib/async.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { messageOf } from '../lib/words.ts';
import { ToldError } from '../messages/catalogue.ts';
import type { Ports } from '../ports.ts';
import { unitName } from '../setup/layout.ts';
import { isUp } from '../systemd/systemd.ts';
import { interruptible, noticeTo, withPorts, type CliContext, type CommonOptions } from './context.ts';
import { guardOf, loadOrExplain } from './load.ts';
import { takeLock } from './take-lock.ts';

export interface ReleaseOptions extends CommonOptions {
  readonly once?: boolean;
}

/** How long systemd may take to stop muster.service, which has no process then. */
const stopLimit: Milliseconds = 10_000;
const logLimit: Milliseconds = 5_000;

/** Releases a node that the rejoin guard holds, and starts the boot unit without waiting for it. */
export async function release(options: ReleaseOptions, context: CliContext): Promise<number> {
  const { system } = context;
  if (options.user === true) {
    throw new ToldError('option-misplaced', {
      what: 'the rejoin guard is about the cluster of this machine',
      options: '--user',
    });
  }
  if (system.userId !== 0) {
    throw new ToldError('needs-root', {
      what: 'muster release lets this node join its cluster',
      look: 'muster status',
    });
  }
  const config = await loadOrExplain(context, options);
  const guard = guardOf(config, options, context);
  if (guard === undefined) throw new Error('the system has a rejoin guard');
  // Lock, so that a run that is deciding right now does not miss the release.
  const lock = await takeLock(context, options, 'release');
  let released: boolean;
  try {
    released = await withPorts(context, options, async ({ systemd }) => {
      const [first, second] = await systemd.list([corosync, pacemaker]);
      if (isUp(first) || isUp(second)) {
        tell(options, context, { released: false, text: 'nothing to release, because the cluster is running' });
        return false;
      }
      const { held } = await guard.look();
      if (held === undefined) {
        tell(options, context, {
          released: false,
          text: 'nothing to release, because this node is not held; to start the cluster: muster up',
        });
        return false;
      }
      await guard.release(options.once === true).catch((error: unknown) => {
        throw new ToldError('release-unwritable', { folder: guardFolder, reason: messageOf(error) });
      });
      return true;
    });
  } finally {
    lock.release();
  }
  if (!released) return 0;
  return await interruptible(context, signal =>
    withPorts(context, options, async ports => {
      await audit(options, context, ports, signal);
      const trouble = await startUnit(ports, signal);
      const what = options.once === true ? 'released for this start' : 'released';
      if (trouble !== undefined)
        throw new ToldError('released-not-started', { released: what, unit: unitName, reason: trouble });
      tell(options, context, { released: true, text: `${what}; ${unitName} is starting; see: muster status` });
      return 0;
    }),
  );
}

function tell(
  { format, quiet }: ReleaseOptions,
  { console }: CliContext,
  { released, text }: { readonly released: boolean; readonly text: string },
): void {
  if (format === 'json')
    console.out(`${JSON.stringify({ schema: 'muster.release/1', released, detail: text }, null, 2)}\n`);
  else if (quiet !== true) console.out(`${text}\n`);
}

/** Records in the journal who released the node. */
async function audit({ once }: ReleaseOptions, context: CliContext, { commands }: Ports, signal: AbortSignal) {
  const { console, system } = context;
  const { SUDO_USER: sudo, LOGNAME: name } = console.environment;
  const text = `${sudo ?? name ?? 'root'} released ${system.identity().host} (muster release${once === true ? ' --once' : ''}), so it may rejoin the cluster`;
  const argv = ['systemd-cat', '--identifier=muster', '--priority=notice', 'echo', text];
  const { exitCode } = await commands.run(argv, { timeout: logLimit, signal });
  if (exitCode !== 0) noticeTo(context)('release-untold');
}

/** Returns the reason if the unit does not start. */
async function startUnit({ systemd, clock }: Ports, signal: AbortSignal): Promise<string | undefined> {
  const unit = await systemd.unit(unitName);
  if (unit.loadState !== 'loaded') return `it is ${unit.loadState} (to install it: muster install)`;
  // The unit stays active after a run, so a start would do nothing. Stopping it does not stop the cluster.
  if (isUp(unit)) {
    const stop = await systemd.stop(unitName);
    if ('refused' in stop) return stop.refused.message;
    if ((await within(stop.job.ended, stopLimit, clock, signal)) === timedOut) return 'its last run is still stopping';
  }
  const start = await systemd.start(unitName);
  return 'refused' in start ? start.refused.message : undefined;
}
