/** firewalld conflicts with iptables, which has no job when the cluster starts. */
import { expect, test } from 'vitest';
import { pacemaker } from '../../../../src/cluster/unit-names.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { lateBy, waitsForData, type Boot } from '../support/boot.ts';

const [app, firewalld, iptables] = ['app.service', 'firewalld.service', 'iptables.service'];
const withApp = waitsForData('services: [corosync, pacemaker, app]');
const roles = [
  ['a parked unit', { file: waitsForData(), gated: [] }],
  ['a service', { file: withApp, gated: [app] }],
] as const;

async function bootWith(
  role: (typeof roles)[number][1],
  ofApp: Partial<VirtualUnit>,
  ofIptables: Partial<VirtualUnit> = {},
): Promise<Boot> {
  const node = await lateBy(200_000, {
    ...role,
    enabled: [{ name: app, after: [pacemaker], ...ofApp }],
    units: [
      { name: iptables, ...ofIptables },
      { name: firewalld, conflicts: [iptables] },
    ],
  });
  node.systemctl(150_000, 'start', firewalld);
  return node;
}

function listActive(node: Boot): readonly string[] {
  return node.world.systemd.activeUnits([app, firewalld, iptables]);
}

test.for(roles)('%s starts although it is part of the idle unit', async ([, role]) => {
  const node = await bootWith(role, { partOf: [iptables, firewalld] });
  expect([(await node.run('up')).code, listActive(node)]).toEqual([0, [app, firewalld]]);
});

test.for(roles)('%s starts although it requires that unit, if it has finished', async ([, role]) => {
  const node = await bootWith(role, { requires: [iptables] }, { type: 'oneshot', starts: [{ takes: 10 }] });
  expect([(await node.run('up')).code, listActive(node)]).toEqual([0, [app, firewalld]]);
  expect((await node.ports.systemd.unit(iptables)).inactiveExitAt).toBeLessThan(150_000);
});

test.for(roles)('%s stays down if it is part of a unit that has waited', async ([, role]) => {
  const node = await bootWith(role, { partOf: [iptables], wants: [iptables] }, { after: [pacemaker] });
  await node.run('up');
  expect(listActive(node)).toEqual([firewalld]);
});

test('`muster up` later overrules the conflict for a requirement that has waited', async () => {
  const node = await bootWith(roles[1][1], { requires: [iptables] }, { after: [pacemaker] });
  await node.run('up');
  expect(listActive(node)).toEqual([firewalld]);
  await node.pass(10_000);
  node.trigger = 'manual';
  expect([(await node.run('up')).code, listActive(node)]).toEqual([0, [app, iptables]]);
});
