import { expect, it } from 'vitest';
import { gateUnit } from '../../../../src/system/muster-units.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { poll } from '../../../harnesses/lab/poll.ts';
import { awaitBootRun, clusterWasNeverStarted, readReport } from '../support/site.ts';

it('a node pauses after a crash, counted from its own boot, and not after an orderly reboot', async () => {
  await using lab = await Lab.create({ daemons: 'dummy-pcsd' });
  const node = lab.node('n1');
  const reboot = async () => {
    await node.poweroff();
    await node.boot();
    expect(await awaitBootRun(node)).toBe('active');
  };
  await node.write('/etc/muster/muster.yaml', 'version: 1\nrejoin: { pause: 30min }\n');
  await node.boot();
  await node.waitForBoot();
  expect(await node.installMuster()).toMatchObject({ exitCode: 0 });
  await reboot();
  await node.crash();
  const before = performance.now();
  await node.boot();
  await poll('the pause', 60_000, async () => (await node.muster(['status'])).stdout.includes('pause after a crash'));
  const sinceBoot = performance.now() - before;
  // muster parks the jobs of the boot, and would cancel a start that has merged with them.
  await node.waitForUnit(gateUnit, 'inactive');
  expect(await clusterWasNeverStarted(node)).toBe(true);
  await node.systemctl('start', 'pacemaker');
  await awaitBootRun(node);
  const paused = (await readReport(node)).events.find(event => event.type === 'stack-paused');
  expect(paused?.delay).toBeLessThan(1_800_000);
  expect(paused?.delay).toBeGreaterThan(1_800_000 - sinceBoot);
  await reboot();
});
