import { expect, it } from 'vitest';
import type { LabNode } from '../lab/lab-node.ts';
import { poll } from '../lab/poll.ts';
import { awaitBootRun, clusterWasNeverStarted, readReport } from '../lab-tier/support/site.ts';
import { useNode } from './support/use-node.ts';

let node: LabNode;
useNode(made => (node = made), { config: 'version: 1\nrejoin: { pause: 30min }\n' });

it('a node pauses after a crash, counted from its own boot, and not after an orderly reboot', async () => {
  const reboot = async () => {
    await node.poweroff();
    await node.boot();
    expect(await awaitBootRun(node)).toBe('active');
  };
  await node.execChecked(['rm', '/usr/local/sbin/muster', '/etc/systemd/system/muster.service']);
  expect(await node.installMuster()).toMatchObject({ exitCode: 0 });
  await reboot();
  await node.crash();
  const before = performance.now();
  await node.boot();
  await poll('the pause', 60_000, async () => (await node.muster(['status'])).stdout.includes('pause after a crash'));
  const sinceBoot = performance.now() - before;
  expect(await clusterWasNeverStarted(node)).toBe(true);
  await node.systemctl('start', 'pacemaker');
  await awaitBootRun(node);
  const paused = (await readReport(node)).events.find(event => event.type === 'stack-paused');
  expect(paused?.delay).toBeLessThan(1_800_000);
  expect(paused?.delay).toBeGreaterThan(1_800_000 - sinceBoot);
  await reboot();
});
