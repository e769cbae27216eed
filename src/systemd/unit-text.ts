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
      .toSorted(([one], [other]) => Number(one > other) - Number(one < other)),
  );
}

export async function dropInsIn(folders: readonly string[], files: Pick<Files, 'list'>): Promise<string[]> {
  return [...(await pathsIn(folders, files)).values()].filter(path => path.endsWith('.conf'));
}

export async function readSections(paths: readonly string[], files: Pick<Files, 'read'>): Promise<Section[]> {
  return (await Promise.all(paths.map(path => files.read(path)))).flatMap((text = '') => sectionsOf(text));
}

export function sectionsOf(text: string): Section[] {
  const sections: Section[] = [];
  const joined = text.replaceAll(/^[ \t]*[#;].*\r?\n/gm, '').replaceAll(/\\\r?\n/g, ' ');
  for (const line of joined.split('\n').map(each => each.trim())) {
    const name = /^\[([\w-]+)\]$/.exec(line)?.[1];
    const [, key, value = ''] = /^([\w-]+)\s*=\s*(.*)$/.exec(line) ?? [];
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
