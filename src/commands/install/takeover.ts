/**
 * Makes the cluster daemons wait for muster at boot, for `muster install` and for a package upgrade. It enables
 * muster's units, then the daemons, and last writes the file that makes muster obey `pcs cluster disable`. In this
 * order, an interruption at any step leaves a node that still starts its whole cluster.
 */
import { etcSystemdUnitFolder } from '../../advice/next-boot/prerequisites/prerequisite-forecast.ts';
import { adaptCommandsToNode, buildEnableClusterCommand } from '../../cluster/remedies.ts';
import {
  clusterDaemonUnits,
  corosync,
  findLastClusterDaemon,
  pacemaker,
  pcsd,
  qdevice,
} from '../../cluster/unit-names.ts';
import type { Config } from '../../config/config.ts';
import { logError } from '../../lib/debug-log.ts';
import { flatMapAsync } from '../../lib/flat-map-async.ts';
import { enablementSymlinkPath, hasInstallEnabledDaemons } from '../../start/gate/cluster-enabled.ts';
import { rejoinGuardUnit } from '../../start/rejoin/crash-records.ts';
import { isClusterDaemonTrigger, keepsLegacySandboxedUnit, planLegacyCleanup } from './earlier-versions.ts';
import {
  clusterEnabledMarkerFile,
  listSystemConfigFilesToInstall,
  musterUnitsToEnable,
  sandboxDisablingDropIn,
} from './files.ts';
import type { PreInstallBootRecord } from './old-boot.ts';
import {
  collectFileChangeSteps,
  planFileWrite,
  type InstallRecord,
  type InstallStep,
  type OfflineInstallContext,
  type PlannedFileChange,
} from './steps/steps.ts';
import { planEnableOrDisable, type UnitEnabler } from './steps/unit-files.ts';

interface BootTakeoverPlan {
  /** These steps come before install.json is marked as incomplete, because it then no longer stands in for the flag. */
  readonly restoringFlag: readonly InstallStep[];
  readonly steps: readonly InstallStep[];
  /**
   * The files that the steps write or remove. The caller lists them in install.json, so that `muster uninstall` can
   * undo the changes.
   */
  readonly changes: readonly PlannedFileChange[];
  /** Units that muster has disabled, and that stay so until `muster uninstall`. */
  readonly keptDisabled: readonly string[];
  readonly notes: readonly string[];
}

interface TakeoverOptions {
  readonly record: InstallRecord;
  /** Only a first installation knows this. */
  readonly oldBoot?: PreInstallBootRecord | undefined;
  readonly dropInSteps: readonly InstallStep[];
  readonly unitFiles: UnitEnabler;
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
export async function planBootTakeover(
  config: Config,
  options: TakeoverOptions,
  context: OfflineInstallContext,
): Promise<BootTakeoverPlan> {
  const { record, dropInSteps, unitFiles, writesUnits = false } = options;
  const { files } = context;
  const isFirst = !(await hasInstallEnabledDaemons(files));
  const last = findLastClusterDaemon(config.services.map(({ unit }) => unit));
  const lastState = last === undefined ? '' : await unitFiles.stateOf(last);
  const isLastUsable = !/^(|not-found|masked.*|bad)$/.test(lastState);
  const isLastMissing = isFirst && !isLastUsable;

  const ownUnits = await flatMapAsync(musterUnitsToEnable, async unit => {
    const state = await unitFiles.stateOf(unit);
    // Do not fail if an administrator has masked muster-guard.service, which detects crashes. The boot works without
    // it.
    const isRefused = unit === rejoinGuardUnit && state.startsWith('masked');
    return state === 'enabled' || isRefused ? [] : [unit];
  });

  const forEarlierUnit = (await keepsLegacySandboxedUnit(record, writesUnits, files)) ? [sandboxDisablingDropIn] : [];
  const written = await Promise.all(
    [...listSystemConfigFilesToInstall(config), ...forEarlierUnit].map(file => planFileWrite(files, file, record)),
  );
  const mark = isLastMissing ? [] : [await planFileWrite(files, clusterEnabledMarkerFile, record)];
  const { removals, relinking, unlinking } = await planLegacyCleanup(record, unitFiles, context);

  const keptDisabled = await flatMapAsync(record.units, async unit =>
    (await isClusterDaemonTrigger(unit, files)) ? [unit] : [],
  );
  const services = isFirst ? await servicesToEnable(config, options) : [];
  const wanted = listUnitsToEnable(services, record, isFirst && isLastUsable).filter(
    unit => !keptDisabled.includes(unit),
  );
  const disabled = await flatMapAsync(wanted, async unit =>
    (await unitFiles.stateOf(unit)) === 'disabled' ? [unit] : [],
  );
  const enable = (unit: string) =>
    planEnableOrDisable('enable', unit, unitFiles, record.units.includes(unit) ? 'muster had disabled it' : '');

  const { restoringFlag, marking } = await planFlagSteps(mark, isFirst, context);
  const isClusterDisabled = !isFirst && lastState === 'disabled' && !relinking.some(({ unit }) => unit === last);

  const steps = [
    ...ownUnits.map(unit => planEnableOrDisable('enable', unit, unitFiles)),
    ...collectFileChangeSteps(written),
    ...dropInSteps,
    // If the administrator has disabled the cluster, first overwrite the drop-in with which muster 0.2.0 then kept
    // muster.service from running. muster.service must run at boot to hold back the units that the next steps enable.
    ...(isClusterDisabled ? marking : []),
    ...collectFileChangeSteps(removals),
    ...relinking,
    ...disabled.map(enable),
    ...(isClusterDisabled ? [] : marking),
    ...unlinking,
  ];

  const problem = isLastMissing && last !== undefined ? await explainUnusable(last, lastState, context) : undefined;
  const notes = await Promise.all(
    buildNotes(config, isClusterDisabled, problem).map(note => adaptCommandsToNode(note, files)),
  );
  notes.push(...(await notesOnDisabled(config, disabled, unitFiles)));
  // muster 0.1.0 disabled the cluster daemons. While pacemaker is missing or masked, install.json keeps listing them,
  // so that they are enabled later.
  const notYet = isLastMissing ? record.units.filter(isClusterOrPcsdUnit) : [];
  const changes = [...written, ...removals, ...mark];
  return { restoringFlag, steps, changes, keptDisabled: [...keptDisabled, ...notYet], notes };
}

/** Returns the steps that write the flag, as `restoringFlag` if `systemctl revert muster` has removed it. */
async function planFlagSteps(
  mark: readonly PlannedFileChange[],
  isFirst: boolean,
  { files }: OfflineInstallContext,
): Promise<Record<'restoringFlag' | 'marking', InstallStep[]>> {
  const linksOnDisk: InstallStep = { run: () => files.syncFolder(enablementSymlinkPath('')) };
  const steps = collectFileChangeSteps(mark).flatMap(step => [linksOnDisk, step]);
  const wasRemoved = !isFirst && (await files.type(clusterEnabledMarkerFile.path)) === undefined;
  return wasRemoved ? { restoringFlag: steps, marking: [] } : { restoringFlag: [], marking: steps };
}

/** systemd runs a unit with a broken drop-in, but then cannot say whether it is enabled. */
async function explainUnusable(unit: string, state: string, { files }: OfflineInstallContext): Promise<string> {
  if (state.startsWith('masked')) return `${unit} is masked`;

  const folder = `${etcSystemdUnitFolder}/${unit}.d`;
  const dropIns = ((await files.list(folder)) ?? []).filter(name => name.endsWith('.conf'));
  for (const path of [`${etcSystemdUnitFolder}/${unit}`, ...dropIns.map(name => `${folder}/${name}`)]) {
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
      `the cluster is disabled on this node, so muster does not start it at boot; to enable it: ${buildEnableClusterCommand(services)}`,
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
  unitFiles: UnitEnabler,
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
export function isClusterOrPcsdUnit(unit: string): boolean {
  return [...clusterDaemonUnits, qdevice, pcsd].includes(unit);
}

/**
 * Returns the units that `muster install` enables: those that an earlier muster version disabled, and the `services` of a
 * first installation.
 */
function listUnitsToEnable(services: readonly string[], record: InstallRecord, isFirst: boolean): string[] {
  if (!isFirst) return record.units.filter(unit => !isClusterOrPcsdUnit(unit));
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
  const last = findLastClusterDaemon(units);
  const kept = new Set<string>();
  const pulledIn = new Set<string>();
  for (const unit of new Set([last ?? [], units.toReversed()].flat())) {
    if (unit === last || !(pulledIn.has(unit) || (await unitFiles.isPulledIn(unit)))) kept.add(unit);
    for (const other of await unitFiles.pulledInBy(unit)) pulledIn.add(other);
  }
  const needsPcsd = oldBoot?.disabled.includes(last ?? '') === true && mayPcsdStartFirst(services);
  return [...units.filter(unit => kept.has(unit)), ...(needsPcsd ? [pcsd] : [])];
}
