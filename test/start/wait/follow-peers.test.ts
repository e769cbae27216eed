import { describe } from 'vitest';
import { defaultCorosyncConfPath } from '../../../src/cluster/corosync-conf.ts';
import { cibPath } from '../../../src/cluster/pacemaker/cib.ts';
import { cib } from '../../advice/support/cib.ts';
import { corosyncConf } from '../../harnesses/lab/cluster-files.ts';
import { event } from '../support/needs.ts';
import { schedules, type Schedule } from '../support/schedule.ts';
import type { World } from '../support/world.ts';

const n2 = '10.77.0.12:5405';
const neighbours = ['ip', 'neighbour', 'show', 'nud', 'incomplete', 'nud', 'failed'];
const startsOn = (peer: string) => (world: World) => world.host.network.setUdp(peer, 'silent');
const stopsOn = (peer: string) => (world: World) => world.host.network.setUdp(peer, 'refused');

/** This node is n1. n2 is up with its cluster stopped, and n3 is off. */
function site(conf = corosyncConf(3), options: Readonly<Record<string, string>> = {}): Partial<Schedule> {
  return {
    needs: { san: event('met 100s', { required: false, timeout: '300s' }) },
    deadline: '600s',
    services: ['corosync.service', 'pacemaker.service'],
    stack: { followPeers: true },
    earlier: world => {
      const { files, commands } = world.host;
      files.put(defaultCorosyncConfPath, { text: conf });
      files.put(cibPath, { text: cib('', { 'stonith-enabled': 'true', ...options }) });
      files.put('/proc/sys/kernel/hostname', { text: 'n1\n' });
      commands.answer(neighbours, { stdout: '10.77.0.13 dev host0 FAILED\n' });
      stopsOn(n2)(world);
      return Promise.resolve();
    },
  };
}

function startsAt(second: number, outcome: string): string[] {
  return [`${second}s start corosync`, `${second + 0.3}s start pacemaker`, `${second + 2.3}s ${outcome} 0`];
}
const withTheStorage = startsAt(100, 'ready');
const peerStarts = { '19s': startsOn(n2) };

/** The ring address comes after 10 s. Until then no answer of n2 arrives. */
function lateRing(hostname: string): Partial<Schedule> {
  return {
    ...site(),
    earlier: async world => {
      await site().earlier?.(world);
      const { files, network, clock } = world.host;
      files.put('/proc/sys/kernel/hostname', { text: hostname });
      for (const address of ['10.77.0.11', '10.77.0.12', '10.77.0.13']) network.setLocal(address, false);
      network.setUdp('10.77.0.11:5405', 'refused');
      network.setUdp(n2, 'silent');
      clock.schedule(10_000, () => network.setLocal('10.77.0.11', true));
    },
  };
}

describe.each(['n1', 'not-in-the-nodelist'])('followPeers with a late ring address on the host %s', hostname => {
  schedules([
    { ...lateRing(hostname), title: 'waits for the storage', happens: { '10s': stopsOn(n2) }, comes: withTheStorage },
    {
      ...lateRing(hostname),
      title: 'asks again if the first answer is lost',
      happens: { '10.5s': stopsOn(n2) },
      comes: withTheStorage,
    },
    { ...lateRing(hostname), title: 'follows a peer that runs', comes: startsAt(12, 'degraded') },
  ]);
});

describe('followPeers', () => {
  schedules([
    { ...site(), title: 'waits for the storage while no peer runs its cluster', comes: withTheStorage },
    {
      ...site(),
      title: 'starts half a dc-deadtime after it last knew that no peer ran',
      happens: peerStarts,
      comes: startsAt(27.5, 'degraded'),
      tells: ['prerequisite-late san 27.5s'],
    },
    {
      ...site(),
      title: 'does not wait behind a peer that ran first, whose dc-deadtime may be nearly over',
      earlier: async world => {
        await site().earlier?.(world);
        startsOn(n2)(world);
      },
      comes: startsAt(2, 'degraded'),
    },
    {
      ...site(corosyncConf(1)),
      title: 'follows a peer of a corosync.conf that comes late',
      happens: {
        '2s': ({ host }) => host.files.put(defaultCorosyncConfPath, { text: corosyncConf(3) }),
        '1s': startsOn(n2),
      },
      comes: startsAt(5, 'degraded'),
    },
    {
      ...site(corosyncConf(3), { 'dc-deadtime': '8s' }),
      title: 'starts sooner with a short dc-deadtime',
      happens: peerStarts,
      comes: startsAt(22, 'degraded'),
    },
    {
      ...site(),
      title: 'takes storage that comes a little later than on the peer',
      needs: { san: event('met 25s', { required: false, timeout: '300s' }) },
      happens: peerStarts,
      comes: startsAt(25, 'ready'),
    },
    {
      ...site(),
      title: 'forgets a peer that was silent for a moment',
      happens: { ...peerStarts, '23s': stopsOn(n2) },
      comes: withTheStorage,
    },
    {
      ...site(),
      title: 'never gives up a required prerequisite, and adds no time after it',
      needs: { san: event('met 100s', { required: false, timeout: '300s' }), disk: event('met 50s') },
      happens: peerStarts,
      comes: startsAt(50, 'degraded'),
    },
    {
      ...site(),
      title: 'forgets a peer that was silent only while corosync could not start anyway',
      needs: { ...site().needs, disk: event('met 50s') },
      happens: { ...peerStarts, '40s': stopsOn(n2) },
      comes: withTheStorage,
    },
    {
      ...site(),
      title: 'gives up an optional prerequisite that delays the check of a required prerequisite',
      needs: { ...site().needs, disk: event('met 5s', { after: ['san'] }) },
      happens: peerStarts,
      comes: startsAt(27.5, 'degraded'),
    },
    {
      ...site(),
      title: 'also gives up what has not had its turn',
      needs: {
        san: event('met 100s', { required: false, timeout: '300s' }),
        mount: event('met 100s', { required: false, timeout: '30s', after: ['san'] }),
      },
      happens: peerStarts,
      comes: startsAt(27.5, 'degraded'),
    },
    {
      ...site(),
      title: 'counts the time in which this node could not ask',
      happens: { '3s': world => world.host.network.setUdp(n2, 'unreachable'), '39s': startsOn(n2) },
      comes: startsAt(42, 'degraded'),
    },
    {
      ...site(corosyncConf(3).replace('totem {', 'totem {\ninterface {\nknet_transport: sctp\n}')),
      title: 'takes peers that it cannot ask as running',
      comes: startsAt(1, 'degraded'),
    },
    { ...site(), title: 'is off unless the file asks', stack: {}, happens: peerStarts, comes: withTheStorage },
    {
      ...site(corosyncConf(2)),
      title: 'does nothing with wait_for_all',
      happens: peerStarts,
      comes: withTheStorage,
    },
    {
      ...site(corosyncConf(3).replace('quorum {', 'quorum {\nwait_for_all: 1'), { 'no-quorum-policy': 'ignore' }),
      title: 'follows a peer that fences without quorum',
      happens: peerStarts,
      comes: startsAt(27.5, 'degraded'),
    },
    ...['stonith-enabled', 'startup-fencing'].map(option => ({
      ...site(corosyncConf(3), { [option]: 'false' }),
      title: `does nothing without ${option}`,
      happens: peerStarts,
      comes: withTheStorage,
    })),
  ]);
});
