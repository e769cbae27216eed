/**
 * Finds the file that systemd-networkd would choose for an interface at the next boot: systemd.network(5). networkd
 * cannot be asked, because it applies whatever it reads.
 */
import { basename, dirname } from 'node:path';
import { shellQuote } from '../../../lib/text/shell-quote.ts';
import {
  findEffectiveFilesByName,
  listDropInPaths,
  listSectionSettings,
  listSettingValues,
  listSystemdConfigFolders,
  parseUnitFileSections,
  readUnitFileSections,
  type UnitFileSection,
} from '../../../system/systemd/unit-file.ts';
import { monotonicToWallTime } from '../../../system/wall-time.ts';
import type { PrerequisiteForecastContext } from '../prerequisites/prerequisite-forecast.ts';
import { willUnitRunAtBoot } from '../prerequisites/units.ts';
import { extractFirstOutputLine, InconclusiveCheckError, runForecastTool } from '../run-tool.ts';
import { matchesLinkMac, matchesLinkName, readLinkIdentity, type LinkIdentity } from './link-identity.ts';
import { netplanFolder, runNetplanGenerator } from './netplan.ts';
import {
  describeDisabledNetworkService,
  emptyLinkAddressing,
  parseStaticAddressing,
  type LinkAddressing,
  type LinkSetupFailure,
  type SavedLinkSettings,
  type UnparsedRoute,
} from './saved-settings.ts';

const manager = 'systemd-networkd.service';
const ownFolder = '/etc/systemd/network';

interface NetworkFile {
  readonly path: string;
  readonly sections: readonly UnitFileSection[];
  readonly dropIns: readonly string[];
}

/** Returns undefined if networkd does not manage the interface now, and does not run at boot. */
export async function readNetworkdSettings(
  link: string,
  node: PrerequisiteForecastContext,
): Promise<SavedLinkSettings | undefined> {
  const { files } = node.ports;
  const index = (await files.read(`/sys/class/net/${link}/ifindex`))?.trim() ?? '0';
  const inUse = /^NETWORK_FILE=(.+)$/m.exec((await files.read(`/run/systemd/netif/links/${index}`)) ?? '')?.[1];
  const isStarted = await willNetworkdStart(node);
  if (inUse === undefined && !isStarted) return undefined;

  const hasLease = (await files.type(`/run/systemd/netif/leases/${index}`)) !== undefined;
  const known = {
    ...emptyLinkAddressing,
    manager,
    place: ownFolder,
    folders: [ownFolder, netplanFolder],
    isCurrent: inUse !== undefined,
    hasLease,
  };
  const chosen = { ...known, ...(await selectNetworkFile(link, inUse ?? '', node)) };
  return isStarted ? chosen : { ...chosen, obstacle: chosen.obstacle ?? describeDisabledNetworkService(manager, link) };
}

/** netplan starts networkd whenever it has a file for it. */
async function willNetworkdStart(node: PrerequisiteForecastContext): Promise<boolean> {
  if ((await node.unit(manager)).loadState !== 'loaded') return false;
  const { texts } = await runNetplanGenerator(node);
  const hasNetplanFile = [...texts.keys()].some(path => path.endsWith('.network'));
  return hasNetplanFile || willUnitRunAtBoot(manager, node);
}

async function selectNetworkFile(
  link: string,
  inUse: string,
  node: PrerequisiteForecastContext,
): Promise<Partial<SavedLinkSettings>> {
  if (inUse.startsWith('/run/') && !isNetplanFile(inUse))
    return { doubt: `a program writes the settings of ${link} again at each boot (${inUse})` };

  const [all, identity] = await Promise.all([
    node.cached('network files', () => readFiles(node)),
    readLinkIdentity(link, node),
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

async function explainMissingFile(
  link: string,
  inUse: string,
  node: PrerequisiteForecastContext,
): Promise<LinkSetupFailure> {
  const { refusal } = await runNetplanGenerator(node);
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
async function readFiles(node: PrerequisiteForecastContext): Promise<NetworkFile[]> {
  const { files } = node.ports;
  const folders = listSystemdConfigFolders('network');
  const [paths, { texts }] = await Promise.all([findEffectiveFilesByName(folders, files), runNetplanGenerator(node)]);
  for (const path of texts.keys()) if (!paths.has(basename(path))) paths.set(basename(path), path);

  const found: NetworkFile[] = [];
  for (const name of [...paths.keys()].filter(file => /\.net(work|dev)$/.test(file)).sort()) {
    const path = paths.get(name) ?? '';
    if (!texts.has(path) && (await findUnreadable([path], node)) !== undefined) continue;
    const dropIns = paths.has(`${name}.d`)
      ? await listDropInPaths(
          folders.map(folder => `${folder}/${name}.d`),
          files,
        )
      : [];
    const main = parseUnitFileSections(texts.get(path) ?? (await files.read(path)) ?? '');
    found.push({ path, dropIns, sections: [...main, ...(await readUnitFileSections(dropIns, files))] });
  }
  return found;
}

/** Returns the first of these files, or of their folders, that the user of networkd cannot read. */
async function findUnreadable(
  paths: readonly string[],
  node: PrerequisiteForecastContext,
): Promise<string | undefined> {
  for (const path of paths.flatMap(file => [dirname(file), file])) {
    if (!(await node.cached(`networkd reads ${path}`, () => isReadable(path, node)))) return path;
  }
  return undefined;
}

const asNetworkd = ['setpriv', '--reuid=systemd-network', '--regid=systemd-network', '--init-groups'];

/** The kernel judges all but the plain case, because groups, ACLs and the targets of links count too. */
async function isReadable(path: string, node: PrerequisiteForecastContext): Promise<boolean> {
  const entry = await node.ports.files.entry(path);
  if (entry === undefined) return true;
  const isFolder = entry.type === 'directory';
  const needed = isFolder ? 0o005 : 0o004;
  if (entry.type !== 'symlink' && (entry.mode & needed) === needed) return true;

  const result = await runForecastTool([...asNetworkd, 'test', '-r', isFolder ? `${path}/.` : path], node);
  if (result.stderr !== '') throw new InconclusiveCheckError(extractFirstOutputLine(result));
  return result.exitCode === 0;
}

/** Returns undefined if that depends on more than names and hardware addresses. */
function matchesLink({ sections }: NetworkFile, identity: LinkIdentity): boolean | undefined {
  const keys = new Set(listSectionSettings(sections, 'Match').map(([key]) => key));
  const results = [...keys].map(key => {
    const value = listSettingValues(sections, 'Match', key).join(' ');
    const words = value.replace(/^!/, '').split(/\s+/);
    if (key === 'Name') return matchesLinkName(identity, words) !== value.startsWith('!');
    // A VLAN or a bond takes over the address of its port, but has no permanent one.
    if (key === 'PermanentMACAddress' && !identity.isPhysical) return false;
    return key.endsWith('MACAddress') ? matchesLinkMac(identity, words) : undefined;
  });
  if (results.length === 0 || results.includes(false)) return false;
  return results.includes(undefined) ? undefined : true;
}

/** networkd has chosen the file in use, and so has passed over each earlier one that was there at its start. */
async function matchedAtStart(
  { path }: NetworkFile,
  inUse: string,
  node: PrerequisiteForecastContext,
): Promise<boolean | undefined> {
  if (path === inUse) return true;
  if (basename(path) > basename(inUse)) return undefined;
  const [entry, { inactiveExitAt }] = await Promise.all([node.ports.files.entry(path), node.unit(manager)]);
  const wasThere =
    entry !== undefined &&
    (!path.startsWith(ownFolder) || entry.changedAt <= monotonicToWallTime(inactiveExitAt, node.ports.clock));
  return wasThere ? false : undefined;
}

function findCreationDoubt(
  { path }: NetworkFile,
  { isPhysical, names: [link = ''] }: LinkIdentity,
  all: readonly NetworkFile[],
): string | undefined {
  const isMade = all.some(({ sections }) =>
    ['NetDev', 'Peer'].some(section => listSettingValues(sections, section, 'Name').includes(link)),
  );
  return isPhysical || isMade || isVendorFile(path) ? undefined : `no file of networkd creates the interface ${link}`;
}

function parseSettings({ path, sections }: NetworkFile, link: string): Partial<SavedLinkSettings> {
  const place = describeSource(path);
  const last = (key: string) => listSettingValues(sections, 'Link', key).at(-1) ?? '';
  const staysDown =
    /^(manual|down|always-down)$/.test(last('ActivationPolicy')) || /^(yes|true|on|1)$/i.test(last('Unmanaged'));
  const obstacle = {
    reason: `${place} does not bring ${link} up at boot`,
    remedy: `remove the setting that keeps it down or unmanaged from ${place}`,
  };
  return { ...parseAddressing(sections), place, ...(staysDown && { obstacle }) };
}

function parseAddressing(sections: readonly UnitFileSection[]): LinkAddressing {
  // A section [Address] or [Route] describes one of them, so its last value counts.
  const last = (section: UnitFileSection, key: string): string =>
    listSettingValues([section], section.name, key).at(-1) ?? '';
  const named = (wanted: string): UnitFileSection[] => sections.filter(({ name }) => name === wanted);
  const written = [
    ...listSettingValues(sections, 'Network', 'Address'),
    ...named('Address').map(section => last(section, 'Address')),
  ];
  const gateways = listSettingValues(sections, 'Network', 'Gateway').map((gateway): UnparsedRoute => ['', gateway]);
  const routes = named('Route').map((section): UnparsedRoute => [
    last(section, 'Destination'),
    last(section, 'Gateway'),
  ]);
  const keys = sections.flatMap(({ settings }) => settings.map(([key]) => key));
  const derives = keys.some(key => /^(NextHop|MultiPathRoute|IPv4LLRoute|DefaultRouteOnDevice|Peer)$/.test(key));
  return {
    ...parseStaticAddressing(written, [...gateways, ...routes]),
    dynamicFamilies: parseDynamicFamilies(sections),
    hasOtherRoutes: derives || written.some(address => !address.includes('/')),
  };
}

function parseDynamicFamilies(sections: readonly UnitFileSection[]): (4 | 6)[] {
  const last = (key: string): string => listSettingValues(sections, 'Network', key).at(-1) ?? '';
  const families: (4 | 6)[] = [];
  if (/^(yes|true|on|1|both|ipv4|v4)$/i.test(last('DHCP'))) families.push(4);
  // networkd accepts router advertisements by default.
  if (!/^(no|false|off|0)$/i.test(last('IPv6AcceptRA')) || /^(yes|true|ipv6)$/.test(last('DHCP'))) families.push(6);
  return families;
}
