import { describe, expect, test, vi } from 'vitest';
import { pacemaker } from '../../../../src/cluster/unit-names.ts';
import { SystemdError } from '../../../../src/system/systemd/systemd.ts';
import { lateBy, needs, type Boot } from '../support/boot.ts';

describe('after a re-exec of systemd has interrupted parking', () => {
  async function bootWithLostReply(): Promise<Boot> {
    const node = await lateBy(200_000, { enabled: [needs] });
    vi.spyOn(node.world.systemd, 'stopAlone').mockRejectedValueOnce(new SystemdError('bus-closed'));
    return node;
  }

  test.each([
    { stops: { [pacemaker]: 90_100 }, starts: 1 },
    { stops: { [needs.name]: 90_100, [pacemaker]: 90_110 }, starts: 0 },
    { stops: { [pacemaker]: 90_100, [needs.name]: 95_000 }, starts: 0 },
    { stops: { [pacemaker]: 92_000, [needs.name]: 95_000 }, starts: 0 },
  ])('$stops leave a unit that needs the cluster $starts starts', async ({ stops, starts }) => {
    const node = await bootWithLostReply();
    for (const [unit, time] of Object.entries(stops)) node.systemctl(time, 'stop', unit);
    expect((await node.run('up')).code).toBe(3);
    await node.pass(10_000);
    node.trigger = 'manual';
    await node.run('up');
    expect(node.startsOf(needs.name)).toHaveLength(starts);
  });
});

test('a stop is its own for a unit whose job is gone, even if muster still parks a stopped cluster', async () => {
  const node = await lateBy(200_000, { enabled: [needs] });
  const { systemd, host } = node.world;
  const stopAlone = systemd.stopAlone.bind(systemd);
  systemd.stopAlone = async unit => {
    if (unit === pacemaker) await host.clock.sleep(1000, new AbortController().signal);
    return stopAlone(unit);
  };
  node.systemctl(90_100, 'stop', pacemaker);
  node.systemctl(90_200, 'stop', needs.name);
  await node.run('up');
  node.trigger = 'manual';
  await node.run('up');
  expect(node.startsOf(needs.name)).toEqual([]);
});

test("that stop is also its own if both stops come before muster reads systemd's reply", async () => {
  const node = await lateBy(200_000, { enabled: [needs] });
  const { systemd, host } = node.world;
  const stopAlone = systemd.stopAlone.bind(systemd);
  systemd.stopAlone = async unit => {
    const refusal = await stopAlone(unit);
    if (unit === needs.name) await host.clock.sleep(1000, new AbortController().signal);
    return refusal;
  };
  node.systemctl(90_100, 'stop', pacemaker);
  node.systemctl(90_200, 'stop', needs.name);
  await node.run('up');
  node.trigger = 'manual';
  await node.run('up');
  expect(node.startsOf(needs.name)).toEqual([]);
});
