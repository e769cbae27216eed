/** What `muster init` reads of a node, and the form of what it proposes. */
import { cibPath, readCib, type Cib } from '../../cluster/cib.ts';
import { usualConf } from '../../cluster/corosync-conf.ts';
import { readLinks, type LinkAddress } from '../../kinds/ip.ts';
import { asMeant, misreading } from '../../lib/saved-text.ts';
import { messageOf } from '../../lib/words.ts';
import type { Ports } from '../../ports.ts';
import { daemonSettings, type DaemonSettings } from '../../systemd/environment-file.ts';
import type { UnitFile } from '../../systemd/systemd.ts';
import { mountUnitName } from '../../systemd/unit-name.ts';

// Reads everything that `muster init` needs from the node. Unreadable parts are reported and skipped.

export interface TextFile {
  readonly path: string;
  readonly text: string;
}

export interface DropIn extends TextFile {
  readonly unit: string;
}

export interface Evidence {
  readonly hostname: string;
  readonly corosyncConf: string | undefined;
  /** Members of the cluster connect to its remote nodes by it. Debian's packages make one of their own on each node. */
  readonly hasAuthkey: boolean;
  readonly hosts: string;
  readonly cib: Cib | undefined;
  readonly fstab: string;
  /** Configuration of DRBD's resources. */
  readonly drbd: readonly TextFile[];
  /** As `10.9.0.1:3260`, of each target that this node is to log in to. */
  readonly iscsiPortals: readonly (readonly string[])[];
  readonly hasMultipathConf: boolean;
  /** Other settings of multipath, a map that is there now, or one that multipath remembers. */
  readonly hasMultipathTraces: boolean;
  readonly sbd: DaemonSettings;
  readonly dropIns: readonly DropIn[];
  /** Undefined when systemd did not answer. */
  readonly unitFiles: readonly UnitFile[] | undefined;
  /** Interfaces by each of their addresses, as they are now. */
  readonly interfaces: ReadonlyMap<string, string>;
  /** The same addresses with the lengths of their networks. */
  readonly ownAddresses: readonly LinkAddress[];
  /** What could not be looked at, or what its own program misreads, one line each. */
  readonly unseen: readonly string[];
}

export const authkeyPath = '/etc/pacemaker/authkey';
const withDropIns = ['corosync.service', 'pacemaker.service', 'pcsd.service', 'resource-agents-deps.target'];
/** Not /run: that is gone at the next boot. Resource agents write there what they start themselves. */
const dropInRoots = ['/etc/systemd/system', '/usr/local/lib/systemd/system'];
const iscsiFolders = ['/etc/iscsi/nodes', '/var/lib/iscsi/nodes'];
const drbdFolder = '/etc/drbd.d';

export type EvidencePorts = Pick<Ports, 'files' | 'commands'> & {
  readonly systemd: Pick<Ports['systemd'], 'unitFiles'>;
};

export async function gather({ files, commands, systemd }: EvidencePorts, signal: AbortSignal): Promise<Evidence> {
  const unseen: string[] = [];
  const attempt = async <Value>(what: string, look: Promise<Value>, otherwise: Value): Promise<Value> => {
    try {
      return await look;
    } catch (error) {
      unseen.push(`${what}: cannot be read (${messageOf(error)})`);
      return otherwise;
    }
  };
  const read = async (path: string) => {
    const text = await attempt(path, files.read(path), undefined);
    const wrong = misreading(path, text ?? '');
    if (wrong !== undefined) unseen.push(`${wrong.message}; ${wrong.remedy}`);
    return asMeant(path, text);
  };
  const isThere = async (path: string) => (await attempt(path, files.entry(path), undefined)) !== undefined;
  const list = (path: string) => attempt(path, files.list(path), undefined);
  const readAll = async (folder: string, suffix: string): Promise<TextFile[]> => {
    const names = ((await list(folder)) ?? []).filter(name => name.endsWith(suffix)).sort();
    const texts = await Promise.all(names.map(name => read(`${folder}/${name}`)));
    return names.map((name, index) => ({ path: `${folder}/${name}`, text: texts[index] ?? '' }));
  };
  const dropIns = withDropIns.flatMap(unit =>
    dropInRoots.map(async root => (await readAll(`${root}/${unit}.d`, '.conf')).map(file => ({ unit, ...file }))),
  );
  const portals = iscsiFolders.map(async folder => {
    const targets = ((await list(folder)) ?? []).map(target => `${folder}/${target}`);
    return Promise.all(
      targets.map(async target => {
        const names = (await list(target)) ?? [];
        const atBoot = await Promise.all(names.map(name => hasLoginAtBoot(`${target}/${name}`, files)));
        return [...new Set(names.filter((_, index) => atBoot[index]).flatMap(portalOf))].sort();
      }),
    );
  });
  const reading = await readLinks({ commands }, signal);
  if (!('links' in reading)) unseen.push(`the network interfaces: ${reading.problem}`);
  const links = 'links' in reading ? reading.links : [];
  return {
    hostname: ((await read('/proc/sys/kernel/hostname')) ?? '').trim(),
    corosyncConf: await read(usualConf),
    hasAuthkey: await isThere(authkeyPath),
    hosts: (await read('/etc/hosts')) ?? '',
    cib: await attempt(cibPath, readCib(files), undefined),
    fstab: (await read('/etc/fstab')) ?? '',
    drbd: await readAll(drbdFolder, '.res'),
    iscsiPortals: (await Promise.all(portals)).flat().filter(found => found.length > 0),
    sbd: await daemonSettings('sbd', { read }),
    hasMultipathConf: await isThere('/etc/multipath.conf'),
    hasMultipathTraces:
      /^\//m.test((await read('/etc/multipath/wwids')) ?? '') ||
      (await readAll('/etc/multipath/conf.d', '.conf')).length > 0 ||
      ((await list('/dev/disk/by-id')) ?? []).some(name => name.startsWith('dm-uuid-mpath-')),
    dropIns: (await Promise.all(dropIns)).flat(),
    unitFiles: await attempt('the unit files of systemd', systemd.unitFiles(), undefined),
    ownAddresses: links.flatMap(({ addresses }) => addresses),
    interfaces: new Map(links.flatMap(({ name, addresses }) => addresses.map(({ local }) => [local, name]))),
    unseen,
  };
}

/** One that was only discovered, or is retired, is `manual` in the record of each of its interfaces. */
async function hasLoginAtBoot(portal: string, files: Ports['files']): Promise<boolean> {
  const names = (await files.list(portal).catch(() => undefined)) ?? [];
  const records = await Promise.all(names.map(name => files.read(`${portal}/${name}`).catch(() => undefined)));
  return records.length === 0 || records.some(text => !/^node\.startup *= *manual/m.test(text ?? ''));
}

/** open-iscsi keeps one entry a portal, named `10.9.0.1,3260,1` (address, port, portal group). */
function portalOf(name: string): string[] {
  const [, host = '', port = ''] = /^([^,]+),(\d+)(?:,-?\d+)?$/.exec(name) ?? [];
  if (port === '') return [];
  return [`${host.includes(':') ? `[${host}]` : host}:${port}`];
}

/** Whether nothing but another unit starts it: it is disabled, or has nothing to be enabled by (`static`). */
export function isIdle({ unitFiles }: Evidence, unit: string): boolean {
  const idle = /^(disabled|static|indirect|linked)/;
  return unitFiles?.some(({ name, state }) => name === unit && idle.test(state)) === true;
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
 * It runs pacemaker_remote in place of corosync and pacemaker: there is no corosync.conf, and either that service alone is there, or it is
 * the one that is enabled. A node whose cluster is only to be set up has both, and neither enabled.
 */
export function isRemoteNode(evidence: Evidence): boolean {
  if (evidence.corosyncConf !== undefined || evidence.unitFiles === undefined) return false;
  if (!exists(evidence, 'pacemaker_remote.service')) return false;
  return isEnabled(evidence, 'pacemaker_remote.service') || !exists(evidence, 'corosync.service');
}

/** A list is one of alternatives, or of names. */
export type Value = string | number | boolean | readonly Value[] | { readonly [key: string]: Value };

/** What a look at the node led to. */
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
  readonly remarks: readonly string[];
  /** What was taken from where, one line each. */
  readonly taken: readonly string[];
}

/** What a proposal waits for, in one line. */
export function thingOf({ fields }: Pick<Proposal, 'fields'>): string {
  return textsOf(Object.values(fields)[0] ?? '').join(' or ');
}

function textsOf(value: Value): string[] {
  return typeof value === 'object' ? Object.values(value).flatMap(textsOf) : [String(value)];
}

/** For a guess, which must not keep the node down. */
export function optional(proposal: Proposal): Proposal {
  return { ...proposal, fields: { ...proposal.fields, timeout: '1min', required: false } };
}

/** The same for two proposals that wait for the same thing: a mount point and its unit are one. */
export function keyOf(proposal: Pick<Proposal, 'fields'>): string {
  const [kind = ''] = Object.keys(proposal.fields);
  const thing = thingOf(proposal);
  return kind === 'mount' ? `unit ${mountUnitName(thing) ?? thing}` : `${kind} ${thing}`;
}

/** A name of a prerequisite out of any text: `/srv/data` is `srv-data`. */
export function nameFrom(text: string, otherwise: string): string {
  const name = text
    .replaceAll(/[^A-Za-z0-9_.]+/g, '-')
    .replaceAll(/^[^A-Za-z0-9]+|[-.]+$/g, '')
    .slice(0, 48);
  return name === '' ? otherwise : name;
}
