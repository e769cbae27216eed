import { expect, test } from 'vitest';
import { primitive } from '../../../prerequisites/explanations/resource.ts';
import { polled } from '../../support/needs.ts';
import { play } from '../../support/schedule.ts';

const app = { name: 'app.service' };

test('a resource is checked even if pacemaker restarts just when the service is due', async () => {
  const spec = () => ({ kind: 'resource', settings: { resource: 'vip', anywhere: true } }) as const;
  const { result } = await play({
    title: '',
    needs: { vip: { ...polled('met'), spec } },
    cluster: { resources: primitive('vip', ['n1']) },
    daemons: { pacemaker: { starts: [{ dies: { after: 500, exitStatus: 1 } }, {}], restartAfter: 1000 } },
    units: [{ name: 'slow.service', starts: [{ takes: 1000 }] }, app],
    services: ['corosync.service', 'pacemaker.service', 'slow.service', { unit: app.name, requires: ['vip'] }],
    comes: [],
  });
  expect(result.outcome).toBe('ready');
});
