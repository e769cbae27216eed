/**
 * Makes the cluster daemons wait for muster at boot, for `muster install` and for a package upgrade. It enables
 * muster's units, then the daemons, and last writes the file that makes muster obey `pcs cluster disable`. In this
 * order, an interruption at any step leaves a node that still starts its whole cluster.
 */
import { bootLink, enabledMark } from '../gate/enabled.ts';
import { enableCluster, forThisNode } from '../cluster/remedies.ts';
import { clusterDaemons, corosync, lastOfTheCluster, pacemaker, pcsd, qdevice } from '../cluster/units.ts';
import type { Config } from '../config/config.ts';
import { guardUnit } from '../engine/guard.ts';
import { logError } from '../lib/debug-log.ts';
import { unitFolder } from '../outlook/outlook.ts';
import { collect } from '../lib/flat-map-async.ts';
import { dropInSteps, type DropIn } from './drop-ins.ts';
import { keepsEarlierSandbox, onlyStartsDaemon, planUndoing } from './earlier-versions.ts';
import { enabledMarkFile, nodeFiles, unitsToEnable, withoutNamespace } from './files.ts';
import type { OldBoot } from './old-boot.ts';
import { planFile, fileSteps, type FileChange, type InstallRecord, type OfflineContext, type Step } from './steps.ts';
import { unitStep, type UnitFiles } from './unit-files.ts';

interface BootTakeoverPlan {
  readonly steps: readonly Step[];
  /**
   * The files that the steps write or remove. The caller lists them in install.json, so that `muster uninstall` can
   * undo the changes.
   */
  readonly changes: readonly FileChange[];
  /** Units that muster has disabled, and that stay so until `muster uninstall`. */
  readonly keptDisabled: readonly string[];
  readonly notes: readonly string[];
}

interface TakeoverOptions {
  readonly record: InstallRecord;
  /** Only a first installation knows this. */
  readonly oldBoot?: OldBoot | undefined;
  readonly dropIns: readonly DropIn[];
  readonly unitFiles: UnitFiles;
  /**
   * True if `muster install` writes the unit files itself, because there is no package. It then also replaces unit
   * files that install.json does not list.
   */
  readonly writesUnits?: boolean;
}

/**
 * Returns the steps that enable muster's units and the cluster daemons, and that undo the setup of earlier versions. It
 * runs none of them.
 */
export async function planTakeover(
  config: Config,
  options: TakeoverOptions,
  context: OfflineContext,
): Promise<BootTakeoverPlan> {
  const { record, dropIns, unitFiles, writesUnits = false } = options;
  const { files } = context;
  const isFirst = (await files.type(enabledMark)) === undefined;
  const last = lastOfTheCluster(config.services.map(({ unit }) => unit));
  const lastState = last === undefined ? '' : await unitFiles.stateOf(last);
  const isLastUsable = !/^(|not-found|masked.*|bad)$/.test(lastState);
  const isLastMissing = isFirst && !isLastUsable;

  const ownUnits = await collect(unitsToEnable, async unit => {
    const state = await unitFiles.stateOf(unit);
    // Do not fail if an administrator has masked muster-guard.service, which detects crashes. The boot works without
    // it.
    const isRefused = unit === guardUnit && state.startsWith('masked');
    return state === 'enabled' || isRefused ? [] : [unit];
  });

  const forEarlierUnit = (await keepsEarlierSandbox(record, writesUnits, files)) ? [withoutNamespace] : [];
  const written = await Promise.all(
    [...nodeFiles(config), ...forEarlierUnit].map(file => planFile(files, file, record)),
  );
  const mark = isLastMissing ? [] : [await planFile(files, enabledMarkFile, record)];
  const { removals, relinking, unlinking } = await planUndoing(record, unitFiles, context);

  const keptDisabled = await collect(record.units, async unit => ((await onlyStartsDaemon(unit, files)) ? [unit] : []));
  const services = isFirst ? await servicesToEnable(config, options) : [];
  const wanted = listUnitsToEnable(services, record, isFirst && isLastUsable).filter(
    unit => !keptDisabled.includes(unit),
  );
  const disabled = await collect(wanted, async unit => ((await unitFiles.stateOf(unit)) === 'disabled' ? [unit] : []));
  const enable = (unit: string) =>
    unitStep('enable', unit, unitFiles, record.units.includes(unit) ? 'muster had disabled it' : '');

  const linksOnDisk: Step = { run: () => files.syncFolder(bootLink('')) };
  const marking = fileSteps(mark).flatMap(step => [linksOnDisk, step]);
  const isClusterDisabled = !isFirst && lastState === 'disabled' && !relinking.some(({ unit }) => unit === last);

  const steps = [
    ...ownUnits.map(unit => unitStep('enable', unit, unitFiles)),
    ...fileSteps(written),
    ...(await dropInSteps(dropIns, files)),
    // If the administrator has disabled the cluster, first overwrite the drop-in with which muster 0.2.0 then kept
    // muster.service from running. muster.service must run at boot to hold back the units that the next steps enable.
    ...(isClusterDisabled ? marking : []),
    ...fileSteps(removals),
    ...relinking,
    ...disabled.map(enable),
    ...(isClusterDisabled ? [] : marking),
    ...unlinking,
  ];

  const problem = isLastMissing && last !== undefined ? await explainUnusable(last, lastState, context) : undefined;
  const notes = await Promise.all(buildNotes(config, isClusterDisabled, problem).map(note => forThisNode(note, files)));
  notes.push(...(await notesOnDisabled(config, disabled, unitFiles)));
  // muster 0.1.0 disabled the cluster daemons. While pacemaker is missing or masked, install.json keeps listing them,
  // so that they are enabled later.
  const notYet = isLastMissing ? record.units.filter(isOfTheCluster) : [];
  return { steps, changes: [...written, ...removals, ...mark], keptDisabled: [...keptDisabled, ...notYet], notes };
}

/** systemd runs a unit with a broken drop-in, but then cannot say whether it is enabled. */
async function explainUnusable(unit: string, state: string, { files }: OfflineContext): Promise<string> {
  if (state.startsWith('masked')) return `${unit} is masked`;

  const folder = `${unitFolder}/${unit}.d`;
  const dropIns = ((await files.list(folder)) ?? []).filter(name => name.endsWith('.conf'));
  for (const path of [`${unitFolder}/${unit}`, ...dropIns.map(name => `${folder}/${name}`)]) {
    const lines = ((await files.read(path).catch(logError)) ?? '').split('\n').map(line => line.trim());
    const index = lines.findIndex(line => line.startsWith('[') && !line.endsWith(']'));
    if (index >= 0) return `systemd cannot read ${path}:${index + 1}, where a [Section] needs a line of its own`;
  }
  return `${unit} is missing or has a broken file (see: systemd-analyze verify ${unit})`;
}

function buildNotes({ services }: Config, isClusterDisabled: boolean, daemonProblem: string | undefined): string[] {
  const notes: string[] = [];
  if (isClusterDisabled)
    notes.push(
      `the cluster is disabled on this node, so muster does not start it at boot; to enable it: ${enableCluster(services)}`,
    );
  if (daemonProblem !== undefined)
    notes.push(
      `${daemonProblem}, so muster starts the cluster even if it is disabled; once that is fixed: muster install`,
    );
  return notes;
}

/** Explains the services that stay disabled, while the units in `enabling` do not. */
async function notesOnDisabled(
  { services }: Config,
  enabling: readonly string[],
  unitFiles: UnitFiles,
): Promise<string[]> {
  const staysDisabled = async (unit: string) =>
    !enabling.includes(unit) && (await unitFiles.stateOf(unit)) === 'disabled';
  const notes: string[] = [];
  if (enabling.includes(pacemaker) && (await staysDisabled(corosync)))
    notes.push(`${corosync} still shows as disabled, which is right, because ${pacemaker} starts it at boot`);
  if (mayPcsdStartFirst(services) && (await staysDisabled(pcsd)))
    notes.push(`${pcsd} is disabled, so it is down while muster waits; to change that: systemctl enable pcsd`);
  return notes;
}

/** An enabled pcsd starts at once, so it would not wait for what the file puts before it. */
function mayPcsdStartFirst(services: Config['services']): boolean {
  return services.some(({ unit, evenIfHeld, requires }) => unit === pcsd && evenIfHeld && requires.length === 0);
}

/**
 * True for the cluster daemons, corosync-qdevice and pcsd. If one is disabled after the first `muster install`, muster
 * takes that as the administrator's choice and leaves it.
 */
export function isOfTheCluster(unit: string): boolean {
  return [...clusterDaemons, qdevice, pcsd].includes(unit);
}

/**
 * Returns the units that `muster install` enables: those that an earlier muster version disabled, and the `services` of a
 * first installation.
 */
function listUnitsToEnable(services: readonly string[], record: InstallRecord, isFirst: boolean): string[] {
  if (!isFirst) return record.units.filter(unit => !isOfTheCluster(unit));
  // Enable pacemaker before corosync. If only corosync were enabled, a package upgrade could restart it without
  // pacemaker.
  return [...new Set([...services, ...record.units])].sort((a, b) => Number(b === pacemaker) - Number(a === pacemaker));
}

/**
 * Returns the services that need a link of their own. A service that another one pulls in gets none,
 * because `crm cluster disable` would leave it enabled. The link of the last daemon says that the cluster is enabled.
 * pcsd gets one only with a cluster that was disabled. Beside an enabled cluster, a disabled pcsd is somebody's choice.
 */
async function servicesToEnable({ services }: Config, { unitFiles, oldBoot }: TakeoverOptions): Promise<string[]> {
  const units = services.map(({ unit }) => unit).filter(unit => unit !== pcsd);
  const last = lastOfTheCluster(units);
  const kept = new Set<string>();
  const pulledIn = new Set<string>();
  for (const unit of new Set([last ?? [], units.toReversed()].flat())) {
    if (unit === last || !(pulledIn.has(unit) || (await unitFiles.isPulledIn(unit)))) kept.add(unit);
    for (const other of await unitFiles.pulledInBy(unit)) pulledIn.add(other);
  }
  const needsPcsd = oldBoot?.disabled.includes(last ?? '') === true && mayPcsdStartFirst(services);
  return [...units.filter(unit => kept.has(unit)), ...(needsPcsd ? [pcsd] : [])];
}
