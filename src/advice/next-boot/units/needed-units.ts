/**
 * Reads from the disk the units that the next boot needs: the services, what they require, prerequisites and resources.
 */
import { listEssentialServices } from '../../../config/essential-services.ts';
import { listPrerequisiteUnits } from '../../../config/prerequisite-units.ts';
import { logError } from '../../../lib/debug-log.ts';
import {
  findEffectiveFilesByName,
  listDropInPaths,
  listSettingValues,
  listSystemdConfigFolders,
  readUnitFileSections,
  type UnitFileSection,
} from '../../../system/systemd/unit-file.ts';
import { isUnitName } from '../../../system/systemd/unit-name.ts';
import type { NodeFacts } from '../../checks/node-facts.ts';
import {
  createCannotRunResourceEffect,
  createPrerequisiteWaitEffect,
  type NextBootEffect,
} from '../../checks/result.ts';
import { listProvidedByResources } from '../../cluster/provided-by-resources.ts';
import { listClusterBlockingPrerequisites } from '../prerequisites/check-prerequisites.ts';
import { getEffectOfFailedService } from './autostart.ts';

export interface UnitNeededAtBoot extends Need {
  readonly name: string;
  /** The unit file and its drop-ins. */
  readonly paths: readonly string[];
  readonly sections: readonly UnitFileSection[];
}

interface Need {
  /** What a failure of the unit does to the next boot. */
  readonly effect: NextBootEffect;
  /** The id of the resource that needs the unit, if nothing else does. */
  readonly resource?: string;
  /** The unit that requires this one, if that is why the boot needs it. */
  readonly requiredBy?: string;
}

export function listUnitsNeededAtBoot(node: NodeFacts): Promise<UnitNeededAtBoot[]> {
  return node.cached('needed units', async () => {
    const found = new Map<string, UnitNeededAtBoot>();
    const add = async (name: string, need: Need): Promise<void> => {
      if (found.has(name) || !isUnitName(name) || !name.endsWith('.service')) return;
      const unit = { name, ...need, ...(await readUnitFromDisk(name, node)) };
      found.set(name, unit);
      for (const other of await listUnitRequirements(unit, node)) await add(other, { ...need, requiredBy: name });
    };
    for (const [name, need] of await listDirectNeeds(node)) await add(name, need);
    return [...found.values()];
  });
}

async function listDirectNeeds(node: NodeFacts): Promise<(readonly [unit: string, Need])[]> {
  const blocking = new Set(listClusterBlockingPrerequisites(node.config));
  const awaited = listPrerequisiteUnits(node.config).filter(
    unit => blocking.has(unit.prerequisite) && !unit.alternative && unit.state !== 'inactive',
  );
  const known = await indexUnitFilePaths(node);
  // Pacemaker's class `service` stands for an init script or a unit.
  const provided = listProvidedByResources(await node.cib().catch(logError)).filter(
    ({ by: { agent }, units: [unit = ''] }) =>
      agent.startsWith('systemd:') || (agent.startsWith('service:') && known.has(unit)),
  );
  return [
    ...listEssentialServices(node.config).map(
      unit => [unit, { effect: getEffectOfFailedService(unit, node) }] as const,
    ),
    ...awaited.map(
      ({ unit, prerequisite }) => [unit, { effect: createPrerequisiteWaitEffect(prerequisite.name) }] as const,
    ),
    ...provided.map(
      ({ by: { id }, units: [unit = ''] }) =>
        [unit, { effect: createCannotRunResourceEffect(id), resource: id }] as const,
    ),
  ];
}

export const indexUnitFilePaths = (node: NodeFacts): Promise<Map<string, string>> =>
  node.cached('unit files', () => findEffectiveFilesByName(listSystemdConfigFolders('system'), node.saved));

async function findFolders(names: readonly string[], node: NodeFacts): Promise<string[]> {
  const known = await indexUnitFilePaths(node);
  return names
    .filter(name => known.has(name))
    .flatMap(name => listSystemdConfigFolders('system').map(folder => `${folder}/${name}`));
}

export async function readUnitFromDisk(
  name: string,
  node: NodeFacts,
): Promise<Pick<UnitNeededAtBoot, 'paths' | 'sections'>> {
  const known = await indexUnitFilePaths(node);
  const names = [...new Set([name, name.replace(/@.*\./, '@.')])];
  const dropIns = await listDropInPaths(
    await findFolders(
      [...names, 'service'].map(unit => `${unit}.d`),
      node,
    ),
    node.saved,
  );
  const paths = [...names.flatMap(unit => known.get(unit) ?? []).slice(0, 1), ...dropIns];
  return { paths, sections: await readUnitFileSections(paths, node.saved) };
}

export async function listUnitRequirements({ name, sections }: UnitNeededAtBoot, node: NodeFacts): Promise<string[]> {
  const written = ['Requires', 'BindsTo', 'Requisite'].flatMap(key => listSettingValues(sections, 'Unit', key));
  const linked = await findEffectiveFilesByName(await findFolders([`${name}.requires`], node), node.saved);
  return [...written.flatMap(list => list.split(/\s+/)), ...linked.keys()];
}

/** Returns the words of each command of a start that must succeed. */
export function parseUnitStartCommands({ sections }: Pick<UnitNeededAtBoot, 'sections'>): string[][] {
  const lines = ['ExecStartPre', 'ExecStart', 'ExecStartPost'].flatMap(key =>
    listSettingValues(sections, 'Service', key),
  );
  return lines.filter(line => !/^[@:+!]*-/.test(line)).map(line => line.replace(/^[@:+!]+/, '').split(/\s+/));
}

export function listUnitEnvironmentFiles({ sections }: Pick<UnitNeededAtBoot, 'sections'>): string[] {
  return listSettingValues(sections, 'Service', 'EnvironmentFile')
    .map(path => path.replace(/^-/, ''))
    .filter(isLiteralAbsolutePath);
}

/** False for a path with specifiers, patterns or escapes, which only systemd can resolve. */
export const isLiteralAbsolutePath = (text: string): boolean => /^\/[^%$*?[\\"']*$/.test(text);

export async function isExecutableFile(path: string, { files }: NodeFacts): Promise<boolean> {
  if ((await files.type(path)) !== 'file') return false;
  const { mode = 0 } = (await files.entry((await files.realPath(path)) ?? path)) ?? {};
  return (mode & 0o111) !== 0;
}
