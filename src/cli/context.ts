/** What the verbs work with: the console, the machine, and one call of a verb on them. */
import type { Sign } from '../boot/signs-of-life.ts';
import { exitCodeOf } from '../engine/ending.ts';
import type { Identity } from '../engine/event.ts';
import { Stop, Stopped } from '../engine/context.ts';
import { withSteps } from '../lib/advice.ts';
import { untilAborted, within, type timedOut } from '../lib/async.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { printableLines } from '../lib/terminal-text.ts';
import { labelled, UserError, type Message } from '../messages/catalogue.ts';
import type { Ports, Program } from '../ports.ts';
import type { History } from '../report/history.ts';
import { foldLine } from '../report/text/steps.ts';
import type { Patience, Systemd } from '../systemd/systemd.ts';

/** run-process.ts makes the real one, tests a virtual one. */
export interface CliContext {
  readonly console: Console;
  readonly system: System;
}

export interface Console {
  /** Results, and nothing else, go to stdout. */
  readonly out: (text: string) => void;
  /** Everything else goes to stderr. */
  readonly err: (text: string) => void;
  /** False after the reader of stdout has gone. */
  readonly outIsOpen: () => boolean;
  readonly outIsTerminal: boolean;
  readonly errIsTerminal: boolean;
  /** stderr is the journal: lines carry priorities, and no report is printed. */
  readonly errIsJournal: boolean;
  /** Asks a question that is answered with yes or no; undefined where there is no terminal to ask on. */
  readonly confirm?: ((question: string) => Promise<boolean>) | undefined;
  columns(): number;
  rows(): number;
  readonly environment: Readonly<Record<string, string | undefined>>;
}

export interface System {
  readonly host: Omit<Ports, 'systemd'>;
  /** Returns at once, and each question waits for the connection. Rejects with SystemdError if the bus is unknown. */
  connect(bus: 'system' | 'user', patience: Patience): Promise<Systemd>;
  identity(): Identity;
  readonly userId: number;
  /** Makes a path of the command line absolute. */
  absolute(path: string): string;
  /** The live run and the lock are in `runtime` (/run/muster), the history is in `boots` (/var/lib/muster/boots). */
  folders(bus: 'system' | 'user'): { readonly runtime: string; readonly boots: string };
  lock(path: string, holder: string): Promise<Lock>;
  /** One line on the machine's console. Whatever becomes of it, it never fails and never waits. */
  tellConsole(line: string): Promise<void>;
  /** sd_notify(3), when this is a service that systemd listens to. Never rejects. */
  readonly notify: ((assignments: readonly string[]) => Promise<void>) | undefined;
  /** Tells the fallback about a start of muster.service, by default the one of this process. Never waits or throws. */
  readonly giveSign: (sign: Sign, invocationId?: string) => void;
  program(): Program;
  /** From now on SIGINT and SIGTERM go to `stop`. So does SIGHUP, a lost terminal, unless there is an `onHangup`. */
  stopOnSignals(stop: Stop, onHangup?: () => void): void;
  /** SIGTSTP (Ctrl-Z) does nothing but call `refused`, until the function that is returned is called. */
  refuseSuspend(refused: () => void): () => void;
}

export type Lock = { readonly acquired: true; release(): void } | { readonly acquired: false; readonly holder: string };

/** Options that every verb takes. */
export interface CommonOptions {
  readonly config?: string;
  readonly user?: boolean;
  /** One of the verb's formats. */
  readonly format: string;
  readonly quiet?: boolean;
  readonly verbose?: boolean;
  readonly plain?: boolean;
  readonly color?: 'auto' | 'always' | 'never';
}

/** The same machine with a changed console. The machine is only touched on use. */
export function withConsole(context: CliContext, changes: Partial<Console>): CliContext {
  return {
    console: { ...context.console, ...changes },
    get system() {
      return context.system;
    },
  };
}

/** A terminal would break a long line inside a word. Elsewhere a message stays one line, for grep. */
export function fitted(text: string, console: Console): string[] {
  const lines = printableLines(text).split('\n');
  if (!console.errIsTerminal) return lines;
  const isQuotedSource = (line: string) => /^ *\d* \| /.test(line);
  return lines.flatMap(line => (isQuotedSource(line) ? line : foldLine(line, console.columns())));
}

/** Prints what went wrong, to the journal as errors. */
export function complain({ console }: CliContext, text: string): void {
  const lines = fitted(text, console);
  const told = console.errIsJournal ? lines.filter(line => line !== '').map(line => `<3>${line}`) : lines;
  console.err(`${told.join('\n')}\n`);
}

export function misplaced(options: string, what: string): UserError {
  return new UserError('option-misplaced', { what, options });
}

export function wrongValue(option: string, what: string, given: string): UserError {
  return new UserError('option-value', { option, what, given });
}

/** How long to wait for the bus. A run survives a restart of the bus, but a command by hand should fail soon. */
const patienceOfRuns: Milliseconds = 25_000;
const patienceOfLooks: Milliseconds = 5_000;

export type CallStyle = Call['style'];
/** Returns a text, or a document to print as JSON. */
type Renderer<Result> = (result: Result, style: CallStyle) => string | object;

/** One call of a verb: its options, and what they mean for its output and for its access to the machine. */
export class Call<Options = object> implements CliContext {
  readonly console: Console;
  readonly system: System;
  readonly host: System['host'];
  readonly options: CommonOptions & Options;
  readonly bus: 'system' | 'user';
  /** Root, or a user with their own systemd manager. Others can change nothing, and see less. */
  readonly isPrivileged: boolean;
  /** The call uses the file that a boot reads. */
  readonly usesBootFile: boolean;

  constructor({ console, system }: CliContext, options: CommonOptions & Options) {
    this.console = console;
    this.system = system;
    this.host = system.host;
    this.options = options;
    this.bus = options.user ? 'user' : 'system';
    this.isPrivileged = system.userId === 0 || this.bus === 'user';
    this.usesBootFile = options.config === undefined && !options.user;
  }

  get atBoot(): boolean {
    return this.system.identity().trigger === 'boot';
  }

  /** The folder of the live run and the lock. */
  get runtime(): string {
    return this.system.folders(this.bus).runtime;
  }

  get history(): History {
    return { files: this.host.files, folder: this.system.folders(this.bus).boots, notice: this.notice };
  }

  /** The absolute path of `--config`. */
  get givenFile(): string | undefined {
    return this.options.config === undefined ? undefined : this.system.absolute(this.options.config);
  }

  /** For what is drawn on stdout. */
  get style() {
    return this.styleOn(this.console.outIsTerminal);
  }

  styleOn(isTerminal: boolean) {
    const { color, verbose = false } = this.options;
    const { NO_COLOR, TERM, LC_ALL, LC_CTYPE, LANG } = this.console.environment;
    return {
      columns: isTerminal ? this.console.columns() : 80,
      rows: isTerminal ? this.console.rows() : undefined,
      colour: color === 'always' || (color !== 'never' && !NO_COLOR && isTerminal && TERM !== 'dumb'),
      utf8: /utf-?8/i.test(LC_ALL || LC_CTYPE || LANG || ''),
      all: verbose,
    };
  }

  /** Whether lines may be drawn over. A dumb terminal cannot do it, and a screen reader would read each one out. */
  canRedraw(isTerminal: boolean): boolean {
    return isTerminal && !this.options.plain && (this.console.environment['TERM'] || 'dumb') !== 'dumb';
  }

  /** Prints the result in the chosen format. Without a renderer, JSON is the result itself and text is left out. */
  print<Result extends object>(result: Result, renderers: Readonly<Record<string, Renderer<Result>>> = {}): void {
    const { format, quiet } = this.options;
    if (format === 'text' && (quiet || !renderers[format])) return;
    const shown = renderers[format]?.(result, this.style) ?? result;
    this.console.out(typeof shown === 'string' ? shown : `${JSON.stringify(withSteps(shown), null, 2)}\n`);
  }

  /** Prints a line of progress. */
  readonly say = (line: string): void => {
    if (!this.options.quiet) this.#printLines(line);
  };

  /** Prints a message under its code, to the journal as a warning. */
  readonly notice = (...said: Message): void =>
    this.#printLines((this.console.errIsJournal ? '<4>' : 'muster: ') + labelled(...said));

  #printLines(text: string): void {
    this.console.err(`${fitted(text, this.console).join('\n')}\n`);
  }

  /** Prints a message under its code, to the journal as an error. */
  error(...said: Message): void {
    complain(this, `muster: ${labelled(...said)}`);
  }

  /**
   * Runs `work` with all ports, and then closes the connection to systemd. It connects while the file is `read`. If
   * the reading fails, only that error is thrown.
   */
  withPorts<T>(work: (ports: Ports) => Promise<T>, read?: Promise<unknown>): Promise<T> {
    return this.connected({ first: this.atBoot ? patienceOfRuns : patienceOfLooks, later: patienceOfRuns }, work, read);
  }

  /** The same, for verbs that only look. */
  withPortsToLook<T>(work: (ports: Ports) => Promise<T>, read?: Promise<unknown>): Promise<T> {
    return this.connected({ first: patienceOfLooks, later: patienceOfLooks }, work, read);
  }

  private async connected<T>(patience: Patience, work: (ports: Ports) => Promise<T>, read?: Promise<unknown>) {
    const connecting = this.system.connect(this.bus, patience);
    // Its error is thrown below, and only if nothing is wrong with the file.
    const toClose = connecting.catch(() => undefined);
    try {
      await read;
      return await work({ ...this.host, systemd: await connecting });
    } finally {
      (await toClose)?.close();
    }
  }

  /** Throws SystemdError soon if systemd does not answer. A boot is more patient, by the run's own time limit. */
  async expectSystemd({ systemd }: Ports): Promise<void> {
    if (!this.atBoot) await systemd.version();
  }

  /** Looks until a signal ends it. The programs that it runs have their own process groups and would outlive muster. */
  async interruptible(look: (signal: AbortSignal) => Promise<number>): Promise<number> {
    const stop = new Stop();
    this.system.stopOnSignals(stop);
    try {
      return await untilAborted(look(stop.signal), stop.signal);
    } catch (error) {
      if (error instanceof Stopped) return exitCodeOf('interrupted', error.cause);
      throw error;
    }
  }

  /** A time limit that no signal cuts short. */
  within<T>(limit: Milliseconds, work: Promise<T>): Promise<T | typeof timedOut> {
    return within(work, limit, this.host.clock, new AbortController().signal);
  }
}
