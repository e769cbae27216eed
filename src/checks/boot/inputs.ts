/** Lists the files that a start reads, each with the part of it that no check covers. */
import { dirname } from 'node:path';
import { confSections, corosyncConfPath, readCorosyncConf } from '../../cluster/corosync-conf.ts';
import { fstabPath } from '../../cluster/fstab.ts';
import { corosync, lastOfTheCluster } from '../../cluster/units.ts';
import { awaitedUnits } from '../../config/prerequisite-units.ts';
import { bootUnit } from '../../gate/units.ts';
import { logFilesOf } from '../../kinds/corosync-quiet.ts';
import { filesBelow } from '../../outlook/changes.ts';
import { uncheckedNetwork } from '../../outlook/network/unchecked.ts';
import { collect } from '../../lib/flat-map-async.ts';
import type { NodeFacts } from '../node-facts.ts';
import {
  environmentFilesOf,
  isPlainPath,
  neededUnits,
  readUnit,
  startCommandsOf,
  type NeededUnit,
} from './needed-units.ts';
import type { Area } from './start-note.ts';
import {
  uncheckedEnvironment,
  uncheckedFstab,
  uncheckedScript,
  uncheckedUdevRules,
  uncheckedUnit,
  withoutLayout,
} from './unchecked-text.ts';

export interface Input {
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
  { unchecked: uncheckedUdevRules, roots: ['/etc/udev/rules.d'] },
  {
    unchecked: (text, path) => uncheckedNetwork(path, text),
    roots: [
      ...['/etc/systemd/network', '/etc/netplan', '/etc/network/interfaces', '/etc/network/interfaces.d'],
      ...['NetworkManager.conf', 'conf.d', 'system-connections'].map(name => `/etc/NetworkManager/${name}`),
    ],
  },
  {
    unchecked: withoutLayout,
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
export function areaOf(path: string): Area | undefined {
  if (path === fstabPath) return 'mounts';
  const roots = networkGroups.flatMap(group => group.roots);
  return roots.some(root => `${path}/`.startsWith(`${root}/`)) ? 'network' : undefined;
}

export async function inputsOf(node: NodeFacts): Promise<Input[]> {
  const bootInputs = await collect([...networkGroups, covered], async ({ unchecked, roots }) =>
    (await filesBelow(roots, node.files)).map((path): Input => ({ path, unchecked: text => unchecked(text, path) })),
  );
  const reader = lastOfTheCluster(node.services) ?? corosync;
  const logs = logFilesOf((await readCorosyncConf(node.files)) ?? '');
  const keys = await filesBelow(['/etc/pacemaker/authkey', '/etc/corosync/qdevice'], node.files);
  const daemonInputs = [...keys, ...stateFolders].map(path => ({ path, reader, unchecked: String }));
  const logInputs = logs.filter(isPlainPath).map(log => ({ path: dirname(log), unchecked: nothing }));
  return [
    ...(await listCorosyncInputs(node)),
    ...(await neededUnits(node)).flatMap(listUnitInputs),
    ...(await readOptionalServices(node)).flatMap(listUnitInputs),
    ...daemonInputs,
    ...logInputs,
    ...bootInputs,
    { path: fstabPath, unchecked: text => uncheckedFstab(text, awaitedUnits(node.config)) },
    ...(await listMusterDropIns(node)),
  ];
}

/** Leaves out the drop-ins that `muster install` writes. */
async function listMusterDropIns({ files }: NodeFacts): Promise<Input[]> {
  const paths = await filesBelow([`/etc/systemd/system/${bootUnit}.d`], files);
  return paths
    .filter(path => !/-(enabled|muster|sandbox)\.conf$/.test(path))
    .map(path => ({ path, unchecked: uncheckedUnit }));
}

async function listCorosyncInputs(node: NodeFacts): Promise<Input[]> {
  if (!node.services.includes(corosync)) return [];
  const paths = [await corosyncConfPath(node.files), '/etc/hosts', '/etc/hostname'];
  return [
    await keyInput(node),
    ...paths.map((path): Input => ({ path, reader: corosync, unchecked: withoutLayout, isCompared: true })),
  ];
}

export const usualKey = '/etc/corosync/authkey';

export async function keyInput({ files }: NodeFacts): Promise<Input> {
  const totem = confSections((await readCorosyncConf(files)) ?? '').find(({ path }) => path === 'totem');
  return { path: totem?.values.get('keyfile') ?? usualKey, reader: corosync, unchecked: String, isCompared: true };
}

type SavedUnit = Pick<NeededUnit, 'name' | 'paths' | 'sections'>;

async function readOptionalServices(node: NodeFacts): Promise<SavedUnit[]> {
  const needed = (await neededUnits(node)).map(({ name }) => name);
  const awaited = [...awaitedUnits(node.config, { beforeCorosync: true })];
  const names = awaited.filter(name => name.endsWith('.service') && !needed.includes(name));
  return Promise.all(names.map(async name => ({ name, ...(await readUnit(name, node)) })));
}

/** The units and programs of packages are left to the checks, so that a routine upgrade causes no doubt. */
function listUnitInputs(unit: SavedUnit): Input[] {
  const isSiteFile = (path: string) => isPlainPath(path) && /^\/(etc|opt|root|home|usr\/local)\//.test(path);
  const programs = startCommandsOf(unit).map(([program = '']) => program);
  const inputs = (paths: readonly string[], unchecked: Input['unchecked']) =>
    paths.filter(isSiteFile).map(path => ({ path, reader: unit.name, unchecked }));
  return [
    ...inputs(unit.paths, uncheckedUnit),
    ...inputs(environmentFilesOf(unit), uncheckedEnvironment),
    ...inputs(programs, uncheckedScript),
  ];
}
