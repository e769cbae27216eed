/** A call fails while muster judges a stop. systemd drops replies in a re-exec. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test, vi } from 'vitest';
import { corosync, pacemaker } from '../../../../../src/cluster/unit-names.ts';
import { musterWaitingTarget, startRequestedTarget } from '../../../../../src/system/muster-units.ts';
import { SystemdError } from '../../../../../src/system/systemd/systemd.ts';
import { lateBy, type Boot } from '../../support/boot.ts';

const store = { name: 'store.service', type: 'simple' } as const;

const bootWithStore = (): Promise<Boot> =>
  lateBy(60_000, { enabled: [store], daemons: { pacemaker: { requires: [corosync, store.name] } } });

/** Fails the first such call about that unit after 10 s. */
async function bootWithFailingCall(call: 'unit' | 'list' | 'start', unit: string, error: Error): Promise<Boot> {
  const node = await bootWithStore();
  const { systemd, host } = node.world;
  const answer = systemd[call].bind(systemd) as (units: unknown) => Promise<never>;
  const spy = vi.spyOn(systemd, call).mockImplementation((units: unknown) => {
    if (host.clock.now() < 10_000 || String(units) !== unit) return answer(units);
    spy.mockRestore();
    return Promise.reject(error);
  });
  return node;
}

const calls = [
  ['unit', musterWaitingTarget],
  ['list', startRequestedTarget],
] as const;

test.each(calls)('a stop of the cluster still counts (%s %s)', async (call, unit) => {
  const node = await bootWithFailingCall(call, unit, new SystemdError('bus-lost'));
  node.systemctl(10_000, 'stop', corosync);
  expect([(await node.run('up')).code, node.startsOf(pacemaker)]).toEqual([3, []]);
});

test.each([...calls, ['start', musterWaitingTarget] as const])(
  'a stop of a requirement still does not count, and the next stop does (%s %s)',
  async (call, unit) => {
    const node = await bootWithFailingCall(call, unit, new SystemdError('bus-lost'));
    node.systemctl(10_000, 'stop', store.name);
    node.systemctl(30_000, 'stop', corosync);
    expect([(await node.run('up')).code, node.world.host.clock.now()]).toEqual([3, 30_000]);
  },
);

test('a stop counts that comes while muster waits for the reply to its start of the target', async () => {
  const node = await bootWithStore();
  const { systemd, host } = node.world;
  const startWithoutReply = async (unit: string): Promise<never> => {
    systemd.administrator.start(unit);
    await host.clock.sleep(25_000, new AbortController().signal);
    throw new SystemdError('bus-lost');
  };
  node.at(9999, () => vi.spyOn(systemd, 'start').mockImplementationOnce(startWithoutReply));
  node.systemctl(10_000, 'stop', store.name);
  node.systemctl(20_000, 'stop', corosync);
  expect([(await node.run('up')).code, node.startsOf(pacemaker)]).toEqual([3, []]);
});

test('the run ends without a start if no reply comes any more', async () => {
  const node = await lateBy(60_000);
  const { systemd, host } = node.world;
  const readUnit = systemd.unit.bind(systemd);
  vi.spyOn(systemd, 'unit').mockImplementation(async unit => {
    if (host.clock.now() < 10_000 || unit !== musterWaitingTarget) return readUnit(unit);
    await host.clock.sleep(25_000, new AbortController().signal);
    throw new SystemdError('bus-lost');
  });
  node.systemctl(10_000, 'stop', corosync);
  expect([(await node.run('up')).code, node.startsOf(pacemaker)]).toEqual([124, []]);
});

test.each([
  ['a bug', new TypeError('a bug')],
  ['a refused query', new SystemdError('systemd-refused', { purpose: 'list 1 units', reason: 'No memory' })],
])('%s is an unhandled rejection, so that the next run judges the stop', async (_cause, error) => {
  const node = await bootWithFailingCall('list', startRequestedTarget, error);
  const unhandled = new Promise(resolve => process.once('unhandledRejection', resolve));
  node.systemctl(10_000, 'stop', corosync);
  // The process would end at the rejection, so it does not matter how this run ends.
  await Promise.allSettled([node.run('up')]);
  expect(await Promise.race([unhandled, nextTurn()])).toBe(error);
});

test('a refusal that the run has waited for starts nothing, and leaves the stop to the fallback', async () => {
  const node = await lateBy(11_000);
  const { systemd, host } = node.world;
  const readUnit = systemd.unit.bind(systemd);
  vi.spyOn(systemd, 'unit').mockImplementation(async unit => {
    if (host.clock.now() < 10_000 || unit !== musterWaitingTarget) return readUnit(unit);
    await host.clock.sleep(5000, new AbortController().signal);
    throw new SystemdError('systemd-refused', { purpose: `tell about ${unit}`, reason: 'No memory' });
  });
  node.systemctl(10_000, 'stop', corosync);
  expect([(await node.run('up')).code, node.startsOf(pacemaker)]).toEqual([1, []]);
  expect(node.signs.filter(sign => sign.endsWith('ended'))).toEqual([]);
});
