/** From the files of this machine to a Config: finds them, checks who can write them, reads them. */
import { join } from 'node:path';
import * as z from 'zod/mini';
import { quorumOptions, readCorosyncConf } from '../cluster/corosync-conf.ts';
import { printable } from '../lib/terminal-text.ts';
import { messageOf } from '../lib/text.ts';
import type { FileEntry, Files } from '../ports.ts';
import type { Config } from './config.ts';
import type { Diagnostic, Problem } from './diagnostic.ts';
import { isPublic } from './private-file.ts';
import { readConfig, type ReadResult, type Surroundings } from './read-config.ts';
import { decodeText, largestFile, Source, startOfFile, type SourceText } from './source-text.ts';

export const defaultFile = '/etc/muster/muster.yaml';
export const dropInFolder = '/etc/muster/muster.d';

/** Hidden files and other suffixes are leftovers, such as those of editors. */
export const isDropIn = (name: string): boolean => /^[^.].*\.ya?ml$/s.test(name);

export interface LoadOptions {
  /** An absolute path: this file alone. Undefined: the default file with its drop-ins. */
  readonly file?: string | undefined;
  /** Whether this runs as root, who must not obey what others can write. */
  readonly asRoot: boolean;
  /** Treats a file that other users cannot read like any other. Only for output that nobody else sees or keeps. */
  readonly revealing?: boolean;
  readonly files: Pick<Files, 'read' | 'list' | 'entry' | 'type'>;
}

/** `sources` are the texts that were read, for printing the diagnostics. */
export type LoadResult = ReadResult & { readonly sources: readonly SourceText[] };

/** Never throws for what a user can do to a file. */
export async function loadConfig(options: LoadOptions): Promise<LoadResult> {
  const { file, files } = options;
  const refused: Diagnostic[] = [];
  const refuse = (path: string, problem: Problem) => {
    const source = new Source({ file: path, text: '' });
    source.report(startOfFile, ...problem);
    refused.push(...source.diagnostics());
  };
  const paths = [file ?? defaultFile];
  try {
    const names = file === undefined ? await files.list(dropInFolder) : [];
    for (const name of names?.filter(isDropIn).toSorted() ?? []) paths.push(`${dropInFolder}/${name}`);
  } catch (error) {
    refuse(dropInFolder, ['unreadable-file', `the folder cannot be read: ${messageOf(error)}`]);
  }
  const sources: SourceText[] = [];
  for (const path of paths) {
    const text = await readTrusted(path, options);
    const isPrivate = !options.revealing && !(await isPublic(path, files));
    if (typeof text === 'string') sources.push({ file: path, text, ...(isPrivate && { isPrivate }) });
    else refuse(path, text);
  }
  if (refused.length === 0) return { sources, ...readConfig(sources, undefined, await surroundings(files)) };
  // If one file is missing, the others are still checked, so that the user sees all problems.
  const rest = sources[0]?.file === paths[0] ? (readConfig(sources).diagnostics ?? []) : [];
  const byFile = Map.groupBy([...refused, ...rest], each => each.file);
  return { sources, diagnostics: [...new Set([...paths, dropInFolder])].flatMap(path => byFile.get(path) ?? []) };
}

/** What of this node decides about the default services. A corosync.conf that cannot be read is reported elsewhere. */
export async function surroundings(files: LoadOptions['files']): Promise<Surroundings> {
  const typeOf = (root: string, unit: string) => files.type(`${root}/systemd/system/${unit}`).catch(() => undefined);
  const roots = ['/usr/lib', '/usr/local/lib', '/etc', '/lib'];
  const isInstalled = async (unit: string) => (await Promise.all(roots.map(root => typeOf(root, unit)))).some(Boolean);
  const [conf, pacemaker, pcsd, inEtc] = await Promise.all([
    readCorosyncConf(files, largestFile).catch(() => undefined),
    isInstalled('pacemaker.service'),
    isInstalled('pcsd.service'),
    typeOf('/etc', 'pcsd.service'),
  ]);
  // A pcsd that is masked, by a link to /dev/null, is not wanted. Where not even pacemaker is seen, nothing is known.
  return { quorumDevice: quorumOptions(conf ?? '').hasDevice, pcsd: inEtc !== 'character' && (pcsd || !pacemaker) };
}

async function readTrusted(path: string, { files, asRoot }: LoadOptions): Promise<string | Problem> {
  try {
    const type = await files.type(path);
    if (type === undefined)
      return ['unreadable-file', 'there is no such file', { hint: await adviceForMissing(path, files) }];
    if (type === 'block' || type === 'character') return ['unreadable-file', `this is a ${type} device, not a file`];
    // Reading a FIFO could block.
    if (type !== 'file') return ['unreadable-file', `this is a ${type}, not a file`];
    const distrust = asRoot && (await distrustOf(path, files));
    if (distrust) return ['untrusted-file', distrust.message, { hint: `to fix it: ${distrust.remedy}` }];
    // UTF-16 takes twice the room.
    return (await files.read(path, 2 * largestFile + 4, decodeText)) ?? '';
  } catch (error) {
    return ['unreadable-file', `the file cannot be read: ${messageOf(error)}`];
  }
}

async function adviceForMissing(path: string, files: Pick<Files, 'type'>): Promise<string> {
  if (path !== defaultFile) return 'check the path';
  const other = defaultFile.replace(/yaml$/, 'yml');
  if (await files.type(other)) return `${other} is there, but has the wrong name: \`mv ${other} ${defaultFile}\``;
  return '`muster init` writes one from the configuration of this node; to use another file: `--config FILE`';
}

// Checks whether root may trust a file. Anyone who can change it, or a folder above it, could run commands as root.

interface Distrust {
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
  const partsOf = (way: string) => way.split('/').filter(part => part !== '' && part !== '.');
  const ahead = ['/', ...partsOf(path)];
  let [here, links] = ['/', 0];
  for (let part = ahead.shift(); part !== undefined; part = ahead.shift()) {
    here = join(here, part);
    const entry = await files.entry(here);
    const distrust = entry && distrustOfEntry(printable(here), entry);
    if (!entry || distrust) return distrust;
    if (entry.target === undefined) continue;
    if (++links > mostLinks)
      return { message: `${path} leads through too many links`, remedy: 'name the file by its real path' };
    here = entry.target.startsWith('/') ? '/' : join(here, '..');
    ahead.unshift(...partsOf(entry.target));
  }
  return undefined;
}

function distrustOfEntry(path: string, { type, owner, mode }: FileEntry): Distrust | undefined {
  const shellWord = /^[\w@%+=:,./-]+$/.test(path) ? path : `'${path.replaceAll("'", `'\\''`)}'`;
  const distrust = (why: string, command: string) => ({
    message: `${path} ${why}, who could then run commands as root`,
    remedy: `${command} ${shellWord}`,
  });
  if (owner !== 0) return distrust(`belongs to user ${owner}`, type === 'symlink' ? 'chown -h root' : 'chown root');
  // The permissions of a link mean nothing.
  const open = type !== 'symlink' && (mode & othersMayWrite) !== 0;
  if (!open || (type === 'directory' && (mode & sticky) !== 0)) return undefined;
  return distrust(`is writable for ${(mode & 0o002) === 0 ? 'its group' : 'everybody'}`, 'chmod go-w');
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

/** Undefined if no usable file was kept. Never throws. */
export async function readLastValid(files: LoadOptions['files']): Promise<Config | undefined> {
  // A file that cannot be looked at was not taken away.
  const isThere = async (path: string) => (await files.type(path).catch(() => 'unreadable')) !== undefined;
  try {
    if (await distrustOf(lastValidPath, files)) return undefined;
    const saved = schema.parse(JSON.parse((await files.read(lastValidPath, Infinity)) ?? '')).files;
    // The copy does not say who could read the files.
    const kept = saved.map(source => ({ ...source, isPrivate: true }));
    const there = await Promise.all(kept.map(({ file }) => isThere(file)));
    const around = await surroundings(files);
    // A drop-in that was taken away stays away, unless the others need it or the file itself is gone too.
    const remaining = there[0] ? kept.filter((_, index) => there[index]) : kept;
    return readConfig(remaining, undefined, around).config ?? readConfig(kept, undefined, around).config;
  } catch {
    return undefined;
  }
}
