/** Reads files in the syntax of systemd from the disk, with their drop-ins. systemd knows them only as of its last reload. */
import type { Files } from '../ports.ts';

export interface Section {
  readonly name: string;
  readonly settings: (readonly [key: string, value: string])[];
}

/** Of two files with one name, that of the earlier folder counts. /run is left out, because a reboot empties it. */
export function foldersOf(kind: 'system' | 'network'): string[] {
  return ['/etc', '/usr/local/lib', '/usr/lib', '/lib'].map(root => `${root}/systemd/${kind}`);
}

/** Maps each name in these folders to the path that counts, in the order of the names. */
export async function pathsIn(folders: readonly string[], files: Pick<Files, 'list'>): Promise<Map<string, string>> {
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

export async function dropInsIn(folders: readonly string[], files: Pick<Files, 'list'>): Promise<string[]> {
  return [...(await pathsIn(folders, files)).values()].filter(path => path.endsWith('.conf'));
}

export async function readSections(paths: readonly string[], files: Pick<Files, 'read'>): Promise<Section[]> {
  return (await Promise.all(paths.map(path => files.read(path)))).flatMap((text = '') => sectionsOf(text));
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

export interface PlacedSetting {
  readonly file: string;
  readonly line: number;
  readonly key: string;
  readonly value: string;
}

/** Returns the settings of all sections, each with its place. */
export function placedSettings(file: string, text: string): PlacedSetting[] {
  return [...logicalLines(text)].flatMap(([line, content]) => {
    const [, key, value = ''] = assignment.exec(content) ?? [];
    return key === undefined ? [] : [{ file, line, key, value }];
  });
}

export function sectionsOf(text: string): Section[] {
  const sections: Section[] = [];
  for (const line of logicalLines(text).values()) {
    const name = /^\[([\w-]+)\]$/.exec(line)?.[1];
    const [, key, value = ''] = assignment.exec(line) ?? [];
    if (name !== undefined) sections.push({ name, settings: [] });
    else if (key !== undefined) sections.at(-1)?.settings.push([key, value]);
  }
  return sections;
}

export function settingsIn(sections: readonly Section[], section: string): Section['settings'] {
  return sections.filter(({ name }) => name === section).flatMap(({ settings }) => settings);
}

/** Returns all values of a key. An empty value clears the earlier ones. */
export function valuesOf(sections: readonly Section[], section: string, key: string): string[] {
  const all = settingsIn(sections, section)
    .filter(([name]) => name === key)
    .map(([, value]) => value);
  return all.slice(all.lastIndexOf('') + 1);
}
