/** A file that lists no daemon, on a node where only pacemaker is enabled and pulls in corosync. */
import { describe, expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import { enablementSymlinkPath } from '../../../../src/start/gate/cluster-enabled.ts';
import { lateBy, waitsForData, type Boot } from '../../gate/support/boot.ts';

async function disable({ world }: Boot): Promise<void> {
  await world.host.files.remove(enablementSymlinkPath(pacemaker));
  await world.systemd.disable([pacemaker]);
}

describe.each([
  ['while the boot waits', 20_000],
  ['after parking', 200_000],
])('%s', (_, late) => {
  test.each<[string, (machine: Boot) => unknown, number, string[]]>([
    ['both daemons start if nobody objects', () => undefined, 0, [corosync, pacemaker]],
    ['a stop of pacemaker holds', ({ world }) => world.systemd.administrator.stop(pacemaker), 3, []],
    ['a stop of corosync holds', ({ world }) => world.systemd.administrator.stop(corosync), 3, []],
    ['corosync does not start alone if pacemaker is disabled', disable, 3, []],
  ])('%s', async (_, act, code, started) => {
    const machine = await lateBy(late, {
      file: waitsForData('services: [pcsd]\n'),
      daemons: { corosync: { unitFileState: 'disabled' }, pacemaker: { unitFileState: 'enabled' } },
    });
    machine.at(late - 5000, () => act(machine));
    const run = await machine.run('up');
    await machine.pass(5000);
    expect([run.code, machine.started().filter(unit => [corosync, pacemaker].includes(unit))]).toEqual([code, started]);
  });
});
