import { exitStatus } from '../messages/exit-status.ts';
import { uninstallMuster } from '../setup/uninstall.ts';
import type { CommandContext } from './call.ts';
import type { VerbOptions } from './verbs.ts';
import { runInstallOrUninstall } from './change-installation.ts';

/** Takes muster out of the boot, and leaves the cluster enabled. Starts and stops nothing. */
export function runUninstallCommand(context: CommandContext<VerbOptions<'uninstall'>>): Promise<number> {
  return runInstallOrUninstall(context, 'uninstall', async installing => ({
    exitCode: (await uninstallMuster(installing)) ? exitStatus.success : exitStatus.failure,
  }));
}
