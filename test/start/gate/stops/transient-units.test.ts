import { expect, test } from 'vitest';
import { inspectWaitingUnits } from '../../../../src/commands/status/inspect/waiting-units.ts';
import { stopMarkerName } from '../../../../src/start/gate/stops/stop-markers.ts';
import { transientUnitFolder } from '../../../../src/start/gate/stops/transient-units.ts';
import { failsAtFirst, follows, lateBy, needs } from '../support/boot.ts';

test('only a transient unit loses its marker after the start, and its failure is no stop', async () => {
  const node = await lateBy(200_000, { enabled: [{ ...follows, type: 'oneshot', ...failsAtFirst }, needs] });
  await node.ports.files.write(`${transientUnitFolder}/${follows.name}`, '');
  await node.run('up');
  await node.pass(1000);
  const markers = [follows.name, needs.name].map(stopMarkerName);
  expect(node.world.systemd.activeUnits(markers)).toEqual([stopMarkerName(needs.name)]);
  expect(await inspectWaitingUnits(node.ports)).toMatchObject({ stopped: [], leftDown: [follows.name] });
});
