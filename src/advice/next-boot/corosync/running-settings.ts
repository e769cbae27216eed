/** Reads the settings and the peers of the running corosync. */
import { corosync } from '../../../cluster/unit-names.ts';
import { canonicalizeIpAddress } from '../../../lib/ip-address.ts';
import { isUp } from '../../../system/systemd/systemd.ts';
import type { NodeFacts } from '../../checks/node-facts.ts';
import { readToolOutput, runForecastTool, type ToolRunContext } from '../run-tool.ts';

type Node = NodeFacts & ToolRunContext;

/** Maps keys such as `totem.crypto_hash` to their values. */
export type CorosyncSettings = ReadonlyMap<string, string>;

export const corosyncCmapctlCommand = [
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
export function readRunningCorosyncSettings(node: Node): Promise<CorosyncSettings | undefined> {
  return node.cached('cmap', async () => {
    if (!node.services.includes(corosync) || !isUp(await node.unit(corosync))) return undefined;
    return parseCmapctlOutput(await readToolOutput(corosyncCmapctlCommand, node));
  });
}

export function parseCmapctlOutput(output: string): CorosyncSettings {
  // corosync 2 has the members under a longer key.
  const lines = output.replaceAll('totem.pg.mrp.srp.members', 'members').matchAll(/^(\S+) \(\w+\) = (.*)$/gm);
  return new Map([...lines].map(([, key = '', value = '']) => [key, value.trim()]));
}

export interface CorosyncMember {
  readonly id: string;
  readonly name: string;
  /** Maps the number of each ring to the address that is in use on it. */
  readonly addresses: ReadonlyMap<number, string>;
}

export interface CorosyncMembership {
  readonly settings: CorosyncSettings;
  readonly own: CorosyncMember;
  readonly peers: readonly CorosyncMember[];
  /** Says why `settings` may show the file of a reload, and not what is in use. */
  readonly doubt?: string | undefined;
}

/** Returns undefined unless corosync runs together with another node. */
export async function readCorosyncMembership(node: Node): Promise<CorosyncMembership | undefined> {
  const settings = await readRunningCorosyncSettings(node);
  if (settings === undefined) return undefined;
  const members = listJoinedNodeIds(settings).map(id => {
    const rings = [...(settings.get(`runtime.members.${id}.ip`) ?? '').matchAll(/r\((\d)\) ip\((.*?)\)/g)];
    // corosync notes the addresses of a member only at its first join, so its list of nodes goes first.
    const addresses = new Map(
      rings.map(([, ring = '', first = '']) => [
        Number(ring),
        canonicalizeIpAddress(getNodelistSetting(id, `ring${ring}_addr`, settings) ?? '') ??
          canonicalizeIpAddress(first) ??
          first,
      ]),
    );
    return { id, name: getCorosyncNodeName(id, settings), addresses };
  });
  const own = members.find(({ id }) => id === settings.get('runtime.votequorum.this_node_id'));
  if (own === undefined || members.length < 2) return undefined;
  const ring = { settings, own, peers: members.filter(member => member !== own) };
  return getLastReloadStatus(settings) === 'none'
    ? ring
    : node.cached('ring in use', () => correctAfterReload(ring, node));
}

/** corosync reports the result since version 3.1. After a syntax error, the reload stays in progress for ever. */
export function getLastReloadStatus(settings: CorosyncSettings): 'none' | 'succeeded' | 'failed' | 'unreported' {
  const inProgress = settings.get('config.totemconfig_reload_in_progress');
  const status = settings.get('config.reload_status');
  if (inProgress === undefined) return 'none';
  if (inProgress !== '0') return 'failed';
  if (status === undefined) return 'unreported';
  return status === '1' ? 'succeeded' : 'failed';
}

/** After a reload, corosync shows the ports and the transport of the file, although it keeps those of its start. */
async function correctAfterReload(ring: CorosyncMembership, node: Node): Promise<CorosyncMembership> {
  const settings = new Map(ring.settings);
  const [sockets, status] = await Promise.all([
    readToolOutput(['ss', '--no-header', '--numeric', '--processes', '--all', '--udp'], node),
    runForecastTool(['corosync-cfgtool', '-s'], node),
  ]);
  const transport = /, transport (\w+)/.exec(status.stdout)?.[1];
  if (transport !== undefined) settings.set('totem.transport', transport);

  // muster does not see the multicast group of the transport udp.
  let isSeen = transport === 'knet' || transport === 'udpu';
  for (const [number, address] of ring.own.addresses) {
    const ports = parseOpenPorts(address, sockets);
    if (ports.length === 0) isSeen = false;
    // udpu also sends from ports that the kernel picks, which are higher.
    else if (!ports.includes(getRingPort(number, settings)))
      settings.set(`totem.interface.${number}.mcastport`, String(Math.min(...ports)));
  }

  const reload = getLastReloadStatus(settings);
  if (reload === 'failed') return { ...ring, settings, doubt: 'the last reload of corosync has failed' };
  if (reload === 'succeeded' && isSeen) return { ...ring, settings };
  return { ...ring, settings, doubt: 'muster cannot see what the reload of corosync has applied' };
}

function parseOpenPorts(address: string, sockets: string): number[] {
  const found = sockets.matchAll(/^\S+ +\d+ +\d+ +\[?([\da-f.:]+)\]?:(\d+) .*\(\("corosync",/gm);
  return [...found]
    .filter(([, host = '']) => canonicalizeIpAddress(host) === address)
    .map(([, , port]) => Number(port));
}

export async function hasConfiguredPeers(node: Node): Promise<boolean> {
  return node.services.includes(corosync) && (await node.quorum()).nodes > 1;
}

/** corosync keeps a member that has left, so this covers the whole time since its start. */
export async function hasSeenNoPeer(node: Node): Promise<boolean> {
  if (!(await hasConfiguredPeers(node))) return false;
  const keys = [...((await readRunningCorosyncSettings(node))?.keys() ?? [])];
  return keys.filter(key => /^runtime\.members\.\d+\.status$/.test(key)).length < 2;
}

/** Returns the settings on which two nodes must agree to understand each other, with the defaults of corosync 3. */
export function getTransportAndCrypto(settings: CorosyncSettings): Readonly<Record<string, string>> {
  const isSecure = settings.get('totem.secauth') === 'on';
  return {
    transport: settings.get('totem.transport') ?? 'knet',
    crypto_cipher: settings.get('totem.crypto_cipher') ?? (isSecure ? 'aes256' : 'none'),
    crypto_hash: settings.get('totem.crypto_hash') ?? (isSecure ? 'sha256' : 'none'),
  };
}

export function listJoinedNodeIds(settings: CorosyncSettings): string[] {
  return [...settings].flatMap(([key, value]) =>
    value === 'joined' ? (/^runtime\.members\.(\d+)\.status$/.exec(key)?.[1] ?? []) : [],
  );
}

export function listConfiguredNodeIds(settings: CorosyncSettings): string[] {
  return [...settings].filter(([key]) => /^nodelist\.node\.\d+\.nodeid$/.test(key)).map(([, id]) => id);
}

export function getNodelistSetting(id: string, name: string, settings: CorosyncSettings): string | undefined {
  const [key] = [...settings].find(([path, value]) => value === id && /^nodelist\..*\.nodeid$/.test(path)) ?? [];
  return key && settings.get(key.replace(/nodeid$/, name));
}

export function getCorosyncNodeName(id: string, settings: CorosyncSettings): string {
  return getNodelistSetting(id, 'name', settings) ?? getNodelistSetting(id, 'ring0_addr', settings) ?? `node ${id}`;
}

export function getRingPort(ring: number, settings: CorosyncSettings): number {
  return Number(
    settings.get(`totem.interface.${ring}.mcastport`) ?? 5405 + (settings.has('totem.rrp_mode') ? 0 : ring),
  );
}

export const listMemberNames = (members: readonly CorosyncMember[]): string[] => members.map(({ name }) => name);
