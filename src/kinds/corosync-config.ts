/**
 * `corosync-config: valid` is met when `corosync -t` passes: corosync.conf has valid syntax, lists this node, and every
 * node name resolves. Otherwise corosync would exit at once.
 *
 * An interface must also have a ring address of this node. corosync skips that check if it finds itself by host name,
 * and would then see no other node until the address appears.
 *
 * muster checks again when links, addresses or corosync.conf change. It also polls, because no event says when a host
 * name begins to resolve.
 */
import { dirname } from 'node:path';
import * as z from 'zod/mini';
import { bindNetworks, clusterNodes, confSections, corosyncConfPath, usualConf } from '../cluster/corosync-conf.ts';
import { corosync } from '../cluster/units.ts';
import { logError } from '../lib/debug-log.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { canonicalAddress, isLoopback } from '../lib/ip-address.ts';
import { clauses } from '../lib/text.ts';
import type { Ports } from '../ports.ts';
import { filesBelow } from '../outlook/changes.ts';
import { cachedDaily } from '../outlook/daily-cache.ts';
import { atLeastOf, lost, notKnown, returns, unlessLost, type Outlook, type RunningNode } from '../outlook/outlook.ts';
import { isUp } from '../systemd/systemd.ts';
import { met, polledKind, unmet, type Observation, type PartSpec } from './condition.ts';
import { logFilesOf } from './corosync-quiet.ts';
import { testConfig, testConfigQuietly } from './corosync-test.ts';
import { isInNetwork, linksNow, localLinks, readLinks } from './ip.ts';
import { addressesOf, nodeByHostname, onChange, watchConf } from './peers.ts';
import { checkRingAddresses, describeMissingCarrier, resolveRings, ringHint } from './ring-addresses.ts';

interface Settings {
  readonly 'corosync-config': 'valid';
  /**
   * True for the `corosync-config` prerequisite that muster adds by itself. If `corosync -t` then hangs or cannot run,
   * muster eventually starts corosync anyway.
   */
  readonly mayStayUnproved?: true;
}

/**
 * Once corosync.conf is valid, muster repeats `corosync -t` only at this long interval. Each run writes a line to the
 * journal, and only name resolution can change without an event.
 */
const whenMet = 60_000;
/** The short time limit for `corosync -t` when no start depends on it, for example because corosync already runs. */
const briefLimit: Milliseconds = 10_000;
/**
 * The time limit for `corosync -t` if muster cannot read TimeoutStartSec= of corosync.service. It is systemd's default
 * for that setting.
 */
const usualLimit: Milliseconds = 90_000;
/** The time limit for `corosync -t` if corosync.service has no start timeout. */
const withoutLimit: Milliseconds = 300_000;
const longest: Milliseconds = 3_600_000;

export const corosyncConfig = polledKind<Settings>({
  key: 'corosync-config',
  metWhen:
    '`corosync -t` accepts corosync.conf and all its node names, and a ring address of this node is on an interface',
  schema: z.strictObject({ 'corosync-config': z.literal('valid', { error: 'must be `valid`' }) }),
  describe: () => 'corosync-config valid',
  rehearsed: () => [
    `${usualConf} is valid`,
    unmet('no interface has the ring address of this node', ringHint(undefined, false), 'no-ring-address'),
  ],
  afterReboot: async (_settings, node, outlookOf) =>
    unlessLost((await refusalOutlook(node)) ?? (await ringOutlook(node, outlookOf)), 'harmless'),
  poll: (settings, ports) => ({
    look: createCheck(settings, ports),
    tryTimeout: longest,
    whenMet,
    nudges(again, signal) {
      watchConf(ports, again, signal);
      localLinks.watch(ports, onChange(again), signal);
    },
  }),
});

function createCheck({ mayStayUnproved }: Settings, ports: Ports): (signal: AbortSignal) => Promise<Observation> {
  /** The time since which every `corosync -t` has hung or ended without saying whether corosync.conf is valid. */
  let unprovedSince: Milliseconds | undefined;

  return async signal => {
    const began = ports.clock.now();
    const { limit, hasFailed } = await startOf(ports);
    // If corosync has already failed in this boot, muster does not start it while `corosync -t` hangs, probably on a
    // dead name server. Waiting brings the node up once that server is back.
    const mayPassUnproved = mayStayUnproved === true && !hasFailed;
    // If `corosync -t` keeps hanging or cannot run, muster waits only for the start timeout of corosync.service, and
    // then starts corosync anyway. A longer wait would keep a node down that `systemctl start` could bring up. The 500
    // ms allow for a timer that fires early.
    const hasWaitedEnough = () =>
      mayPassUnproved && unprovedSince !== undefined && ports.clock.now() - unprovedSince > limit - 500;

    const path = await corosyncConfPath(ports.files);
    const text = (await ports.files.read(path).catch(logError)) ?? '';

    // muster reads the network interfaces while `corosync -t` runs, because that command is the slowest step.
    const [{ isUnproved, missingFolder, mayLackRing, ...tested }, reading] = await Promise.all([
      testConfig({ path, text }, ports, hasWaitedEnough() ? briefLimit : limit, signal),
      readLinks(ports, signal),
    ]);
    unprovedSince = isUnproved ? (unprovedSince ?? began) : undefined;

    let seen = tested;
    if (missingFolder !== undefined && (await isMadeBySystemd(missingFolder, ports, signal)))
      seen = met(`corosync.conf is readable; corosync -t cannot check more until systemd has created ${missingFolder}`);
    else if (isUnproved && hasWaitedEnough())
      seen = met(`corosync.conf could not be checked, but corosync starts anyway: ${tested.reason}`, tested.hint);
    if (!('links' in reading) || (seen.status !== 'met' && !mayLackRing)) return seen;

    const rings = await resolveRings(text, ports, signal);
    const missingCarrier = describeMissingCarrier(reading.links, rings);
    const missingRing = await checkRingAddresses(reading.links, rings, ports, signal);
    if (missingRing === undefined) return withMissingCarrier(seen, missingCarrier);

    // An IPv6 address stays unusable until its interface has a carrier.
    const reason = clauses(missingRing.reason, missingCarrier);
    return { ...missingRing, reason: tested.status === 'met' ? `${path} is valid, but ${reason}` : reason };
  };
}

function withMissingCarrier(seen: Observation, missingCarrier: string | undefined): Observation {
  if (missingCarrier === undefined || seen.status !== 'met') return seen;
  return { ...seen, reason: `${seen.reason}, but ${missingCarrier}`, missingCarrier };
}

/**
 * Returns the time limit for `corosync -t`, taken from the start timeout of corosync.service, and whether corosync has
 * failed to start in this boot. After such a failure, `corosync -t` must really pass.
 */
async function startOf({ systemd }: Ports): Promise<{ readonly limit: Milliseconds; readonly hasFailed: boolean }> {
  const known = await Promise.all([systemd.unit(corosync), systemd.settings(corosync)]).catch(logError);
  if (known === undefined) return { limit: usualLimit, hasFailed: false };

  const [unit, settings] = known;
  if (isUp(unit)) return { limit: briefLimit, hasFailed: false };

  const timeoutStartMs = settings?.timeoutStartMs ?? usualLimit;
  const limit = Number.isFinite(timeoutStartMs) ? Math.min(timeoutStartMs, longest) : withoutLimit;
  return { limit, hasFailed: unit.inactiveExitAt > 0 && unit.activeEnterAt === 0 };
}

/**
 * True if the directory is a StateDirectory= or LogsDirectory= of corosync.service, as used since corosync 3.1.10.
 * systemd creates those when corosync first starts, so muster ignores that `corosync -t` finds one missing.
 */
async function isMadeBySystemd(folder: string, { commands }: Ports, signal: AbortSignal): Promise<boolean> {
  const properties = ['--property=StateDirectory', '--property=LogsDirectory'];
  const argv = ['systemctl', 'show', ...properties, corosync];
  const { stdout } = await commands.run(argv, { timeout: briefLimit, signal });

  const named = (property: string, parent: string) =>
    (new RegExp(`^${property}=(.*)$`, 'm').exec(stdout)?.[1] ?? '').split(' ').map(name => `${parent}/${name}`);
  return [...named('StateDirectory', '/var/lib'), ...named('LogsDirectory', '/var/log')].includes(folder);
}

// The following functions predict whether corosync will accept corosync.conf and find its ring address after a reboot.

/** Besides corosync.conf, a change to one of these paths can alter the result of `corosync -t`. */
const testDependsOn = ['/etc/corosync', '/etc/hosts', '/etc/hostname', '/etc/nsswitch.conf', '/usr/sbin/corosync'];

/** The daemon writes into its folders, so only their presence is an input. */
async function testDaily(node: RunningNode): ReturnType<typeof testConfigQuietly> {
  const { files } = node.ports;
  const path = await corosyncConfPath(files);
  const text = (await files.read(path)) ?? '';
  const settings = (key: string) => confSections(text).flatMap(({ values }) => values.get(key) ?? []);
  const paths = await filesBelow([path, ...settings('keyfile'), ...testDependsOn], files);

  const folders = ['/var/lib/corosync', ...settings('state_dir'), ...logFilesOf(text).map(dirname)];
  const values = [
    await Promise.all(folders.map(folder => files.type(folder))),
    await files.read('/proc/sys/kernel/hostname'),
    // DHCP clients write this file again at each renewal.
    await files.read('/etc/resolv.conf'),
  ];
  return cachedDaily({ key: 'corosync -t', paths, values, isAlarm: ({ status }) => status !== 'met' }, node, () =>
    testConfigQuietly({ path, text }, node),
  );
}

/** Says why corosync would refuse corosync.conf at the next boot. Returns undefined if corosync would accept it. */
async function refusalOutlook(node: RunningNode): Promise<Outlook | undefined> {
  const { ports, signal } = node;
  const { status, reason, hint = '', isUnproved, missingFolder } = await testDaily(node);
  if (status === 'met') return undefined;
  if (missingFolder !== undefined && (await isMadeBySystemd(missingFolder, ports, signal))) return undefined;
  if (status === 'broken') return lost('program-missing', reason, hint);

  // While the cluster is down, the network may be down too, as during an image build. A name or address that is missing
  // then says nothing about the next boot.
  const needsNetwork = /does not resolve|No valid name found|No interfaces defined/.test(reason);
  if (isUnproved || (needsNetwork && !node.isClusterUp)) return notKnown(reason);
  return lost('corosync-refuses', reason, hint);
}

/** Predicts whether this node has a ring address after a reboot. One ring is enough. */
async function ringOutlook(node: RunningNode, outlookOf: (part: PartSpec) => Promise<Outlook>): Promise<Outlook> {
  const { ports, signal } = node;
  const text = (await ports.files.read(await corosyncConfPath(ports.files))) ?? '';
  const nodes = clusterNodes(text);
  const here = (await linksNow(node)).flatMap(({ addresses }) => addresses);
  const isHere = (address: string | undefined) => here.some(({ local }) => local === address);
  const own =
    (await nodeByHostname(nodes, ports)) ?? nodes.find(({ addresses }) => addresses.map(canonicalAddress).some(isHere));

  const answers = await Promise.all((own?.addresses ?? []).map(name => addressesOf(name, briefLimit, ports, signal)));
  const listed = answers.flatMap(each => each.find(isHere) ?? each[0] ?? []);
  // If corosync.conf has no nodelist, corosync 2 uses as ring address the local address in the network of each
  // `bindnetaddr`.
  const bound = bindNetworks(text).flatMap(network => here.find(address => isInNetwork(address, network))?.local ?? []);
  const rings = nodes.length > 0 ? listed : bound;

  if (rings.length === 0) return notKnown('muster cannot tell which ring address is that of this node');
  if (rings.every(isLoopback)) return returns;
  return atLeastOf(1, await Promise.all(rings.map(address => outlookOf({ kind: 'address', settings: { address } }))));
}
