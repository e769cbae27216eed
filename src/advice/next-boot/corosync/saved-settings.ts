/** Compares the saved settings, names and key of corosync with those that the running one works with. */
import {
  findCorosyncConfPath,
  isCorosyncConfWellFormed,
  matchNodeToHostname,
  parseCorosyncConfSections,
  parseCorosyncNodes,
} from '../../../cluster/corosync-conf.ts';
import { corosync } from '../../../cluster/unit-names.ts';
import { canonicalizeIpAddress } from '../../../lib/ip-address.ts';
import { formatShortList } from '../../../lib/text/phrasing.ts';
import { createNextBootWarning, createPeerWaitEffect } from '../../checks/result.ts';
import {
  checkNotApplicable,
  checkPassed,
  failedWithAlarms,
  inconclusiveOutcome,
  type CheckOutcome,
} from '../check-outcome.ts';
import type { NextBootContext } from '../context.ts';
import { readFileChangeTime } from '../daily-cache.ts';
import { compareSavedAndRunningAuthkey, isFileOlderThanReaderStart } from '../last-start/good-start.ts';
import { defaultAuthkeyPath, findAuthkeyInputFile } from '../last-start/input-files.ts';
import { runForecastTool } from '../run-tool.ts';
import {
  getLastReloadStatus,
  getNodelistSetting,
  getRingPort,
  getTransportAndCrypto,
  hasSeenNoPeer,
  listConfiguredNodeIds,
  listMemberNames,
  readCorosyncMembership,
  readRunningCorosyncSettings,
  type CorosyncMember,
  type CorosyncMembership,
  type CorosyncSettings,
} from './running-settings.ts';

export async function checkSavedCorosyncSettings(node: NextBootContext): Promise<CheckOutcome> {
  const [running, ring, path] = await Promise.all([
    readRunningCorosyncSettings(node),
    readCorosyncMembership(node),
    findCorosyncConfPath(node.files),
  ]);
  // The check of the changed files covers a corosync that is down.
  if (running === undefined) return checkNotApplicable;
  const conf = await node.files.read(path);
  if (conf === undefined || !isCorosyncConfWellFormed(conf))
    return inconclusiveOutcome(`muster cannot compare ${path} with the running corosync`);
  if (await hasSeenNoPeer(node)) return inconclusiveOutcome('corosync has seen no other node since its start');

  const saved = parseSavedSettings(conf, running);
  const joining = ring ? await checkJoining(conf, saved, ring, node) : checkPassed;
  if (joining.status !== 'passed' || (await isFileOlderThanReaderStart({ path, reader: corosync }, node)))
    return joining;

  if (ring?.doubt !== undefined) return inconclusiveOutcome(`${path} has changed, and ${ring.doubt}`);
  const differing = listUnjudgedDifferences(saved, running);
  return differing.length === 0
    ? checkPassed
    : inconclusiveOutcome(`${path} differs from the running corosync in ${formatShortList(differing)}`);
}

/** The node joins over any ring that stays as it is, but corosync may refuse to start with the other. */
async function checkJoining(
  conf: string,
  saved: CorosyncSettings,
  ring: CorosyncMembership,
  node: NextBootContext,
): Promise<CheckOutcome> {
  const ringFaults = await Promise.all(
    [...ring.own.addresses.keys()].map(number => findRingFault(number, saved, ring, node)),
  );
  const faultOnAllRings = ringFaults.includes(undefined) ? undefined : ringFaults[0];
  const fault = findProtocolFault(saved, ring) ?? (await findIdentityFault(conf, ring, node)) ?? faultOnAllRings;
  const remedy = 'undo that change, or make it on all nodes and restart their corosync together';
  if (fault !== undefined)
    return failedWithAlarms(
      createNextBootWarning('would-not-join', fault, remedy, createPeerWaitEffect(listMemberNames(ring.peers))),
    );

  const firstFault = ringFaults.find(Boolean);
  return firstFault === undefined ? checkPassed : inconclusiveOutcome(firstFault);
}

/** Gives the settings of the file the keys that the running corosync has for them. */
function parseSavedSettings(conf: string, running: CorosyncSettings): CorosyncSettings {
  const entries = parseCorosyncConfSections(conf).flatMap(({ path, values }, place) => {
    let prefix = path;
    if (path === 'nodelist.node') prefix += `.${place}`;
    if (path === 'totem.interface') prefix += `.${values.get('linknumber') ?? values.get('ringnumber') ?? 0}`;
    // Without knet, corosync makes up the id of a node that has none.
    const id =
      path === 'nodelist.node' &&
      listConfiguredNodeIds(running).find(
        listed => getNodelistSetting(listed, 'ring0_addr', running) === values.get('ring0_addr'),
      );
    return [...(id ? [['nodeid', id] as const] : []), ...values].map(
      ([key, value]) => [`${prefix}.${key}`, value] as const,
    );
  });
  // corosync also takes a whole key, such as `totem.token`, outside of any section.
  const outside = parseCorosyncConfSections(`file {\n${conf}`)[0]?.values ?? [];
  return new Map([...entries, ...outside]);
}

function describeDifference(
  setting: string,
  saved: string | number | undefined,
  running: string | number | undefined,
): string {
  return `corosync.conf has ${setting} ${saved ?? 'unset'}, but the cluster runs with ${running ?? 'none'}`;
}

function findProtocolFault(
  saved: CorosyncSettings,
  { settings, peers, doubt }: CorosyncMembership,
): string | undefined {
  const [afterReboot, now] = [getTransportAndCrypto(saved), getTransportAndCrypto(settings)];
  // Even a reload that applies nothing removes the keys that its file lacks.
  const isKnown = (name: string) => doubt === undefined || now[name] !== 'none';
  const key = Object.keys(now).find(name => now[name] !== afterReboot[name] && isKnown(name));
  if (key !== undefined) return describeDifference(key, afterReboot[key], now[key]);

  // corosync exits if a peer has a newer file than its own.
  const version = Number(saved.get('totem.config_version') ?? 0);
  const newest = Math.max(...peers.map(({ id }) => Number(settings.get(`runtime.members.${id}.config_version`) ?? 0)));
  return version > 0 && version < newest ? describeDifference('config_version', version, newest) : undefined;
}

async function findIdentityFault(
  conf: string,
  { own, peers, settings }: CorosyncMembership,
  { files }: NextBootContext,
): Promise<string | undefined> {
  const nodes = parseCorosyncNodes(conf);
  if (listConfiguredNodeIds(settings).length === 0 || nodes.some(({ id }) => id === undefined)) return undefined;
  const lost = [own, ...peers].find(({ id }) => !nodes.some(listed => listed.id === id));
  if (lost) return `corosync.conf has no node with the nodeid ${lost.id}, under which ${lost.name} runs`;

  const hostname = /^[^#\s]+/m.exec((await files.read('/etc/hostname')) ?? '')?.[0] ?? '';
  const { id = own.id } = matchNodeToHostname(hostname, nodes) ?? {};
  return id === own.id
    ? undefined
    : `with the name ${hostname} of /etc/hostname, this node would get the nodeid ${id} instead of ${own.id}`;
}

async function findRingFault(
  ring: number,
  saved: CorosyncSettings,
  { settings, own, peers }: CorosyncMembership,
  node: NextBootContext,
): Promise<string | undefined> {
  if (getRingPort(ring, saved) !== getRingPort(ring, settings))
    return describeDifference('mcastport', getRingPort(ring, saved), getRingPort(ring, settings));
  const [afterReboot, now] = [saved, settings].map(side => side.get(`totem.interface.${ring}.knet_transport`) ?? 'udp');
  if (afterReboot !== now) return describeDifference('knet_transport', afterReboot, now);
  return (await Promise.all([own, ...peers].map(member => findAddressFault(member, ring, saved, node)))).find(Boolean);
}

async function findAddressFault(
  { id, name, addresses }: CorosyncMember,
  ring: number,
  saved: CorosyncSettings,
  node: NextBootContext,
): Promise<string | undefined> {
  const [host, running] = [getNodelistSetting(id, `ring${ring}_addr`, saved), addresses.get(ring)];
  if (host === undefined || running === undefined) return undefined;
  const literal = canonicalizeIpAddress(host);
  if (literal !== undefined)
    return literal === running ? undefined : describeDifference(`for ${name} the address`, literal, running);

  const answer = await node.ports.network.resolve(
    { name: host, type: undefined, server: undefined },
    5000,
    node.signal,
  );
  // `corosync -t` reports a name that does not resolve. corosync takes the first address of its family.
  const first =
    'answers' in answer ? answer.answers.find(address => address.includes(':') === running.includes(':')) : undefined;
  if (first === undefined || canonicalizeIpAddress(first) === running) return undefined;
  // The node may have been replaced under the same name since it first joined.
  const { stdout } = await runForecastTool(['corosync-quorumtool', '-l', '-i', '-a'], node);
  const memberLine = new RegExp(`^ *${id} .*`, 'm').exec(stdout)?.[0];
  if (memberLine?.split(/[\s,]+/).includes(first)) return undefined;
  return `the ring name ${host} now resolves to ${first}, but the cluster runs with ${running}`;
}

/** Other checks or `corosync -t` judge these keys, or no value of them keeps a node out. */
const judgedKeys = [
  /^(logging|uidgid|runtime|config)\./,
  /^resources\.(?!watchdog_)/,
  /^totem\.(version|config_version|transport|secauth|crypto_(cipher|hash)|keyfile|cluster_uuid)$/,
  /^totem\.interface\.\d+\.(linknumber|ringnumber|mcastport|knet_transport|knet_link_priority)$/,
  /^quorum\.(provider|cancel_wait_for_all)$/,
  /^nodelist\./,
];
/** The running corosync has these keys even if the file has none. */
const derivedKeys = /\.(bindnetaddr|mcastaddr|watchdog_timeout)$/;

/** Returns the keys that differ, and of which muster cannot tell what they do to a start. */
function listUnjudgedDifferences(saved: CorosyncSettings, running: CorosyncSettings): string[] {
  const keys = new Set([...saved.keys(), ...[...running.keys()].filter(key => !derivedKeys.test(key))]);
  const differing = [...keys].filter(
    key => saved.get(key) !== running.get(key) && !judgedKeys.some(judged => judged.test(key)),
  );
  return describeNodes(saved) === describeNodes(running) ? differing : [...differing, 'nodelist'];
}

/** The address of a node with a name and an id is compared by what it resolves to, so only its presence counts here. */
function describeNodes(settings: CorosyncSettings): string {
  const lines = [...settings].flatMap(([key, value]) => {
    const [, prefix, name = ''] = /^(nodelist\.node\.\d+)\.(.*)/.exec(key) ?? [];
    if (prefix === undefined || (name === 'quorum_votes' && value === '1')) return [];
    const id = settings.get(`${prefix}.nodeid`);
    const isResolved = name.endsWith('_addr') && id !== undefined && settings.has(`${prefix}.name`);
    return [id, name, isResolved ? '' : value].join(' ');
  });
  return lines.sort().join();
}

export async function checkCorosyncAuthkey(node: NextBootContext): Promise<CheckOutcome> {
  const [ring, key] = await Promise.all([readCorosyncMembership(node), findAuthkeyInputFile(node)]);
  // The check of the changed files covers a node without peers, and `corosync -t` reports a missing key.
  if (ring === undefined || (await node.files.entry(key.path)) === undefined) return checkNotApplicable;
  const runningPath = ring.settings.get('totem.keyfile') ?? defaultAuthkeyPath;
  const verdict = await compareSavedAndRunningAuthkey(key, runningPath, node);
  if (verdict === 'same') return checkPassed;

  const { stdout } = await runForecastTool(['corosync', '-v'], node);
  const version = Number(/version '(\d+\.\d)/.exec(stdout)?.[1] ?? Infinity);
  // corosync 2 uses its key by default.
  const settings = new Map([['totem.secauth', version < 3 ? 'on' : 'off'], ...ring.settings]);
  if (getTransportAndCrypto(settings)['crypto_hash'] === 'none') return checkNotApplicable;

  // Since version 3.1, corosync reads its key again at a reload.
  const reload = version < 3.1 ? 'none' : getLastReloadStatus(ring.settings);
  const mayBeLoaded = reload === 'succeeded' && key.path === runningPath;
  if (mayBeLoaded && (await isReloadedSince(await readFileChangeTime(key.path, node.files), node))) return checkPassed;
  if (reload !== 'none' || verdict === 'unproved')
    return inconclusiveOutcome(`${key.path} has changed since corosync started`);

  const message = `${key.path} is not the key that the cluster runs with`;
  const remedy = 'restore the old key; or copy the new one to all nodes, and load it: corosync-cfgtool -R';
  return failedWithAlarms(
    createNextBootWarning('would-not-join', message, remedy, createPeerWaitEffect(listMemberNames(ring.peers))),
  );
}

async function isReloadedSince(time: number, node: NextBootContext): Promise<boolean> {
  const argv = [
    'journalctl',
    '--quiet',
    '--output=cat',
    `--since=@${(time / 1000).toFixed(3)}`,
    `_SYSTEMD_UNIT=${corosync}`,
  ];
  return (await runForecastTool(argv, node)).stdout.includes('Config reload requested');
}
