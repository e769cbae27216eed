/** Writes the files that make muster start a service when it is enabled. They belong to the node, even with a package. */
import { conditionPath, dropInOf, linksOf, startsFolder, startsTarget } from '../cluster/enabled.ts';
import { corosync, lastOfTheCluster, pacemaker, pacemakerRemote } from '../cluster/units.ts';
import type { Config } from '../config/config.ts';
import { guardUnit } from '../engine/guard.ts';
import { unitName } from './layout.ts';
import {
  textFile,
  type DesiredFile,
  type FileRecord,
  type InstallContext,
  type InstallRecord,
  type Step,
} from './steps.ts';

const folder = '/etc/systemd/system';
export const presetPath = '/etc/systemd/system-preset/50-muster.preset';
export const targetPath = `${folder}/${startsTarget}`;

/** This file is not in the record. So `muster uninstall` of 0.1.0 keeps and enables it, and it then starts the services at boot. */
const targetText = `# Written by muster install. Enabled daemons are linked in here, and muster.service starts them: no boot reaches this target.
[Unit]
Description=Cluster daemons that muster starts
RefuseManualStart=yes

[Install]
WantedBy=multi-user.target
`;

const head = '# Written by muster install: put lines of your own in another file.\n';
// `systemctl isolate multi-user.target` would otherwise stop everything that muster has started.
const stays = `[Unit]
IgnoreOnIsolate=yes
`;
// `systemctl rescue` and `systemctl emergency` stop that target, and must still stop the cluster.
const staysUntilRepair = `${stays}PartOf=multi-user.target
`;
const qdevice = 'corosync-qdevice.service';
const watchdogs: Readonly<Record<string, string>> = {
  [corosync]: 'sbd.service',
  [pacemakerRemote]: 'sbd_remote.service',
};

const pcsd = 'pcsd.service';

/** Units that muster starts if they are enabled; pacemaker is last. pcsd starts by itself. */
export function startedByMuster({ services }: Pick<Config, 'services'>): string[] {
  const units = services.map(({ unit }) => unit).filter(unit => unit !== pcsd && unit !== qdevice);
  const last = lastOfTheCluster(units);
  const device = last === pacemaker ? [qdevice] : [];
  return [...units.filter(unit => unit !== last), ...device, ...(last === undefined ? [] : [last])];
}

/** The unit that `enable` links it to. The quorum device starts with pacemaker. */
export function pulledInBy(unit: string): string {
  return unit === qdevice ? pacemaker : startsTarget;
}

export async function targetStep({ files }: Pick<InstallContext, 'files'>): Promise<Step[]> {
  if ((await files.read(targetPath)) === targetText) return [];
  const line = `write ${targetPath} (systemctl enable puts its links there)`;
  return [{ line, run: () => files.write(targetPath, targetText, 0o644) }];
}

/** Returns all of these files except the condition, which has an effect only when the services are enabled. */
export function redirections(config: Pick<Config, 'services'>): DesiredFile[] {
  const units = startedByMuster(config);
  return [
    // The presets of RHEL and SUSE disable every unit that no preset file names.
    file(presetPath, 'keeps presets from changing the autostart', [
      `disable ${startsTarget}\n`,
      ...[unitName, guardUnit].map(unit => `enable ${unit}\n`),
    ]),
    ...units.map(unit =>
      file(dropInOf(unit), `muster starts ${unit} if it is enabled`, [
        staysUntilRepair,
        `\n[Install]\nWantedBy=\nRequiredBy=\nWantedBy=${pulledInBy(unit)}\n`,
      ]),
    ),
    ...units
      .flatMap(unit => watchdogs[unit] ?? [])
      .map(unit => file(dropInOf(unit), `${unit} runs as long as the cluster`, [stays])),
    // On Debian 11 only the boot starts pcsd-ruby.service. It stops with pcsd, which then answers nothing at its next start.
    ...config.services
      .filter(({ unit }) => unit === pcsd)
      .map(() => file(dropInOf(pcsd), `${pcsd} starts pcsd-ruby.service too`, ['[Unit]\nWants=pcsd-ruby.service\n'])),
  ];
}

/**
 * After `pcs cluster disable` has removed the links, muster.service does nothing. The unit wants network-online.target, because corosync requires
 * that target and would stop with it, for example at `systemctl isolate multi-user.target`.
 */
export function condition(unit: string): DesiredFile {
  const lines = linksOf(unit).map(link => `ConditionPathExists=|${link}\n`);
  const text = ['[Unit]\nWants=network-online.target\n', ...lines];
  return file(conditionPath, `muster starts the cluster as long as ${unit} is enabled`, text);
}

/** True if the file changes how other units start. It may only be written when muster is enabled. */
export function isBesideDaemons(path: string): boolean {
  return path === presetPath || path.endsWith('.d/50-muster.conf');
}

/** Writes the links to disk before the condition, which must not exist without them after a power cut. */
export function linksOnDisk({ files }: Pick<InstallContext, 'files'>): Step {
  return { line: undefined, run: () => files.syncFolder(startsFolder) };
}

/** The unit whose `enable` this file changes. */
export function redirectedBy(path: string): string | undefined {
  const unit = /^\/etc\/systemd\/system\/([^/]+)\.d\/50-muster\.conf$/.exec(path)?.[1];
  const others = [pcsd, ...Object.values(watchdogs)];
  return unit === undefined || others.includes(unit) || unit.endsWith('.target') ? undefined : unit;
}

/** Finds such files that are not in the record, because the record was lost. The condition is last. */
export async function unrecorded(
  record: InstallRecord,
  { files }: Pick<InstallContext, 'files'>,
): Promise<FileRecord[]> {
  const dropIns = ((await files.list(folder)) ?? []).filter(name => name.endsWith('.d'));
  const paths = [presetPath, ...dropIns.map(name => `${folder}/${name}/50-muster.conf`), conditionPath];
  const unknown = paths.filter(path => !record.files.some(known => known.path === path));
  const found = unknown.map(async path => {
    const isOurs = (await files.read(path))?.startsWith(head) === true;
    const there = isOurs ? await files.digest(path) : undefined;
    return there ? [{ path, sha256: [there.sha256], replaced: null }] : [];
  });
  return (await Promise.all(found)).flat();
}

function file(path: string, what: string, text: readonly string[]): DesiredFile {
  return textFile({ path, what, mode: 0o644, text: `${head}${text.join('')}`, mayBeEdited: false });
}
