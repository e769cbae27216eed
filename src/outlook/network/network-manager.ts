/** Reads the settings of NetworkManager for an interface, from the profile that is active on it. */
import { isUp } from '../../systemd/systemd.ts';
import type { RunningNode } from '../outlook.ts';
import { addressIn, routeOf, type SavedSettings } from './saved-settings.ts';

const manager = 'NetworkManager.service';
const folders = ['/etc/NetworkManager/system-connections', '/etc/sysconfig/network-scripts'];

/** Returns the saved settings of an interface, or undefined if NetworkManager does not manage it. */
export async function networkManagerSettings(link: string, node: RunningNode): Promise<SavedSettings | undefined> {
  const active = await node.once('active profiles', () => activeProfiles(node));
  const profile = active.find(({ device }) => device === link);
  if (profile === undefined) return undefined;

  const { uuid, file } = profile;
  const lines = await nmcli(['--fields', 'connection,ipv4,ipv6', 'connection', 'show', 'uuid', uuid], node);
  const value = (key: string) => lines.find(line => line.startsWith(`${key}:`))?.slice(key.length + 1) ?? '';
  const ofBoth = (key: string) => ['ipv4', 'ipv6'].flatMap(family => value(`${family}.${key}`).split(','));
  const isAutomatic = value('connection.autoconnect') === 'yes';
  const isSaved = file !== '' && !/^(\/var)?\/run\//.test(file);
  // For an interface that another tool has set up, NetworkManager makes only an in-memory profile without autoconnect.
  // muster treats such an interface as unmanaged.
  if (!isSaved && !isAutomatic) return undefined;

  const place = `the connection "${value('connection.id')}" of NetworkManager`;
  const addresses = ofBoth('addresses').flatMap(addressIn);
  const gateways = ofBoth('gateway').flatMap(gateway => routeOf('', gateway));
  // A route is `10.89.0.0/24 10.88.0.1 100`, with a gateway and a metric that may be missing.
  const routes = ofBoth('routes').flatMap(route => routeOf(route, route.trim().split(' ')[1] ?? ''));
  const isOnDisk = isSaved && agrees(await node.ports.files.read(file), addresses, isAutomatic);

  return {
    manager,
    place,
    folders,
    doubt: isOnDisk ? undefined : `${place} is not saved on disk as it is now`,
    isAutomatic,
    toMakeAutomatic: `let it connect by itself: nmcli connection modify ${uuid} connection.autoconnect yes`,
    dynamicFamilies: ([4, 6] as const).filter(family => /^(auto|dhcp)$/.test(value(`ipv${family}.method`))),
    addresses,
    routes: [...gateways, ...routes],
  };
}

/**
 * True if a connection's file (keyfile or ifcfg) still has the addresses and autoconnect setting that NetworkManager
 * reports. They can differ, because NetworkManager notices an edited or deleted file only at a reload.
 */
function agrees(text: string | undefined, addresses: readonly string[], isAutomatic: boolean): boolean {
  if (text === undefined) return false;
  if (isAutomatic && /^(autoconnect\s*=\s*false|ONBOOT=["']?(no|false))/im.test(text)) return false;
  const written: readonly string[] = text.replaceAll(/^\s*#.*/gm, '').match(/\d+(?:\.\d+){3}/g) ?? [];
  // muster looks only for IPv4 addresses in the connection's file, because an IPv6 address has too many spellings for a
  // text comparison.
  return addresses.every(address => address.includes(':') || written.includes(address));
}

async function activeProfiles(node: RunningNode): Promise<Readonly<Record<'uuid' | 'device' | 'file', string>>[]> {
  // muster runs nmcli only if NetworkManager is active, because the D-Bus call of nmcli would otherwise start it.
  if (!isUp((await node.ports.systemd.list([manager]))[0])) return [];
  const lines = await nmcli(['--fields', 'UUID,DEVICE,FILENAME', 'connection', 'show', '--active'], node);
  return lines
    .map(line => line.split(':'))
    .map(([uuid = '', device = '', ...rest]) => ({ uuid, device, file: rest.join(':') }));
}

/** Runs nmcli and returns its lines. Throws if nmcli fails. */
async function nmcli(args: readonly string[], { ports, signal }: RunningNode): Promise<string[]> {
  const argv = ['nmcli', '--terse', '--escape', 'no', ...args];
  const { exitCode, stdout, stderr, spawnError } = await ports.commands.run(argv, { timeout: 10_000, signal });
  if (exitCode !== 0) throw new Error(`nmcli: ${spawnError ?? (stderr.trim().split('\n')[0] || 'no answer')}`);
  return stdout.split('\n').filter(Boolean);
}
