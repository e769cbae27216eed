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

  test('shows a run in progress as text, but the previous run as JSON', async () => {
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

describe('records that cannot be written', () => {
  test('do not fail the run, and cause a warning', async () => {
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

  test('on a hanging disk delay the end of the run only briefly', async () => {
    const testNode = node({
      own: path => (path.startsWith('/var') ? { write: () => new Promise(() => undefined) } : {}),
    });
    const { code, err } = await testNode.run('up');
    expect([code, testNode.world.host.clock.now()]).toEqual([0, expect.toSatisfy((at: number) => at < 30_000)]);
    expect(err).toContain('the report could not be saved: its disk did not answer within 20s');
  });

  test('are logged in the journal as a warning', async () => {
    const testNode = node({ console: { errIsJournal: true } });
    testNode.stores.fail('/run/muster', 'ENOSPC: no space left on device');
    expect((await testNode.run('up')).err).toMatch(/^<4>state-unwritable: /m);
  });
});
