/**
 * Caches the results of checks, so that monitoring repeats them only after a change. A path that one check reads counts
 * as an input of all, because the programs that other checks run may read it too.
 */
import { hash } from 'node:crypto';
import { logError, logErrorAndUse } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import type { FileSystemPort, Ports } from '../../system/ports.ts';
import { createNextBootContext, type NextBootContext } from '../next-boot/context.ts';
import { readRunningCorosyncSettings } from '../next-boot/corosync/running-settings.ts';
import { readFileChangeTime } from '../next-boot/daily-cache.ts';
import { readCachedNetworkLinks } from '../next-boot/network/current-links.ts';
import { isCheckUnfinished, predictsBootFailure, type CheckReport } from './result.ts';

/** The findings quote files that only root can read, so this file is for root too. */
export const checkCachePath = '/run/muster/checked.json';

/** No file shows a change in the name service or in the running firewall. */
const lifetimeMs: Milliseconds = 3_600_000;
const uncertainLifetimeMs: Milliseconds = 600_000;
/** A check that did not finish gets more time, but monitoring must still end within its 20 seconds. */
const retryTimeoutMs: Milliseconds = 12_000;
/** After this many tries in a row, a check that hangs no longer delays every call. */
const maxUnfinished = 3;

/** systemd makes this folder anew at each reload, so it stands for all unit files and their links. */
const generatorFolder = '/run/systemd/generator';

/** When a path last changed. `directory` means that only its existence matters, and `stale` invalidates the cache. */
type Stamp = Milliseconds | 'directory' | 'stale';

interface CacheEntry {
  readonly checked: CheckReport;
  readonly expiresAt: Milliseconds;
  /** How often in a row the check has not come to its end. */
  readonly attempts: number;
}

interface CheckResultCache {
  /** A hash of the inputs other than files, such as the addresses of the node. */
  readonly situation: string;
  /** The time of the wall clock before the first of its checks. */
  readonly createdAt: Milliseconds;
  readonly expiresAt: Milliseconds;
  readonly stamps: Readonly<Record<string, Stamp>>;
  readonly entries: readonly CacheEntry[];
}

/** Returns an empty cache if an input has changed. A thorough forecast also starts empty, and so refreshes the cache. */
export async function loadCheckCache(node: NextBootContext): Promise<CheckResultCache> {
  const { clock } = node.ports;
  const reading = node.isThorough ? undefined : readIfCurrent(node.ports).catch(logError);
  const [situation, stored] = await Promise.all([hashNonFileInputs(node), reading]);
  if (stored?.situation === situation) return stored;
  const createdAt = clock.wallTime().getTime();
  return { situation, createdAt, expiresAt: clock.now() + lifetimeMs, stamps: {}, entries: [] };
}

/** Runs the checks that have no cached result, so that a busy node gets further with each call. */
export async function runChecksWithCache<Check extends Pick<CheckReport, 'subject'>>(
  cache: CheckResultCache,
  checks: readonly Check[],
  node: NextBootContext,
  run: (checks: readonly Check[], node: NextBootContext) => Promise<CheckReport[]>,
): Promise<CheckReport[]> {
  const { files, clock } = node.ports;
  const now = clock.now();
  const reused = cache.entries.filter(({ expiresAt }) => now < expiresAt);
  const due = checks.filter(({ subject }) => !reused.some(({ checked }) => checked.subject === subject));
  if (due.length === 0) return reused.map(({ checked }) => checked);

  const stamps = { ...cache.stamps };
  stamps[generatorFolder] ??= await readChangeTime(generatorFolder, files);
  const ports = { ...node.ports, files: trackFileReads(stamps, cache.createdAt, node.ports) };
  const timeoutMs = due.some(({ subject }) => countUnfinished(subject, cache) > 0) ? retryTimeoutMs : node.timeoutMs;
  const fresh = await run(due, { ...(await createNextBootContext({ ...node, ports })), timeoutMs });
  node.signal.throwIfAborted();

  const entries = [...reused, ...fresh.map(checked => createEntry(checked, cache, now))];
  const text = JSON.stringify({ ...cache, stamps, entries } satisfies CheckResultCache);
  if (node.isClusterUp) await files.write(checkCachePath, text, 0o600).catch(logError);
  return entries.map(({ checked }) => checked);
}

function countUnfinished(subject: string, { entries }: CheckResultCache): number {
  return entries.find(({ checked }) => checked.subject === subject)?.attempts ?? 0;
}

function createEntry(checked: CheckReport, cache: CheckResultCache, now: Milliseconds): CacheEntry {
  const isInterrupted = isCheckUnfinished(checked) || checked.results.some(result => 'interruption' in result);
  const attempts = isInterrupted ? countUnfinished(checked.subject, cache) + 1 : 0;
  return { checked, attempts, expiresAt: now + chooseLifetime(checked, attempts) };
}

function chooseLifetime({ results, failure }: CheckReport, attempts: number): Milliseconds {
  // A check that has raised an alarm runs each time, so that any repair ends the alarm.
  if (results.some(predictsBootFailure)) return 0;
  if (attempts > 0 && attempts < maxUnfinished) return 0;
  const isUncertain = failure !== undefined || results.some(result => 'doubt' in result);
  return isUncertain ? uncertainLifetimeMs : lifetimeMs;
}

async function readIfCurrent({ files, clock }: Ports): Promise<CheckResultCache | undefined> {
  // Version 0.4.0 has stored other fields here.
  const cache = JSON.parse((await files.read(checkCachePath, Infinity)) ?? '{}') as
    | CheckResultCache
    | { readonly entries?: never };
  if (cache.entries === undefined || clock.now() >= cache.expiresAt) return undefined;
  const comparisons = Object.entries(cache.stamps).map(([path, stamp]) => isUnchanged(path, stamp, files));
  return (await Promise.all(comparisons)).includes(false) ? undefined : cache;
}

async function isUnchanged(path: string, stamp: Stamp, files: FileSystemPort): Promise<boolean> {
  if (stamp === 'directory') return (await files.type(path)) === 'directory';
  return (await readChangeTime(path, files)) === stamp;
}

async function hashNonFileInputs(node: NextBootContext): Promise<string> {
  const [daemon, links, settings] = await Promise.all([
    node.unit(node.lastDaemon),
    readCachedNetworkLinks(node).catch(logErrorAndUse([])),
    readRunningCorosyncSettings(node).catch(logError),
  ]);
  const addresses = links.map(link => link.addresses.map(({ local }) => local));
  return hash(
    'sha256',
    JSON.stringify([node.config, daemon.invocationId, node.isClusterUp, addresses, [...(settings ?? [])]]),
  );
}

function readChangeTime(path: string, files: FileSystemPort): Promise<Milliseconds> {
  return readFileChangeTime(path, files).catch(logErrorAndUse(-1));
}

/** Wraps the file port, so that it records the change time of each path in `stamps` before reading it. */
function trackFileReads(
  stamps: Record<string, Stamp>,
  createdAt: Milliseconds,
  { files, clock }: Ports,
): FileSystemPort {
  // The times in these file systems say nothing about the next boot.
  const needsStamp = (path: string) =>
    !/^\/(proc|sys|run)\//.test(path) && (stamps[path] ?? 'directory') === 'directory';

  async function stamp(path: string): Promise<string> {
    if (!needsStamp(path)) return path;
    const changedAt = await readChangeTime(path, files);
    // The program of another check may have read the file before this change.
    const isNewer = changedAt > createdAt && changedAt <= clock.wallTime().getTime();
    stamps[path] = isNewer ? 'stale' : changedAt;
    return path;
  }

  return {
    ...files,
    read: async (path, ...rest) => files.read(await stamp(path), ...rest),
    list: async path => files.list(await stamp(path)),
    entry: async path => files.entry(await stamp(path)),
    async type(path) {
      const type = await files.type(path);
      if (type !== 'directory') await stamp(path);
      else if (needsStamp(path)) stamps[path] = type;
      return type;
    },
  };
}
