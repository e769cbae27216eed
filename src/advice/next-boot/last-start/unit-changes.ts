/** Tells whether a change in /etc/systemd/system may take away something that the last boot has set up. */
import { basename, dirname } from 'node:path';
import { clusterSoftwareUnits } from '../../../cluster/unit-names.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import type { FileSystemPort } from '../../../system/ports.ts';
import { listSystemdConfigFolders } from '../../../system/systemd/unit-file.ts';
import { isUnitName } from '../../../system/systemd/unit-name.ts';
import { listFilesRecursively } from '../file-changes.ts';
import { etcSystemdUnitFolder, type PrerequisiteForecastContext } from '../prerequisites/prerequisite-forecast.ts';
import { isUnitPulledInAtBoot } from '../prerequisites/units.ts';

/** Matches muster's own units and drop-ins, which an upgrade writes again. */
const musterUnitFile = /\/(parked-by-)?muster[-.@]|-muster[\w-]*\.conf$/;
const linkFolder = /\.(wants|requires)$/;

/** Leaves out the daemons of the cluster, because they start after all prerequisites. */
export async function listSiteUnitFiles(files: FileSystemPort): Promise<string[]> {
  const paths = await listFilesRecursively([etcSystemdUnitFolder], files);
  return paths.filter(path => !musterUnitFile.test(path) && !clusterSoftwareUnits.includes(pathToUnitName(path)));
}

function pathToUnitName(path: string): string {
  return dirname(path).endsWith('.d') ? basename(dirname(path), '.d') : basename(path);
}

/** `atBoot` is what `listSiteUnitFiles` gave at the boot. Without it, only the time of a folder shows a removed link. */
export async function mayHaveLostUnitSinceBoot(
  atBoot: readonly string[] | undefined,
  bootTime: Milliseconds,
  node: PrerequisiteForecastContext,
): Promise<boolean> {
  const { files } = node.ports;
  const isChanged = async (path: string) => ((await files.entry(path))?.changedAt ?? 0) > bootTime;
  const paths = await listSiteUnitFiles(files);
  if (atBoot?.some(path => !paths.includes(path))) return true;
  if (atBoot === undefined) {
    const folders = ((await files.list(etcSystemdUnitFolder)) ?? []).map(name => `${etcSystemdUnitFolder}/${name}`);
    const linkFolders = folders.filter(folder => linkFolder.test(folder) && !musterUnitFile.test(folder));
    if ((await Promise.all(linkFolders.map(isChanged))).includes(true)) return true;
  }

  for (const path of paths.filter(file => !linkFolder.test(dirname(file)))) {
    if (!(await isChanged(path))) continue;
    const name = pathToUnitName(path);
    if (!isUnitName(name) || name.includes('@.')) return true;
    if ((await existedAtBoot(name, atBoot ?? paths, files)) && (await mayRunAtBoot(name, node))) return true;
  }
  return false;
}

async function existedAtBoot(name: string, atBoot: readonly string[], files: FileSystemPort): Promise<boolean> {
  const ownFile = `${etcSystemdUnitFolder}/${name}`;
  if (atBoot.includes(ownFile) || name.includes('@')) return true;
  const [own, ...packaged] = await Promise.all(
    listSystemdConfigFolders('system').map(folder => files.entry(`${folder}/${name}`)),
  );
  return own === undefined || packaged.some(Boolean);
}

/** udev or D-Bus may start a static unit. */
async function mayRunAtBoot(name: string, node: PrerequisiteForecastContext): Promise<boolean> {
  return (await node.unit(name)).unitFileState !== 'disabled' || isUnitPulledInAtBoot(name, node);
}
