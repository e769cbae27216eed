/**
 * Reads the settings of a daemon from /etc/default (Debian, Ubuntu) or /etc/sysconfig, as systemd reads an
 * EnvironmentFile=.
 */
import type { FileSystemPort } from '../ports.ts';

export interface DaemonEnvironmentFile {
  /** The path of the file, or undefined if the daemon has none. */
  readonly file: string | undefined;
  /** The variables of the file. Empty ones are left out, because the daemons treat them as unset. */
  readonly values: ReadonlyMap<string, string>;
}

export const emptyDaemonEnvironment: DaemonEnvironmentFile = { file: undefined, values: new Map() };

export async function readDaemonEnvironmentFile(
  name: string,
  files: Pick<FileSystemPort, 'read'>,
): Promise<DaemonEnvironmentFile> {
  const paths = [`/etc/default/${name}`, `/etc/sysconfig/${name}`];
  const texts = await Promise.all(paths.map(path => files.read(path)));
  const found = texts.findIndex(text => text !== undefined);
  return { file: paths[found], values: parseEnvironmentFile(texts[found] ?? '') };
}

/**
 * Matches one NAME=value assignment as systemd does. Quotes are special only at the start of the value, and a `#` after
 * the `=` is part of the value, not a comment.
 */
const assignment =
  /^[ \t]*(?![#;])([^=\s]+)[ \t]*=[ \t]*((?:(?:"(?:\\[^]|[^"\\])*"|'[^']*')[ \t]*)*)((?:\\[^]|[^\r\n\\])*)/gm;

export function parseEnvironmentFile(text: string): ReadonlyMap<string, string> {
  const found = [...text.replaceAll('\r', '\n').matchAll(assignment)];
  const all = found.map(([, name = '', quoted = '', rest = '']) => [name, parseValue(quoted, rest)] as const);
  // The last assignment wins, even if it is empty.
  return new Map([...new Map(all)].filter(([, value]) => value !== ''));
}

function parseValue(quoted: string, rest: string): string {
  const parts = Array.from(quoted.matchAll(/"((?:\\[^]|[^"\\])*)"|'([^']*)'/g));
  const unquoted = parts.map(([, double, single = '']) => (double === undefined ? single : unescaped(double, '$`"\\')));
  return unquoted.join('') + unescaped(rest).trimEnd();
}

/**
 * Resolves the backslash escapes of a value, and joins lines that end in a backslash. If `special` is given, as for
 * double-quoted text, a backslash before any other character is kept.
 */
function unescaped(text: string, special?: string): string {
  return text.replace(/\\([^])/g, (both, next: string) => {
    if (next === '\n') return '';
    return special === undefined || special.includes(next) ? next : both;
  });
}
