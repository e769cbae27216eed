/**
 * muster.yaml may name a unit by an alias, such as mysql.service for mariadb.service. systemd shows only the id in its
 * jobs and in the dependencies of other units.
 */
import type { Service } from '../../config/config.ts';
import { listAwaitedUnits } from '../../config/prerequisite-units.ts';
import { logError } from '../../lib/debug-log.ts';
import { listServiceUnits, usesOtherFile, type RunContext } from '../context/run-context.ts';
import { resolvePerBootPath } from './parking/parked-list.ts';

export function getServiceId({ progress }: RunContext, unit: string): string {
  return progress.unitFacts.get(unit)?.id ?? unit;
}

export function listServicesById(context: RunContext): Service[] {
  return context.config.services.map(service => ({ ...service, unit: getServiceId(context, service.unit) }));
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
  const { ports } = context;
  const text = (await readUnitIdsOfFile(context)).map(unit => `${unit}\n`).join('');
  await ports.files.write(await resolvePerBootPath('in-file', ports), text).catch(logError);
}
