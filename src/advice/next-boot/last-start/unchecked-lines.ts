/**
 * Returns the part of a file whose change no check can judge. A line is left out only if a tool validates it, or if no
 * value of it can fail a start.
 */
import { isAutomount, isNoauto, parseFstab, type FstabEntry } from '../../../cluster/storage/fstab.ts';
import { alwaysMountedPathPattern } from '../prerequisites/mounts.ts';
import { isBindMount, isMountBootCritical } from '../storage/fstab.ts';

/** Only blanks and tabs are layout, because the programs take a no-break space for a letter. */
function splitLines(text: string): string[] {
  const lines = text.split(/\r?\n/).map(line => line.replaceAll(/[ \t]+/g, ' ').replaceAll(/^ | $/g, ''));
  return lines.filter((line, index) => !/^([#;]|$)/.test(line) || isContinued(lines[index - 1]));
}

function isContinued(line = ''): boolean {
  return line.endsWith('\\') && !/^[#;]/.test(line);
}

function isWholeLine(index: number, lines: readonly string[]): boolean {
  return !isContinued(lines[index]) && !isContinued(lines[index - 1]);
}

export function stripCommentsAndWhitespace(text: string): string {
  return splitLines(text).join('\n');
}

/** The interpreter, the indentation and the line ends of a script all count. */
export function stripScriptComments(text: string): string {
  const lines = text.split('\n');
  const counts = (line: string, index: number) =>
    index === 0 || !/^[ \t]*(#|$)/.test(line) || isContinued(lines[index - 1]);
  return lines.filter(counts).join('\n');
}

export function extractUdevNamingRules(text: string): string {
  return splitLines(text)
    .filter(line => /\b(NAME|SYMLINK)[+:]?=/.test(line))
    .join('\n');
}

/** `systemd-analyze verify` reports the values of these with which systemd would refuse a unit or drop its job. */
const judgedBySystemd = [
  ...['After', 'Before', 'Wants', 'PartOf', 'WantedBy', 'RequiredBy', 'OnFailure'],
  ...['Restart', 'KillMode', 'ExecStop', 'ExecStopPost', 'ExecReload'],
];
/** The settings for the CPU are not among these, because they can take real-time scheduling from corosync and sbd. */
const harmless = [
  ...['Description', 'Documentation', 'RestartSec', 'TimeoutStopSec', 'KillSignal', 'LimitCORE', 'OOMScoreAdjust'],
  ...[
    'SyslogIdentifier',
    'SyslogFacility',
    'SyslogLevel',
    'LogLevelMax',
    'LogRateLimitIntervalSec',
    'LogRateLimitBurst',
  ],
  ...['MemoryAccounting', 'TasksAccounting', 'IOAccounting', 'IPAccounting', 'IOWeight'],
];
const coveredKeys: ReadonlySet<string> = new Set([...judgedBySystemd, ...harmless]);
const unitSectionKey = /^(Requi|BindsTo|Conflicts|Condition|Assert|DefaultDependencies)/;

/** systemd ignores a setting in the wrong section, so a line outside its usual section is given with that section. */
export function stripHarmlessUnitSettings(text: string): string {
  const lines = splitLines(text);
  const unchecked: string[] = [];
  let section = '[]';
  for (const [index, line] of lines.entries()) {
    const key = /^(\w+) ?=/.exec(line)?.[1] ?? '';
    const usualSection = unitSectionKey.test(key) ? '[Unit]' : '[Service]';
    const isWhole = isWholeLine(index, lines);
    if (isWhole && /^\[(Unit|Service|Install)\]$/.test(line)) section = line;
    else if (!isWhole || !coveredKeys.has(key)) unchecked.push(section === usualSection ? line : section + line);
  }
  return unchecked.join('\n');
}

/** An open quote would swallow the following lines. */
const coveredVariable = /^(COROSYNC_OPTIONS|PCMK_(debug|log|trace|blackbox)\w*)=([^"']*|"[^"]*"|'[^']*')$/;

export function stripHarmlessEnvironmentVariables(text: string): string {
  return splitLines(text)
    .filter((line, index, lines) => !coveredVariable.test(line) || !isPlain(line) || !isWholeLine(index, lines))
    .join('\n');
}

function isPlain(line: string): boolean {
  return /^[ -~]*$/.test(line);
}

/** `awaited` are the units of the prerequisites. */
export function extractUncheckedFstabEntries(text: string, awaited: ReadonlySet<string>): string {
  const mounts = parseFstab(text).filter(line => isUncheckedMount(line, awaited));
  const lines = text.split('\n').map(line => line.replaceAll(/[ \t]+/g, ' ').replaceAll(/^ | $/g, ''));
  const malformed = lines.filter(line => !/^(#|\r?$)/.test(line) && !fstabLine.test(line));
  return [...mounts.map(line => JSON.stringify(line)), ...malformed].sort().join();
}

/** A carriage return or a comment does no harm behind the numbers. */
const fstabLine = /^[!-~]+ (\/[!-~]*|none|swap) [\w.,-]+ [!-~]+(( \d+){1,2}( #.*)?\r?)?$/;

/** A mount in or over these folders may hide the programs, settings or state of the daemons and resources. */
const systemFolders = /^\/(etc|usr|opt|var\/lib)(\/|$)|^\/var(\/log(\/(corosync|cluster|pacemaker))?)?$/;

function isUncheckedMount(line: FstabEntry, awaited: ReadonlySet<string>): boolean {
  const hasOption = (pattern: RegExp) => line.options.some(option => pattern.test(option));
  // What these options do to the boot depends on other units, and on the version of systemd.
  if (hasOption(/^x-systemd\.(required-by|before)=/)) return true;
  if (hasOption(/^x-systemd\.wanted-by=/) && !line.options.includes('nofail')) return true;

  if (isNoauto(line) && !isAutomount(line) && !awaited.has(line.unit ?? '')) return false;
  if (alwaysMountedPathPattern.test(line.path) || systemFolders.test(line.path)) return true;
  if (!isMountBootCritical(line) && !awaited.has(line.unit ?? '')) return false;
  const isTried = line.type === 'tmpfs' || isBindMount(line);
  return !isTried || hasOption(/^x-systemd\./);
}
