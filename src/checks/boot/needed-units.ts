/**
 * Reads from the disk the units that the next boot needs: the services, what they require, prerequisites and resources.
 */
import { prerequisiteUnits } from '../../config/prerequisite-units.ts';
import { logError } from '../../lib/debug-log.ts';
import { isUnitName } from '../../systemd/unit-name.ts';
import { dropInsIn, foldersOf, pathsIn, readSections, valuesOf, type Section } from '../../systemd/unit-text.ts';
import { clusterProvides } from '../cluster-provides.ts';
import type { NodeFacts } from '../node-facts.ts';
import { waitsForPrerequisite, withoutResource, type Effect } from '../result.ts';
import { vitalPrerequisites } from './prerequisites.ts';
import { vitalServices, withoutService } from './starter.ts';

export interface NeededUnit extends Need {
  readonly name: string;
  /** The unit file and its drop-ins. */
  readonly paths: readonly string[];
  readonly sections: readonly Section[];
}

interface Need {
  /** What a failure of the unit does to the next boot. */
  readonly effect: Effect;
  /** The id of the resource that needs the unit, if nothing else does. */
  readonly resource?: string;
  /** The unit that requires this one, if that is why the boot needs it. */
  readonly requiredBy?: string;
}

export function neededUnits(node: NodeFacts): Promise<NeededUnit[]> {
  return node.once('needed units', async () => {
    const found = new Map<string, NeededUnit>();
    const add = async (name: string, need: Need): Promise<void> => {
      if (found.has(name) || !isUnitName(name) || !name.endsWith('.service')) return;
      const unit = { name, ...need, ...(await readUnit(name, node)) };
      found.set(name, unit);
      for (const other of await requirementsOf(unit, node)) await add(other, { ...need, requiredBy: name });
    };
    for (const [name, need] of await listDirectNeeds(node)) await add(name, need);
    return [...found.values()];
  });
}

async function listDirectNeeds(node: NodeFacts): Promise<(readonly [unit: string, Need])[]> {
  const blocking = new Set(vitalPrerequisites(node.config));
  const awaited = prerequisiteUnits(node.config).filter(
    unit => blocking.has(unit.prerequisite) && !unit.alternative && unit.state !== 'inactive',
  );
  const known = await unitPaths(node);
  // Pacemaker's class `service` stands for an init script or a unit.
  const provided = clusterProvides(await node.cib().catch(logError)).filter(
    ({ by: { agent }, units: [unit = ''] }) =>
      agent.startsWith('systemd:') || (agent.startsWith('service:') && known.has(unit)),
  );
  return [
    ...vitalServices(node.config).map(unit => [unit, { effect: withoutService(unit, node) }] as const),
    ...awaited.map(({ unit, prerequisite }) => [unit, { effect: waitsForPrerequisite(prerequisite.name) }] as const),
    ...provided.map(
      ({ by: { id }, units: [unit = ''] }) => [unit, { effect: withoutResource(id), resource: id }] as const,
    ),
  ];
}

export const unitPaths = (node: NodeFacts): Promise<Map<string, string>> =>
  node.once('unit files', () => pathsIn(foldersOf('system'), node.saved));

async function findFolders(names: readonly string[], node: NodeFacts): Promise<string[]> {
  const known = await unitPaths(node);
  return names.filter(name => known.has(name)).flatMap(name => foldersOf('system').map(folder => `${folder}/${name}`));
}

export async function readUnit(name: string, node: NodeFacts): Promise<Pick<NeededUnit, 'paths' | 'sections'>> {
  const known = await unitPaths(node);
  const names = [...new Set([name, name.replace(/@.*\./, '@.')])];
  const dropIns = await dropInsIn(
    await findFolders(
      [...names, 'service'].map(unit => `${unit}.d`),
      node,
    ),
    node.saved,
  );
  const paths = [...names.flatMap(unit => known.get(unit) ?? []).slice(0, 1), ...dropIns];
  return { paths, sections: await readSections(paths, node.saved) };
}

export async function requirementsOf({ name, sections }: NeededUnit, node: NodeFacts): Promise<string[]> {
  const written = ['Requires', 'BindsTo', 'Requisite'].flatMap(key => valuesOf(sections, 'Unit', key));
  const linked = await pathsIn(await findFolders([`${name}.requires`], node), node.saved);
  return [...written.flatMap(list => list.split(/\s+/)), ...linked.keys()];
}

/** Returns the words of each command of a start that must succeed. */
export function startCommandsOf({ sections }: Pick<NeededUnit, 'sections'>): string[][] {
  const lines = ['ExecStartPre', 'ExecStart', 'ExecStartPost'].flatMap(key => valuesOf(sections, 'Service', key));
  return lines.filter(line => !/^[@:+!]*-/.test(line)).map(line => line.replace(/^[@:+!]+/, '').split(/\s+/));
}

export function environmentFilesOf({ sections }: Pick<NeededUnit, 'sections'>): string[] {
  return valuesOf(sections, 'Service', 'EnvironmentFile')
    .map(path => path.replace(/^-/, ''))
    .filter(isPlainPath);
}

/** False for a path with specifiers, patterns or escapes, which only systemd can resolve. */
export const isPlainPath = (text: string): boolean => /^\/[^%$*?[\\"']*$/.test(text);

export async function isExecutable(path: string, { files }: NodeFacts): Promise<boolean> {
  if ((await files.type(path)) !== 'file') return false;
  const { mode = 0 } = (await files.entry((await files.realPath(path)) ?? path)) ?? {};
  return (mode & 0o111) !== 0;
}
