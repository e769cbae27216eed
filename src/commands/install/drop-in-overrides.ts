/** Overrides muster's drop-ins from /run, because a shutdown needs the right order even if /etc is full or read-only. */
import { flatMapAsync } from '../../lib/flat-map-async.ts';
import type { FileSystemPort } from '../../system/ports.ts';
import { manualInstallPaths } from './layout.ts';
import type { InstallStep } from './steps/steps.ts';

/** Only this folder of /run takes precedence over /etc. */
const overridesFolder = '/run/systemd/system.control';
const head = '# muster wrote this file for one shutdown.\n';

/** Returns a port that leaves /etc alone, and makes each change through an override. */
export function redirectToOverrides(files: FileSystemPort): FileSystemPort {
  const override = async (path: string, text = ''): Promise<void> => {
    if (path.startsWith(overridesFolder)) await files.remove(path);
    else await files.write(path.replace(manualInstallPaths.unitFolder, overridesFolder), head + text, 0o644);
  };
  return { ...files, write: override, remove: override, removeFolder: () => Promise.resolve() };
}

/** The overrides outlast a soft-reboot, and would then hide each later change. */
export async function planRemovalOfOverrides(files: FileSystemPort): Promise<InstallStep[]> {
  const folders = ((await files.list(overridesFolder)) ?? []).filter(name => name.endsWith('.d'));
  return await flatMapAsync(folders, async (folder): Promise<InstallStep[]> => {
    const path = `${overridesFolder}/${folder}/60-muster.conf`;
    const isMask = (await files.entry(path))?.target !== undefined;
    if (isMask || !(await files.read(path))?.startsWith(head)) return [];
    return [{ change: { verb: 'remove', object: path }, run: () => files.remove(path) }];
  });
}
