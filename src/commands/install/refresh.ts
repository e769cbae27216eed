/** Keeps the generated drop-ins in step with muster.yaml. */
import { readLastValidConfig } from '../../config/load/last-valid-copy.ts';
import { timedOut } from '../../lib/async.ts';
import { formatDuration } from '../../lib/duration.ts';
import { getErrorMessage } from '../../lib/text/phrasing.ts';
import type { Ports } from '../../system/ports.ts';
import type { CommandContext } from '../shared/command-context.ts';
import { loadCallerConfig } from '../shared/config-and-guard.ts';
import { diskAccessTimeoutMs } from '../shared/require-config.ts';
import { createInstallContext } from './change-installation.ts';
import { createPastTenseChangePrinter } from './change-log.ts';
import { areDropInsManaged, refreshDropIns } from './drop-ins.ts';

type RefreshContext = Pick<
  CommandContext,
  'system' | 'host' | 'usesBootFile' | 'givenFile' | 'notice' | 'printProgress' | 'within'
>;

/**
 * Regenerates muster's systemd drop-ins from muster.yaml, or from its last valid copy if it is invalid. Throws
 * InstallError.
 */
export async function refreshInstalledDropIns(context: RefreshContext, ports: Ports): Promise<void> {
  if (!context.usesBootFile || !(await areDropInsManaged(ports.files))) return;
  const config = (await loadCallerConfig(context)).config ?? (await readLastValidConfig(ports.files));
  if (config)
    await refreshDropIns(
      config,
      createInstallContext(context.system, ports, createPastTenseChangePrinter(context.printProgress)),
    );
}

/**
 * Regenerates muster's systemd drop-ins, because muster.yaml may have changed while the run waited. A failure only
 * prints a notice.
 */
export async function refreshDropInsAfterRun(context: RefreshContext, ports: Ports): Promise<void> {
  const refreshing = refreshInstalledDropIns(context, ports).then(() => undefined, getErrorMessage);
  const failure = await context.within(diskAccessTimeoutMs, refreshing);
  if (failure === undefined) return;
  const reason = failure === timedOut ? `that did not end within ${formatDuration(diskAccessTimeoutMs)}` : failure;
  context.notice('drop-ins-unwritten', { reason });
}
