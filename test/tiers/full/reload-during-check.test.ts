/** A missing corosync ends the wait of the boot, so a reload of systemd must not make a program look missing. */
import { expect, test } from 'vitest';
import { buildSystemdRunCommand, parseSystemdRunResult } from '../../../src/system/host/programs/run-program.ts';
import {
  convertShellExitToSpawnError,
  wrapInCleanEnvironment,
} from '../../../src/system/host/programs/through-shell.ts';
import { Lab } from '../../harnesses/lab/lab.ts';

test('a check that a reload has overtaken either runs or names the reload', async () => {
  await using lab = await Lab.create({ daemons: 'dummy' });
  const node = lab.node('n1');
  await node.boot();
  await node.waitForBoot();
  const unit = 'check.service';
  const command = buildSystemdRunCommand(wrapInCleanEnvironment(['/bin/true'], {}), { unit, timeout: 60_000 });
  const { stdout, stderr, exitCode } = await node.exec(
    command.toSpliced(1, 0, '--property=ExecStartPre=/bin/systemctl daemon-reload'),
  );
  const ofSystemdRun = { stdout, stderr, exitCode, signal: undefined, timedOut: false, spawnError: undefined };
  const result = convertShellExitToSpawnError(parseSystemdRunResult(ofSystemdRun, unit, 4096));
  expect([0, 'systemd has reloaded in that moment'], stderr).toContain(result.spawnError ?? result.exitCode);
});
