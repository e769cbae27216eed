/** The files that `muster install` writes and records: the program with its units, and the settings of the node. */
import { enabledMark } from '../boot/enabled.ts';
import { bootUnit, gateUnit, stopOrderUnit, unparkUnit } from '../boot/units.ts';
import { pcsd } from '../cluster/units.ts';
import type { Config } from '../config/config.ts';
import { guardUnit } from '../engine/guard.ts';
import { collect } from '../findings/node-facts.ts';
import type { Files } from '../ports.ts';
import { schemas, units, unitScripts } from './embedded.ts';
import { byHand, filled, manFolder, scriptPath } from './layout.ts';
import {
  InstallError,
  textFile,
  type DesiredFile,
  type FileRecord,
  type InstallContext,
  type InstallRecord,
} from './steps.ts';

/** muster's units that have an [Install] section. The gate comes last, because it makes the boot depend on muster. */
export const unitsToEnable = [guardUnit, unparkUnit, stopOrderUnit, bootUnit, gateUnit];

const bundlePath = `${byHand.folder}/muster.mjs`;
const runtimePath = `${byHand.folder}/node`;
const distributionRuntime = '/usr/bin/node';

/** Lists the files of an installation by hand, in a safe order. Throws InstallError. */
export async function programFiles(context: InstallContext): Promise<DesiredFile[]> {
  const manPages = await context.manPages();
  const scripts = Object.entries(unitScripts).map(([name, text]) =>
    textFile(scriptPath(name), 'a script of the units', text, 0o755),
  );
  // The boot unit comes last, because it may be enabled already, and it needs the others.

  const names = [...Object.keys(units).filter(name => name !== bootUnit), bootUnit];
  return [
    ...(await commandFiles(context)),
    textFile(byHand.schema, 'the JSON Schema of the prerequisites file, for editors', schemas.file),
    textFile(`${manFolder}/man8/muster.8`, 'the man page of muster', manPages.command),
    textFile(`${manFolder}/man5/muster.yaml.5`, 'the man page of the prerequisites file', manPages.file),
    ...scripts,
    ...names.map(unitFile),
  ];
}

export function unitFile(name: string): DesiredFile {
  const text = filled(units[name] ?? '', byHand);
  const what = name === bootUnit ? 'the boot unit' : 'a unit of muster';
  return { ...textFile(`${byHand.unitFolder}/${name}`, what, text), mayBeEdited: true };
}

async function commandFiles({ files, program }: InstallContext): Promise<DesiredFile[]> {
  const copyOf = async (from: string, path: string, what: string, mode: number) => {
    const source = await files.digest(from);
    if (!source) throw new InstallError('program-gone', { file: from });
    return { path, what, mode, sha256: source.sha256, content: { copyOf: from } };
  };
  if (program.form === 'source') throw new InstallError('not-built');
  if (program.form === 'executable') return [await copyOf(program.executable, byHand.command, 'the program', 0o755)];

  const runtime = (await files.realPath(program.runtime)) ?? program.runtime;
  // Use the distribution's Node.js, because it gets security updates. Copy any other, because it may be removed.
  const shared = runtime === (await files.realPath(distributionRuntime));
  const launcher = `#!/bin/sh\n# Written by muster install.\nexec ${shared ? distributionRuntime : runtimePath} ${bundlePath} "$@"\n`;
  return [
    await copyOf(program.bundle, bundlePath, 'the program', 0o644),
    ...(shared ? [] : [await copyOf(runtime, runtimePath, 'Node.js', 0o755)]),
    textFile(byHand.command, 'the command', launcher, 0o755),
  ];
}

// The remaining files are settings of the node, so `muster install` writes them even with a package.

const installedHead = '# Written by muster install: put lines of your own in another file.\n';

const nodeFile = (path: string, what: string, text: string): DesiredFile => textFile(path, what, installedHead + text);

/** The presets of RHEL and SUSE disable every unit that no preset file names. */
const presets = nodeFile(
  '/etc/systemd/system-preset/50-muster.preset',
  'keeps presets from disabling muster',
  unitsToEnable.map(unit => `enable ${unit}\n`).join(''),
);

/** needrestart would restart a waiting muster, and block apt until that run has ended. */
const needrestart = nodeFile(
  '/etc/needrestart/conf.d/muster.conf',
  'needrestart leaves a waiting muster alone',
  '$nrconf{override_rc}{qr(^muster[-.])} = 0;\n',
);

/** On Debian 11 only the boot starts pcsd-ruby. It stops with pcsd, which then answers nothing at its next start. */
const pcsdRuby = nodeFile(
  `${byHand.unitFolder}/${pcsd}.d/50-muster.conf`,
  `${pcsd} starts pcsd-ruby.service too`,
  '[Unit]\nWants=pcsd-ruby.service\n',
);

/**
 * An earlier boot unit hid /home, /tmp and devices, and its program could see past that. This program cannot, so this
 * drop-in switches the hiding off.
 */
export const withoutNamespace = nodeFile(
  `${byHand.unitFolder}/${bootUnit}.d/40-sandbox.conf`,
  `your copy of an earlier ${bootUnit} hides no files from muster`,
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

export const enabledMarkFile = nodeFile(
  enabledMark,
  'muster starts the cluster as long as it is enabled',
  '# muster install has enabled the cluster. While this file exists, muster does not start a disabled cluster at boot.\n',
);

/** True for a file of the node that `muster install` of any version has written. */
export function isWrittenByMuster(text: string | undefined): boolean {
  return text?.startsWith('# Written by muster') === true;
}

/**
 * Adds muster's own files that the record lacks, as after its loss. Otherwise they would be kept as somebody else's.
 */
export async function withUnrecorded(record: InstallRecord, files: Files): Promise<InstallRecord> {
  const paths = [presets, needrestart, pcsdRuby, withoutNamespace, enabledMarkFile].map(({ path }) => path);
  const unknown = paths.filter(path => !record.files.some(known => known.path === path));
  const found = await collect(unknown, async (path): Promise<FileRecord[]> => {
    const there = isWrittenByMuster(await files.read(path)) ? await files.digest(path) : undefined;
    return there ? [{ path, sha256: [there.sha256], replaced: null }] : [];
  });
  return { ...record, files: [...record.files, ...found] };
}

/** Returns the node's files except `enabledMarkFile`, which has to wait until the daemons are enabled. */
export function nodeFiles({ services }: Pick<Config, 'services'>): DesiredFile[] {
  return [presets, needrestart, ...(services.some(({ unit }) => unit === pcsd) ? [pcsdRuby] : [])];
}
