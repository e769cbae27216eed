/** muster.service begins a run again that was late at boot: each says which it is. */
import { describe, expect, test } from 'vitest';
import type { CommandContext } from '../../../src/commands/shared/command-context.ts';
import type { HostSystemAccess } from '../../../src/commands/shared/process.ts';
import { findTimeAfterWhichStopsCount } from '../../../src/commands/up/previous-run.ts';
import type { StateFileContent } from '../../../src/report/files/state-file.ts';
import { readStopNote, stopNotePath } from '../../../src/start/gate/stops/stop-notes.ts';
import type { VirtualUnit } from '../../harnesses/simulation/unit.ts';
import { bootId, node, type NodeOptions } from '../support/node.ts';

const file = 'version: 1\ndeadline: 30s\nprerequisites: { san: { tcp: "10.9.0.1:3260" } }\n';

function booting(trigger: 'boot' | 'manual' = 'boot', more: Partial<HostSystemAccess> = {}, units: VirtualUnit[] = []) {
  const identity: HostSystemAccess['identity'] = () => ({ host: 'n1', bootId, trigger, pid: 401, version: '0.1.0' });
  const options: NodeOptions = { file, units, system: { identity, ...more }, console: { errIsJournal: true } };
  const testNode = node(options);
  testNode.world.host.network.set('10.9.0.1:3260', 'refused');
  return testNode;
}

test('a late run at boot announces its restart, and the next run counts the invocations', async () => {
  const told: string[] = [];
  const testNode = booting('boot', { notify: ([status = '']) => Promise.resolve(void told.push(status)) });
  const first = await testNode.run('up');
  expect(first.code).toBe(124);
  expect(first.err).not.toContain('attempt');
  expect(first.err).toMatch(/^<3>san: muster\.service keeps trying by itself until it works$/m);
  expect(told.at(-1)).toMatch(/^STATUS=still waiting after 32s, no limit at boot: /);
  await testNode.world.host.clock.advance(1000);
  testNode.world.host.files.put('/proc/401/cmdline', { text: '/usr/local/sbin/muster\0up\0' });
  const second = await testNode.begin('up');
  await testNode.world.host.clock.advance(5000);
  expect(second.err).toBe('');
  expect(told.at(-1)).toMatch(/^STATUS=waiting for san, 3\d+s, no limit at boot: /);
  expect((await testNode.run('status')).out).toMatch(
    /^in progress for 38s on n1 \(by systemd, pid 401\)\nWaiting 38s, no limit at boot: /,
  );
  await second.end();
  const third = await testNode.run('up', '--format', 'json');
  expect(JSON.parse(third.out)).toMatchObject({ attempt: { number: 3, last: 'late: san' } });
});

test('a manual run is neither restarted nor counted', async () => {
  const testNode = booting('manual');
  expect((await testNode.run('up')).err).not.toContain('tries again by itself');
  expect((await testNode.run('up')).err).not.toContain('attempt');
});

test('a run that crashed counts as an invocation', async () => {
  const testNode = booting();
  const first = await testNode.begin('up');
  await testNode.world.host.clock.advance(5000);
  const withoutOutcome = testNode.stores.text('/run/muster/state.json') ?? '';
  await first.end();
  testNode.stores.put('/run/muster/state.json', withoutOutcome);
  const { out, err } = await testNode.run('up', '--format', 'json');
  expect(JSON.parse(out)).toMatchObject({ attempt: { number: 2, last: 'killed' } });
  expect(err).toMatch(/; this boot has tried for 32s$/m);
});

test('a boot after a soft-reboot continues no run of the boot before', async () => {
  const testNode = booting('boot', {}, [{ name: 'sysinit.target', initially: 'active' }]);
  await testNode.run('up');
  await testNode.world.host.clock.advance(1000);
  testNode.world.systemd.vanish('sysinit.target');
  await testNode.world.host.clock.advance(1000);
  testNode.world.host.files.put(stopNotePath('stopping', 401));
  const { out } = await testNode.run('up', '--format', 'json');
  expect(JSON.parse(out)).toMatchObject({ outcome: 'late', attempt: null });
  expect(await readStopNote('dismissed', testNode.world.ports.files)).toBeUndefined();
});

describe('stops count only after those that muster may have made', () => {
  const caller = {
    host: { clock: { now: () => 20_000 } },
    system: { identity: () => ({ version: '1.0' }) },
  } as unknown as CommandContext;

  test.each([
    ['held', '1.0', undefined, 0],
    [null, '1.0', undefined, 0],
    ['broken', '1.0', undefined, 4000],
    ['interrupted', '1.0', undefined, 0],
    [null, '1.0', 401, 20_000],
    [null, '0.4', undefined, 20_000],
    ['interrupted', '1.0', 401, 20_000],
    ['failed', '1.0', 401, 9000],
    ['failed', '1.0', undefined, 9000],
    ['late', '1.0', undefined, 9000],
    ['broken', '1.0', 402, 20_000],
  ])('a run that ended %s in version %s, and a note of the process %s, give %i', (outcome, version, note, time) => {
    const services = [{ unit: 'corosync.service', attempts: [{}] }];
    const state = {
      report: { trigger: 'boot', outcome, version, durationMs: 5000, services, prerequisites: [{ state: 'broken' }] },
      pid: 401,
      writtenAtMs: 9000,
    };
    expect(findTimeAfterWhichStopsCount(state as unknown as StateFileContent, { stoppingPid: note }, caller)).toBe(
      time,
    );
  });

  test.each([
    ['ready', 1, 4000],
    ['degraded', 1, 4000],
    ['ready', 2, 5000],
    ['ready', 3, 6000],
    ['failed', 2, 9000],
    ['failed', 1, 9000],
  ])('a typed run that ended %s after %i attempts gives %i', (outcome, length, time) => {
    const attempts = Array.from({ length }, (_, index) => ({ requestedMs: index * 1000 }));
    const services = [{ unit: 'corosync.service', attempts }];
    const state = { report: { trigger: 'manual', outcome, durationMs: 5000, services }, pid: 401, writtenAtMs: 9000 };
    expect(findTimeAfterWhichStopsCount(state as unknown as StateFileContent, {}, caller)).toBe(time);
  });

  test('a note counts without a state file too', () => {
    expect(findTimeAfterWhichStopsCount(undefined, { stoppingPid: 401 }, caller)).toBe(20_000);
  });
});
