import { describe } from 'vitest';
import { schedules, type Schedule } from '../../support/schedule.ts';

/** pacemaker fails at 0.4 s, while corosync-qdevice is starting for `takes`. */
function startingBeside(takes: number): Pick<Schedule, 'service' | 'daemons' | 'units' | 'happens'> {
  return {
    service: { attempts: 1 },
    daemons: { pacemaker: { type: 'notify', starts: [{ takes: 100, ends: { exitStatus: 1 } }, { takes: 100 }] } },
    units: [{ name: 'corosync-qdevice.service', type: 'notify', requires: ['corosync.service'], starts: [{ takes }] }],
    happens: { '0.35s': ({ systemd }) => systemd.administrator.start('corosync-qdevice.service') },
  };
}

describe('a unit that requires corosync is starting when muster stops a lone corosync', () => {
  const refused = ['0s start corosync', '0.3s start pacemaker', '0.4s stop corosync'];

  schedules([
    {
      title: 'muster asks again as soon as that start has ended',
      ...startingBeside(650),
      comes: [...refused, '1s stop corosync', '1s start pcsd', '2.7s failed 1'],
    },
    {
      title: 'muster gives up after 10 s, and cancels nothing',
      ...startingBeside(60_000),
      comes: [...refused, '10.4s start pcsd', '12.1s failed 1'],
      tells: ['lone-corosync 0.4s', 'lone-corosync 10.4s'],
    },
    {
      title: 'corosync stays if somebody has started pacemaker meanwhile',
      ...startingBeside(650),
      happens: {
        ...startingBeside(650).happens,
        '0.6s': ({ systemd }) => systemd.administrator.start('pacemaker.service'),
      },
      comes: [...refused, '1s start pcsd', '2.7s failed 1'],
    },
  ]);
});
