/**
 * Lists the files that `muster install` writes: the program, its systemd units, and settings for other tools such as
 * needrestart.
 */
import { pcsd } from '../../cluster/unit-names.ts';
import type { Config } from '../../config/config.ts';
import { flatMapAsync } from '../../lib/flat-map-async.ts';
import { daemonsEnabledFlagPath } from '../../start/gate/cluster-enabled.ts';
import { rejoinGuardUnit } from '../../start/rejoin/crash-records.ts';
import { gateUnit, musterServiceUnit, stopOrderUnit, unparkUnit } from '../../system/muster-units.ts';
import type { FileSystemPort } from '../../system/ports.ts';
import { jsonSchemaTexts, unitFileTemplates, unitShellScripts } from './embedded/texts.ts';
import {
  earlierGuardPath,
  fillUnitTemplate,
  getScriptInstallPath,
  manPageFolder,
  manualInstallPaths,
} from './layout.ts';
import {
  buildTextFileToInstall,
  InstallError,
  type FileToInstall,
  type InstallContext,
  type InstalledFileRecord,
  type InstallRecord,
} from './steps/steps.ts';

/**
 * The units that `muster install` enables, in this order. muster-gate.service comes last, because it makes the cluster
 * daemons wait for muster at boot.
 */
export const musterUnitsToEnable = [rejoinGuardUnit, unparkUnit, stopOrderUnit, musterServiceUnit, gateUnit];

const bundlePath = `${manualInstallPaths.folder}/muster.mjs`;
const runtimePath = `${manualInstallPaths.folder}/node`;
const distributionRuntime = '/usr/bin/node';

/**
 * Lists the program, man pages, scripts and units that `muster install` writes when no package provides them.
 * muster.service comes after the files that it needs. Throws InstallError.
 */
export async function listProgramFilesToInstall(
  context: InstallContext,
  record: InstallRecord,
): Promise<FileToInstall[]> {
  const scripts = Object.keys(unitShellScripts).map(buildScriptToInstall);
  if (record.files.some(({ path }) => path === earlierGuardPath))
    scripts.push({ ...buildScriptToInstall('muster-guard'), path: earlierGuardPath });
  // Write muster.service last, because it may already be enabled, and a reboot half-way must find the other units that
  // it needs.

  const names = [...Object.keys(unitFileTemplates).filter(name => name !== musterServiceUnit), musterServiceUnit];
  return [
    ...(await commandFiles(context)),
    buildTextFileToInstall(
      manualInstallPaths.schema,
      'the JSON Schema of the prerequisites file, for editors',
      jsonSchemaTexts.file,
    ),
    ...(await manPageFiles(context)),
    ...scripts,
    ...names.map(buildUnitFileToInstall),
  ];
}

/** Leaves out a page whose path is a link, because `npm install -g` has then put the page there. */
async function manPageFiles(context: InstallContext): Promise<FileToInstall[]> {
  const manPages = await context.manPages();
  const pages = [
    buildTextFileToInstall(`${manPageFolder}/man8/muster.8`, 'the man page of muster', manPages.command),
    buildTextFileToInstall(
      `${manPageFolder}/man5/muster.yaml.5`,
      'the man page of the prerequisites file',
      manPages.file,
    ),
  ];
  return flatMapAsync(pages, async page => ((await context.files.entry(page.path))?.type === 'symlink' ? [] : [page]));
}

export function buildUnitFileToInstall(name: string): FileToInstall {
  const text = fillUnitTemplate(unitFileTemplates[name] ?? '', manualInstallPaths);
  const what = name === musterServiceUnit ? 'the boot unit' : 'a unit of muster';
  return { ...buildTextFileToInstall(`${manualInstallPaths.unitFolder}/${name}`, what, text), mayBeEdited: true };
}

async function commandFiles({ files, program }: InstallContext): Promise<FileToInstall[]> {
  const copyOf = async (from: string, path: string, what: string, mode: number) => {
    const source = await files.digest(from);
    if (!source) throw new InstallError('program-gone', { file: from });
    return { path, what, mode, sha256: source.sha256, content: { copyOf: from } };
  };
  if (program.form === 'source') throw new InstallError('not-built');
  if (program.form === 'executable')
    return [await copyOf(program.executable, manualInstallPaths.command, 'the program', 0o755)];

  const runtime = (await files.realPath(program.runtime)) ?? program.runtime;
  // If muster runs on /usr/bin/node, keep using that, because it gets security updates. Install a private copy of any
  // other Node.js, because the original may be removed.
  const shared = runtime === (await files.realPath(distributionRuntime));
  const launcher = `#!/bin/sh\n# Written by muster install.\nexec ${shared ? distributionRuntime : runtimePath} ${bundlePath} "$@"\n`;
  // Node.js comes first, because the new program may refuse the old one if the upgrade is interrupted.
  return [
    ...(shared ? [] : [await copyOf(runtime, runtimePath, 'Node.js', 0o755)]),
    await copyOf(program.bundle, bundlePath, 'the program', 0o644),
    buildTextFileToInstall(manualInstallPaths.command, 'the command', launcher, 0o755),
  ];
}

// No package contains the files defined below, so `muster install` writes them even if muster came from a .deb or .rpm.

const installedHead = '# Written by muster install: put lines of your own in another file.\n';

const nodeFile = (path: string, what: string, text: string): FileToInstall =>
  buildTextFileToInstall(path, what, installedHead + text);

/**
 * A systemd preset file that keeps muster's units enabled. On RHEL and SUSE, `systemctl preset` disables every unit
 * that no preset file names.
 */
const presets = nodeFile(
  '/etc/systemd/system-preset/50-muster.preset',
  'keeps presets from disabling muster',
  musterUnitsToEnable.map(unit => `enable ${unit}\n`).join(''),
);

/**
 * Tells needrestart to leave muster's units alone. Restarting a muster that waits for prerequisites would block apt
 * until the wait ends.
 */
const needrestart = nodeFile(
  '/etc/needrestart/conf.d/muster.conf',
  'needrestart leaves a waiting muster alone',
  '$nrconf{override_rc}{qr(^muster[-.])} = 0;\n',
);

/**
 * A drop-in that makes pcsd start its helper pcsd-ruby. On Debian 11 the helper stops with pcsd but starts only at
 * boot, so a restarted pcsd would not answer.
 */
const pcsdRuby = nodeFile(
  `${manualInstallPaths.unitFolder}/${pcsd}.d/50-muster.conf`,
  `${pcsd} starts pcsd-ruby.service too`,
  '[Unit]\nWants=pcsd-ruby.service\n',
);

/**
 * A drop-in that switches off the sandbox in an administrator's copy of an old muster.service. That sandbox hides
 * /home, /tmp and devices, which muster must see to check prerequisites.
 */
export const sandboxDisablingDropIn = nodeFile(
  `${manualInstallPaths.unitFolder}/${musterServiceUnit}.d/40-sandbox.conf`,
  `your copy of an earlier ${musterServiceUnit} hides no files from muster`,
  `[Service]
ProtectSystem=no
ProtectHome=no
PrivateTmp=no
PrivateDevices=no
ProtectProc=default
ProtectHostname=no
ProtectKernelLogs=no
BindReadOnlyPaths=
`,
);

export const clusterEnabledMarkerFile = nodeFile(
  daemonsEnabledFlagPath,
  'muster starts the cluster as long as it is enabled',
  '# muster install has enabled the cluster. While this file exists, muster does not start a disabled cluster at boot.\n',
);

/**
 * True if the text begins with the `# Written by muster` header, which every version of `muster install` puts on its
 * configuration files.
 */
export function isWrittenByMuster(text: string | undefined): boolean {
  return text?.startsWith('# Written by muster') === true;
}

/**
 * Adds files with muster's header to the list of installed files (install.json) if they are missing there. Otherwise
 * muster would treat them as the administrator's and never remove them.
 */
export async function addUnrecordedFiles(record: InstallRecord, files: FileSystemPort): Promise<InstallRecord> {
  const paths = [presets, needrestart, pcsdRuby, sandboxDisablingDropIn, clusterEnabledMarkerFile].map(
    ({ path }) => path,
  );
  const unknown = paths.filter(path => !record.files.some(known => known.path === path));
  const found = await flatMapAsync(unknown, async (path): Promise<InstalledFileRecord[]> => {
    const digest = isWrittenByMuster(await files.read(path)) ? await files.digest(path) : undefined;
    return digest ? [{ path, sha256: [digest.sha256], replaced: null }] : [];
  });
  return { ...record, files: [...record.files, ...found] };
}

/**
 * Returns the configuration files that `muster install` writes for systemd presets, needrestart and pcsd.
 * `clusterEnabledMarkerFile` is not among them, because it is written only after the daemons are enabled.
 */
export function listSystemConfigFilesToInstall({ services }: Pick<Config, 'services'>): FileToInstall[] {
  return [presets, needrestart, ...(services.some(({ unit }) => unit === pcsd) ? [pcsdRuby] : [])];
}

export function buildScriptToInstall(name: string): FileToInstall {
  const text = unitShellScripts[name];
  if (text === undefined) throw new Error(`muster has no script ${name}`);
  return buildTextFileToInstall(getScriptInstallPath(name), 'a script of the units', text, 0o755);
}
