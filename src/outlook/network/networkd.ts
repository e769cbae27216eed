/**
 * Reads the settings of systemd-networkd for an interface, from its files as they are on disk now: systemd.network(5).
 */
import { basename } from 'node:path';
import type { Files } from '../../ports.ts';
import type { RunningNode } from '../outlook.ts';
import { addressIn, routeOf, type SavedRoute, type SavedSettings } from './saved-settings.ts';

const ownFolder = '/etc/systemd/network';
/**
 * If two of these folders have a file of the same name, the first one counts. /run is left out, because a reboot
 * empties it.
 */
const folders = [ownFolder, '/usr/local/lib/systemd/network', '/usr/lib/systemd/network', '/lib/systemd/network'];

interface Section {
  readonly name: string;
  readonly settings: (readonly [key: string, value: string])[];
}

/** Returns the saved settings of an interface, or undefined if networkd does not manage it. */
export async function networkdSettings(
  link: string,
  { ports: { files } }: RunningNode,
): Promise<SavedSettings | undefined> {
  const index = (await files.read(`/sys/class/net/${link}/ifindex`))?.trim();
  const state = index && (await files.read(`/run/systemd/netif/links/${index}`));
  const inUse = state && /^NETWORK_FILE=(.+)$/m.exec(state)?.[1];
  if (!inUse) return undefined;

  const texts = await readWithDropIns(basename(inUse), files);
  const sections = texts.flatMap(sectionsOf);
  const values = (section: string, key: string) =>
    valuesOf(
      sections.filter(({ name }) => name === section),
      key,
    );
  const routes = sections.filter(({ name }) => name === 'Route').flatMap(routeIn);
  const dhcp = values('Network', 'DHCP').at(-1) ?? '';

  return {
    manager: 'systemd-networkd.service',
    place: inUse,
    folders: [ownFolder],
    doubt: await doubtAbout(link, { inUse, isGone: texts.length === 0 }, files),
    isAutomatic: !/^(manual|down|always-down)$/.test(values('Link', 'ActivationPolicy').at(-1) ?? ''),
    toMakeAutomatic: `remove ActivationPolicy= from ${inUse}`,
    // IPv6 always counts as dynamically configured, because networkd accepts router advertisements by default.
    dynamicFamilies: /^(yes|true|on|1|both|ipv4|v4)$/i.test(dhcp) ? [4, 6] : [6],
    addresses: [...values('Network', 'Address'), ...values('Address', 'Address')].flatMap(addressIn),
    routes: [...values('Network', 'Gateway').flatMap(gateway => routeOf('', gateway)), ...routes],
  };
}

async function doubtAbout(
  link: string,
  { inUse, isGone }: { inUse: string; isGone: boolean },
  files: Files,
): Promise<string | undefined> {
  if (inUse.startsWith('/run/'))
    return `a program such as netplan writes the settings of ${link} again at each boot (${inUse})`;
  if (isGone) return `${inUse} is gone, and muster cannot tell which file will set up ${link}`;
  if ((await files.type(`/sys/class/net/${link}/device`)) !== undefined) return undefined;

  // A virtual interface usually needs a .netdev file. muster does not look for one if the .network file ships with
  // systemd, as for a container's own interface.
  if (!inUse.startsWith(ownFolder)) return undefined;

  const netdevs = ((await files.list(ownFolder)) ?? []).filter(name => name.endsWith('.netdev'));
  const sections = (await Promise.all(netdevs.map(name => readWithDropIns(name, files)))).flat().flatMap(sectionsOf);
  return valuesOf(sections, 'Name').includes(link)
    ? undefined
    : `no file in ${ownFolder} creates the interface ${link}`;
}

/** Returns the texts of a file and its drop-ins. The list is empty if the file itself is gone. */
async function readWithDropIns(name: string, files: Files): Promise<string[]> {
  const first = async (relative: string) => {
    const texts = await Promise.all(folders.map(folder => files.read(`${folder}/${relative}`)));
    return texts.find(text => text !== undefined);
  };

  const main = await first(name);
  if (main === undefined) return [];

  const listed = await Promise.all(folders.map(folder => files.list(`${folder}/${name}.d`)));
  const dropIns = [...new Set(listed.flatMap(names => names ?? []))].filter(each => each.endsWith('.conf')).sort();
  return [main, ...(await Promise.all(dropIns.map(async each => (await first(`${name}.d/${each}`)) ?? '')))];
}

function sectionsOf(text: string): Section[] {
  const sections: Section[] = [];
  for (const line of text.split('\n').map(each => each.trim())) {
    const name = /^\[(\w+)\]$/.exec(line)?.[1];
    const [, key, value = ''] = /^(\w+)\s*=\s*(.*)$/.exec(line) ?? [];
    if (name !== undefined) sections.push({ name, settings: [] });
    else if (key !== undefined) sections.at(-1)?.settings.push([key, value]);
  }
  return sections;
}

/** Returns all values of a key. An empty value clears the earlier ones. */
function valuesOf(sections: readonly Section[], key: string): string[] {
  const all = sections.flatMap(({ settings }) => settings.filter(([name]) => name === key).map(([, value]) => value));
  return all.slice(all.lastIndexOf('') + 1);
}

function routeIn(section: Section): SavedRoute[] {
  const [destination = '', gateway = ''] = ['Destination', 'Gateway'].map(key => valuesOf([section], key).at(-1));
  return routeOf(destination, gateway);
}
