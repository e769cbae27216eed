import { describe } from 'vitest';
import { schedules } from '../../support/schedule.ts';

const starts = ['0s start corosync', '0.3s start pacemaker', '0.3s start pcsd'];

describe('the first check of pacemaker', () => {
  schedules([
    {
      title: 'waits 2 s at most for a pcsd that is starting',
      daemons: { pcsd: { starts: [{ takes: 9000 }] } },
      cluster: { joins: 0 },
      comes: [...starts, '9.3s ready 0'],
      tells: ['service-ready corosync 0.3s', 'service-ready pacemaker 2.3s'],
    },
    {
      title: 'does not wait if no service follows',
      services: ['corosync.service', 'pacemaker.service'],
      cluster: { joins: 0 },
      comes: ['0s start corosync', '0.3s start pacemaker', '0.3s ready 0'],
    },
  ]);
});
