import { describe, vi } from 'vitest';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { event, polled, slowly, unit } from '../../support/needs.ts';
import { schedules } from '../../support/schedule.ts';
import { bringsUp, onlyPcsd } from '../../support/stories.ts';
import type { World } from '../../support/world.ts';

/** time-sync.target with a start job that waits for a time daemon. */
const slowClock = (takes: number): VirtualUnit[] => [
  { name: 'time-sync.target', initially: 'starting', after: ['chrony-wait.service'] },
  { name: 'chrony-wait.service', type: 'oneshot', remainAfterExit: true, initially: 'starting', starts: [{ takes }] },
];
const offlineFor = (takes: number): VirtualUnit[] => [
  { name: 'network-online.target', wants: ['wait-online.service'], after: ['wait-online.service'] },
  { name: 'wait-online.service', type: 'oneshot', remainAfterExit: true, starts: [{ takes }] },
];

describe('corosync is not requested while systemd would still hold pacemaker back', () => {
  schedules([
    {
      title: 'a job ahead of pacemaker',
      units: slowClock(10_000),
      comes: bringsUp('10s'),
      tells: ['gate-blocked 0s', 'gate-passed 10s'],
    },
    {
      title: 'a job ahead, longer than the prerequisites',
      needs: { a: event('met 3s') },
      units: slowClock(10_000),
      comes: bringsUp('10s'),
      tells: ['prerequisite-met a 3s', 'gate-blocked 3s', 'gate-passed 10s'],
    },
    {
      title: 'a job ahead, done before the prerequisites',
      needs: { a: event('met 12s') },
      units: slowClock(10_000),
      comes: bringsUp('12s'),
      neverTells: ['gate-blocked'],
    },
    {
      title: 'a prerequisite is lost during the wait for the jobs ahead',
      needs: { a: event('met, lost 5s, met 12s') },
      units: slowClock(10_000),
      comes: bringsUp('12s'),
      tells: ['gate-blocked 0s', 'prerequisite-lost a 5s', 'prerequisite-met a 12s'],
    },
    {
      title: 'a port that was checked long ago is checked when the jobs ahead end',
      needs: { a: polled('met, silent 9.9s, met 20s', { every: '1s' }) },
      units: slowClock(12_000),
      comes: bringsUp('21s'),
    },
    {
      title: 'a port that is to be stable is checked at the end of that time, too, however seldom it is asked for',
      needs: { a: polled('met, silent 1s, met 20s', { every: '10s', stable: '4s' }) },
      comes: bringsUp('25s'),
    },
    {
      title: 'a path was lost as its disk was mounted, and only the mount has been reported yet',
      needs: { a: event('met, lost 5s, met 9s'), b: unit('met 5s') },
      happens: { '4s': ({ host }) => host.files.tellChanges(false), '8s': ({ host }) => host.files.tellChanges(true) },
      comes: bringsUp('9s'),
    },
    {
      title: 'checks that take longer than they stay fresh: each is taken once more, and that is enough',
      needs: { a: slowly(3000), b: slowly(6000), c: slowly(9000), d: slowly(12_000) },
      comes: bringsUp('21.2s'),
    },
    {
      title: 'a job comes up while the prerequisites are awaited',
      needs: { a: event('met 5s') },
      units: [
        { name: 'time-sync.target', wants: ['chrony-wait.service'], after: ['chrony-wait.service'] },
        { name: 'chrony-wait.service', type: 'oneshot', remainAfterExit: true, starts: [{ takes: 6000 }] },
      ],
      happens: { '2s': ({ systemd }) => systemd.administrator.start('time-sync.target') },
      comes: bringsUp('8s'),
      tells: ['gate-blocked 5s'],
    },
    {
      title: 'a job of corosync itself is none ahead of it',
      units: [{ name: 'other.service', initially: 'starting', starts: [{ takes: 60_000 }] }],
      comes: bringsUp('0s'),
    },
    {
      title: 'what pcsd alone comes after does not hold up the cluster',
      daemons: { pcsd: { after: ['slow.service'], starts: [{ takes: 100 }] } },
      units: [{ name: 'slow.service', initially: 'starting', starts: [{ takes: 5000 }] }],
      comes: ['0s start corosync', '0.3s start pacemaker', '0.3s start pcsd', '5.1s ready 0'],
    },
    {
      title: 'a job ahead outlasts the deadline',
      deadline: '20s',
      units: slowClock(60_000),
      comes: onlyPcsd('20s', 'late 124'),
      says: /after 20s systemd still had jobs that come before the cluster: time-sync\.target\/start/,
      advises: /list-jobs/,
    },
    {
      title: 'the service under a late target is named',
      deadline: '20s',
      units: offlineFor(60_000),
      comes: ['0s start network-online.target', '20s start pcsd', '50s late 124'],
      says: /network-online\.target\/\w+ \(waits for wait-online\.service\/start\)/,
    },
    {
      title: 'an optional prerequisite is late, and a job ahead outlasts the deadline',
      deadline: '20s',
      needs: { a: event('lost', { required: false, timeout: '5s' }) },
      units: slowClock(60_000),
      comes: onlyPcsd('20s', 'late 124'),
    },
    {
      title: 'the job ahead fails: it is gone all the same',
      units: [
        {
          name: 'time-sync.target',
          initially: 'starting',
          requires: ['chrony-wait.service'],
          after: ['chrony-wait.service'],
        },
        {
          name: 'chrony-wait.service',
          type: 'oneshot',
          initially: 'starting',
          starts: [{ takes: 4000, ends: { exitStatus: 1 } }],
        },
      ],
      comes: bringsUp('4s'),
    },
  ]);
});

describe('the targets that the daemons pull in are started early', () => {
  schedules([
    {
      title: 'resource-agents-deps.target',
      units: [{ name: 'resource-agents-deps.target' }],
      comes: ['0s start resource-agents-deps.target', ...bringsUp('0s')],
    },
    {
      title: 'resource-agents-deps.target that waits for a mount',
      units: [
        { name: 'resource-agents-deps.target', requires: ['slow.service'], after: ['slow.service'] },
        { name: 'slow.service', starts: [{ takes: 4000 }] },
      ],
      comes: ['0s start resource-agents-deps.target', ...bringsUp('4s')],
      tells: ['gate-blocked 0s'],
    },
    {
      title: 'network-online.target, with 6 s to go',
      units: offlineFor(6000),
      comes: ['0s start network-online.target', ...bringsUp('6s')],
    },
    {
      title: 'while the prerequisites are awaited',
      needs: { a: event('met 9s') },
      units: offlineFor(6000),
      comes: ['0s start network-online.target', ...bringsUp('9s')],
      neverTells: ['gate-blocked'],
    },
    {
      title: 'not when it is on its way',
      units: [
        { name: 'network-online.target', initially: 'starting', after: ['wait-online.service'] },
        { name: 'wait-online.service', type: 'oneshot', initially: 'starting', starts: [{ takes: 3000 }] },
      ],
      comes: bringsUp('3s'),
    },
    {
      title: 'one that systemd refuses is a finding',
      units: [{ name: 'resource-agents-deps.target', refuseManualStart: true }],
      comes: ['0s start resource-agents-deps.target', ...bringsUp('0s')],
      tells: ['finding 0s'],
    },
    {
      title: 'one that does not exist is left alone',
      units: [{ name: 'resource-agents-deps.target', loadState: 'not-found' }],
      comes: bringsUp('0s'),
    },
    { title: 'nothing is started in a dry run', dryRun: true, units: offlineFor(6000), comes: ['0s ready 0'] },
    {
      title: 'only corosync in the list: only what it comes after counts',
      services: ['corosync.service'],
      units: slowClock(10_000),
      comes: ['0s start corosync', '0.3s ready 0'],
    },
  ]);
});

schedules([
  {
    title: 'a job that sbd is ordered after keeps corosync from voting alone',
    units: [
      { name: 'sbd.service', after: ['iscsi.service'] },
      { name: 'iscsi.service', type: 'oneshot', starts: [{ takes: 120_000 }] },
    ],
    daemons: {
      pacemaker: { requires: ['corosync.service', 'sbd.service'], after: ['corosync.service', 'sbd.service'] },
    },
    earlier: ({ systemd }) => Promise.resolve(systemd.administrator.start('iscsi.service')),
    comes: bringsUp('120s'),
  },
]);

describe('no node stays down on a cached job', () => {
  /** Only the first state of time-sync.target reaches muster. */
  function loseSignals({ systemd }: World): Promise<void> {
    const watch = systemd.watch.bind(systemd);
    systemd.watch = (name, listener, signal) =>
      watch(name, name === 'time-sync.target' ? vi.fn().mockImplementationOnce(listener) : listener, signal);
    return Promise.resolve();
  }
  const unheard = { units: slowClock(10_000), earlier: loseSignals };

  schedules([
    { ...unheard, title: 'muster asks systemd every few seconds', comes: bringsUp('12s') },
    {
      ...unheard,
      title: 'it asks at once after a longer wait for prerequisites',
      needs: { a: event('met 20s') },
      comes: bringsUp('20s'),
    },
    {
      ...unheard,
      title: 'it asks again after a question has failed',
      happens: { '11s': ({ systemd }) => void vi.spyOn(systemd, 'list').mockRejectedValueOnce(new Error('no answer')) },
      comes: bringsUp('15s'),
    },
  ]);
});
