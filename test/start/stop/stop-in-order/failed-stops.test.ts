/** What `muster down` does where a service does not stop, or has failed before. */
import { describe, expect, test } from 'vitest';
import { node, type CliNode } from '../../../commands/support/node.ts';

const up = { initially: 'active' } as const;
const running = { daemons: { corosync: up, pacemaker: up, pcsd: up } };

describe('muster down never takes corosync from under pacemaker', () => {
  const untouched = async (machine: CliNode, says: RegExp) => {
    const { code, err } = await machine.run('down', '--force');
    expect([code, machine.requests().includes('stop corosync')]).toEqual([1, false]);
    expect(err).toMatch(says);
  };

  test('that still stops', () =>
    untouched(
      node({
        ...running,
        daemons: { ...running.daemons, pacemaker: { initially: 'stopping', stopTakes: 60_000 } },
        file: 'version: 1\nservices: [corosync]\n',
      }),
      /corosync\.service did not stop: pacemaker\.service is deactivating, so corosync must keep running/,
    ));

  test('that is no service of the file', () =>
    untouched(
      node({ ...running, file: 'version: 1\nservices: [corosync]\n' }),
      /corosync\.service did not stop: pacemaker\.service is active, so corosync must keep running/,
    ));

  test('whose stop failed', () =>
    untouched(
      node({ daemons: { ...running.daemons, pacemaker: { ...up, stopFails: 'timeout' } } }),
      /pacemaker\.service did not stop: its stop failed \(timeout\)/,
    ));

  test.each([
    ['', { corosync: up }],
    [', nor calls the node down without corosync', {}],
  ])('of which processes are left after it failed%s', async (_, others) => {
    const machine = node({ daemons: { ...others, pacemaker: { initially: 'failed' } } });
    machine.world.host.files.put('/sys/fs/cgroup/system.slice/pacemaker.service/cgroup.procs', { text: '41\n42\n' });
    const looked = await machine.run('down', '--dry-run');
    expect([looked.code, looked.err]).toEqual([1, expect.stringMatching(/did not stop: .*processes of it are left/)]);
    return untouched(machine, /processes of it are left/);
  });
});

test('a pacemaker that failed and is gone is down', async () => {
  const machine = node({ daemons: { corosync: up, pacemaker: { initially: 'failed' } } });
  expect((await machine.run('down')).code).toBe(0);
  expect(machine.requests()).toEqual(['stop corosync']);
});

test('a pcsd that systemd had to kill holds up only its own stop, and is reported', async () => {
  const machine = node({ daemons: { ...running.daemons, pcsd: { ...up, stopFails: 'timeout' } } });
  const { code, err } = await machine.run('down');
  expect([code, machine.requests()]).toEqual([0, ['stop pcsd', 'stop pacemaker', 'stop corosync']]);
  expect(err).toMatch(/pcsd\.service stopped after .*; it did not end by itself within 1min 30s\n/);
});
