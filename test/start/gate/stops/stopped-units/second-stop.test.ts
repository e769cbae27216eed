/** Somebody stops the cluster, and right after that a unit that requires it. */
import { expect, test, vi } from 'vitest';
import type { ParkedUnit } from '../../../../../src/start/gate/parking/parked-list.ts';
import { secondStopMarkerName, stopMarkerName } from '../../../../../src/start/gate/stops/stop-markers.ts';
import { parkUnrequestedUnits, restoreStopMarker } from '../../../../../src/start/gate/stops/stopped-units.ts';
import { boot, needs, type Boot } from '../../support/boot.ts';

const marker = stopMarkerName(needs.name);
const entry: ParkedUnit = { unit: needs.name, role: 'needs', isLate: false, isWatched: true, wasQueued: true };

async function bootWith({ hasJob = false, started = [] as readonly string[] } = {}): Promise<Boot> {
  const node = await boot({ enabled: [needs] });
  if (!hasJob) await node.world.systemd.stopAlone(needs.name);
  for (const unit of started) node.world.systemd.administrator.start(unit);
  await node.pass(0);
  return node;
}

test('the marker stays down if the second stop still waits for its restoration', async () => {
  const node = await bootWith({ started: [secondStopMarkerName(needs.name)] });
  const { systemd } = node.world;
  const list = systemd.list.bind(systemd);
  vi.spyOn(systemd, 'list').mockImplementation(async units =>
    (await list(units)).map(state =>
      state.name === secondStopMarkerName(needs.name) ? { ...state, job: { id: 99, type: 'stop' } } : state,
    ),
  );
  await restoreStopMarker(needs.name, systemd);
  await node.pass(0);
  expect(systemd.activeUnits([marker])).toEqual([]);
});

test('a unit that is listed as queued but has got no request counts as parked', async () => {
  const { world } = await bootWith({ started: [marker] });
  expect(await parkUnrequestedUnits([entry], world.systemd)).toEqual([{ ...entry, wasQueued: false }]);
});

test('one that has its job does not', async () => {
  const { world } = await bootWith({ hasJob: true, started: [marker] });
  expect(await parkUnrequestedUnits([entry], world.systemd)).toEqual([]);
});

test('nor does one that a stop has reached', async () => {
  const { world } = await bootWith();
  expect(await parkUnrequestedUnits([entry], world.systemd)).toEqual([]);
});

test('a service of the file counts as parked once a failed corosync has taken its job', async () => {
  const node = await boot({
    file: 'version: 1\nservices: [corosync, pacemaker, needs]',
    enabled: [needs],
    gated: [needs.name],
    daemons: { corosync: { starts: [{ takes: 100, ends: { exitStatus: 8 } }] } },
  });
  await node.run('up');
  expect(await node.parked()).toContain(`${needs.name} own`);
});
