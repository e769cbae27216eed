/** All ports but systemd, virtual and scripted: for rehearsals and tests. */
import { emptyFileSystem } from '../../../src/commands/rehearse/fake-checks.ts';
import type { Milliseconds } from '../../../src/lib/duration.ts';
import type { NetworkReasonCode } from '../../../src/lib/reason-code.ts';
import type {
  Clock,
  ConnectResult,
  DnsResult,
  FileEntry,
  FileSystemPort,
  FileSystemSpace,
  FileType,
  HttpFailure,
  HttpResponse,
  NetworkFailure,
  NetworkPort,
} from '../../../src/system/ports.ts';
import { createVirtualClock, type VirtualClock } from './clock.ts';
import {
  createVirtualCommands,
  createVirtualLinks,
  type ScriptedAnswer,
  type VirtualCommands,
  type VirtualLinks,
} from './commands.ts';

export interface VirtualHost {
  readonly clock: VirtualClock;
  readonly commands: VirtualCommands;
  readonly files: VirtualFiles;
  readonly network: VirtualNetwork;
  /** What `commands` answers for `ip`. */
  readonly links: VirtualLinks;
  readonly random: () => number;
}

export interface VirtualHostOptions {
  readonly clock?: VirtualClock;
  /** Default: always the middle. */
  readonly random?: () => number;
  /** Answers for commands that no script knows; default: they throw. */
  readonly otherCommands?: (argv: readonly string[]) => ScriptedAnswer;
}

export function createVirtualHost(options: VirtualHostOptions = {}): VirtualHost {
  const { clock = createVirtualClock(), random = () => 0.5, otherCommands } = options;
  const commands = createVirtualCommands(clock, otherCommands);
  return {
    clock,
    commands,
    files: createVirtualFiles(),
    network: createVirtualNetwork(clock),
    links: createVirtualLinks(commands),
    random,
  };
}

// A tree of files in memory. A path that nobody has said anything about throws: a rehearsal must not guess.

export interface VirtualFile {
  /** Default `file`. */
  readonly type?: FileType;
  readonly text?: string;
  readonly owner?: number;
  readonly mode?: number;
  readonly target?: string;
  readonly modifiedAt?: number;
  readonly changedAt?: number;
}

export interface VirtualFiles extends FileSystemPort {
  /** Creates or replaces; the folders above it come to be as well. */
  put(path: string, file?: VirtualFile): void;
  /** Says that nothing is there, or removes it with all below it. */
  remove(path: string): Promise<void>;
  setSpace(path: string, space: FileSystemSpace): void;
  /** Every look at it throws this message. */
  fail(path: string, message: string): void;
  /** From now on changes are, or are not, told to those who watch. */
  tellChanges(on: boolean): void;
  /** What is written in a file at this very path; undefined when none is there. */
  text(path: string): string | undefined;
  /** How many watches are set. */
  readonly watches: number;
}

type Known = { readonly there: VirtualFile } | { readonly there: undefined } | { readonly error: string };

/** Whoever mounts something has to `put` it anew. */
const tableOfMounts = '/proc/self/mountinfo';

export function createVirtualFiles(): VirtualFiles {
  const known = new Map<string, Known>([['/', { there: { type: 'directory' } }]]);
  const watches = new Set<{ readonly path: string; readonly changed: () => void }>();

  const spaces = new Map<string, FileSystemSpace>();
  let notifiesWatchers = true;

  function find(path: string): VirtualFile | undefined {
    const found = known.get(path) ?? gone(path);
    if (!found) throw new Error(`virtual files: unexpected look at ${path}`);
    if ('error' in found) throw new Error(found.error);
    return found.there;
  }

  /** Below something that is not there, or is no folder, nothing is there. */
  function gone(path: string): Known | undefined {
    const above = foldersAbove(path).find(folder => known.has(folder));
    const state = above === undefined ? undefined : known.get(above);
    if (!state || 'error' in state) return state;
    return state.there?.type === 'directory' ? undefined : { there: undefined };
  }

  function follow(path: string, left = 8): VirtualFile | undefined {
    const file = find(path);
    return file?.type === 'symlink' && left > 0 ? follow(file.target ?? '', left - 1) : file;
  }

  function set(path: string, state: Known): void {
    known.set(path, state);
    for (const watch of notifiesWatchers ? [...watches] : []) {
      const isBelow = watch.path.endsWith('/*') && path.startsWith(watch.path.slice(0, -1));
      if (isBelow || watch.path === path || watch.path.startsWith(`${path}/`)) watch.changed();
    }
  }

  return {
    ...emptyFileSystem,
    put(path, file = {}) {
      for (const folder of foldersAbove(path)) {
        const state = known.get(folder);
        if (!state || !('there' in state) || !state.there) known.set(folder, { there: { type: 'directory' } });
      }
      set(path, { there: { type: 'file', ...file } });
    },
    remove(path) {
      for (const below of [...known.keys()].filter(name => name.startsWith(`${path}/`))) known.delete(below);
      set(path, { there: undefined });
      return Promise.resolve();
    },
    fail: (path, message) => set(path, { error: message }),
    tellChanges: on => void (notifiesWatchers = on),
    text(path) {
      const state = known.get(path);
      return state && 'there' in state ? state.there?.text : undefined;
    },
    read: (path, limit = 1024 * 1024) => attempt(() => follow(path) && (follow(path)?.text ?? '').slice(0, limit)),
    type: path => attempt(() => follow(path) && (follow(path)?.type ?? 'file')),
    entry: path => attempt(() => toEntry(find(path))),
    list: path => attempt(() => (find(path) ? namesIn(path, known) : undefined)),
    space: path => attempt(() => spaces.get(path)),
    setSpace: (path, space) => void spaces.set(path, space),
    watch(path, changed, signal) {
      if (signal.aborted) return;
      const watch = { path, changed };
      watches.add(watch);
      signal.addEventListener('abort', () => watches.delete(watch), { once: true });
    },
    watchMounts(changed, signal) {
      this.watch(tableOfMounts, changed, signal);
    },
    get watches() {
      return watches.size;
    },
  };
}

function attempt<Value>(read: () => Value): Promise<Value> {
  return Promise.resolve().then(read);
}

function toEntry(file: VirtualFile | undefined): FileEntry | undefined {
  if (!file) return undefined;
  const {
    type = 'file',
    owner = 0,
    mode = type === 'directory' ? 0o755 : 0o644,
    target,
    modifiedAt = 0,
    changedAt = 0,
  } = file;
  return { type, owner, mode, target, modifiedAt, changedAt };
}

function namesIn(folder: string, known: ReadonlyMap<string, Known>): string[] {
  const prefix = folder === '/' ? '/' : `${folder}/`;
  return [...known]
    .filter(([path, state]) => path !== '/' && path.startsWith(prefix) && 'there' in state && state.there)
    .map(([path]) => path.slice(prefix.length))
    .filter(name => !name.includes('/'));
}

/** From the nearest up to the root. */
function foldersAbove(path: string): string[] {
  const parts = path.split('/').slice(1, -1);
  return [...parts.map((_, i) => `/${parts.slice(0, i + 1).join('/')}`).reverse(), '/'];
}

// A network that answers by script, on the virtual clock. A target that no script knows throws.

/** `silent`: packets vanish; only the caller's timeout ends the try. */
export type ScriptedConnection = 'open' | 'refused' | 'silent' | ConnectResult;

/** `silent`: the name server does not answer; `unknown`: the name does not resolve. */
export type ScriptedName = readonly string[] | 'silent' | 'unknown';

/** A string is the reason of a failure. */
export type LocalAnswer = Awaited<ReturnType<NetworkPort['getLocal']>>;

interface VirtualNetwork extends NetworkPort {
  /** `target` is `host:port` or the path of a unix socket. */
  set(target: string, connection: ScriptedConnection, takes?: Milliseconds): void;
  /** `target` is the path of a unix socket or `host:port`; a string is the reason of a failure. */
  setHttp(target: string, path: string, answer: LocalAnswer | (() => LocalAnswer)): void;
  /** `target` is `address:port`. Any other one is silent. */
  setUdp(target: string, answer: NetworkReasonCode): void;
  /** Sets whether this node can send a datagram from an address. By default it can. */
  setLocal(address: string, isThere: boolean): void;
  /** `url` as it is asked for; `silent` is as for connections. */
  setUrl(url: string, answer: HttpResponse | HttpFailure | 'silent'): void;
  /** `name` as it is asked for, whatever the type; `server` when a server is asked. */
  setName(name: string, answer: ScriptedName, server?: string): void;
  readonly connecting: number;
}

export function createVirtualNetwork(clock: Clock): VirtualNetwork {
  const targets = new Map<string, { readonly connection: ScriptedConnection; readonly takes: Milliseconds }>();
  const urls = new Map<string, HttpResponse | HttpFailure | 'silent'>();
  const names = new Map<string, ScriptedName>();
  const absent = new Set<string | undefined>();
  const udpPorts = new Map<string, NetworkReasonCode>();
  const pages = new Map<string, () => LocalAnswer>();
  let connecting = 0;

  async function take(duration: Milliseconds, signal: AbortSignal): Promise<void> {
    connecting += 1;
    try {
      if (duration > 0) await clock.sleep(duration, signal);
    } finally {
      connecting -= 1;
    }
  }

  async function connect(...[target, timeout, signal]: Parameters<NetworkPort['connect']>): Promise<ConnectResult> {
    signal.throwIfAborted();
    const name = 'path' in target ? target.path : `${target.host}:${target.port}`;
    const script = targets.get(name);
    if (!script) throw new Error(`virtual network: unexpected connection to ${name}`);
    const takes = script.connection === 'silent' ? Infinity : script.takes;
    await take(Math.min(takes, timeout), signal);
    return takes > timeout ? timedOut : answerOf(script.connection, name);
  }

  async function probeUdp(
    ...[{ address, port, from }, timeout, signal]: Parameters<NetworkPort['probeUdp']>
  ): Promise<NetworkFailure> {
    signal.throwIfAborted();
    const reasonCode = absent.has(from) ? 'no-local-address' : (udpPorts.get(`${address}:${port}`) ?? 'silent');
    if (reasonCode === 'silent') await take(timeout, signal);
    return { reason: reasonCode, reasonCode };
  }

  async function getLocal(...[target, path, , signal]: Parameters<NetworkPort['getLocal']>): Promise<LocalAnswer> {
    signal.throwIfAborted();
    const name = `${'socket' in target ? target.socket : `${target.host}:${target.tlsPort}`} ${path}`;
    const page = pages.get(name);
    if (page === undefined) throw new Error(`virtual network: unexpected GET ${name}`);
    return Promise.resolve(page());
  }

  async function get(
    ...[{ url }, timeout, signal]: Parameters<NetworkPort['get']>
  ): Promise<HttpResponse | HttpFailure> {
    signal.throwIfAborted();
    const answer = urls.get(url);
    if (answer === undefined) throw new Error(`virtual network: unexpected GET ${url}`);
    if (answer !== 'silent') return answer;
    await take(timeout, signal);
    return { reason: 'no answer', reasonCode: 'silent' };
  }

  async function resolve(
    ...[{ name, server }, timeout, signal]: Parameters<NetworkPort['resolve']>
  ): Promise<DnsResult> {
    signal.throwIfAborted();
    const answer = names.get(`${name} ${server ?? ''}`);
    if (answer === undefined) throw new Error(`virtual network: unexpected name ${name}`);
    if (answer === 'silent') await take(timeout, signal);
    if (typeof answer !== 'string') return { answers: answer };
    return answer === 'silent'
      ? { reason: 'the name server does not answer', reasonCode: 'name-server-silent' }
      : { reason: 'name does not resolve', reasonCode: 'unknown-name' };
  }

  return {
    connect,
    probeUdp,
    getLocal,
    get,
    resolve,
    setName: (name, answer, server = '') => names.set(`${name} ${server}`, answer),
    setLocal: (address, isThere) => (isThere ? absent.delete(address) : absent.add(address)),
    setUdp: (target, answer) => udpPorts.set(target, answer),
    setUrl: (url, answer) => urls.set(url, answer),
    set: (target, connection, takes = 0) => targets.set(target, { connection, takes }),
    setHttp: (target, path, answer) =>
      pages.set(`${target} ${path}`, typeof answer === 'function' ? answer : () => answer),
    get connecting() {
      return connecting;
    },
  };
}

const timedOut: ConnectResult = { open: false, reason: 'no answer', reasonCode: 'silent' };

function answerOf(connection: ScriptedConnection, name: string): ConnectResult {
  if (connection === 'open') return { open: true, address: name };
  if (connection === 'refused') return { open: false, reason: 'connection refused', reasonCode: 'refused' };
  return connection === 'silent' ? timedOut : connection;
}
