import { expect, test, vi } from 'vitest';
import { pacemaker } from '../../../src/cluster/unit-names.ts';
import { heartbeatPath } from '../../../src/system/heartbeat-file.ts';
import { musterServiceUnit, stopOrderUnit } from '../../../src/system/muster-units.ts';
import { failsAtFirst, lateBy, sync, waitsForData } from '../../start/gate/support/boot.ts';
import { startOnExtraTime } from '../../start/gate/support/extra-time.ts';
import { formatLoggedStarts } from '../../start/gate/support/logged-starts.ts';
import { bootId, node, type NodeOptions } from '../support/node.ts';

async function toldAtBoot(options: NodeOptions) {
  const lines: string[] = [];
  const testNode = node({
    ...options,
    system: {
      writeToSystemConsole: line => Promise.resolve(void lines.push(line)),
      identity: () => ({ host: 'n1', bootId, trigger: 'boot', pid: 401, version: '0.1.0' }),
    },
  });
  await testNode.run('up');
  return lines;
}

test('a failed boot writes its reason and remedy on the console', async () => {
  const lines = await toldAtBoot({ daemons: { corosync: { starts: [{ ends: { exitStatus: 8 } }] } } });
  expect(lines).toEqual([
    expect.stringMatching(/^muster: failed: corosync\.service/),
    'to do: see why:',
    '    systemctl status corosync.service',
    '    journalctl -b -u corosync.service',
    'then:',
    '    muster up',
  ]);
});

test.each<[string, NodeOptions]>([
  ['that is ready', {}],
  ['that begins again by itself', { file: 'version: 1\ndeadline: 5s\nprerequisites: { gone: { path: /srv/gone } }\n' }],
])('a boot %s writes nothing on the console', async (_, options) => {
  expect(await toldAtBoot(options)).toEqual([]);
});

const restart = { at: 900_000, isRestart: true };

test.for([
  { after: 'a kill', starts: [restart], runsAgain: false },
  { after: 'a start by hand', starts: [{ at: 900_000 }], runsAgain: true },
  { after: 'a start by hand that crashed at once', starts: [{ at: 800_000 }, restart], runsAgain: true },
  { after: 'a kill before the last heartbeat', starts: [restart], heartbeat: 'alive', runsAgain: true },
])(
  'after a failed run and $after, muster runs again: $runsAgain',
  async ({ starts, heartbeat = 'ended', runsAgain }) => {
    const machine = await lateBy(5000, {
      file: waitsForData('services: [{ unit: corosync, attempts: 1 }, pacemaker]'),
      daemons: { corosync: failsAtFirst },
    });
    expect((await machine.run('up')).code).toBe(1);
    const { invocationId } = await machine.ports.systemd.unit(musterServiceUnit);
    const stdout = formatLoggedStarts([{ at: 0 }, ...starts]).replace('at-900000', invocationId);
    machine.world.journal = stdout;
    await machine.ports.files.write(heartbeatPath, `${heartbeat} 9 at-0\n`);

    const { code, err } = await machine.run('up');
    expect(err.includes('had ended (failed), and does not repeat it')).toBe(!runsAgain);
    expect([code, machine.world.systemd.activeUnits([pacemaker])]).toEqual(runsAgain ? [0, [pacemaker]] : [1, []]);
  },
);

test('a run that times out leaves a harmful reload to the last run', async () => {
  const node = await lateBy(700_000, {
    file: waitsForData('stopAfterPacemaker: [sync]'),
    units: [{ ...sync, starts: [{ ends: 'never' }] }],
  });
  const { systemd } = node.world;
  const reload = vi.spyOn(systemd, 'reload');
  node.stores.put(`/etc/systemd/system/pacemaker.service.wants/${stopOrderUnit}`, '');
  startOnExtraTime(node, sync);

  expect([(await node.run('up')).code, reload.mock.calls.length > 0]).toEqual([124, false]);
  expect([(await node.run('up')).code, reload.mock.calls.length > 0]).toEqual([0, true]);
});
