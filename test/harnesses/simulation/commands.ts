/** Commands that answer by script, on the virtual clock. A command that no script knows throws, unless told otherwise. */
import type { Milliseconds } from '../../../src/lib/duration.ts';
import type { Clock, CommandResult, CommandRunner } from '../../../src/system/ports.ts';

export interface ScriptedAnswer extends Partial<CommandResult> {
  /** How long it runs; past the caller's timeout it is killed, as really. Infinity for one that hangs. */
  readonly takes?: Milliseconds;
}

interface VirtualStream {
  /** Tells a line to all who follow. */
  line(text: string): void;
  /** Ends the command for all who follow; a later follow starts it anew. */
  end(how: string): void;
  readonly followers: number;
  readonly starts: number;
}

export interface VirtualCommands extends CommandRunner {
  /** From now on `argv` answers this way (exit code 0 unless it says otherwise). */
  answer(argv: readonly string[], answer: ScriptedAnswer | (() => ScriptedAnswer)): void;
  /** Makes `argv` a command that can be followed. */
  stream(argv: readonly string[]): VirtualStream;
  /** All commands run or followed so far, as text. */
  readonly calls: readonly string[];
  /** How many are running now. */
  readonly running: number;
}

interface Stream extends VirtualStream {
  follow(line: (text: string) => void, signal: AbortSignal): Promise<string>;
}

/** As the real ones have it. */
const defaultMaxOutput = 1024 * 1024;

/** `otherwise` answers for commands that no script knows. */
export function createVirtualCommands(
  clock: Clock,
  otherwise?: (argv: readonly string[]) => ScriptedAnswer,
): VirtualCommands {
  const answers = new Map<string, () => ScriptedAnswer>();
  const streams = new Map<string, Stream>();
  const calls: string[] = [];
  let runs = 0;

  async function run(
    ...[argv, { timeout, signal, maxOutput = defaultMaxOutput }]: Parameters<CommandRunner['run']>
  ): Promise<CommandResult> {
    signal.throwIfAborted();
    const name = argv.join(' ');
    calls.push(name);
    const answer = answers.get(name)?.() ?? otherwise?.(argv);
    if (!answer) throw new Error(`virtual commands: unexpected \`${name}\``);
    const { takes = 0, ...result } = answer;
    runs += 1;
    try {
      if (takes > 0) await clock.sleep(Math.min(takes, timeout), signal);
    } finally {
      runs -= 1;
    }
    if (takes > timeout) return killed;
    const ended = { ...succeeded, ...result };
    return { ...ended, stdout: ended.stdout.slice(0, maxOutput), stderr: ended.stderr.slice(0, maxOutput) };
  }

  function follow(...[argv, line, signal]: Parameters<CommandRunner['follow']>): Promise<string> {
    const name = argv.join(' ');
    calls.push(name);
    const stream = streams.get(name);
    if (!stream) throw new Error(`virtual commands: unexpected \`${name}\` to follow`);
    return stream.follow(line, signal);
  }

  return {
    run,
    follow,
    answer: (argv, answer) => answers.set(argv.join(' '), typeof answer === 'function' ? answer : () => answer),
    stream(argv) {
      const stream = createStream();
      streams.set(argv.join(' '), stream);
      return stream;
    },
    calls,
    get running() {
      return runs + [...streams.values()].reduce((sum, { followers }) => sum + followers, 0);
    },
  };
}

export const succeeded: CommandResult = {
  exitCode: 0,
  signal: undefined,
  timedOut: false,
  spawnError: undefined,
  stdout: '',
  stderr: '',
};
const killed: CommandResult = { ...succeeded, exitCode: undefined, signal: 'SIGKILL', timedOut: true };

function createStream(): Stream {
  const followers = new Set<{ readonly line: (text: string) => void; readonly end: (how: string) => void }>();
  let starts = 0;
  return {
    follow(line, signal) {
      starts += 1;
      if (signal.aborted) return Promise.resolve('aborted');
      return new Promise(resolve => {
        const follower = { line, end };
        function end(how: string): void {
          followers.delete(follower);
          signal.removeEventListener('abort', onAbort);
          resolve(how);
        }
        const onAbort = (): void => end('aborted');
        followers.add(follower);
        signal.addEventListener('abort', onAbort, { once: true });
      });
    },
    line: text => [...followers].forEach(follower => follower.line(text)),
    end: how => [...followers].forEach(follower => follower.end(how)),
    get followers() {
      return followers.size;
    },
    get starts() {
      return starts;
    },
  };
}

// Network interfaces and routes as `ip` shows them, for kinds that ask it.

export interface VirtualLink {
  readonly up: boolean;
  readonly carrier: boolean;
  /** Default `UP` with a carrier, else `DOWN`. */
  readonly operationalState?: string;
  readonly alternativeNames?: readonly string[];
  readonly addresses?: readonly (
    | string
    | {
        readonly local: string;
        readonly prefixlen?: number;
        readonly dynamic?: true;
        readonly tentative?: true;
        readonly dadfailed?: true;
      }
  )[];
}

/** As `ip -json route show` has it. */
export interface VirtualRoute {
  readonly dst: string;
  readonly type?: string;
  readonly table?: string;
  readonly gateway?: string;
  readonly via?: { readonly family: string; readonly host: string };
  readonly dev?: string;
  readonly flags?: readonly string[];
  readonly nexthops?: readonly Pick<VirtualRoute, 'gateway' | 'dev' | 'flags'>[];
}

export interface VirtualLinks {
  /** Creates or changes one, and tells all who follow `ip monitor`. */
  set(name: string, link: VirtualLink): void;
  remove(name: string): void;
  /** All routes of a family. */
  setRoutes(family: 4 | 6, routes: readonly VirtualRoute[]): void;
  /** The `ip monitor` itself. */
  readonly monitor: VirtualStream;
}

export function createVirtualLinks(commands: VirtualCommands): VirtualLinks {
  const links = new Map<string, VirtualLink>();
  const routes = new Map<4 | 6, readonly VirtualRoute[]>();
  const monitor = commands.stream(['ip', 'monitor', 'label', 'link', 'address', 'route', 'nexthop']);
  commands.answer(['ip', '-json', 'address', 'show'], () => ({
    stdout: JSON.stringify([...links].map(([name, link]) => toJson(name, link))),
  }));
  for (const family of [4, 6] as const) {
    commands.answer(['ip', '-json', `-${family}`, 'route', 'show', 'table', 'all'], () => ({
      stdout: JSON.stringify((routes.get(family) ?? []).map(route => ({ flags: [], ...route }))),
    }));
  }
  return {
    set(name, link) {
      links.set(name, link);
      monitor.line(`[LINK]${name}: changed`);
    },
    remove(name) {
      links.delete(name);
      monitor.line(`[LINK]Deleted ${name}`);
    },
    setRoutes(family, all) {
      routes.set(family, all);
      monitor.line('[ROUTE]changed');
    },
    monitor,
  };
}

function toJson(name: string, link: VirtualLink): unknown {
  return {
    ifname: name,
    ...(link.alternativeNames ? { altnames: link.alternativeNames } : {}),
    flags: ['BROADCAST', 'MULTICAST', ...(link.up ? ['UP'] : []), ...(link.carrier ? ['LOWER_UP'] : ['NO-CARRIER'])],
    operstate: link.operationalState ?? (link.up && link.carrier ? 'UP' : 'DOWN'),
    addr_info: (link.addresses ?? []).map(address => (typeof address === 'string' ? { local: address } : address)),
  };
}
