import { describe, expect, test } from 'vitest';
import { bootId, configFile, node } from '../../support/node.ts';

const waiting = 'version: 1\nprerequisites: { data: { path: /srv/data } }\n';

describe('two runs at once', () => {
  test.each([['up'], ['down'], ['up --format json']])(
    'muster %s ends with 75 and says who runs, since when',
    async command => {
      const testNode = node({ file: waiting });
      const first = await testNode.begin('up');
      await testNode.world.host.clock.advance(3000);
      const second = await testNode.run(...command.split(' '));
      expect(second).toEqual({
        code: 75,
        out: '',
        err: 'muster: run-in-progress: nothing was done, because another run is in progress (process 401, started by hand at 2025-01-01 00:00:00 UTC); see: muster status\n',
      });
      expect(testNode.requests()).toEqual([]);
      testNode.world.host.files.put('/srv/data');
      expect((await first.end()).code).toBe(0);
      expect((await testNode.run('up')).code).toBe(0);
    },
  );

  test('the error says if muster.service holds the lock', async () => {
    const held = JSON.stringify({ pid: 412, trigger: 'boot', since: '2026-03-01T02:12:17.150Z' });
    const lock = () => Promise.resolve({ acquired: false as const, holder: held });
    const { code, err } = await node({ system: { lock } }).run('up');
    expect([code, err]).toEqual([
      75,
      expect.stringContaining('process 412, started by the boot unit at 2026-03-01 02:12:17 UTC'),
    ]);
  });

  test('terminal escapes in the lock file are not printed', async () => {
    const since = '\u001b]0;title\u0007\u001b[2Jnoon';
    const holder = JSON.stringify({ pid: 412, trigger: 'boot', since });
    const { code, err } = await node({ system: { lock: () => Promise.resolve({ acquired: false, holder }) } }).run(
      'up',
    );
    expect([code, err]).toEqual([75, expect.stringContaining('noon')]);
    expect(err).not.toMatch(/[\u001b\u0007]/);
  });

  test.each([[''], ['not JSON'], ['null'], ['{"pid":1}']])(
    'a holder that says %j of itself is no reason to fail',
    async holder => {
      const lock = () => Promise.resolve({ acquired: false as const, holder });
      const { code, err } = await node({ system: { lock } }).run('up');
      expect([code, err]).toEqual([
        75,
        'muster: run-in-progress: nothing was done, because another run is in progress (an unknown process); see: muster status\n',
      ]);
    },
  );

  test('a dry run and read-only commands need no lock', async () => {
    const testNode = node({ file: waiting });
    const first = await testNode.begin('up');
    await testNode.world.host.clock.advance(1000);
    expect((await testNode.run('check')).code).toBe(1);
    expect((await testNode.run('plan')).code).toBe(0);
    expect((await testNode.run('status')).code).toBe(0);
    testNode.world.host.files.put('/srv/data');
    expect((await testNode.run('up', '--dry-run')).code).toBe(0);
    await first.end();
  });

  test('the lock is free again however a run ends', async () => {
    const testNode = node({ file: waiting });
    testNode.world.host.clock.schedule(1000, () => testNode.world.signal('SIGINT'));
    expect((await testNode.run('up')).code).toBe(130);
    testNode.world.systemd.loseBus();
    expect((await testNode.run('up')).code).toBe(1);
    testNode.world.systemd.restoreBus();
    testNode.world.host.files.put('/srv/data');
    expect((await testNode.run('up')).code).toBe(0);
    expect(testNode.locks.size).toBe(0);
  });
});

describe('a run of the boot', () => {
  const atBoot = () => ({ host: 'n1', bootId, trigger: 'boot', pid: 412, version: '0.1.0' }) as const;

  test('waits for a manual run to end, and then continues', async () => {
    const corrected = 'version: 1\nservices: [corosync, pacemaker]\n';
    const testNode: ReturnType<typeof node> = node({
      file: waiting,
      system: {
        identity: atBoot,
        lock: () => {
          const isHeld = testNode.world.host.clock.now() < 60_000;
          const holder = JSON.stringify({ pid: 401, verb: 'up', trigger: 'manual', since: '2025-01-01T00:00:00Z' });
          // Whoever holds it corrects the file.
          testNode.world.host.files.put(configFile, { text: corrected });
          return Promise.resolve(
            isHeld
              ? { acquired: false, holder }
              : { acquired: true, update: () => undefined, release: () => undefined },
          );
        },
      },
    });
    const { code, err } = await testNode.run('up');
    expect([code, testNode.world.systemd.requests[0]]).toMatchObject([0, { at: 60_000, subject: 'pacemaker.service' }]);
    expect(err.match(/run-awaited/g)).toHaveLength(1);
    expect(err).toContain(
      'another run is in progress (process 401, started by hand at 2025-01-01 00:00:00 UTC); the run of this boot starts when it has finished\n',
    );
  });

  test('starts nothing after muster down', async () => {
    const holder = JSON.stringify({ pid: 401, verb: 'down', trigger: 'manual', since: '2025-01-01T00:00:00Z' });
    const lock = () => Promise.resolve({ acquired: false as const, holder });
    const testNode = node({ system: { identity: atBoot, lock } });
    expect([(await testNode.run('up')).code, testNode.requests()]).toEqual([75, []]);
  });

  test.each([
    [3, 0],
    [Infinity, 124],
  ])('retries if locking itself fails (%d times: exit status %d)', async (failures, status) => {
    let left = failures;
    const lock = () => {
      left -= 1;
      if (left >= 0) return Promise.reject(new Error('fork: Cannot allocate memory'));
      return Promise.resolve({ acquired: true, update: () => undefined, release: () => undefined } as const);
    };
    expect((await node({ system: { identity: atBoot, lock } }).run('up')).code).toBe(status);
  });
});

test.each([['up'], ['down'], ['install']])('%s: a lock that cannot be tried is told in words', async verb => {
  const lock = () =>
    Promise.reject(
      new Error('the lock /run/muster/lock cannot be tried: the program flock (util-linux) could not be run'),
    );
  const testNode = node({ system: { lock } });
  const { code, out, err } = await testNode.run(verb);
  expect([code, out]).toEqual([1, '']);
  expect(err).toMatch(
    /^muster: lock-untried: nothing was done, because muster could not check whether another run is in progress: the lock .*flock.*\n$/,
  );
  expect(testNode.requests()).toEqual([]);
});

describe('up --dry-run', () => {
  test('waits as up does, and starts nothing, writes nothing, locks nothing', async () => {
    const testNode = node({ file: waiting });
    testNode.world.host.clock.schedule(7000, () => testNode.world.host.files.put('/srv/data'));
    const { code, out } = await testNode.run('up', '--dry-run');
    expect(code).toBe(0);
    expect(out).toMatch(/^READY after 7s /);
    expect(out).toContain('dry run: nothing was started');
    expect([testNode.requests(), testNode.stores.names(), testNode.locks.size]).toEqual([[], [], 0]);
  });

  test('ends as up would when it never comes', async () => {
    const testNode = node({ file: `${waiting}deadline: 1min\n` });
    expect((await testNode.run('up', '--dry-run')).code).toBe(124);
    expect([testNode.requests(), testNode.stores.names()]).toEqual([[], []]);
  });

  test('changes nothing in what status and report show', async () => {
    const testNode = node();
    await testNode.run('up');
    const before = await testNode.run('report');
    await testNode.run('up', '--dry-run');
    expect(await testNode.run('report')).toEqual(before);
  });
});

test('a second up on a node that runs starts nothing and says so', async () => {
  const testNode = node();
  await testNode.run('up');
  const before = testNode.requests();
  const { code, out } = await testNode.run('up');
  expect(code).toBe(0);
  expect(testNode.requests()).toEqual(before);
  expect(out).toMatch(/already/);
});
