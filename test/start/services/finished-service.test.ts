import { expect, test } from 'vitest';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';
import { failsAtFirst, lateBy, waitsForData, type Boot } from '../gate/support/boot.ts';

const vlan: VirtualUnit = { name: 'vlan.service', type: 'oneshot' };

/** The gate does not hold the unit back, so systemd runs it at once. */
function bootWith(unit: VirtualUnit): Promise<Boot> {
  return lateBy(20_000, { file: waitsForData('services: [vlan, corosync, pacemaker]'), enabled: [unit] });
}

const countRequests = (node: Boot): number => node.requests().filter(request => request === 'start vlan').length;

test('a boot does not repeat a oneshot that systemd has run', async () => {
  const node = await bootWith(vlan);
  node.systemctl(1000, 'start', vlan.name);
  expect([(await node.run('up')).code, countRequests(node)]).toEqual([0, 0]);
});

test('it repeats one that has failed, even after `systemctl reset-failed`', async () => {
  const node = await bootWith({ ...vlan, ...failsAtFirst });
  node.at(10_000, () => void node.world.systemd.resetFailed(vlan.name));
  expect([(await node.run('up')).code, countRequests(node)]).toEqual([0, 1]);
});

test('a typed run repeats it', async () => {
  const node = await bootWith(vlan);
  node.systemctl(1000, 'start', vlan.name);
  node.trigger = 'manual';
  expect([(await node.run('up')).code, countRequests(node)]).toEqual([0, 1]);
});
