/**
 * muster.yaml may name a unit by an alias, such as mysql.service for mariadb.service. systemd shows only the id in its
 * jobs and in the dependencies of other units.
 */
import { clusterDaemonUnits, listServicesAfterDaemons } from '../../cluster/unit-names.ts';
import type { Service } from '../../config/config.ts';
import { listAwaitedUnits } from '../../config/prerequisite-units.ts';
import { logError } from '../../lib/debug-log.ts';
import { listServiceUnits, usesOtherFile, type RunContext } from '../context/run-context.ts';
import { resolvePerBootPath } from './parking/parked-list.ts';
import { ignoreStopsOfServices } from './parking/watched-services.ts';

export function getServiceId({ progress }: RunContext, unit: string): string {
  return progress.unitFacts.get(unit)?.id ?? unit;
}

export function listServicesById(context: RunContext): Service[] {
  return context.config.services.map(service => ({ ...service, unit: getServiceId(context, service.unit) }));
}

/** Returns the ids of the services after the daemons whose `requires` are not known to be met. */
export function listServicesWithOwnWait(context: RunContext): string[] {
  const waiting = listServicesAfterDaemons(context.config.services).filter(({ requires }) =>
    requires.some(name => !context.progress.metPrerequisites.has(name)),
  );
  return waiting.map(({ unit }) => getServiceId(context, unit));
}

/** Returns the ids of the services that the cluster can start without. For the others, muster starts all that they pull in. */
export function listDispensableServices(context: RunContext): string[] {
  const services = listServicesById(context);
  const later = listServicesAfterDaemons(services);
  const daemons = clusterDaemonUnits.flatMap(daemon => context.progress.unitFacts.get(daemon) ?? []);
  const needed = daemons.flatMap(({ requires, bindsTo }) => [...requires, ...bindsTo]);
  const isOptional = ({ unit, required }: Service): boolean => !required && !needed.includes(unit);
  const dispensable = services.filter(service => isOptional(service) || later.includes(service));
  return dispensable.map(({ unit }) => unit).filter(unit => !clusterDaemonUnits.includes(unit));
}

/** Like `listAwaitedUnits`. It asks systemd only once for each unit. */
export async function readAwaitedUnitIds(
  { config, ports, progress }: RunContext,
  options?: { readonly beforeCorosync: boolean },
): Promise<ReadonlySet<string>> {
  const { awaitedUnitIds: ids } = progress;
  const awaited = [...listAwaitedUnits(config, options)];
  const unknown = awaited.filter(unit => !ids.has(unit));
  if (unknown.length > 0) for (const { name, id } of await ports.systemd.list(unknown)) ids.set(name, id);
  return new Set(awaited.map(unit => ids.get(unit) ?? unit));
}

/** Returns the services of the file, and the units that its prerequisites wait for. */
export async function readUnitIdsOfFile(context: RunContext): Promise<string[]> {
  const services = listServiceUnits(context.config).map(unit => getServiceId(context, unit));
  return [...services, ...(await readAwaitedUnitIds(context))];
}

/** The fallback needs these units, and cannot read muster.yaml. */
export async function recordUnitIdsOfFile(context: RunContext): Promise<void> {
  if (usesOtherFile(context)) return;
  await writeUnits('in-file', await readUnitIdsOfFile(context), context);
  await recordServicesWithOwnWait(context);
  const dispensable = listDispensableServices(context);
  const needed = listServicesById(context)
    .map(({ unit }) => unit)
    .filter(unit => !dispensable.includes(unit));
  await ignoreStopsOfServices(needed, context.ports);
}

/** muster-unpark.service would otherwise start such a service for a unit that is ordered after it. */
export async function recordServicesWithOwnWait(context: RunContext): Promise<void> {
  if (!usesOtherFile(context)) await writeUnits('own-wait', listServicesWithOwnWait(context), context);
}

async function writeUnits(name: string, units: readonly string[], { ports }: RunContext): Promise<void> {
  const path = await resolvePerBootPath(name, ports);
  if (units.length === 0) await ports.files.remove(path).catch(logError);
  else await ports.files.write(path, `${units.join('\n')}\n`).catch(logError);
}
