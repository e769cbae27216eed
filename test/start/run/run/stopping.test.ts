import { describe } from 'vitest';
import type { StartScript } from '../../../harnesses/simulation/unit.ts';
import { event, polled } from '../../support/needs.ts';
import { schedules } from '../../support/schedule.ts';
import { powerOff, signal } from '../../support/stop-requests.ts';

const fails: StartScript = { takes: 100, ends: { exitStatus: 8 } };
const afterSlow = { requires: ['corosync.service', 'slow.service'], after: ['corosync.service', 'slow.service'] };
const slow = { name: 'slow.service', starts: [{ takes: 5000 }] };
const waiting = { a: event('lost') };

describe('a stop request while waiting ends the run at once, and nothing is started', () => {
  schedules([
    {
      title: 'SIGINT',
      needs: waiting,
      happens: { '3s': signal('SIGINT') },
      comes: ['3s interrupted 130'],
      says: /^interrupted by SIGINT; nothing was started$/,
      advises: /muster up/,
    },
    {
      title: 'SIGTERM',
      needs: waiting,
      happens: { '3s': signal('SIGTERM') },
      comes: ['3s interrupted 143'],
      says: /^interrupted by SIGTERM/,
    },
    {
      title: 'power-off',
      needs: waiting,
      happens: { '3s': powerOff },
      comes: ['3s interrupted 143'],
      says: /^the system is shutting down; nothing was started$/,
    },
    {
      title: 'the first one counts',
      needs: waiting,
      happens: { '3s': signal('SIGTERM', 'SIGINT') },
      comes: ['3s interrupted 143'],
    },
    {
      title: 'in the middle of a check',
      needs: { a: polled('silent') },
      happens: { '3s': signal('SIGINT') },
      comes: ['3s interrupted 130'],
    },
    {
      title: 'in the middle of the check before the start',
      needs: { a: polled('met, silent 3.9s'), b: event('met 5s') },
      happens: { '7s': signal('SIGINT') },
      comes: ['7s interrupted 130'],
    },
    {
      title: 'while a job is queued ahead',
      units: [
        { name: 'time-sync.target', initially: 'starting', after: ['slow.service'] },
        { ...slow, initially: 'starting' },
      ],
      happens: { '3s': signal('SIGINT') },
      comes: ['3s interrupted 130'],
    },
    {
      title: 'at the very moment when all is met',
      needs: { a: event('met 3s') },
      onEvent: (told, world) => told.type === 'prerequisite-met' && world.signal('SIGINT'),
      comes: ['3s interrupted 130'],
    },
    {
      title: 'at the moment the wait ends',
      onEvent: (told, world) => told.type === 'gate-passed' && world.signal('SIGINT'),
      comes: ['0s interrupted 130'],
    },
    {
      title: 'before anything is known',
      onEvent: (told, world) => {
        if (told.type !== 'run-started') return;
        world.systemd.loseBus();
        world.host.clock.schedule(0, () => world.signal('SIGINT'));
      },
      comes: ['0s interrupted 130'],
    },
    {
      title: 'while systemd does not answer',
      happens: { '0s': ({ systemd }) => systemd.loseBus(), '3s': signal('SIGINT') },
      needs: waiting,
      comes: ['3s interrupted 130'],
    },
    {
      title: 'while findings hang',
      needs: waiting,
      findings: () => new Promise(() => undefined),
      happens: { '3s': signal('SIGINT') },
      comes: ['3s interrupted 130'],
    },
  ]);
});

describe('a stop request while corosync starts ends the run at once, and pacemaker follows corosync', () => {
  const corosync = '0s start corosync';
  const both = [corosync, '0.1s start pacemaker'];
  schedules([
    {
      title: 'SIGINT',
      happens: { '0.1s': signal('SIGINT') },
      comes: [...both, '0.1s interrupted 130'],
      tells: ['stop-requested 0.1s'],
      says: /^interrupted by SIGINT; still starting: corosync\.service, pacemaker\.service$/,
      neverTells: ['lone-corosync'],
    },
    { title: 'SIGTERM', happens: { '0.1s': signal('SIGTERM') }, comes: [...both, '0.1s interrupted 143'] },
    {
      title: 'at the moment corosync is active',
      onEvent: (told, world) =>
        told.type === 'service-active' && told.unit === 'corosync.service' && world.signal('SIGINT'),
      comes: [corosync, '0.3s start pacemaker', '0.3s interrupted 130'],
    },
    {
      title: 'signals of systemd come late',
      signalDelay: '5ms',
      happens: { '0.1s': signal('SIGINT') },
      comes: [...both, '0.1s interrupted 130'],
    },
    {
      title: 'pacemaker is queued: it stays queued, and corosync stays',
      daemons: { pacemaker: afterSlow },
      units: [slow],
      happens: { '2s': signal('SIGINT') },
      comes: [corosync, '0.3s start pacemaker', '2s interrupted 130'],
    },
    {
      title: 'corosync waits for its next attempt: nothing is on its way',
      daemons: { corosync: { starts: [fails] } },
      happens: { '1s': signal('SIGINT') },
      comes: [corosync, '1s interrupted 130'],
      says: /nothing was started$/,
    },
    { title: 'power-off', happens: { '0.1s': powerOff }, comes: [...both, '0.1s interrupted 143'] },
    {
      title: 'systemd shuts down and nobody has said so yet',
      happens: { '0.3s': ({ systemd }) => systemd.shutDown() },
      daemons: { corosync: { starts: [{ takes: 299 }] } },
      comes: [corosync, '0.299s start pacemaker', '0.299s start pcsd', '0.3s interrupted 143'],
    },
    {
      title: 'its job is only queued: cancelled, which ends that of pacemaker, and nothing is started',
      daemons: { corosync: { requires: ['slow.service'], after: ['slow.service'] } },
      units: [slow],
      happens: { '2s': signal('SIGINT') },
      comes: [corosync, '2s cancel corosync', '2s interrupted 130'],
      says: /nothing was started$/,
      tells: ['service-skipped corosync 2s', 'service-skipped pacemaker 2s'],
    },
    {
      title: 'its job is only queued, in its first moment',
      daemons: { corosync: { requires: ['slow.service'], after: ['slow.service'] } },
      units: [slow],
      happens: { '0.5s': signal('SIGTERM') },
      comes: [corosync, '0.5s cancel corosync', '0.5s interrupted 143'],
    },
    {
      title: 'no pacemaker in the list',
      services: ['corosync.service'],
      happens: { '0.1s': signal('SIGINT') },
      comes: [corosync, '0.1s interrupted 130'],
      says: /still starting: corosync\.service$/,
    },
  ]);
});

describe('a stop request while a service of the site starts between corosync and pacemaker', () => {
  const services = ['corosync.service', 'between.service', 'pacemaker.service'];
  const units = [{ name: 'between.service', starts: [{ takes: 2000 }] }];
  schedules([
    {
      title: 'corosync is stopped again: pacemaker has not been asked for',
      ...{ services, units },
      happens: { '1s': signal('SIGINT') },
      comes: ['0s start corosync', '0.3s start between', '1s stop corosync', '1s interrupted 130'],
      says: /stopped: corosync\.service/,
    },
    {
      title: 'the same while corosync itself starts',
      ...{ services, units },
      happens: { '0.1s': signal('SIGINT') },
      comes: ['0s start corosync', '0.1s cancel corosync', '0.1s stop corosync', '0.1s interrupted 130'],
    },
    {
      title: 'a corosync that was found alone is left as it was',
      ...{ services, units },
      daemons: { corosync: { initially: 'active' } },
      happens: { '1s': signal('SIGINT') },
      comes: ['0s start between', '1s interrupted 130'],
    },
  ]);
});

describe('a stop request later', () => {
  const [corosync, pacemaker, pcsd] = ['0s start corosync', '0.3s start pacemaker', '0.3s start pcsd'];
  schedules([
    {
      title: 'while pcsd starts: it is left to start',
      happens: { '1s': signal('SIGINT') },
      comes: [corosync, pacemaker, pcsd, '1s interrupted 130'],
      says: /still starting: pcsd\.service$/,
    },
    {
      title: 'while pacemaker joins',
      happens: { '2.1s': signal('SIGTERM') },
      comes: [corosync, pacemaker, pcsd, '2.1s interrupted 143'],
    },
    {
      title: 'while crm_mon hangs',
      cluster: { hangs: true },
      happens: { '7s': signal('SIGTERM') },
      comes: [corosync, pacemaker, pcsd, '7s interrupted 143'],
    },
    {
      title: 'power-off while pacemaker joins',
      happens: { '2.1s': powerOff },
      comes: [corosync, pacemaker, pcsd, '2.1s interrupted 143'],
    },
    {
      title: 'pacemaker fails and waits for its next attempt: corosync is stopped again',
      daemons: { pacemaker: { type: 'notify', starts: [fails] } },
      happens: { '1s': signal('SIGINT') },
      comes: [corosync, pacemaker, '1s stop corosync', '1s interrupted 130'],
      says: /^interrupted by SIGINT; stopped: corosync\.service$/,
      tells: ['lone-corosync 1s', 'lone-corosync 1s'],
    },
    {
      title: 'the same at power-off: left to systemd',
      daemons: { pacemaker: { type: 'notify', starts: [fails] } },
      happens: { '1s': powerOff },
      comes: [corosync, pacemaker, '1s interrupted 143'],
    },
    {
      title: 'while corosync is being stopped again',
      daemons: {
        corosync: { starts: [{ takes: 300 }], stopTakes: 5000 },
        pacemaker: { starts: [{ ends: 'exec-condition' }] },
      },
      happens: { '2s': signal('SIGINT') },
      comes: [corosync, pacemaker, '0.3s stop corosync', '5.3s failed 1'],
    },
    {
      title: 'while pcsd is started although the run is late',
      needs: waiting,
      deadline: '5s',
      happens: { '6s': signal('SIGTERM') },
      comes: ['5s start pcsd', '6s late 124'],
    },
    {
      title: 'power-off while pcsd is started although the run is late',
      needs: waiting,
      deadline: '5s',
      happens: { '6s': powerOff },
      comes: ['5s start pcsd', '6s late 124'],
    },
    {
      title: 'when all is ready',
      happens: { '3s': signal('SIGINT') },
      comes: [corosync, pacemaker, pcsd, '2.3s ready 0'],
    },
  ]);
});
