/**
 * Without the records of a boot, neither the next run nor the fallback would start the parked units. So a record that a
 * full /run refuses goes to the disk, and a link takes its place. units/muster-fallback/records.sh does the same.
 */
import { chmodSync, mkdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join, parse, relative } from 'node:path';
import { musterRunFolder } from '../../muster-units.ts';
import { getErrorCode } from '../error-code.ts';

const overflowFolder = '/var/lib/muster/overflow';

/** The name of a record ends in the id of the boot. Reports and caches must not make a start wait for the disk. */
export function belongsInOverflow(path: string, error: unknown): boolean {
  const isRecordOfBoot = dirname(path) === musterRunFolder && /\.[0-9a-f]{32}$/.test(path);
  return isRecordOfBoot && getErrorCode(error) === 'ENOSPC';
}

/** A short link needs no space on a tmpfs. Its target lacks the id of the boot, so that old records do not pile up. */
export function writeToOverflow(path: string, text: string, folder = overflowFolder): void {
  const target = join(folder, parse(path).name);
  mkdirSync(folder, { recursive: true, mode: 0o755 });
  replaceSync(target, temporary => {
    writeFileSync(temporary, text, { mode: 0o644 });
    chmodSync(temporary, 0o644);
  });
  replaceSync(path, temporary => symlinkSync(relative(dirname(path), target), temporary));
}

export function writeRecordSync(path: string, text: string): void {
  try {
    replaceSync(path, temporary => writeFileSync(temporary, text));
  } catch (error) {
    if (getErrorCode(error) !== 'ENOSPC') throw error;
    writeToOverflow(path, text);
  }
}

function replaceSync(path: string, create: (temporary: string) => void): void {
  const temporary = `${path}.${process.pid}`;
  try {
    create(temporary);
    renameSync(temporary, path);
  } catch (error) {
    rmSync(temporary, { force: true });
    throw error;
  }
}
