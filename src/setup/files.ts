/** The files that `muster install` writes: the program, the stop order, and the drop-ins of the daemons. */
import { conditionPath, dropInOf, linksOf, startsFolder, startsTarget } from '../cluster/enabled.ts';
import {
  corosync,
  lastOfTheCluster,
  pacemaker,
  pacemakerRemote,
  pcsd,
  qdevice,
  stopOrderPath,
} from '../cluster/units.ts';
import type { Config } from '../config/config.ts';
import { guardUnit } from '../engine/guard.ts';
import { collect, look, type NodeFacts } from '../findings/node-facts.ts';
import { unitsToStopLater } from '../findings/units.ts';
import type { Files } from '../ports.ts';
import { guardProgram, guardUnit as guardUnitText, schemas, unit as bootUnitText } from './embedded.ts';
import { byHand, filled, manFolder, unitName } from './layout.ts';
import {
  emptyRecord,
  InstallError,
  planFile,
  planRemoval,
  readRecord,
  recordSteps,
  reloadStep,
  runSteps,
  textFile,
  type DesiredFile,
  type FileRecord,
  type InstallContext,
  type InstallRecord,
  type Step,
} from './steps.ts';

const bundlePath = `${byHand.folder}/muster.mjs`;
const runtimePath = `${byHand.folder}/node`;
const distributionRuntime = '/usr/bin/node';

/** Lists the files of an installation by hand, in a safe order. Throws InstallError. */
export async function programFiles(context: InstallContext): Promise<DesiredFile[]> {
  const manPages = await context.manPages();
  const unitFile = (name: string, what: string, text: string) =>
    textFile(`${byHand.unitFolder}/${name}`, what, filled(text, byHand));
  return [
    ...(await commandFiles(context)),
    textFile(byHand.schema, 'the JSON Schema of the prerequisites file, for editors', schemas.file),
    textFile(`${manFolder}/man8/muster.8`, 'the man page of muster', manPages.command),
    textFile(`${manFolder}/man5/muster.yaml.5`, 'the man page of the prerequisites file', manPages.file),
    textFile(`${byHand.folder}/muster-guard`, 'the rejoin guard', guardProgram, 0o755),
    { ...unitFile(guardUnit, 'the unit of the rejoin guard', guardUnitText), mayBeEdited: true },
    { ...unitFile(unitName, 'the boot unit', bootUnitText), mayBeEdited: true },
  ];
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

/** The drop-in that makes systemd stop storage and network after pacemaker, if it is needed. */
export async function stopOrderFiles(node: NodeFacts): Promise<DesiredFile[]> {
  const lines = (await unitsToStopLater(node)).map(name => `After=${name}`);
  const text = `# Written by muster from its prerequisites file: at power-off systemd
# stops these only after pacemaker, which may need them to stop its resources.
[Unit]
${lines.join('\n')}\n`;
  return lines.length > 0 ? [{ ...textFile(stopOrderPath, 'the stop order', text), mayBeEdited: true }] : [];
}

/** Writes and records only the stop order. Throws InstallError. */
export async function applyStopOrder(config: Config, context: InstallContext): Promise<void> {
  const { files, say } = context;
  const record = (await readRecord(files)) ?? emptyRecord;
  const known = record.files.find(({ path }) => path === stopOrderPath);
  const [desired] = await stopOrderFiles(look(config, context));
  const change = desired ? await planFile(files, desired, record) : known && (await planRemoval(files, known));
  if (change?.kept) say(`keep ${stopOrderPath}, because it was edited`);
  if (!change?.step) return;
  const [begin, end] = recordSteps(files, record, [change]);
  await runSteps([begin, change.step, reloadStep(context), end], context);
}

// The files that make muster start a service when it is enabled. They belong to the node, even with a package.
//
// The daemons stay enabled, or their packages would not start them again after an upgrade, and `pcs cluster disable`
// would have nothing to disable. `Upholds=` would fight `pcs cluster stop`. With a condition on the daemons,
// `pcs cluster start` would do nothing and report success.

const { unitFolder } = byHand;
export const presetPath = '/etc/systemd/system-preset/50-muster.preset';
export const targetPath = `${unitFolder}/${startsTarget}`;

/** The record has it as a unit, not as a file. So `muster uninstall` of 0.1.0 enables it, and it starts the daemons. */
const targetText = `# Written by muster install. Enabled daemons are linked in here, and muster.service starts them: no boot reaches this target.
[Unit]
Description=Cluster daemons that muster starts
RefuseManualStart=yes

[Install]
WantedBy=multi-user.target
`;

const head = '# Written by muster install: put lines of your own in another file.\n';
// `systemctl isolate multi-user.target` would otherwise stop everything that muster has started.
const stays = '[Unit]\nIgnoreOnIsolate=yes\n';
// `systemctl rescue` and `systemctl emergency` stop that target, and must still stop the cluster.
const staysUntilRepair = `${stays}PartOf=multi-user.target\n`;
const watchdogs: Record<string, string> = { [corosync]: 'sbd.service', [pacemakerRemote]: 'sbd_remote.service' };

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

export async function targetStep(files: Files): Promise<Step[]> {
  if ((await files.read(targetPath)) === targetText) return [];
  const line = `write ${targetPath} (systemctl enable puts its links there)`;
  return [{ line, run: () => files.write(targetPath, targetText, 0o644) }];
}

/** Returns all of these files except the condition, which has an effect only when the services are enabled. */
export function redirections(config: Pick<Config, 'services'>): DesiredFile[] {
  const dropIn = (unit: string, what: string, text: string) => textFile(dropInOf(unit), what, head + text);
  const units = startedByMuster(config);
  const sbd = units.flatMap(unit => watchdogs[unit] ?? []);
  // The presets of RHEL and SUSE disable every unit that no preset file names.
  const presets = `disable ${startsTarget}\nenable ${unitName}\nenable ${guardUnit}\n`;
  const byMuster = (unit: string) =>
    `${staysUntilRepair}\n[Install]\nWantedBy=\nRequiredBy=\nWantedBy=${pulledInBy(unit)}\n`;
  // On Debian 11 only the boot starts pcsd-ruby. It stops with pcsd, which then answers nothing at its next start.
  const ruby = dropIn(pcsd, `${pcsd} starts pcsd-ruby.service too`, '[Unit]\nWants=pcsd-ruby.service\n');
  return [
    textFile(presetPath, 'keeps presets from changing the autostart', head + presets),
    ...units.map(unit => dropIn(unit, `muster starts ${unit} if it is enabled`, byMuster(unit))),
    ...sbd.map(unit => dropIn(unit, `${unit} runs as long as the cluster`, stays)),
    ...(config.services.some(({ unit }) => unit === pcsd) ? [ruby] : []),
  ];
}

/**
 * After `pcs cluster disable` has removed the links, muster.service does nothing. The unit wants network-online.target,
 * because corosync requires that target and would stop with it, for example at `systemctl isolate multi-user.target`.
 */
export function condition(unit: string): DesiredFile {
  const lines = linksOf(unit).map(link => `ConditionPathExists=|${link}\n`);
  const text = `${head}[Unit]\nWants=network-online.target\n${lines.join('')}`;
  return textFile(conditionPath, `muster starts the cluster as long as ${unit} is enabled`, text);
}

/** Writes the links to disk before the condition, which must not exist without them after a power cut. */
export function linksOnDisk(files: Files): Step {
  return { run: () => files.syncFolder(startsFolder) };
}

/** The unit whose `enable` this file changes. */
export function redirectedBy(path: string): string | undefined {
  const unit = /^\/etc\/systemd\/system\/([^/]+)\.d\/50-muster\.conf$/.exec(path)?.[1];
  const others = [pcsd, ...Object.values(watchdogs)];
  return unit === undefined || others.includes(unit) || unit.endsWith('.target') ? undefined : unit;
}

/** Finds such files that are not in the record, because the record was lost. The condition is last. */
export async function unrecorded(record: InstallRecord, files: Files): Promise<FileRecord[]> {
  const dropIns = ((await files.list(unitFolder)) ?? []).filter(name => name.endsWith('.d'));
  const paths = [presetPath, ...dropIns.map(name => `${unitFolder}/${name}/50-muster.conf`), conditionPath];
  const unknown = paths.filter(path => !record.files.some(known => known.path === path));
  return collect(unknown, async path => {
    const isOurs = (await files.read(path))?.startsWith(head) === true;
    const there = isOurs ? await files.digest(path) : undefined;
    return there ? [{ path, sha256: [there.sha256], replaced: null }] : [];
  });
}
