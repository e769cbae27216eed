/** Gives each verb (subcommand) its options and its access to the console and the machine. */
import type { RunInChild } from '../checks/start-checks.ts';
import type { Operator, OperatorConsole, SystemControl } from '../control/operator.ts';
import { Stop, Stopped } from '../engine/context.ts';
import { exitCodeOf } from '../engine/ending.ts';
import type { Identity } from '../engine/event.ts';
import { withSteps } from '../lib/advice.ts';
import { untilAborted, within, type timedOut } from '../lib/async.ts';
import { logError } from '../lib/debug-log.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { printableLines } from '../lib/terminal-text.ts';
import { labelled, UserError, type Message } from '../messages/catalogue.ts';
import type { Ports, Program } from '../ports.ts';
import type { History } from '../report/history.ts';
import { foldLine } from '../report/text/steps.ts';
import type { Patience, Systemd } from '../systemd/systemd.ts';

/**
 * A command's access to the outside: `console` for its input and output, and `system` for the machine. Tests replace
 * both with simulated ones.
 */
export interface CliContext {
  readonly console: Console;
  readonly system: System;
}

export interface Console extends OperatorConsole {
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

export interface System extends SystemControl {
  readonly host: Omit<Ports, 'systemd'>;
  /**
   * Connects to systemd over D-Bus in the background; each request then waits for the connection. Rejects with
   * SystemdError if muster cannot find out the address of the bus.
   */
  connect(bus: 'system' | 'user', patience: Patience): Promise<Systemd>;
  identity(): Identity;
  readonly userId: number;
  /** Makes a path of the command line absolute. */
  absolute(path: string): string;
  /**
   * Returns muster's folders. `runtime` (/run/muster) holds the lock and the state of the current run, and `boots`
   * (/var/lib/muster/boots) holds the saved reports.
   */
  folders(bus: 'system' | 'user'): { readonly runtime: string; readonly boots: string };
  program(): Program;
  readonly runChecksInChild: RunInChild;
}

/** Options that every verb takes. */
export interface CommonOptions {
  readonly config?: string;
  readonly user?: boolean;
  /** The output format, which is one of those that the verb offers. */
  readonly format: string;
  readonly quiet?: boolean;
  readonly verbose?: boolean;
  readonly plain?: boolean;
  readonly color?: 'auto' | 'always' | 'never';
}

/**
 * Returns a copy of a command's context with some console functions replaced, for example to intercept stderr. The copy
 * reads `system` from the original only when it is used.
 */
export function withConsole(context: CliContext, changes: Partial<Console>): CliContext {
  return {
    console: { ...context.console, ...changes },
    get system() {
      return context.system;
    },
  };
}

/**
 * Splits a message for stderr into lines. On a terminal it wraps them at blanks, because the terminal would break
 * inside a word. In a pipe or file they stay whole, for grep.
 */
export function fitted(text: string, console: Console): string[] {
  const lines = printableLines(text).split('\n');
  if (!console.errIsTerminal) return lines;
  const isQuotedSource = (line: string) => /^ *\d* \| /.test(line);
  return lines.flatMap(line => (isQuotedSource(line) ? line : foldLine(line, console.columns())));
}

/** Prints an error text on stderr. If stderr goes to the journal, each line gets the priority `err`. */
export function complain({ console }: CliContext, text: string): void {
  const lines = fitted(text, console);
  const shown = console.errIsJournal ? lines.filter(line => line !== '').map(line => `<3>${line}`) : lines;
  console.err(`${shown.join('\n')}\n`);
}

/** Makes the error for options that do not fit the rest of the command. `what` gives the reason. */
export function misplaced(options: string, what: string): UserError {
  return new UserError('option-misplaced', { what, options });
}

/** Makes the error for a wrong value of an option. `what` says which values the option takes. */
export function wrongValue(option: string, what: string, given: string): UserError {
  return new UserError('option-value', { option, what, given });
}

/**
 * How long muster waits for systemd to answer over D-Bus during a run. It is long enough to outlast a restart of the
 * bus.
 */
const patienceOfRuns: Milliseconds = 25_000;
const patienceByHand: Milliseconds = 5_000;

export type CallStyle = Call['style'];
/** Formats the result of a command for one `--format`. It returns a text, or an object to print as JSON. */
type Renderer<Result> = (result: Result, style: CallStyle) => string | object;

/**
 * One invocation of a subcommand, such as `muster status`. It holds the parsed options, prints output as they request,
 * and connects to systemd.
 */
export class Call<Options = object> implements CliContext, Operator {
  readonly console: Console;
  readonly system: System;
  readonly host: System['host'];
  readonly options: CommonOptions & Options;
  readonly bus: 'system' | 'user';
  readonly isPrivileged: boolean;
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

  get runtime(): string {
    return this.system.folders(this.bus).runtime;
  }

  get history(): History {
    return { files: this.host.files, folder: this.system.folders(this.bus).boots, notice: this.notice };
  }

  get givenFile(): string | undefined {
    return this.options.config === undefined ? undefined : this.system.absolute(this.options.config);
  }

  /** The width, colour and character set for text on stdout. */
  get style() {
    return this.styleOn(this.console.outIsTerminal);
  }

  get errStyle() {
    return this.styleOn(this.console.errIsTerminal);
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

  /** True if lines may be drawn over. A dumb terminal cannot do that, and a screen reader would read each one out. */
  canRedraw(isTerminal: boolean): boolean {
    return isTerminal && !this.options.plain && (this.console.environment['TERM'] || 'dumb') !== 'dumb';
  }

  /**
   * Prints a command's result with the renderer for the chosen `--format`. If there is none, `json` prints the result
   * object itself and `text` prints nothing.
   */
  print<Result extends object>(result: Result, renderers: Readonly<Record<string, Renderer<Result>>> = {}): void {
    const { format, quiet } = this.options;
    if (format === 'text' && (quiet || !renderers[format])) return;
    const shown = renderers[format]?.(result, this.style) ?? result;
    this.console.out(typeof shown === 'string' ? shown : `${JSON.stringify(withSteps(shown), null, 2)}\n`);
  }

  readonly say = (line: string): void => {
    if (!this.options.quiet) this.#printLines(line);
  };

  readonly notice = (...message: Message): void =>
    this.#printLines((this.console.errIsJournal ? '<4>' : 'muster: ') + labelled(...message));

  #printLines(text: string): void {
    this.console.err(`${fitted(text, this.console).join('\n')}\n`);
  }

  error(...message: Message): void {
    complain(this, `muster: ${labelled(...message)}`);
  }

  complain(text: string): void {
    complain(this, text);
  }

  /**
   * Runs `work` with access to the machine (files, clock, systemd and so on), and then disconnects from systemd. `read`
   * is the pending read of muster.yaml. If both that read and the connection fail, the user sees the error about
   * muster.yaml.
   */
  withPorts<T>(work: (ports: Ports) => Promise<T>, read?: Promise<unknown>): Promise<T> {
    return this.connected({ first: this.atBoot ? patienceOfRuns : patienceByHand, later: patienceOfRuns }, work, read);
  }

  /**
   * Works like `withPorts`, but waits only 5 seconds for systemd to answer. This suits commands that change nothing.
   */
  withPortsToLook<T>(work: (ports: Ports) => Promise<T>, read?: Promise<unknown>): Promise<T> {
    return this.connected({ first: patienceByHand, later: patienceByHand }, work, read);
  }

  private async connected<T>(patience: Patience, work: (ports: Ports) => Promise<T>, read?: Promise<unknown>) {
    const connecting = this.system.connect(this.bus, patience);
    // This promise serves only to close the connection to systemd, so it ignores a failure to connect. `await
    // connecting` throws that error later, but only if muster.yaml is valid.
    const toClose = connecting.catch(logError);

    try {
      await read;
      return await work({ ...this.host, systemd: await connecting });
    } finally {
      (await toClose)?.close();
    }
  }

  /**
   * Makes a typed command fail early with SystemdError if systemd does not answer. At boot it does nothing, because the
   * run waits longer for systemd.
   */
  async expectSystemd({ systemd }: Ports): Promise<void> {
    if (!this.atBoot) await systemd.version();
  }

  /**
   * Runs `work` until it ends or a signal aborts it. muster must handle the signal, because the programs that it runs
   * have their own process groups and would outlive it.
   */
  async interruptible(work: (signal: AbortSignal) => Promise<number>): Promise<number> {
    const stop = new Stop();
    this.system.stopOnSignals(stop);

    try {
      return await untilAborted(work(stop.signal), stop.signal);
    } catch (error) {
      if (error instanceof Stopped) return exitCodeOf('interrupted', error.cause);
      throw error;
    }
  }

  within<T>(limit: Milliseconds, work: Promise<T>): Promise<T | typeof timedOut> {
    return within(work, limit, this.host.clock, new AbortController().signal);
  }
}
