/** Reads which units a resource or a unit depends on directly. */
import type { CibResource } from '../../cluster/pacemaker/cib.ts';
import { flatMapAsync } from '../../lib/flat-map-async.ts';
import type { UnitFacts } from '../../system/systemd/systemd.ts';
import { listSettingValues } from '../../system/systemd/unit-file.ts';
import { isUnitName, simplifyPath } from '../../system/systemd/unit-name.ts';
import type { NodeFacts } from '../checks/node-facts.ts';
import type { ProvidedByResource } from '../cluster/provided-by-resources.ts';
import { parseUnitStartCommands, readUnitFromDisk } from '../next-boot/units/needed-units.ts';
import { readHostname } from './cluster-owned.ts';
import { findMountUnitsForPath } from './mounts.ts';

interface Dependencies {
  /** A start fails without these units. */
  readonly required: readonly string[];
  /** A start may fail while these units are starting, but it can work without them. */
  readonly awaited: readonly string[];
}

export const dockerUnitName = 'docker.service';
export const usesDocker = ({ agent }: CibResource): boolean => /^ocf:.*:docker(-compose)?$/.test(agent);

export async function readResourceDependencies(
  { by, units }: ProvidedByResource,
  node: NodeFacts,
): Promise<Dependencies> {
  const values = [...by.parameters.values()];
  // A whole value counts too, because a path may have blanks.
  const required = await findMountUnits([...values, ...values.flatMap(pathsInText)], node);
  if (usesDocker(by)) required.push(dockerUnitName);
  const usesCeph = by.agent === 'ocf:ceph:rbd' || by.parameters.get('fstype') === 'ceph';
  const awaited = usesCeph ? await listCephDaemons(node) : [];

  for (const name of units.filter(isUnitName)) {
    const { id, after } = await node.unit(name);
    const unitDependencies = await readUnitDependencies(id, node);
    required.push(...unitDependencies.required);
    awaited.push(...unitDependencies.awaited, ...after);
  }
  return { required, awaited };
}

export function readUnitDependencies(name: string, node: NodeFacts): Promise<Dependencies> {
  return node.cached(`dependencies of ${name}`, async () => {
    const unit = await node.unit(name);
    const declared = listHardDependencies(unit);
    if (name.endsWith('.target')) return { required: declared, awaited: unit.wants };
    if (!name.endsWith('.service')) return { required: declared, awaited: [] };

    const { paths, usesCeph } = await readStorageUsedByService(name, node);
    return {
      required: [...declared, ...(await findMountUnits(paths, node))],
      awaited: usesCeph ? await listCephDaemons(node) : [],
    };
  });
}

export function listHardDependencies({ requires, requisite, bindsTo }: UnitFacts): string[] {
  return [...requires, ...requisite, ...bindsTo];
}

const pathSettings = [
  'WorkingDirectory',
  'RootDirectory',
  'Environment',
  'EnvironmentFile',
  'PIDFile',
  'ReadWritePaths',
];
const pathTests = ['PathExists', 'PathIsDirectory', 'PathIsMountPoint', 'DirectoryNotEmpty', 'FileNotEmpty'];
const pathConditions = pathTests.flatMap(test => [`Condition${test}`, `Assert${test}`]);
const cephClient = /(^['"]?|bin\/)(rbd|rbdmap|rbd-nbd|ceph-fuse|mount\.ceph)$/;

export async function readStorageUsedByService(
  name: string,
  node: NodeFacts,
): Promise<{ paths: string[]; usesCeph: boolean }> {
  const { sections } = await readUnitFromDisk(name, node);
  const commands = parseUnitStartCommands({ sections });
  const texts = [
    ...commands.map(words => words.join(' ')),
    ...pathSettings.flatMap(key => listSettingValues(sections, 'Service', key)),
    ...pathConditions.flatMap(key => listSettingValues(sections, 'Unit', key)),
  ];
  const instance = /@(.*)\./.exec(name)?.[1] ?? '';
  return {
    paths: texts.flatMap(text => pathsInText(text.replaceAll('%i', instance))),
    usesCeph: commands.flat().some(word => cephClient.test(word)),
  };
}

/** A path after a colon is on a server or in a container, and one after `-` or `!` need not exist. Neither counts. */
function pathsInText(text: string): string[] {
  const quoted = text.match(/(?<=["'])\/[^"']*(?=["'])/g) ?? [];
  const bare = text.match(/(?<=^|[\s=,"'])\/[^\s,;:"']+/g) ?? [];
  return [...quoted, ...bare];
}

function findMountUnits(texts: readonly string[], node: NodeFacts): Promise<string[]> {
  // Two slashes begin the name of an SMB share.
  const paths = texts.filter(text => !text.startsWith('//')).flatMap(text => simplifyPath(text) ?? []);
  return flatMapAsync([...new Set(paths)], path => findMountUnitsForPath(path, node));
}

/** A client of Ceph declares no dependency on the daemons of its own node, but needs them if all nodes boot at once. */
async function listCephDaemons(node: NodeFacts): Promise<string[]> {
  const [host = ''] = (await readHostname(node)).split('.');
  return ['ceph-mon.target', 'ceph-osd.target', 'ceph-mon.service', `ceph-mon@${host}.service`].filter(isUnitName);
}
