import { expect, test } from 'vitest';
import { conditionPath, linksOf, startsFolder } from '../../src/cluster/enabled.ts';
import { config } from '../findings/support/node.ts';
import { distribution, machine, nextBoot, type Machine } from './support/machine.ts';

const plain = config();
const byMuster = ['corosync.service', 'pacemaker.service'].map(unit => linksOf(unit)[0] ?? '');
const ours = ['pcsd.service', 'muster.service', 'muster-guard.service'];
const ways: [string, (node: Machine) => Promise<unknown>][] = [
  ['an upgrade of the package', node => node.migrate(plain)],
  ['muster install', node => node.install(plain)],
];

async function released(): Promise<Machine> {
  const node = machine();
  await node.installReleased();
  return node;
}

test.each(ways)('%s enables again what 0.1.0 had disabled, by way of muster', async (_, upgrade) => {
  const node = await released();
  expect(nextBoot(node)).toBe('through muster');
  await upgrade(node);
  expect(node.disk()).toMatchObject(
    Object.fromEntries([...byMuster, conditionPath].map(path => [path, expect.anything()])),
  );
  expect([node.enabledUnits(), nextBoot(node)]).toEqual([ours, 'through muster']);
  expect(await node.install(plain)).toEqual(['nothing to do, because muster is installed']);
  expect(await node.migrate(plain)).toEqual([]);
  await node.uninstall();
  expect(node.enabledUnits()).toEqual(distribution);
});

test.each(ways)(
  '%s, killed at any instant, leaves a node that boots, and no corosync alone for a package',
  async (_, upgrade) => {
    for (let changes = 0; ; changes += 1) {
      const node = await released();
      node.killAfter(changes);
      const isWhole = await upgrade(node).then(
        () => true,
        () => false,
      );
      node.killAfter(Infinity);
      expect([changes, nextBoot(node)]).toEqual([changes, 'through muster']);
      const [corosync, pacemaker] = byMuster.map(path => node.tree.content.has(path));
      expect([changes, corosync && !pacemaker]).toEqual([changes, false]);
      await upgrade(node);
      expect([node.enabledUnits(), node.record()?.complete]).toEqual([ours, true]);
      if (!isWhole) continue;
      expect(changes).toBeGreaterThan(8);
      return;
    }
  },
);

test.each(ways)('%s has the links on the disk before the condition that asks for them', async (_, upgrade) => {
  const node = await released();
  await upgrade(node);
  const last = node.changes.findLastIndex(change => change.startsWith('enable '));
  const synced = node.changes.indexOf(`sync ${startsFolder}`);
  expect(synced).toBeGreaterThan(last);
  expect(node.changes.indexOf(`write ${conditionPath}`)).toBeGreaterThan(synced);
});

test('an upgrade leaves alone what somebody has disabled since, and a node that does not start by muster', async () => {
  const node = await released();
  await node.migrate(plain);
  await node.systemd.disable(['corosync.service', 'pacemaker.service']);
  const before = node.disk();
  expect(await node.migrate(plain)).toEqual([]);
  expect([node.disk(), nextBoot(node)]).toEqual([before, 'nothing']);
  const other = machine();
  expect(await other.migrate(plain)).toEqual([]);
  expect(other.enabledUnits()).toEqual(distribution);
});

test.each(ways)(
  '%s, killed when all was done but the record, enables nothing that was disabled since',
  async (_, upgrade) => {
    const node = await released();
    await upgrade(node);
    node.tree.put('/var/lib/muster/install.json', JSON.stringify({ ...node.record(), complete: false }));
    await node.systemd.disable(['corosync.service', 'pacemaker.service']);
    await node.migrate(plain);
    expect([node.enabledUnits(), nextBoot(node), node.record()?.complete]).toEqual([ours, 'nothing', true]);
  },
);

test('pcs has enabled the daemons past 0.1.0: from the upgrade on muster starts them', async () => {
  const node = await released();
  await node.systemd.enable(['corosync.service', 'pacemaker.service']);
  expect(nextBoot(node)).toBe('as before');
  await node.migrate(plain);
  expect([node.enabledUnits(), nextBoot(node)]).toEqual([ours, 'through muster']);
});
