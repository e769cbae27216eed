/** Lists the files that a start reads, each with the part of it that no check covers. */
import { dirname } from 'node:path';
import { confSections, corosyncConfPath, readCorosyncConf } from '../../cluster/corosync-conf.ts';
import { fstabPath, isNoauto, readFstab, type Mount } from '../../cluster/fstab.ts';
import { corosync, lastOfTheCluster } from '../../cluster/units.ts';
import { awaitedUnits } from '../../config/prerequisite-units.ts';
import { bootUnit } from '../../gate/units.ts';
import type { Files } from '../../ports.ts';
import { ofEveryBoot } from '../../outlook/mounts.ts';
import { collect, type NodeFacts } from '../node-facts.ts';
import { isBind, isVital } from './fstab.ts';
import { environmentFilesOf, isPlainPath, neededUnits, startCommandsOf, type NeededUnit } from './needed-units.ts';

export interface Input {
  readonly path: string;
  /** The unit that reads the file at its start. Without one, only a boot reads it. */
  readonly reader?: string;
  /** Returns the part of the text whose change no check can judge. */
  readonly unchecked: (text: string) => string;
  /** True if a check compares the file with the running corosync, so that a change counts only while that is down. */
  readonly isCompared?: true;
}

/** Comments and layout are no difference. */
function linesOf(text: string): string[] {
  const lines = text.split('\n').map(line => line.trim().replaceAll(/\s+/g, ' '));
  return lines.filter(line => !/^([#;]|$)/.test(line));
}

const everything = (text: string): string => linesOf(text).join('\n');
const nothing = (): string => '';
const except = (known: RegExp) => (text: string) =>
  linesOf(text)
    .filter(line => !known.test(line))
    .join('\n');

/** systemd has judged these settings, or they cannot make a start fail. */
const ofUnit = except(
  /^(\[|(Description|Documentation|After|Before|Wants|PartOf|WantedBy|RequiredBy|OnFailure|Restart\w*|StartLimit\w+|TimeoutStopSec|Kill\w+|ExecStop\w*|ExecReload|LimitCORE|OOM\w+|Nice|Syslog\w+|Log(Level|Rate)\w+|\w+Accounting|\w+Weight) ?=|(Limit\w+|Timeout\w+|TasksMax) ?= ?(infinity|\d{3,}s?|\d+ ?min)$)/,
);
const ofEnvironment = except(/^(COROSYNC_OPTIONS|PCMK_(debug|log|trace|blackbox)\w*)=/);

/** The managers say which addresses and routes they would set up, but not whether these features would work. */
const beyondAddresses =
  /mtu|bond|team|vlan|bridge|vrf|master|controller|tunnel|wireguard|blackhole|unreachable|prohibit|routing-?(policy|rule)|cloned-mac|hwaddress|set-name|managed|plugins|^(pre-|post-)?up (?!ip r)|^(Driver|Path|Type|Kind|Host|Property|OriginalName)=(?!(802-3-)?ethernet)/im;
const ofNetwork = (text: string): string => (beyondAddresses.test(everything(text)) ? everything(text) : '');

const stateFolders = ['/var/lib/corosync', '/var/lib/pacemaker', '/var/lib/pacemaker/cib'];

/** `awaited` are the units of the prerequisites. */
function ofFstab(text: string, awaited: ReadonlySet<string>): string {
  const hidesState = ({ path }: Mount) =>
    [...stateFolders, '/var/log/corosync', '/var/log/cluster', '/etc/corosync'].some(folder =>
      `${folder}/`.startsWith(`${path}/`),
    );
  const isUnchecked = (line: Mount) =>
    ofEveryBoot.test(line.path) ||
    hidesState(line) ||
    ((isVital(line) || awaited.has(line.unit ?? '')) && line.type !== 'tmpfs' && !isBind(line));
  return readFstab(text)
    .filter(line => !isNoauto(line) && isUnchecked(line))
    .map(line => JSON.stringify(line))
    .sort()
    .join();
}

/** A file that the checks cover wholly stands here too, because its change makes monitoring repeat them. */
const ofTheBoot: readonly (readonly [Input['unchecked'], ...paths: string[]])[] = [
  [except(/^(?!.*\bNAME=)/), '/etc/udev/rules.d'],
  [ofNetwork, '/etc/systemd/network', '/etc/netplan', '/etc/network/interfaces', '/etc/network/interfaces.d'],
  [
    ofNetwork,
    '/etc/NetworkManager/NetworkManager.conf',
    '/etc/NetworkManager/conf.d',
    '/etc/NetworkManager/system-connections',
  ],
  [
    everything,
    '/etc/sysconfig/network',
    '/etc/sysconfig/network-scripts',
    '/etc/default/networking',
    '/etc/network/if-pre-up.d',
  ],
  [
    everything,
    '/etc/iptables',
    '/etc/sysconfig/iptables',
    '/etc/ufw/ufw.conf',
    '/etc/ufw/user.rules',
    '/etc/firewalld/direct.xml',
    '/etc/firewalld/policies',
  ],
  [
    nothing,
    '/etc/firewalld/firewalld.conf',
    '/etc/firewalld/zones',
    '/etc/firewalld/services',
    '/etc/nftables',
    '/etc/nftables.d',
  ],
  [
    nothing,
    '/etc/passwd',
    '/etc/group',
    '/etc/nsswitch.conf',
    '/etc/resolv.conf',
    '/etc/corosync/uidgid.d',
    '/etc/ld.so.cache',
  ],
];

export function isOfTheBoot(path: string): boolean {
  return ofTheBoot.some(([, ...roots]) => roots.some(root => `${path}/`.startsWith(`${root}/`)));
}

export async function inputsOf(node: NodeFacts): Promise<Input[]> {
  const ofBoot = await collect(ofTheBoot, async ([unchecked, ...roots]) =>
    (await filesBelow(roots, node.files)).map(path => ({
      path,
      unchecked: path.endsWith('.link') ? everything : unchecked,
    })),
  );
  const reader = lastOfTheCluster(node.services) ?? corosync;
  const logs = confSections((await readCorosyncConf(node.files)) ?? '').flatMap(
    ({ values }) => values.get('logfile') ?? [],
  );
  const keys = await filesBelow(['/etc/pacemaker/authkey', '/etc/corosync/qdevice'], node.files);
  const ofDaemons = [...keys, ...stateFolders].map(path => ({ path, reader, unchecked: String }));
  const ofLogs = logs.filter(isPlainPath).map(log => ({ path: dirname(log), unchecked: nothing }));
  return [
    ...(await inputsOfCorosync(node)),
    ...(await neededUnits(node)).flatMap(inputsOfUnit),
    ...ofDaemons,
    ...ofLogs,
    ...ofBoot,
    { path: fstabPath, unchecked: text => ofFstab(text, awaitedUnits(node.config)) },
    ...(await dropInsOfMuster(node)),
  ];
}

/** Leaves out the drop-ins that `muster install` writes. */
async function dropInsOfMuster({ files }: NodeFacts): Promise<Input[]> {
  const paths = await filesBelow([`/etc/systemd/system/${bootUnit}.d`], files);
  return paths
    .filter(path => !/-(enabled|muster|sandbox)\.conf$/.test(path))
    .map(path => ({ path, unchecked: ofUnit }));
}

async function inputsOfCorosync(node: NodeFacts): Promise<Input[]> {
  if (!node.services.includes(corosync)) return [];
  const paths = [await corosyncConfPath(node.files), '/etc/hosts', '/etc/hostname'];
  return [
    await keyInput(node),
    ...paths.map((path): Input => ({ path, reader: corosync, unchecked: everything, isCompared: true })),
  ];
}

export const usualKey = '/etc/corosync/authkey';

export async function keyInput({ files }: NodeFacts): Promise<Input> {
  const totem = confSections((await readCorosyncConf(files)) ?? '').find(({ path }) => path === 'totem');
  return { path: totem?.values.get('keyfile') ?? usualKey, reader: corosync, unchecked: String, isCompared: true };
}

/** The units and programs of packages are left to the checks, so that a routine upgrade causes no doubt. */
function inputsOfUnit(unit: NeededUnit): Input[] {
  const isOfSite = (path: string) => isPlainPath(path) && /^\/(etc|opt|root|usr\/local)\//.test(path);
  const programs = startCommandsOf(unit).map(([program = '']) => program);
  const inputs = (paths: readonly string[], unchecked: Input['unchecked']) =>
    paths.filter(isOfSite).map(path => ({ path, reader: unit.name, unchecked }));
  return [
    ...inputs(unit.paths, ofUnit),
    ...inputs(environmentFilesOf(unit), ofEnvironment),
    ...inputs(programs, everything),
  ];
}

const isBackup = /(~|\.(bak|old|orig|swp|dpkg-\w+|rpm(new|save)))$|^\./;

function filesBelow(paths: readonly string[], files: Files): Promise<string[]> {
  return collect(paths, async path => {
    const entry = await files.entry(path);
    if (entry?.type !== 'directory') return entry ? [path] : [];
    const names = ((await files.list(path)) ?? []).filter(name => !isBackup.test(name) && name !== 'scripts');
    return filesBelow(
      names.map(name => `${path}/${name}`),
      files,
    );
  });
}
