/**
 * The vitest reporter of scripts/test. It prints a failure at once, and saves each file's result as soon as the file has
 * ended. vitest's own reporters save only at the end, so an interrupted run would lose everything.
 */
import { writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import type { Reporter, SerializedError, TestCase, TestModule, TestSpecification, TestSuite } from 'vitest/node';
import { firstLine, hashTestFile, readResults, writeResult, type FileResult } from './test-results.ts';

const { MUSTER_RESULTS: folder = '.', MUSTER_PART: part = 'tests' } = process.env;

export default class ResultReporter implements Reporter {
  /** The results of this run, by the absolute path of the file. */
  readonly #results = new Map<string, FileResult>();
  #endedFiles = 0;
  #endedTests = 0;
  #isInterrupted = false;

  onTestRunStart(specifications: readonly TestSpecification[]): void {
    // Ctrl-C also ends the programs of the running tests, which is no failure of theirs.
    for (const signal of ['SIGINT', 'SIGTERM'] as const)
      process.prependOnceListener(signal, () => (this.#isInterrupted = true));
    const earlier = readResults(folder);
    for (const { moduleId } of specifications) {
      const file = relative('.', moduleId);
      const before = earlier.find(result => result.file === file);
      const earlierFailure = before?.earlierFailure ?? before?.failures[0];
      this.#results.set(moduleId, {
        file,
        digest: hashTestFile(file),
        passed: 0,
        skipped: 0,
        failures: [],
        earlierFailure,
      });
    }
  }

  onTestCaseResult(test: TestCase): void {
    const { state, errors } = test.result();
    if (state === 'failed') this.#addFailure(test.module.moduleId, ` > ${test.fullName}`, errors[0]?.message);
    if (errors?.[0]?.diff) console.log(errors[0].diff);
    this.#endedTests += 1;
    const progress = `${this.#endedFiles} of ${this.#results.size} files, ${this.#endedTests} tests`;
    writeFileSync(join(folder, `${part}.running`), progress);
  }

  onTestSuiteResult(suite: TestSuite): void {
    const [error] = suite.errors();
    if (error) this.#addFailure(suite.module.moduleId, ` > ${suite.fullName}`, error.message);
  }

  onTestModuleEnd(module: TestModule): void {
    const [error] = module.errors();
    const hasFailures = Boolean(this.#results.get(module.moduleId)?.failures.length);
    if (error ?? (!module.ok() && !hasFailures)) this.#addFailure(module.moduleId, '', error?.message);
    this.#endedFiles += 1;
    this.#save(module);
  }

  /** An error outside of all tests counts against its file, so that the next call does not take the file as passed. */
  onTestRunEnd(modules: readonly TestModule[], errors: readonly SerializedError[]): void {
    for (const error of errors) {
      const module = modules.find(({ moduleId }) => moduleId === error['VITEST_TEST_PATH']);
      if (module === undefined) continue;
      this.#addFailure(module.moduleId, '', error.message);
      this.#save(module);
    }
  }

  #addFailure(moduleId: string, title: string, message = 'failed'): void {
    const result = this.#results.get(moduleId);
    if (result === undefined || this.#isInterrupted) return;
    const failure = `${result.file}${title}: ${firstLine(message)}`;
    this.#results.set(moduleId, { ...result, failures: [...result.failures, failure] });
    console.log(`FAILED: ${failure}`);
  }

  #save(module: TestModule): void {
    const result = this.#results.get(module.moduleId);
    const count = (state: 'passed' | 'skipped' | 'pending'): number => [...module.children.allTests(state)].length;
    if (result === undefined || this.#isInterrupted || count('pending') > 0) return;
    writeResult(folder, { ...result, passed: count('passed'), skipped: count('skipped') });
  }
}
