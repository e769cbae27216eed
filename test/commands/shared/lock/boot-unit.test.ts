/** What is done by hand while the run of muster.service waits, and how that run lets the boot end. */
import { describe, expect, test } from 'vitest';
import { readStopNote, stopNotePath } from '../../../../src/start/gate/stops/stop-notes.ts';
import { SystemdError } from '../../../../src/system/systemd/systemd.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { lateBy } from '../../../start/gate/support/boot.ts';
import { bootId, node, type CliNode, type NodeOptions } from '../../support/node.ts';

const waits: VirtualUnit = { name: 'muster.service', type: 'oneshot', initially: 'starting', starts: [{ takes: 1e9 }] };

/** A node whose boot unit has the lock until it is stopped. */
function waiting(options: NodeOptions = {}): CliNode {
  const isOver = () =>
    testNode.world.systemd.requests.some(({ method, subject }) => method === 'stop' && subject === waits.name);
  const holder = JSON.stringify({ pid: 301, verb: 'up', trigger: 'boot', since: '2025-01-01T00:00:00Z' });
  const lock = () =>
    Promise.resolve(
      isOver()
        ? { acquired: true as const, update: () => undefined, release: () => undefined }
        : { acquired: false as const, holder },
    );
  const testNode = node({ ...options, units: [waits], system: { lock, ...options.system } });
  return testNode;
}

const ofBootUnit = (testNode: CliNode) => testNode.requests().filter(request => request.endsWith('muster'));

describe('while muster.service waits', () => {
  test('muster release leaves it alone on a node that is not held', async () => {
    const testNode = waiting();
    const { code, out } = await testNode.run('release');
    expect([code, out, ofBootUnit(testNode)]).toEqual([0, expect.stringContaining('nothing to release'), []]);
  });

  test('muster up takes the lock, and restarts muster.service to wait for it', async () => {
    const testNode = waiting();
    const { code, err } = await testNode.run('up');
    expect([code, ofBootUnit(testNode)]).toEqual([0, ['stop muster', 'start muster']]);
    expect(err).toContain(
      'boot-run-put-off: muster.service, which was waiting (process 301, started by the boot unit at 2025-01-01 00:00:00 UTC), lets this run go first',
    );
  });

  test.each([
    ['has held the lock', waiting],
    ['is between two runs', (options: NodeOptions) => node({ ...options, units: [waits] })],
  ])('muster up refuses Ctrl-Z until its end if the boot %s', async (_, createNode) => {
    let refusals = 0;
    const refuseSuspend = () => {
      refusals += 1;
      return () => void (refusals -= 1);
    };
    const testNode = createNode({
      file: 'version: 1\nprerequisites: { san: { path: /srv/san } }\n',
      system: { refuseSuspend },
    });
    const run = await testNode.begin('up');
    await testNode.world.host.clock.advance(5000);
    expect(refusals).toBe(1);
    testNode.world.host.files.put('/srv/san');
    expect([(await run.end()).code, refusals]).toEqual([0, 0]);
  });

  test('muster down ends the wait for good', async () => {
    const testNode = waiting();
    const { code, err } = await testNode.run('down');
    expect([code, ofBootUnit(testNode)]).toEqual([0, ['stop muster']]);
    expect(err).toContain('boot-run-ended: muster.service has stopped waiting');
  });

  test.each([
    { options: ['--force'], code: 0, requests: ['stop muster'] },
    { options: [], code: 1, requests: [] },
  ])('under a running cluster, muster down $options ends the run only if it stops', async ({ options, ...end }) => {
    const testNode = waiting({ daemons: { corosync: { initially: 'active' }, pacemaker: { initially: 'active' } } });
    testNode.world.cluster.hangs = true;
    const { code } = await testNode.run('down', ...options);
    expect({ code, requests: ofBootUnit(testNode) }).toEqual(end);
  });

  test('muster down leaves that run alone while a service still starts', async () => {
    const running = { initially: 'active' } as const;
    const pcsd = { initially: 'starting', starts: [{ takes: 60_000 }] } as const;
    const testNode = waiting({ daemons: { corosync: running, pacemaker: running, pcsd } });
    expect([(await testNode.run('down', '--force')).code, testNode.requests()]).toEqual([75, []]);
  });

  test('muster down also ends a takeover that was interrupted', async () => {
    const testNode = waiting();
    await testNode.stores.files.write(stopNotePath('takeover', 77), '');
    await testNode.run('down');
    expect(testNode.stores.names().filter(name => name.includes('takeover'))).toEqual([]);
  });

  test('muster down also cancels a pending restart of muster.service', async () => {
    const testNode = node({ units: [waits] });
    expect([(await testNode.run('down')).code, ofBootUnit(testNode)]).toEqual([0, ['stop muster']]);
    expect(await testNode.run('down')).toMatchObject({
      code: 0,
      err: expect.not.stringContaining('boot-run-ended') as string,
    });
  });

  test('a failed manual start ends the retries of muster.service', async () => {
    const testNode = waiting({ daemons: { pacemaker: { starts: [{ ends: { exitStatus: 100 } }] } } });
    expect((await testNode.run('up')).code).toBe(1);
    expect(ofBootUnit(testNode)).toEqual(['stop muster', 'start muster', 'stop muster']);
  });

  test('a manual start that has lost systemd leaves the retries to muster.service', async () => {
    const testNode = waiting({ daemons: { pacemaker: { starts: [{ takes: 100, ends: { exitStatus: 1 } }, {}] } } });
    testNode.world.systemd.resetFailed = () =>
      Promise.reject(new SystemdError('systemd-refused', { purpose: 'reset pacemaker', reason: 'Access denied' }));
    expect((await testNode.run('up')).code).not.toBe(0);
    expect(ofBootUnit(testNode)).toEqual(['stop muster', 'start muster']);
  });

  test('so does one whose later service waits for a repair', async () => {
    const agent = { name: 'agent.service', type: 'simple', after: ['pacemaker.service'] } as const;
    const file =
      'version: 1\nprerequisites: { db: { unit: db } }\nservices: [corosync, pacemaker, { unit: agent, requires: [db] }]\n';
    const machine = await lateBy(0, { file, enabled: [agent], gated: [agent.name] });
    machine.trigger = 'manual';
    expect((await machine.run('up')).code).toBe(4);
    expect((await machine.ports.systemd.unit(waits.name)).activeState).toBe('activating');
  });

  test('a note tells the fallback that the stop of muster.service is only for the lock', async () => {
    const notes: (number | undefined)[] = [];
    const testNode = waiting();
    const { systemd } = testNode.world;
    const stop = systemd.stop.bind(systemd);
    const readNote = async () => notes.push(await readStopNote('takeover', testNode.world.host.files));
    systemd.stop = (...request) => readNote().then(() => stop(...request));
    await testNode.run('up');
    expect([notes, testNode.stores.names().filter(name => name.includes('takeover'))]).toEqual([[401], []]);
  });

  test.each(['up', 'down'])('muster %s leaves a run alone that has begun to start the cluster', async verb => {
    const testNode = waiting({ daemons: { corosync: { initially: 'starting', starts: [{ takes: 5000 }] } } });
    const { code, err } = await testNode.run(verb);
    expect([code, testNode.requests()]).toEqual([75, []]);
    expect(err).toContain('run-in-progress');
  });
});

describe('the start job of muster.service', () => {
  test.each([
    ['starting', ['cancel']],
    ['running', []],
  ])('in a later invocation, with a systemd that is %s', async (state, comes) => {
    const identity = () => ({ host: 'n1', bootId, trigger: 'boot', pid: 301, version: '0.1.0' }) as const;
    const testNode = node({
      units: [waits],
      file: 'version: 1\ndeadline: 5s\nprerequisites: { data: { path: /srv/data } }\n',
      system: { identity },
    });
    testNode.world.systemd.systemState = () => Promise.resolve(state);
    expect((await testNode.run('up')).code).toBe(124);
    const methods = () =>
      testNode.world.systemd.requests.map(({ method }) => method).filter(method => method === 'cancel');
    expect(methods()).toEqual([]);
    await testNode.run('up');
    expect(methods()).toEqual(comes);
  });
});
