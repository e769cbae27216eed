/** An enabled node starts corosync beside these jobs. */
import { expect, test } from 'vitest';
import { corosync, pacemaker, qdevice } from '../../../../src/cluster/unit-names.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { boot, lateBy, waitsForData } from '../../gate/support/boot.ts';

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
