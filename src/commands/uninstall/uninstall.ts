import { exitStatus } from '../../lib/messages/exit-status.ts';
import { runInstallOrUninstall } from '../install/change-installation.ts';
import type { CommandContext } from '../shared/command-context.ts';
import type { VerbOptions } from '../verbs.ts';
import { uninstallMuster } from './uninstall-muster.ts';

/** Takes muster out of the boot, and leaves the cluster enabled. Starts and stops nothing. */
export function runUninstallCommand(context: CommandContext<VerbOptions<'uninstall'>>): Promise<number> {
  return runInstallOrUninstall(context, 'uninstall', async installing => ({
    exitCode: (await uninstallMuster(installing)) ? exitStatus.success : exitStatus.failure,
  }));
}
