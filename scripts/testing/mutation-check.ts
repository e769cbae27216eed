// Runs the tests that each fault of test/mutation/faults names, with this fault in the source: they have to notice it. All faults
// are in one copy of the source, each behind a switch. A NAME is one alone, --from NAME goes on where a run ended.
//
//   node scripts/testing/mutation-check.ts [NAME... | --from NAME]
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { isInShell, readFaults, seedFault, type Fault } from '../../test/mutation/faults.ts';
import { OneProcess, type Result } from '../../test/mutation/one-process.ts';
import { insertFaultSwitches } from '../../test/mutation/switched.ts';
import { parseFiles } from '../../test/support/syntax-trees.ts';

const root = join(import.meta.dirname, '../..');
/** What tests need of a checkout. */
const copied = [
  'src',
  'test',
  'examples',
  'units',
  'docs',
  'scripts',
  'package.json',
  'tsconfig.json',
  'vitest.config.ts',
];
const width = 40;

async function main(args: readonly string[]): Promise<void> {
  const began = performance.now();
  const chosen = choose(readFaults(), args);
  const copy = makeCopy();
  const apart = putSwitches(copy, chosen);
  const tests = await OneProcess.open(copy);
  for (const [file, { noticed }] of await tests.run([...new Set(chosen.map(({ test }) => test))])) {
    if (noticed !== undefined) throw new Error(`without any fault ${file} fails: ${noticed}`);
  }
  console.log(`${'(no fault)'.padEnd(width)} ${inSeconds(performance.now() - began)}`);

  const unnoticed = new Set(chosen);
  const printResult = (fault: Fault, { noticed, milliseconds }: Result): void => {
    if (noticed === undefined) return;
    unnoticed.delete(fault);
    console.log(`${fault.name.padEnd(width)} ${inSeconds(milliseconds)}  ${fault.test}: ${noticed}`);
  };
  const together = chosen.filter(fault => !apart.includes(fault));
  const byFile = new Map(together.map(fault => [writeTests(copy, fault), fault]));
  await tests.run([...byFile.keys()], (file, result) => {
    const fault = byFile.get(file);
    if (fault) printResult(fault, result);
  });
  // Those that can have no switch, and those that only an error outside of any test may tell of.
  for (const fault of [...unnoticed]) printResult(fault, await runAlone(tests, copy, fault));

  for (const { name, test, means } of unnoticed) console.log(`${name.padEnd(width)} NOT NOTICED by ${test}: ${means}`);
  const noticed = chosen.length - unnoticed.size;
  console.log(`${noticed} of ${chosen.length} faults noticed in ${inSeconds(performance.now() - began).trim()}`);
  process.exit(unnoticed.size > 0 ? 1 : 0);
}

function choose(all: readonly Fault[], [first, ...more]: readonly string[]): readonly Fault[] {
  if (first === undefined) return all;
  const names = first === '--from' ? more : [first, ...more];
  const unknown = names.find(name => !all.some(fault => fault.name === name));
  if (unknown !== undefined) throw new Error(`there is no fault ${unknown} in test/mutation/faults`);
  if (first === '--from') return all.slice(all.findIndex(({ name }) => name === names[0]));
  return all.filter(({ name }) => names.includes(name));
}

/** Goes with this process. */
function makeCopy(): string {
  const copy = mkdtempSync(join(tmpdir(), 'muster-mutation-'));
  process.once('exit', () => rmSync(copy, { recursive: true, force: true }));
  process.once('SIGINT', () => process.exit(130));
  process.once('SIGTERM', () => process.exit(143));
  for (const path of copied) cpSync(join(root, path), join(copy, path), { recursive: true });
  symlinkSync(join(root, 'node_modules'), join(copy, 'node_modules'));
  return copy;
}

/** Returns those that can have none. */
function putSwitches(copy: string, faults: readonly Fault[]): readonly Fault[] {
  const files = new Set(faults.filter(fault => !isInShell(fault)).map(({ file }) => file));
  const outsideOfFunctions = parseFiles([...files]).flatMap(({ path, tree }) => {
    const ofFile = faults.filter(({ file }) => file === path);
    const { text, apart } = insertFaultSwitches(tree, ofFile);
    writeFileSync(join(copy, path), text);
    return apart;
  });
  return [...faults.filter(isInShell), ...outsideOfFunctions];
}

/** The tests of a fault with its switch on, beside those without. */
function writeTests(copy: string, { name, test }: Fault): string {
  const file = `${dirname(test)}/${name}.seeded.test.ts`;
  const head = `import { switchOn } from '${copy}/test/mutation/switch-on.ts';\nswitchOn('${name}');\n`;
  writeFileSync(join(copy, file), head + readFileSync(join(root, test), 'utf8'));
  return file;
}

/** With nothing but this fault in its file, in a process of its own. */
async function runAlone(tests: OneProcess, copy: string, fault: Fault): Promise<Result> {
  const path = join(copy, fault.file);
  const before = readFileSync(path, 'utf8');
  const write = (text: string): void => {
    writeFileSync(path, text);
    tests.forget(path);
  };
  write(seedFault(fault, readFileSync(join(root, fault.file), 'utf8')));
  const { noticed, milliseconds = 0 } = (await tests.run([fault.test])).get(fault.test) ?? {};
  write(before);
  return { noticed: noticed ?? (tests.hasErrors ? '(outside of any test)' : undefined), milliseconds };
}

function inSeconds(milliseconds: number): string {
  return `${(milliseconds / 1000).toFixed(1).padStart(5)} s`;
}

await main(process.argv.slice(2));
