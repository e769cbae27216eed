// Bundles the program to one file that runs on Node with no node_modules beside it: node scripts/build/bundle.mjs [FILE]
// What is in it is listed beside it, in FILE with .cdx.json in place of .mjs.
import { chmod, readFile, writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { bundle, putInPlace, root } from './bundling.mjs';
import { billOfMaterials } from './sbom.mjs';

const program = resolve(process.argv[2] ?? `${root}dist/muster.mjs`);
const { engines } = JSON.parse(await readFile(`${root}package.json`, 'utf8'));
const [oldestMajor] = engines.node.match(/\d+/);

/**
 * Any Node since 12 has to get this far, to say which one is needed. Hence the syntax of 2019, which starts no slower,
 * and the program loads Node's modules only afterwards.
 */
const head = `#!/usr/bin/env node
import { createRequire as createRequireForBundle } from 'module';
const require = createRequireForBundle(import.meta.url);
if (parseInt(process.versions.node, 10) < ${oldestMajor}) {
  console.error('muster: Node.js ${oldestMajor} or newer is needed, this is ' + process.version);
  process.exit(1);
}`;

await putInPlace(program, async output => {
  const metafile = await bundle('src/cli/main.ts', output, {
    format: 'cjs',
    target: 'es2019',
    supported: { bigint: true },
    legalComments: 'eof',
    banner: { js: head },
    // Used only where muster runs from its source.
    logOverride: { 'empty-import-meta': 'silent' },
  });
  await chmod(output, 0o755);
  // Not `npm sbom`: npm 9 lacks it, and it misnames the alias dbus-next, leaves out yaml and lists unbundled packages.
  const bill = await billOfMaterials(metafile, root);
  await writeFile(`${program.replace(/\.mjs$/, '')}.cdx.json`, `${JSON.stringify(bill, undefined, 2)}\n`);
});
