/**
 * Lists the connections that NetworkManager would load at the next boot. It notices a changed file only at a reload.
 */
import { basename } from 'node:path';
import { isUp } from '../../../system/systemd/systemd.ts';
import { findEffectiveFilesByName, parseUnitFileSections } from '../../../system/systemd/unit-file.ts';
import type { PrerequisiteForecastContext } from '../prerequisites/prerequisite-forecast.ts';
import { readToolOutput } from '../run-tool.ts';
import { runNetplanGenerator } from './netplan.ts';
import { parseStaticAddressing, type LinkAddressing, type UnparsedRoute } from './saved-settings.ts';

export const networkManagerUnit = 'NetworkManager.service';
export const ifcfgFolder = '/etc/sysconfig/network-scripts';
const keyfileFolders = ['/etc/NetworkManager/system-connections', '/usr/lib/NetworkManager/system-connections'];

export interface NetworkManagerProfile extends LinkAddressing {
  readonly file: string;
  /** Returns a setting by its name in nmcli, such as `connection.id`, or an empty string. */
  readonly value: (key: string) => string;
  readonly isAutomatic: boolean;
  /** True if NetworkManager ignores the file, because another user than root has access to it. */
  readonly isRefused?: boolean;
  /** True if the file no longer has the settings that NetworkManager has read from it. */
  readonly isStale?: boolean;
  readonly modifiedAt?: number;
}

export type LoadedNetworkManagerProfile = Readonly<Record<'uuid' | 'device' | 'file', string>>;

export function listLoadedNetworkManagerProfiles(
  node: PrerequisiteForecastContext,
): Promise<LoadedNetworkManagerProfile[]> {
  return node.cached('loaded profiles', async () => {
    // The D-Bus call of nmcli would start a NetworkManager that is down.
    if (!isUp(await node.unit(networkManagerUnit))) return [];
    const lines = await runNmcli(['--fields', 'UUID,DEVICE,FILENAME', 'connection', 'show'], node);
    return lines
      .map(line => line.split(':'))
      .map(([uuid = '', device = '', ...rest]) => ({ uuid, device, file: rest.join(':') }));
  });
}

export function readSavedNetworkManagerProfiles(node: PrerequisiteForecastContext): Promise<NetworkManagerProfile[]> {
  return node.cached('saved profiles', async () => {
    const [paths, loaded, { texts }] = await Promise.all([
      findEffectiveFilesByName(keyfileFolders, node.ports.files),
      listLoadedNetworkManagerProfiles(node),
      runNetplanGenerator(node),
    ]);
    const keyfiles = [...paths.values()].filter(
      path => !/^\.|(~|\.(swp|pem|der|nmmeta|[a-z\d]{6}))$/i.test(basename(path)),
    );
    const onDisk = await Promise.all([
      ...keyfiles.map(path => readKeyfile(path, node)),
      ...loaded.filter(({ file }) => file.startsWith(ifcfgFolder)).map(profile => readIfcfgProfile(profile, node)),
    ]);
    const generated = [...texts]
      .filter(([path]) => path.endsWith('.nmconnection'))
      .map(([path, text]) => parseKeyfile(path, text));
    return [...onDisk.flat(), ...generated];
  });
}

async function readKeyfile(
  file: string,
  { ports: { files } }: PrerequisiteForecastContext,
): Promise<NetworkManagerProfile[]> {
  const entry = await files.entry((await files.realPath(file)) ?? file);
  if (entry?.type !== 'file') return [];
  const { owner, mode, modifiedAt } = entry;
  return [
    {
      ...parseKeyfile(file, (await files.read(file)) ?? ''),
      modifiedAt,
      isRefused: owner !== 0 || (mode & 0o077) !== 0,
    },
  ];
}

function parseKeyfile(file: string, text: string): NetworkManagerProfile {
  const sections = parseUnitFileSections(text.replace(/^\[ethernet\]/m, '[802-3-ethernet]'));
  const values = new Map(
    sections.flatMap(({ name, settings }) => settings.map(([key, value]) => [`${name}.${key}`, value])),
  );
  if (!values.has('connection.id')) values.set('connection.id', basename(file, '.nmconnection'));
  const families = ['ipv4', 'ipv6'].filter(family => !/^(disabled|ignore)$/.test(values.get(`${family}.method`) ?? ''));
  const numbered = (name: RegExp): string[][] =>
    [...values]
      .filter(([key]) => families.some(family => key.startsWith(`${family}.`)) && name.test(key))
      .map(([, value]) => value.split(/[,;]/));

  // The second field of an address is the gateway.
  const addresses = numbered(/\.address(es)?\d*$/);
  const routes = [...numbered(/\.routes?\d*$/), ...addresses.map(([, gateway = '']) => ['', gateway])];
  return buildProfile(
    file,
    key => values.get(key) ?? '',
    addresses.map(([address = '']) => address),
    routes,
  );
}

async function readIfcfgProfile(
  { uuid, file }: LoadedNetworkManagerProfile,
  node: PrerequisiteForecastContext,
): Promise<NetworkManagerProfile[]> {
  const lines = await runNmcli(['--fields', 'profile', 'connection', 'show', 'uuid', uuid], node);
  const value = (key: string) => lines.find(line => line.startsWith(`${key}:`))?.slice(key.length + 1) ?? '';
  const listForBothFamilies = (key: string) =>
    ['ipv4', 'ipv6'].flatMap(family => value(`${family}.${key}`).split(/, */)).filter(Boolean);
  // A route is `10.89.0.0/24 10.88.0.1 100`, with a gateway and a metric that may be missing.
  const profile = buildProfile(
    file,
    value,
    listForBothFamilies('addresses'),
    listForBothFamilies('routes').map(route => route.split(' ').filter(word => /^[\da-f]*[.:]/.test(word))),
  );
  return [
    {
      ...profile,
      isStale: !matchesLoadedProfile(await node.ports.files.read(file), profile.addresses, profile.isAutomatic),
    },
  ];
}

function buildProfile(
  file: string,
  value: NetworkManagerProfile['value'],
  addresses: readonly string[],
  routes: readonly string[][],
): NetworkManagerProfile {
  const all = [...routes, ['', value('ipv4.gateway')], ['', value('ipv6.gateway')]];
  // NetworkManager adds a host route to a gateway outside the networks of the interface.
  const withHosts = all.flatMap(([destination = '', via = '']): UnparsedRoute[] => [
    [destination, via],
    [via, ''],
  ]);
  return {
    file,
    value,
    isAutomatic: !/^(no|false|0)$/.test(value('connection.autoconnect')),
    ...parseStaticAddressing(addresses, withHosts),
    dynamicFamilies: ([4, 6] as const).filter(family => /^(auto|dhcp|)$/.test(value(`ipv${family}.method`))),
    hasOtherRoutes: addresses.some(address => !address.includes('/')),
  };
}

/**
 * True if a connection's file still has the addresses and autoconnect setting that NetworkManager
 * reports. They can differ, because NetworkManager notices an edited or deleted file only at a reload.
 */
function matchesLoadedProfile(text: string | undefined, addresses: readonly string[], isAutomatic: boolean): boolean {
  if (text === undefined) return false;
  if (isAutomatic && /^ONBOOT=["']?(no|false)/im.test(text)) return false;
  const written: readonly string[] = text.replaceAll(/^\s*#.*/gm, '').match(/\d+(?:\.\d+){3}/g) ?? [];
  // muster looks only for IPv4 addresses in the connection's file, because an IPv6 address has too many spellings for a
  // text comparison.
  return addresses.every(address => address.includes(':') || written.includes(address));
}

export async function runNmcli(args: readonly string[], node: PrerequisiteForecastContext): Promise<string[]> {
  return (await readToolOutput(['nmcli', '--terse', '--escape', 'no', ...args], node)).split('\n').filter(Boolean);
}
