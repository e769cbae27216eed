/** Finds the configured mounts that hold a path. It never looks into them, because a dead mount would block. */
import { dirname, resolve } from 'node:path';
import { readFstab, type FstabEntry } from '../../cluster/storage/fstab.ts';
import { readMountTable } from '../../cluster/storage/mount-table.ts';
import { logErrorAndUse } from '../../lib/debug-log.ts';
import {
  findEffectiveFilesByName,
  listSettingValues,
  listSystemdConfigFolders,
} from '../../system/systemd/unit-file.ts';
import { unitNameToPath } from '../../system/systemd/unit-name.ts';
import type { NodeFacts } from '../checks/node-facts.ts';
import { readUnitFromDisk } from '../next-boot/units/needed-units.ts';

export async function findMountUnitsForPath(path: string, node: NodeFacts): Promise<string[]> {
  const units = await configuredMounts(node);
  return listAncestors(await followLinks(path, node)).flatMap(folder => units.get(folder) ?? []);
}

/** Returns the settings of a mount unit, from /etc/fstab or from its own file. */
export async function readMountUnitSettings(unit: string, node: NodeFacts): Promise<FstabEntry | undefined> {
  const line = (await fstabLines(node)).find(mount => mount.unit === unit);
  if (line) return line;

  const { sections } = await readUnitFromDisk(unit, node);
  const [source, type = ''] = ['What', 'Type'].map(key => listSettingValues(sections, 'Mount', key).at(-1));
  return source === undefined ? undefined : { source, path: unitNameToPath(unit), type, options: [], unit };
}

function fstabLines(node: NodeFacts): Promise<FstabEntry[]> {
  return node.cached('fstab lines', () => readFstab(node.files));
}

/** Maps each mount point to its unit. */
function configuredMounts(node: NodeFacts): Promise<Map<string, string>> {
  return node.cached('configured mounts', async () => {
    const withFile = [
      ...(await findEffectiveFilesByName(listSystemdConfigFolders('system'), node.saved)).keys(),
    ].filter(name => name.endsWith('.mount'));
    const inFstab = (await fstabLines(node)).flatMap(({ unit }) => unit ?? []);
    return new Map([...withFile, ...inFstab].map(unit => [unitNameToPath(unit), unit]));
  });
}

/** `/srv/vms` gives `/srv` and `/srv/vms`. */
function listAncestors(path: string): string[] {
  const names = path.split('/').filter(name => name !== '');
  return names.map((_, depth) => `/${names.slice(0, depth + 1).join('/')}`);
}

const maxLinks = 8;
/** muster itself could not run if one of these were dead. */
const systemMounts = ['/etc', '/usr', '/var'];

/** Resolves the symbolic links of a path up to its first mount point. */
async function followLinks(path: string, node: NodeFacts, linksLeft = maxLinks): Promise<string> {
  const mountPoints = await node.cached('mount points', async () => {
    const mounted = (await readMountTable(node.files)).map(mount => mount.path);
    return new Set([...mounted, ...(await configuredMounts(node)).keys()]);
  });

  for (const ancestor of listAncestors(path)) {
    if (mountPoints.has(ancestor) && !systemMounts.includes(ancestor)) break;
    // A parameter may only look like a path, so a name that the kernel refuses is no error.
    const entry = await node.cached(`link ${ancestor}`, () =>
      node.files.entry(ancestor).catch(logErrorAndUse('unreadable' as const)),
    );
    if (entry === 'unreadable') break;
    const target = entry?.target;
    if (target !== undefined && linksLeft > 0)
      return followLinks(resolve(dirname(ancestor), target + path.slice(ancestor.length)), node, linksLeft - 1);
  }
  return path;
}
