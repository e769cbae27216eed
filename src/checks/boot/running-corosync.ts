/** Reads the settings and the peers of the running corosync. They are known to work together. */
import { corosync } from '../../cluster/units.ts';
import { canonicalAddress } from '../../lib/ip-address.ts';
import { outputOf } from '../../outlook/owners.ts';
import { isUp } from '../../systemd/systemd.ts';
import type { BootNode } from './boot-node.ts';

/** Maps keys such as `totem.crypto_hash` to their values. */
export type Settings = ReadonlyMap<string, string>;

export const cmapCommand = [
  'corosync-cmapctl',
  'totem.',
  'quorum.',
  'nodelist.',
  'config.',
  'runtime.members.',
  'runtime.totem.pg.mrp.srp.members.',
  'runtime.votequorum.',
];

/** Returns undefined if corosync does not run. */
export function runningSettings(node: BootNode): Promise<Settings | undefined> {
  return node.once('cmap', async () => {
    if (!node.services.includes(corosync) || !isUp(await node.unit(corosync))) return undefined;
    // corosync 2 has the members under a longer key.
    const text = (await outputOf(cmapCommand, node)).replaceAll('totem.pg.mrp.srp.members', 'members');
    return new Map(
      [...text.matchAll(/^(\S+) \(\w+\) = (.*)$/gm)].map(([, key = '', value = '']) => [key, value.trim()]),
    );
  });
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
}

/** Returns undefined unless corosync runs together with another node. */
export async function runningRing(node: BootNode): Promise<Ring | undefined> {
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
  return own && members.length > 1 ? { settings, own, peers: members.filter(one => one !== own) } : undefined;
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
  const [key] = [...settings].find(([one, value]) => value === id && /^nodelist\..*\.nodeid$/.test(one)) ?? [];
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
