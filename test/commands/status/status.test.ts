import { describe, expect, test } from 'vitest';
import { node } from '../support/node.ts';

const stateFile = '/run/muster/state.json';

const waiting = 'version: 1\nprerequisites: { data: { path: /srv/data, timeout: 2min } }\n';

/** A run that waits for /srv/data, 30 s after it began. */
async function inTheMiddle() {
  const testNode = node({ file: waiting });
  const first = await testNode.begin('up');
  await testNode.world.host.clock.advance(30_000);
  return { testNode, first };
}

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

  test('does not mistake a reused pid for a run in progress', async () => {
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

  test('says what it has no permission to read', async () => {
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
