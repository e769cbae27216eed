/**
 * Finds the file that systemd-networkd would choose for an interface at the next boot: systemd.network(5). networkd
 * cannot be asked, because it applies whatever it reads.
 */
import { basename, dirname } from 'node:path';
import { shellQuote } from '../../lib/shell.ts';
import {
  dropInsIn,
  foldersOf,
  pathsIn,
  readSections,
  sectionsOf,
  settingsIn,
  valuesOf,
  type Section,
} from '../../systemd/unit-text.ts';
import { wallTimeOf } from '../changes.ts';
import type { RunningNode } from '../outlook.ts';
import { askOwner, CannotKnowError, firstLineOf } from '../owners.ts';
import { runsAtBoot } from '../units.ts';
import { hasMac, hasName, identityOf, type Identity } from './identity.ts';
import { askNetplan, netplanFolder } from './netplan.ts';
import {
  noAddressing,
  notStarted,
  staticAddressing,
  type Addressing,
  type NetworkObstacle,
  type SavedSettings,
  type WrittenRoute,
} from './saved-settings.ts';

const manager = 'systemd-networkd.service';
const ownFolder = '/etc/systemd/network';

interface NetworkFile {
  readonly path: string;
  readonly sections: readonly Section[];
  readonly dropIns: readonly string[];
}

/** Returns undefined if networkd does not manage the interface now, and does not run at boot. */
export async function networkdSettings(link: string, node: RunningNode): Promise<SavedSettings | undefined> {
  const { files } = node.ports;
  const index = (await files.read(`/sys/class/net/${link}/ifindex`))?.trim() ?? '0';
  const inUse = /^NETWORK_FILE=(.+)$/m.exec((await files.read(`/run/systemd/netif/links/${index}`)) ?? '')?.[1];
  const isStarted = await willNetworkdStart(node);
  if (inUse === undefined && !isStarted) return undefined;

  const hasLease = (await files.type(`/run/systemd/netif/leases/${index}`)) !== undefined;
  const known = {
    ...noAddressing,
    manager,
    place: ownFolder,
    folders: [ownFolder, netplanFolder],
    isCurrent: inUse !== undefined,
    hasLease,
  };
  const chosen = { ...known, ...(await selectNetworkFile(link, inUse ?? '', node)) };
  return isStarted ? chosen : { ...chosen, obstacle: chosen.obstacle ?? notStarted(manager, link) };
}

/** netplan starts networkd whenever it has a file for it. */
async function willNetworkdStart(node: RunningNode): Promise<boolean> {
  if ((await node.unit(manager)).loadState !== 'loaded') return false;
  const { texts } = await askNetplan(node);
  const hasNetplanFile = [...texts.keys()].some(path => path.endsWith('.network'));
  return hasNetplanFile || runsAtBoot(manager, node);
}

async function selectNetworkFile(link: string, inUse: string, node: RunningNode): Promise<Partial<SavedSettings>> {
  if (inUse.startsWith('/run/') && !isNetplanFile(inUse))
    return { doubt: `a program writes the settings of ${link} again at each boot (${inUse})` };

  const [all, identity] = await Promise.all([
    node.once('network files', () => readFiles(node)),
    identityOf(link, node),
  ]);
  const possible: NetworkFile[] = [];
  for (const file of all.filter(({ path }) => path.endsWith('.network'))) {
    const fits = matchesLink(file, identity) ?? (await matchedAtStart(file, inUse, node));
    if (fits === false) continue;
    if (fits && possible.length === 0) {
      const unreadable = await findUnreadable(file.dropIns, node);
      if (unreadable !== undefined) return { doubt: cannotRead(unreadable) };
      return {
        ...parseSettings(file, link),
        doubt: findCreationDoubt(file, identity, all),
        isReplaced: file.path !== inUse,
      };
    }
    possible.push(file);
    if (fits) break;
  }

  const [first] = possible.filter(({ path }) => !isVendorFile(path));
  if (first) return { doubt: `muster cannot tell whether ${describeSource(first.path)} will set up ${link}` };
  return { obstacle: { ...(await explainMissingFile(link, inUse, node)), isRefusal: true } };
}

async function explainMissingFile(link: string, inUse: string, node: RunningNode): Promise<NetworkObstacle> {
  const { refusal } = await askNetplan(node);
  if (refusal && isNetplanFile(inUse)) return refusal;
  const unreadable = inUse.startsWith(ownFolder) ? await findUnreadable([inUse], node) : undefined;
  if (unreadable !== undefined)
    return { reason: cannotRead(unreadable), remedy: `let it read that: chmod a+rX ${shellQuote(unreadable)}` };
  return { reason: `no saved settings match ${link} any more`, remedy: `restore or correct ${describeSource(inUse)}` };
}

const cannotRead = (path: string): string => `networkd cannot read ${path}, because it does not run as root`;
const isNetplanFile = (path: string): boolean => path.startsWith('/run/systemd/network/10-netplan-');
const isVendorFile = (path: string): boolean => /^(\/usr)?\/lib\//.test(path);
const describeSource = (path: string): string => (isNetplanFile(path) ? netplanFolder : path);

/** Returns the files that networkd can read, in the order in which it tries them. */
async function readFiles(node: RunningNode): Promise<NetworkFile[]> {
  const { files } = node.ports;
  const folders = foldersOf('network');
  const [paths, { texts }] = await Promise.all([pathsIn(folders, files), askNetplan(node)]);
  for (const path of texts.keys()) if (!paths.has(basename(path))) paths.set(basename(path), path);

  const found: NetworkFile[] = [];
  for (const name of [...paths.keys()].filter(file => /\.net(work|dev)$/.test(file)).sort()) {
    const path = paths.get(name) ?? '';
    if (!texts.has(path) && (await findUnreadable([path], node)) !== undefined) continue;
    const dropIns = paths.has(`${name}.d`)
      ? await dropInsIn(
          folders.map(folder => `${folder}/${name}.d`),
          files,
        )
      : [];
    const main = sectionsOf(texts.get(path) ?? (await files.read(path)) ?? '');
    found.push({ path, dropIns, sections: [...main, ...(await readSections(dropIns, files))] });
  }
  return found;
}

/** Returns the first of these files, or of their folders, that the user of networkd cannot read. */
async function findUnreadable(paths: readonly string[], node: RunningNode): Promise<string | undefined> {
  for (const path of paths.flatMap(file => [dirname(file), file])) {
    if (!(await node.once(`networkd reads ${path}`, () => isReadable(path, node)))) return path;
  }
  return undefined;
}

const asNetworkd = ['setpriv', '--reuid=systemd-network', '--regid=systemd-network', '--init-groups'];

/** The kernel judges all but the plain case, because groups, ACLs and the targets of links count too. */
async function isReadable(path: string, node: RunningNode): Promise<boolean> {
  const entry = await node.ports.files.entry(path);
  if (entry === undefined) return true;
  const isFolder = entry.type === 'directory';
  const needed = isFolder ? 0o005 : 0o004;
  if (entry.type !== 'symlink' && (entry.mode & needed) === needed) return true;

  const result = await askOwner([...asNetworkd, 'test', '-r', isFolder ? `${path}/.` : path], node);
  if (result.stderr !== '') throw new CannotKnowError(firstLineOf(result));
  return result.exitCode === 0;
}

/** Returns undefined if that depends on more than names and hardware addresses. */
function matchesLink({ sections }: NetworkFile, identity: Identity): boolean | undefined {
  const keys = new Set(settingsIn(sections, 'Match').map(([key]) => key));
  const results = [...keys].map(key => {
    const value = valuesOf(sections, 'Match', key).join(' ');
    const words = value.replace(/^!/, '').split(/\s+/);
    if (key === 'Name') return hasName(identity, words) !== value.startsWith('!');
    // A VLAN or a bond takes over the address of its port, but has no permanent one.
    if (key === 'PermanentMACAddress' && !identity.isPhysical) return false;
    return key.endsWith('MACAddress') ? hasMac(identity, words) : undefined;
  });
  if (results.length === 0 || results.includes(false)) return false;
  return results.includes(undefined) ? undefined : true;
}

/** networkd has chosen the file in use, and so has passed over each earlier one that was there at its start. */
async function matchedAtStart({ path }: NetworkFile, inUse: string, node: RunningNode): Promise<boolean | undefined> {
  if (path === inUse) return true;
  if (basename(path) > basename(inUse)) return undefined;
  const [entry, { inactiveExitAt }] = await Promise.all([node.ports.files.entry(path), node.unit(manager)]);
  const wasThere =
    entry !== undefined &&
    (!path.startsWith(ownFolder) || entry.changedAt <= wallTimeOf(inactiveExitAt, node.ports.clock));
  return wasThere ? false : undefined;
}

function findCreationDoubt(
  { path }: NetworkFile,
  { isPhysical, names: [link = ''] }: Identity,
  all: readonly NetworkFile[],
): string | undefined {
  const isMade = all.some(({ sections }) =>
    ['NetDev', 'Peer'].some(section => valuesOf(sections, section, 'Name').includes(link)),
  );
  return isPhysical || isMade || isVendorFile(path) ? undefined : `no file of networkd creates the interface ${link}`;
}

function parseSettings({ path, sections }: NetworkFile, link: string): Partial<SavedSettings> {
  const place = describeSource(path);
  const last = (key: string) => valuesOf(sections, 'Link', key).at(-1) ?? '';
  const staysDown =
    /^(manual|down|always-down)$/.test(last('ActivationPolicy')) || /^(yes|true|on|1)$/i.test(last('Unmanaged'));
  const obstacle = {
    reason: `${place} does not bring ${link} up at boot`,
    remedy: `remove the setting that keeps it down or unmanaged from ${place}`,
  };
  return { ...parseAddressing(sections), place, ...(staysDown && { obstacle }) };
}

function parseAddressing(sections: readonly Section[]): Addressing {
  // A section [Address] or [Route] describes one of them, so its last value counts.
  const last = (section: Section, key: string): string => valuesOf([section], section.name, key).at(-1) ?? '';
  const named = (wanted: string): Section[] => sections.filter(({ name }) => name === wanted);
  const written = [
    ...valuesOf(sections, 'Network', 'Address'),
    ...named('Address').map(section => last(section, 'Address')),
  ];
  const gateways = valuesOf(sections, 'Network', 'Gateway').map((gateway): WrittenRoute => ['', gateway]);
  const routes = named('Route').map((section): WrittenRoute => [
    last(section, 'Destination'),
    last(section, 'Gateway'),
  ]);
  const keys = sections.flatMap(({ settings }) => settings.map(([key]) => key));
  const derives = keys.some(key => /^(NextHop|MultiPathRoute|IPv4LLRoute|DefaultRouteOnDevice|Peer)$/.test(key));
  return {
    ...staticAddressing(written, [...gateways, ...routes]),
    dynamicFamilies: parseDynamicFamilies(sections),
    hasOtherRoutes: derives || written.some(address => !address.includes('/')),
  };
}

function parseDynamicFamilies(sections: readonly Section[]): (4 | 6)[] {
  const last = (key: string): string => valuesOf(sections, 'Network', key).at(-1) ?? '';
  const families: (4 | 6)[] = [];
  if (/^(yes|true|on|1|both|ipv4|v4)$/i.test(last('DHCP'))) families.push(4);
  // networkd accepts router advertisements by default.
  if (!/^(no|false|off|0)$/i.test(last('IPv6AcceptRA')) || /^(yes|true|ipv6)$/.test(last('DHCP'))) families.push(6);
  return families;
}
