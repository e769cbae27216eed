import { describe } from 'vitest';
import { event, unit } from '../support/needs.ts';
import { schedules } from '../support/schedule.ts';

const waiting = { a: event('lost', { timeout: '5s' }) };

describe('a dry run requests nothing', () => {
  schedules([
    {
      title: 'all is well',
      dryRun: true,
      needs: { a: event('met 3s') },
      comes: ['3s ready 0'],
      says: /^dry run/,
      tells: [
        'gate-passed 3s',
        'service-skipped corosync 3s',
        'service-skipped pacemaker 3s',
        'service-skipped pcsd 3s',
      ],
    },
    {
      title: 'something optional is missing',
      dryRun: true,
      needs: { a: event('lost', { required: false, timeout: '3s' }) },
      comes: ['3s degraded 0'],
    },
    { title: 'late', dryRun: true, needs: waiting, comes: ['5s late 124'] },
    { title: 'broken', dryRun: true, needs: { a: unit('masked') }, comes: ['0s broken 4'] },
    { title: 'held', dryRun: true, cmdline: 'nocluster', comes: ['0s held 3'] },
    {
      title: 'interrupted',
      dryRun: true,
      needs: waiting,
      happens: { '1s': world => world.signal('SIGINT') },
      comes: ['1s interrupted 130'],
    },
  ]);
});
