/** Somebody stops a required service before the daemons while it starts. */
import { describe, expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import type { StartScript, VirtualUnit } from '../../harnesses/simulation/unit.ts';
import { boot, type Boot } from '../gate/support/boot.ts';

const login = 'login.service';
const daemons = [corosync, pacemaker];
const fails: StartScript = { takes: 10, ends: { exitStatus: 1 } };
const hangs: Partial<VirtualUnit> = { starts: [{ ends: 'never' }, {}] };

async function bootAndStop(unit: Partial<VirtualUnit>, entry = 'login'): Promise<Boot> {
  const file = `version: 1\nservices: [${entry}, corosync, pacemaker]`;
  const node = await boot({ file, enabled: [{ name: login, ...unit }], gated: [login] });
  node.systemctl(30_000, 'stop', login);
  return node;
}

async function readCodeAndDaemons(node: Boot): Promise<[number, readonly string[]]> {
  const { code } = await node.run('up');
  return [code, node.world.systemd.activeUnits(daemons)];
}

describe.each<[string, Partial<VirtualUnit>]>([
  ['between its restarts', { restartAfter: 20_000, starts: [fails, fails, fails, fails, {}] }],
  ['in a hanging start', hangs],
])('after a stop %s', (_, unit) => {
  test.each(['notify', 'oneshot'] as const)('a start of that %s service brings the cluster', async type => {
    const node = await bootAndStop({ ...unit, type });
    node.systemctl(200_000, 'start', login);
    expect(await readCodeAndDaemons(node)).toEqual([0, daemons]);
    expect(node.startsOf(corosync)[0]).toBeGreaterThan(200_000);
  });

  test('later runs go on waiting, and name the command', async () => {
    const node = await bootAndStop(unit);
    node.systemctl(1_500_000, 'start', login);
    for (const { code, err } of [await node.run('up'), await node.run('up')])
      expect([code, err]).toEqual([124, expect.stringContaining('systemctl start login.service')]);
    expect(await readCodeAndDaemons(node)).toEqual([0, daemons]);
    expect(node.startsOf(login)[0]).toBeGreaterThanOrEqual(1_500_000);
  });
});

test('`muster up` starts the service', async () => {
  const node = await bootAndStop(hangs);
  await node.run('up');
  node.trigger = 'manual';
  expect(await readCodeAndDaemons(node)).toEqual([0, daemons]);
});

test.each([
  ['stop', 3, []],
  ['start', 1, daemons],
] as const)('a %s of the cluster ends the wait', async (verb, code, active) => {
  const node = await bootAndStop(hangs);
  node.systemctl(200_000, verb, pacemaker);
  expect(await readCodeAndDaemons(node)).toEqual([code, active]);
  expect(node.ports.clock.now()).toBeLessThan(210_000);
});

test('the cluster does not wait for an optional service', async () => {
  expect(await readCodeAndDaemons(await bootAndStop(hangs, '{ unit: login, required: false }'))).toEqual([0, daemons]);
});
