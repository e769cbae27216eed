/** Which version is packaged, for which machine, and of when it is. */
import { execFileSync } from 'node:child_process';
import { readFileSync, statSync } from 'node:fs';
import { architectures, getExecutablePath, ownArchitecture, type Architecture } from './architectures.ts';
import { root } from './description.ts';

export interface Release {
  /** As npm writes it, `1.0.0-rc.1`. */
  readonly version: string;
  /** As both package managers sort it: `1.0.0~rc.1` is before `1.0.0`. */
  readonly deb: string;
  readonly rpm: string;
  readonly architecture: Readonly<Record<'node' | 'deb' | 'rpm', string>>;
  /** The program that goes into the packages. */
  readonly executable: string;
  /** The time of everything in the packages: the same source makes the same bytes. */
  readonly date: Date;
}

export function currentRelease(machine?: Architecture): Release {
  const { version } = JSON.parse(readFileSync(`${root}package.json`, 'utf8')) as { version: string };
  return createRelease(version, machine);
}

export function createRelease(version: string, machine: Architecture = ownArchitecture()): Release {
  const architecture = { node: machine, ...architectures[machine] };
  const sorted = version.replace('-', '~');
  return {
    version,
    deb: sorted,
    rpm: sorted.replaceAll('-', '.'),
    architecture,
    executable: getExecutablePath(machine),
    date: sourceDate(),
  };
}

/** https://reproducible-builds.org/docs/source-date-epoch/, else the time of the last commit. */
function sourceDate(): Date {
  const epoch = process.env['SOURCE_DATE_EPOCH'];
  const seconds = epoch === undefined ? commitTime() : Number(epoch);
  if (!Number.isSafeInteger(seconds)) throw new Error(`SOURCE_DATE_EPOCH is ${epoch ?? ''}, not a number of seconds`);
  return new Date(seconds * 1000);
}

function commitTime(): number {
  try {
    const git = ['-C', root, 'log', '-1', '--format=%ct'];
    return Number(execFileSync('git', git, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] }));
  } catch {
    return Math.floor(statSync(`${root}package.json`).mtimeMs / 1000);
  }
}
