import { describe, expect, test } from 'vitest';
import { readInstalledStopOrder } from '../../../src/advice/file/stop-order.ts';
import { cibPath } from '../../../src/cluster/pacemaker/cib.ts';
import { areDropInsManaged } from '../../../src/commands/install/drop-ins.ts';
import { rejoinGuardUnit } from '../../../src/start/rejoin/crash-records.ts';
import { generatedDropInPath } from '../../../src/system/muster-units.ts';
import { cib, primitive } from '../../advice/support/cib.ts';
import type { FakeUnit } from '../../advice/support/fake-systemd.ts';
import { config } from '../../advice/support/node.ts';
import { usual, written } from './support/drop-ins.ts';
import { changeRecord, earlierStopOrder, nodeOf020, tracesOfMuster } from './support/earlier.ts';
import { distribution, killedEverywhere, machine, unitFolder } from './support/machine.ts';

const storage = config('prerequisites: { store: { unit: store } }');
const stopOrder = generatedDropInPath('muster-stop-order.target');

test('the usual services need no drop-in', async () => {
  expect(await written('services: [corosync, corosync-qdevice, pacemaker, pcsd]', { 'pcsd.service': usual })).toEqual(
    {},
  );
});

test('the gate stands before no unit of the early boot, and before none that muster comes after', async () => {
  const units = {
    'multipathd.service': { before: ['local-fs.target'] },
    'first.service': { ...usual, before: ['muster.service'] },
    'dlm.service': usual,
    'agent.service': usual,
  };
  const file = 'services: [multipathd, first, corosync, dlm, pacemaker, { unit: agent, evenIfHeld: true }]';
  expect(await written(file, units)).toEqual({ 'muster-gate.service': 'Before=dlm' });
});

test('nor does it stand before a unit that provides the network or the time', async () => {
  const units = {
    'firewalld.service': { ...usual, before: ['network-pre.target'] },
    'network-pre.target': { before: ['network.target'] },
    'chrony.service': { ...usual, before: ['time-sync.target'] },
    'tunnel.service': { after: ['basic.target', 'network-online.target'] },
  };
  const file = 'services: [firewalld, chrony, tunnel, corosync, pacemaker]';
  expect(await written(file, units)).toEqual({ 'muster-gate.service': 'Before=tunnel' });
});

test.each([
  { services: 'chronyd, named, corosync, pacemaker', gated: undefined },
  { services: 'chronyd, corosync, pacemaker, named', gated: 'Before=named' },
])('a time daemon never waits, and a name server only after the daemons: [$services]', async ({ services, gated }) => {
  const units = { 'chronyd.service': usual, 'named.service': { ...usual, before: ['nss-lookup.target'] } };
  expect((await written(`services: [${services}]`, units))['muster-gate.service']).toBe(gated);
});

test.each([
  ['fallback: start', undefined],
  ['fallback: hold', 'always'],
  ['rejoin: { afterUncleanShutdown: hold }', 'crash'],
  ['rejoin: { maxUncleanBoots: 2 }', 'loop'],
  ['fallback: hold\nrejoin: { afterUncleanShutdown: hold, maxUncleanBoots: 2 }', 'always crash loop'],
])('the fallback and the gate learn of %j', async (file, holds) => {
  const dropIns = await written(file);
  for (const unit of ['muster-fallback.service', 'muster-gate.service'])
    expect(dropIns[unit], unit).toBe(holds && `Environment="MUSTER_HOLDS=${holds}"`);
});

test('the units that park and start the waiting units learn that corosync is the whole cluster', async () => {
  const alone = 'Environment=MUSTER_CLUSTER=corosync';
  expect(await written('services: [corosync]')).toEqual({
    'muster-gate.service': alone,
    'muster-once.service': alone,
    'muster-fallback.service': alone,
    'muster-unpark.service': alone,
    'muster-catch-up.service': alone,
  });
});

describe('a refresh', () => {
  test.each(['afterUncleanShutdown: hold', 'maxUncleanBoots: 3', 'pause: 1min'])(
    'makes corosync wait for the guard with %s',
    async setting => {
      const testNode = machine();
      await testNode.install(config());
      await testNode.refresh(config());
      expect(testNode.tree.text(generatedDropInPath(rejoinGuardUnit))).toContain('Type=simple');
      await testNode.refresh(config(`rejoin: { ${setting} }`));
      expect(testNode.tree.text(generatedDropInPath(rejoinGuardUnit))).toBeUndefined();
    },
  );

  test('removes the drop-in that is needed no more, and keeps the other', async () => {
    const testNode = machine();
    await testNode.install(config('fallback: hold\nprerequisites: { store: { unit: store } }'));
    expect(await testNode.refresh(config('fallback: hold'))).toEqual([
      `remove ${stopOrder}`,
      'reload the unit files of systemd',
    ]);
  });

  test('drops a unit that has become a resource, and reloads only after a change', async () => {
    const testNode = machine();
    await testNode.install(storage);
    expect(await testNode.refresh(storage)).toEqual([]);
    testNode.tree.put(cibPath, cib(primitive('store', 'systemd:store')));
    expect(await testNode.refresh(storage)).toEqual([`remove ${stopOrder}`, 'reload the unit files of systemd']);
  });

  test('leaves a file of the same name that muster has not written', async () => {
    const testNode = machine();
    testNode.tree.put(generatedDropInPath('sshd.service'), '[Unit]\n');
    expect(await testNode.refresh(config())).toEqual([]);
  });

  const running: FakeUnit = { activeState: 'active' };
  test.each<[string, FakeUnit, FakeUnit, boolean]>([
    ['pacemaker runs without it', running, {}, true],
    ['pacemaker is down', {}, {}, false],
    ['pacemaker is about to stop', { ...running, job: { id: 7, type: 'stop' } }, {}, false],
    ['it is in force', running, running, false],
    ['it is about to start', running, { job: { id: 7, type: 'start' } }, false],
    ['its unit is masked', running, { loadState: 'masked' }, false],
  ])('starts the stop order unit only if it is missing: %s', async (_, pacemaker, own, isStarted) => {
    const testNode = machine({ 'pacemaker.service': pacemaker, 'muster-stop-order.service': own });
    await testNode.refresh(storage);
    expect(testNode.systemd.calls.includes('start muster-stop-order.service')).toBe(isStarted);
  });

  test('muster install puts the order in force under a running pacemaker', async () => {
    const testNode = machine({ 'pacemaker.service': { ...running, unitFileState: 'enabled' } });
    await testNode.install(storage);
    expect(testNode.systemd.calls).toContain('start muster-stop-order.service');
  });
});

describe('plan --fix on a node without muster install', () => {
  test('writes the stop order and its units, once, and uninstall takes them away', async () => {
    const testNode = machine();
    const before = testNode.disk();
    expect(await testNode.fix(storage)).toEqual([
      'write /etc/systemd/muster-fallback (a script of the units)',
      `write ${unitFolder}/muster-stop-order.target (a unit of muster)`,
      `write ${unitFolder}/muster-stop-order.service (a unit of muster)`,
      'enable muster-stop-order.service',
      `write ${stopOrder} (the stop order)`,
      'reload the unit files of systemd',
    ]);
    expect(await testNode.fix(storage)).toEqual([]);
    expect([testNode.enabledUnits(), await areDropInsManaged(testNode.tree)]).toEqual([distribution, true]);
    await testNode.uninstall();
    expect(testNode.disk()).toEqual(before);
  });

  test('uses the units of a package, and an upgrade does not install muster then', async () => {
    const testNode = machine();
    testNode.usePackage();
    expect((await testNode.fix(storage))[0]).toBe('enable muster-stop-order.service');
    expect([await testNode.migrate(storage), testNode.enabledUnits()]).toEqual([[], distribution]);
  });

  test('changes nothing if nothing has to stop later', async () => {
    const testNode = machine();
    expect([await testNode.fix(config()), testNode.changes, await areDropInsManaged(testNode.tree)]).toEqual([
      [],
      [],
      false,
    ]);
  });

  test('leaves no other drop-in that uninstall overlooks', async () => {
    const testNode = machine();
    await testNode.fix(config('fallback: hold'));
    expect(tracesOfMuster(testNode)).toHaveLength(2);
    await testNode.uninstall();
    expect(tracesOfMuster(testNode)).toEqual([]);
  });

  test('is finished by a second run if it was killed', async () => {
    const instants = await killedEverywhere(
      machine,
      testNode => testNode.fix(storage),
      async testNode => {
        await testNode.fix(storage);
        expect([await readInstalledStopOrder(testNode.tree), await areDropInsManaged(testNode.tree)]).toEqual([
          ['store.service'],
          true,
        ]);
        await testNode.uninstall();
        expect(tracesOfMuster(testNode)).toEqual([]);
      },
    );
    expect(instants).toBeGreaterThan(5);
  });

  test('replaces the stop order of an earlier muster, which would go stale', async () => {
    const earlier = nodeOf020('a package');
    const testNode = machine();
    testNode.tree.put(earlierStopOrder, earlier.tree.text(earlierStopOrder) ?? '');
    const recorded = earlier.record()?.files.filter(({ path }) => path === earlierStopOrder) ?? [];
    changeRecord(testNode, { schema: 'muster.install/1', complete: true, units: [], files: recorded });
    expect(await testNode.fix(storage)).toContain(`remove ${earlierStopOrder}`);
    expect(testNode.changes.indexOf(`write ${stopOrder}`)).toBeLessThan(
      testNode.changes.indexOf(`remove ${earlierStopOrder}`),
    );
    expect(JSON.stringify(testNode.record())).not.toContain(earlierStopOrder);
  });
});

test.each([
  { services: 'iscsid, corosync, pacemaker', order: 'After=open-iscsi' },
  { services: 'corosync, pacemaker, iscsid', order: undefined },
])('with [$services], a prerequisite after iscsid has the stop order $order', async ({ services, order }) => {
  const units = { 'iscsid.service': usual, 'open-iscsi.service': { after: ['iscsid.service'] } };
  const dropIns = await written(`prerequisites: [open-iscsi]\nservices: [${services}]`, units);
  expect(dropIns['muster-stop-order.target']).toBe(order);
});

test.each([
  { agent: 'systemd:web', order: 'After=blk-availability' },
  { agent: 'systemd:iscsid', order: undefined },
])('beside a resource $agent, the stop order is $order', async ({ agent, order }) => {
  const units = { 'blk-availability.service': { after: ['iscsid.service', 'multipathd.service'] } };
  const dropIns = await written('services: [multipathd, corosync, pacemaker]', units, {
    [cibPath]: cib(primitive('one', agent)),
  });
  expect(dropIns['muster-stop-order.target']).toBe(order);
});

test.each(['db', 'db.service'])('a remote node leaves a running systemd:%s out of the stop order', async name => {
  const content = { [`/run/systemd/system/${name}.service.d/50-pacemaker.conf`]: '[Unit]\n' };
  const units = { 'db.service': usual, 'login.service': usual };
  const dropIns = await written('services: [pacemaker_remote]\nstopAfterPacemaker: [db, login]', units, content);
  expect(dropIns['muster-stop-order.target']).toBe('After=login');
});
