/** A unit may start a service itself, as in `ExecStartPost=systemctl restart exporter`. It then waits for that service. */
import { basename } from 'node:path';
import { clusterDaemonUnits } from '../../cluster/unit-names.ts';
import { logError } from '../../lib/debug-log.ts';
import { flatMapAsync } from '../../lib/flat-map-async.ts';
import { isMusterUnit } from '../../system/muster-units.ts';
import type { Ports } from '../../system/ports.ts';
import { listStopsAwaitedBy, listUnitsAwaitedBy } from '../../system/systemd/blocking-requests.ts';
import type { UnitFacts } from '../../system/systemd/systemd.ts';
import type { LocatedUnitSetting } from '../../system/systemd/unit-file.ts';
import { listPulledInUnits } from '../../system/systemd/unit-graph.ts';
import { isUnitName } from '../../system/systemd/unit-name.ts';
import type { NodeFacts } from '../checks/node-facts.ts';
import { listEffectiveSettings, readSettingsOfFiles, type UnitFileSettings } from '../start-scripts/boot-units.ts';
import { createBoundedFileReader, type BoundedFileReader } from '../start-scripts/file-reader.ts';
import { ScriptTracer } from '../start-scripts/trace.ts';

export interface NestedRequests {
  /** Maps each service of the file to the units whose start or reload its commands wait for. */
  readonly byService: ReadonlyMap<string, readonly string[]>;
  /** Maps each service to the units for which its stop requests any job. */
  readonly byStop: ReadonlyMap<string, readonly string[]>;
  /** False if muster could not read a unit file or a script, so that it may have missed a request. */
  readonly isComplete: boolean;
}

const typesThatStartAtOnce = ['simple', 'exec', 'idle'];

/** Follows the commands of the services into their scripts. */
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
  const traceStart = async (name: string): Promise<(readonly string[])[]> => {
    const unit = await readUnitSettings(name, node, readUnitFile);
    return traceAwaitedCommands(unit, await listLinesThatDelayStart(unit, node), reader);
  };
  const traceStop = async (name: string): Promise<(readonly string[])[]> => {
    // units/muster-fallback/resource-stops.sh lifts an order that blocks a request while pacemaker stops.
    if (clusterDaemonUnits.includes(name)) return [];
    const unit = await readUnitSettings(name, node, readUnitFile);
    return traceAwaitedCommands(unit, listEffectiveSettings(unit, 'ExecStop', 'ExecStopPost'), reader);
  };

  const byService = new Map<string, string[]>();
  const byStop = new Map<string, string[]>();
  for (const service of node.services) {
    const ofStart = await flatMapAsync([service, ...listHooks(await node.unit(service), node)], traceStart);
    const ofStop = await traceStop(service);
    byService.set(service, [...ofStart, ...ofStop].flatMap(listUnitsAwaitedBy));
    byStop.set(service, [...ofStop.flatMap(listUnitsAwaitedBy), ...ofStop.flatMap(listStopsAwaitedBy)]);
  }
  return { byService, byStop, isComplete: unreadUnitFiles.size === 0 && reader.failures.size === 0 };
}

/** Returns the unlisted services that each start of this one pulls in and waits for. */
function listHooks(service: UnitFacts, { services }: NodeFacts): string[] {
  const awaited = listPulledInUnits(service).filter(unit => service.after.includes(unit));
  return awaited.filter(unit => unit.endsWith('.service') && !isMusterUnit(unit) && !services.includes(unit));
}

/** Returns the other services of the file that request a start or reload of this one. */
export async function findServicesRequesting(
  unit: string,
  { byService }: NestedRequests,
  node: NodeFacts,
): Promise<string[]> {
  const names = [unit, (await node.unit(unit)).id];
  return node.services.filter(other => other !== unit && byService.get(other)?.some(name => names.includes(name)));
}

/** systemd runs no job of an earlier unit while this one stops, so it must not be ordered after any of these. */
export async function findUnitsRequestedByStop(
  unit: string,
  { byStop }: NestedRequests,
  node: NodeFacts,
): Promise<string[]> {
  const states = await node.states((byStop.get(unit) ?? []).filter(isUnitName));
  const { id: ownId } = await node.unit(unit);
  return [...states.values()].map(({ id }) => id).filter(id => id !== ownId);
}

async function readUnitSettings(
  unit: string,
  node: NodeFacts,
  read: BoundedFileReader['read'],
): Promise<UnitFileSettings> {
  const { id, fragmentPath, dropInPaths } = await node.unit(unit);
  return readSettingsOfFiles(id, [fragmentPath, ...dropInPaths].filter(Boolean), { read });
}

/** Returns the commands that these lines wait for, each from its systemctl on. */
async function traceAwaitedCommands(
  unit: UnitFileSettings,
  lines: readonly LocatedUnitSetting[],
  reader: BoundedFileReader,
): Promise<(readonly string[])[]> {
  const commands: (readonly string[])[] = [];
  for (const line of lines) {
    // Each line has its own tracer, so that a long script does not use up the limits of the next line.
    const tracer = new ScriptTracer({ reader, unitPaths: new Map(), isOwnName: () => false });
    await tracer.traceLines(unit, [line]);
    commands.push(...tracer.awaitedCommands.map(skipToSystemctl));
  }
  return commands;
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
