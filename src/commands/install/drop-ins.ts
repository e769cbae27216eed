/**
 * Generates systemd drop-ins from muster.yaml. They set which services wait for muster, the order at shutdown, and when
 * the cluster must stay down if muster cannot run. `muster install`, `muster plan --fix` and `muster up` all rewrite
 * them, so /var/lib/muster/install.json does not list them.
 */
import { createNodeFacts, type NodeFacts } from '../../advice/checks/node-facts.ts';
import { findUnitsOrderedAfter } from '../../advice/checks/unit-order.ts';
import { findTeardownToStopAfterPacemaker, findUnitsToStopAfterPacemaker } from '../../advice/file/stop-order.ts';
import {
  clusterDaemonUnits,
  corosync,
  findLastClusterDaemon,
  getResourceManagerUnit,
  listServicesAfterDaemons,
  pacemaker,
  qdevice,
  timeSyncDaemonUnits,
} from '../../cluster/unit-names.ts';
import type { Config } from '../../config/config.ts';
import { logError } from '../../lib/debug-log.ts';
import { flatMapAsync } from '../../lib/flat-map-async.ts';
import { isRejoinGuardConfigured, rejoinGuardUnit } from '../../start/rejoin/crash-records.ts';
import {
  catchUpUnit,
  fallbackUnit,
  gateUnit,
  generatedDropInPath,
  musterRunFolder,
  musterServiceUnit,
  skipOneshotsUnit,
  stopOrderTarget,
  stopOrderUnit,
  unparkUnit,
} from '../../system/muster-units.ts';
import type { FileSystemPort, Ports } from '../../system/ports.ts';
import { hasQueuedStartJob, isUp } from '../../system/systemd/systemd.ts';
import { planRemovalOfOverrides, redirectToOverrides } from './drop-in-overrides.ts';
import { requeueDroppedStops } from './dropped-stops.ts';
import { manualInstallPaths } from './layout.ts';
import { orderLaterServices, readOrderOfMaskedServices, type ServiceOrder } from './service-order.ts';
import {
  InstallError,
  planDaemonReload,
  runInstallSteps,
  type InstallContext,
  type InstallStep,
} from './steps/steps.ts';

export interface GeneratedUnitDropIn {
  readonly unit: string;
  /** Describes the file in the output of `muster install`. */
  readonly what: string;
  readonly lines: readonly string[];
}

const head = '# muster writes this file from /etc/muster/muster.yaml. Put lines of your own in another file.';

export async function generateDropIns(node: NodeFacts, clock: Ports['clock']): Promise<GeneratedUnitDropIn[]> {
  const [gated, stopLater] = await Promise.all([findServicesToGate(node), findUnitsToStopAfterPacemaker(node)]);
  const teardown = await findTeardownToStopAfterPacemaker(node);
  const masked = await readOrderOfMaskedServices(node);
  return [
    createGateDropIn([...gated, ...masked.map(({ unit }) => unit)], node.config),
    ...generateDropInsOffline(node.config, [...new Set([...stopLater, ...teardown])]),
    ...[...(await orderLaterServices(gated, node, clock)), ...masked].map(createOrderDropIn),
  ];
}

/** The gate runs the script of the fallback as it ends, so it needs the same variables. */
function createGateDropIn(gated: readonly string[], config: Config): GeneratedUnitDropIn {
  return {
    unit: gateUnit,
    what: gated.length > 0 ? 'the other services wait for muster too' : 'what the gate has to know of the file',
    lines: [...renderSection('Unit', 'Before', gated), ...renderVariablesOfFallback(config)],
  };
}

/**
 * Returns the drop-ins that muster can generate without querying systemd, so that a package upgrade can write them even
 * in a chroot.
 */
export function generateDropInsOffline(config: Config, stopLater: readonly string[]): GeneratedUnitDropIn[] {
  const cluster = renderSection('Service', 'Environment', listClusterVariables(config));
  return [
    { unit: fallbackUnit, what: 'what the fallback has to know of the file', lines: renderVariablesOfFallback(config) },
    ...[unparkUnit, catchUpUnit, skipOneshotsUnit].map(unit => ({
      unit,
      what: 'corosync is the whole cluster',
      lines: cluster,
    })),
    {
      unit: rejoinGuardUnit,
      what: 'without rejoin settings, corosync does not wait for the guard',
      lines: renderSection('Service', 'Type', isRejoinGuardConfigured(config.rejoin) ? [] : ['simple']),
    },
    { unit: stopOrderTarget, what: 'the stop order', lines: renderSection('Unit', 'After', stopLater) },
  ];
}

function renderVariablesOfFallback(config: Config): string[] {
  const { fallback, rejoin } = config;
  const holds = [
    ...(fallback === 'hold' ? ['always'] : []),
    ...(rejoin.afterUncleanShutdown === 'hold' ? ['crash'] : []),
    ...(rejoin.maxUncleanBoots === undefined ? [] : ['loop']),
  ];
  const holding = holds.length > 0 ? [`"MUSTER_HOLDS=${holds.join(' ')}"`] : [];
  const within = rejoin.within === undefined ? [] : [`MUSTER_WITHIN=${Math.ceil(rejoin.within / 1000)}`];
  return renderSection('Service', 'Environment', [...holding, ...within, ...listClusterVariables(config)]);
}

function listClusterVariables({ services }: Config): string[] {
  const isCorosyncAlone = findLastClusterDaemon(services.map(({ unit }) => unit)) === corosync;
  return isCorosyncAlone ? [`MUSTER_CLUSTER=${corosync}`] : [];
}

function renderSection(section: string, key: string, values: readonly string[]): string[] {
  return values.length > 0 ? [`[${section}]`, ...values.map(value => `${key}=${value}`)] : [];
}

/**
 * Returns the entries of `services:` that need a drop-in to wait behind muster-gate.service, which holds the cluster
 * daemons back at boot. It skips early-boot units, because that order would be a dependency cycle. It also skips the
 * units that provide the network, names or the time, because the prerequisites may need those.
 */
async function findServicesToGate(node: NodeFacts): Promise<string[]> {
  const others = node.config.services.filter(
    service => !service.evenIfHeld && ![...clusterDaemonUnits, qdevice, ...timeSyncDaemonUnits].includes(service.unit),
  );
  const later = listServicesAfterDaemons(node.config.services).map(({ unit }) => unit);
  return flatMapAsync(others, async ({ unit }) => {
    const isAfterBasic = (await node.unit(unit)).after.includes('basic.target');
    const mustNotWait = [musterServiceUnit, 'network.target', 'network-online.target', 'time-sync.target'];
    // A name server after the daemons may serve an address of the cluster, so it keeps its place.
    if (!later.includes(unit)) mustNotWait.push('nss-lookup.target');
    const isNeededEarly = (await findUnitsOrderedAfter([unit], mustNotWait, node)).size > 0;
    return isAfterBasic && !isNeededEarly ? [unit] : [];
  });
}

function createOrderDropIn({ unit, after }: ServiceOrder): GeneratedUnitDropIn {
  return { unit, what: `${unit} stops before the cluster`, lines: renderSection('Unit', 'After', after) };
}

/** Plans the steps that write the given systemd drop-ins. An empty drop-in gets no file, and loses its old one. */
export function planDropInWrites(
  dropIns: readonly GeneratedUnitDropIn[],
  files: FileSystemPort,
): Promise<InstallStep[]> {
  return flatMapAsync(dropIns, async ({ unit, what, lines }): Promise<InstallStep[]> => {
    if (lines.length === 0) return planDropInRemoval(unit, files);
    const [path, text] = [generatedDropInPath(unit), `${[head, ...lines].join('\n')}\n`];
    if ((await files.read(path)) === text) return [];
    return [{ change: { verb: 'write', object: path, rest: ` (${what})` }, run: () => files.write(path, text, 0o644) }];
  });
}

/** Like `planDropInWrites`, but the steps also delete all other drop-ins that muster has generated. */
export async function planDropInSteps(
  dropIns: readonly GeneratedUnitDropIn[],
  files: FileSystemPort,
): Promise<InstallStep[]> {
  const wanted = dropIns.filter(({ lines }) => lines.length > 0);
  const folders = ((await files.list(manualInstallPaths.unitFolder)) ?? []).filter(name => name.endsWith('.d'));
  const others = folders
    .map(name => name.slice(0, -'.d'.length))
    .filter(unit => !wanted.some(dropIn => dropIn.unit === unit));
  const removing = await flatMapAsync(others, unit => planDropInRemoval(unit, files));
  return [...(await planRemovalOfOverrides(files)), ...removing, ...(await planDropInWrites(wanted, files))];
}

async function planDropInRemoval(unit: string, files: FileSystemPort): Promise<InstallStep[]> {
  const path = generatedDropInPath(unit);
  if (!(await files.read(path))?.startsWith(head)) return [];
  const run = async (): Promise<void> => {
    await files.remove(path);
    await files.removeFolder(`${manualInstallPaths.unitFolder}/${unit}.d`);
  };
  return [{ change: { verb: 'remove', object: path }, run }];
}

/**
 * Starts muster-stop-order.service if pacemaker already runs without it, because pacemaker pulls it in only when
 * starting. While that unit is active, systemd stops storage and network after pacemaker at shutdown.
 */
export async function startStopOrderUnitIfNeeded(config: Config, { systemd }: InstallContext): Promise<void> {
  const [manager, own] = await systemd.list([getResourceManagerUnit(config), stopOrderUnit]);
  const isMissing = own?.loadState === 'loaded' && own.activeState === 'inactive' && own.job === undefined;
  if (isMissing && isUp(manager) && manager?.job === undefined) await systemd.start(stopOrderUnit);
}

/**
 * True if muster maintains drop-ins on this node. The sign is that `muster install` or `muster plan --fix` has enabled
 * muster-stop-order.service.
 */
export async function areDropInsManaged(files: FileSystemPort): Promise<boolean> {
  return (await files.entry(`${manualInstallPaths.unitFolder}/${pacemaker}.wants/${stopOrderUnit}`)) !== undefined;
}

/**
 * Rewrites muster's generated systemd drop-ins to match muster.yaml, and reloads systemd if any changed. Throws
 * InstallError.
 */
export async function refreshDropIns(config: Config, context: InstallContext): Promise<void> {
  const hasChanged = await rewriteOrOverrideDropIns(config, context);
  if (await isShutdown(context)) {
    await requeueDroppedStops(context);
    return;
  }

  // systemd does not tell muster's old lines from those of the site, so they may have ruled out an order.
  if (hasChanged) await rewriteDropIns(config, context);
  await startStopOrderUnitIfNeeded(config, context);
}

async function isShutdown({ systemd, dryRun }: InstallContext): Promise<boolean> {
  return !dryRun && (await systemd.list(['shutdown.target'])).some(hasQueuedStartJob);
}

async function rewriteOrOverrideDropIns(config: Config, context: InstallContext): Promise<boolean> {
  try {
    return await rewriteDropIns(config, context);
  } catch (error) {
    if (!(error instanceof InstallError) || !(await isShutdown(context))) throw error;
    context.printProgress(error.message);
    const files = redirectToOverrides(context.files);
    const hasChanged = await rewriteDropIns(config, { ...context, files, printProgress: () => undefined });
    if (hasChanged) context.printProgress('corrected the order in /run instead');
    return hasChanged;
  }
}

/** This file exists until systemd has loaded the changed drop-ins, so that the next call repeats a failed reload. */
const reloadFlagPath = `${musterRunFolder}/needs-reload`;

/** Returns true if it has changed a file. */
async function rewriteDropIns(config: Config, context: InstallContext): Promise<boolean> {
  const { files, dryRun } = context;
  // After `muster plan --fix` alone, the node has no guard.
  const hasGuard =
    (await files.entry(`${manualInstallPaths.unitFolder}/${corosync}.wants/${rejoinGuardUnit}`)) !== undefined;
  const dropIns = (await generateDropIns(createNodeFacts(config, context), context.clock)).filter(
    ({ unit }) => hasGuard || unit !== rejoinGuardUnit,
  );
  const steps = await planDropInSteps(dropIns, files);
  if (steps.length === 0 && (await files.type(reloadFlagPath)) === undefined) return false;

  if (!dryRun) await files.write(reloadFlagPath, '').catch(logError);
  await runInstallSteps([...steps, planDaemonReload(context)], context);
  if (!dryRun) await files.remove(reloadFlagPath).catch(logError);
  return !dryRun;
}
