import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { suites } from '../../harnesses/lab/debian-tree.ts';
import { poll } from '../../harnesses/lab/poll.ts';
import { PrivateManager } from './support/private-manager.ts';

/**
 * The boot unit as it is shipped, with a script in the place of muster, and without the sandbox, for which a private manager has not
 * all devices: test/tiers/lab/boot/sandbox.test.ts receives heartbeats from it.
 */
async function bootUnit(script: string): Promise<string> {
  const text = await readFile(join(import.meta.dirname, '../../../units/muster.service'), 'utf8');
  return text
    .replace(/^# The sandbox of muster.*(?=^\[Install\])/ms, '')
    .replace(/^ExecStart=.*$/m, `ExecStart=/bin/bash -c '${script}'`)
    .replace(/^TimeoutStartSec=.*$/m, 'TimeoutStartSec=2s');
}

const systemds = [
  { suite: 'bookworm', version: 252 },
  { suite: 'trixie', version: 257 },
] as const;

describe.each(systemds.filter(({ suite }) => suites.includes(suite)))(
  'the boot unit on systemd $version',
  ({ suite }) => {
    it('accepts notifications from a child of muster, and keeps running while heartbeats come', async () => {
      const script =
        'for i in 1 2 3 4 5; do systemd-notify STATUS=wait-$$i EXTEND_TIMEOUT_USEC=2000000; sleep 1; done; systemd-notify STATUS=done';
      const units = { 'muster.service': await bootUnit(script) };
      await using manager = await PrivateManager.start({ scope: 'system', suite, units });
      await manager.systemctlChecked('start', 'muster.service');
      const shown = await manager.systemctlChecked('show', '-p', 'ActiveState,NRestarts,StatusText', 'muster.service');
      expect(shown.split('\n').toSorted()).toEqual(['ActiveState=active', 'NRestarts=0', 'StatusText=done']);
    });

    it.each([
      ['kills one that is silent, whatever it does with SIGTERM, and begins again', ''],
      // systemd 239 and 245 do so, because they do not know TimeoutStartFailureMode=.
      ['begins again after a SIGTERM at the end of the time', 'TimeoutStartFailureMode=kill\n'],
    ])('%s', async (_, unknown) => {
      const script = 'trap "exit 143" TERM; echo $$$$ >>/run/begun; while :; do sleep 0.1; done';
      const units = { 'muster.service': (await bootUnit(script)).replace(unknown, '') };
      await using manager = await PrivateManager.start({ scope: 'system', suite, units });
      await manager.systemctlChecked('start', '--no-block', 'muster.service');
      await poll('it begins again', 15_000, async () => {
        const begun = await manager.exec(['cat', '/run/begun']);
        return begun.stdout.trim().split('\n').length > 1;
      });
      expect(await manager.systemctlChecked('show', '--value', '-p', 'NRestarts', 'muster.service')).not.toBe('0');
    });

    it('does not restart after a SIGTERM from an administrator', async () => {
      const script = 'trap "exit 143" TERM; systemd-notify STATUS=waits; while :; do sleep 0.1; done';
      const text = (await bootUnit(script)).replace('TimeoutStartSec=2s', 'TimeoutStartSec=1h');
      await using manager = await PrivateManager.start({ scope: 'system', suite, units: { 'muster.service': text } });
      await manager.systemctlChecked('start', '--no-block', 'muster.service');
      const show = async (name: string) =>
        await manager.systemctlChecked('show', '--value', '-p', name, 'muster.service');
      await poll('it waits', 15_000, async () => (await show('StatusText')) === 'waits');
      await manager.systemctlChecked('kill', '--kill-who=main', 'muster.service');
      await poll('it has ended', 15_000, async () => (await show('ActiveState')) !== 'activating');
      expect([await show('ActiveState'), await show('SubState'), await show('Result')]).toEqual([
        'active',
        'exited',
        'success',
      ]);
    });
  },
);
