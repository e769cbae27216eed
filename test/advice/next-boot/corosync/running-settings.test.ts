import { expect, test } from 'vitest';
import {
  corosyncCmapctlCommand,
  getCorosyncNodeName,
  getLastReloadStatus,
  getRingPort,
  hasSeenNoPeer,
  listJoinedNodeIds,
  readCorosyncMembership,
} from '../../../../src/advice/next-boot/corosync/running-settings.ts';
import { afterReload, cmap, ring, socketLine } from '../support/ring.ts';
import { askNode, mergeSetups, type Setup } from '../support/running-node.ts';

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
  expect(['1', '2', '3'].map(id => getCorosyncNodeName(id, settings))).toEqual(['n1', '10.77.0.12', 'node 3']);
});

test('only the status of a member says that it has joined', () => {
  expect(listJoinedNodeIds(settings)).toEqual(['1']);
});

test.each<[string, [string, string][], number]>([
  ['knet', [], 5406],
  ['corosync 2', [['totem.rrp_mode', 'passive']], 5405],
  ['a port of its own', [['totem.interface.1.mcastport', '6000']], 6000],
])('the port of the second ring with %s', (_, totem, port) => {
  expect(getRingPort(1, new Map(totem))).toBe(port);
});

test('asks for every section that is compared', () => {
  expect(corosyncCmapctlCommand.join(' ')).toBe(
    'corosync-cmapctl totem. quorum. nodelist. system. nozzle. resources.watchdog_ config. runtime.members. runtime.totem.pg.mrp.srp.members. runtime.votequorum.',
  );
});

test.each([
  ['', '', 'none'],
  ['0', '', 'unreported'],
  ['0', '1', 'succeeded'],
  ['0', '7', 'failed'],
  ['1', '1', 'failed'],
])('a reload with the progress %j and the status %j: %s', (progress, status, result) => {
  const keys = Object.entries({ 'config.totemconfig_reload_in_progress': progress, 'config.reload_status': status });
  expect(getLastReloadStatus(new Map(keys.filter(([, value]) => value !== '')))).toBe(result);
});

const answering = (stdout: string): Setup => mergeSetups(ring, { commands: { 'corosync-cmapctl': { stdout } } });

test.each<[string, Setup, string | undefined, boolean]>([
  ['two nodes', ring, '10.77.0.12', false],
  ['corosync 2', answering(cmap.replaceAll('members', 'totem.pg.mrp.srp.members')), '10.77.0.12', false],
  ['a moved peer', answering(cmap.replace('= 10.77.0.12', '= 10.77.0.13')), '10.77.0.13', false],
  ['a peer with a name', answering(cmap.replace('= 10.77.0.12', '= n2')), '10.77.0.12', false],
  ['a peer that has left', answering(`${cmap}runtime.members.2.status (str) = left`), undefined, false],
  ['a peer that never came', answering(cmap.replaceAll(/.*members\.2.*/g, '')), undefined, true],
  ['a cluster of one', {}, undefined, false],
  ['a remote node', { ...ring, file: 'services: [pacemaker_remote]' }, undefined, false],
])('the peers of %s', async (_, setup, address, isAlone) => {
  expect((await askNode(setup, readCorosyncMembership))?.peers[0]?.addresses.get(0)).toBe(address);
  expect(await askNode(setup, hasSeenNoPeer)).toBe(isAlone);
});

test.each([
  ['knet', socketLine('10.77.0.11:5404') + socketLine('10.77.0.11:5405'), 5405, false],
  ['udpu', socketLine('10.77.0.11:40000') + socketLine('10.77.0.11:5415'), 5415, false],
  ['udp', socketLine('10.77.0.11:5405'), 5405, true],
  ['', socketLine('10.77.0.11:5405'), 5405, true],
  ['knet', socketLine('10.77.0.11:123', 'ntpd') + socketLine('[fd00::1]:5406'), 5405, true],
])('after a reload, %j with the sockets %j uses the port %d', async (transport, stdout, port, hasDoubt) => {
  const commands = {
    ss: { stdout },
    ...afterReload(),
    'corosync-cfgtool -s': { stdout: `ID 1, transport ${transport}` },
  };
  const found = (await askNode(mergeSetups(ring, { commands }), readCorosyncMembership))!;
  expect([getRingPort(0, found.settings), found.doubt !== undefined]).toEqual([port, hasDoubt]);
});
