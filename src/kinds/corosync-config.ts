/**
 * `corosync-config: valid`: `corosync -t` passes, so the syntax is right, this node is in the file, and every node name
 * resolves. Without that, corosync exits at once. A ring address of this node must exist too: corosync does not check
 * it if it knows its node by the host name, and would be alone until the address appears. Checked again when links,
 * addresses or the file change, and polled, because there is no event for names.
 */
import * as z from 'zod/mini';
import {
  bindNetworks,
  clusterNodes,
  confSections,
  corosyncConfPath,
  nodeNamed,
  usualConf,
} from '../cluster/corosync-conf.ts';
import { linesInOwnFile, ownWords } from '../cluster/logs.ts';
import { correctHosts, getCorosyncConf, installHints } from '../cluster/remedies.ts';
import { corosync } from '../cluster/units.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import { canonicalAddress, isLoopback } from '../lib/ip-address.ts';
import { shortList } from '../lib/words.ts';
import type { CommandResult, Ports } from '../ports.ts';
import { isUp } from '../systemd/systemd.ts';
import { withHint, type Kind, type Observation } from './condition.ts';
import { isInNetwork, linksSubject, readLinks, watchNetwork, type LinkAddress, type LinkReading } from './ip.ts';
import { onChange, pollingCondition } from './poll.ts';

export interface CorosyncConfigSettings {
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

export const corosyncConfig: Kind<CorosyncConfigSettings> = {
  key: 'corosync-config',
  metWhen:
    '`corosync -t` accepts corosync.conf and all its node names, and a ring address of this node is on an interface',
  polled: true,
  schema: z.strictObject({ 'corosync-config': z.literal('valid', { error: 'must be `valid`' }) }),
  describe: () => 'corosync-config valid',
  condition: (settings, polling, ports) =>
    pollingCondition(
      {
        look: createLook(settings, ports),
        tryTimeout: longest,
        whenMet,
        polling,
        nudges(again, signal) {
          const fileAgain = onChange(again);
          const readAgain = () => void ports.files.read(usualConf).then(fileAgain, again);
          readAgain();
          ports.files.watch(usualConf, readAgain, signal);
          watchNetwork(ports, linksSubject, onChange(again), signal);
        },
      },
      ports,
    ),
};

function createLook({ mayStayUnproved }: CorosyncConfigSettings, ports: Ports) {
  /** Since when the test has had no result. */
  let unprovedSince: Milliseconds | undefined;
  return async (signal: AbortSignal): Promise<Observation> => {
    const began = ports.clock.now();
    const { limit, hasFailed } = await startOf(ports);
    const passes = mayStayUnproved === true && !hasFailed;
    // A timer may fire a moment too early.
    const isOver = () => unprovedSince !== undefined && ports.clock.now() - unprovedSince > limit - 500;
    const path = await corosyncConfPath(ports.files);
    const text = (await ports.files.read(path).catch(() => undefined)) ?? '';
    // Both run at the same time, because `corosync -t` takes longest.
    const [{ isUnproved, lacks, mayLackRing, ...seen }, links] = await Promise.all([
      testConfig({ path, text }, ports, passes && isOver() ? brief : limit, signal),
      readLinks(ports, signal),
    ]);
    unprovedSince = isUnproved ? (unprovedSince ?? began) : undefined;
    const metAnyway = async (): Promise<Observation | undefined> => {
      if (seen.status === 'met') return seen;
      if (lacks !== undefined && (await isMadeBySystemd(lacks, ports, signal))) return untilMade(lacks);
      return isUnproved && passes && isOver() ? allTheSame(seen) : undefined;
    };
    const met = await metAnyway();
    const lost = met || mayLackRing ? await withoutRing(links, text, ports, signal) : undefined;
    if (lost === undefined) return met ?? seen;
    return { ...lost, reason: `${seen.status === 'met' ? `${path} is valid, but ` : ''}${lost.reason}` };
  };
}

/** The start limit of corosync, and whether a start has failed in this boot. After a failure, the test must pass. */
async function startOf({ systemd }: Ports): Promise<{ readonly limit: Milliseconds; readonly hasFailed: boolean }> {
  const read = Promise.all([systemd.unit(corosync), systemd.settings(corosync)]);
  const known = await read.catch((): undefined => undefined);
  if (known === undefined) return { limit: usualLimit, hasFailed: false };
  const [unit, settings] = known;
  if (isUp(unit)) return { limit: brief, hasFailed: false };
  const { timeoutStartMs = usualLimit } = settings ?? {};
  return {
    limit: Number.isFinite(timeoutStartMs) ? Math.min(timeoutStartMs, longest) : withoutLimit,
    hasFailed: unit.inactiveExitAt > 0 && unit.activeEnterAt === 0,
  };
}

/** Since corosync 3.1.10, systemd creates these directories when corosync starts first. */
async function isMadeBySystemd(folder: string, { commands }: Ports, signal: AbortSignal): Promise<boolean> {
  const properties = ['--property=StateDirectory', '--property=LogsDirectory'];
  const { stdout } = await commands.run(['systemctl', 'show', ...properties, corosync], { timeout: brief, signal });
  const named = (property: string, parent: string) =>
    (new RegExp(`^${property}=(.*)$`, 'm').exec(stdout)?.[1] ?? '').split(' ').map(name => `${parent}/${name}`);
  return [...named('StateDirectory', '/var/lib'), ...named('LogsDirectory', '/var/log')].includes(folder);
}

function untilMade(folder: string): Observation {
  return {
    status: 'met',
    reason: `corosync.conf is readable; corosync -t cannot check more until systemd has created ${folder}`,
  };
}

function allTheSame({ reason, hint }: Observation): Observation {
  return {
    status: 'met',
    reason: `corosync.conf could not be checked, but corosync starts anyway: ${reason}`,
    ...withHint(hint),
  };
}

// Runs `corosync -t`, which reads corosync.conf as the daemon does, and judges whether the daemon would fail too.

export interface ConfFile {
  readonly path: string;
  /** Empty if it cannot be read. */
  readonly text: string;
}

export interface Tested extends Observation {
  /** The test has no result, so the daemon may start anyway. */
  readonly isUnproved?: true;
  /** The directory whose absence ended the test. */
  readonly lacks?: string;
  /** A missing ring address may be the reason. */
  readonly mayLackRing?: true;
}

async function testConfig(
  conf: ConfFile,
  ports: Pick<Ports, 'commands' | 'files' | 'clock'>,
  timeout: Milliseconds,
  signal: AbortSignal,
): Promise<Tested> {
  const argv = ['corosync', '-t', ...(conf.path === usualConf ? [] : ['-c', conf.path])];
  const since = ports.clock.wallTime();
  const result = await ports.commands.run(argv, { timeout, signal, outside: true });
  if (result.exitCode === 0) return { status: 'met', reason: `${conf.path} is valid` };
  if (result.spawnError === 'ENOENT')
    return { status: 'broken', reason: 'corosync is not installed', hint: installHints.corosync };
  if (result.spawnError !== undefined)
    return { status: 'unknown', reason: `corosync -t could not be started (${result.spawnError})`, isUnproved: true };
  if (result.timedOut) {
    return {
      status: 'unmet',
      reason: `corosync -t did not answer within ${formatDuration(timeout)}`,
      hint: 'it probably waits for a name server; add all nodes to /etc/hosts, and remove dead servers from /etc/resolv.conf',
      isUnproved: true,
    };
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
  [/\uFEFF/, `remove the invisible byte order mark at its beginning: sed -i '1s/^\\xEF\\xBB\\xBF//' ${usualConf}`],
  [/^Can't read file \S+ (?:reason = \()?No such file/, getCorosyncConf],
  [/authkey/, 'copy /etc/corosync/authkey from another node of the cluster (owner root, mode 0400)'],
  [/^$/, 'to see the error, remove `to_stderr: no` from `logging` and run: corosync -t'],
];

/** The journal may be late. */
const mostReadings = 5;

/** With `to_stderr: no`, which crmsh writes, the reason is only where the daemon logs. Empty if it is not there either. */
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

function invalid(result: CommandResult, conf: ConfFile, said: string): Tested {
  const { exitCode, signal } = result;
  const what = /failed to parse \w+ address '(?![\d.]+')/.test(said)
    ? 'has a name that does not resolve'
    : 'is not valid';
  const reason = `${conf.path} ${what}: ${said || `corosync -t ended with ${exitCode ?? signal ?? 'no status'}`}`;
  if (!refusals.includes(exitCode))
    return { status: 'unmet', reason, hint: 'see the error: corosync -t', isUnproved: true };
  if (noOwnNode.test(said) && conf.text !== '' && clusterNodes(conf.text).length === 0)
    return { status: 'unmet', reason: `${reason}, because it has no nodelist`, hint: addNodelist };
  const known = hints.find(([pattern]) => pattern.test(said))?.[1];
  const hint = known ?? 'correct the file, and check it: corosync -t';
  const lacks = missingFolders.map(pattern => pattern.exec(said)?.[1]).find(Boolean);
  if (lacks !== undefined) return { status: 'unmet', reason, hint: `create the directory: mkdir ${lacks}`, lacks };
  return { status: 'unmet', reason, hint, ...((said === '' || noOwnNode.test(said)) && { mayLackRing: true }) };
}

const addNodelist = 'add a `nodelist` with the name and the addresses of each node, which corosync 3 needs';

const missingFolders = [
  // Before 3.1.2 without the reason.
  /^Cannot chdir to \w+ directory (\S+)\. +(?:No such file|Please make sure)/,
  /^Required directory not present (\S+)\. /,
  /^Can't open logfile '(.+)\/[^/]+' for reason: No such file/,
];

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

interface Ring {
  /** As written. */
  readonly address: string;
  readonly answers: readonly string[];
}

/**
 * Undefined if this node has what its corosync needs, or if that is unknown. corosync 3 starts with one of its ring
 * addresses, corosync 2 only with all.
 */
async function withoutRing(
  reading: LinkReading,
  text: string,
  ports: Ports,
  signal: AbortSignal,
): Promise<Observation | undefined> {
  if (!('links' in reading)) return undefined;
  const usable = reading.links
    .filter(({ up }) => up)
    .flatMap(({ addresses }) => addresses.filter(({ tentative, duplicate }) => !tentative && !duplicate));
  const nodes = clusterNodes(text);
  if (nodes.length === 0) return withoutNetwork(text, usable, ports, signal);
  const isHere = (address: string | undefined) => usable.some(({ local }) => local === address);
  const hostname = (await ports.files.read('/proc/sys/kernel/hostname').catch(() => undefined))?.trim() ?? '';
  const named = nodeNamed(hostname, nodes);
  // A node that corosync does not know by the host name is the one whose address is here.
  const candidates = await Promise.all(
    (named ? [named] : nodes).map(({ addresses }) =>
      Promise.all(addresses.map(async address => ({ address, answers: await resolve(ports, address, signal) }))),
    ),
  );
  const takenBy = (families: readonly Family[]) => (ring: Ring) =>
    families.map(family => ring.answers.find(family)).find(Boolean);
  const isWhole = (rings: readonly Ring[], taken: (ring: Ring) => string | undefined) =>
    rings.length > 0 && rings.every(ring => isHere(taken(ring)));
  const usual = takenBy(familiesOf(text, false));
  if (candidates.some(rings => isWhole(rings, usual))) return undefined;
  // A name that does not resolve may be that of this node.
  if (named === undefined && candidates.flat().some(({ answers }) => answers.length === 0)) return undefined;
  const isOld = await isCorosync2(ports, signal);
  const taken = isOld ? takenBy(familiesOf(text, true)) : usual;
  const own = candidates.find(rings => rings.some(ring => isHere(taken(ring))));
  if (own !== undefined && (!isOld || isWhole(own, taken))) return undefined;
  const missing = (own ?? candidates.flat()).filter(ring => !isHere(taken(ring)));
  const wanted = missing.flatMap(ring => taken(ring) ?? []);
  if (wanted.length === 0) return undefined;
  // No interface has 127.0.1.1, but corosync starts with it, and a cluster of one node needs no peers.
  if (nodes.length === 1 && wanted.every(isLoopback)) return undefined;
  const shown = missing.map(ring =>
    canonicalAddress(ring.address) === undefined
      ? `${ring.address} (${taken(ring) ?? 'does not resolve'})`
      : ring.address,
  );
  const other = missing.flatMap(({ answers }) => answers).find(isHere);
  return {
    status: 'unmet',
    reason:
      named || own
        ? `no interface has the ring address of this node: ${shown.join(' or ')}`
        : `no interface has one of the ring addresses in corosync.conf: ${shortList(shown)}`,
    hint: hintFor(wanted, other, isOld),
    why: wanted.every(isLoopback) ? 'ring-loopback' : 'no-ring-address',
  };
}

/** Without a nodelist, corosync 2 takes the address in the network of each `bindnetaddr`. */
async function withoutNetwork(
  text: string,
  usable: readonly LinkAddress[],
  ports: Ports,
  signal: AbortSignal,
): Promise<Observation | undefined> {
  const missing = bindNetworks(text).filter(network => !usable.some(address => isInNetwork(address, network)));
  if (missing.length === 0 || !(await isCorosync2(ports, signal))) return undefined;
  return {
    status: 'unmet',
    reason: `no interface has an address in the network of bindnetaddr: ${missing.join(' or ')}`,
    hint: endsWithout,
    why: 'no-ring-address',
  };
}

const endsWithout = 'without it, corosync 2 would exit at once; bring the address up, or correct corosync.conf';

function hintFor(wanted: readonly string[], other: string | undefined, isOld: boolean): string {
  if (wanted.every(isLoopback)) return `peers cannot reach a loopback address; ${correctHosts}`;
  if (other !== undefined)
    return `the name also resolves to ${other}, which corosync does not use; correct /etc/hosts, or set ip_version in corosync.conf`;
  return isOld ? endsWithout : 'without it, corosync would start alone; bring the address up, or correct corosync.conf';
}

/** Asked only if an address is missing. */
async function isCorosync2({ commands }: Ports, signal: AbortSignal): Promise<boolean> {
  const { stdout } = await commands.run(['corosync', '-v'], { timeout: 5000, signal });
  return /\bversion '2\./.test(stdout);
}

type Family = (address: string) => boolean;
const six: Family = address => address.includes(':');
const four: Family = address => !six(address);
const families: Readonly<Record<string, readonly Family[]>> = {
  ipv4: [four],
  ipv6: [six],
  'ipv6-4': [six, four],
  'ipv4-6': [four, six],
};

/** corosync uses only one address of a name: the first one of the first family that has any. */
function familiesOf(text: string, isOld: boolean): readonly Family[] {
  const totem = confSections(text).filter(({ path }) => path === 'totem');
  const value = (key: string) => totem.map(({ values }) => values.get(key)).findLast(Boolean) ?? '';
  return families[value('ip_version')] ?? (isOld || value('transport') === 'udp' ? [four] : [six, four]);
}

async function resolve({ network }: Ports, address: string, signal: AbortSignal): Promise<readonly string[]> {
  const literal = canonicalAddress(address);
  if (literal !== undefined) return [literal];
  const answer = await network.resolve({ name: address, type: undefined, server: undefined }, nameTimeout, signal);
  return 'answers' in answer ? answer.answers.map(text => canonicalAddress(text) ?? text) : [];
}
