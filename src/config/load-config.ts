/** Loads the Config of this machine: it finds the files, checks who can write them, and reads them. */
import { quorumOptions, readCorosyncConf } from '../cluster/corosync-conf.ts';
import { logError } from '../lib/debug-log.ts';
import { messageOf } from '../lib/text.ts';
import type { Files } from '../ports.ts';
import type { Diagnostic, Problem } from './diagnostic.ts';
import { isPublic } from './private-file.ts';
import { readConfig, type ReadResult, type Surroundings } from './read-config.ts';
import { decodeText, largestFile, Source, startOfFile, type SourceText } from './source-text.ts';
import { distrustOf } from './trusted-file.ts';

export const defaultFile = '/etc/muster/muster.yaml';
export const dropInFolder = '/etc/muster/muster.d';

/**
 * Checks whether a file in /etc/muster/muster.d is a fragment, which must end in .yaml or .yml. Hidden files and other
 * suffixes are ignored, because editors leave such files behind.
 */
export const isDropIn = (name: string): boolean => /^[^.].*\.ya?ml$/s.test(name);

export interface LoadOptions {
  /** The absolute path of a file to read alone. Without it, muster reads the default file with its fragments. */
  readonly file?: string | undefined;
  /**
   * True if muster runs as root. It then refuses a configuration file that other users can write, because they could
   * run commands as root through it.
   */
  readonly asRoot: boolean;
  /**
   * True if messages may quote a file that other users cannot read. Set it only for output that nobody else sees or
   * keeps.
   */
  readonly revealing?: boolean;
  readonly files: Pick<Files, 'read' | 'list' | 'entry' | 'type'>;
}

/**
 * The configuration or its problems, together with the texts of the files (`sources`), so that error messages can show
 * the faulty lines.
 */
export type LoadResult = ReadResult & { readonly sources: readonly SourceText[] };

/**
 * Reads muster.yaml and its fragments. A missing, unreadable or invalid file is returned as a list of problems, and
 * never throws.
 */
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
    const read = await readTrustedFile(path, options);
    const isPrivate = !options.revealing && !(await isPublic(path, files));
    if (read.ok) sources.push({ file: path, text: read.text, ...(isPrivate && { isPrivate }) });
    else refuse(path, read.problem);
  }
  if (refused.length === 0) return { sources, ...readConfig(sources, undefined, await surroundings(files)) };

  // If one file is missing, the others are still checked, so that the user sees all problems.
  const rest = sources[0]?.file === paths[0] ? (readConfig(sources).diagnostics ?? []) : [];
  const byFile = Map.groupBy([...refused, ...rest], diagnostic => diagnostic.file);
  return { sources, diagnostics: [...new Set([...paths, dropInFolder])].flatMap(path => byFile.get(path) ?? []) };
}

/**
 * Finds out whether corosync.conf has a quorum device and whether pcsd is installed, because both change the default
 * list of services. An unreadable corosync.conf is ignored here and reported elsewhere.
 */
export async function surroundings(files: LoadOptions['files']): Promise<Surroundings> {
  const typeOf = (root: string, unit: string) => files.type(`${root}/systemd/system/${unit}`).catch(logError);
  const roots = ['/usr/lib', '/usr/local/lib', '/etc', '/lib'];
  const isInstalled = async (unit: string) => (await Promise.all(roots.map(root => typeOf(root, unit)))).some(Boolean);

  const [conf, pacemaker, pcsd, inEtc] = await Promise.all([
    readCorosyncConf(files, largestFile).catch(logError),
    isInstalled('pacemaker.service'),
    isInstalled('pcsd.service'),
    typeOf('/etc', 'pcsd.service'),
  ]);

  // Leave pcsd out of the default services if its unit is masked (a link to /dev/null) or not installed. If even
  // pacemaker.service is missing from the searched folders, the units may be elsewhere, so pcsd counts as installed.
  return { quorumDevice: quorumOptions(conf ?? '').hasDevice, pcsd: inEtc !== 'character' && (pcsd || !pacemaker) };
}

type ReadFileResult = { readonly ok: true; readonly text: string } | { readonly ok: false; readonly problem: Problem };

/** Reads a plain file. As root, it refuses a file that other users can change. */
async function readTrustedFile(path: string, { files, asRoot }: LoadOptions): Promise<ReadFileResult> {
  const refused = (...problem: Problem): ReadFileResult => ({ ok: false, problem });
  try {
    const type = await files.type(path);
    if (type === undefined)
      return refused('unreadable-file', 'there is no such file', { hint: await hintForMissingFile(path, files) });
    if (type === 'block' || type === 'character')
      return refused('unreadable-file', `this is a ${type} device, not a file`);
    // Reading a FIFO could block.
    if (type !== 'file') return refused('unreadable-file', `this is a ${type}, not a file`);

    const unsafe = asRoot ? await distrustOf(path, files) : undefined;
    if (unsafe) return refused('untrusted-file', unsafe.message, { hint: `to fix it: ${unsafe.remedy}` });

    // Read up to twice the size limit for muster.yaml, because a file saved as UTF-16 takes twice as many bytes.
    const text = await files.read(path, 2 * largestFile + 4, decodeText);
    return { ok: true, text: text ?? '' };
  } catch (error) {
    return refused('unreadable-file', `the file cannot be read: ${messageOf(error)}`);
  }
}

async function hintForMissingFile(path: string, files: Pick<Files, 'type'>): Promise<string> {
  if (path !== defaultFile) return 'check the path';
  const ymlPath = defaultFile.replace(/yaml$/, 'yml');
  if (await files.type(ymlPath)) return `${ymlPath} is there, but has the wrong name: \`mv ${ymlPath} ${defaultFile}\``;
  return '`muster init` writes one from the configuration of this node; to use another file: `--config FILE`';
}
