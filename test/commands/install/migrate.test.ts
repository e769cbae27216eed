/** What only an upgrade of the package does. takeover.test.ts has what it shares with `muster install`. */
import { expect, test } from 'vitest';
import { readInstalledStopOrder } from '../../../src/advice/file/stop-order.ts';
import { daemonsEnabledFlagPath } from '../../../src/start/gate/cluster-enabled.ts';
import { config } from '../../advice/support/node.ts';
import {
  changeRecord,
  earlierStopOrder,
  nodeOf010,
  nodeOf020,
  nodeOf030,
  nodeOf040,
  siteFile,
} from './support/earlier.ts';
import {
  distribution,
  installed,
  killedEverywhere,
  machine,
  stack,
  unitFolder,
  type Machine,
} from './support/machine.ts';
import { nextBoot } from './support/next-boot.ts';

test.each([
  ['0.1.0', nodeOf010, ['storage.service']],
  ['0.2.0', nodeOf020, ['storage.service', 'sapinit.service']],
])('the stop order of %s is carried over without a running systemd, and is never missing', async (_, nodeOf, units) => {
  const node = nodeOf('a package');
  await node.migrate(siteFile);
  expect([await readInstalledStopOrder(node.tree), node.tree.text(earlierStopOrder)]).toEqual([units, undefined]);
  expect(node.systemd.calls.filter(call => !call.startsWith('enable '))).toEqual([]);
  expect(node.commands.filter(command => !command.includes('systemctl --root=/ '))).toEqual([]);
  await killedEverywhere(
    () => nodeOf('a package'),
    testNode => testNode.migrate(siteFile),
    async testNode => {
      if (testNode.tree.text(earlierStopOrder) !== undefined) return;
      expect([
        await readInstalledStopOrder(testNode.tree),
        testNode.systemd.stateOf('muster-stop-order.service'),
      ]).toEqual([units, 'enabled']);
    },
  );
});

test('a node that the guard holds stays out from the first boot on', async () => {
  const node = nodeOf020('a package');
  await node.migrate(siteFile);
  expect(node.tree.text(`${unitFolder}/muster-fallback.service.d/60-muster.conf`)).toContain('MUSTER_HOLDS=loop');
});

test('after the upgrade and its refresh, nothing is left to do', async () => {
  const node = nodeOf020('a package');
  await node.migrate(siteFile);
  await node.refresh(siteFile);
  expect(await node.migrate(siteFile)).toEqual([]);
  expect(await node.install(siteFile)).toEqual(['nothing to do, because muster is installed']);
});

test.each([true, false])(
  'a cluster that was disabled after the upgrade stays so; record complete: %s',
  async complete => {
    const node = nodeOf010('a package');
    await node.migrate(siteFile);
    changeRecord(node, { complete });
    await node.systemd.disable(stack);
    expect(await node.migrate(siteFile)).toEqual([]);
    expect([nextBoot(node), node.record()?.complete]).toEqual(['nothing', true]);
  },
);

test('a disabled cluster stays so after systemctl revert has removed the flag, which the upgrade writes again', async () => {
  const revert = async () => {
    const node = nodeOf040('a package');
    await node.migrate(siteFile);
    await node.tree.remove(daemonsEnabledFlagPath);
    await node.systemd.disable(stack);
    return node;
  };
  const upgrade = (node: Machine) => node.migrate(siteFile);
  const install = (node: Machine) => node.install(siteFile);
  for (const verb of [upgrade, install]) {
    const instants = await killedEverywhere(revert, verb, async node => {
      await verb(node);
      expect([nextBoot(node), node.tree.text(daemonsEnabledFlagPath)]).toEqual(['nothing', expect.any(String)]);
    });
    expect(instants).toBeGreaterThan(1);
  }
});

test('a node that does not start by muster is left alone', async () => {
  const never = machine();
  const enabledByHand = machine();
  enabledByHand.usePackage();
  await enabledByHand.systemd.enable(['muster.service']);
  const switchedOff = nodeOf020('a package');
  await switchedOff.systemd.disable(['muster.service']);
  for (const node of [never, enabledByHand, switchedOff])
    expect([await node.migrate(siteFile), node.changes]).toEqual([[], []]);
  expect(never.enabledUnits()).toEqual(distribution);
});

test('pcs has enabled the daemons past 0.1.0: from the upgrade on they wait for muster', async () => {
  const node = nodeOf010('a package');
  await node.systemd.enable(stack);
  expect(nextBoot(node)).toBe('as before');
  await node.migrate(siteFile);
  expect([node.enabledUnits(), nextBoot(node)]).toEqual([installed, 'through muster']);
});

test('a guard that the administrator has masked stays so, and the node moves over', async () => {
  const node = nodeOf020('a package', { 'muster-guard.service': { loadState: 'masked', unitFileState: 'masked' } });
  await node.migrate(siteFile);
  const states = ['muster-guard.service', 'muster-gate.service'].map(unit => node.systemd.stateOf(unit));
  expect([states, node.record()?.complete]).toEqual([['masked', 'enabled'], true]);
});

test('a masked gate stops the upgrade, because no unit would hold the cluster back', async () => {
  const node = nodeOf020('a package', { 'muster-gate.service': { loadState: 'masked', unitFileState: 'masked' } });
  const before = nextBoot(node);
  await expect(node.migrate(siteFile)).rejects.toThrow(/enable muster-gate\.service: .* is masked/);
  expect(nextBoot(node)).toBe(before);
});

test('a guard that is masked until the next boot does not stop the upgrade', async () => {
  const guard = { loadState: 'masked', unitFileState: 'masked-runtime' } as const;
  expect(await nodeOf020('a package', { 'muster-guard.service': guard }).migrate(siteFile)).not.toContain(
    'enable muster-guard.service',
  );
});

test('the old target is never enabled, although 0.1.0 may have recorded it', async () => {
  const node = nodeOf010('a package', { 'muster-starts.target': { unitFileState: 'disabled' } });
  changeRecord(node, { units: [...stack, 'muster-starts.target'] });
  await node.migrate(siteFile);
  expect(node.enabledUnits()).not.toContain('muster-starts.target');
});

test.each([
  ['0.3.0', nodeOf030],
  ['0.4.0', nodeOf040],
])('a node of %s keeps its boot and its stop order', async (_, nodeOf) => {
  const node = nodeOf('a package');
  await node.migrate(siteFile);
  expect(nextBoot(node)).toBe('through muster');
  expect(await readInstalledStopOrder(node.tree)).toEqual(['storage.service', 'sapinit.service']);
});

test('a move after `systemctl revert muster` keeps the drop-ins that hold the services back', async () => {
  const node = machine({ 'db.service': { after: ['basic.target'] } });
  const file = config('services: [corosync, pacemaker, db]');
  node.usePackage();
  await node.install(file);
  const before = node.disk();
  await node.tree.remove(daemonsEnabledFlagPath);
  await node.migrate(file);
  expect(node.disk()).toEqual(before);
  expect(node.tree.text(`${unitFolder}/muster-gate.service.d/60-muster.conf`)).toContain('Before=db.service');
});

test('but it ends a hold of the fallback that has left the file', async () => {
  const node = machine();
  node.usePackage();
  await node.install(config('fallback: hold'));
  await node.tree.remove(daemonsEnabledFlagPath);
  expect(await node.migrate(config())).toContain(`remove ${unitFolder}/muster-fallback.service.d/60-muster.conf`);
});
