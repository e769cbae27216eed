/**
 * Looks up names with getaddrinfo, which uses /etc/hosts, DNS and whatever else nsswitch.conf names. That call cannot be
 * cancelled and holds a thread. Node gives such calls at most half of its threads, so they never hold up a file.
 */
import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { createAbortScope, untilAborted } from '../../../lib/async.ts';
import { logError } from '../../../lib/debug-log.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { systemClock } from '../clock.ts';
import { hostCommands } from '../programs/run-program.ts';

interface Query {
  readonly name: string;
  readonly family: 0 | 4 | 6;
  /** The flags of getaddrinfo. */
  readonly hints?: number;
}

type Answer = readonly string[] | Error;
type Waiter = (answer: Answer) => void;

/** The callers of each running lookup. They share no promise, because that would keep those that have given up. */
const running = new Map<string, Set<Waiter>>();
/**
 * Caches the results of slow name lookups for the next caller. If the first name server is dead, each lookup takes 5 s
 * or more, and its own caller may have given up.
 */
const slowLookupCache = new Map<string, { readonly answer: Answer; readonly at: Milliseconds }>();
const slowThresholdMs: Milliseconds = 2000;
/**
 * How long muster reuses the cached result of a slow name lookup. It repeats the lookup after half of that time. A name
 * that was not found expires sooner, because it may resolve soon.
 */
const cacheLifetimeMs = { found: 60_000, missing: 5000 };
/** This many lookups run at once even with Node's default number of threads. Later ones may wait for a thread. */
const guaranteedThreads = 2;
const getentDelayMs: Milliseconds = 250;

/** Rejects with the error of getaddrinfo, or with the reason of the signal. */
export async function lookUpAddresses(query: Query, signal: AbortSignal): Promise<readonly string[]> {
  const answer = await findAnswer(query, signal);
  if (answer instanceof Error) throw answer;
  return answer;
}

async function findAnswer(query: Query, signal: AbortSignal): Promise<Answer> {
  const key = `${query.family} ${query.hints ?? 0} ${query.name}`;
  const cached = slowLookupCache.get(key);
  const age = cached ? performance.now() - cached.at : Infinity;
  const limit = cached?.answer instanceof Error ? cacheLifetimeMs.missing : cacheLifetimeMs.found;
  if (cached && age < limit / 2) return cached.answer;

  const waiters = running.get(key) ?? startLookup(key, query);
  if (cached && age < limit) return cached.answer;

  using waiting = createAbortScope();
  const { promise, resolve } = Promise.withResolvers<Answer>();
  waiters.add(resolve);
  const mayLackThread = [...running.keys()].indexOf(key) >= guaranteedThreads;
  if (mayLackThread) lookUpWithGetent(query, resolve, waiting.signal).catch(logError);
  return await untilAborted(promise, signal).finally(() => waiters.delete(resolve));
}

function startLookup(key: string, { name, family, hints = 0 }: Query): Set<Waiter> {
  const waiters = new Set<Waiter>();
  const began = performance.now();
  const finish: Waiter = answer => {
    running.delete(key);
    const at = performance.now();
    if (at - began < slowThresholdMs) slowLookupCache.delete(key);
    else slowLookupCache.set(key, { answer, at });
    for (const waiter of waiters) waiter(answer);
  };

  lookup(name, { all: true, order: 'verbatim', family, hints }).then(
    found => finish([...new Set(found.map(({ address }) => address))]),
    (error: unknown) => finish(error as Error),
  );
  running.set(key, waiters);
  return waiters;
}

/**
 * Repeats the lookup in a child process, because lookups that hang may hold all threads. Only addresses count, because
 * getent does not say whether a name is unknown or its server is silent.
 */
async function lookUpWithGetent({ name, family }: Query, waiter: Waiter, signal: AbortSignal): Promise<void> {
  await systemClock.sleep(getentDelayMs, signal);
  const { stdout } = await hostCommands.run(['getent', '--', 'ahosts', name], { timeout: Infinity, signal });
  const addresses = [...new Set(stdout.match(/^\S+/gm))].filter(address => family === 0 || isIP(address) === family);
  if (addresses.length > 0) waiter(addresses);
}
