import { expect, test } from 'vitest';
import { fstabPath } from '../../../../src/cluster/storage/fstab.ts';
import type { UnitState } from '../../../../src/system/systemd/systemd.ts';
import { failsAtFirst, lateBy, multiUser } from '../support/boot.ts';

const [volume, mount, app] = ['dev-vg-shared.device', 'srv.mount', 'app.service'];

test.each([
  { type: 'gfs2', active: [mount, app] },
  { type: 'ocfs2', active: [mount, app] },
  { type: 'xfs', active: [] },
])('if the volume of a $type mount has timed out, the cluster brings $active', async ({ type, active }) => {
  const node = await lateBy(200_000, {
    units: [{ name: volume, starts: [{ takes: 85_000, ends: { exitStatus: 1 } }, { takes: 3000 }] }],
    enabled: [
      { name: mount, requires: [volume], after: [volume] },
      { name: app, requires: [mount], after: [mount] },
    ],
  });
  await node.ports.files.write(fstabPath, `/dev/vg/shared /srv ${type} _netdev 0 0\n`);
  await node.run('up');
  await node.pass(10_000);
  expect(node.world.systemd.activeUnits([mount, app])).toEqual(active);
});

test('a service after pacemaker may wait for such a mount', async () => {
  const agent = { name: 'agent.service', after: ['pacemaker.service'] };
  const prerequisites = 'prerequisites: { data: { path: /srv/data }, shared: { path: /srv/shared } }';
  const node = await lateBy(200_000, {
    file: `version: 1\n${prerequisites}\nservices: [corosync, pacemaker, { unit: agent, requires: [shared] }]`,
    units: [{ name: volume, starts: [{ takes: 85_000, ends: { exitStatus: 1 } }, { takes: 3000 }] }],
    enabled: [
      { name: mount, requires: [volume], after: [volume] },
      { name: app, requires: [mount], after: [mount] },
      agent,
    ],
    gated: [agent.name],
  });
  await node.ports.files.write(fstabPath, '/dev/vg/shared /srv gfs2 _netdev 0 0\n');
  const showFiles = ({ activeState }: UnitState): void => {
    if (activeState === 'active') node.world.host.files.put('/srv/shared');
  };
  node.world.systemd.watch(app, showFiles, new AbortController().signal);
  expect([(await node.run('up')).code, node.startsOf(agent.name).length]).toEqual([0, 1]);
});

test('a boot without a wait repeats no mount', async () => {
  const node = await lateBy(0, { enabled: [{ name: mount, ...failsAtFirst }] });
  await node.ports.files.write(fstabPath, '/dev/vg/shared /srv gfs2 _netdev 0 0\n');
  await node.run('up');
  expect(node.requests()).not.toContain(`start ${mount}`);
});

test('nor does a wait repeat a mount that has failed although its volume was there', async () => {
  const node = await lateBy(200_000, {
    units: [{ name: volume, initially: 'active' }],
    enabled: [{ name: mount, requires: [volume], starts: [{ takes: 20_000, ends: { exitStatus: 1 } }, {}] }],
  });
  await node.ports.files.write(fstabPath, '/dev/vg/shared /srv gfs2 _netdev 0 0\n');
  await node.run('up');
  expect(node.requests()).not.toContain(`start ${mount}`);
});

test('a unit that has failed without the cluster keeps its one more start until the last service', async () => {
  const agent = { name: 'agent.service', after: ['pacemaker.service'] };
  const job = {
    name: 'job.service',
    type: 'oneshot',
    remainAfterExit: true,
    after: [multiUser],
    ...failsAtFirst,
  } as const;
  const prerequisites = 'prerequisites: { data: { path: /srv/data }, shared: { path: /srv/shared } }';
  const node = await lateBy(200_000, {
    file: `version: 1\n${prerequisites}\nservices: [corosync, pacemaker, { unit: agent, requires: [shared] }]`,
    enabled: [job, { name: app, requires: [job.name], after: [job.name, multiUser] }, agent],
    gated: [agent.name],
  });
  node.at(400_000, () => node.world.host.files.put('/srv/shared'));
  await node.run('up');
  await node.pass(10_000);
  expect(node.startsOf(job.name)[0]).toBeGreaterThanOrEqual(400_000);
  expect(node.startsOf(app)).toHaveLength(1);
});
