/** Prints what `muster install` and `muster uninstall` would change, or have changed. */
import { foldLine } from '../report/text/steps.ts';
import { asDone, summariseChanges, type Change } from '../setup/changes.ts';
import type { InstallContext } from '../setup/steps.ts';
import type { Console } from './context.ts';
import type { CommonOptions } from './verbs.ts';

export function inPastTense(print: (line: string) => void): InstallContext['printProgress'] {
  return (line, change) => print(change ? asDone(change) : line);
}

/**
 * Collects the steps of `muster install` or `muster uninstall`. With `--dry-run` or `--verbose` it prints each step at
 * once, and otherwise a summary at the end.
 */
export class ChangeLog {
  /** Every step and note so far, for the output of `--format json`. */
  readonly lines: string[] = [];
  readonly #console: Console;
  readonly #options: CommonOptions;
  readonly #isDryRun: boolean;
  readonly #changes: Change[] = [];
  readonly #notes: string[] = [];

  constructor(console: Console, options: CommonOptions, isDryRun: boolean) {
    this.#console = console;
    this.#options = options;
    this.#isDryRun = isDryRun;
  }

  readonly printProgress: InstallContext['printProgress'] = (line, change) => {
    this.lines.push(line);
    if (this.#isDryRun) this.#print(change ? `would ${line}` : line);
    else if (this.#options.verbose) this.#print(change ? asDone(change) : line);
    else if (change) this.#changes.push(change);
    else this.#notes.push(line);
  };

  end(): void {
    for (const line of [...summariseChanges(this.#changes), ...this.#notes]) this.#print(line);
  }

  #print(line: string): void {
    if (this.#options.format !== 'text' || this.#options.quiet) return;
    const console = this.#console;
    const lines = console.outIsTerminal ? foldLine(line, console.columns()) : [line];
    console.out(`${lines.join('\n')}\n`);
  }
}
