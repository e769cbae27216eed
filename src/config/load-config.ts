/** From the files of this machine to a Config: finds them, checks who can write them, reads them. */
import * as z from 'zod/mini';
import { quorumOptions, readCorosyncConf } from '../cluster/corosync-conf.ts';
import { printable } from '../lib/terminal-text.ts';
import { messageOf } from '../lib/words.ts';
import type { FileEntry, Files } from '../ports.ts';
import type { Config } from './config.ts';
import { collectProblems, inOrder, startOf, type Diagnostic, type Problems } from './diagnostic.ts';
import { readConfig, type Surroundings } from './read-config.ts';
import type { KindTable } from './read-entries.ts';
import { decodeText, largestFile, type SourceText } from './source-text.ts';

export const defaultFile = '/etc/muster/muster.yaml';
export const dropInFolder = '/etc/muster/muster.d';

export interface LoadOptions {
  /** An absolute path: this file alone. Undefined: the default file with its drop-ins. */
  readonly file?: string | undefined;
  /** Whether this runs as root, who must not obey what others can write. */
  readonly asRoot: boolean;
  readonly files: Pick<Files, 'read' | 'list' | 'entry' | 'type'>;
  /** Default: those of the registry. */
  readonly kinds?: KindTable;
}

/** `sources` are the texts that were read, for printing the diagnostics. */
export type LoadResult = { readonly sources: readonly SourceText[] } & (
  | { readonly config: Config; readonly diagnostics?: never }
  | { readonly config?: never; readonly diagnostics: readonly Diagnostic[] }
);

/** Never throws for what a user can do to a file. */
export async function loadConfig({ file, asRoot, files, kinds }: LoadOptions): Promise<LoadResult> {
  const problems = collectProblems();
  const reader: Reader = { files, asRoot, problems };
  const paths = [file ?? defaultFile, ...(file === undefined ? await listDropIns(reader) : [])];
  const sources: SourceText[] = [];
  for (const path of paths) {
    const text = await readTrusted(path, reader);
    if (text !== undefined) sources.push({ file: path, text });
  }
  if (problems.found.length === 0) return { sources, ...readConfig(sources, kinds, await surroundings(files)) };
  // If one file is missing, the others are still checked, so that the user sees all problems.
  const rest = sources[0]?.file === paths[0] ? (readConfig(sources, kinds).diagnostics ?? []) : [];
  return { sources, diagnostics: inOrder([...problems.found, ...rest], paths) };
}

/**
 * What of this node decides about the default services. A corosync.conf that cannot be read here cannot be read by muster at boot
 * for other reasons: they are told elsewhere.
 */
export async function surroundings(files: LoadOptions['files']): Promise<Surroundings> {
  const [conf, pacemaker, pcsd, noPcsd] = await Promise.all([
    readCorosyncConf(files, largestFile).catch(() => undefined),
    hasUnitFile('pacemaker.service', files),
    hasUnitFile('pcsd.service', files),
    isMasked('pcsd.service', files),
  ]);
  // Where not even pacemaker is seen nothing is known.
  return { quorumDevice: quorumOptions(conf ?? '').hasDevice, pcsd: !noPcsd && (pcsd || !pacemaker) };
}

const unitFolders = [
  '/usr/lib/systemd/system',
  '/usr/local/lib/systemd/system',
  '/etc/systemd/system',
  '/lib/systemd/system',
];

async function hasUnitFile(unit: string, files: LoadOptions['files']): Promise<boolean> {
  const types = await Promise.all(unitFolders.map(folder => files.type(`${folder}/${unit}`).catch(() => undefined)));
  return types.some(type => type !== undefined);
}

/** One that is masked, by a link to /dev/null, is not wanted. */
async function isMasked(unit: string, files: LoadOptions['files']): Promise<boolean> {
  return (await files.type(`/etc/systemd/system/${unit}`).catch(() => undefined)) === 'character';
}

interface Reader extends Pick<LoadOptions, 'files' | 'asRoot'> {
  readonly problems: Problems;
}

/** Without those that hide (editors' leftovers) and those that another name ends. */
async function listDropIns({ files, problems }: Reader): Promise<readonly string[]> {
  try {
    const names = (await files.list(dropInFolder)) ?? [];
    return names
      .filter(name => /\.ya?ml$/.test(name) && !name.startsWith('.'))
      .toSorted(byBytes)
      .map(name => `${dropInFolder}/${name}`);
  } catch (error) {
    problems.add(startOf(dropInFolder), 'unreadable-file', `the folder cannot be read: ${reasonOf(error)}`);
    return [];
  }
}

async function readTrusted(path: string, { files, asRoot, problems }: Reader): Promise<string | undefined> {
  try {
    const type = await files.type(path);
    if (type === undefined) {
      problems.add(startOf(path), 'unreadable-file', 'there is no such file', { hint: missingHint(path) });
      return undefined;
    }
    // Reading a FIFO could block.
    if (type !== 'file') {
      problems.add(
        startOf(path),
        'unreadable-file',
        `this is a ${type === 'block' || type === 'character' ? `${type} device` : type}, not a file`,
      );
      return undefined;
    }
    const distrust = asRoot ? await distrustOf(path, files) : undefined;
    if (distrust) {
      problems.add(startOf(path), 'untrusted-file', distrust.message, { hint: `to fix it: ${distrust.remedy}` });
      return undefined;
    }
    // UTF-16 takes twice the room.
    return (await files.read(path, 2 * largestFile + 4, decodeText)) ?? '';
  } catch (error) {
    problems.add(startOf(path), 'unreadable-file', `the file cannot be read: ${reasonOf(error)}`);
    return undefined;
  }
}

function missingHint(path: string): string {
  return path === defaultFile
    ? '`muster init` writes one from the configuration of this node; to use another file: `--config FILE`'
    : 'check the path';
}

/** Of the names in one folder: no two are the same. */
function byBytes(a: string, b: string): number {
  return a < b ? -1 : 1;
}

function reasonOf(error: unknown): string {
  return printable(messageOf(error));
}

// Checks whether root may trust a file. Anyone who can change it, or a folder above it, could run commands as root.

export interface Distrust {
  readonly message: string;
  readonly remedy: string;
}

const othersMayWrite = 0o022;
const sticky = 0o1000;
/** As many as the kernel follows. */
const mostLinks = 40;

/**
 * Looks at `path` (absolute) and at every folder and link on the way to it. Undefined: only root can change what it
 * leads to, or there is nothing. In a sticky folder such as /tmp nobody can replace what root owns.
 */
async function distrustOf(path: string, files: Pick<Files, 'entry'>): Promise<Distrust | undefined> {
  const ahead = partsOf(path);
  let way: readonly string[] = [];
  let links = 0;
  for (let first = true; first || ahead.length > 0; first = false) {
    if (!first) way = step(way, ahead.shift() ?? '');
    const here = `/${way.join('/')}`;
    const entry = await files.entry(here);
    if (!entry) return undefined;
    const found = judge(here, entry);
    if (found) return found;
    if (entry.target === undefined) continue;
    if (++links > mostLinks)
      return { message: `${printable(path)} leads through too many links`, remedy: 'name the file by its real path' };
    way = entry.target.startsWith('/') ? [] : way.slice(0, -1);
    ahead.unshift(...partsOf(entry.target));
  }
  return undefined;
}

function judge(path: string, { type, owner, mode }: FileEntry): Distrust | undefined {
  const name = printable(path);
  if (owner !== 0) {
    return {
      message: `${name} belongs to user ${owner}, who could then run commands as root`,
      remedy: `chown ${type === 'symlink' ? '-h ' : ''}root ${shellWord(path)}`,
    };
  }
  // The permissions of a link mean nothing.
  const open = type !== 'symlink' && (mode & othersMayWrite) !== 0;
  if (!open || (type === 'directory' && (mode & sticky) !== 0)) return undefined;
  const who = (mode & 0o002) === 0 ? 'its group' : 'everybody';
  return {
    message: `${name} is writable for ${who}, who could then run commands as root`,
    remedy: `chmod go-w ${shellWord(path)}`,
  };
}

function partsOf(path: string): string[] {
  return path.split('/').filter(part => part !== '' && part !== '.');
}

function step(way: readonly string[], part: string): readonly string[] {
  return part === '..' ? way.slice(0, -1) : [...way, part];
}

function shellWord(path: string): string {
  const name = printable(path);
  return /^[\w@%+=:,./-]+$/.test(name) ? name : `'${name.replaceAll("'", `'\\''`)}'`;
}

// The last valid prerequisites file with its drop-ins, for a boot that finds a mistake in them.

export const lastValidPath = '/var/lib/muster/last-valid.json';

const schema = z.strictObject({
  schema: z.literal('muster.last-valid/1'),
  files: z.array(z.strictObject({ file: z.string(), text: z.string() })),
});

/** For root alone, since a file may hold passwords. Throws as the file system does. */
export async function keepValid(sources: readonly SourceText[], files: Files): Promise<void> {
  const kept = sources.map(({ file, text }) => ({ file, text }));
  const text = `${JSON.stringify({ schema: 'muster.last-valid/1', files: kept }, undefined, 2)}\n`;
  if ((await files.read(lastValidPath, Infinity)) !== text) await files.write(lastValidPath, text, 0o600);
}

/** Undefined if no usable file was kept, or if the current file was deleted. Never throws. */
export async function readLastValid(files: LoadOptions['files']): Promise<Config | undefined> {
  try {
    if (!(await isThere(defaultFile, files)) || (await distrustOf(lastValidPath, files))) return undefined;
    const kept = schema.parse(JSON.parse((await files.read(lastValidPath, Infinity)) ?? '')).files;
    const there = await Promise.all(kept.map(({ file }) => isThere(file, files)));
    const around = await surroundings(files);
    // A drop-in that was taken away stays away, unless the others need it.
    const remaining = readConfig(
      kept.filter((_, index) => there[index]),
      undefined,
      around,
    );
    return remaining.config ?? readConfig(kept, undefined, around).config;
  } catch {
    return undefined;
  }
}

/** What cannot be looked at was not taken away. */
async function isThere(path: string, files: LoadOptions['files']): Promise<boolean> {
  return (await files.type(path).catch(() => 'unreadable')) !== undefined;
}
