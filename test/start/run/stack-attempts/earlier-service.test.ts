/** For another attempt of the stack, muster also stops the services before corosync. */
import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { follows, needs, type Boot } from '../../gate/support/boot.ts';
import { bootWith, isActive } from '../../support/verifying.ts';

const store: VirtualUnit = { name: 'store.service', before: [corosync], stopTakes: 10 };
const user: VirtualUnit = { name: 'user.service', requires: [store.name], after: [store.name], stopTakes: 10 };

async function joinAtSecondAttempt(...enabled: VirtualUnit[]): Promise<Boot> {
  const file = 'stack: { attempts: 2 }\nservices: [store, corosync, pacemaker]';
  const node = await bootWith(file, { enabled, gated: [store.name] });
  node.world.cluster.joins = Infinity;
  node.at(200_000, () => void (node.world.cluster.joins = 2000));
  return node;
}

test.each([false, true])('a unit that requires such a service returns, unless it was stopped: %s', async isStopped => {
  const node = await joinAtSecondAttempt(store, user);
  if (isStopped) node.systemctl(60_000, 'stop', user.name);
  expect((await node.run('up')).code).toBe(0);
  await node.pass(1000);
  expect([node.startsOf(store.name).length, isActive(node, user.name)]).toEqual([2, !isStopped]);
});

test('a stopped unit that requires pacemaker stays down too', async () => {
  const node = await joinAtSecondAttempt(store, { ...needs, stopTakes: 10 });
  node.systemctl(60_000, 'stop', needs.name);
  expect([(await node.run('up')).code, node.startsOf(needs.name).length]).toEqual([0, 1]);
});

test('a service that refuses its stop does not keep the daemons down', async () => {
  const node = await joinAtSecondAttempt({ ...store, refuseManualStop: true });
  expect([(await node.run('up')).code, node.startsOf(pacemaker).length]).toEqual([0, 2]);
});

test('a unit that is stopped while pacemaker stops for the retry stays down', async () => {
  const node = await bootWith('stack: { attempts: 2 }\nservices: [store, corosync, pacemaker]', {
    enabled: [store, user],
    gated: [store.name],
    daemons: { pacemaker: { stopTakes: 60_000 } },
  });
  node.world.cluster.joins = Infinity;
  node.systemctl(200_000, 'stop', user.name);
  await node.run('up');
  expect([node.startsOf(pacemaker).length, node.startsOf(user.name).length]).toEqual([2, 1]);
});

test('a stopped unit does not return with another unit that wants it', async () => {
  const stopped = { ...follows, stopTakes: 10 };
  const node = await joinAtSecondAttempt(store, stopped, { ...needs, wants: [stopped.name] });
  node.systemctl(60_000, 'stop', stopped.name);
  await node.run('up');
  expect([node.startsOf(needs.name).length, node.startsOf(stopped.name).length]).toEqual([2, 1]);
});
