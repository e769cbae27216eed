/** Gives each verb its options, and its access to the console and the machine. */
import { untilAborted, withTimeout, type timedOut } from '../../lib/async.ts';
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { formatCodeAndMessage, type MessageCodeAndValues } from '../../lib/messages/catalogue.ts';
import { addRemedyStepsToJson } from '../../lib/messages/remedy-steps.ts';
import type { RunHistoryStore } from '../../report/history/store.ts';
import { RunStopController, RunStoppedError } from '../../start/context/stop-controller.ts';
import { getExitCodeForOutcome } from '../../start/run/ending.ts';
import type { Ports } from '../../system/ports.ts';
import type { BusCallTimeouts } from '../../system/systemd/systemd.ts';
import type { CommonCliOptions } from '../verbs.ts';
import { overrideConsole, type CliContext, type HostSystemAccess, type ProcessConsole } from './process.ts';
import type { ReadOnlyCommandContext } from './read-only-context.ts';
import { printErrorText, wrapStderrLines } from './stderr.ts';

/**
 * How long muster waits for systemd to answer over D-Bus during a run. It is long enough to outlast a restart of the
 * bus.
 */
const runBusTimeoutMs: Milliseconds = 25_000;

const manualBusTimeoutMs: Milliseconds = 5_000;

export type TerminalTextStyle = CommandContext['style'];

/** Formats the result of a command for one `--format`. It returns a text, or an object to print as JSON. */
type Renderer<Result> = (result: Result, style: TerminalTextStyle) => string | object;

/**
 * The context of one command, such as `muster status`. It holds the parsed options, prints output as they request,
 * and connects to systemd. A function below a verb takes only the members that it needs.
 */
export class CommandContext<Options = object> implements CliContext, ReadOnlyCommandContext {
  readonly console: ProcessConsole;
  readonly system: HostSystemAccess;
  readonly host: HostSystemAccess['host'];
  readonly options: CommonCliOptions & Options;
  readonly bus: 'system' | 'user';
  readonly isPrivileged: boolean;
  readonly usesBootFile: boolean;

  constructor({ console, system }: CliContext, options: CommonCliOptions & Options) {
    this.console = console;
    this.system = system;
    this.host = system.host;
    this.options = options;
    this.bus = options.user ? 'user' : 'system';
    this.isPrivileged = system.userId === 0 || this.bus === 'user';
    this.usesBootFile = options.config === undefined && !options.user;
  }

  /** Returns a copy that passes its text for stderr to `write`. */
  withStderr(write: ProcessConsole['err']): CommandContext<Options> {
    return new CommandContext<Options>(overrideConsole(this, { err: write }), this.options);
  }

  /** True if this process is muster.service. */
  get atBoot(): boolean {
    return this.system.identity().trigger === 'boot';
  }

  get runtime(): string {
    return this.system.folders(this.bus).runtime;
  }

  get history(): RunHistoryStore {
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
    this.console.out(typeof shown === 'string' ? shown : `${JSON.stringify(addRemedyStepsToJson(shown), null, 2)}\n`);
  }

  /** Prints a line of progress on stderr. */
  readonly printProgress = (line: string): void => {
    if (!this.options.quiet) this.#printLines(line);
  };

  readonly notice = (...message: MessageCodeAndValues): void =>
    this.#printLines((this.console.errIsJournal ? '<4>' : 'muster: ') + formatCodeAndMessage(...message));

  #printLines(text: string): void {
    this.console.err(`${wrapStderrLines(text, this.console).join('\n')}\n`);
  }

  /** Prints a message with its code on stderr. In the journal it gets the priority `err`. */
  error(...message: MessageCodeAndValues): void {
    printErrorText(this.console, `muster: ${formatCodeAndMessage(...message)}`);
  }

  /** Works like `error`, for a text without a code. */
  printError(text: string): void {
    printErrorText(this.console, text);
  }

  /**
   * Runs `work` with access to the machine (files, clock, systemd and so on), and then disconnects from systemd.
   * `loading` is the pending read of muster.yaml. If both that read and the connection fail, the user sees the error
   * about muster.yaml.
   */
  withPorts<T>(work: (ports: Ports) => Promise<T>, loading?: Promise<unknown>): Promise<T> {
    return this.#withConnection(
      { first: this.atBoot ? runBusTimeoutMs : manualBusTimeoutMs, later: runBusTimeoutMs },
      work,
      loading,
    );
  }

  /**
   * Works like `withPorts`, but waits only 5 seconds for systemd to answer. This suits commands that change nothing.
   */
  withReadOnlyPorts<T>(work: (ports: Ports) => Promise<T>, loading?: Promise<unknown>): Promise<T> {
    return this.#withConnection({ first: manualBusTimeoutMs, later: manualBusTimeoutMs }, work, loading);
  }

  async #withConnection<T>(
    busTimeouts: BusCallTimeouts,
    work: (ports: Ports) => Promise<T>,
    loading?: Promise<unknown>,
  ) {
    const connecting = this.system.connect(this.bus, busTimeouts);
    // This promise serves only to close the connection to systemd, so it ignores a failure to connect. `await
    // connecting` throws that error later, but only if muster.yaml is valid.
    const toClose = connecting.catch(logError);

    try {
      await loading;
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
    const stop = new RunStopController();
    this.system.stopOnSignals(stop);

    try {
      return await untilAborted(work(stop.signal), stop.signal);
    } catch (error) {
      if (error instanceof RunStoppedError) return getExitCodeForOutcome('interrupted', error.cause);
      throw error;
    }
  }

  /** Returns `timedOut` if `work` takes longer than `limit`. Ctrl-C and SIGTERM do not end this wait. */
  within<T>(limit: Milliseconds, work: Promise<T>): Promise<T | typeof timedOut> {
    return withTimeout(work, limit, this.host.clock, new AbortController().signal);
  }
}
