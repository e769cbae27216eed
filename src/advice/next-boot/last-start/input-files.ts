/** Lists the files that a start reads, each with the part of it that no check covers. */
import { dirname } from 'node:path';
import { findCorosyncConfPath, parseCorosyncConfSections, readCorosyncConf } from '../../../cluster/corosync-conf.ts';
import { logError } from '../../../lib/debug-log.ts';
import { mountUnitName } from '../../../system/systemd/unit-name.ts';
import { fstabPath, readFstab } from '../../../cluster/storage/fstab.ts';
import { corosync, findLastClusterDaemon } from '../../../cluster/unit-names.ts';
import { listAwaitedUnits } from '../../../config/prerequisite-units.ts';
import { flatMapAsync } from '../../../lib/flat-map-async.ts';
import { musterServiceUnit } from '../../../system/muster-units.ts';
import type { NodeFacts } from '../../checks/node-facts.ts';
import { parseCorosyncLogPaths } from '../corosync/run-without-logs.ts';
import { listFilesRecursively } from '../file-changes.ts';
import { extractUncheckedNetworkLines } from '../network/unchecked-lines.ts';
import {
  isLiteralAbsolutePath,
  listUnitEnvironmentFiles,
  listUnitsNeededAtBoot,
  parseUnitStartCommands,
  readUnitFromDisk,
  type UnitNeededAtBoot,
} from '../units/needed-units.ts';
import type { BootConfigArea } from './good-start-record.ts';
import {
  extractUdevNamingRules,
  extractUncheckedFstabEntries,
  stripCommentsAndWhitespace,
  stripHarmlessEnvironmentVariables,
  stripHarmlessUnitSettings,
  stripScriptComments,
} from './unchecked-lines.ts';

export interface StartInputFile {
  readonly path: string;
  /** The unit that reads the file at its start. Without one, only a boot reads it. */
  readonly reader?: string;
  /** Returns the part of the text whose change no check can judge. */
  readonly unchecked: (text: string) => string;
  /**
   * True if a check compares the file with the running corosync, so that a change counts only while that is down or
   * alone.
   */
  readonly isCompared?: true;
}

const nothing = (): string => '';

const stateFolders = ['/var/lib/corosync', '/var/lib/pacemaker', '/var/lib/pacemaker/cib'];

interface Group {
  readonly unchecked: (text: string, path: string) => string;
  readonly roots: readonly string[];
}

const networkGroups: readonly Group[] = [
  { unchecked: extractUdevNamingRules, roots: ['/etc/udev/rules.d'] },
  {
    unchecked: (text, path) => extractUncheckedNetworkLines(path, text),
    roots: [
      ...['/etc/systemd/network', '/etc/netplan', '/etc/network/interfaces', '/etc/network/interfaces.d'],
      ...['NetworkManager.conf', 'conf.d', 'system-connections'].map(name => `/etc/NetworkManager/${name}`),
    ],
  },
  {
    unchecked: stripCommentsAndWhitespace,
    roots: [
      ...['/etc/sysconfig/network', '/etc/sysconfig/network-scripts', '/etc/systemd/networkd.conf'],
      ...['/etc/default/networking', '/etc/network/if-pre-up.d', '/etc/network/if-up.d'],
      ...['/etc/NetworkManager/dispatcher.d', '/etc/iptables', '/etc/sysconfig/iptables'],
      ...['/etc/ufw/ufw.conf', '/etc/ufw/user.rules', '/etc/ufw/before.rules'],
      ...['/etc/firewalld/direct.xml', '/etc/firewalld/policies', '/etc/firewalld/ipsets'],
    ],
  },
];

/** The checks cover these wholly. They are inputs, because their change makes monitoring repeat the checks. */
const covered: Group = {
  unchecked: nothing,
  roots: [
    ...['/etc/firewalld/firewalld.conf', '/etc/firewalld/zones', '/etc/firewalld/services'],
    ...['/etc/nftables', '/etc/nftables.d', '/etc/passwd', '/etc/group', '/etc/nsswitch.conf', '/etc/resolv.conf'],
    ...['/etc/corosync/uidgid.d', '/etc/ld.so.cache'],
  ],
};

/** Returns undefined for a file that needs no boot to be proved. */
export function getConfigAreaOfPath(path: string): BootConfigArea | undefined {
  if (path === fstabPath) return 'mounts';
  const roots = networkGroups.flatMap(group => group.roots);
  return roots.some(root => `${path}/`.startsWith(`${root}/`)) ? 'network' : undefined;
}

export async function listStartInputFiles(node: NodeFacts): Promise<StartInputFile[]> {
  const bootInputs = await flatMapAsync([...networkGroups, covered], async ({ unchecked, roots }) =>
    (await listFilesRecursively(roots, node.files)).map((path): StartInputFile => ({
      path,
      unchecked: text => unchecked(text, path),
    })),
  );
  const reader = findLastClusterDaemon(node.services) ?? corosync;
  const logs = parseCorosyncLogPaths((await readCorosyncConf(node.files)) ?? '');
  const keys = await listFilesRecursively(['/etc/pacemaker/authkey', '/etc/corosync/qdevice'], node.files);
  const daemonInputs = [...keys, ...stateFolders].map(path => ({ path, reader, unchecked: String }));
  const logInputs = logs.filter(isLiteralAbsolutePath).map(log => ({ path: dirname(log), unchecked: nothing }));
  const awaited = await readAwaitedUnitsWithLinks(node);
  return [
    ...(await listCorosyncInputs(node)),
    ...(await listUnitsNeededAtBoot(node)).flatMap(listUnitInputs),
    ...(await readOptionalServices(node)).flatMap(listUnitInputs),
    ...daemonInputs,
    ...logInputs,
    ...bootInputs,
    { path: fstabPath, unchecked: text => extractUncheckedFstabEntries(text, awaited) },
    ...(await listMusterDropIns(node)),
  ];
}

/** A line of /etc/fstab may name an awaited mount through a symbolic link. */
async function readAwaitedUnitsWithLinks({ config, files }: NodeFacts): Promise<Set<string>> {
  const awaited = listAwaitedUnits(config);
  const lines = ((await readFstab(files).catch(logError)) ?? []).filter(({ unit = '' }) => awaited.has(unit));
  return new Set([...awaited, ...lines.flatMap(({ path, linkedPath = path }) => mountUnitName(linkedPath) ?? [])]);
}

/** Leaves out the drop-ins that `muster install` writes. */
async function listMusterDropIns({ files }: NodeFacts): Promise<StartInputFile[]> {
  const paths = await listFilesRecursively([`/etc/systemd/system/${musterServiceUnit}.d`], files);
  return paths
    .filter(path => !/-(enabled|muster|sandbox)\.conf$/.test(path))
    .map(path => ({ path, unchecked: stripHarmlessUnitSettings }));
}

async function listCorosyncInputs(node: NodeFacts): Promise<StartInputFile[]> {
  if (!node.services.includes(corosync)) return [];
  const paths = [await findCorosyncConfPath(node.files), '/etc/hosts', '/etc/hostname'];
  return [
    await findAuthkeyInputFile(node),
    ...paths.map((path): StartInputFile => ({
      path,
      reader: corosync,
      unchecked: stripCommentsAndWhitespace,
      isCompared: true,
    })),
  ];
}

export const defaultAuthkeyPath = '/etc/corosync/authkey';

export async function findAuthkeyInputFile({ files }: NodeFacts): Promise<StartInputFile> {
  const totem = parseCorosyncConfSections((await readCorosyncConf(files)) ?? '').find(({ path }) => path === 'totem');
  return {
    path: totem?.values.get('keyfile') ?? defaultAuthkeyPath,
    reader: corosync,
    unchecked: String,
    isCompared: true,
  };
}

type SavedUnit = Pick<UnitNeededAtBoot, 'name' | 'paths' | 'sections'>;

async function readOptionalServices(node: NodeFacts): Promise<SavedUnit[]> {
  const needed = (await listUnitsNeededAtBoot(node)).map(({ name }) => name);
  const awaited = [...listAwaitedUnits(node.config, { beforeCorosync: true })];
  const names = awaited.filter(name => name.endsWith('.service') && !needed.includes(name));
  return Promise.all(names.map(async name => ({ name, ...(await readUnitFromDisk(name, node)) })));
}

/** The units and programs of packages are left to the checks, so that a routine upgrade causes no doubt. */
function listUnitInputs(unit: SavedUnit): StartInputFile[] {
  const isSiteFile = (path: string) => isLiteralAbsolutePath(path) && /^\/(etc|opt|root|home|usr\/local)\//.test(path);
  const programs = parseUnitStartCommands(unit).map(([program = '']) => program);
  const inputs = (paths: readonly string[], unchecked: StartInputFile['unchecked']) =>
    paths.filter(isSiteFile).map(path => ({ path, reader: unit.name, unchecked }));
  return [
    ...inputs(unit.paths, stripHarmlessUnitSettings),
    ...inputs(listUnitEnvironmentFiles(unit), stripHarmlessEnvironmentVariables),
    ...inputs(programs, stripScriptComments),
  ];
}
