/** An enabled node starts corosync beside these jobs. */
import { expect, test } from 'vitest';
import { corosync, pacemaker, qdevice, resourceAgentsDepsTarget } from '../../../../src/cluster/unit-names.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { boot, lateBy, runRepeatedly, sync, waitsForData } from '../../gate/support/boot.ts';

const endless: VirtualUnit = { name: 'endless.service', type: 'oneshot', starts: [{ ends: 'never' }] };

test.each([
  { daemon: pacemaker, active: [corosync] },
  { daemon: corosync, active: [] },
])('after two deadlines, a job before $daemon leaves $active active', async ({ daemon, active }) => {
  const node = await boot({ enabled: [{ ...endless, before: [daemon] }] });
  expect([(await node.run('up')).code, node.startsOf(corosync)]).toEqual([124, []]);
  expect([(await node.run('up')).code, node.world.systemd.activeUnits([corosync, pacemaker])]).toEqual([124, active]);
});

test.each([0, 200_000])('a job before an optional corosync-qdevice does not delay a start at %d ms', async time => {
  const file = waitsForData('services: [corosync, corosync-qdevice, pacemaker]');
  const units = [{ name: qdevice, requires: [corosync], after: [corosync, endless.name] }];
  const node = await lateBy(time, { file, units, enabled: [endless] });
  expect([(await node.run('up')).code, node.startsOf(pacemaker)]).toEqual([0, [time + 300]]);
});

test('giving up a unit ahead of a parked resource-agents-deps.target lets pacemaker overtake no other', async () => {
  const slow: VirtualUnit = { ...endless, remainAfterExit: true, timeoutStart: Infinity, starts: [{ takes: 700_000 }] };
  const locks = { name: 'locks.service', after: [corosync], starts: [{ takes: 5000 }] };
  const ahead = [slow.name, locks.name];
  const target = { name: resourceAgentsDepsTarget, wants: ahead, after: ahead };
  const file = 'version: 1\nprerequisites: { slow: { unit: endless, required: false, timeout: 5s } }';
  const node = await boot({ file, units: [slow, locks, target] });
  const argv = ['systemctl', 'start', '--job-mode=ignore-dependencies', target.name];
  node.world.host.commands.answer(argv, () => {
    void node.world.systemd.startAtOnce(target.name);
    return {};
  });

  if ((await node.run('up')).code === 124) await node.run('up');
  expect(node.started().filter(unit => [locks.name, pacemaker].includes(unit))).toEqual([locks.name, pacemaker]);
});

test('an active resource-agents-deps.target has no unit to give up while another job blocks the cluster', async () => {
  const unused = { name: 'unused.service' };
  const target: VirtualUnit = {
    name: resourceAgentsDepsTarget,
    initially: 'active',
    wants: [unused.name],
    after: [unused.name],
  };
  const file =
    'version: 1\nprerequisites: { extra: { unit: unused, required: false, timeout: 5s } }\nservices: [corosync, sync, pacemaker]';
  const hanging: VirtualUnit = { ...sync, starts: [{ ends: 'never' }] };
  const node = await boot({ file, units: [unused, target], enabled: [hanging], gated: [sync.name] });
  let requests = 0;
  node.world.host.commands.answer(['systemctl', 'start', '--job-mode=ignore-dependencies', target.name], () => {
    requests += 1;
    // The refusal ends what would otherwise be an endless loop.
    return { exitCode: requests > 3 ? 1 : 0 };
  });

  expect([await runRepeatedly(node, 2), requests]).toEqual([[124, 124], 0]);
});
