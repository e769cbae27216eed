/** `muster up --config` has taken over the wait of the boot. */
import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../../src/cluster/unit-names.ts';
import { lateBy, waitsForData, type Boot, type BootOptions } from '../../support/boot.ts';

const otherFile = '/root/other.yaml';
const rival = { name: 'maintenance.service', conflicts: [pacemaker] };
const store = { name: 'store.service', type: 'simple' } as const;

function bootWith(options: BootOptions = {}): Promise<Boot> {
  return lateBy(200_000, { units: [rival, { name: 'app.service', type: 'simple' }], ...options });
}

async function runOtherFile(node: Boot, services: string): Promise<number> {
  node.world.host.files.put(otherFile, { text: waitsForData(`services: [${services}]\n`) });
  node.trigger = 'manual';
  const { code } = await node.run('up', '--config', otherFile);
  node.trigger = 'boot';
  return code;
}

test.each([
  { services: 'corosync, pacemaker', stopped: corosync },
  { services: 'corosync, pacemaker', stopped: pacemaker },
  { services: 'corosync', stopped: pacemaker },
])('a stop of $stopped holds a run of [$services], and muster.service after it', async ({ services, stopped }) => {
  const node = await bootWith();
  node.systemctl(10_000, 'stop', stopped);
  expect(await runOtherFile(node, services)).toBe(3);
  expect([(await node.run('up')).code, node.startsOf(pacemaker)]).toEqual([3, []]);
});

test('a conflicting unit holds a run that would start the cluster', async () => {
  const node = await bootWith();
  node.systemctl(100_000, 'start', rival.name);
  expect([await runOtherFile(node, 'corosync, pacemaker'), node.startsOf(corosync)]).toEqual([3, []]);
});

test('a repair of a unit that pacemaker requires holds nothing', async () => {
  const node = await bootWith({ enabled: [store], daemons: { pacemaker: { requires: [corosync, store.name] } } });
  node.systemctl(10_000, 'stop', store.name);
  node.systemctl(12_000, 'start', store.name);
  expect(await runOtherFile(node, 'corosync, pacemaker')).toBe(0);
  expect(node.startsOf(pacemaker)).toHaveLength(1);
});

test.each([
  ['stop', corosync],
  ['start', rival.name],
] as const)('a %s of %s does not hold a run that lists no daemon', async (verb, unit) => {
  const node = await bootWith();
  node.systemctl(100_000, verb, unit);
  expect([await runOtherFile(node, 'app'), node.startsOf('app.service').length]).toEqual([0, 1]);
});

test('a run that lists no daemon leaves a stop of the cluster to muster.service', async () => {
  const node = await bootWith();
  node.systemctl(100_000, 'stop', corosync);
  await runOtherFile(node, 'app');
  expect([(await node.run('up')).code, node.startsOf(corosync)]).toEqual([3, []]);
});
