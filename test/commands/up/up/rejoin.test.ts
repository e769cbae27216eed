import { describe, expect, test } from 'vitest';
import type { SavedFinding } from '../../../../src/start/events/run-event.ts';
import { boot, crashed, folder, guard, hold, recordOf } from '../../support/crashed-node.ts';
import { bootId, node } from '../../support/node.ts';

const limited = 'version: 1\nrejoin: { maxUncleanBoots: 1 }\nprerequisites: { ready: { path: /srv/ready } }\n';

describe('muster up on a node that crashed', () => {
  test('with hold exits with 3, says how to continue, and starts only pcsd', async () => {
    const testNode = crashed();
    const { code, out } = await testNode.run('up');
    expect(code).toBe(3);
    expect(out).toMatch(/^HELD .*on n1/);
    expect(out.replace(/\s+/g, ' ')).toContain('was not stopped in order');
    expect(out).toContain('muster release');
    expect(out.replace(/\s+/g, ' ')).toContain('after a power cut of the site, release each node');
    expect(testNode.requests()).toEqual(['start pcsd']);
    expect((await testNode.run('status')).out).toContain('muster release');
  });

  test.each([3000, 60_000])(
    'where somebody starts corosync already, it is not left without pacemaker (%i ms)',
    async takes => {
      const testNode = crashed({
        units: [{ ...guard, initially: 'active' }, boot],
        daemons: { corosync: { initially: 'starting', starts: [{ takes }] } },
      });
      const { code } = await testNode.run('up');
      expect([code, testNode.requests()]).toEqual([0, ['start pacemaker', 'start pcsd']]);
    },
  );

  test('does not take the marker of a delayed start for a crash', async () => {
    const slow = { name: 'slow.service', type: 'oneshot', initially: 'starting', timeoutStart: Infinity } as const;
    const testNode = crashed({
      units: [{ ...guard, initially: 'active' }, boot, { ...slow, starts: [{ takes: 200_000 }] }],
      daemons: { corosync: { after: ['slow.service'] } },
    });
    testNode.world.systemd.administrator.start('corosync.service');
    const { code, out } = await testNode.run('up');
    expect([code, testNode.world.isActive('pacemaker')], out).toEqual([0, true]);
  });

  test('a dry run says the same, and writes nothing', async () => {
    const testNode = crashed();
    expect((await testNode.run('up', '--dry-run')).code).toBe(3);
    expect(recordOf(testNode)).toBeNull();
  });

  test('starts without rejoin settings, and neither reads nor writes the record', async () => {
    const testNode = crashed({ file: 'version: 1\n' });
    testNode.stores.fail(folder, 'EIO');
    expect((await testNode.run('up')).code).toBe(0);
  });

  test('an empty crash marker, as on a full disk, holds the node and can be released', async () => {
    const testNode = crashed({ mark: '' });
    expect((await testNode.run('up')).code).toBe(3);
    expect((await testNode.run('release')).code).toBe(0);
    expect((await testNode.run('up')).code).toBe(0);
  });

  test('a crash between the writes of the two markers counts', async () => {
    const testNode = crashed();
    testNode.stores.put(`${folder}/clean`, 'run-0\n');
    expect((await testNode.run('up')).code).toBe(3);
  });

  test("the user's own systemd manager has no guard", async () => {
    expect((await crashed().run('up', '--user')).code).toBe(0);
  });

  test('writes to the system console only at boot', async () => {
    const lines: string[] = [];
    const writeToSystemConsole = (line: string) => Promise.resolve(void lines.push(line));
    await crashed({ system: { writeToSystemConsole } }).run('up');
    expect(lines).toEqual([]);
    const identity = () => ({ host: 'n1', bootId, trigger: 'boot' as const, pid: 401, version: '0.1.0' });
    await crashed({ system: { writeToSystemConsole, identity } }).run('up');
    expect(lines.join('\n')).toMatch(/^muster: held: [^]*\nthen:\n +muster release\n/);
  });

  test('does not hold a node whose cluster already runs', async () => {
    const active = { initially: 'active' } as const;
    const testNode = crashed({ daemons: { corosync: active, pacemaker: active, pcsd: active } });
    expect((await testNode.run('up')).code).toBe(0);
  });
});

describe('a guard that is still about to note how the stack was stopped', () => {
  test('is waited for', async () => {
    const testNode = crashed({ units: [{ ...guard, initially: 'active', stopTakes: 2000 }, boot] });
    await testNode.world.systemd.stop(guard.name);
    testNode.world.host.clock.schedule(2000, () => {
      void testNode.stores.files.remove(`${folder}/running`);
      testNode.stores.put(`${folder}/clean`, 'run-1\n');
    });
    expect((await testNode.run('up')).code).toBe(0);
  });
});

describe('a guard that systemd has left active without corosync', () => {
  const leftActive = { ...guard, initially: 'active', stopTakes: 500 } as const;

  test('is stopped before muster judges its marker', async () => {
    const testNode = crashed({ units: [leftActive, boot] });
    const recordStop = (): void => {
      void testNode.stores.files.remove(`${folder}/running`);
      testNode.stores.put(`${folder}/clean`, 'run-1\n');
    };
    const { signal } = new AbortController();
    testNode.world.systemd.watch(guard.name, ({ activeState }) => activeState === 'inactive' && recordStop(), signal);
    expect([(await testNode.run('up')).code, testNode.requests()[0]]).toEqual([0, 'stop muster-guard']);
  });

  test('is stopped when a unit that corosync requires fails during the run', async () => {
    const failing = { name: 'first.service', starts: [{ takes: 2000, ends: { exitStatus: 1 } }] } as const;
    const testNode = node({
      file: hold,
      units: [guard, boot, failing],
      daemons: { corosync: { wants: [guard.name], requires: [failing.name], after: [guard.name, failing.name] } },
    });
    expect((await testNode.run('up')).code).toBe(1);
    expect(await testNode.world.systemd.unit(guard.name)).toMatchObject({ activeState: 'inactive' });
    expect(testNode.requests()).toContain('stop muster-guard');
  });

  test('stays active in a dry run', async () => {
    const testNode = crashed({ units: [leftActive, boot] });
    await testNode.run('up', '--dry-run');
    expect(testNode.requests()).toEqual([]);
  });
});

describe('what cannot be read or written', () => {
  test.each([
    ['hold refuses', hold, 3],
    ['start warns and goes on', limited, 0],
  ])('%s', async (_, file, exitCode) => {
    const testNode = node({ file, units: [guard, boot] });
    testNode.stores.fail(folder, 'ENOSPC: no space left on device');
    const { code, out } = await testNode.run('up', '-v');
    expect(code).toBe(exitCode);
    expect(out).toContain('ENOSPC');
    expect(out).toContain(`df ${folder}`);
    if (exitCode === 0) expect(out).toContain('guard-failed');
  });

  test('a file in the place of its folder holds a dry run too', async () => {
    const testNode = node({ file: hold, units: [guard, boot] });
    testNode.world.host.files.put(folder);
    expect((await testNode.run('up', '--dry-run')).code).toBe(3);
  });

  test.each([
    ['hold refuses', hold, 3],
    ['start begins the count anew, and says so', limited, 0],
  ])('a damaged record: %s', async (_, file, exitCode) => {
    const testNode = node({ file, units: [guard, boot] });
    testNode.stores.put(`${folder}/record.json`, '{"schema":');
    const { code, out } = await testNode.run('up', '-v');
    expect(code).toBe(exitCode);
    expect(out.replace(/\s+/g, ' ')).toContain('record.json, which counts the crashes of this node, is damaged');
    if (exitCode !== 3) return;
    expect((await testNode.run('release')).code).toBe(0);
    expect((await testNode.run('up')).code).toBe(0);
  });

  test.each([
    ['hold refuses', hold, 3],
    ['start warns and goes on', limited, 0],
  ])('a disk that hangs: %s after 20 s', async (_, file, exitCode) => {
    const never = new Promise<never>(() => undefined);
    const own = (path: string) => (path.startsWith(folder) ? { entry: () => never, read: () => never } : {});
    const hanging = node({ file, units: [guard, boot], own });
    const { code, out } = await hanging.run('up', '-v');
    expect(code).toBe(exitCode);
    expect(out.replace(/\s+/g, ' ')).toContain('did not answer within 20s');
  });
});

describe('the record', () => {
  test('shows a waiting run only until that run has ended', async () => {
    const testNode = node({ file: limited.replace('/srv/ready', '/srv/data'), units: [guard, boot] });
    const running = await testNode.begin('up');
    await testNode.world.host.clock.advance(3000);
    expect(recordOf(testNode)).toMatchObject({ waiting: bootId });
    testNode.world.host.files.put('/srv/data');
    expect((await running.end()).code).toBe(0);
    expect(recordOf(testNode)).toMatchObject({ waiting: null, unclean: [] });
  });

  test('shows no waiting run after an interruption', async () => {
    const testNode = node({ file: limited.replace('/srv/ready', '/srv/data'), units: [guard, boot] });
    testNode.world.host.clock.schedule(1000, () => testNode.world.signal('SIGTERM'));
    expect((await testNode.run('up')).code).toBe(143);
    expect(recordOf(testNode)).toMatchObject({ waiting: null });
  });
});

describe('a corosync that runs without its guard', () => {
  const active = { initially: 'active' } as const;
  const running = { corosync: active, pacemaker: active, pcsd: active };

  test('gets it', async () => {
    const testNode = node({ units: [guard, boot], daemons: running });
    const { code, out } = await testNode.run('up');
    expect([code, testNode.requests()]).toEqual([0, ['start muster-guard']]);
    expect(out).not.toContain('guard-failed');
  });

  test('a file in the place of its folder holds a dry run too', async () => {
    const testNode = node({ file: hold, units: [guard, boot] });
    testNode.world.host.files.put(folder);
    expect((await testNode.run('up', '--dry-run')).code).toBe(3);
  });

  test.each([
    ['with hold as an error', hold, 'error'],
    ['else as a warning', limited, 'warning'],
  ])('is reported as %s if the guard cannot start', async (_, file, severity) => {
    const testNode = node({
      file,
      units: [{ ...guard, starts: [{ ends: { exitStatus: 1 } }] }, boot],
      daemons: running,
    });
    const { code, out } = await testNode.run('up', '--format', 'json');
    expect(code).toBe(0);
    const { findings } = JSON.parse(out) as { findings: readonly SavedFinding[] };
    expect(findings).toContainEqual(expect.objectContaining({ code: 'guard-failed', severity }));
  });

  test('is reported if the start of the guard hangs', async () => {
    const hangs = { ...guard, timeoutStart: Infinity, starts: [{ ends: 'never' }] } as const;
    const testNode = node({ units: [hangs, boot], daemons: running });
    const { code, out } = await testNode.run('up', '-v');
    expect([code, testNode.requests()]).toEqual([0, ['start muster-guard']]);
    expect(out.replace(/\s+/g, ' ')).toContain('it does not finish');
    expect(testNode.world.host.clock.now()).toBeLessThan(60_000);
  });

  test('is reported if the folder of the marker is unreadable or hangs', async () => {
    const units = [{ ...guard, initially: 'active' } as const, boot];
    const broken = node({ units, daemons: running });
    broken.stores.fail(folder, 'EIO: i/o error');
    expect((await broken.run('up', '-v')).out.replace(/\s+/g, ' ')).toContain(
      'its record cannot be read: EIO: i/o error',
    );
    const never = new Promise<never>(() => undefined);
    const own = (path: string) => (path.startsWith(folder) ? { entry: () => never, read: () => never } : {});
    const hanging = await node({ units, daemons: running, own }).run('up', '-v');
    expect([hanging.code, hanging.out.replace(/\s+/g, ' ')]).toEqual([
      0,
      expect.stringContaining(`${folder} does not answer`),
    ]);
  });

  test('is reported if the marker is missing', async () => {
    const testNode = node({ units: [{ ...guard, initially: 'active' }, boot], daemons: running });
    expect((await testNode.run('up', '-v')).out.replace(/\s+/g, ' ')).toContain(`its record in ${folder} is missing`);
    testNode.stores.put(`${folder}/running`, 'run-1\n');
    expect((await testNode.run('up', '-v')).out).not.toContain('guard-failed');
  });

  test('is left alone where the guard is not installed or not enabled', async () => {
    for (const units of [[boot], [{ ...guard, unitFileState: 'disabled' } as const, boot]]) {
      const testNode = node({ units, daemons: running });
      expect((await testNode.run('up', '-v')).out).not.toContain('guard');
      expect(testNode.requests()).toEqual([]);
    }
  });
});
