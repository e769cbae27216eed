/** While pacemaker stops, the script lifts only those orders of muster that delay a new request. */
import { chmodSync } from 'node:fs';
import { expect, test } from 'vitest';
import { pacemaker } from '../../../src/cluster/unit-names.ts';
import { Machine } from './support/machine.ts';

const proxy = 'proxy.service';
const order = `${proxy}.d/60-muster.conf`;
const maskOf = (dropIn: string): string => `/run/systemd/system.control/${dropIn}`;

function stoppingNode(JobType = 'stop'): Machine {
  const node = new Machine();
  node.set(pacemaker, { ActiveState: 'deactivating', Job: '10', JobType, JobState: 'running' });
  node.set(proxy, {
    ActiveState: 'active',
    DropInPaths: `/etc/systemd/system/${order} /etc/systemd/system/${proxy}.d/site.conf`,
  });
  node.write('/bin/systemd-run', '#!/bin/sh\necho "$@"\n');
  chmodSync(`${node.root}/bin/systemd-run`, 0o755);
  return node;
}

/** Job 11 came with pacemaker's own. Returns the drop-ins that were off, and the other changes. */
function followStop(node: Machine): string[] {
  node.at(5, () => node.set(pacemaker, { ActiveState: 'inactive', Job: '' }));
  const { said, calls, status, at } = node.run('follow-stop 10 11');
  expect([status, at]).toEqual([0, 5]);
  const masked = said.match(/[^/]+\.d\/\S+/g) ?? [];
  expect(masked.filter(dropIn => node.has(maskOf(dropIn)))).toEqual(masked);
  const allCalls = [...calls, ...node.run('restore-orders').calls];
  expect(masked.filter(dropIn => node.has(maskOf(dropIn)))).toEqual([]);
  return [...masked, ...allCalls.flatMap(({ command }) => /(daemon-reload|cancel).*/.exec(command)?.[0] ?? [])];
}

const reloads = ['daemon-reload', 'daemon-reload'];

test.for([
  { what: 'no job', job: {}, changes: [] },
  { what: 'a new start', job: { Job: '20' }, changes: [order, ...reloads] },
  { what: 'a start that runs', job: { Job: '20', JobState: 'running' }, changes: [] },
  { what: 'an earlier start', job: { Job: '11' }, changes: [] },
  { what: 'an earlier reload', job: { Job: '11', JobType: 'reload' }, changes: [order, ...reloads] },
  { what: 'a new stop', job: { Job: '20', JobType: 'stop' }, changes: [] },
  {
    what: 'a reload while it is down',
    job: { Job: '20', JobType: 'reload', ActiveState: 'inactive' },
    changes: ['cancel 20'],
  },
  { what: 'no order of muster', job: { Job: '20', DropInPaths: '' }, changes: [] },
])('a service with $what', ({ job, changes }) => {
  const node = stoppingNode();
  node.set(proxy, job);
  node.at(2, () => node.set(proxy, { Job: '' }));
  expect(followStop(node)).toEqual(changes);
});

test('an order that parking has left is lifted too', () => {
  const [node, ofParking] = [stoppingNode('restart'), 'muster-unpark.service.d/71-muster.conf'];
  node.write(`/run/systemd/system/${ofParking}`, '[Unit]\nBefore=db.service web.service\n');
  node.set('web.service', { Job: '20' });
  expect(followStop(node)).toEqual([ofParking, ...reloads]);
});

test('the corrected order of a shutdown is no mask, and stays', () => {
  const node = stoppingNode();
  node.write(maskOf(order), '[Unit]\nAfter=db.service\n');
  expect([node.run('restore-orders').calls, node.has(maskOf(order))]).toEqual([[], true]);
});

test('a start that comes with a new start of pacemaker keeps its order', () => {
  const node = stoppingNode();
  node.at(2, () => {
    node.set(pacemaker, { Job: '30', JobType: 'start' });
    node.set(proxy, { Job: '31' });
  });
  expect(followStop(node)).toEqual([]);
});

test.for([
  { type: 'stop', keepOrder: '10' },
  { type: 'restart', keepOrder: '10 20' },
])('before a $type of pacemaker, the jobs $keepOrder keep their order', ({ type, keepOrder }) => {
  const node = stoppingNode(type);
  node.write('/etc/systemd/system/muster-gate.service.d/60-muster.conf', `[Unit]\nBefore=${proxy}\n`);
  node.set(proxy, { Job: '20' });
  expect(node.run('before-stop').said).toMatch(new RegExp(`follow-stop 10 ${keepOrder}\\s*$`));
});

test('a node without orders of muster asks systemd nothing', () => {
  const node = stoppingNode();
  node.write('/etc/systemd/system/muster-gate.service.d/60-muster.conf', '[Service]\nEnvironment=MUSTER_HOLDS=loop\n');
  expect(node.run('before-stop')).toMatchObject({ said: '', calls: [] });
});

test.for([
  { stop: 'only an unused daemon', Job: '', orders: ['start --no-block muster-stop-order.service'] },
  { stop: 'both daemons', Job: '11', orders: [] },
])('after a stop of $stop, the script requests $orders', ({ Job, orders }) => {
  const node = new Machine();
  node.write('/etc/systemd/system/muster-stop-order.target.d/60-muster.conf', '[Unit]\nAfter=san.service\n');
  node.set('pacemaker_remote.service', { Job: '10', JobType: 'stop' });
  node.set(pacemaker, { ActiveState: 'active', Job, JobType: 'stop' });
  expect(node.run('before-stop').orders).toEqual(orders);
});
