/** Whether the settings of corosync, pacemaker and sbd fit the file, each other and the other nodes. */
import * as z from 'zod/mini';
import { deadTimeOf, pacemakerTime, readCib, type Cib } from '../cluster/cib.ts';
import {
  clusterNodes,
  differingKeys,
  nodeNamed,
  quorumOptions,
  readCorosyncConf,
  usualConf,
} from '../cluster/corosync-conf.ts';
import { addressesInHosts } from '../cluster/host-names.ts';
import { addQuorumDevice, addQuorumProvider, correctHosts, hasOnlyCrmsh } from '../cluster/remedies.ts';
import { defaultWatchdogTimeout, startDelayOf, type SbdSettings } from '../cluster/sbd.ts';
import { fencesLateNodes, safeDelay } from '../cluster/startup-fencing.ts';
import { corosync, pacemaker, pacemakerRemote, qdevice } from '../cluster/units.ts';
import type { Config } from '../config/config.ts';
import { behindTheGate, planRun } from '../config/plan.ts';
import { guardUnit, usesGuard } from '../engine/guard.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import { shortList } from '../lib/text.ts';
import type { Finding } from '../messages/findings.ts';
import type { Commands } from '../ports.ts';
import { daemonSettings } from '../systemd/environment-file.ts';
import { isUp } from '../systemd/systemd.ts';
import { shellQuote } from '../systemd/unit-name.ts';
import type { NodeFacts } from './node-facts.ts';

/** corosync accepts a file without a quorum provider, but pacemaker's controller exits again and again. */
export async function checkQuorumProvider({ services, files }: NodeFacts): Promise<Finding[]> {
  if (!services.includes(corosync) || !services.includes(pacemaker)) return [];
  const conf = await readCorosyncConf(files);
  if (conf === undefined) return [];
  const { provider } = quorumOptions(conf);
  if (provider === 'corosync_votequorum') return [];
  const message = provider
    ? `corosync.conf names the quorum provider ${provider}, which corosync does not have, so corosync does not start`
    : 'corosync.conf has no quorum provider. corosync starts without one, but pacemaker does not join such a cluster';
  const remedy = `${addQuorumProvider}; with two nodes, also add \`two_node: 1\``;
  return [{ code: 'quorum-provider', severity: 'error', message, remedy }];
}

/**
 * With wait_for_all, a node has no quorum until it has seen all others. `requireQuorum` then lets the first node fail,
 * and `attempts` or `onFailure: stop` ask muster to stop a healthy node.
 */
export async function checkRequireQuorum(node: NodeFacts): Promise<Finding[]> {
  const { requireQuorum, attempts, onFailure } = node.config.stack;
  if (!requireQuorum || !(await node.quorum()).waitForAll) return [];
  const wouldStop = attempts > 1 || onFailure === 'stop';
  const leads = wouldStop
    ? 'muster does not restart it for that, whatever attempts: and onFailure: say'
    : 'its run fails although nothing is wrong';
  const message = `requireQuorum: true conflicts with wait_for_all in corosync.conf, which two_node implies. The first node to boot has no quorum until it has seen all others, and ${leads}`;
  const remedy = 'remove requireQuorum: from the file. The report always says whether the node is quorate';
  return [{ code: 'require-quorum', severity: wouldStop ? 'error' : 'warning', message, remedy }];
}

/** corosync.conf and `services:` must agree on whether there is a quorum device. */
export async function checkQuorumDevice(node: NodeFacts): Promise<Finding[]> {
  if (!node.services.includes(corosync)) return [];
  const { hasDevice, hasTwoNode } = await node.quorum();
  if (hasDevice && hasTwoNode) {
    const message = 'corosync.conf has both two_node and a quorum device. corosync refuses that, and does not start';
    const remedy = `remove two_node from the quorum section of ${usualConf} on all nodes`;
    return [{ code: 'quorum-device', severity: 'error', message, remedy }];
  }
  if (hasDevice === node.services.includes(qdevice)) return [];
  const message = hasDevice
    ? 'corosync.conf has a quorum device, but services: lacks corosync-qdevice. Without the vote of the device, this node loses quorum sooner'
    : 'services: has corosync-qdevice, but corosync.conf has no quorum device, so corosync-qdevice exits at once';
  const remedy = hasDevice
    ? 'add corosync-qdevice to services: between corosync and pacemaker, or remove services: from the file, because the default includes it'
    : `remove corosync-qdevice from services:, or ${addQuorumDevice}`;
  return [{ code: 'quorum-device', severity: 'warning', message, remedy }];
}

/** Debian's corosync package installs a corosync.conf with a loopback address, which no other node can reach. */
export async function checkRingLoopback({ services, files }: NodeFacts): Promise<Finding[]> {
  if (!services.includes(corosync)) return [];
  const isLoopback = (address: string) => /^(127\.\d+\.\d+\.\d+|::1|localhost)$/i.test(address);
  const nodes = clusterNodes((await readCorosyncConf(files)) ?? '');
  const addresses = nodes.flatMap(member =>
    member.addresses.filter(isLoopback).map(each => `${each} (${member.name})`),
  );
  if (addresses.length > 0) {
    const message = `corosync.conf has the ring address ${shortList(addresses)}, which no other node can reach. This looks like the sample file of the package`;
    const remedy =
      'set up the cluster: pcs cluster setup NAME NODE NODE; or write the real ring addresses into /etc/corosync/corosync.conf on all nodes';
    return [{ code: 'ring-loopback', severity: 'warning', message, remedy }];
  }
  // A cluster of one node needs no other address.
  if (nodes.length < 2) return [];
  const hosts = (await files.read('/etc/hosts')) ?? '';
  const names = nodes.flatMap(member => member.addresses);
  return names.flatMap(name => {
    const address = addressesInHosts(name, hosts).find(isLoopback);
    if (address === undefined) return [];
    const message = `/etc/hosts gives the ring name ${name} the address ${address}, which no other node can reach`;
    return [{ code: 'ring-loopback', severity: 'warning', message, remedy: correctHosts }];
  });
}

/** The keys from `pcs host auth`, which let pcs ask other nodes. Only root can read them. */
const knownHostsPath = '/var/lib/pcsd/known-hosts';
const knownHostsFile = z.object({ known_hosts: z.record(z.string(), z.unknown()) });
/** Each question costs half a second of a processor. */
const atOnce = 8;

type Answer = { readonly peer: string; readonly conf: string } | { readonly problem: string };

/** Compares corosync.conf with that of all nodes that pcs can ask. pcs 0.11 and 0.12 compare nothing themselves. */
export async function checkPeers(node: NodeFacts, commands: Commands, signal: AbortSignal): Promise<Finding[]> {
  const own = await node.files.read(usualConf);
  if (own === undefined) return [];
  const peers = await peersOf(own, node);
  const left = peers.entries();
  const answers: Answer[] = [];
  const askOnAndOn = async () => {
    for (const [i, peer] of left) answers[i] = await ask(peer, commands, signal);
  };
  await Promise.all(Array.from({ length: atOnce }, askOnAndOn));
  const told = answers.filter(answer => 'conf' in answer);
  const differing = Map.groupBy(told, ({ conf }) => differingKeys(own, conf).join(', '));
  differing.delete('');
  const found = [...differing].map(([keys, alike]): Finding => {
    const names = alike.map(({ peer }) => peer);
    const message = `corosync.conf on ${shortList(names)} differs from the one here (${shortList(keys.split(', '))}). The nodes may not join, or count votes differently`;
    const remedy = `compare: pcs cluster corosync ${shellQuote(names[0] ?? '')} | diff ${usualConf} -; on a node with the correct file: pcs cluster sync corosync && pcs cluster reload corosync`;
    return { code: 'corosync-conf-differs', severity: 'warning', message, remedy };
  });
  const problems = answers.flatMap(answer => ('problem' in answer ? answer.problem : []));
  if (problems.length === 0) return found;
  const message = `not checked: whether the peers have the same corosync.conf (${shortList(problems, 5, '; ')})`;
  const silent = peers.filter(peer => !told.some(answer => answer.peer === peer));
  const remedy = `start pcsd on these nodes, or log in to them: pcs host auth ${silent.map(shellQuote).join(' ')}; then: muster plan`;
  return [...found, { code: 'not-visible', severity: 'note', message, remedy }];
}

async function peersOf(own: string, { files }: NodeFacts): Promise<string[]> {
  const text = await files.read(knownHostsPath);
  if (text === undefined || (await hasOnlyCrmsh(files))) return [];
  const known = knownHosts(text);
  const nodes = clusterNodes(own);
  const itself = nodeNamed((await files.read('/proc/sys/kernel/hostname'))?.trim() ?? '', nodes);
  return nodes.filter(member => member !== itself && Object.hasOwn(known, member.name)).map(({ name }) => name);
}

function knownHosts(text: string): Readonly<Record<string, unknown>> {
  try {
    return knownHostsFile.parse(JSON.parse(text)).known_hosts;
  } catch {
    throw new Error(`${knownHostsPath} has an unknown format`);
  }
}

async function ask(peer: string, commands: Commands, signal: AbortSignal): Promise<Answer> {
  // Without the option, pcs waits 60 s for a node that is down.
  const argv = ['pcs', '--request-timeout=2', 'cluster', 'corosync', peer];
  const { exitCode, stdout, stderr, spawnError, timedOut } = await commands.run(argv, { timeout: 10_000, signal });
  if (exitCode === 0) return { peer, conf: stdout };
  if (timedOut) return { problem: `no answer from ${peer}` };
  // Only the first half of the sentence. The second is advice.
  const said = /^Error: (.*?)(, |\n|$)/m.exec(stderr)?.[1];
  return { problem: said ?? `pcs failed for ${peer}: ${spawnError ?? `exit status ${exitCode ?? 'unknown'}`}` };
}

// What may get this node fenced, and whether muster would notice.

const addWaitForAll = 'add `wait_for_all: 1` to the quorum section of /etc/corosync/corosync.conf on all nodes';

/**
 * Checks whether peers may fence this node while it waits for its prerequisites or for `stagger`. When `dc-deadtime` is
 * over, quorate nodes fence every node that they have not seen. Also checks that pacemaker has more time than that to
 * become ready.
 */
export async function checkFencing(node: NodeFacts): Promise<Finding[]> {
  const { config } = node;
  const readyTimeout = config.services.find(({ unit }) => unit === pacemaker)?.readyTimeout;
  if (readyTimeout === undefined) return [];
  const [quorum, cib] = await Promise.all([node.quorum(), readCib(node.files)]);
  if (cib === undefined) return [];
  const deadTime = deadTimeOf(cib);
  const found: Finding[] = [];
  if (readyTimeout <= deadTime) {
    const message = `pacemaker has ${formatDuration(readyTimeout)} to become ready (readyTimeout), but the first node of a cluster needs ${formatDuration(deadTime)} (dc-deadtime) to join`;
    const remedy = `set readyTimeout of pacemaker to more than ${formatDuration(deadTime)}`;
    found.push({ code: 'timeouts', severity: 'warning', message, remedy });
  }
  return fencesLateNodes(quorum, cib) ? [...found, ...lateJoinFindings(config, cib)] : found;
}

function lateJoinFindings(config: Config, cib: Cib): Finding[] {
  const deadTime = deadTimeOf(cib);
  const behind = behindTheGate(config);
  const awaited = config.prerequisites.filter(({ name, implicit }) => !implicit && !behind.has(name));
  const isAnyRequired = awaited.some(({ required }) => required);
  const { stagger, followPeers } = config.stack;
  // At boot, muster keeps trying after the deadline while a required prerequisite is unmet. With a `dc-deadtime` above
  // the deadline, the administrator has already decided.
  const isWeighed = cib.options.has('dc-deadtime') && deadTime >= config.deadline + stagger;
  const limits = planRun(config).prerequisites.filter(one => !one.implicit && !behind.has(one.name));
  const planned = Math.max(0, ...limits.map(({ latest }) => latest));
  const limited = followPeers && !isAnyRequired ? Math.min(planned, safeDelay(cib)) : planned;
  const longest = (isWeighed || !isAnyRequired ? limited : Infinity) + stagger;
  if (longest <= deadTime) return [];

  const ownLimit = longest - stagger < config.deadline ? 'timeout' : 'deadline';
  const parts = [awaited.length > 0 && ownLimit, stagger > 0 && 'stagger'].filter(part => part !== false);
  const [reason, orShorter] = Number.isFinite(longest)
    ? [`it may wait ${formatDuration(longest)} before it starts`, `; or set a shorter ${parts.join(' and ')}`]
    : ['it waits for its prerequisites without a limit', ''];
  const orFollow =
    followPeers || isAnyRequired || awaited.length === 0 ? '' : '; or set `stack: { followPeers: true }`';
  const message = `this node may join late, because ${reason}. If all nodes boot together, the quorate ones fence every node they have not seen ${formatDuration(deadTime)} (dc-deadtime) after their own start`;
  const remedy = `with the cluster stopped, ${addWaitForAll}; or set dc-deadtime to the longest wait you expect: crm_attribute --name dc-deadtime --update TIME${orShorter}${orFollow}`;
  return [{ code: 'dc-deadtime', severity: 'warning', message, remedy }];
}

/** SBD_DELAY_START delays sbd. pacemaker waits for sbd, but corosync does not. A run reads no disk for this. */
export async function checkSbd(
  node: NodeFacts,
  msgwaitOf?: (settings: SbdSettings) => Promise<Milliseconds | undefined>,
): Promise<Finding[]> {
  const isRemote = node.services.includes(pacemakerRemote);
  const unit = isRemote ? 'sbd_remote.service' : 'sbd.service';
  const { unitFileState, loadState, before } = await node.unit(unit);
  if (loadState !== 'loaded' || unitFileState !== 'enabled') return [];
  const { file: place = '', values } = await daemonSettings('sbd', node.files);
  const setting = startDelayOf(values);
  if (setting === 0) return [];
  const delay = setting === 'msgwait' ? await msgwaitOf?.(values) : setting;
  const limit = (await node.settings(unit))?.timeoutStartMs ?? Infinity;
  const time = delay === undefined ? 'for the msgwait of its disk' : formatDuration(delay);
  const waits = `sbd waits ${time} before it starts (SBD_DELAY_START in ${place})`;
  if (delay !== undefined && delay >= limit) {
    const message = `${waits}, but systemd stops it after ${formatDuration(limit)} (TimeoutStartSec of ${unit}). pacemaker would never start`;
    const remedy = `set TimeoutStartSec=${Math.ceil((delay * 1.2) / 1000)}s under [Service]: systemctl edit ${unit}; or set a shorter SBD_DELAY_START`;
    return [{ code: 'timeouts', severity: 'error', message, remedy }];
  }
  // A remote node does not vote, and neither does a corosync that waits for sbd.
  if (isRemote || before.includes(corosync) || (await node.order(corosync, 'after')).includes(unit)) return [];
  const { waitForAll } = await node.quorum();
  const [danger, andWait] = waitForAll ? ['', ''] : [', so this node may be fenced', `, and ${addWaitForAll}`];
  const message = `${waits}. pacemaker waits for sbd while corosync already votes${danger}`;
  // A virtual machine may be back before its peers know that it was fenced. There, crmsh sets the delay and checks it.
  const remedy = `on a virtual machine, keep the delay, which crmsh sets there${andWait}; on hardware that boots slowly, set SBD_DELAY_START=no in ${place}`;
  return [{ code: 'gap', severity: waitForAll ? 'note' : 'warning', message, remedy }];
}

/** Without a disk, sbd depends on the quorum, which a quorum device can delay by its `sync_timeout`. */
export async function checkSbdQuorum(node: NodeFacts): Promise<Finding[]> {
  const { deviceTimeout } = await node.quorum();
  const { unitFileState, loadState } = await node.unit('sbd.service');
  if (deviceTimeout === undefined || loadState !== 'loaded' || unitFileState !== 'enabled') return [];
  const { file, values: settings } = await daemonSettings('sbd', node.files);
  if (file === undefined || settings.has('SBD_DEVICE')) return [];
  const watchdog = pacemakerTime(settings.get('SBD_WATCHDOG_TIMEOUT') ?? '') ?? defaultWatchdogTimeout;
  if (deviceTimeout <= watchdog) return [];
  const enough = Math.ceil(deviceTimeout / 1000) + 5;
  // pacemaker ends for good if its time is shorter than that of sbd. Without one, or below 0, nothing must be raised.
  const options = (await readCib(node.files))?.options;
  const name = ['fencing-watchdog-timeout', 'stonith-watchdog-timeout'].find(each => options?.has(each)) ?? '';
  const isShort = (pacemakerTime(options?.get(name) ?? '') || Infinity) < 2 * enough * 1000;
  const raiseFirst = isShort ? `first run: crm_attribute --name ${name} --update ${2 * enough}; then ` : '';
  const message = `sbd does not trust the quorum device, because its sync_timeout in corosync.conf (${formatDuration(deviceTimeout)}) is longer than SBD_WATCHDOG_TIMEOUT in ${file} (${formatDuration(watchdog)}). This node may notice a lost quorum only after its peers consider it reset`;
  const remedy = `${raiseFirst}set SBD_WATCHDOG_TIMEOUT=${enough} in ${file} on all nodes`;
  return [{ code: 'timeouts', severity: 'warning', message, remedy }];
}

/** `rejoin:` needs the guard unit, which records how the cluster went down. */
export async function checkGuard({ config, ...node }: NodeFacts): Promise<Finding[]> {
  if (!usesGuard(config.rejoin)) return [];
  const { loadState, unitFileState } = await node.unit(guardUnit);
  if (loadState === 'loaded' && unitFileState.startsWith('enabled')) return [];
  const notLoaded = loadState === 'not-found' ? 'not installed' : loadState;
  const state = loadState === 'loaded' ? unitFileState || 'not enabled' : notLoaded;
  const severity = config.rejoin.afterUncleanShutdown === 'hold' ? 'error' : 'warning';
  const message = `rejoin: is set, but ${guardUnit} is ${state}, so muster would not notice a crash of this node`;
  const remedy = 'install and enable it: muster install; it takes effect when corosync starts next';
  return [{ code: 'guard-missing', severity, message, remedy }];
}

/** The guard starts with corosync, so it misses a cluster that ran before `muster install`. A run starts it. */
export async function checkGuardWatches(node: NodeFacts): Promise<Finding[]> {
  if (node.config.rejoin.pause === 0) return [];
  const [guard, ring] = await Promise.all([node.unit(guardUnit), node.unit(corosync)]);
  if (guard.unitFileState !== 'enabled' || isUp(guard) || !isUp(ring)) return [];
  const message = `${guardUnit} does not watch the running cluster yet, so there would be no pause after the next crash`;
  return [{ code: 'guard-missing', severity: 'warning', message, remedy: `systemctl start ${guardUnit}` }];
}
