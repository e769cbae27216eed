/** Finds files in /etc/muster that somebody has probably written for muster, but that muster does not read. */
import { dirname } from 'node:path';
import { configFragmentFolder, defaultConfigPath, isConfigFragmentName } from '../../config/load/load-config.ts';
import { logError } from '../../lib/debug-log.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import { maxListedNames } from '../../lib/text/phrasing.ts';
import { shellQuote } from '../../lib/text/shell-quote.ts';
import { replaceControlCharacters } from '../../lib/text/terminal-text.ts';
import type { FileSystemPort } from '../../system/ports.ts';
import type { NodeFacts } from '../checks/node-facts.ts';

/**
 * Matches file names that muster ignores without a warning: backups of editors and package managers, notes, and names
 * such as `x.disabled`.
 */
const leftover =
  /^[.#]|~$|^readme|\.(bak|old|orig|save|swp|tmp|off|disabled|example|sample|md|txt|rpm\w+|(dpkg|ucf)-\w+)$|\.ya?ml[._-]/i;
const similarFileName = /^(muster|config)(\.(ya?ml|conf|cfg))?$/i;
const similarFolderName = /^(conf|muster\.(ya?ml|conf))\.d$/i;

interface Misplaced {
  readonly path: string;
  /**
   * The path to which muster advises moving the ignored file. It is in the folder of fragments, so that the move does
   * not replace muster.yaml.
   */
  readonly shouldBe: string;
}

export async function checkMisplacedConfigFiles({ config, saved }: NodeFacts): Promise<Finding[]> {
  // With `--config FILE`, muster reads only that file, so stray files in /etc/muster do not matter.
  if (config.sources[0] !== defaultConfigPath) return [];
  return (await findMisplacedFiles(saved)).slice(0, maxListedNames).map(({ path, shouldBe }) => ({
    code: 'file-ignored',
    severity: 'warning',
    message: `muster does not read ${replaceControlCharacters(path)}, so it waits for nothing that is in there`,
    remedy: `make it a drop-in: mkdir -p ${configFragmentFolder} && mv -n ${shellQuote(path)} ${shellQuote(shouldBe)}`,
  }));
}

async function findMisplacedFiles(files: Pick<FileSystemPort, 'list'>): Promise<Misplaced[]> {
  const namesIn = async (folder: string) => ((await files.list(folder).catch(logError)) ?? []).toSorted();
  const top = dirname(defaultConfigPath);
  const [beside, fragments] = await Promise.all([namesIn(top), namesIn(configFragmentFolder)]);
  const otherFolders = beside.filter(name => similarFolderName.test(name)).map(name => `${top}/${name}`);
  const inOthers = await Promise.all(
    otherFolders.map(async folder => (await namesIn(folder)).map(name => ({ folder, name }))),
  );

  const found = [
    ...beside
      .filter(name => similarFileName.test(name) && `${top}/${name}` !== defaultConfigPath)
      .map(name => ({ folder: top, name })),
    ...fragments.filter(name => !isConfigFragmentName(name)).map(name => ({ folder: configFragmentFolder, name })),
    ...inOthers.flat(),
  ];
  return found
    .filter(({ name }) => !leftover.test(name))
    .map(({ folder, name }) => ({
      path: `${folder}/${name}`,
      shouldBe: `${configFragmentFolder}/${name.replace(/\.(ya?ml|conf|cfg)$/i, '')}.yaml`,
    }));
}
