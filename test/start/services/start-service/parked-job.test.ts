/** A service before the daemons loses its job while muster waits for that job. */
import { expect, test, vi } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import { readParkedUnits, writeParkedList } from '../../../../src/start/gate/parking/parked-list.ts';
import { gateUnit } from '../../../../src/system/muster-units.ts';
import { lateBy, waitsForData, type Boot } from '../../gate/support/boot.ts';

const keys = 'keys.service';

/** The `event` takes the place of the request by which the service would pass the gate. */
async function runWith(event: (node: Boot) => Promise<unknown>): Promise<[number, readonly string[]]> {
  const file = waitsForData('services: [{ unit: keys, attempts: 1 }, corosync, pacemaker]');
  const node = await lateBy(30_000, { file, enabled: [{ name: keys }], gated: [keys] });
  const { systemd } = node.world;
  vi.spyOn(systemd, 'releaseJob').mockImplementation(async () => {
    await event(node);
    return undefined;
  });
  const { code } = await node.run('up');
  return [code, systemd.activeUnits([keys, corosync, pacemaker])];
}

async function parkLikeEndingGate({ ports, world }: Boot): Promise<void> {
  const parked = (await readParkedUnits(ports)).map(entry => ({ ...entry, wasQueued: false }));
  await writeParkedList(parked, ports);
  // The virtual gate cannot be seen ending, so muster must hear of the job only when the gate is gone.
  world.systemd.delaySignals(50);
  for (const unit of [pacemaker, corosync, keys, gateUnit]) await ports.systemd.stopAlone(unit);
}

test('it gets a new request if the gate has parked it, although it has only one attempt', async () => {
  expect(await runWith(parkLikeEndingGate)).toEqual([0, [keys, corosync, pacemaker]]);
});

test('it gets none after a stop', async () => {
  expect(await runWith(({ ports }) => ports.systemd.stopAlone(keys))).toEqual([124, []]);
});
