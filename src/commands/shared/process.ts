/** The interfaces through which a command reaches its console and the machine. */
import type { ChildCheckRunner } from '../../advice/checks/startup-checks.ts';
import type { RunStopController } from '../../start/context/stop-controller.ts';
import type { RunIdentity } from '../../start/events/run-event.ts';
import type { HeartbeatStatus } from '../../system/heartbeat-file.ts';
import type { Ports, RunningProgramFiles } from '../../system/ports.ts';
import type { BusCallTimeouts, Systemd } from '../../system/systemd/systemd.ts';

/**
 * A command's access to the outside: `console` for its input and output, and `system` for the machine. Tests replace
 * both with simulated ones.
 */
export interface CliContext {
  readonly console: ProcessConsole;
  readonly system: HostSystemAccess;
}

export interface ProcessConsole {
  /** Writes to stderr. All output except a command's result goes there. */
  readonly err: (text: string) => void;
  /** Asks a question that is answered with yes or no. It is missing if there is no terminal to ask on. */
  readonly confirm?: ((question: string) => Promise<boolean>) | undefined;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Writes to stdout, which is only for the result of a command. Progress and errors go to stderr. */
  readonly out: (text: string) => void;
  /** Returns false after the reader of stdout has gone. */
  readonly outIsOpen: () => boolean;
  readonly outIsTerminal: boolean;
  readonly errIsTerminal: boolean;
  /**
   * True if stderr goes to the journal. muster then prefixes lines with a syslog priority, and omits the text report
   * after a run.
   */
  readonly errIsJournal: boolean;
  columns(): number;
  rows(): number;
}

export interface HostSystemAccess {
  readonly host: Omit<Ports, 'systemd'>;
  /**
   * Connects to systemd over D-Bus in the background; each request then waits for the connection. Rejects with
   * SystemdError if muster cannot find out the address of the bus.
   */
  connect(bus: 'system' | 'user', timeouts: BusCallTimeouts): Promise<Systemd>;
  identity(): RunIdentity;
  readonly userId: number;
  /** Makes a path of the command line absolute. */
  absolute(path: string): string;
  /**
   * Returns muster's folders. `runtime` (/run/muster) holds the lock and the state of the current run, and `boots`
   * (/var/lib/muster/boots) holds the saved reports.
   */
  folders(bus: 'system' | 'user'): { readonly runtime: string; readonly boots: string };
  program(): RunningProgramFiles;
  readonly runChecksInChild: ChildCheckRunner;
  lock(path: string, holder: string): Promise<LockResult>;
  /** Writes one line on the machine's console. It never fails and never waits, even if the line is lost. */
  writeToSystemConsole(line: string): Promise<void>;
  /** Calls sd_notify(3), and never rejects. It exists only in a service that systemd listens to. */
  readonly notify: ((assignments: readonly string[]) => Promise<void>) | undefined;
  /**
   * Writes muster's status, such as `ended`, for muster-fallback.service, which starts the cluster if muster cannot.
   * `invocationId` is systemd's id of the muster.service run concerned, by default this process. Never waits or throws.
   */
  readonly writeHeartbeat: (sign: HeartbeatStatus, invocationId?: string) => void;
  /**
   * From now on, SIGINT and SIGTERM abort the command through `stop`. So does SIGHUP, unless `onHangup` is given to
   * handle it.
   */
  stopOnSignals(stop: RunStopController, onHangup?: () => void): void;
  /** Sends SIGKILL. Never throws. */
  kill(pid: number): void;
  /** Asks the holder of the lock for a heartbeat. Never throws. */
  requestHeartbeat(pid: number): void;
  /** Returns the function that removes the handler. */
  onHeartbeatRequest(handler: () => void): () => void;
  /** Makes SIGTSTP (Ctrl-Z) do nothing but call `refused`. Returns the function that ends this. */
  refuseSuspend(refused: () => void): () => void;
  /** Calls `handler` at each SIGCONT, which `fg` and `bg` send. Returns the function that removes the handler. */
  readonly onResume: (handler: () => void) => () => void;
}

export type LockResult =
  | { readonly acquired: true; update(holder: string): void; release(): void }
  | { readonly acquired: false; readonly holder: string };

/**
 * Returns a copy of a command's context with some console functions replaced, for example to intercept stderr. The copy
 * reads `system` from the original only when it is used.
 */
export function overrideConsole(context: CliContext, changes: Partial<ProcessConsole>): CliContext {
  return {
    console: { ...context.console, ...changes },
    get system() {
      return context.system;
    },
  };
}
