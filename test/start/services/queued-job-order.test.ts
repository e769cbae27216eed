/** Whole boots in which the file lists more services than the daemons. */
import { describe, expect, test } from 'vitest';
import { cibPath } from '../../../src/cluster/pacemaker/cib.ts';
import { corosync, pacemaker, pcsd, qdevice } from '../../../src/cluster/unit-names.ts';
import { gateUnit } from '../../../src/system/muster-units.ts';
import { cib, primitive } from '../../advice/support/cib.ts';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';
import {
  afterBoot,
  boot,
  failsAtFirst,
  follows,
  lateBy,
  multiUser,
  needs,
  reportOf,
  startsOfAll,
  stops,
  waitsForData,
} from '../gate/support/boot.ts';

describe('services of the file', () => {
  const app: VirtualUnit = { name: 'app.service', type: 'simple' };
  const afterApp: VirtualUnit = { name: 'after-app.service', type: 'simple', after: [app.name] };
  const later = { enabled: [app, afterApp, follows], gated: [app.name] };

  test('a later one waits for what it requires, and so do the units after it', async () => {
    const file = waitsForData('services: [corosync, pacemaker, { unit: app, requires: [data] }]\n');
    const machine = await lateBy(20_000, { ...later, file });
    const run = await machine.begin('up');
    await machine.pass(10_000);
    expect(await machine.parked()).toEqual([`${app.name} own`, `${afterApp.name} follows late`]);
    machine.isolate();
    expect((await run.end()).code).toBe(0);
    await machine.pass(0);
    expect(startsOfAll(machine, [follows.name, app.name, afterApp.name])).toEqual([[300], [20_000], [20_000]]);
    expect(await machine.queued(gateUnit, multiUser)).toEqual([]);
  });

  test('a unit that a later one requires does not wait for that one', async () => {
    const file = `version: 1\nprerequisites: { it: { unit: ${afterApp.name} } }\nservices: [corosync, pacemaker, { unit: app, requires: [it] }]\n`;
    const machine = await boot({ ...later, file });
    expect([(await machine.run('up')).code, machine.startsOf(app.name)]).toEqual([0, [300]]);
  });

  test.each([
    ['corosync', '[app, corosync, pacemaker]', [app.name, corosync, pacemaker]],
    ['pacemaker', '[corosync, app, pacemaker]', [corosync, app.name, pacemaker]],
  ])('one before %s keeps its place', async (_, services, order) => {
    const enabled = [{ ...app, starts: [{ takes: 1000 }] }, needs];
    const machine = await boot({ file: `version: 1\nservices: ${services}\n`, enabled, gated: [app.name] });
    expect((await machine.run('up')).code).toBe(0);
    expect(machine.started().filter(unit => ![pcsd, multiUser].includes(unit))).toEqual([...order, needs.name]);
  });

  test.each<[string, Partial<VirtualUnit>, string[]]>([
    ['[app, corosync, pacemaker]', {}, [app.name, corosync, pacemaker]],
    ['[corosync, app, pacemaker]', { after: [corosync], before: [pacemaker] }, [corosync, app.name, pacemaker]],
    ['[corosync, pacemaker, app]', { after: [pacemaker] }, [corosync, pacemaker, app.name]],
  ])('%s keep their jobs, so multi-user.target is reached after them', async (services, orders, order) => {
    const enabled = [{ ...app, ...orders, starts: [{ takes: 1000 }] }, afterBoot];
    const machine = await lateBy(20_000, { file: waitsForData(`services: ${services}\n`), enabled, gated: [app.name] });
    expect([(await machine.run('up')).code, stops(machine)]).toEqual([0, ['stop muster-gate']]);
    expect(machine.started()).toEqual([pcsd, ...order, multiUser, afterBoot.name]);
    expect(await reportOf(machine)).not.toContain('service-found-active');
  });

  test('one before the daemons passes the shut gate again after a failure', async () => {
    const file = 'version: 1\nservices: [app, corosync, pacemaker]\n';
    const machine = await boot({ file, enabled: [{ ...app, ...failsAtFirst }], gated: [app.name] });
    expect([(await machine.run('up')).code, stops(machine)]).toEqual([0, ['stop muster-gate']]);
  });

  test('one before the daemons starts first even if systemd orders it after them', async () => {
    const file = 'version: 1\nservices: [app, corosync, pacemaker]\n';
    const machine = await boot({ file, enabled: [{ ...app, after: [pacemaker] }], gated: [app.name] });
    expect((await machine.run('up')).code).toBe(0);
    expect(startsOfAll(machine, [app.name, corosync])).toEqual([[0], [300]]);
  });

  test('one before the daemons passes the gate, and the units after it keep their jobs', async () => {
    const slow: VirtualUnit = { name: 'slow.service', starts: [{ takes: 500 }] };
    const enabled = [{ ...app, starts: [{ takes: 2000 }] }, slow, { ...afterApp, after: [app.name, slow.name] }];
    const machine = await boot({
      file: 'version: 1\nservices: [app, corosync, pacemaker]\n',
      enabled,
      gated: [app.name],
    });
    expect([(await machine.run('up')).code, stops(machine)]).toEqual([0, ['stop muster-gate']]);
    expect(machine.startsOf(afterApp.name)).toEqual(machine.startsOf(app.name));
  });

  test('a stop while one before the daemons starts keeps the cluster down', async () => {
    const file = 'version: 1\nservices: [app, corosync, pacemaker]\n';
    const machine = await boot({ file, enabled: [{ ...app, starts: [{ takes: 2000 }] }], gated: [app.name] });
    machine.systemctl(1500, 'stop', pacemaker);
    expect([(await machine.run('up')).code, machine.startsOf(corosync)]).toEqual([3, []]);
  });

  test('a later one that systemd orders after pacemaker still waits for what it requires', async () => {
    const file = waitsForData('services: [corosync, pacemaker, { unit: app, requires: [data] }]\n');
    const machine = await lateBy(20_000, { file, enabled: [{ ...app, after: [pacemaker] }], gated: [app.name] });
    expect([(await machine.run('up')).code, machine.startsOf(app.name)]).toEqual([0, [20_000]]);
  });

  test('a later one does not overtake one that waits for what it requires', async () => {
    const web = { ...app, name: 'web.service' };
    const file = waitsForData('services: [corosync, pacemaker, { unit: app, requires: [data] }, web]\n');
    const machine = await lateBy(20_000, { file, enabled: [app, web], gated: [app.name, web.name] });
    expect((await machine.run('up')).code).toBe(0);
    expect(startsOfAll(machine, [app.name, web.name])).toEqual([[20_000], [20_000]]);
  });

  test('an optional corosync-qdevice before pacemaker costs no unit its job', async () => {
    const file = waitsForData(`services: [corosync, { unit: ${qdevice}, required: false }, pacemaker]\n`);
    const machine = await lateBy(20_000, {
      file,
      enabled: [{ name: qdevice, after: [corosync], requires: [corosync] }],
    });
    await machine.run('up');
    expect([stops(machine), machine.startsOf(pacemaker)]).toEqual([['stop muster-gate'], [20_300]]);
  });

  test('a corosync without pacemaker keeps its job', async () => {
    const daemons = { pacemaker: { loadState: 'not-found' } } as const;
    const enabled = [{ ...follows, after: [corosync] }];
    const machine = await boot({ file: 'version: 1\nservices: [corosync]\n', daemons, enabled });
    machine.world.host.files.put('/etc/systemd/system/multi-user.target.wants/corosync.service');
    expect([(await machine.run('up')).code, stops(machine), machine.startsOf(follows.name)]).toEqual([
      0,
      ['stop muster-gate'],
      [300],
    ]);
  });

  test.each(['masked', 'not-found'] as const)('a pcsd that is %s keeps no other service down', async loadState => {
    const file = 'version: 1\nservices: [corosync, pacemaker, pcsd, app]\n';
    const machine = await boot({ ...later, file, daemons: { pcsd: { loadState } } });
    const { code, out } = await machine.run('up');
    expect([code, out]).toEqual([4, expect.stringContaining('pcsd')]);
    expect(startsOfAll(machine, [pacemaker, app.name, afterApp.name])).toEqual(Array(3).fill([300]));
  });
});

describe('a corosync with a condition of its own', () => {
  const conditions = [{ type: 'ConditionPathExists', parameter: '/etc/maintenance', negated: true }];

  test.for(['leave', 'stop'])('keeps its job with `onFailure: %s`', async onFailure => {
    const file = waitsForData(`stack: { onFailure: ${onFailure} }`);
    const machine = await lateBy(10_000, { file, daemons: { corosync: { conditions } } });
    expect([(await machine.run('up')).code, machine.startsOf(multiUser)]).toEqual([0, [10_300]]);
  });

  test('is started apart by a typed run, so that pacemaker never runs without it', async () => {
    const machine = await lateBy(10_000, {
      daemons: { corosync: { conditions, starts: [{ ends: 'condition-unmet' }] } },
    });
    machine.trigger = 'manual';
    expect([(await machine.run('up')).code, machine.startsOf(pacemaker)]).toEqual([1, []]);
  });
});

test('a later service keeps its job if a resource is ordered after it', async () => {
  const [slow, docker, web] = ['slow.service', 'docker.service', 'web.service'];
  const node = await boot({
    file: 'version: 1\nservices: [corosync, pacemaker, slow, docker]',
    enabled: [{ name: slow, after: [pacemaker], starts: [{ takes: 40_000 }] }, { name: docker }],
    units: [{ name: web, after: [docker] }],
    gated: [slow, docker],
  });
  node.world.host.files.put(cibPath, { text: cib(primitive('web', 'systemd:web')) });
  node.systemctl(10_000, 'start', web);
  expect((await node.run('up')).code).toBe(0);
  expect(node.started().filter(unit => unit === docker || unit === web)).toEqual([docker, web]);
});
