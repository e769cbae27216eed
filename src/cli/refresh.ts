/** Keeps the generated drop-ins in step with muster.yaml. */
import { readLastValid } from '../config/last-valid.ts';
import { diskLimit } from '../control/load.ts';
import { timedOut } from '../lib/async.ts';
import { formatDuration } from '../lib/duration.ts';
import { messageOf } from '../lib/text.ts';
import type { Ports } from '../ports.ts';
import { hasDropIns, refreshDropIns } from '../setup/drop-ins.ts';
import { load } from '../status/node-files.ts';
import { inPastTense } from './change-log.ts';
import type { Call } from './call.ts';
import { installContext } from './change-installation.ts';

type RefreshContext = Pick<
  Call,
  'system' | 'host' | 'usesBootFile' | 'givenFile' | 'notice' | 'printProgress' | 'within'
>;

/**
 * Regenerates muster's systemd drop-ins from muster.yaml, or from its last valid copy if it is invalid. Throws
 * InstallError.
 */
export async function refreshInstalledDropIns(context: RefreshContext, ports: Ports): Promise<void> {
  if (!context.usesBootFile || !(await hasDropIns(ports.files))) return;
  const config = (await load(context)).config ?? (await readLastValid(ports.files));
  if (config) await refreshDropIns(config, installContext(context.system, ports, inPastTense(context.printProgress)));
}

/**
 * Regenerates muster's systemd drop-ins, because muster.yaml may have changed while the run waited. A failure only
 * prints a notice.
 */
export async function refreshAfterRun(context: RefreshContext, ports: Ports): Promise<void> {
  const refreshing = refreshInstalledDropIns(context, ports).then(() => undefined, messageOf);
  const failure = await context.within(diskLimit, refreshing);
  if (failure === undefined) return;
  const reason = failure === timedOut ? `that did not end within ${formatDuration(diskLimit)}` : failure;
  context.notice('drop-ins-unwritten', { reason });
}
