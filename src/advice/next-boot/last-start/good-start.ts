/**
 * Records the state of the inputs that a start has proved, and names those that have changed since. The time of a file
 * shows whether its reader has started with it, so muster does nothing before a start, and this also works on a node
 * that muster has never started.
 */
import { hash } from 'node:crypto';
import { dirname } from 'node:path';
import { corosync, findLastClusterDaemon } from '../../../cluster/unit-names.ts';
import type { Config } from '../../../config/config.ts';
import { listAwaitedUnits } from '../../../config/prerequisite-units.ts';
import { logError, logErrorAndUse } from '../../../lib/debug-log.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { flatMapAsync } from '../../../lib/flat-map-async.ts';
import { joinNames, maxListedNames } from '../../../lib/text/phrasing.ts';
import { getBootSummaryBeforeRun, summarizeBoot } from '../../../report/boot/boot-summary.ts';
import type { Report } from '../../../report/json-report.ts';
import type { Ports } from '../../../system/ports.ts';
import { isUp } from '../../../system/systemd/systemd.ts';
import { monotonicToWallTime } from '../../../system/wall-time.ts';
import { createNodeFacts, type NodeFacts } from '../../checks/node-facts.ts';
import { checkPassed, combineCheckOutcomes, inconclusiveOutcome, type CheckOutcome } from '../check-outcome.ts';
import { trackAsCacheInputs, type NextBootContext } from '../context.ts';
import { hasConfiguredPeers, hasSeenNoPeer, readCorosyncMembership } from '../corosync/running-settings.ts';
import { readFileChangeTime } from '../daily-cache.ts';
import { isMountedBySystemd } from '../prerequisites/mounts.ts';
import {
  goodStartRecordPath,
  readGoodStartRecord,
  type GoodStartRecord,
  type LastBootEvidence,
} from './good-start-record.ts';
import { getConfigAreaOfPath, listStartInputFiles, type StartInputFile } from './input-files.ts';
import { describeLongWaitForServer, findAreasUnprovedByBoot, markAllAreasUnproved } from './manual-help.ts';
import { stripCommentsAndWhitespace } from './unchecked-lines.ts';
import { listSiteUnitFiles } from './unit-changes.ts';

type Node = NodeFacts & Pick<NextBootContext, 'ports' | 'signal'>;

/**
 * `run` has started the cluster. Does nothing while the cluster is down. Never rejects, because a missing record only
 * makes a verdict `unknown`.
 */
export function recordGoodStart(config: Config, ports: Ports, run?: Report): Promise<void> {
  const { signal } = new AbortController();
  return writeRecord({ ...createNodeFacts(config, ports), ports, signal }, run).catch(logError);
}

async function writeRecord(node: Node, run: Report | undefined): Promise<void> {
  const last = findLastClusterDaemon(node.services);
  if (last === undefined || !isUp(await node.unit(last))) return;
  const { invocationId: start } = await node.unit(node.services.includes(corosync) ? corosync : last);
  const [earlier, bootId] = await Promise.all([readGoodStartRecord(node), readBootId(node)]);
  if (earlier?.start === start) return;

  // A later start does not change what its boot has proved.
  const isSameBoot = earlier?.bootId === bootId;
  const boot = run && !isSameBoot ? await deriveProofFromRun(run, node) : await readStoredProof(node);
  const states = {
    ...(await findUnprovedRemovals(boot, isSameBoot, node)),
    ...(await collectProvedStates(boot, node)),
  };
  const record: GoodStartRecord = { schema: 'muster.good-start/1', start, bootId, states, boot };
  await node.ports.files.write(goodStartRecordPath, JSON.stringify(record), 0o600);
}

async function readBootId({ files }: Node): Promise<string> {
  return (await files.read('/proc/sys/kernel/random/boot_id'))?.trim() ?? '';
}

async function deriveProofFromRun(run: Report, node: Node): Promise<LastBootEvidence> {
  const boot = summarizeBoot(run);
  if (boot === undefined || getBootSummaryBeforeRun(run)?.isOver) return readStoredProof(node);

  const waitBeganAt = boot.waits.length > 0 ? node.ports.clock.now() - boot.tookMs : undefined;
  const unproved = findAreasUnprovedByBoot(run);
  if (await hasSeenNoPeer(node).catch(logErrorAndUse(true))) unproved.network = 'saw no other node';
  if (unproved.mounts !== undefined && (await hasSystemdMountedAll(node))) delete unproved.mounts;
  return {
    unproved,
    serverWait: describeLongWaitForServer(run),
    waitBeganAt,
    unitFiles: await listSiteUnitFiles(node.files),
  };
}

/** A line of fstab works if systemd has mounted it, however late its disk or server came. */
async function hasSystemdMountedAll(node: Node): Promise<boolean> {
  const mounts = [...listAwaitedUnits(node.config)].filter(name => name.endsWith('.mount'));
  return (await Promise.all(mounts.map(node.unit))).every(isMountedBySystemd);
}

const withoutGoodStart: LastBootEvidence = {
  unproved: markAllAreasUnproved('did not end with a good start by muster'),
};

/** A boot from before the first record counts as proof, because muster knows nothing against it. */
async function readStoredProof(node: Node): Promise<LastBootEvidence> {
  const record = await readGoodStartRecord(node);
  if (record && record.bootId !== (await readBootId(node))) return withoutGoodStart;
  return record?.boot ?? { unproved: {} };
}

function explainUnproved(path: string, { unproved, serverWait }: LastBootEvidence): string | undefined {
  const area = getConfigAreaOfPath(path);
  if (area === 'network') return unproved.network ?? serverWait;
  return area && unproved[area];
}

/** Only a boot proves that it can do without a file of the network. */
async function findUnprovedRemovals(
  boot: LastBootEvidence,
  isSameBoot: boolean,
  node: Node,
): Promise<GoodStartRecord['states']> {
  const states: GoodStartRecord['states'] = {};
  for (const [path, state] of Object.entries((await readGoodStartRecord(node))?.states ?? {})) {
    if (getConfigAreaOfPath(path) === undefined || (await node.files.entry(path))) continue;
    const mayBeRepair = (await readFileChangeTime(dirname(path), node.files)) > getWaitStartTime(boot, node);
    if (isSameBoot || mayBeRepair || explainUnproved(path, boot) !== undefined) states[path] = state;
  }
  return states;
}

/** A file that this start has not proved keeps the state that an earlier one has. */
async function collectProvedStates(boot: LastBootEvidence, node: Node): Promise<GoodStartRecord['states']> {
  const earlier = await readGoodStartRecord(node);
  const states: GoodStartRecord['states'] = {};
  for (const input of await listStartInputFiles(node)) {
    const isRead = (await node.files.type(input.path)) === 'directory' || (await isProved(input, boot, node));
    const kept = input.isCompared ? undefined : earlier?.states[input.path];
    const state = isRead || (await isBaseline(input, earlier, node)) ? await readFingerprint(input, node) : kept;
    if (state) states[input.path] = state;
  }
  return states;
}

/** Packages bring files into these places, and sites seldom change them. */
const stockFiles = /^\/etc\/(network\/if-|NetworkManager\/(dispatcher|NetworkManager)|systemd\/networkd|default\/)/;

/** True for a file that needs no proof by this boot, although no earlier record has its state in today's form. */
async function isBaseline(input: StartInputFile, earlier: GoodStartRecord | undefined, node: Node): Promise<boolean> {
  const { path } = input;
  if (
    getConfigAreaOfPath(path) === undefined ||
    earlier?.boot !== undefined ||
    !(await isFileOlderThanReaderStart(input, node))
  )
    return false;
  if (earlier === undefined) return stockFiles.test(path);
  return (await readFileChangeTime(path, node.files)) < (await readFileChangeTime(goodStartRecordPath, node.files));
}

async function isProved(input: StartInputFile, boot: LastBootEvidence, node: Node): Promise<boolean> {
  if (explainUnproved(input.path, boot) !== undefined || !(await isFileOlderThanReaderStart(input, node))) return false;
  return (
    input.reader !== undefined || (await readFileChangeTime(input.path, node.files)) <= getWaitStartTime(boot, node)
  );
}

function getWaitStartTime({ waitBeganAt = Infinity }: LastBootEvidence, { ports }: Node): Milliseconds {
  return monotonicToWallTime(waitBeganAt, ports.clock);
}

export async function checkChangesSinceGoodStart(node: NextBootContext): Promise<CheckOutcome> {
  const [record, inputs, daemon] = await Promise.all([
    readGoodStartRecord(node),
    listStartInputFiles(node),
    node.unit(node.lastDaemon),
  ]);
  // The two folders change when a program is removed.
  await trackAsCacheInputs([...inputs.map(({ path }) => path), '/usr/bin', '/usr/sbin'], node.files);
  if (record === undefined && !node.isClusterUp && daemon.activeEnterAt === 0)
    return inconclusiveOutcome('muster has not seen the cluster run on this node');

  const { states = {} } = record ?? {};
  const boot = await readStoredProof(node);
  const canCompare = (await hasConfiguredPeers(node))
    ? (await readCorosyncMembership(node)) !== undefined
    : isUp(await node.unit(corosync));
  const open = inputs.filter(({ isCompared }) => !isCompared || !canCompare);
  const changed = await flatMapAsync(open, async input =>
    (await isProved(input, boot, node)) || (await matchesRecord(input, record, node)) ? [] : [input.path],
  );
  const others = Object.keys(states).filter(path => !inputs.some(input => input.path === path));
  const removed = await flatMapAsync(others, async path => ((await node.files.entry(path)) ? [] : [path]));

  const byReason = Map.groupBy(new Set([...changed, ...removed]), path => explainUnproved(path, boot));
  return byReason.size === 0
    ? checkPassed
    : combineCheckOutcomes([...byReason].map(([reason, paths]) => describeChanges(paths, reason)));
}

function describeChanges(paths: readonly string[], whyBootIsNoProof: string | undefined): CheckOutcome {
  const names = joinNames(paths, maxListedNames);
  if (whyBootIsNoProof !== undefined)
    return inconclusiveOutcome(`no boot has proved ${names}, because the last one ${whyBootIsNoProof}`);
  return inconclusiveOutcome(`${names} ${paths.length === 1 ? 'has' : 'have'} changed since the last good start`);
}

async function matchesRecord(input: StartInputFile, record: GoodStartRecord | undefined, node: Node): Promise<boolean> {
  const recorded = record?.states[input.path];
  // The daemons write into their folders, so the time of a folder says nothing.
  if (recorded === undefined && (await node.files.type(input.path)) === 'directory') return true;
  if ((await readFingerprint(input, node)) === (recorded ?? '')) return true;
  // Version 0.4.0 has recorded scripts and files of the network in this form.
  return (
    record?.boot === undefined &&
    recorded === (await readFingerprint({ ...input, unchecked: stripCommentsAndWhitespace }, node))
  );
}

/** Compares the saved key with the one that the running corosync has read from `runningPath` at its start. */
export async function compareSavedAndRunningAuthkey(
  key: StartInputFile,
  runningPath: string,
  node: Node,
): Promise<'same' | 'other' | 'unproved'> {
  if (key.path === runningPath && (await isFileOlderThanReaderStart(key, node))) return 'same';
  const [record, { invocationId }] = await Promise.all([readGoodStartRecord(node), node.unit(corosync)]);
  const recorded = record?.start === invocationId ? record.states[runningPath] : undefined;
  if (recorded === undefined) return 'unproved';
  return recorded === (await readFingerprint(key, node)) ? 'same' : 'other';
}

/** Returns the owner and mode of a folder, or a digest. The state of a file without an unchecked part is empty. */
async function readFingerprint({ path, unchecked }: StartInputFile, { files, saved }: Node): Promise<string> {
  const entry = await files.entry((await files.realPath(path)) ?? path);
  if (entry?.type === 'directory') return unchecked(`${entry.owner} ${entry.mode.toString(8)}`);
  const text = entry?.type === 'file' ? await saved.read(path, undefined, bytes => bytes.toString('latin1')) : '';
  const part = unchecked(text ?? '');
  return part === '' ? '' : hash('sha256', part);
}

export async function isFileOlderThanReaderStart(
  { path, reader }: Pick<StartInputFile, 'path' | 'reader'>,
  node: Node,
): Promise<boolean> {
  if ((await node.files.type(path)) === undefined) return false;
  return (await readFileChangeTime(path, node.files)) <= (await findLastReadTime(reader, node));
}

/** Programs such as cloud-init write files during the boot, so the time of multi-user.target counts. */
async function findLastReadTime(reader: string | undefined, node: Node): Promise<Milliseconds> {
  const { clock } = node.ports;
  const multiUserReachedAt = (await node.unit('multi-user.target')).activeEnterAt || clock.now();
  if (reader === undefined) return monotonicToWallTime(multiUserReachedAt, clock);

  const unit = await node.unit(reader);
  const hasStarted = isUp(unit) || (unit.activeEnterAt > 0 && unit.activeState !== 'failed');
  if (node.services.includes(reader)) return hasStarted ? monotonicToWallTime(unit.activeEnterAt, clock) : -Infinity;
  return monotonicToWallTime(Math.max(multiUserReachedAt, hasStarted ? unit.activeEnterAt : 0), clock);
}
