import { event } from '../../support/needs.ts';
import { schedules } from '../../support/schedule.ts';

schedules([
  {
    title: 'a start by hand does not hide a prerequisite whose check has no answer',
    needs: { data: event('unknown') },
    units: [{ name: 'app.service', starts: [{ takes: 100 }] }],
    services: ['corosync.service', 'pacemaker.service', { unit: 'app.service', requires: ['data'] }],
    happens: { '5s': ({ systemd }) => systemd.administrator.start('app.service') },
    comes: ['0s start corosync', '0.3s start pacemaker', '5.1s degraded 0'],
    says: /missing: data$/,
  },
]);
