import { describe, expect, test } from 'vitest';
import { corosync, pacemaker, pcsd, qdevice } from '../../../src/cluster/unit-names.ts';
import { readJobsBehindGate } from '../../../src/start/gate/job-graph.ts';
import { readUnitsBehindGate, type UnitQueuedBehindGate } from '../../../src/start/gate/queued-units.ts';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';
import {
  boot,
  follows,
  lateBy,
  multiUser,
  needs,
  sbdUnit,
  waitsForData,
  wants,
  withSbd,
  type BootOptions,
} from './support/boot.ts';

const other = 'other.service';

async function look(
  options: BootOptions,
  units = [corosync, pacemaker, pcsd],
): Promise<Map<string, UnitQueuedBehindGate>> {
  const { systemd } = (await boot(options)).world;
  const services = units.map(unit => ({ unit, evenIfHeld: unit === pcsd }));
  const found = await readUnitsBehindGate(await readJobsBehindGate(systemd), services, systemd);
  return new Map(found.map(queued => [queued.unit, queued]));
}

test('each unit comes after all that it waits for', async () => {
  const last: VirtualUnit = { name: other, after: [corosync, follows.name] };
  const found = await look({ enabled: [last, follows] });
  expect([...found.keys()]).toEqual([corosync, pacemaker, follows.name, other]);
  expect([...found.values()].map(({ isAtGate }) => isAtGate)).toEqual([true, true, false, false]);
});

describe('the role of a unit', () => {
  test.each<[string, string, Partial<VirtualUnit>]>([
    ['follows', 'is only ordered after pacemaker', {}],
    ['wants', 'wants pacemaker', { wants: [pacemaker] }],
    ['wants', 'requires a unit that wants pacemaker', { requires: [wants.name] }],
    ['wants', 'wants a unit that requires pacemaker', { wants: [needs.name] }],
    ['needs', 'requires corosync', { requires: [corosync] }],
    ['needs', 'is bound to pacemaker', { bindsTo: [pacemaker] }],
    ['needs', 'has pacemaker as a requisite', { requisite: [pacemaker] }],
    ['needs', 'requires a unit that requires pacemaker', { requires: [needs.name] }],
  ])('is `%s` if it %s', async (role, _, file) => {
    const found = await look({ enabled: [wants, needs, { name: other, after: [pacemaker], ...file }] });
    expect(found.get(other)).toMatchObject({ role, isLate: false, comesWithDaemon: false });
  });

  test('is `own` for a service of the file, except the quorum device', async () => {
    const device: VirtualUnit = { name: qdevice, after: [corosync], requires: [corosync] };
    const found = await look({ enabled: [device, follows] }, [corosync, qdevice, pacemaker, follows.name]);
    const roles = Object.fromEntries([...found].map(([unit, { role }]) => [unit, role]));
    expect(roles).toEqual({ [corosync]: 'own', [qdevice]: 'needs', [pacemaker]: 'own', [follows.name]: 'own' });
  });
});

test('sbd comes with corosync, and the daemons themselves do not', async () => {
  const found = await look(withSbd);
  expect([...found.values()].filter(queued => queued.comesWithDaemon)).toMatchObject([
    { unit: sbdUnit, isAtGate: true },
  ]);
});

test('a unit is late if it follows or pulls in a later service, and so is what follows that unit', async () => {
  const enabled: VirtualUnit[] = [
    { name: 'app.service' },
    { name: 'after-app.service', after: ['app.service'] },
    { name: 'pulls-app.service', after: [pacemaker], wants: ['app.service'] },
    { name: 'after-that.service', after: ['pulls-app.service'] },
    { name: 'after-boot.service', after: [pacemaker, multiUser] },
    follows,
  ];
  const found = await look({ enabled, gated: ['app.service'] }, [corosync, pacemaker, 'app.service']);
  const late = [...found.values()].filter(({ isLate }) => isLate).map(({ unit }) => unit);
  expect(late.toSorted()).toEqual(['after-app.service', 'after-that.service', 'pulls-app.service']);
});

describe('the search for jobs behind the gate', () => {
  test.each([
    'systemd-user-sessions.service',
    'ssh.service',
    'sshd.socket',
    'getty@tty1.service',
    'serial-getty@ttyS0.service',
    'remote-fs.target',
    'getty.target',
  ])('ends at %s', async name => {
    const found = await look({
      enabled: [
        { name, after: [pacemaker] },
        { name: other, after: [name] },
      ],
    });
    expect([...found.keys()]).toEqual([corosync, pacemaker]);
  });

  test('goes on through a target of the site', async () => {
    const found = await look({
      enabled: [
        { name: 'sap.target', after: [pacemaker] },
        { name: other, after: ['sap.target'] },
      ],
    });
    expect([...found.keys()]).toEqual([corosync, pacemaker, 'sap.target', other]);
  });

  test('leaves out a daemon that nobody could request again', async () => {
    const found = await look({ daemons: { pacemaker: { refuseManualStart: true } } });
    expect([...found.keys()]).toEqual([corosync]);
  });

  test('takes any other unit with RefuseManualStart=', async () => {
    const found = await look({ enabled: [{ ...follows, refuseManualStart: true }] });
    expect([...found.keys()]).toContain(follows.name);
  });

  test('takes a unit that has failed before and is queued again', async () => {
    const found = await look({ enabled: [{ ...follows, initially: 'failed' }] });
    expect([...found.keys()]).toEqual([corosync, pacemaker, follows.name]);
  });

  test('leaves out a running unit that has a start job', async () => {
    const node = await boot({ units: [{ ...follows, initially: 'active' }] });
    const { systemd } = node.world;
    systemd.administrator.start(follows.name);
    const graph = await readJobsBehindGate(systemd);
    expect(graph.has(follows.name)).toBe(true);
    expect((await readUnitsBehindGate(graph, [], systemd)).map(({ unit }) => unit)).toEqual([corosync, pacemaker]);
  });
});

test.each([0, 10_000, 200_000])(
  'a service that is not enabled keeps its order after a unit that pacemaker wants, after %i ms',
  async time => {
    const locks = { name: 'locks.service', after: [corosync], before: [pacemaker], starts: [{ takes: 1000 }] };
    const app = { name: 'app.service', after: [corosync, locks.name], before: [pacemaker] };
    const node = await lateBy(time, {
      file: waitsForData('services: [corosync, app, pacemaker]'),
      units: [locks, app],
      gated: [app.name],
      daemons: { pacemaker: { wants: [locks.name] } },
    });
    await node.run('up');
    expect(node.started().filter(unit => [locks.name, app.name].includes(unit))).toEqual([locks.name, app.name]);
  },
);
