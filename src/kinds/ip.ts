/** Reads and watches the links, addresses and routes of this node through `ip`. */
import * as z from 'zod/mini';
import { installHints } from '../cluster/remedies.ts';
import { ignoreAbort, oneAtATime, untilAborted } from '../lib/async.ts';
import { canonicalAddress, networkAddress } from '../lib/ip-address.ts';
import type { Ports } from '../ports.ts';
import type { Condition, Observation } from './condition.ts';
import { onceLater } from './poll.ts';

// One `ip monitor` for all prerequisites about links, addresses and routes. Any line, also one about lost lines (`No
// buffer space available`), only means that something changed. muster then reads the whole state again.

/** The monitor does not say when it begins to listen, so muster reads again after these delays. */
const readAgainAfter = [1000, 5000];
const restartAfter = 1000;
/** Used after a failed reading, because there is no event when it would work again. */
const retryAfter = 2000;

/** A route disappears without a line of its own when its nexthop object does. */
const monitorArgv = ['ip', 'monitor', 'label', 'link', 'address', 'route', 'nexthop'];
/** A routing daemon can cause many lines that change no link. */
const ofRoutesAlone = /^\[(ROUTE|NEXTHOP)\]/;

/** What can be read of the network. Rejects only on abort; the function itself is what its watchers share. */
export type NetworkReader<Reading> = (ports: Pick<Ports, 'commands'>, signal: AbortSignal) => Promise<Reading>;

export interface NetworkSubject<Reading> {
  readonly read: NetworkReader<Reading>;
  /** True if lines about routes matter to it. */
  readonly ofRoutes: boolean;
}

const watchers = new WeakMap<Ports['commands'], NetworkWatcher>();

/** A condition that judges the whole reading. */
export function networkCondition<Known extends object>(
  subject: NetworkSubject<Known | IpProblem>,
  judge: (known: Known) => Observation,
  ports: Ports,
): Condition {
  const observe = (reading: Known | IpProblem): Observation =>
    'problem' in reading ? unseen(reading, subject.ofRoutes) : judge(reading);
  return {
    look: async signal => observe(await untilAborted(subject.read(ports, signal), signal)),
    watch: (tell, signal) => watchNetwork(ports, subject, reading => tell(observe(reading)), signal),
    freshFor: undefined,
  };
}

export function unseen({ problem, hint }: IpProblem, ofRoutes = false): Observation {
  const what = ofRoutes ? 'the routes' : 'the network interfaces';
  return {
    status: 'unknown',
    reason: `muster cannot read ${what}: ${problem}`,
    ...(hint === undefined ? {} : { hint }),
  };
}

/** Reports the current reading, and again after each possible change, until abort. */
export function watchNetwork<Reading>(
  ports: Ports,
  subject: NetworkSubject<Reading>,
  tell: (reading: Reading) => void,
  signal: AbortSignal,
): void {
  if (signal.aborted) return;
  const watcher = watchers.get(ports.commands) ?? createWatcher(ports);
  watchers.set(ports.commands, watcher);
  watcher.add(subject, tell as Tell);
  signal.addEventListener('abort', () => watcher.remove(subject.read, tell as Tell), { once: true });
}

type Tell = (reading: unknown) => void;

/** One reading that watchers share. */
interface Topic {
  readonly subject: NetworkSubject<unknown>;
  readonly listeners: Set<Tell>;
  readonly abort: AbortController;
  readonly read: () => void;
  latest: { readonly reading: unknown } | undefined;
}

interface NetworkWatcher {
  add(subject: NetworkSubject<unknown>, tell: Tell): void;
  remove(read: NetworkReader<unknown>, tell: Tell): void;
}

function hasFailed(reading: unknown): boolean {
  return typeof reading === 'object' && reading !== null && 'problem' in reading;
}

function createWatcher(ports: Ports): NetworkWatcher {
  const topics = new Map<NetworkReader<unknown>, Topic>();
  let monitoring: AbortController | undefined;

  function changed(line: string): void {
    const routesAlone = ofRoutesAlone.test(line);
    for (const { subject, read } of topics.values()) if (subject.ofRoutes || !routesAlone) read();
  }

  function begin(subject: NetworkSubject<unknown>): Topic {
    const abort = new AbortController();
    const readLater = onceLater(() => topic.read(), retryAfter, ports.clock, abort.signal);
    const topic: Topic = {
      subject,
      listeners: new Set(),
      abort,
      latest: undefined,
      read: oneAtATime(async () => {
        const reading = await subject.read(ports, abort.signal).catch(ignoreAbort(abort.signal));
        if (abort.signal.aborted) return;
        topic.latest = { reading };
        for (const tell of [...topic.listeners]) tell(reading);
        if (hasFailed(reading)) readLater();
      }),
    };
    topics.set(subject.read, topic);
    return topic;
  }

  /**
   * A watch that begins before the monitor listens is included in the repeated readings. A later one needs a single
   * reading.
   */
  function start(topic: Topic): void {
    if (monitoring) {
      topic.read();
      return;
    }
    monitoring = new AbortController();
    void monitor(ports, { changed, readAll: () => topics.forEach(({ read }) => read()) }, monitoring.signal);
  }

  return {
    add(subject, tell) {
      const known = topics.get(subject.read);
      const topic = known ?? begin(subject);
      topic.listeners.add(tell);
      if (!known) start(topic);
      else if (topic.latest) tell(topic.latest.reading);
    },
    remove(read, tell) {
      const topic = topics.get(read);
      if (!topic?.listeners.delete(tell) || topic.listeners.size > 0) return;
      topic.abort.abort();
      topics.delete(read);
      if (topics.size > 0) return;
      monitoring?.abort();
      monitoring = undefined;
    },
  };
}

interface MonitorEvents {
  readonly changed: (line: string) => void;
  readonly readAll: () => void;
}

async function monitor(ports: Ports, { changed, readAll }: MonitorEvents, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    const stream = new AbortController();
    const ended = ports.commands.follow(monitorArgv, changed, signal).then(() => stream.abort());
    readAll();
    void readAgain(ports, readAll, AbortSignal.any([signal, stream.signal]));
    await ended;
    await ports.clock.sleep(restartAfter, signal).catch(ignoreAbort(signal));
  }
}

async function readAgain(ports: Ports, readAll: () => void, signal: AbortSignal): Promise<void> {
  for (const delay of readAgainAfter) {
    await ports.clock.sleep(delay, signal).catch(ignoreAbort(signal));
    if (signal.aborted) return;
    readAll();
  }
}

/**
 * Callers that ask the same `Source` at the same time share one answer. A later caller asks again. The question is
 * aborted when all callers have given up.
 */
export function askedTogether<Source extends object, Answer>(
  ask: (source: Source, signal: AbortSignal) => Promise<Answer>,
): (source: Source, signal: AbortSignal) => Promise<Answer> {
  const open = new WeakMap<Source, Question<Answer>>();
  const begin = (source: Source): Question<Answer> => {
    const over = new AbortController();
    const question = { answer: ask(source, over.signal), over, waiting: 0 };
    open.set(source, question);
    queueMicrotask(() => open.delete(source));
    return question;
  };
  return async (source, signal) => {
    signal.throwIfAborted();
    const question = open.get(source) ?? begin(source);
    question.waiting += 1;
    try {
      return await untilAborted(question.answer, signal);
    } finally {
      question.waiting -= 1;
      if (question.waiting === 0) question.over.abort(new Error('nobody waits for it'));
    }
  };
}

interface Question<Answer> {
  readonly answer: Promise<Answer>;
  readonly over: AbortController;
  waiting: number;
}

// What `ip -json address show` says, reduced to what prerequisites ask.

export interface Link {
  readonly name: string;
  readonly alternativeNames: readonly string[];
  /** Switched on by the administrator. */
  readonly up: boolean;
  readonly carrier: boolean;
  /** `UP`, `DOWN`, `UNKNOWN` (loopback and tunnels), `DORMANT`, `LOWERLAYERDOWN`, … */
  readonly operationalState: string;
  readonly addresses: readonly LinkAddress[];
}

export interface LinkAddress {
  readonly local: string;
  /** Undefined if `ip` does not show it. */
  readonly prefixLength: number | undefined;
  /** Duplicate address detection is not over. */
  readonly tentative: boolean;
  /** Duplicate address detection found another owner. */
  readonly duplicate: boolean;
}

/** All links, or why they could not be read. */
export type LinkReading = { readonly links: readonly Link[] } | IpProblem;

const row = z.object({
  ifname: z.optional(z.string()),
  altnames: z.optional(z.array(z.string())),
  flags: z.optional(z.array(z.string())),
  operstate: z.optional(z.string()),
  addr_info: z.optional(
    z.array(
      z.object({
        local: z.optional(z.string()),
        prefixlen: z.optional(z.int()),
        tentative: z.optional(z.boolean()),
        dadfailed: z.optional(z.boolean()),
      }),
    ),
  ),
});

const ask = askedTogether(async (commands: Ports['commands'], signal): Promise<LinkReading> => {
  const answer = await askIp(['address', 'show'], row, { commands }, signal);
  return 'rows' in answer ? { links: answer.rows.flatMap(toLink) } : answer;
});

/** Rejects only on abort. */
export function readLinks({ commands }: Pick<Ports, 'commands'>, signal: AbortSignal): Promise<LinkReading> {
  return ask(commands, signal);
}

export const linksSubject = { read: readLinks, ofRoutes: false };

/** Older versions print an empty object for a link they filtered out. */
function toLink(raw: z.infer<typeof row>): Link[] {
  if (raw.ifname === undefined) return [];
  const flags = raw.flags ?? [];
  return [
    {
      name: raw.ifname,
      alternativeNames: raw.altnames ?? [],
      up: flags.includes('UP'),
      carrier: flags.includes('LOWER_UP'),
      operationalState: raw.operstate ?? 'UNKNOWN',
      addresses: (raw.addr_info ?? []).flatMap(({ local, prefixlen, tentative, dadfailed }) =>
        local === undefined
          ? []
          : [
              {
                local: canonicalAddress(local) ?? local,
                prefixLength: prefixlen,
                tentative: tentative === true,
                duplicate: dadfailed === true,
              },
            ],
      ),
    },
  ];
}

/** `network`: its address, or any address in it. The interface knows its length. */
export function isInNetwork({ local, prefixLength }: LinkAddress, network: string): boolean {
  if (local.includes(':') !== network.includes(':')) return false;
  return prefixLength === undefined || networkAddress(local, prefixLength) === networkAddress(network, prefixLength);
}

// Asks `ip -json`, whose output does not depend on the version as its text does.

export interface IpProblem {
  readonly problem: string;
  readonly hint?: string;
}

const timeout = 10_000;
/** Enough for tens of thousands of routes. */
const maxOutput = 16 * 1024 * 1024;

/** The rows of the answer, or why there are none. Rejects only on abort. */
export async function askIp<Row>(
  question: readonly string[],
  row: z.ZodMiniType<Row>,
  ports: Pick<Ports, 'commands'>,
  signal: AbortSignal,
): Promise<{ readonly rows: readonly Row[] } | IpProblem> {
  const result = await ports.commands.run(['ip', '-json', ...question], { timeout, signal, maxOutput });
  const name = question.filter(word => !word.startsWith('-')).join(' ');
  if (result.spawnError !== undefined) {
    return {
      problem: `ip cannot be run (${result.spawnError})`,
      hint: installHints.ip,
    };
  }
  if (result.timedOut) return { problem: `\`ip ${name}\` did not answer` };
  if (result.exitCode !== 0) return { problem: `\`ip ${name}\` failed: ${result.stderr.trim().split('\n')[0] ?? ''}` };
  if (result.stdout.length >= maxOutput) return { problem: `\`ip ${name}\` printed more than 16 MiB` };
  return parse(result.stdout, name, row);
}

function parse<Row>(
  text: string,
  name: string,
  row: z.ZodMiniType<Row>,
): { readonly rows: readonly Row[] } | IpProblem {
  try {
    const parsed = z.array(row).safeParse(JSON.parse(text.trim() || '[]'));
    return parsed.success ? { rows: parsed.data } : { problem: `\`ip -json ${name}\` answered in an unknown format` };
  } catch {
    return { problem: `\`ip -json ${name}\` did not answer with JSON`, hint: 'install iproute2 5.0 or newer' };
  }
}
