import { mkdtemp, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { createSdNotifier } from '../../../src/system/host/sd-notify.ts';

/** A program in the place of systemd-notify. */
async function program(script: string): Promise<{ path: string; folder: string }> {
  const folder = await mkdtemp(join(tmpdir(), 'muster-notify-'));
  const path = join(folder, 'systemd-notify');
  await writeFile(path, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  return { path, folder };
}

describe('sd_notify', () => {
  it('passes the assignments and NOTIFY_SOCKET to the program', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'muster-notify-'));
    const { path } = await program(`printf '%s\\n' "$NOTIFY_SOCKET" "$@" >${folder}/told`);
    await createSdNotifier(
      { NOTIFY_SOCKET: '/run/n' },
      path,
    )?.(['STATUS=waiting for "a"; $b', 'EXTEND_TIMEOUT_USEC=1']);
    expect(await readFile(join(folder, 'told'), 'utf8')).toBe(
      '/run/n\nSTATUS=waiting for "a"; $b\nEXTEND_TIMEOUT_USEC=1\n',
    );
  });

  it('is unavailable without NOTIFY_SOCKET', () => {
    expect(createSdNotifier({})).toBeUndefined();
    expect(createSdNotifier({ NOTIFY_SOCKET: '' })).toBeUndefined();
  });

  it('hides NOTIFY_SOCKET from other programs', () => {
    const environment = { NOTIFY_SOCKET: '/run/n', PATH: '/bin' };
    createSdNotifier(environment);
    expect(environment).toEqual({ PATH: '/bin' });
  });

  it.each([
    ['fails', 'exit 1'],
    ['is killed', 'kill -9 $$'],
  ])('resolves if the program %s', async (_, script) => {
    const { path } = await program(script);
    await expect(createSdNotifier({ NOTIFY_SOCKET: '/run/n' }, path)?.(['STATUS=x'])).resolves.toBeUndefined();
  });

  it('resolves if the program is missing or the text cannot be sent', async () => {
    const notify = createSdNotifier({ NOTIFY_SOCKET: '/run/n' }, '/nonexistent/systemd-notify');
    await expect(notify?.(['STATUS=x'])).resolves.toBeUndefined();
    await expect(notify?.(['STATUS=\0'])).resolves.toBeUndefined();
  });
});
