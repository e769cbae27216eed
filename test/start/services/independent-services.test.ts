import { describe } from 'vitest';
import { event } from '../support/needs.ts';
import { schedules } from '../support/schedule.ts';
import { onlyPcsd } from '../support/stories.ts';

const waiting = { a: event('lost', { timeout: '5s' }) };
const starts = ['0s start corosync', '0.3s start pacemaker', '0.3s start pcsd'];

describe('pcsd is started however the run ends', () => {
  schedules([
    {
      title: 'late',
      needs: waiting,
      comes: onlyPcsd('5s', 'late 124'),
      tells: [
        'service-requested pcsd 5s',
        'service-ready pcsd 6.7s',
        'service-skipped corosync 6.7s',
        'service-skipped pacemaker 6.7s',
      ],
    },
    {
      title: 'not when the file says so',
      needs: waiting,
      services: ['corosync.service', 'pacemaker.service', { unit: 'pcsd.service', evenIfHeld: false }],
      comes: ['5s late 124'],
      tells: ['service-skipped pcsd 5s'],
    },
    {
      title: 'it is up already',
      needs: waiting,
      daemons: { pcsd: { initially: 'active' } },
      comes: ['5s late 124'],
      tells: ['service-found-active pcsd 5s'],
    },
    {
      title: 'it does not start either: the first reason stands',
      needs: waiting,
      service: { attempts: 1 },
      daemons: { pcsd: { starts: [{ takes: 100, ends: { exitStatus: 1 } }] } },
      comes: ['5s start pcsd', '5.1s late 124'],
      says: /^prerequisite a/,
      tells: ['service-failed pcsd 5.1s'],
    },
    {
      title: 'it does not answer: the first reason stands',
      needs: waiting,
      service: { readyTimeout: 10_000 },
      cluster: { pcsd: { reason: 'connection reset' } },
      comes: ['5s start pcsd', '16.7s late 124'],
      says: /^prerequisite a/,
    },
    {
      title: 'another service that is asked for',
      needs: waiting,
      services: ['corosync.service', 'pacemaker.service', 'pcsd.service', { unit: 'web.service', evenIfHeld: true }],
      units: [{ name: 'web.service' }],
      comes: ['5s start pcsd', '6.7s start web', '9.7s late 124'],
    },
    {
      title: 'pcsd cannot bind: the cluster is verified all the same',
      service: { attempts: 1 },
      daemons: { pcsd: { starts: [{ takes: 100, ends: { exitStatus: 1 } }] } },
      comes: [...starts, '2.3s failed 1'],
      says: /^pcsd\.service did not start, because it exited with an error \(status 1\)$/,
      tells: ['service-ready corosync 0.3s', 'service-failed pcsd 0.4s', 'service-ready pacemaker 2.3s'],
    },
    {
      title: 'pcsd cannot bind and pacemaker does not join: the cluster comes first',
      service: { attempts: 1, readyTimeout: 10_000 },
      cluster: { joins: Infinity },
      daemons: { pcsd: { starts: [{ takes: 100, ends: { exitStatus: 1 } }] } },
      comes: [...starts, '10.3s failed 1'],
      says: /^pacemaker\.service does not work/,
    },
  ]);
});
