import { expect, test } from 'vitest';
import { pacemaker } from '../../../../src/cluster/unit-names.ts';
import { failsAtFirst, lateBy } from '../support/boot.ts';

const [job, timer, db] = ['job.service', 'job.timer', 'db.service'];

test.each([
  { what: 'has failed', fires: true, starts: true },
  { what: 'has not been due', fires: false, starts: false },
  { what: 'was stopped', fires: true, stopped: job, starts: false },
  { what: 'requires a stopped unit', fires: true, stopped: db, starts: false },
  { what: 'has lost its timer', fires: true, stopped: timer, starts: false },
])('the job of a timer that $what starts with the cluster: $starts', async ({ fires, stopped, starts }) => {
  const node = await lateBy(200_000, {
    units: [
      { name: timer, initially: 'active' },
      { name: db, initially: 'active' },
      { name: job, after: [pacemaker], requires: [db], triggeredBy: [timer], ...failsAtFirst },
    ],
  });
  if (fires) node.systemctl(120_000, 'start', job);
  if (stopped) node.systemctl(150_000, 'stop', stopped);
  expect((await node.run('up')).code).toBe(0);
  expect(node.world.systemd.activeUnits([job])).toEqual(starts ? [job] : []);
});
