/** Loads the Config of this machine: it finds the files, checks who can write them, and reads them. */
import { parseQuorumOptions, readCorosyncConf } from '../../cluster/corosync-conf.ts';
import { logError, logErrorAndUse } from '../../lib/debug-log.ts';
import { getErrorMessage } from '../../lib/text/phrasing.ts';
import type { FileSystemPort } from '../../system/ports.ts';
import type { ConfigDiagnostic, ConfigProblem } from '../errors/diagnostic.ts';
import { parseConfig, type DetectedOptionalServices, type ParseConfigResult } from '../parse/parse-config.ts';
import {
  decodeUtf8OrUtf16,
  maxConfigFileBytes,
  SourceWithDiagnostics,
  startOfFileSpan,
  type ConfigFileText,
} from '../yaml/source-text.ts';
import { isWorldReadable } from './private-file.ts';
import { findUnsafePermissions } from './trusted-file.ts';

export const defaultConfigPath = '/etc/muster/muster.yaml';
export const configFragmentFolder = '/etc/muster/muster.d';

/**
 * Checks whether a file in /etc/muster/muster.d is a fragment, which must end in .yaml or .yml. Hidden files and other
 * suffixes are ignored, because editors leave such files behind.
 */
export const isConfigFragmentName = (name: string): boolean => /^[^.].*\.ya?ml$/s.test(name);

export interface LoadConfigOptions {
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
  readonly files: Pick<FileSystemPort, 'read' | 'list' | 'entry' | 'type'>;
}

/**
 * The configuration or its problems, together with the texts of the files (`sources`), so that error messages can show
 * the faulty lines.
 */
export type LoadConfigResult = ParseConfigResult & { readonly sources: readonly ConfigFileText[] };

/**
 * Reads muster.yaml and its fragments. A missing, unreadable or invalid file is returned as a list of problems, and
 * never throws.
 */
export async function loadConfig(options: LoadConfigOptions): Promise<LoadConfigResult> {
  const { file, files } = options;
  const mainPath = file ?? defaultConfigPath;
  const fragments = file === undefined ? await listFragments(files) : noFragments;
  const paths = [mainPath, ...fragments.paths];
  const { sources, diagnostics } = await readSources(paths, options);

  const readErrors = [...fragments.diagnostics, ...diagnostics];
  if (readErrors.length === 0) {
    const optionalServices = await detectOptionalServices(files);
    return { sources, ...parseConfig(sources, undefined, optionalServices) };
  }

  // If a fragment is unreadable, the other files are still checked, so that the user sees all problems.
  const hasMainFile = sources[0]?.file === mainPath;
  const parseErrors = hasMainFile ? (parseConfig(sources).diagnostics ?? []) : [];
  return { sources, diagnostics: sortByFile([...readErrors, ...parseErrors], [...paths, configFragmentFolder]) };
}

interface FragmentList {
  readonly paths: readonly string[];
  readonly diagnostics: readonly ConfigDiagnostic[];
}

const noFragments: FragmentList = { paths: [], diagnostics: [] };

export async function listFragments(files: Pick<FileSystemPort, 'list'>): Promise<FragmentList> {
  try {
    const names = (await files.list(configFragmentFolder)) ?? [];
    const fragmentNames = names.filter(isConfigFragmentName).toSorted();
    return { paths: fragmentNames.map(name => `${configFragmentFolder}/${name}`), diagnostics: [] };
  } catch (error) {
    const problem: ConfigProblem = ['unreadable-file', `the folder cannot be read: ${getErrorMessage(error)}`];
    return { paths: [], diagnostics: toFileDiagnostics(configFragmentFolder, problem) };
  }
}

async function readSources(
  paths: readonly string[],
  options: LoadConfigOptions,
): Promise<{ sources: ConfigFileText[]; diagnostics: ConfigDiagnostic[] }> {
  const sources: ConfigFileText[] = [];
  const diagnostics: ConfigDiagnostic[] = [];
  for (const path of paths) {
    const result = await readTrustedFile(path, options);
    const isPrivate = !options.revealing && !(await isWorldReadable(path, options.files));
    if (result.ok) sources.push({ file: path, text: result.text, ...(isPrivate && { isPrivate }) });
    else diagnostics.push(...toFileDiagnostics(path, result.problem));
  }
  return { sources, diagnostics };
}

/** A problem of the whole file has no line of its own, so it points at the first one. */
function toFileDiagnostics(path: string, problem: ConfigProblem): ConfigDiagnostic[] {
  const source = new SourceWithDiagnostics({ file: path, text: '' });
  source.report(startOfFileSpan, ...problem);
  return source.diagnostics();
}

function sortByFile(diagnostics: readonly ConfigDiagnostic[], paths: readonly string[]): ConfigDiagnostic[] {
  const byFile = Map.groupBy(diagnostics, ({ file }) => file);
  return [...new Set(paths)].flatMap(path => byFile.get(path) ?? []);
}

/**
 * Finds out whether corosync.conf has a quorum device and whether pcsd is installed, because both change the default
 * list of services. An unreadable corosync.conf is ignored here and reported elsewhere.
 */
export async function detectOptionalServices(files: LoadConfigOptions['files']): Promise<DetectedOptionalServices> {
  const getUnitFileType = (root: string, unit: string) => files.type(`${root}/systemd/system/${unit}`).catch(logError);
  const isInstalled = async (unit: string) => {
    const types = await Promise.all(['/usr/lib', '/etc', '/lib'].map(root => getUnitFileType(root, unit)));
    // /usr/local comes last, because it may be on a server that hangs.
    return types.some(Boolean) || (await getUnitFileType('/usr/local/lib', unit)) !== undefined;
  };

  const [corosyncConf, hasPacemakerUnit, hasPcsdUnit, pcsdTypeInEtc] = await Promise.all([
    readCorosyncConf(files, maxConfigFileBytes).catch(logError),
    isInstalled('pacemaker.service'),
    isInstalled('pcsd.service'),
    getUnitFileType('/etc', 'pcsd.service'),
  ]);

  // A masked unit is a link to /dev/null.
  const isPcsdMasked = pcsdTypeInEtc === 'character';
  const lacksPacemaker =
    !hasPacemakerUnit && (await isInstalled('corosync.service')) && !(await hasHadPacemaker(files));
  // If no unit of a daemon is found, the units may be in another folder, so pcsd counts as installed.
  const isPcsdInstalled = hasPcsdUnit || !(hasPacemakerUnit || lacksPacemaker);
  const quorumDevice = parseQuorumOptions(corosyncConf ?? '').hasDevice;
  return { quorumDevice, pcsd: isPcsdInstalled && !isPcsdMasked, lacksPacemaker };
}

/** If somebody has removed pacemaker from a node of a cluster, a run has to fail. In doubt that is the case. */
async function hasHadPacemaker(files: LoadConfigOptions['files']): Promise<boolean> {
  return (await files.type('/var/lib/pacemaker').catch(logErrorAndUse('directory'))) !== undefined;
}

type ReadFileResult =
  | { readonly ok: true; readonly text: string }
  | { readonly ok: false; readonly problem: ConfigProblem };

/** Reads a plain file. As root, it refuses a file that other users can change. */
export async function readTrustedFile(path: string, { files, asRoot }: LoadConfigOptions): Promise<ReadFileResult> {
  const refused = (...problem: ConfigProblem): ReadFileResult => ({ ok: false, problem });
  try {
    const type = await files.type(path);
    if (type === undefined)
      return refused('unreadable-file', 'there is no such file', { hint: await hintForMissingFile(path, files) });
    if (type === 'block' || type === 'character')
      return refused('unreadable-file', `this is a ${type} device, not a file`);
    // Reading a FIFO could block.
    if (type !== 'file') return refused('unreadable-file', `this is a ${type}, not a file`);

    const unsafe = asRoot ? await findUnsafePermissions(path, files) : undefined;
    if (unsafe) return refused('untrusted-file', unsafe.message, { hint: `to fix it: ${unsafe.remedy}` });

    // Read up to twice the size limit for muster.yaml, because a file saved as UTF-16 takes twice as many bytes.
    const text = await files.read(path, 2 * maxConfigFileBytes + 4, decodeUtf8OrUtf16);
    return { ok: true, text: text ?? '' };
  } catch (error) {
    return refused('unreadable-file', `the file cannot be read: ${getErrorMessage(error)}`);
  }
}

async function hintForMissingFile(path: string, files: Pick<FileSystemPort, 'type'>): Promise<string> {
  if (path !== defaultConfigPath) return 'check the path';
  const ymlPath = defaultConfigPath.replace(/yaml$/, 'yml');
  if (await files.type(ymlPath))
    return `${ymlPath} is there, but has the wrong name: \`mv ${ymlPath} ${defaultConfigPath}\``;
  return '`muster init` writes one from the configuration of this node; to use another file: `--config FILE`';
}
