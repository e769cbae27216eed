/** Prints what `muster install` and `muster uninstall` would change, or have changed. */
import { wrapMessageLine } from '../../report/text/remedy-steps.ts';
import type { ProcessConsole } from '../shared/process.ts';
import type { CommonCliOptions } from '../verbs.ts';
import { describeFinishedChange, summariseChanges, type InstallChange } from './steps/changes.ts';
import type { InstallContext } from './steps/steps.ts';

export function createPastTenseChangePrinter(print: (line: string) => void): InstallContext['printProgress'] {
  return (line, change) => print(change ? describeFinishedChange(change) : line);
}

/**
 * Collects the steps of `muster install` or `muster uninstall`. With `--dry-run` or `--verbose` it prints each step at
 * once, and otherwise a summary at the end.
 */
export class InstallChangePrinter {
  /** Every step and note so far, for the output of `--format json`. */
  readonly lines: string[] = [];
  readonly #console: ProcessConsole;
  readonly #options: CommonCliOptions;
  readonly #isDryRun: boolean;
  readonly #changes: InstallChange[] = [];
  readonly #notes: string[] = [];

  constructor(console: ProcessConsole, options: CommonCliOptions, isDryRun: boolean) {
    this.#console = console;
    this.#options = options;
    this.#isDryRun = isDryRun;
  }

  readonly printProgress: InstallContext['printProgress'] = (line, change) => {
    this.lines.push(line);
    if (this.#isDryRun) this.#print(change ? `would ${line}` : line);
    else if (this.#options.verbose) this.#print(change ? describeFinishedChange(change) : line);
    else if (change) this.#changes.push(change);
    else this.#notes.push(line);
  };

  end(): void {
    for (const line of [...summariseChanges(this.#changes), ...this.#notes]) this.#print(line);
  }

  #print(line: string): void {
    if (this.#options.format !== 'text' || this.#options.quiet) return;
    const console = this.#console;
    const lines = console.outIsTerminal ? wrapMessageLine(line, console.columns()) : [line];
    console.out(`${lines.join('\n')}\n`);
  }
}
