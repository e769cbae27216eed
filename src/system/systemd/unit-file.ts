/** Reads files in the syntax of systemd from the disk, with their drop-ins. systemd knows them only as of its last reload. */
import type { FileSystemPort } from '../ports.ts';

export interface UnitFileSection {
  readonly name: string;
  readonly settings: (readonly [key: string, value: string])[];
}

/** Of two files with one name, that of the earlier folder counts. /run is left out, because a reboot empties it. */
export function listSystemdConfigFolders(kind: 'system' | 'network'): string[] {
  return ['/etc', '/usr/local/lib', '/usr/lib', '/lib'].map(root => `${root}/systemd/${kind}`);
}

/** Maps each name in these folders to the path that counts, in the order of the names. */
export async function findEffectiveFilesByName(
  folders: readonly string[],
  files: Pick<FileSystemPort, 'list'>,
): Promise<Map<string, string>> {
  const listed = await Promise.all(
    folders.map(async folder => ((await files.list(folder)) ?? []).map(name => [name, `${folder}/${name}`] as const)),
  );
  return new Map(
    listed
      .toReversed()
      .flat()
      .toSorted(([first], [second]) => Number(first > second) - Number(first < second)),
  );
}

export async function listDropInPaths(
  folders: readonly string[],
  files: Pick<FileSystemPort, 'list'>,
): Promise<string[]> {
  return [...(await findEffectiveFilesByName(folders, files)).values()].filter(path => path.endsWith('.conf'));
}

export async function readUnitFileSections(
  paths: readonly string[],
  files: Pick<FileSystemPort, 'read'>,
): Promise<UnitFileSection[]> {
  return (await Promise.all(paths.map(path => files.read(path)))).flatMap((text = '') => parseUnitFileSections(text));
}

const assignment = /^([\w-]+)\s*=\s*(.*)$/;

/** Drops comments and joins continued lines. The key of each result is the number of its first line. */
function logicalLines(text: string): Map<number, string> {
  const lines = new Map<number, string>();
  let continued: number | undefined;
  for (const [index, line] of text.split(/\r?\n/).entries()) {
    if (/^[ \t]*[#;]/.test(line)) continue;
    const first = continued ?? index + 1;
    lines.set(first, (lines.get(first) ?? '') + line.replace(/\\$/, ' '));
    continued = line.endsWith('\\') ? first : undefined;
  }
  return new Map([...lines].map(([number, line]) => [number, line.trim()]));
}

export interface LocatedUnitSetting {
  readonly file: string;
  readonly line: number;
  readonly key: string;
  readonly value: string;
}

/** Returns the settings of all sections, each with its place. */
export function parseLocatedUnitSettings(file: string, text: string): LocatedUnitSetting[] {
  return [...logicalLines(text)].flatMap(([line, content]) => {
    const [, key, value = ''] = assignment.exec(content) ?? [];
    return key === undefined ? [] : [{ file, line, key, value }];
  });
}

export function parseUnitFileSections(text: string): UnitFileSection[] {
  const sections: UnitFileSection[] = [];
  for (const line of logicalLines(text).values()) {
    const name = /^\[([\w-]+)\]$/.exec(line)?.[1];
    const [, key, value = ''] = assignment.exec(line) ?? [];
    if (name !== undefined) sections.push({ name, settings: [] });
    else if (key !== undefined) sections.at(-1)?.settings.push([key, value]);
  }
  return sections;
}

export function listSectionSettings(
  sections: readonly UnitFileSection[],
  section: string,
): UnitFileSection['settings'] {
  return sections.filter(({ name }) => name === section).flatMap(({ settings }) => settings);
}

/** Returns all values of a key. An empty value clears the earlier ones. */
export function listSettingValues(sections: readonly UnitFileSection[], section: string, key: string): string[] {
  const all = listSectionSettings(sections, section)
    .filter(([name]) => name === key)
    .map(([, value]) => value);
  return all.slice(all.lastIndexOf('') + 1);
}
