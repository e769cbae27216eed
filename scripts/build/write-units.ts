// Writes the units and their scripts as they are on a node: node scripts/build/write-units.ts byHand|packaged FOLDER
import { mkdirSync, writeFileSync } from 'node:fs';
import { unitFileTemplates, unitShellScripts } from '../../src/commands/install/embedded/texts.ts';
import { fillUnitTemplate, manualInstallPaths, packageInstallPaths } from '../../src/commands/install/layout.ts';

const layouts = { byHand: manualInstallPaths, packaged: packageInstallPaths };

export function writeUnits(way: keyof typeof layouts, folder: string): void {
  mkdirSync(folder, { recursive: true });
  for (const [name, text] of Object.entries(unitFileTemplates))
    writeFileSync(`${folder}/${name}`, fillUnitTemplate(text, layouts[way]));
  for (const [name, text] of Object.entries(unitShellScripts)) writeFileSync(`${folder}/${name}`, text);
}

if (process.argv[1] === import.meta.filename) {
  const [way, folder] = process.argv.slice(2);
  if ((way !== 'byHand' && way !== 'packaged') || folder === undefined) throw new Error('byHand|packaged FOLDER');
  writeUnits(way, folder);
}
