import { describe } from 'vitest';
import type { StartScript } from '../../../harnesses/simulation/unit.ts';
import { event } from '../../support/needs.ts';
import { schedules, type Schedule } from '../../support/schedule.ts';

const dies: StartScript = { dies: { after: 1000, exitStatus: 1 } };
const cluster = ['corosync.service', 'pacemaker.service'];
const firstStart = ['0s start corosync', '0.3s start pacemaker', '0.3s start api'];
const againAt = (time: string): string[] => [`${time} reset api`, `${time} start api`];
const withApi = (...starts: StartScript[]): Pick<Schedule, 'units' | 'services'> => ({
  units: [{ name: 'api.service', type: 'simple', starts }, { name: 'web.service' }],
  services: [...cluster, 'api.service'],
});

describe('a service that dies straight after its start', () => {
  schedules([
    {
      title: 'is started again after its backoff',
      ...withApi(dies, {}),
      comes: [...firstStart, ...againAt('3.3s'), '6.3s ready 0'],
    },
    {
      title: 'fails the run after its last attempt',
      ...withApi(dies),
      comes: [...firstStart, ...againAt('3.3s'), ...againAt('8.3s'), '9.3s failed 1'],
      says: /^api\.service does not work, because it was up for 1s, then it exited/,
    },
    {
      title: 'shares its attempts with failed starts',
      ...withApi(dies, { takes: 1000, ends: { exitStatus: 1 } }),
      comes: [...firstStart, ...againAt('3.3s'), ...againAt('8.3s'), '9.3s failed 1'],
      says: /^api\.service did not start/,
    },
    {
      title: 'does not end the wait of a later service',
      ...withApi(dies, {}),
      needs: { data: event('met 10s') },
      services: [...cluster, 'api.service', { unit: 'web.service', requires: ['data'] }],
      comes: [...firstStart, ...againAt('3.3s'), '10s start web', '13s ready 0'],
    },
    {
      title: 'stays down if somebody has stopped it, even if it ends as failed',
      ...withApi(),
      units: [{ name: 'api.service', type: 'simple', stopFails: 'exit-code' }],
      happens: { '1s': ({ systemd }) => systemd.administrator.stop('api.service') },
      comes: [...firstStart, '2.3s failed 1'],
    },
    {
      title: 'does not bring back a pacemaker that somebody has stopped',
      ...withApi(),
      units: [{ name: 'api.service', type: 'simple', starts: [dies, {}], requires: ['pacemaker.service'] }],
      happens: { '3s': ({ systemd }) => systemd.administrator.stop('pacemaker.service') },
      comes: [...firstStart, '3.3s held 3'],
    },
    {
      title: 'gets its attempts while a later corosync still starts',
      ...withApi({ dies: { after: 100, exitStatus: 1 } }, {}),
      services: ['api.service', ...cluster],
      comes: ['0s start api', '0s start corosync', '0.3s start pacemaker', ...againAt('2.1s'), '5.1s ready 0'],
    },
    {
      title: 'must pass its check again after a restart that never shows it as failed',
      units: [{ name: 'api.service', type: 'simple', stopTakes: 100 }],
      services: [...cluster, { unit: 'api.service', ready: event('met').spec('api'), readyTimeout: 10_000 }],
      happens: {
        '0.1s': ({ host }) => host.files.put('/needs/api'),
        '1.2s': ({ systemd }) => systemd.administrator.stop('api.service'),
        '1.25s': ({ systemd }) => systemd.administrator.start('api.service'),
        '1.3s': ({ host }) => host.files.remove('/needs/api'),
      },
      comes: [...firstStart, '13.3s failed 1'],
    },
    {
      title: 'is not started again after a signal',
      ...withApi(dies, {}),
      happens: { '3s': world => world.signal('SIGTERM') },
      comes: [...firstStart, '3s interrupted 143'],
    },
  ]);
});
