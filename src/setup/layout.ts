/** Says where muster's files are: from a package or from an installation by hand. */
import { createHash } from 'node:crypto';
import type { Files, Program } from '../ports.ts';

export interface Layout {
  readonly command: string;
  /** The folder with the files that only the command and the units use. */
  readonly folder: string;
  /** The script of the fallback. It must exist when the program does not, as with a /usr/local that is mounted late. */
  readonly fallback: string;
  /** The schema of the prerequisites file. The first line of the starter file names it for editors. */
  readonly schema: string;
  readonly unitFolder: string;
}

/** `muster install` copies its own program and writes the units. */
export const byHand: Layout = {
  command: '/usr/local/sbin/muster',
  folder: '/usr/local/lib/muster',
  fallback: '/etc/systemd/muster-fallback',
  schema: '/usr/local/lib/muster/schema.json',
  unitFolder: '/etc/systemd/system',
};

/** A .deb or .rpm contains all of these files, so `muster install` copies nothing. */
export const packaged: Layout = {
  command: '/usr/sbin/muster',
  folder: '/usr/lib/muster',
  fallback: '/usr/lib/muster/muster-fallback',
  schema: '/usr/share/muster/schema.json',
  unitFolder: '/usr/lib/systemd/system',
};

/**
 * Returns the layout of the running program. Only the package's executable is packaged, not an npm module under /usr.
 */
export async function layoutOf(files: Pick<Files, 'realPath'>, program: Program): Promise<Layout> {
  const isPackaged = program.form === 'executable' && program.executable === (await files.realPath(packaged.command));
  return isPackaged ? packaged : byHand;
}

/** Returns the path at which an installation by hand keeps a script of `units/`. */
export function scriptPath(name: string): string {
  return name === 'muster-fallback' ? byHand.fallback : `${byHand.folder}/${name}`;
}

/** Fills in a unit of `units/`: each `@field@` becomes that field of the layout. */
export function filled(unit: string, layout: Layout): string {
  return unit.replace(/@(command|folder|fallback)@/g, (_, field: 'command' | 'folder' | 'fallback') => layout[field]);
}

/** Returns the starter file with the schema path of this layout. The example has that of an installation by hand. */
export function starterFile(example: string, layout: Layout): string {
  return example.replace(byHand.schema, layout.schema);
}

/** The SHA-256 of the starter file of 0.1.0 and 0.2.0, which an upgrade leaves in place. */
const earlierStarter = 'bfd19debe467c359e45a7b12d5af62d643e581f9afacec3793f5a3c05258f661';

/** True for the starter file of any version and layout, as long as nobody has changed it. */
export function isStarterFile(text: string, example: string): boolean {
  const asExample = text.replace(packaged.schema, byHand.schema);
  return asExample === example || createHash('sha256').update(asExample).digest('hex') === earlierStarter;
}

/** `muster install` writes the files below with both layouts. */
export { defaultFile as configPath } from '../config/load-config.ts';

/** An installation by hand puts its man pages into this folder. */
export const manFolder = '/usr/local/share/man';
export const recordPath = '/var/lib/muster/install.json';
/** This folder keeps the files that muster has replaced. */
export const replacedFolder = '/var/lib/muster/replaced';
