// Builds the program as one executable that needs no Node: node scripts/build/executable.mjs [FILE [ARCHITECTURE]]
// (default: dist/muster, for this machine)
//
// A copy of the pinned Node binary, with a V8 snapshot in it: the memory of a process that has loaded all
// of src/cli/executable.ts, from which each start goes on. Nothing is done when nothing it is made from has changed.
// A start takes less than half the CPU time of the bundle. It also runs on older processors (tried down to SSE3).
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { copyFile, mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { tmpdir } from 'node:os';
import { promisify } from 'node:util';
import { findToolchain } from '../packages/architectures.ts';
import { bundle, putInPlace, root } from './bundling.mjs';

const run = promisify(execFile);
const output = resolve(process.argv[2] ?? `${root}dist/muster`);
const architecture = process.argv[3] ?? process.arch;
const { node, emulator, strip } = findToolchain(architecture);
const keyFile = join(dirname(output), `.${basename(output)}.made-from`);

/** Switches off what V8 does for the sake of other programs. */
const v8Flags = [
  // V8 would hash all strings again at each start, so that nobody who sends keys can make them collide. muster fills no
  // table with keys from the network, except for the 16 KB of headers that Node lets through.
  '--no-rehash-snapshot',
  // It would wake a waiting run every 8 s.
  '--no-memory-reducer',
  // With a young generation of 4 MB a start needs no collection, and 1,000 prerequisites do not grow it to 48 MB.
  ...['--min-semi-space-size=4', '--max-semi-space-size=4'],
  // Some twenty times V8's own counts. In a run of half a second, optimising costs a tenth of the CPU time and 14 MB,
  // and comes too late to pay.
  ...['--invocation-count-for-maglev=10000', '--invocation-count-for-turbofan=50000'],
];

const work = await mkdtemp(join(tmpdir(), 'muster-exe-'));
try {
  const script = join(work, 'muster.cjs');
  await bundle('src/cli/executable.ts', script, {
    format: 'cjs',
    target: 'node26',
    legalComments: 'none',
    // It is kept whole in the snapshot; in lines, so that a trace says where something is. With the names that it has in the bundle
    // each start would take a twentieth longer.
    minify: true,
    lineLimit: 120,
    // A snapshot has no loader of ES modules, and V8 crashes at a `using` while it builds one.
    supported: { 'dynamic-import': false, using: false },
    // Used only where muster runs from its source.
    logOverride: { 'empty-import-meta': 'silent' },
  });
  refuseWide(await readFile(script));
  const canStrip = await isInstalled(strip);
  const key = await keyOf(script, canStrip);
  if (!(await isMadeFrom(key))) {
    await putInPlace(output, async unfinished => {
      const runtime = join(work, 'node');
      // Nothing reads the symbols, which are a fifth of the file.
      if (canStrip) await run(strip, ['--strip-all', '-o', runtime, node]);
      else await copyFile(node, runtime);
      await addSnapshot(runtime, basename(script), unfinished);
    });
    await writeFile(keyFile, key);
  }
  const larger = canStrip ? '' : ', a quarter more than with the program strip (Debian package binutils)';
  if (process.env.npm_lifecycle_event === 'build:exe')
    console.error(`build: ${relative('.', output)}: ${Math.round((await stat(output)).size / 1e6)} MB${larger}`);
} finally {
  await rm(work, { recursive: true });
}

/**
 * One character beyond ASCII would double the size of the whole text in memory; esbuild escapes all but those in tagged
 * templates.
 */
function refuseWide(text) {
  const at = text.findIndex(byte => byte > 127);
  if (at >= 0) throw new Error(`put what is not ASCII outside the tagged template: ${text.subarray(at - 40, at + 40)}`);
}

/** Everything that the executable is made from. */
async function keyOf(script, canStrip) {
  const hash = createHash('sha256');
  hash.update(await readFile(script)).update(await readFile(import.meta.filename));
  hash.update(`${process.version} ${architecture} ${(await stat(node)).size} ${canStrip}`);
  return hash.digest('hex');
}

async function isMadeFrom(key) {
  const [known, there] = await Promise.all(
    [readFile(keyFile, 'utf8'), stat(output)].map(asked => asked.catch(() => undefined)),
  );
  return there !== undefined && known === key;
}

async function isInstalled(program) {
  try {
    await run(program, ['--version']);
    return true;
  } catch (error) {
    if (error.code === 'ENOENT') return false;
    throw error;
  }
}

/** Runs the script, in an environment without anything of this machine, and adds its memory to a copy of `runtime`. */
async function addSnapshot(runtime, script, executable) {
  // The folder has a name that means nothing to whoever reads a trace.
  const here = '/proc/self/cwd';
  const options = {
    main: `${here}/${script}`,
    executable: runtime,
    output: executable,
    useSnapshot: true,
    disableExperimentalSEAWarning: true,
    execArgv: v8Flags,
    // NODE_OPTIONS is not for muster.
    execArgvExtension: 'none',
  };
  await writeFile(join(work, 'sea.json'), JSON.stringify(options));
  // With other options V8 would not take the compiled modules of Node that are in there, too.
  const [program, ...words] = [...emulator, node];
  await run(program, [...words, ...v8Flags, '--no-warnings', '--build-sea', `${here}/sea.json`], {
    cwd: work,
    env: {},
  });
}
