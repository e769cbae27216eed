/** muster stops a corosync that runs without pacemaker. The units that go down with it never do on an enabled node. */
import { expect, test } from 'vitest';
import { corosync, pacemaker, qdevice } from '../../../../../src/cluster/unit-names.ts';
import { readParkedUnits } from '../../../../../src/start/gate/parking/parked-list.ts';
import { findUnitsNeedingStart } from '../../../../../src/start/gate/parking/pending-starts.ts';
import type { VirtualUnit } from '../../../../harnesses/simulation/unit.ts';
import { boot, runRepeatedly, sync, type Boot } from '../../support/boot.ts';

const afterCorosync = { after: [corosync], unitFileState: 'enabled' } as const;
const device: VirtualUnit = { name: qdevice, requires: [corosync], ...afterCorosync };
const dlm: VirtualUnit = { ...device, name: 'dlm.service', before: [pacemaker] };
const exporter: VirtualUnit = { name: 'exporter.service', partOf: [corosync], ...afterCorosync };

function bootWithFailingPacemaker(unit: VirtualUnit, services: string): Promise<Boot> {
  return boot({
    file: `version: 1\nservices: [${services}]`,
    enabled: [unit],
    gated: services.includes(unit.name) ? [unit.name] : [],
    cluster: { members: 2, quorum: 1 },
    daemons: { pacemaker: { type: 'notify', starts: [{ takes: 10, ends: { exitStatus: 1 } }] } },
  });
}

/** The virtual node has no muster-unpark.service, which would request these units. */
async function listPendingUnits({ ports }: Boot): Promise<string[]> {
  return (await findUnitsNeedingStart(await readParkedUnits(ports), ports)).map(({ unit }) => unit);
}

test.for<[string, VirtualUnit, string]>([
  ['the quorum device', device, `corosync, ${qdevice}, pacemaker`],
  ['a required service', dlm, `corosync, ${dlm.name}, pacemaker`],
  ['a part of corosync', exporter, 'corosync, pacemaker'],
])('after a failed pacemaker, %s waits for the next start of the cluster', async ([, unit, services]) => {
  const node = await bootWithFailingPacemaker(unit, services);
  expect([await runRepeatedly(node), node.startsOf(unit.name).length]).toEqual([[1], 1]);
  expect(node.world.systemd.activeUnits([corosync, unit.name])).toEqual([]);
  expect(await listPendingUnits(node)).toContain(unit.name);
});

test('a unit that somebody has stopped before does not', async () => {
  const node = await bootWithFailingPacemaker(exporter, 'corosync, pacemaker');
  node.systemctl(2000, 'stop', exporter.name);
  expect([await runRepeatedly(node), node.startsOf(exporter.name).length]).toEqual([[1], 1]);
  expect(await listPendingUnits(node)).not.toContain(exporter.name);
});

test.for<[string, VirtualUnit, string[]]>([
  ['a part of corosync', exporter, [exporter.name]],
  ['such a part without an order', { ...exporter, after: [] }, []],
  ['an unlisted quorum device', device, [qdevice]],
])('%s returns after the stop for a slow service', async ([, unit, after]) => {
  const file = 'version: 1\nservices: [corosync, sync, pacemaker]';
  const node = await boot({ file, enabled: [{ ...sync, after }, unit], gated: [sync.name] });
  expect(await runRepeatedly(node)).toEqual([124, 0]);
  await node.pass(1000);
  expect([node.startsOf(unit.name).length, node.world.systemd.activeUnits([unit.name])]).toEqual([2, [unit.name]]);
});
