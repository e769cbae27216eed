import { describe, expect, test } from 'vitest';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { failsAtFirst, lateBy, wants } from '../support/boot.ts';

const [mount, login] = ['srv.mount', 'login.service'];
const app: VirtualUnit = { ...wants, requires: [mount], after: [...(wants.after ?? []), mount] };
const failsLate = { starts: [{ takes: 20_000, ends: { exitStatus: 1 } }, { takes: 1000 }] } as const;
const failsAgain = { starts: [failsLate.starts[0], failsAtFirst.starts[0]] } as const;

async function listStarted(time: number, enabled: readonly VirtualUnit[]): Promise<string[]> {
  const node = await lateBy(time, { enabled });
  await node.run('up');
  await node.pass(10_000);
  return node.started().filter(unit => enabled.some(({ name }) => name === unit));
}

describe.each([60_000, 200_000])('after a wait of %d ms, a unit that wants the cluster', time => {
  const afterLogin = { name: mount, requires: [login], after: [login] };

  test('starts after the requirements that have failed meanwhile', async () => {
    expect(await listStarted(time, [{ name: login, ...failsLate }, afterLogin, app])).toEqual([login, mount, app.name]);
  });

  test('stays down if one of them fails again', async () => {
    expect(await listStarted(time, [{ name: login, ...failsAgain }, afterLogin, app])).toEqual([]);
  });

  test('stays down if one of them takes no request', async () => {
    expect(await listStarted(time, [{ name: mount, ...failsLate, refuseManualStart: true }, app])).toEqual([]);
  });
});
