/** While muster tries a service between the daemons, corosync votes without pacemaker. */
import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import { enablementSymlinkPath } from '../../../src/start/gate/cluster-enabled.ts';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';
import { boot } from '../gate/support/boot.ts';

async function bootWith(starts: NonNullable<VirtualUnit['starts']>, later = ', pacemaker') {
  const file = `version: 1\nservices: [corosync, { unit: agent, required: false }${later}]`;
  const agent: VirtualUnit = { name: 'agent.service', type: 'notify', after: [corosync], timeoutStart: 90_000, starts };
  const node = await boot({ file, enabled: [agent], gated: [agent.name] });
  node.world.host.files.put(enablementSymlinkPath(corosync));
  await node.run('up');
  return node;
}

test('an optional service that hangs delays pacemaker only once', async () => {
  const node = await bootWith([{ ends: 'never' }]);
  expect(node.startsOf(pacemaker).map(at => Math.floor(at / 1000))).toEqual([90]);
});

test('an optional service that fails quickly gets another attempt', async () => {
  const node = await bootWith([{ takes: 100, ends: { exitStatus: 1 } }, { takes: 100 }]);
  expect(node.startsOf('agent.service')).toHaveLength(1);
});

test('a slow optional service gets another attempt if no pacemaker waits for it', async () => {
  const node = await bootWith([{ takes: 30_000, ends: { exitStatus: 1 } }, { takes: 100 }], '');
  expect(node.startsOf('agent.service')).toHaveLength(1);
});
