import { expect, test } from 'vitest';
import { follows, lateBy } from '../support/boot.ts';

const web = { name: 'web.service' };
const prerequisites = `{ data: { path: /srv/data }, store: { unit: ${follows.name}, start: true } }`;
const dataAt = 700_000;

test.each([
  { user: 'a later service', requires: '[store]', isStopped: false, waits: true },
  { user: 'a later service', requires: '[store]', isStopped: true, waits: false },
  { user: 'the cluster', requires: '[]', isStopped: false, waits: false },
])('the unit that $user requires, stopped: $isStopped, waits for the cluster: $waits', async scene => {
  const services = `[corosync, pacemaker, { unit: web, requires: ${scene.requires} }]`;
  const file = `version: 1\nprerequisites: ${prerequisites}\nservices: ${services}`;
  const node = await lateBy(dataAt, { file, enabled: [follows, web], gated: [web.name] });
  if (scene.isStopped) node.systemctl(200_000, 'stop', follows.name);
  // This stands in for muster-unpark.service.
  node.systemctl(dataAt + 1000, 'start', follows.name);
  expect([(await node.run('up')).code, (await node.run('up')).code]).toEqual([124, 0]);
  expect(node.startsOf(follows.name).map(time => time > dataAt)).toEqual([scene.waits]);
});
