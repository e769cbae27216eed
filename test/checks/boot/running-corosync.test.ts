import { expect, test } from 'vitest';
import { joinedIds, nameOf, portOf } from '../../../src/checks/boot/running-corosync.ts';

const settings = new Map([
  ['nodelist.node.0.nodeid', '1'],
  ['nodelist.node.0.name', 'n1'],
  ['nodelist.node.1.nodeid', '2'],
  ['nodelist.node.1.ring0_addr', '10.77.0.12'],
  ['runtime.members.1.status', 'joined'],
  ['runtime.members.2.status', 'left'],
  ['totem.cluster_name', 'joined'],
]);

test('a node without a name is called by its address, or by its id', () => {
  expect(['1', '2', '3'].map(id => nameOf(id, settings))).toEqual(['n1', '10.77.0.12', 'node 3']);
});

test('only the status of a member says that it has joined', () => {
  expect(joinedIds(settings)).toEqual(['1']);
});

test.each<[string, [string, string][], number]>([
  ['knet', [], 5406],
  ['corosync 2', [['totem.rrp_mode', 'passive']], 5405],
  ['a port of its own', [['totem.interface.1.mcastport', '6000']], 6000],
])('the port of the second ring with %s', (_, totem, port) => {
  expect(portOf(1, new Map(totem))).toBe(port);
});
