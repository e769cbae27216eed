/** A job ahead of the daemons waits for a unit that muster starts only after that job. */
import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import { boot, waitsForData, type Boot } from '../../gate/support/boot.ts';

const waiting = {
  name: 'waiting.service',
  type: 'oneshot',
  timeoutStart: Infinity,
  starts: [{ ends: 'never' }],
} as const;

/** The virtual systemd can end a hanging start only by a failure. */
function endJobOnceActive(node: Boot, unit: string): void {
  const watching = new AbortController();
  const onChange = ({ activeState }: { readonly activeState: string }): void => {
    if (activeState !== 'active') return;
    watching.abort();
    node.at(node.ports.clock.now() + 1000, () => node.world.systemd.fail(waiting.name));
  };
  node.world.systemd.watch(unit, onChange, watching.signal);
}

const login = 'login.service';
const file = 'version: 1\nservices: [login, corosync, pacemaker]';

test.each([corosync, pacemaker])('a later run starts an earlier service beside a job ahead of %s', async daemon => {
  const node = await boot({ file, enabled: [{ name: login }, { ...waiting, before: [daemon] }], gated: [login] });
  endJobOnceActive(node, login);
  expect([(await node.run('up')).code, node.startsOf(login)]).toEqual([124, []]);
  expect([(await node.run('up')).code, node.startsOf(pacemaker).length]).toEqual([0, 1]);
  expect(node.startsOf(login)[0]).toBeLessThan(910_000);
});

test('a service that fails beside a slow job gets its attempts after that job', async () => {
  const fails = { takes: 10, ends: { exitStatus: 1 } } as const;
  const slow = { ...waiting, remainAfterExit: true, before: [corosync], starts: [{ takes: 1_100_000 }] };
  const node = await boot({ file, enabled: [{ name: login, starts: [fails, {}] }, slow], gated: [login] });
  expect([(await node.run('up')).code, (await node.run('up')).code]).toEqual([124, 0]);
  expect(node.startsOf(login)).toEqual([1_100_000]);
});

test('no service starts beside the job while a prerequisite is missing', async () => {
  const enabled = [{ name: login }, { ...waiting, before: [corosync] }];
  const node = await boot({ file: waitsForData('services: [login, corosync, pacemaker]'), enabled, gated: [login] });
  expect([(await node.run('up')).code, (await node.run('up')).code, node.startsOf(login)]).toEqual([124, 124, []]);
});
