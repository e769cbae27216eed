/** What `muster init` reads of a node, and the form of what it proposes. */
import { cibPath, readCib, type Cib } from '../../cluster/cib.ts';
import { usualConf } from '../../cluster/corosync-conf.ts';
import { automaticTargets, type IscsiTarget } from '../../cluster/iscsi.ts';
import { clusterProvides, drbdFolder, type Provided } from '../../findings/cluster-provides.ts';
import { collect } from '../../findings/node-facts.ts';
import { readLinks, type LinkAddress } from '../../kinds/ip.ts';
import { asMeant, misreading } from '../../lib/saved-text.ts';
import { messageOf } from '../../lib/words.ts';
import type { Ports } from '../../ports.ts';
import { daemonSettings, type DaemonSettings } from '../../systemd/environment-file.ts';
import type { UnitFile } from '../../systemd/systemd.ts';
import { mountUnitName } from '../../systemd/unit-name.ts';

type UnitFileState = Pick<UnitFile, 'name' | 'state'>;

export interface Evidence {
  readonly hostname: string;
  readonly corosyncConf: string | undefined;
  /** The cluster connects to its remote nodes with this key. Debian's packages make another one on each node. */
  readonly hasAuthkey: boolean;
  readonly hosts: string;
  readonly cib: Cib | undefined;
  readonly provided: readonly Provided[];
  readonly fstab: string;
  /** Configuration of DRBD's resources. */
  readonly drbd: readonly string[];
  /** Those that this node logs in to at boot. */
  readonly iscsiTargets: readonly IscsiTarget[];
  readonly hasMultipathConf: boolean;
  /** Other settings of multipath, a map that is there now, or one that multipath remembers. */
  readonly hasMultipathTraces: boolean;
  readonly sbd: DaemonSettings;
  readonly dropIns: readonly Readonly<Record<'unit' | 'path' | 'text', string>>[];
  /** Undefined if neither systemd nor systemctl has answered. */
  readonly unitFiles: readonly UnitFileState[] | undefined;
  /** The addresses that this node has now. */
  readonly ownAddresses: readonly LinkAddress[];
  /** What could not be looked at, one line each. */
  readonly unseen: readonly string[];
  /** Files that their own program misreads, one line each. */
  readonly misread: readonly string[];
}

export const authkeyPath = '/etc/pacemaker/authkey';
const withDropIns = ['corosync.service', 'pacemaker.service', 'pcsd.service', 'resource-agents-deps.target'];
/** Not /run: that is gone at the next boot. Resource agents write there what they start themselves. */
const dropInRoots = ['/etc/systemd/system', '/usr/local/lib/systemd/system'];

type EvidencePorts = Pick<Ports, 'files' | 'commands'> & { readonly systemd: Pick<Ports['systemd'], 'unitFiles'> };

/** Unreadable parts are reported and skipped. */
export async function gather({ files, commands, systemd }: EvidencePorts, signal: AbortSignal): Promise<Evidence> {
  const unseen: string[] = [];
  const misread: string[] = [];
  const attempt = <Value>(what: string, look: Promise<Value>) =>
    look.catch((error: unknown) => void unseen.push(`${what}: cannot be read (${messageOf(error)})`));
  const read = async (path: string) => {
    const text = await attempt(path, files.read(path));
    const wrong = misreading(path, text ?? '');
    if (wrong !== undefined) misread.push(`${wrong.message}; ${wrong.remedy}`);
    return asMeant(path, text);
  };
  const isThere = async (path: string) => (await attempt(path, files.entry(path))) !== undefined;
  const list = async (folder: string) => (await attempt(folder, files.list(folder))) ?? [];
  const readAll = async (folder: string, suffix: string) => {
    const paths = (await list(folder)).filter(name => name.endsWith(suffix)).map(name => `${folder}/${name}`);
    return Promise.all(paths.sort().map(async path => ({ path, text: (await read(path)) ?? '' })));
  };
  const dropIns = collect(withDropIns, unit =>
    collect(dropInRoots, async root => (await readAll(`${root}/${unit}.d`, '.conf')).map(file => ({ unit, ...file }))),
  );
  const reading = await readLinks({ commands }, signal);
  if (!('links' in reading)) unseen.push(`the network interfaces: ${reading.problem}`);
  const found = {
    hostname: ((await read('/proc/sys/kernel/hostname')) ?? '').trim(),
    corosyncConf: await read(usualConf),
    hasAuthkey: await isThere(authkeyPath),
    hosts: (await read('/etc/hosts')) ?? '',
    cib: await attempt(cibPath, readCib(files)),
    fstab: (await read('/etc/fstab')) ?? '',
    drbd: (await readAll(drbdFolder, '.res')).map(({ text }) => text),
    iscsiTargets: (await attempt('the records of iSCSI targets', automaticTargets(files))) ?? [],
    sbd: await daemonSettings('sbd', { read }),
    hasMultipathConf: await isThere('/etc/multipath.conf'),
    hasMultipathTraces:
      /^\//m.test((await read('/etc/multipath/wwids')) ?? '') ||
      (await readAll('/etc/multipath/conf.d', '.conf')).length > 0 ||
      (await list('/dev/disk/by-id')).some(name => name.startsWith('dm-uuid-mpath-')),
    dropIns: await dropIns,
    unitFiles: await attempt('the unit files of systemd', unitFilesOf({ files, commands, systemd }, signal)),
    ownAddresses: 'links' in reading ? reading.links.flatMap(({ addresses }) => addresses) : [],
  };
  return { ...found, provided: clusterProvides(found.cib, found.drbd), unseen, misread };
}

/** A busy systemd may not answer in time, and in a chroot there is none. With --root=, systemctl reads only files. */
async function unitFilesOf(
  { systemd, commands }: EvidencePorts,
  signal: AbortSignal,
): Promise<readonly UnitFileState[]> {
  try {
    return await systemd.unitFiles();
  } catch (error) {
    const argv = ['systemctl', '--root=/', 'list-unit-files', '--no-legend', '--full'];
    const { exitCode, stdout } = await commands.run(argv, { timeout: 60_000, signal });
    if (exitCode !== 0) throw error;
    return [...stdout.matchAll(/^(\S+) +(\S+)/gm)].map(([, name = '', state = '']) => ({ name, state }));
  }
}

export function hostAndPort(host: string, port: string): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`;
}

/** Whether nothing but another unit starts it: it is disabled, or has nothing to be enabled by (`static`). */
export function isIdle({ unitFiles }: Evidence, unit: string): boolean {
  return (
    unitFiles?.some(({ name, state }) => name === unit && /^(disabled|static|indirect|linked)/.test(state)) === true
  );
}

/** Whether systemd starts it at boot. */
export function isEnabled({ unitFiles }: Evidence, unit: string): boolean {
  return unitFiles?.some(({ name, state }) => name === unit && /^enabled/.test(state)) === true;
}

/** Whether there is such a unit file; true where nobody knows. */
export function exists({ unitFiles }: Evidence, unit: string): boolean {
  return unitFiles?.some(({ name, state }) => name === unit && !/^masked/.test(state)) !== false;
}

/**
 * A remote node runs pacemaker_remote in place of corosync and pacemaker. A node whose cluster is not set up yet has no
 * corosync.conf either, but it has both services, and neither is enabled.
 */
export function isRemoteNode(evidence: Evidence): boolean {
  if (evidence.corosyncConf !== undefined || evidence.unitFiles === undefined) return false;
  if (!exists(evidence, 'pacemaker_remote.service')) return false;
  return isEnabled(evidence, 'pacemaker_remote.service') || !exists(evidence, 'corosync.service');
}

/** A list is one of alternatives, or of names. */
export type Value = string | number | boolean | readonly Value[] | { readonly [key: string]: Value };

/** A prerequisite for the file. */
export interface Proposal {
  /** Made unique when all are put together. */
  readonly name: string;
  /** As in the file: the kind first. */
  readonly fields: Readonly<Record<string, Value>>;
  /** What has to be there first, as `keyOf` has it: the names are known only when all are put together. */
  readonly after?: readonly string[];
  /** Where it comes from, for the comment above it. */
  readonly why: string;
}

/** One section of the file. */
export interface Part {
  readonly heading: string;
  readonly proposals: readonly Proposal[];
  /** Units that muster does not wait for, but that must outlast the resources at shutdown. */
  readonly stopAfterPacemaker?: readonly string[];
  /** What the administrator has to know or decide: comments in the file. */
  readonly remarks?: readonly string[];
  /** What was taken from where, one line each. */
  readonly taken: readonly string[];
}

/** What a proposal waits for, in one line. */
export function thingOf({ fields }: Proposal): string {
  const texts = (of: Value): string[] => (typeof of === 'object' ? Object.values(of).flatMap(texts) : [String(of)]);
  return 'iscsi' in fields ? 'iSCSI' : texts(Object.values(fields)[0] ?? '').join(' or ');
}

/** For a guess, which must not keep the node down. */
export function optional(proposal: Proposal): Proposal {
  return { ...proposal, fields: { ...proposal.fields, timeout: '1min', required: false } };
}

/** The same for two proposals that wait for the same thing: a mount point and its unit are one. */
export function keyOf(proposal: Proposal): string {
  const [kind = ''] = Object.keys(proposal.fields);
  const thing = thingOf(proposal);
  return kind === 'mount' ? `unit ${mountUnitName(thing) ?? thing}` : `${kind} ${thing}`;
}

/** A name of a prerequisite out of any text: `/srv/data` is `srv-data`. */
export function nameFrom(text: string, otherwise: string): string {
  const name = text.replaceAll(/[^A-Za-z0-9_.]+/g, '-').replaceAll(/^[^A-Za-z0-9]+|[-.]+$/g, '');
  return name.slice(0, 48) || otherwise;
}
