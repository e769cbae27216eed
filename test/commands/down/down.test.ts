import { expect, test } from 'vitest';
import { resource } from '../../start/support/crm-elements.ts';
import { node, type NodeOptions } from '../support/node.ts';

const up = { initially: 'active' } as const;

const running: NodeOptions = {
  daemons: {
    corosync: { ...up, stopTakes: 1000 },
    pacemaker: { ...up, stopTakes: 20_000 },
    pcsd: { ...up, stopTakes: 500 },
  },
};

test('prints one JSON document with the result of every service', async () => {
  const stuck = node({ ...running, daemons: { ...running.daemons, pacemaker: { ...up, stopTakes: 4_000_000 } } });
  const { code, out } = await stuck.run('down', '--format', 'json');
  expect([code, JSON.parse(out)]).toMatchObject([
    1,
    {
      schema: 'muster.down/1',
      down: false,
      services: [
        { unit: 'pcsd.service', result: 'stopped', tookMs: 500 },
        { unit: 'pacemaker.service', result: 'failed', detail: expect.stringContaining('still stopping') as string },
        { unit: 'corosync.service', result: 'not asked', tookMs: null },
      ],
    },
  ]);
});

test('--dry-run needs no root and no lock, and says what it would stop', async () => {
  const testNode = node({ ...running, system: { userId: 1000 } });
  const { code, err } = await testNode.run('down', '--dry-run');
  expect([code, err, testNode.requests()]).toEqual([
    0,
    'muster down would stop pcsd.service, then pacemaker.service, then corosync.service\n',
    [],
  ]);
  const unmanaged = resource('www', { managed: false });
  const refused = await node({ ...running, cluster: { resources: unmanaged } }).run('down', '--dry-run');
  expect(refused.code).toBe(1);
});

test('an interrupted muster down requests nothing more, and says what continues', async () => {
  const testNode = node(running);
  const begun = await testNode.begin('down');
  testNode.world.host.clock.schedule(5000, () => testNode.world.signal('SIGINT'));
  const { code, err } = await begun.end();
  expect([code, testNode.requests()]).toEqual([130, ['stop pcsd', 'stop pacemaker']]);
  expect(err).toMatch(
    /muster: stop-interrupted: muster was interrupted, but the stop already requested continues; to stop the rest: muster down\n$/,
  );
  expect(testNode.locks.size).toBe(0);
});
