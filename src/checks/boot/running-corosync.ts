/** Reads the settings and the peers of the running corosync. */
import { corosync } from '../../cluster/units.ts';
import { canonicalAddress } from '../../lib/ip-address.ts';
import { askOwner, outputOf, type Asker } from '../../outlook/owners.ts';
import { isUp } from '../../systemd/systemd.ts';
import type { NodeFacts } from '../node-facts.ts';

type Node = NodeFacts & Asker;

/** Maps keys such as `totem.crypto_hash` to their values. */
export type Settings = ReadonlyMap<string, string>;

export const cmapCommand = [
  'corosync-cmapctl',
  'totem.',
  'quorum.',
  'nodelist.',
  'system.',
  'nozzle.',
  'resources.watchdog_',
  'config.',
  'runtime.members.',
  'runtime.totem.pg.mrp.srp.members.',
  'runtime.votequorum.',
];

/** Returns undefined if corosync does not run. */
export function runningSettings(node: Node): Promise<Settings | undefined> {
  return node.once('cmap', async () => {
    if (!node.services.includes(corosync) || !isUp(await node.unit(corosync))) return undefined;
    return parseCmap(await outputOf(cmapCommand, node));
  });
}

export function parseCmap(output: string): Settings {
  // corosync 2 has the members under a longer key.
  const lines = output.replaceAll('totem.pg.mrp.srp.members', 'members').matchAll(/^(\S+) \(\w+\) = (.*)$/gm);
  return new Map([...lines].map(([, key = '', value = '']) => [key, value.trim()]));
}

export interface Member {
  readonly id: string;
  readonly name: string;
  /** Maps the number of each ring to the address that is in use on it. */
  readonly addresses: ReadonlyMap<number, string>;
}

export interface Ring {
  readonly settings: Settings;
  readonly own: Member;
  readonly peers: readonly Member[];
  /** Says why `settings` may show the file of a reload, and not what is in use. */
  readonly doubt?: string | undefined;
}

/** Returns undefined unless corosync runs together with another node. */
export async function runningRing(node: Node): Promise<Ring | undefined> {
  const settings = await runningSettings(node);
  if (settings === undefined) return undefined;
  const members = joinedIds(settings).map(id => {
    const rings = [...(settings.get(`runtime.members.${id}.ip`) ?? '').matchAll(/r\((\d)\) ip\((.*?)\)/g)];
    // corosync notes the addresses of a member only at its first join, so its list of nodes goes first.
    const addresses = new Map(
      rings.map(([, ring = '', first = '']) => [
        Number(ring),
        canonicalAddress(nodeSetting(id, `ring${ring}_addr`, settings) ?? '') ?? canonicalAddress(first) ?? first,
      ]),
    );
    return { id, name: nameOf(id, settings), addresses };
  });
  const own = members.find(({ id }) => id === settings.get('runtime.votequorum.this_node_id'));
  if (own === undefined || members.length < 2) return undefined;
  const ring = { settings, own, peers: members.filter(member => member !== own) };
  return lastReload(settings) === 'none' ? ring : node.once('ring in use', () => correctAfterReload(ring, node));
}

/** corosync reports the result since version 3.1. After a syntax error, the reload stays in progress for ever. */
export function lastReload(settings: Settings): 'none' | 'succeeded' | 'failed' | 'unreported' {
  const inProgress = settings.get('config.totemconfig_reload_in_progress');
  const status = settings.get('config.reload_status');
  if (inProgress === undefined) return 'none';
  if (inProgress !== '0') return 'failed';
  if (status === undefined) return 'unreported';
  return status === '1' ? 'succeeded' : 'failed';
}

/** After a reload, corosync shows the ports and the transport of the file, although it keeps those of its start. */
async function correctAfterReload(ring: Ring, node: Node): Promise<Ring> {
  const settings = new Map(ring.settings);
  const [sockets, status] = await Promise.all([
    outputOf(['ss', '--no-header', '--numeric', '--processes', '--all', '--udp'], node),
    askOwner(['corosync-cfgtool', '-s'], node),
  ]);
  const transport = /, transport (\w+)/.exec(status.stdout)?.[1];
  if (transport !== undefined) settings.set('totem.transport', transport);

  // muster does not see the multicast group of the transport udp.
  let isSeen = transport === 'knet' || transport === 'udpu';
  for (const [number, address] of ring.own.addresses) {
    const ports = parseOpenPorts(address, sockets);
    if (ports.length === 0) isSeen = false;
    // udpu also sends from ports that the kernel picks, which are higher.
    else if (!ports.includes(portOf(number, settings)))
      settings.set(`totem.interface.${number}.mcastport`, String(Math.min(...ports)));
  }

  const reload = lastReload(settings);
  if (reload === 'failed') return { ...ring, settings, doubt: 'the last reload of corosync has failed' };
  if (reload === 'succeeded' && isSeen) return { ...ring, settings };
  return { ...ring, settings, doubt: 'muster cannot see what the reload of corosync has applied' };
}

function parseOpenPorts(address: string, sockets: string): number[] {
  const found = sockets.matchAll(/^\S+ +\d+ +\d+ +\[?([\da-f.:]+)\]?:(\d+) .*\(\("corosync",/gm);
  return [...found].filter(([, host = '']) => canonicalAddress(host) === address).map(([, , port]) => Number(port));
}

export async function hasPeers(node: Node): Promise<boolean> {
  return node.services.includes(corosync) && (await node.quorum()).nodes > 1;
}

/** corosync keeps a member that has left, so this covers the whole time since its start. */
export async function hasSeenNoPeer(node: Node): Promise<boolean> {
  if (!(await hasPeers(node))) return false;
  const keys = [...((await runningSettings(node))?.keys() ?? [])];
  return keys.filter(key => /^runtime\.members\.\d+\.status$/.test(key)).length < 2;
}

/** Returns the settings on which two nodes must agree to understand each other, with the defaults of corosync 3. */
export function protocolOf(settings: Settings): Readonly<Record<string, string>> {
  const isSecure = settings.get('totem.secauth') === 'on';
  return {
    transport: settings.get('totem.transport') ?? 'knet',
    crypto_cipher: settings.get('totem.crypto_cipher') ?? (isSecure ? 'aes256' : 'none'),
    crypto_hash: settings.get('totem.crypto_hash') ?? (isSecure ? 'sha256' : 'none'),
  };
}

export function joinedIds(settings: Settings): string[] {
  return [...settings].flatMap(([key, value]) =>
    value === 'joined' ? (/^runtime\.members\.(\d+)\.status$/.exec(key)?.[1] ?? []) : [],
  );
}

export function listedIds(settings: Settings): string[] {
  return [...settings].filter(([key]) => /^nodelist\.node\.\d+\.nodeid$/.test(key)).map(([, id]) => id);
}

export function nodeSetting(id: string, name: string, settings: Settings): string | undefined {
  const [key] = [...settings].find(([path, value]) => value === id && /^nodelist\..*\.nodeid$/.test(path)) ?? [];
  return key && settings.get(key.replace(/nodeid$/, name));
}

export function nameOf(id: string, settings: Settings): string {
  return nodeSetting(id, 'name', settings) ?? nodeSetting(id, 'ring0_addr', settings) ?? `node ${id}`;
}

export function portOf(ring: number, settings: Settings): number {
  return Number(
    settings.get(`totem.interface.${ring}.mcastport`) ?? 5405 + (settings.has('totem.rrp_mode') ? 0 : ring),
  );
}

export const namesOf = (members: readonly Member[]): string[] => members.map(({ name }) => name);
