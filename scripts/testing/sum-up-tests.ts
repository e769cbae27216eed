/**
 * The last lines of `npm test`: the flaky files, each failure with the first line of what it says, and then `12 passed, 1 failed, 2 skipped`.
 * Reads the folder of scripts/test, which has the results of the files, a NAME.log for each part, and a NAME.failed if that has failed.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { firstLine, readResults } from './test-results.ts';

/** The tail of a long output is often all that is seen. */
const mostShown = 30;
const [folder = ''] = process.argv.slice(2);
const results = readResults(folder);
const ofFiles = results.flatMap(result => result.failures);
const failedParts = readdirSync(folder).flatMap(name => /^(.*)\.failed$/.exec(name)?.[1] ?? []);
const failures = [...ofFiles, ...failedParts.flatMap(describePart)];

for (const result of results) {
  if (result.failures.length === 0 && result.earlierFailure !== undefined)
    console.log(`Flaky, passed only at a later try: ${result.earlierFailure}`);
}
for (const failure of failures.slice(0, mostShown)) console.log(`FAILED: ${failure}`);
if (failures.length > mostShown) console.log(`and ${failures.length - mostShown} more`);

const sum = (key: 'passed' | 'skipped'): number => results.reduce((all, result) => all + result[key], 0);
const skipped = sum('skipped') > 0 ? `, ${sum('skipped')} skipped` : '';
console.log(`${sum('passed')} passed, ${failures.length} failed${skipped}`);
process.exitCode = failures.length > 0 ? 1 : 0;

/** Returns nothing for a part whose failed tests are named already. */
function describePart(name: string): string[] {
  const log = readFileSync(join(folder, `${name}.log`), 'utf8');
  if (ofFiles.some(failure => log.includes(failure))) return [];
  const lines = log.trim().split('\n');
  const line = lines.find(text => /fail|error/i.test(text)) ?? lines.at(-1) ?? '';
  return [`${name}: ${firstLine(line.replace(/^FAILED: /, ''))}`];
}
