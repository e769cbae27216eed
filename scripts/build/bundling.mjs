// What both builds of the program have in common: dist/muster.mjs and dist/muster.
import { mkdir, readFile, rename } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build } from 'esbuild';

export const root = fileURLToPath(new URL('../../', import.meta.url));

/** The program is one file, so it carries the texts that this module reads or generates, and no generator. */
const embedding = {
  name: 'embedding',
  setup({ onLoad }) {
    onLoad({ filter: /src\/commands\/install\/embedded\/texts\.ts$/ }, async ({ path }) => {
      const texts = Object.entries(await import(pathToFileURL(path).href));
      return { contents: texts.map(([name, text]) => `export const ${name} = ${JSON.stringify(text)};`).join('\n') };
    });
  },
};

/** Bundles what `entry` imports to the one file `output`; returns esbuild's list of what is in it. */
export async function bundle(entry, output, options) {
  const { version } = JSON.parse(await readFile(`${root}package.json`, 'utf8'));
  const { metafile } = await build({
    metafile: true,
    absWorkingDir: root,
    entryPoints: [entry],
    outfile: output,
    bundle: true,
    platform: 'node',
    minifySyntax: true,
    logLevel: 'warning',
    define: { MUSTER_VERSION: JSON.stringify(version) },
    plugins: [embedding],
    ...options,
  });
  return metafile;
}

/** Renamed into place: whoever runs the old one meanwhile never sees half of the new one. */
export async function putInPlace(output, make) {
  await mkdir(dirname(output), { recursive: true });
  const unfinished = join(dirname(output), `.${process.pid}.${basename(output)}`);
  await make(unfinished);
  await rename(unfinished, output);
}
