/** systemd restarts pacemaker before it has first been ready. */
import { expect, test } from 'vitest';
import { pacemaker } from '../../../../src/cluster/unit-names.ts';
import type { Boot } from '../../gate/support/boot.ts';
import { bootWith } from '../../support/verifying.ts';

const crmMon = ['crm_mon', '--one-shot', '--inactive', '--output-as=xml'];

async function crashWhileJoining(...times: readonly number[]): Promise<Boot> {
  const node = await bootWith('services: [corosync, { unit: pacemaker, readyTimeout: 30s }]');
  node.world.cluster.joins = 20_000;
  for (const time of times) node.at(time, () => node.world.systemd.kill(pacemaker, { signal: 9 }));
  return node;
}

test('it gets its readyTimeout once more', async () => {
  const node = await crashWhileJoining(15_000);
  expect((await node.run('up')).code).toBe(0);
});

test('further crashes bring no more time', async () => {
  const node = await crashWhileJoining(15_000, 30_000, 45_000, 60_000);
  expect([(await node.run('up')).code, node.world.host.clock.now()]).toEqual([1, expect.closeTo(45_000, -4)]);
});

test('its passing check counts although muster has missed its return while D-Bus was away', async () => {
  const node = await crashWhileJoining(15_000);
  const { systemd, host } = node.world;
  const online = await readAnswerOfOnlineNode();
  node.at(15_500, () => systemd.loseBus());
  // The simulated crm_mon learns the states through the bus too.
  node.at(36_000, () => host.commands.answer(crmMon, { stdout: online }));
  node.at(50_000, () => systemd.restoreBus());
  expect((await node.run('up')).code).toBe(0);
});

async function readAnswerOfOnlineNode(): Promise<string> {
  const node = await bootWith('');
  await node.run('up');
  const { signal } = new AbortController();
  const answer = node.world.host.commands.run(crmMon, { timeout: 1000, signal });
  await node.pass(1000);
  return (await answer).stdout;
}
