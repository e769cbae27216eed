/** The files of the packages that are no files of the project: what the executable and its sources print. */
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { exampleConfigText } from '../../src/commands/install/embedded/texts.ts';
import { packageInstallPaths, renderExampleConfig } from '../../src/commands/install/layout.ts';
import { writeUnits } from '../build/write-units.ts';
import { root, type Description } from './description.ts';
import { copyrightFile } from './licences.ts';
import type { Release } from './release.ts';

/** Writes them into `folder`, as deploy/packages/packages.yaml names them. */
export async function writeGeneratedFiles(
  folder: string,
  { name, maintainer }: Description,
  release: Release,
): Promise<void> {
  mkdirSync(folder, { recursive: true });
  const muster = (...argv: string[]) => execFileSync(`${root}dist/muster`, argv, { encoding: 'utf8' });
  writeUnits('packaged', `${folder}/units`);
  copyFileSync(release.executable, `${folder}/muster`);
  const files = {
    'completion.bash': muster('completion', 'bash'),
    'completion.zsh': muster('completion', 'zsh'),
    'completion.fish': muster('completion', 'fish'),
    'schema.json': muster('schema'),
    'muster.yaml': renderExampleConfig(exampleConfigText, packageInstallPaths),
    'muster.cdx.json': billOfMaterials(release),
    copyright: await copyrightFile(),
    changelog: [
      `${name} (${release.deb}) unstable; urgency=medium`,
      '',
      `  * Version ${release.version}: what has changed is in /usr/share/doc/${name}/CHANGELOG.md.gz`,
      '',
      ` -- ${maintainer}  ${release.date.toUTCString().replace('GMT', '+0000')}`,
      '',
    ].join('\n'),
  };
  for (const [file, text] of Object.entries(files)) writeFileSync(`${folder}/${file}`, text);
}

interface Bill {
  readonly components: readonly { readonly 'bom-ref': string; readonly type: string; readonly name: string }[];
  readonly dependencies: readonly { readonly ref: string; readonly dependsOn?: readonly string[] }[];
}

/** That of the bundle names the Node.js of each architecture as optional. The executable contains exactly one. */
function billOfMaterials({ architecture }: Release): string {
  const bill = JSON.parse(readFileSync(`${root}dist/muster.cdx.json`, 'utf8')) as Bill;
  const foreign = bill.components.filter(
    ({ type, name }) => type === 'platform' && name !== `node-linux-${architecture.node}`,
  );
  const isInside = (ref: string) => !foreign.some(component => component['bom-ref'] === ref);
  const components = bill.components
    .filter(entry => isInside(entry['bom-ref']))
    .map(entry => ({ ...entry, scope: 'required' }));
  const dependencies = bill.dependencies
    .filter(({ ref }) => isInside(ref))
    .map(({ ref, dependsOn }) => ({ ref, dependsOn: dependsOn?.filter(isInside) }));
  // The serial number belongs to the document of the bundle.
  return `${JSON.stringify({ ...bill, serialNumber: undefined, components, dependencies }, undefined, 2)}\n`;
}
