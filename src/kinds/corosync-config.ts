/**
 * `corosync-config: valid`: `corosync -t` passes, so the syntax is right, this node is in the file, and every node name
 * resolves. Without that, corosync exits at once. A ring address of this node must exist too: corosync does not check
 * it if it knows its node by the host name, and would be alone until the address appears. Checked again when links,
 * addresses or the file change, and polled, because there is no event for names.
 */
import * as z from 'zod/mini';
import { bindNetworks, clusterNodes, confSections, corosyncConfPath, usualConf } from '../cluster/corosync-conf.ts';
import { linesInOwnFile, ownWords } from '../cluster/logs.ts';
import { chooseIpVersion, correctHosts, getCorosyncConf, installHints } from '../cluster/remedies.ts';
import { corosync } from '../cluster/units.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import { canonicalAddress, isLoopback } from '../lib/ip-address.ts';
import { shortList } from '../lib/text.ts';
import type { CommandResult, Ports } from '../ports.ts';
import { lastChangeOf } from '../reboot/changes.ts';
import { atLeastOf, lost, notKnown, returns, unlessLost, type Outlook, type RunningNode } from '../reboot/outlook.ts';
import { isUp } from '../systemd/systemd.ts';
import { shellQuote } from '../systemd/unit-name.ts';
import { broken, met, polledKind, unknown, unmet, type Observation, type PartSpec } from './condition.ts';
import { familyOf, isInNetwork, isUsable, linksNow, localLinks, readLinks, type Link } from './ip.ts';
import { addressesOf, nodeByHostname, onChange, watchConf } from './peers.ts';

interface Settings {
  readonly 'corosync-config': 'valid';
  /** For the prerequisite that muster adds itself: if the test has no result, corosync starts anyway. */
  readonly mayStayUnproved?: true;
}

/** Each check writes a line to the journal, and only name resolution can change without an event. */
const whenMet = 60_000;
/** The limit of the test when its result no longer matters. */
const brief: Milliseconds = 10_000;
/** systemd's default. */
const usualLimit: Milliseconds = 90_000;
/** Used if the unit has no start limit. */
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
    unmet('no interface has the ring address of this node', hintFor(undefined, false), 'no-ring-address'),
  ],
  afterReboot: async (_settings, node, outlookOf) =>
    unlessLost((await whyRefused(node)) ?? (await ringOutlook(node, outlookOf)), 'harmless'),
  poll: (settings, ports) => ({
    look: createLook(settings, ports),
    tryTimeout: longest,
    whenMet,
    nudges(again, signal) {
      watchConf(ports, again, signal);
      localLinks.watch(ports, onChange(again), signal);
    },
  }),
});

function createLook({ mayStayUnproved }: Settings, ports: Ports): (signal: AbortSignal) => Promise<Observation> {
  /** Since when the test has had no result. */
  let unprovedSince: Milliseconds | undefined;
  return async signal => {
    const began = ports.clock.now();
    const { limit, hasFailed } = await startOf(ports);
    // If corosync has failed, the test was right to hang. Waiting for it brings the node up once the name server
    // is back.
    const passes = mayStayUnproved === true && !hasFailed;
    // A test without a result holds corosync up only as long as its own start may take. A longer wait would keep a node
    // down that `systemctl start` brings up. A timer may fire a moment too early.
    const isOver = () => passes && unprovedSince !== undefined && ports.clock.now() - unprovedSince > limit - 500;
    const path = await corosyncConfPath(ports.files);
    const text = (await ports.files.read(path).catch(() => undefined)) ?? '';
    // Both run at the same time, because `corosync -t` takes longest.
    const [{ isUnproved, lacks, mayLackRing, ...tested }, reading] = await Promise.all([
      testConfig({ path, text }, ports, isOver() ? brief : limit, signal),
      readLinks(ports, signal),
    ]);
    unprovedSince = isUnproved ? (unprovedSince ?? began) : undefined;
    let seen = tested;
    if (lacks !== undefined && (await isMadeBySystemd(lacks, ports, signal)))
      seen = met(`corosync.conf is readable; corosync -t cannot check more until systemd has created ${lacks}`);
    else if (isUnproved && isOver())
      seen = met(`corosync.conf could not be checked, but corosync starts anyway: ${tested.reason}`, tested.hint);
    if (!('links' in reading) || (seen.status !== 'met' && !mayLackRing)) return seen;
    const lost = await withoutRing(reading.links, text, ports, signal);
    if (lost && tested.status === 'met') return { ...lost, reason: `${path} is valid, but ${lost.reason}` };
    return lost ?? seen;
  };
}

/** The start limit of corosync, and whether a start has failed in this boot. After a failure, the test must pass. */
async function startOf({ systemd }: Ports): Promise<{ readonly limit: Milliseconds; readonly hasFailed: boolean }> {
  const known = await Promise.all([systemd.unit(corosync), systemd.settings(corosync)]).catch(() => undefined);
  if (known === undefined) return { limit: usualLimit, hasFailed: false };
  const [unit, settings] = known;
  if (isUp(unit)) return { limit: brief, hasFailed: false };
  const { timeoutStartMs = usualLimit } = settings ?? {};
  const limit = Number.isFinite(timeoutStartMs) ? Math.min(timeoutStartMs, longest) : withoutLimit;
  return { limit, hasFailed: unit.inactiveExitAt > 0 && unit.activeEnterAt === 0 };
}

/** Since corosync 3.1.10, systemd creates these directories when corosync starts first. */
async function isMadeBySystemd(folder: string, { commands }: Ports, signal: AbortSignal): Promise<boolean> {
  const properties = ['--property=StateDirectory', '--property=LogsDirectory'];
  const { stdout } = await commands.run(['systemctl', 'show', ...properties, corosync], { timeout: brief, signal });
  const named = (property: string, parent: string) =>
    (new RegExp(`^${property}=(.*)$`, 'm').exec(stdout)?.[1] ?? '').split(' ').map(name => `${parent}/${name}`);
  return [...named('StateDirectory', '/var/lib'), ...named('LogsDirectory', '/var/log')].includes(folder);
}

// Runs `corosync -t`, which reads corosync.conf as the daemon does, and judges whether the daemon would fail too.

interface ConfFile {
  readonly path: string;
  /** Empty if it cannot be read. */
  readonly text: string;
}

interface Tested extends Observation {
  /** The test has no result, so the daemon may start anyway. */
  readonly isUnproved?: true;
  /** The directory whose absence ended the test. */
  readonly lacks?: string;
  /** A missing ring address may be the reason. */
  readonly mayLackRing?: true;
}

async function testConfig(conf: ConfFile, ports: Ports, timeout: Milliseconds, signal: AbortSignal): Promise<Tested> {
  const argv = ['corosync', '-t', ...(conf.path === usualConf ? [] : ['-c', conf.path])];
  const since = ports.clock.wallTime();
  const result = await ports.commands.run(argv, { timeout, signal, outside: true });
  if (result.exitCode === 0) return met(`${conf.path} is valid`);
  if (result.spawnError === 'ENOENT') return broken('corosync is not installed', installHints.corosync);
  if (result.spawnError !== undefined)
    return { ...unknown(`corosync -t could not be started (${result.spawnError})`), isUnproved: true };
  if (result.timedOut) {
    const hint =
      'it probably waits for a name server; add all nodes to /etc/hosts, and remove dead servers from /etc/resolv.conf';
    return { ...unmet(`corosync -t did not answer within ${formatDuration(timeout)}`, hint), isUnproved: true };
  }
  const said = reasonFrom(`${result.stderr}\n${result.stdout}`);
  const isSilent = said === '' && refusals.includes(result.exitCode);
  return invalid(result, conf, isSilent ? await saidToLog(ports, since, signal) : said);
}

/** The daemon exits with these as well, because a directory or the configuration is wrong. */
const refusals: readonly (number | undefined)[] = [7, 8, 16];

/** What corosync 3 and 2 say if no node of the file is this one. Both say it of a file without nodes, too. */
const noOwnNode = /^No (?:valid name found for local host|interfaces defined)/;

/** Hints for messages of corosync from 2.4.5 to 3.1.10. */
const hints: readonly (readonly [RegExp, string])[] = [
  [noOwnNode, 'no node in the file has an address of this machine; the ring address is late, or the file is wrong'],
  [/^failed to parse (?:node|bindnet) address/, 'the name does not resolve; check the name server and /etc/hosts'],
  [/have different IP families/, chooseIpVersion],
  [/\uFEFF/, `remove the invisible byte order mark at its beginning: sed -i '1s/^\\xEF\\xBB\\xBF//' ${usualConf}`],
  [/^Can't read file \S+ (?:reason = \()?No such file/, getCorosyncConf],
  [/authkey/, 'copy /etc/corosync/authkey from another node of the cluster (owner root, mode 0400)'],
  [/^$/, 'to see the error, remove `to_stderr: no` from `logging` and run: corosync -t'],
];

const missingFolders = [
  // Before 3.1.2 without the reason.
  /^Cannot chdir to \w+ directory (\S+)\. +(?:No such file|Please make sure)/,
  /^Required directory not present (\S+)\. /,
  /^Can't open logfile '(.+)\/[^/]+' for reason: No such file/,
];

function invalid({ exitCode, signal }: CommandResult, conf: ConfFile, said: string): Tested {
  const hasBadName = /failed to parse \w+ address '(?![\d.]+')/.test(said);
  const what = hasBadName ? 'has a name that does not resolve' : 'is not valid';
  const reason = `${conf.path} ${what}: ${said || `corosync -t ended with ${exitCode ?? signal ?? 'no status'}`}`;
  if (!refusals.includes(exitCode)) return { ...unmet(reason, 'see the error: corosync -t'), isUnproved: true };
  if (noOwnNode.test(said) && conf.text !== '' && clusterNodes(conf.text).length === 0) {
    const hint = 'add a `nodelist` with the name and the addresses of each node, which corosync 3 needs';
    return unmet(`${reason}, because it has no nodelist`, hint);
  }
  const lacks = missingFolders.map(pattern => pattern.exec(said)?.[1]).find(Boolean);
  if (lacks !== undefined) return { ...unmet(reason, `create the directory: mkdir ${shellQuote(lacks)}`), lacks };
  const hint = hints.find(([pattern]) => pattern.test(said))?.[1] ?? 'correct the file, and check it: corosync -t';
  return { ...unmet(reason, hint), ...((said === '' || noOwnNode.test(said)) && { mayLackRing: true }) };
}

/** The journal may be late. */
const mostReadings = 5;

/** With `to_stderr: no`, which crmsh writes, the reason is only in the daemon's log. Empty if it is not there either. */
async function saidToLog(ports: Pick<Ports, 'commands' | 'files'>, since: Date, signal: AbortSignal): Promise<string> {
  const options = { timeout: 5000, signal, maxOutput: 128 * 1024 };
  const ofCorosync = ['--identifier=corosync', `--since=@${Math.floor(since.getTime() / 1000)}`];
  const journal = ['journalctl', '--quiet', '--no-pager', '--output=cat', '--lines=10', ...ofCorosync];
  for (let reading = 1; reading <= mostReadings; reading += 1) {
    const [inJournal, inFile] = await Promise.all([
      ports.commands.run(journal, options),
      linesInOwnFile(corosync, ports, since, options),
    ]);
    const words = ownWords(corosync, [...inJournal.stdout.split('\n'), ...inFile]);
    if (words !== undefined) return reasonFrom(words);
    if (inJournal.exitCode !== 0) break;
  }
  return '';
}

/** The first line that is not a warning, without time, severity, subsystem and what the reason already says. */
function reasonFrom(output: string): string {
  const isRemark = /^(?:\w{3} +\d+ [\d:.]+ +)?(?:warning|notice|info|debug) +\[/;
  const line = output.split('\n').find(text => text.trim() !== '' && !isRemark.test(text)) ?? '';
  return line
    .replace(/^\w{3} +\d+ [\d:.]+ +/, '')
    .replace(/^\w+ +\[\w+ *\] +/, '')
    .replace(/^parse error in config: /, '')
    .replace(/^parser error: \S+:(\d+): /, 'line $1: ')
    .trim()
    .slice(0, 160);
}

// Checks whether this node has its ring addresses, as far as corosync.conf and the host name show them.

/** A name takes long with dead name servers, and corosync waits for it too. */
const nameTimeout: Milliseconds = 30_000;
const endsWithout = 'without it, corosync 2 would exit at once; bring the address up, or correct corosync.conf';

/**
 * Undefined if this node has what its corosync needs, or if that is unknown. corosync 3 starts with one of its ring
 * addresses, corosync 2 only with all.
 */
async function withoutRing(
  links: readonly Link[],
  text: string,
  ports: Ports,
  signal: AbortSignal,
): Promise<Observation | undefined> {
  const usable = links.flatMap(({ up, addresses }) => (up ? addresses.filter(isUsable) : []));
  const nodes = clusterNodes(text);
  if (nodes.length === 0) {
    // Without a nodelist, corosync 2 takes the address in the network of each `bindnetaddr`.
    const missing = bindNetworks(text).filter(network => !usable.some(address => isInNetwork(address, network)));
    if (missing.length === 0 || !(await isCorosync2(ports, signal))) return undefined;
    const reason = `no interface has an address in the network of bindnetaddr: ${missing.join(' or ')}`;
    return unmet(reason, endsWithout, 'no-ring-address');
  }
  const isHere = (address: string | undefined) => usable.some(({ local }) => local === address);
  const ringOf = async (name: string) => ({ name, answers: await addressesOf(name, nameTimeout, ports, signal) });
  const named = await nodeByHostname(nodes, ports);
  // A node that corosync does not know by the host name is the one whose address is here.
  const candidates = await Promise.all((named ? [named] : nodes).map(node => Promise.all(node.addresses.map(ringOf))));
  const usual = addressChoice(text, false);
  if (candidates.some(rings => rings.length > 0 && rings.map(usual).every(isHere))) return undefined;
  // A name that does not resolve may be that of this node.
  if (named === undefined && candidates.flat().some(({ answers }) => answers.length === 0)) return undefined;
  const isOld = await isCorosync2(ports, signal);
  const taken = addressChoice(text, isOld);
  const own = candidates.find(rings => rings.map(taken).some(isHere));
  if (own !== undefined && !isOld) return undefined;
  const missing = (own ?? candidates.flat()).filter(ring => !isHere(taken(ring)));
  const wanted = missing.flatMap(ring => taken(ring) ?? []);
  if (wanted.length === 0) return undefined;
  // No interface has 127.0.1.1, but corosync starts with it, and a cluster of one node needs no peers.
  if (nodes.length === 1 && wanted.every(isLoopback)) return undefined;
  const shown = missing.map(ring =>
    canonicalAddress(ring.name) === undefined ? `${ring.name} (${taken(ring) ?? 'does not resolve'})` : ring.name,
  );
  const reason =
    named || own
      ? `no interface has the ring address of this node: ${shown.join(' or ')}`
      : `no interface has one of the ring addresses in corosync.conf: ${shortList(shown)}`;
  if (wanted.every(isLoopback))
    return unmet(reason, `peers cannot reach a loopback address; ${correctHosts}`, 'ring-loopback');
  return unmet(reason, hintFor(missing.flatMap(({ answers }) => answers).find(isHere), isOld), 'no-ring-address');
}

function hintFor(other: string | undefined, isOld: boolean): string {
  if (other !== undefined)
    return `the name also resolves to ${other}, which corosync does not use; correct /etc/hosts, or set ip_version in corosync.conf`;
  return isOld ? endsWithout : 'without it, corosync would start alone; bring the address up, or correct corosync.conf';
}

/** Asked only if an address is missing. */
async function isCorosync2({ commands }: Ports, signal: AbortSignal): Promise<boolean> {
  const { stdout } = await commands.run(['corosync', '-v'], { timeout: 5000, signal });
  return /\bversion '2\./.test(stdout);
}

const familiesByIpVersion: Record<string, number[]> = { ipv4: [4], ipv6: [6], 'ipv6-4': [6, 4], 'ipv4-6': [4, 6] };

/** corosync uses only one address of a name: the first one of the first family that has any. */
function addressChoice(text: string, isOld: boolean): (ring: { answers: readonly string[] }) => string | undefined {
  const totem = confSections(text).filter(({ path }) => path === 'totem');
  const value = (key: string) => totem.map(({ values }) => values.get(key)).findLast(Boolean) ?? '';
  const families = familiesByIpVersion[value('ip_version')] ?? (isOld || value('transport') === 'udp' ? [4] : [6, 4]);
  return ({ answers }) => families.map(family => answers.find(address => familyOf(address) === family)).find(Boolean);
}

// The next boot.

/** Besides corosync.conf, these decide whether corosync starts. */
const testDependsOn = ['/etc/corosync', '/etc/hosts', '/etc/hostname', '/usr/sbin/corosync'];

/** Undefined if corosync would accept its file. */
async function whyRefused(node: RunningNode): Promise<Outlook | undefined> {
  const { ports, signal } = node;
  const path = await corosyncConfPath(ports.files);
  // The test writes a line to the journal, so a check of every minute leaves it out for the files that corosync runs with.
  if (!node.isThorough && (await runsWithThese([path, ...testDependsOn], node))) return undefined;

  const text = (await ports.files.read(path)) ?? '';
  const { status, reason, hint = '', isUnproved, lacks } = await testConfig({ path, text }, ports, brief, signal);
  if (status === 'met' || (lacks !== undefined && (await isMadeBySystemd(lacks, ports, signal)))) return undefined;
  if (status === 'broken') return lost('program-missing', reason, hint);
  // Without a running cluster, the network may be down too, as it is where an image is built.
  const needsNetwork = /does not resolve|No valid name found|No interfaces defined/.test(reason);
  return isUnproved || (needsNetwork && !node.isClusterUp) ? notKnown(reason) : lost('corosync-refuses', reason, hint);
}

async function runsWithThese(paths: readonly string[], { ports, ...node }: RunningNode): Promise<boolean> {
  const unit = await node.unit(corosync);
  const startedAt = ports.clock.wallTime().getTime() - (ports.clock.now() - unit.inactiveExitAt);
  const changes = await Promise.all(paths.map(path => lastChangeOf(path, ports.files)));
  return isUp(unit) && Math.max(...changes) <= startedAt;
}

/** One ring is enough. */
async function ringOutlook(node: RunningNode, outlookOf: (part: PartSpec) => Promise<Outlook>): Promise<Outlook> {
  const { ports, signal } = node;
  const text = (await ports.files.read(await corosyncConfPath(ports.files))) ?? '';
  const nodes = clusterNodes(text);
  const here = (await linksNow(node)).flatMap(({ addresses }) => addresses);
  const isHere = (address: string | undefined) => here.some(({ local }) => local === address);
  const own =
    (await nodeByHostname(nodes, ports)) ?? nodes.find(({ addresses }) => addresses.map(canonicalAddress).some(isHere));

  const answers = await Promise.all((own?.addresses ?? []).map(name => addressesOf(name, brief, ports, signal)));
  const listed = answers.flatMap(each => each.find(isHere) ?? each[0] ?? []);
  // Without a nodelist, corosync 2 takes the address in the network of each `bindnetaddr`.
  const bound = bindNetworks(text).flatMap(network => here.find(address => isInNetwork(address, network))?.local ?? []);
  const rings = nodes.length > 0 ? listed : bound;
  if (rings.length === 0) return notKnown('muster cannot tell which ring address is that of this node');
  if (rings.every(isLoopback)) return returns;
  return atLeastOf(1, await Promise.all(rings.map(address => outlookOf({ kind: 'address', settings: { address } }))));
}
