import { Writable } from 'node:stream';
import { createVitest, type Reporter, type TestModule, type Vitest } from 'vitest/node';

/** A fault may well make a loop endless: that is noticed, too. */
const mostMilliseconds = 120_000;

export interface Result {
  /** The first test that failed, or that they did not end; undefined: none did. */
  readonly noticed: string | undefined;
  readonly milliseconds: number;
}

type ResultListener = (file: string, result: Result) => void;

/** Runs files of tests one after the other, all in one process, which loads each file of the source once. */
export class OneProcess {
  readonly #vitest: Vitest;
  readonly #progress: Progress;

  private constructor(vitest: Vitest, progress: Progress) {
    this.#vitest = vitest;
    this.#progress = progress;
  }

  static async open(root: string): Promise<OneProcess> {
    const nowhere = () => new Writable({ write: (_chunk, _encoding, done) => done() });
    const progress = new Progress();
    const oneAtATime = { isolate: false, fileParallelism: false };
    const options = { root, watch: false, reporters: [progress], ...oneAtATime };
    const vitest = await createVitest(options, {}, { stdout: nowhere(), stderr: nowhere() });
    progress.hangs = () => {
      // The second time it kills what does not listen.
      for (let time = 1; time <= 2; time++) void vitest.cancelCurrentRun('test-failure');
    };
    return new OneProcess(vitest, progress);
  }

  /** It has been written anew. */
  forget(path: string): void {
    this.#vitest.invalidateFile(path);
  }

  /** By file. `onResult` is called for each as it ends. */
  async run(files: readonly string[], onResult?: ResultListener): Promise<ReadonlyMap<string, Result>> {
    const results = new Map<string, Result>();
    this.#progress.onResult = (file, result) => {
      results.set(file, result);
      onResult?.(file, result);
    };
    this.#vitest.clearSpecificationsCache();
    for (let left = files; left.length > 0;) {
      await this.#vitest.runTestSpecifications(await this.#vitest.globTestSpecifications([...left]));
      // One that was killed took the process along: the others are still to be run.
      this.#progress.end('(the tests did not end)');
      const rest = left.filter(file => !results.has(file));
      if (rest.length === left.length) throw new Error(`no tests are run of ${rest.join(', ')}`);
      left = rest;
    }
    return results;
  }

  /** Of the last run, outside of any test. */
  get hasErrors(): boolean {
    return this.#vitest.state.getUnhandledErrors().length > 0;
  }
}

/** Of the file that is being run. */
class Progress implements Reporter {
  onResult: ResultListener = () => undefined;
  hangs: () => void = () => undefined;
  #current: { readonly file: string; readonly since: number; readonly timer: NodeJS.Timeout } | undefined;

  onTestModuleQueued({ relativeModuleId: file }: TestModule): void {
    this.#current = { file, since: performance.now(), timer: setTimeout(() => this.hangs(), mostMilliseconds) };
  }

  onTestModuleEnd(module: TestModule): void {
    const [failed] = module.children.allTests('failed');
    this.end(module.state() === 'failed' ? (failed?.fullName ?? '(outside of any test)') : undefined);
  }

  end(noticed: string | undefined): void {
    const current = this.#current;
    if (!current) return;
    this.#current = undefined;
    clearTimeout(current.timer);
    this.onResult(current.file, { noticed, milliseconds: performance.now() - current.since });
  }
}
