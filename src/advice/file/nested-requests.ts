/** A unit may start a service itself, as in `ExecStartPost=systemctl restart exporter`. It then waits for that service. */
import { basename } from 'node:path';
import { logError } from '../../lib/debug-log.ts';
import { flatMapAsync } from '../../lib/flat-map-async.ts';
import { isMusterUnit } from '../../system/muster-units.ts';
import type { Ports } from '../../system/ports.ts';
import { listUnitsAwaitedBy } from '../../system/systemd/blocking-requests.ts';
import type { UnitFacts } from '../../system/systemd/systemd.ts';
import type { LocatedUnitSetting } from '../../system/systemd/unit-file.ts';
import { listPulledInUnits } from '../../system/systemd/unit-graph.ts';
import type { NodeFacts } from '../checks/node-facts.ts';
import { listEffectiveSettings, readSettingsOfFiles, type UnitFileSettings } from '../start-scripts/boot-units.ts';
import { createBoundedFileReader, type BoundedFileReader } from '../start-scripts/file-reader.ts';
import { ScriptTracer } from '../start-scripts/trace.ts';

export interface NestedRequests {
  /** Maps each service of the file to the units that its start waits for. */
  readonly byService: ReadonlyMap<string, readonly string[]>;
  /** False if muster could not read a unit file or a script, so that it may have missed a request. */
  readonly isComplete: boolean;
}

const typesThatStartAtOnce = ['simple', 'exec', 'idle'];

/** Follows the start commands of the services into their scripts. */
export async function readNestedRequests(node: NodeFacts, clock: Ports['clock']): Promise<NestedRequests> {
  const reader = createBoundedFileReader(
    { ...node.files, read: (...args) => node.saved.read(...args) },
    { clock, signal: new AbortController().signal },
  );
  const unreadUnitFiles = new Set<string>();
  // The bounded reader gives up after a script that hangs, so it does not read the unit files.
  const readUnitFile = (path: string): Promise<string | undefined> =>
    node.saved.read(path).catch((error: unknown) => {
      logError(error);
      unreadUnitFiles.add(path);
      return undefined;
    });
  const byService = new Map<string, string[]>();
  for (const service of node.services) {
    const units = [service, ...listHooks(await node.unit(service), node)];
    byService.set(service, await flatMapAsync(units, unit => readRequestedUnits(unit, node, reader, readUnitFile)));
  }
  return { byService, isComplete: unreadUnitFiles.size === 0 && reader.failures.size === 0 };
}

/** Returns the unlisted services that each start of this one pulls in and waits for. */
function listHooks(service: UnitFacts, { services }: NodeFacts): string[] {
  const awaited = listPulledInUnits(service).filter(unit => service.after.includes(unit));
  return awaited.filter(unit => unit.endsWith('.service') && !isMusterUnit(unit) && !services.includes(unit));
}

/** Returns the other services of the file whose start requests this one. */
export async function findServicesRequesting(
  unit: string,
  { byService }: NestedRequests,
  node: NodeFacts,
): Promise<string[]> {
  const names = [unit, (await node.unit(unit)).id];
  return node.services.filter(other => other !== unit && byService.get(other)?.some(name => names.includes(name)));
}

async function readRequestedUnits(
  service: string,
  node: NodeFacts,
  reader: BoundedFileReader,
  readUnitFile: BoundedFileReader['read'],
): Promise<string[]> {
  const { id, fragmentPath, dropInPaths } = await node.unit(service);
  const unit = await readSettingsOfFiles(id, [fragmentPath, ...dropInPaths].filter(Boolean), { read: readUnitFile });
  const environment = unit.settings.filter(({ key }) => !key.startsWith('Exec'));

  const requested: string[] = [];
  for (const line of await listLinesThatDelayStart(unit, node)) {
    // Each line has its own tracer, so that a long script does not use up the limits of the next line.
    const tracer = new ScriptTracer({ reader, unitPaths: new Map(), isOwnName: () => false });
    await tracer.traceUnit({ ...unit, settings: [...environment, line] });
    requested.push(...tracer.awaitedCommands.flatMap(argv => listUnitsAwaitedBy(skipToSystemctl(argv))));
  }
  return requested;
}

async function listLinesThatDelayStart(unit: UnitFileSettings, node: NodeFacts): Promise<LocatedUnitSetting[]> {
  const type = (await node.settings(unit.name))?.type ?? '';
  const waitsForProgram =
    !typesThatStartAtOnce.includes(type) || listEffectiveSettings(unit, 'ExecStartPost').length > 0;
  return listEffectiveSettings(unit, 'ExecStartPre', ...(waitsForProgram ? ['ExecStart', 'ExecStartPost'] : []));
}

/** An unknown program may run the rest of its line. A request that is missed may block a start, whereas a false one costs only an order. */
function skipToSystemctl(argv: readonly string[]): readonly string[] {
  const first = argv.findIndex(word => /(^|bin\/)(systemctl|ssh|podman|docker)$/.test(word));
  if (first !== -1) return argv.slice(first);
  const words = argv.filter(word => !word.startsWith('-')).flatMap(expandInitScript);
  const program = words.findIndex(word => /(^|bin\/)(service|invoke-rc\.d)$/.test(word));
  if (program === -1) return [];
  const [unit = '', verb = ''] = words.slice(program + 1);
  return ['systemctl', verb, unit];
}

/** An init script hands its verb to systemd, as `service` does. */
function expandInitScript(word: string): string[] {
  return /^\/etc\/(rc\.d\/)?init\.d\//.test(word) ? ['service', basename(word)] : [word];
}
