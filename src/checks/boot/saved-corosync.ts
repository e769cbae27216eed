/** Compares the saved settings, names and key of corosync with those that the running one works with. */
import { clusterNodes, confSections, corosyncConfPath, nodeNamed } from '../../cluster/corosync-conf.ts';
import { corosync } from '../../cluster/units.ts';
import { canonicalAddress } from '../../lib/ip-address.ts';
import { shortList } from '../../lib/text.ts';
import { askOwner } from '../../outlook/owners.ts';
import { alarm, waitsForPeers, type Result } from '../result.ts';
import type { BootNode } from './boot-node.ts';
import { compareKey } from './good-start.ts';
import { keyInput } from './inputs.ts';
import {
  listedIds,
  nameOf,
  namesOf,
  nodeSetting,
  portOf,
  runningRing,
  type Member,
  type Ring,
  type Settings,
} from './running-corosync.ts';

export async function checkRingSettings(node: BootNode): Promise<Result[]> {
  const [ring, path] = await Promise.all([runningRing(node), corosyncConfPath(node.files)]);
  const conf = await node.files.read(path);
  if (ring === undefined || conf === undefined) return [];

  const saved = asSettings(conf, ring.settings);
  const fault =
    protocolFault(saved, ring) ?? (await identityFault(conf, ring, node)) ?? (await ringFault(saved, ring, node));
  const remedy = 'undo that change, or make it on all nodes and restart their corosync together';
  if (fault !== undefined) return [alarm('would-not-join', fault, remedy, waitsForPeers(namesOf(ring.peers)))];

  const [now, then] = [membershipOf(ring.settings), membershipOf(saved)];
  const differing = [...new Set([...now.keys(), ...then.keys()])].filter(key => now.get(key) !== then.get(key));
  // The running corosync has a multicast address even if the file has none.
  for (const [key, value] of saved)
    if (key.endsWith('.mcastaddr') && ring.settings.get(key) !== value) differing.push(key);
  return differing.length === 0
    ? []
    : [{ doubt: `${path} differs from the running corosync in ${shortList(differing)}` }];
}

/** Gives the settings of the file the keys that the running corosync has for them. */
function asSettings(conf: string, running: Settings): Settings {
  const entries = confSections(conf).flatMap(({ path, values }, place) => {
    let prefix = path;
    if (path === 'nodelist.node') prefix += `.${place}`;
    if (path === 'totem.interface') prefix += `.${values.get('linknumber') ?? values.get('ringnumber') ?? 0}`;
    // Without knet, corosync makes up the id of a node that has none.
    const id =
      path === 'nodelist.node' &&
      listedIds(running).find(one => nodeSetting(one, 'ring0_addr', running) === values.get('ring0_addr'));
    return [...(id ? [['nodeid', id] as const] : []), ...values].map(
      ([key, value]) => [`${prefix}.${key}`, value] as const,
    );
  });
  return new Map(entries);
}

/** Returns the settings on which two nodes must agree to understand each other, with the defaults of corosync 3. */
function protocolOf(settings: Settings): Readonly<Record<string, string>> {
  const isSecure = settings.get('totem.secauth') === 'on';
  return {
    transport: settings.get('totem.transport') ?? 'knet',
    crypto_cipher: settings.get('totem.crypto_cipher') ?? (isSecure ? 'aes256' : 'none'),
    crypto_hash: settings.get('totem.crypto_hash') ?? (isSecure ? 'sha256' : 'none'),
  };
}

function differs(setting: string, saved: string | number | undefined, running: string | number | undefined): string {
  return `corosync.conf has ${setting} ${saved ?? 'unset'}, but the cluster runs with ${running ?? 'none'}`;
}

function protocolFault(saved: Settings, { settings, peers }: Ring): string | undefined {
  const [then, now] = [protocolOf(saved), protocolOf(settings)];
  const key = Object.keys(now).find(one => now[one] !== then[one]);
  if (key !== undefined) return differs(key, then[key], now[key]);

  // corosync exits if a peer has a newer file than its own.
  const version = Number(saved.get('totem.config_version') ?? 0);
  const newest = Math.max(...peers.map(({ id }) => Number(settings.get(`runtime.members.${id}.config_version`) ?? 0)));
  return version > 0 && version < newest ? differs('config_version', version, newest) : undefined;
}

async function identityFault(
  conf: string,
  { own, peers, settings }: Ring,
  { files }: BootNode,
): Promise<string | undefined> {
  const nodes = clusterNodes(conf);
  if (listedIds(settings).length === 0 || nodes.some(({ id }) => id === undefined)) return undefined;
  const lost = [own, ...peers].find(({ id }) => !nodes.some(one => one.id === id));
  if (lost) return `corosync.conf has no node with the nodeid ${lost.id}, under which ${lost.name} runs`;

  const hostname = /^[^#\s]+/m.exec((await files.read('/etc/hostname')) ?? '')?.[0] ?? '';
  const { id = own.id } = nodeNamed(hostname, nodes) ?? {};
  return id === own.id
    ? undefined
    : `with the name ${hostname} of /etc/hostname, this node would get the nodeid ${id} instead of ${own.id}`;
}

/** One ring that stays as it is suffices. */
async function ringFault(saved: Settings, { settings, own, peers }: Ring, node: BootNode): Promise<string | undefined> {
  const faults = await Promise.all(
    [...own.addresses.keys()].map(async ring => {
      if (portOf(ring, saved) !== portOf(ring, settings))
        return differs('mcastport', portOf(ring, saved), portOf(ring, settings));
      const [then, now] = [saved, settings].map(one => one.get(`totem.interface.${ring}.knet_transport`) ?? 'udp');
      if (then !== now) return differs('knet_transport', then, now);
      return (await Promise.all([own, ...peers].map(member => addressFault(member, ring, saved, node)))).find(Boolean);
    }),
  );
  return faults.includes(undefined) ? undefined : faults[0];
}

async function addressFault(
  { id, name, addresses }: Member,
  ring: number,
  saved: Settings,
  node: BootNode,
): Promise<string | undefined> {
  const [host, running] = [nodeSetting(id, `ring${ring}_addr`, saved), addresses.get(ring)];
  if (host === undefined || running === undefined) return undefined;
  const literal = canonicalAddress(host);
  if (literal !== undefined)
    return literal === running ? undefined : differs(`for ${name} the address`, literal, running);

  const answer = await node.ports.network.resolve(
    { name: host, type: undefined, server: undefined },
    5000,
    node.signal,
  );
  // `corosync -t` reports a name that does not resolve. corosync takes the first address of its family.
  const first =
    'answers' in answer ? answer.answers.find(one => one.includes(':') === running.includes(':')) : undefined;
  if (first === undefined || canonicalAddress(first) === running) return undefined;
  // The node may have been replaced under the same name since it first joined.
  const { stdout } = await askOwner(['corosync-quorumtool', '-l', '-i', '-a'], node);
  if (
    new RegExp(`^ *${id} .*`, 'm')
      .exec(stdout)?.[0]
      .split(/[\s,]+/)
      .includes(first)
  )
    return undefined;
  return `the ring name ${host} now resolves to ${first}, but the cluster runs with ${running}`;
}

/** Returns the settings with which a node still joins, but may count votes or name nodes otherwise than its peers. */
function membershipOf(settings: Settings): Settings {
  const keys =
    /^(totem\.(cluster_name|key|rrp_mode|ip_version)|quorum\.(expected_votes|two_node|auto_tie_breaker|last_man_standing|device\.(model|net\.(host|port|algorithm))))$/;
  const nodes = listedIds(settings).map(
    id => `${id} ${nameOf(id, settings)} ${nodeSetting(id, 'quorum_votes', settings) ?? 1}`,
  );
  return new Map([
    ...[...settings].filter(([key, value]) => keys.test(key) && value !== '0'),
    ['nodelist', nodes.sort().join()],
    // corosync 2 needs no ids.
    [
      'ring addresses',
      nodes.length > 0
        ? ''
        : [...settings]
            .flatMap(([key, value]) => (/ring\d_addr$/.test(key) ? value : []))
            .sort()
            .join(),
    ],
  ]);
}

export async function checkKey(node: BootNode): Promise<Result[]> {
  const ring = await runningRing(node);
  if (ring === undefined) return [];
  const key = await keyInput(node);
  const entry = await node.files.entry(key.path);
  // `corosync -t` reports a missing key.
  if (entry === undefined) return [];
  const verdict = await compareKey(key, ring.settings.get('totem.keyfile'), node);
  if (verdict === 'same') return [];

  const version = Number(/version '(\d+\.\d)/.exec((await askOwner(['corosync', '-v'], node)).stdout)?.[1] ?? Infinity);
  // corosync 2 uses its key by default.
  const settings = new Map([['totem.secauth', version < 3 ? 'on' : 'off'], ...ring.settings]);
  if (protocolOf(settings)['crypto_hash'] === 'none') return [];

  // Since version 3.1, corosync reads its key again at a reload.
  const hasReloaded = version >= 3.1 && ring.settings.has('config.totemconfig_reload_in_progress');
  if (hasReloaded && (await isReloadedSince(entry.changedAt, node))) return [];
  if (hasReloaded || verdict === 'unproved') return [{ doubt: `${key.path} has changed since corosync started` }];
  const remedy = 'restore the old key; or copy the new one to all nodes, and load it: corosync-cfgtool -R';
  return [
    alarm(
      'would-not-join',
      `${key.path} is not the key that the cluster runs with`,
      remedy,
      waitsForPeers(namesOf(ring.peers)),
    ),
  ];
}

async function isReloadedSince(time: number, node: BootNode): Promise<boolean> {
  const argv = [
    'journalctl',
    '--quiet',
    '--output=cat',
    `--since=@${(time / 1000).toFixed(3)}`,
    `_SYSTEMD_UNIT=${corosync}`,
  ];
  return (await askOwner(argv, node)).stdout.includes('Config reload requested');
}
