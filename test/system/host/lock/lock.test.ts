import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, closeSync, openSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { acquireLock } from '../../../../src/system/host/lock.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';

const modeOf = (path: string): number => statSync(path).mode & 0o777;

/** Tries the lock as 0.3.0 does. Closing the descriptor releases it. */
function lockAsEarlier(path: string): { readonly acquired: boolean; readonly descriptor: number } {
  const descriptor = openSync(path, 'a+', 0o644);
  const { status } = spawnSync('flock', ['-n', '3'], { stdio: ['ignore', 'ignore', 'ignore', descriptor] });
  return { acquired: status === 0, descriptor };
}

describe('the lock', () => {
  it('has one holder, whose name others can read', async () => {
    const path = join(temporaryFolder(), 'run', 'lock');
    const first = await acquireLock(path, 'pid 1 since noon');
    expect(await acquireLock(path, 'pid 2 since one')).toEqual({ acquired: false, holder: 'pid 1 since noon' });
    if (!first.acquired) throw new Error('the first one has to get it');
    first.release();
    first.release();
    expect(readFileSync(path, 'utf8')).toBe('');
    const third = await acquireLock(path, 'pid 3');
    expect([third.acquired, readFileSync(path, 'utf8')]).toEqual([true, 'pid 3']);
    if (third.acquired) third.release();
  });

  it('shows the latest text of its holder, and takes none after the release', async () => {
    const path = join(temporaryFolder(), 'lock');
    const lock = await acquireLock(path, 'heartbeat 9');
    if (!lock.acquired) throw new Error('the first one has to get it');
    lock.update('heartbeat 10');
    expect(await acquireLock(path, 'other')).toEqual({ acquired: false, holder: 'heartbeat 10' });
    lock.release();
    lock.update('heartbeat 11');
    expect(readFileSync(path, 'utf8')).toBe('');
  });

  it('takes no flock from the PATH of the caller', async () => {
    const folder = temporaryFolder();
    writeFileSync(join(folder, 'flock'), '#!/bin/sh\nexit 1\n', { mode: 0o755 });
    vi.stubEnv('PATH', folder);
    onTestFinished(() => void vi.unstubAllEnvs());
    const lock = await acquireLock(join(folder, 'lock'), 'us');
    expect(lock.acquired).toBe(true);
    if (lock.acquired) lock.release();
  });

  it('is free after its holder is killed, although the file still names it', async () => {
    const path = join(temporaryFolder(), 'lock');
    const lock = new URL('../../../../src/system/host/lock.ts', import.meta.url).href;
    const program = `const { acquireLock } = await import(process.argv[1]);
      const { acquired } = await acquireLock(process.argv[2], 'a very long story of a holder that is dead by now');
      console.log(acquired);
      setInterval(() => undefined, 1000);`;
    const holder = spawn(process.execPath, ['--input-type=module', '-e', program, lock, path], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    onTestFinished(() => void holder.kill('SIGKILL'));
    const [said] = (await once(holder.stdout, 'data')) as [Buffer];
    expect(said.toString()).toBe('true\n');
    expect(await acquireLock(path, 'us')).toMatchObject({ acquired: false });
    holder.kill('SIGKILL');
    await once(holder, 'exit');
    const ours = await acquireLock(path, 'us');
    expect([ours.acquired, readFileSync(path, 'utf8')]).toEqual([true, 'us']);
    if (ours.acquired) ours.release();
  });

  it('cannot be opened by other users', async () => {
    const path = join(temporaryFolder(), 'lock');
    const lock = await acquireLock(path, 'us');
    if (lock.acquired) lock.release();
    expect(modeOf(path)).toBe(0o600);
  });

  it('of an upgrade closes both lock files of 0.3.0 to other users', async () => {
    const folder = temporaryFolder();
    const paths = [join(folder, 'lock'), join(folder, 'install.lock')];
    for (const path of paths) {
      writeFileSync(path, '');
      chmodSync(path, 0o644);
    }
    const lock = await acquireLock(join(folder, 'install.lock'), '');
    if (lock.acquired) lock.release();
    expect(paths.map(modeOf)).toEqual([0o600, 0o600]);
  });

  it('yields to a run of 0.3.0, and keeps one out', async () => {
    const path = join(temporaryFolder(), 'lock');
    const first = lockAsEarlier(path);
    writeFileSync(path, 'them');
    expect(await acquireLock(path, 'us')).toEqual({ acquired: false, holder: 'them' });
    closeSync(first.descriptor);

    const ours = await acquireLock(path, 'us');
    const second = lockAsEarlier(path);
    closeSync(second.descriptor);
    expect([ours.acquired, second.acquired, readFileSync(path, 'utf8')]).toEqual([true, false, 'us']);
    if (ours.acquired) ours.release();
  });

  it('works on a full disk, where the holder cannot be recorded', async () => {
    const lock = await acquireLock('/dev/full', 'us');
    expect(lock.acquired).toBe(true);
    if (lock.acquired) lock.release();
  });

  it('says which file it could not open', async () => {
    const file = join(temporaryFolder(), 'file');
    writeFileSync(file, '');
    await expect(acquireLock(join(file, 'lock'), 'us')).rejects.toThrow(file);
  });
});
