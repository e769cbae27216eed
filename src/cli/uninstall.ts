import { exitStatus } from '../messages/exit-status.ts';
import { uninstall as uninstallMuster } from '../setup/uninstall.ts';
import type { Call } from './call.ts';
import type { VerbOptions } from './verbs.ts';
import { changeInstallation } from './change-installation.ts';

/** Takes muster out of the boot, and leaves the cluster enabled. Starts and stops nothing. */
export function runUninstallCommand(context: Call<VerbOptions<'uninstall'>>): Promise<number> {
  return changeInstallation(context, 'uninstall', async installing => ({
    exitCode: (await uninstallMuster(installing)) ? exitStatus.success : exitStatus.failure,
  }));
}
