import { expect, test, vi } from 'vitest';
import { corosync, pacemaker, pacemakerRemote } from '../../../../src/cluster/unit-names.ts';
import { SystemdError } from '../../../../src/system/systemd/systemd.ts';
import { lateBy, needs, type Boot } from '../support/boot.ts';

const all = [corosync, pacemaker, needs.name];

/** muster requests the parked cluster at 200 s, and learns of each change 50 ms late. */
async function bootWithLateSignals(): Promise<Boot> {
  const node = await lateBy(200_000, { enabled: [needs], units: [{ name: pacemakerRemote }] });
  node.at(199_000, () => node.world.systemd.delaySignals(50));
  return node;
}

test.each([corosync, pacemaker])("a stop of %s just before muster's request wins, and costs no unit", async unit => {
  const node = await bootWithLateSignals();
  node.systemctl(199_990, 'stop', unit);
  expect((await node.run('up')).code).toBe(3);
  await node.pass(5000);
  expect(node.world.systemd.activeUnits(all)).toEqual([]);

  node.trigger = 'manual';
  await node.run('up');
  expect(node.world.systemd.activeUnits(all)).toEqual(all);
});

test("a stop and a start just before muster's request bring the cluster up", async () => {
  const node = await bootWithLateSignals();
  node.systemctl(199_980, 'stop', pacemaker);
  node.systemctl(199_990, 'start', pacemaker);
  expect((await node.run('up')).code).toBe(0);
  expect(node.world.systemd.activeUnits(all)).toEqual(all);
});

test.each([
  { what: 'an unused daemon', unit: pacemakerRemote, status: 'installed' },
  { what: 'pacemaker by its package', unit: pacemaker, status: 'unpacked' },
])('muster does not repeat a stop of $what', async ({ unit, status }) => {
  const node = await bootWithLateSignals();
  node.world.host.commands.answer(['dpkg-query', '--status', 'pacemaker'], {
    stdout: `Status: install ok ${status}\n`,
  });
  node.systemctl(199_990, 'stop', unit);
  expect((await node.run('up')).code).toBe(0);
  expect(node.world.systemd.activeUnits(all)).toEqual(all);
});

test.each([
  { what: 'the repeated stop', arrives: false },
  { what: 'its reply', arrives: true },
])('the stop wins if a re-exec of systemd drops $what', async ({ arrives }) => {
  const node = await bootWithLateSignals();
  const { systemd } = node.world;
  vi.spyOn(systemd, 'stopReplacingJobs').mockImplementationOnce(unit => {
    if (arrives) systemd.administrator.stop(unit);
    return Promise.reject(new SystemdError('bus-lost'));
  });
  node.systemctl(199_990, 'stop', pacemaker);
  expect((await node.run('up')).code).toBe(3);
  await node.pass(5000);
  expect(systemd.activeUnits(all)).toEqual([]);
});

test('the stop of pacemaker wins if corosync refuses to stop', async () => {
  const node = await bootWithLateSignals();
  const refusal = { error: 'OnlyByDependency', message: 'Operation refused' } as const;
  vi.spyOn(node.world.systemd, 'stopReplacingJobs').mockResolvedValueOnce(refusal);
  node.systemctl(199_990, 'stop', pacemaker);
  expect((await node.run('up')).code).toBe(3);
  await node.pass(5000);
  expect(node.startsOf(pacemaker)).toEqual([]);
});
