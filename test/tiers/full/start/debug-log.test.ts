import { expect } from 'vitest';
import { executable } from '../../../harnesses/lab/lab-node.ts';
import { awaitBootRun, readReport } from '../../lab/support/site.ts';
import { it } from '../../node/support/gated-node.ts';

it('the kernel command line switches the debug log on for one boot, and it shows no secret', async ({ node }) => {
  await node.write('/etc/muster/muster.yaml', 'version: 1\nprerequisites:\n  - command: [echo, hunter2]\n', 0o600);
  await node.boot();
  await node.execChecked([executable, 'install']);
  const bootAndRead = async (cmdline: readonly string[]): Promise<string> => {
    await node.poweroff();
    await node.boot({ cmdline });
    expect(await awaitBootRun(node)).toBe('active');
    return await node.execChecked(['journalctl', '--boot', '--identifier=muster', '--priority=7..7']);
  };

  const log = await bootAndRead(['systemd.setenv=MUSTER_DEBUG=1']);
  expect(log).toMatch(/debug [\d.]+s: program `echo`: exit 0 after [\d.]+ ms/);
  expect(log).toMatch(/D-Bus CancelJob\(\d+\) at \S+: reply after [\d.]+ ms/);
  expect(log).not.toContain('hunter2');
  expect((await readReport(node)).findings).toEqual([]);
  expect(await bootAndRead([])).not.toContain('debug ');
});
