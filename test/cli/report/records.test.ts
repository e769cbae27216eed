import { describe, expect, test } from 'vitest';
import { bootId, node } from '../support/node.ts';

const stateFile = '/run/muster/state.json';
const record = `/var/lib/muster/boots/${bootId}.json`;
const waiting = 'version: 1\nprerequisites: { data: { path: /srv/data, timeout: 2min } }\n';

/** A run that waits for /srv/data, 30 s after it began. */
async function inTheMiddle() {
  const testNode = node({ file: waiting });
  const first = await testNode.begin('up');
  await testNode.world.host.clock.advance(30_000);
  return { testNode, first };
}

describe('muster report', () => {
  test('shows the last run as up showed it', async () => {
    const testNode = node();
    const { out } = await testNode.run('up');
    expect(await testNode.run('report')).toEqual({ code: 0, out, err: '' });
    const asJson = await node().run('up', '--format', 'json');
    expect((await testNode.run('report', '--format', 'json')).out).toBe(asJson.out);
  });

  test('with no run recorded says so, and how to make one', async () => {
    expect(await node().run('report')).toEqual({
      code: 1,
      out: '',
      err: 'muster: no-report: no finished run is recorded in /var/lib/muster/boots; see whether one is in progress: muster status\n',
    });
    const { code, out } = await node().run('report', '--format', 'json');
    expect([code, out]).toEqual([1, '']);
  });

  test.each([
    ['empty', ''],
    ['half of one', '{"schema":"muster.boot/1","bootId":"3f1a'],
    ['no record', '[]'],
    ['of another version', '{"schema":"muster.boot/9","runs":[{}]}'],
    ['with a run that is none', `{"schema":"muster.boot/1","bootId":"${bootId}","runs":[{"outcome":"ready"}]}`],
  ])('a history file that is damaged (%s) is skipped and named', async (_, text) => {
    const testNode = node();
    testNode.stores.put(record, text);
    const { code, out, err } = await testNode.run('report');
    expect([code, out]).toEqual([1, '']);
    expect(err).toContain(`muster: record-skipped: ${bootId}.json is skipped: `);
    expect(err).toContain('no finished run is recorded');
    expect((await testNode.run('up')).code).toBe(0);
    expect((await testNode.run('report')).code).toBe(0);
  });

  test.each([
    ['that is the first', 0],
    ['that is not', 1],
  ])('shows a run %s and could not be kept, as on a full disk', async (_, before) => {
    const full = node();
    await full.world.host.clock.advance(60_000);
    const { out } = await full.run('up', '--format', 'json');
    const testNode = node();
    for (let run = 0; run < before; run++) await testNode.run('up');
    testNode.stores.put(stateFile, full.stores.text(stateFile) ?? '');
    expect(await testNode.run('report', '--format', 'json')).toEqual({ code: 0, out, err: '' });
  });

  test('shows the last that is kept where the state file could not be replaced, as on a full /run', async () => {
    const old = node();
    await old.run('up');
    const testNode = node();
    await testNode.world.host.clock.advance(60_000);
    const { out } = await testNode.run('up', '--format', 'json');
    testNode.stores.put(stateFile, old.stores.text(stateFile) ?? '');
    expect((await testNode.run('report', '--format', 'json')).out).toBe(out);
  });

  test('goes back to an earlier boot when the record of the last is damaged', async () => {
    const testNode = node();
    await testNode.run('up');
    testNode.stores.put('/var/lib/muster/boots/00000000-6f6e-4c1d-9a55-0d0c5c0e7a11.json', 'damaged');
    const { code, out, err } = await testNode.run('report');
    expect([code, out]).toEqual([0, expect.stringMatching(/^READY /)]);
    expect(err).toMatch(/^muster: record-skipped: 00000000-\S+ is skipped: /);
  });

  test('of a run that was killed shows the one before, and says so', async () => {
    const { testNode, first } = await inTheMiddle();
    testNode.world.host.files.remove('/proc/401');
    expect((await testNode.run('report')).err).toMatch(
      /^muster: report-older: the run started at 2025-01-01 \S+ UTC was killed before it ended, so it has no final report; see how far it got: muster status\n/,
    );
    await first.end();
    expect((await testNode.run('report')).err).toBe('');
  });

  test('shows a run in progress, and gives a program the one before', async () => {
    const testNode = node({ file: waiting });
    testNode.world.host.files.put('/srv/data');
    await testNode.run('up');
    const before = await testNode.run('report', '--format', 'json');
    await testNode.run('down');
    testNode.world.host.files.remove('/srv/data');
    const next = await testNode.begin('up');
    await testNode.world.host.clock.advance(1000);
    expect(await testNode.run('report')).toMatchObject({
      out: expect.stringMatching(
        /^IN PROGRESS for 1s on n1\n {2}why: +waiting for data[^]*\n +muster skip data\n/,
      ) as string,
      err: '',
    });
    const { out, err } = await testNode.run('report', '--format', 'json');
    expect(out).toBe(before.out);
    expect(err).toMatch(
      /^muster: report-older: the run started at 2025-01-01 \S+ UTC is still in progress, so it has no final report; see how far it got: muster status\n$/,
    );
    await next.end();
  });

  test('shows the start, and not a later run that found everything running', async () => {
    const testNode = node();
    await testNode.run('up');
    const start = await testNode.run('report');
    await testNode.run('up');
    const { out } = await testNode.run('report');
    expect(out).toMatch(/^NOTE: this is run 1, which started the cluster[^]*\n {2}muster report --run 2\n/);
    expect(out).toContain(start.out);
    expect((await testNode.run('report', '--format', 'html')).err).toMatch(/^muster: report-of-start: /);
    expect((await testNode.run('report', '--format', 'json')).out).toContain('everything was already running');
  });
});

describe('muster status', () => {
  test('shows what the run in progress waits for, since when and until when', async () => {
    const { testNode, first } = await inTheMiddle();
    const { code, out, err } = await testNode.run('status');
    expect([code, err]).toEqual([0, '']);
    expect(out).toMatch(
      /^in progress for 30s on n1 \(by hand, pid 401\)\nWaiting 30s of at most 10min: 1 of 2 met\n {2}data +30s of 2min +\/srv\/data/,
    );
    expect(out).toMatch(/Daemon Status:\n {2}corosync: inactive\/disabled/);
    const { inProgress, run } = JSON.parse((await testNode.run('status', '--format', 'json')).out) as {
      inProgress: boolean;
      run: { outcome: null };
    };
    expect([inProgress, run.outcome]).toEqual([true, null]);
    expect((await first.end()).code).toBe(124);
    expect((await testNode.run('status')).out).toMatch(/^LATE on n1: /);
  });

  test('of a run that was killed says so', async () => {
    const { testNode, first } = await inTheMiddle();
    testNode.world.host.files.remove('/proc/401');
    const { out } = await testNode.run('status');
    expect(out).toMatch(
      /^ENDED WITHOUT A REPORT on n1: muster was killed or the machine went down; last\s+state: waiting for data/,
    );
    const { inProgress } = JSON.parse((await testNode.run('status', '--format', 'json')).out) as {
      inProgress: boolean;
    };
    expect(inProgress).toBe(false);
    await first.end();
  });

  test('takes another program with the number of a killed run for another program', async () => {
    const { testNode, first } = await inTheMiddle();
    testNode.world.host.files.put('/proc/401/cmdline', { text: '/usr/sbin/sshd\0-D\0' });
    expect((await testNode.run('status')).out).toMatch(/^ENDED WITHOUT A REPORT/);
    await first.end();
  });

  test('names a state file that is damaged, and shows the last run all the same', async () => {
    const testNode = node();
    await testNode.run('up');
    for (const text of ['', '{', 'null', '{"schema":"muster.state/1","pid":1}']) {
      testNode.stores.put(stateFile, text);
      const { code, out, err } = await testNode.run('status');
      expect([code, out]).toEqual([0, expect.stringMatching(/^READY on n1: /)]);
      expect(err).toBe(
        'muster: record-skipped: /run/muster/state.json is skipped: it is damaged, or of another version of muster\n',
      );
    }
  });

  test('says what it may not see', async () => {
    const testNode = node({ system: { userId: 1000 } });
    testNode.stores.fail('/run/muster', 'EACCES: permission denied');
    testNode.stores.fail('/var/lib/muster/boots', 'EACCES: permission denied');
    const { code, out, err } = await testNode.run('status');
    expect([code, out]).toEqual([
      0,
      expect.stringMatching(/^UNKNOWN on n1: .*\n {2}to do: {3}as root:\n +muster status\nDaemon Status:\n/),
    ]);
    expect(err).toContain(
      'muster: run-unseen: the state of the run in progress cannot be read: EACCES: permission denied\n',
    );
    expect(err).toContain(
      'muster: records-unlisted: earlier reports are not shown, because their folder cannot be read: EACCES: permission denied\n',
    );
  });

  test.each([
    ['root', 0, /pacemaker: active\/disabled +not ready: /],
    ['anybody else', 1000, /pacemaker: active\/disabled +only root can check it: /],
  ])('of a daemon that does not answer %s', async (_, userId, said) => {
    const up = { initially: 'active' } as const;
    const testNode = node({ system: { userId }, daemons: { corosync: up, pacemaker: up, pcsd: up } });
    testNode.world.cluster.hangs = true;
    expect((await testNode.run('status')).out).toMatch(said);
  });

  test('shows the daemons in the words of pcs status, and whether they are ready', async () => {
    const testNode = node({ daemons: { pcsd: { unitFileState: 'enabled' } } });
    await testNode.run('up');
    const { out } = await testNode.run('status');
    expect(out).toMatch(
      /corosync: active\/disabled +ready\n {2}pacemaker: active\/disabled +ready\n {2}pcsd: active\/enabled +ready\n/,
    );
    testNode.world.cluster.hangs = true;
    testNode.world.systemd.kill('pcsd.service', { exitStatus: 1 });
    const { code, out: later } = await testNode.run('status');
    expect(code).toBe(0);
    expect(later).toMatch(/pacemaker: active\/disabled +\S.*\n(.*\n)?.*pcsd: failed\/enabled\n/);
    expect(later).not.toMatch(/pacemaker: active\/disabled +ready/);
  });

  test.each([['version: 9\n'], [undefined]])('shows the usual daemons when the file is %j', async file => {
    const { code, out } = await node({ file }).run('status');
    expect([code, out]).toEqual([0, expect.stringMatching(/corosync: .*\n {2}pacemaker: .*\n {2}pcsd: /)]);
  });
});

describe('records that cannot be written', () => {
  test('do not fail the run, and are told', async () => {
    const testNode = node();
    testNode.stores.fail('/run/muster', 'ENOSPC: no space left on device');
    testNode.stores.fail('/var/lib/muster/boots', 'EROFS: read-only file system');
    const { code, out, err } = await testNode.run('up', '--format', 'json');
    expect([code, JSON.parse(out)]).toMatchObject([0, { outcome: 'ready' }]);
    expect(err).toContain(
      'muster: state-unwritable: muster status and muster skip cannot see this run, because state.json cannot be written: ENOSPC: no space left on device\n',
    );
    expect(err).toMatch(/muster: report-not-kept: the report could not be saved: .*EROFS: read-only file system; /);
  });

  test('on a disk that hangs neither, and do not hold up the end for long', async () => {
    const testNode = node({
      own: path => (path.startsWith('/var') ? { write: () => new Promise(() => undefined) } : {}),
    });
    const { code, err } = await testNode.run('up');
    expect([code, testNode.world.host.clock.now()]).toEqual([0, expect.toSatisfy((at: number) => at < 30_000)]);
    expect(err).toContain('the report could not be saved: its disk did not answer within 20s');
  });

  test('the journal has that as a warning', async () => {
    const testNode = node({ console: { errIsJournal: true } });
    testNode.stores.fail('/run/muster', 'ENOSPC: no space left on device');
    expect((await testNode.run('up')).err).toMatch(/^<4>state-unwritable: /m);
  });
});
