/** The interfaces that commands such as `muster up` and `muster down` use to print, lock and handle signals. */
import type { Sign } from '../gate/signs-of-life.ts';
import type { Stop } from '../engine/context.ts';
import type { timedOut } from '../lib/async.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { Message } from '../messages/catalogue.ts';
import type { Ports } from '../ports.ts';
import type { Style } from '../report/text/layout.ts';
import type { Observer } from '../status/observer.ts';

/**
 * What a command that changes this node needs from its process: output, locks, signals and systemd. The class `Call` in
 * src/cli implements it.
 */
export interface Operator extends Observer {
  readonly system: Observer['system'] & SystemControl;
  readonly console: OperatorConsole;
  /** True if this process is a run of muster.service. */
  readonly atBoot: boolean;
  /** The width, colour and character set for text on stderr. */
  readonly errStyle: Style;
  /** Prints a line of progress. */
  readonly say: (line: string) => void;
  /** Prints a message with its code on stderr. In the journal it gets the priority `err`. */
  error(...message: Message): void;
  /** Prints an error text that has no message code on stderr. In the journal it gets the priority `err`. */
  complain(text: string): void;
  /**
   * Runs `work` with access to the machine (files, clock, systemd and so on), and then closes the connection to
   * systemd.
   */
  withPorts<T>(work: (ports: Ports) => Promise<T>): Promise<T>;
  /**
   * Waits for `work`, and returns `timedOut` if it takes longer than `limit`. Ctrl-C and SIGTERM do not end this wait.
   */
  within<T>(limit: Milliseconds, work: Promise<T>): Promise<T | typeof timedOut>;
}

export interface OperatorConsole {
  /** Writes to stderr. All output except a command's result goes there. */
  readonly err: (text: string) => void;
  /** Asks a question that is answered with yes or no. It is missing if there is no terminal to ask on. */
  readonly confirm?: ((question: string) => Promise<boolean>) | undefined;
  readonly environment: Readonly<Record<string, string | undefined>>;
}

export interface SystemControl {
  lock(path: string, holder: string): Promise<Lock>;
  /** Writes one line on the machine's console. It never fails and never waits, even if the line is lost. */
  tellConsole(line: string): Promise<void>;
  /** Calls sd_notify(3), and never rejects. It exists only in a service that systemd listens to. */
  readonly notify: ((assignments: readonly string[]) => Promise<void>) | undefined;
  /**
   * Writes muster's status, such as `ended`, for muster-fallback.service, which starts the cluster if muster cannot.
   * `invocationId` is systemd's id of the muster.service run concerned, by default this process. Never waits or throws.
   */
  readonly giveSign: (sign: Sign, invocationId?: string) => void;
  /**
   * From now on, SIGINT and SIGTERM abort the command through `stop`. So does SIGHUP, unless `onHangup` is given to
   * handle it.
   */
  stopOnSignals(stop: Stop, onHangup?: () => void): void;
  /** Makes SIGTSTP (Ctrl-Z) do nothing but call `refused`. Returns the function that ends this. */
  refuseSuspend(refused: () => void): () => void;
}

export type Lock = { readonly acquired: true; release(): void } | { readonly acquired: false; readonly holder: string };
