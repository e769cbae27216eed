/**
 * Keeps log lines from users who may not read the journal. Everybody can read a stored report, so one that quotes a log is
 * stored twice: without those lines, and whole in a file for root.
 */
import { hash } from 'node:crypto';
import { extractPossibleExitReasons, logQuotePrefixes } from '../../cluster/logs/unit-log.ts';
import { logError } from '../../lib/debug-log.ts';
import { redactSecrets } from '../../lib/text/redact.ts';
import type { FileSystemPort } from '../../system/ports.ts';

const placeholder = '(only root can read it)';
const leads = Object.values(logQuotePrefixes).join('|');
/** Nothing marks the end of a quotation, so the rest of the text goes too. */
const quotationPattern = new RegExp(`(${leads}).*`, 's');
const logContentPattern = new RegExp(`"(log|lines)":\\["|"cause":\\{|${leads}`);

/** Returns a function that removes from a text what it quotes of these logs, or of any other. */
export function createLogQuoteRedactor(logs: readonly (readonly string[])[]): (text: string) => string {
  const phrases = new Set(logs.flatMap(extractPossibleExitReasons).flatMap(phrase => [phrase, redactSecrets(phrase)]));
  const longestFirst = [...phrases].filter(phrase => phrase !== '').sort((a, b) => b.length - a.length);
  return text =>
    longestFirst
      .reduce((rest, phrase) => rest.replaceAll(`: ${phrase}`, `: ${placeholder}`), text)
      .replace(quotationPattern, `$1${placeholder}`);
}

/** The JSON may hold runs of other versions, so this relies on nothing but the names of keys. */
function removeLogs(json: string): string {
  const logs: string[][] = [];
  const stripped: unknown = JSON.parse(json, function (this: object, key, value: unknown) {
    if (key === 'seen' && 'why' in this) return placeholder;
    if (!['log', 'lines'].includes(key) || !Array.isArray(value)) return value;
    logs.push(value.filter(line => typeof line === 'string'));
    return [];
  });
  const remove = createLogQuoteRedactor(logs);
  return `${JSON.stringify(stripped, (_, value: unknown) => (typeof value === 'string' ? remove(value) : value))}\n`;
}

export function getPrivateCopyPath(path: string): string {
  return path.replace(/\.json$/, '.private.json');
}

/** The private file names the public one by its digest, so a reader never takes an outdated one. */
const formatPrivateHeader = (publicJson: string): string => `{"public":"${hash('sha256', publicJson)}","whole":`;

export async function writeReportFile(
  files: Pick<FileSystemPort, 'write'>,
  path: string,
  document: object,
): Promise<void> {
  const fullJson = `${JSON.stringify(document)}\n`;
  if (!logContentPattern.test(fullJson)) return files.write(path, fullJson);

  const publicJson = removeLogs(fullJson);
  // On a disk that is nearly full, the report matters more than its log lines.
  await files.write(getPrivateCopyPath(path), `${formatPrivateHeader(publicJson)}${fullJson}}`, 0o600).catch(logError);
  await files.write(path, publicJson);
}

/** Returns the JSON of a file of `writeReportFile`, with its log lines if this user may read them. */
export async function readReportFile(files: Pick<FileSystemPort, 'read'>, path: string): Promise<string | undefined> {
  const publicJson = await files.read(path, Infinity);
  if (publicJson === undefined) return undefined;
  const copy = await files.read(getPrivateCopyPath(path), Infinity).catch(logError);
  if (copy === undefined || !copy.endsWith('\n}')) return publicJson;
  const head = formatPrivateHeader(publicJson);
  return copy.startsWith(head) ? copy.slice(head.length, -1) : publicJson;
}
