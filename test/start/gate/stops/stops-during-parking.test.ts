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
