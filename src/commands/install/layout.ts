/**
 * Defines the paths of muster's files, which differ between a .deb or .rpm package and an installation without a
 * package.
 */
import { createHash } from 'node:crypto';
import type { FileSystemPort, RunningProgramFiles } from '../../system/ports.ts';

export interface InstallPaths {
  readonly command: string;
  /** The folder with muster's internal files. */
  readonly folder: string;
  /** The mount units that may hold the command or that folder, separated by blanks. */
  readonly mounts: string;
  /**
   * The path of the script that starts the cluster if muster cannot run. It must be available even if /usr/local, with
   * the program, is not mounted yet.
   */
  readonly fallback: string;
  /** The path of the script that records crashes. corosync waits for it, so it must not need /usr/local either. */
  readonly guard: string;
  /**
   * The path of the JSON Schema of muster.yaml. A generated muster.yaml names it in its first line, so that editors can
   * validate the file.
   */
  readonly schema: string;
  readonly unitFolder: string;
}

/** The paths without a package, where `muster install` itself copies the program and writes the units. */
export const manualInstallPaths: InstallPaths = {
  command: '/usr/local/sbin/muster',
  folder: '/usr/local/lib/muster',
  mounts: 'usr-local.mount usr-local-sbin.mount usr-local-lib.mount usr-local-lib-muster.mount',
  fallback: '/etc/systemd/muster-fallback',
  guard: '/etc/systemd/muster-guard',
  schema: '/usr/local/lib/muster/schema.json',
  unitFolder: '/etc/systemd/system',
};

/** The paths that the .deb and .rpm use. The package provides these files, so `muster install` copies nothing. */
export const packageInstallPaths: InstallPaths = {
  command: '/usr/sbin/muster',
  folder: '/usr/lib/muster',
  mounts: 'usr.mount',
  fallback: '/usr/lib/muster/muster-fallback',
  guard: '/usr/lib/muster/muster-guard',
  schema: '/usr/share/muster/schema.json',
  unitFolder: '/usr/lib/systemd/system',
};

/**
 * Returns `packageInstallPaths` if the running program is /usr/sbin/muster, and `manualInstallPaths` otherwise. An npm
 * module under /usr does not count as packaged.
 */
export async function detectInstallPaths(
  files: Pick<FileSystemPort, 'realPath'>,
  program: RunningProgramFiles,
): Promise<InstallPaths> {
  const isPackaged =
    program.form === 'executable' && program.executable === (await files.realPath(packageInstallPaths.command));
  return isPackaged ? packageInstallPaths : manualInstallPaths;
}

/**
 * Returns the path at which `muster install` puts one of the units' shell scripts if muster does not come from a
 * package.
 */
export function getScriptInstallPath(name: string): string {
  return name === 'muster-fallback' ? manualInstallPaths.fallback : manualInstallPaths.guard;
}

/** An upgrade keeps this script of an earlier version up to date, because an edited or restored unit may still run it. */
export const earlierGuardPath = `${manualInstallPaths.folder}/muster-guard`;

/** Replaces placeholders such as `@command@` in the text of a unit file with the paths of this installation. */
export function fillUnitTemplate(unit: string, layout: InstallPaths): string {
  return unit.replace(/@(command|mounts|fallback|guard)@/g, (_, field: keyof InstallPaths) => layout[field]);
}

/** Returns the example muster.yaml for a node that has none, with its schema path adjusted to this installation. */
export function renderExampleConfig(example: string, layout: InstallPaths): string {
  return example.replace(manualInstallPaths.schema, layout.schema);
}

/**
 * The SHA-256 of the example muster.yaml that versions 0.1.0 and 0.2.0 installed, by which muster recognises an
 * unedited one after an upgrade.
 */
const earlierStarter = 'bfd19debe467c359e45a7b12d5af62d643e581f9afacec3793f5a3c05258f661';

/** True if the text is the unedited example muster.yaml that `muster install` of any version writes. */
export function isUneditedExampleConfig(text: string, example: string): boolean {
  const asExample = text.replace(packageInstallPaths.schema, manualInstallPaths.schema);
  return asExample === example || createHash('sha256').update(asExample).digest('hex') === earlierStarter;
}

/** The paths of muster.yaml and of the installation's records are the same with and without a package. */
export { defaultConfigPath as configPath } from '../../config/load/load-config.ts';

/** The folder for muster's man pages if muster does not come from a package. */
export const manPageFolder = '/usr/local/share/man';
/** `muster install` keeps a backup of each file that it overwrites here, so that `muster uninstall` can restore it. */
export const replacedFilesBackupFolder = '/var/lib/muster/replaced';
