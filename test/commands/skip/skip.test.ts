import { describe, expect, test } from 'vitest';
import { serializeSkipRequests, skipRequestFileName } from '../../../src/report/files/skip-file.ts';
import { bootId, node, type CliNode, type NodeOptions } from '../support/node.ts';

const waiting = 'version: 1\nprerequisites:\n  data: { path: /srv/data }\n  san: { path: /srv/san, required: false }\n';
const skipFile = `/run/muster/${skipRequestFileName}`;

/** A node whose run has waited for 3 s. */
async function waitingNode(
  options: NodeOptions = {},
): Promise<{ testNode: CliNode; run: Awaited<ReturnType<CliNode['begin']>> }> {
  const testNode = node({ file: waiting, ...options });
  const run = await testNode.begin('up');
  await testNode.world.host.clock.advance(3000);
  return { testNode, run };
}

describe('muster up --without', () => {
  test('starts without it, says so in the report, and is degraded', async () => {
    const testNode = node({ file: waiting });
    testNode.world.host.files.put('/srv/san');
    const { code, out } = await testNode.run('up', '--without', 'data');
    expect(code).toBe(0);
    expect(out).toMatch(/^DEGRADED /);
    expect(out).toMatch(/skipped on request: data$/m);
    expect(out).toMatch(/skipped +0 +data +left out by --without, run by root/);
  });

  test('takes several names, also that of what muster adds by itself', async () => {
    const testNode = node({ file: waiting });
    testNode.world.host.commands.answer(['corosync', '-t'], { exitCode: 1 });
    const { code, out } = await testNode.run('up', '--without', 'data', 'san', '--without', 'corosync-config');
    expect(code).toBe(0);
    expect(out).toMatch(/on request: data, san, corosync-config$/m);
  });

  test.each([[[]], [['--dry-run']]])('with an unknown name does nothing (%j)', async more => {
    const testNode = node({ file: waiting });
    expect(await testNode.run('up', ...more, '--without', 'dat', 'san', 'nobody')).toEqual({
      code: 2,
      out: '',
      err: 'muster: unknown-name: no such prerequisite: dat (did you mean data?), nobody (the file has: data, san, corosync-config)\n',
    });
    expect([testNode.requests(), testNode.stores.names()]).toEqual([[], []]);
  });

  test('with --dry-run waits for the rest only', async () => {
    const testNode = node({ file: waiting });
    const { code, out } = await testNode.run('up', '--dry-run', '--without', 'data', '--without', 'san');
    expect([code, testNode.requests()]).toEqual([0, []]);
    expect(out).toMatch(/^DEGRADED after 0/);
  });
});

describe('muster skip', () => {
  test('ends the wait for it, says what that means and what is waited for now', async () => {
    const { testNode, run } = await waitingNode({ console: { environment: { SUDO_USER: 'alice' } } });
    const skipped = await testNode.run('skip', 'data');
    expect(skipped).toEqual({
      code: 0,
      out: `skipped data, although it is required; corosync and pacemaker will start without it, and whatever needs it may fail on this node
the run continues, and the node will count as partly ready; now: waiting for san (optional): /srv/san does not exist
`,
      err: '',
    });
    testNode.world.host.files.put('/srv/san');
    const { code, out, err } = await run.end();
    expect(code).toBe(0);
    expect(out).toMatch(/^DEGRADED /);
    expect(err).toContain('data: skipped: muster skip was run by alice (sudo)');
    expect(out.replace(/\s+/g, ' ')).toContain('muster skip was run by alice (sudo)');
  });

  test('starts the services once all unmet prerequisites are skipped', async () => {
    const { testNode, run } = await waitingNode();
    expect((await testNode.run('skip', 'san', 'data')).out).toMatch(
      /^skipped data, .*\nskipped san, which is optional\n/,
    );
    expect((await run.end()).out).toMatch(/on request: data, san$/m);
  });

  test('ends the wait for a prerequisite that was lost before a retry of corosync', async () => {
    const testNode = node({
      file: waiting,
      daemons: { corosync: { starts: [{ takes: 500, ends: { exitStatus: 1 } }, { takes: 500 }] } },
    });
    const { files, clock } = testNode.world.host;
    files.put('/srv/data');
    files.put('/srv/san');
    clock.schedule(300, () => files.remove('/srv/data'));
    const run = await testNode.begin('up');
    await clock.advance(60_000);
    expect(testNode.requests()).toEqual(['start pacemaker']);
    expect((await testNode.run('skip', 'data')).code).toBe(0);
    expect((await run.end()).code).toBe(0);
    expect(testNode.requests().filter(request => request === 'start pacemaker')).toHaveLength(2);
  });

  test('as JSON names what was skipped', async () => {
    const { testNode } = await waitingNode();
    expect(JSON.parse((await testNode.run('skip', 'data', '--format', 'json')).out)).toEqual({
      schema: 'muster.skip/1',
      skipped: ['data'],
      now: expect.stringContaining('waiting for san') as string,
    });
  });

  test('of one that is met, or skipped already, says so and does nothing', async () => {
    const { testNode } = await waitingNode();
    await testNode.run('skip', 'data');
    testNode.stores.put(skipFile, '');
    const { code, err } = await testNode.run('skip', 'corosync-config', 'data');
    expect([code, err]).toEqual([
      0,
      'muster: nothing-to-skip: data is already skipped\nmuster: nothing-to-skip: corosync-config is already met, so there is nothing to skip\n',
    ]);
    expect(testNode.stores.text(skipFile)).toBe('');
  });

  test('of an unknown name is wrong usage', async () => {
    const { testNode } = await waitingNode();
    expect(await testNode.run('skip', 'dta')).toMatchObject({
      code: 2,
      err: 'muster: unknown-name: no such prerequisite: dta (did you mean data?)\n',
    });
  });

  test('without a run says how to begin one', async () => {
    const testNode = node();
    expect(await testNode.run('skip', 'data')).toMatchObject({
      code: 1,
      err: 'muster: no-run: there is nothing to skip, because no run is in progress (none is recorded in this boot); to start one without NAME: muster up --without NAME\n',
    });
    await testNode.run('up');
    expect((await testNode.run('skip', 'ready')).err).toContain('no run is in progress (the last one ended ready)');
  });

  test('needs root', async () => {
    const testNode = node({ system: { userId: 1000 } });
    expect(await testNode.run('skip', 'data')).toMatchObject({
      code: 2,
      err: expect.stringContaining('run it as root') as string,
    });
  });

  test('times out if the run does not react', async () => {
    const { testNode } = await waitingNode();
    const mute = node({ own: () => ({ ...testNode.stores.files, write: () => Promise.resolve() }) });
    mute.world.host.files.put('/proc/401/cmdline', { text: 'muster' });
    const { code, err } = await mute.run('skip', 'data');
    expect([code, err]).toEqual([
      1,
      expect.stringMatching(/^muster: skip-ignored: the run \(process 401\) did not react to the skip within 5s: /),
    ]);
    expect(mute.world.host.clock.now()).toBeLessThan(6000);
  });

  test('requests for an earlier or another run have no effect', async () => {
    const testNode = node({ file: waiting });
    const startedAt = '2025-01-01T00:00:00.000Z';
    testNode.stores.put(skipFile, serializeSkipRequests({ pid: 401, startedAt }, [{ name: 'data', by: 'root' }]));
    const run = await testNode.begin('up');
    await testNode.world.host.clock.advance(1000);
    expect(testNode.stores.text(skipFile)).toBeUndefined();
    testNode.stores.put(skipFile, serializeSkipRequests({ pid: 402, startedAt }, [{ name: 'data', by: 'root' }]));
    await testNode.world.host.clock.advance(1000);
    testNode.stores.put(skipFile, 'damaged');
    testNode.world.host.files.put('/srv/san');
    await testNode.world.host.clock.advance(1000);
    expect(testNode.requests()).toEqual([]);
    testNode.world.host.files.put('/srv/data');
    expect((await run.end()).out).toMatch(/^READY /);
  });
});

describe('SIGHUP at boot', () => {
  function bootNode() {
    let hangUp: (() => void) | undefined;
    const testNode = node({
      file: waiting,
      system: {
        identity: () => ({ host: 'n1', bootId: 'boot', trigger: 'boot', pid: 401, version: '0.1.0' }),
        stopOnSignals: (_, onHangup) => (hangUp = onHangup),
      },
    });
    const write = (text: string) => {
      testNode.world.host.files.put('/etc/muster/muster.yaml', { text });
    };
    return { testNode, write, hangUp: () => hangUp?.() };
  }

  test('reads the file again', async () => {
    const { testNode, write, hangUp } = bootNode();
    const run = await testNode.begin('up');
    await testNode.world.host.clock.advance(3000);
    write('version: 1\nprerequisites: { san: { path: /srv/ready } }\n');
    hangUp();
    const { code, out, err } = await run.end();
    expect([code, out]).toEqual([0, expect.stringMatching(/^READY /)]);
    expect(err).toContain(
      'the file was read again (/etc/muster/muster.yaml): changed, so checked again: san; removed: data',
    );
    expect(out).toMatch(/skipped .* data +no longer in the file; last seen:\n/);
  });

  test('reports all problems of an invalid file, and continues', async () => {
    const { testNode, write, hangUp } = bootNode();
    const run = await testNode.begin('up');
    await testNode.world.host.clock.advance(3000);
    write('version: 1\nprerequisites: { san: { pth: /srv/ready } }\ndeadlin: 5\n');
    hangUp();
    await testNode.world.host.clock.advance(1000);
    expect(run.err).toContain('/etc/muster/muster.yaml:2:25: ');
    expect(run.err).toContain('/etc/muster/muster.yaml:3:1: ');
    expect(run.err).toContain('does not apply to this run: it has 2 problems');
    testNode.world.host.files.put('/srv/data');
    testNode.world.host.files.put('/srv/san');
    expect((await run.end()).code).toBe(0);
  });
});

test('SIGHUP ends a manual run', async () => {
  let hasHangup: boolean | undefined;
  const stopOnSignals = (_: unknown, onHangup?: () => void) => void (hasHangup = onHangup !== undefined);
  await node({ system: { stopOnSignals } }).run('up');
  expect(hasHangup).toBe(false);
});

test('a skip at boot lasts into the next run, which still names the user', async () => {
  const identity = () => ({ host: 'n1', bootId, trigger: 'boot' as const, pid: 401, version: '0.1.0' });
  const file = 'version: 1\nprerequisites: { data: { path: /srv/data }, dead: { path: /srv/never } }\n';
  const { testNode, run } = await waitingNode({ file, system: { identity } });
  expect((await testNode.run('skip', 'dead')).code).toBe(0);
  expect((await run.end()).code).toBe(124);
  testNode.world.host.files.put('/srv/data');
  const { code, err } = await testNode.run('up');
  expect([code, err]).toEqual([0, expect.stringContaining('muster skip was run by root')]);
});
