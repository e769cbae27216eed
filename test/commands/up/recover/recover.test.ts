import { describe, expect, test } from 'vitest';
import { resource } from '../../../start/support/crm-elements.ts';
import { node, type CliNode, type NodeOptions } from '../../support/node.ts';

const up = { initially: 'active' } as const;
const running: NodeOptions = { daemons: { corosync: up, pacemaker: up, pcsd: up } };
const quorumtool = ['corosync-quorumtool', '-s', '-i'];
const outOfTheRing = { exitCode: 2, stdout: 'Nodes: 1\nFlags: \n         2          1 n2\n' };
const member = {
  stdout: 'Nodes: 1\nExpected votes: 1\nTotal votes: 1\nQuorum: 1\nFlags: Quorate\n         1          1 n1 (local)\n',
};

/** Process 41 of the unit is stopped, as `kill -STOP` leaves it. */
function stall(testNode: CliNode, unit: string): void {
  const { files } = testNode.world.host;
  files.put(`/sys/fs/cgroup/system.slice/${unit}.service/cgroup.procs`, { text: '41\n' });
  files.put('/proc/41/stat', { text: '41 (a (b) c) T 1 41 41 0\n' });
}

describe('muster up --recover', () => {
  test('leaves alone what works, and starts what is down', async () => {
    const testNode = node({ daemons: { corosync: up, pacemaker: up } });
    const { code, err } = await testNode.run('up', '--recover', '--yes');
    expect([code, testNode.requests()]).toEqual([0, ['start pcsd']]);
    expect(err).toContain('no active service needs a restart\n');
  });

  test('restarts a pcsd that does not answer, and nothing else', async () => {
    const testNode = node({ ...running, cluster: { pcsd: { reason: 'no answer within 5s' } } });
    testNode.world.host.clock.schedule(30_500, () => (testNode.world.cluster.pcsd = { status: 200 }));
    const { code, err } = await testNode.run('up', '--recover', '--yes');
    expect([code, testNode.requests()]).toEqual([0, ['stop pcsd', 'start pcsd']]);
    expect(err).toMatch(/pcsd\.service is active, but has not worked for 30s: pcsd does not answer/);
    expect(err).toContain('muster will stop pcsd.service, and then start all that is down, in order');
  });

  test('restarts a pacemaker whose controller is dead, and leaves corosync', async () => {
    const testNode = node({ ...running, cluster: { joins: Infinity } });
    testNode.world.host.clock.schedule(31_000, () => (testNode.world.cluster.joins = 2000));
    const { code } = await testNode.run('up', '--recover', '--yes');
    expect([code, testNode.requests()]).toEqual([0, ['stop pacemaker', 'start pacemaker']]);
  });

  test('leaves alone a pacemaker that waits for its peers as long as the cluster says', async () => {
    const testNode = node({ ...running, cluster: { joins: 120_000 } });
    const options = '<nvpair id="d" name="dc-deadtime" value="2min"/>';
    testNode.world.host.files.put('/var/lib/pacemaker/cib/cib.xml', {
      text: `<cib><configuration><crm_config><cluster_property_set id="o">${options}</cluster_property_set></crm_config></configuration></cib>`,
    });
    const { code, err } = await testNode.run('up', '--recover', '--yes');
    expect([code, testNode.requests()]).toEqual([0, []]);
    expect(err).toContain('no active service needs a restart\n');
  });

  test('stops what depends on a corosync out of the ring first', async () => {
    const testNode = node(running);
    testNode.world.host.commands.answer(quorumtool, outOfTheRing);
    testNode.world.host.clock.schedule(31_000, () => testNode.world.host.commands.answer(quorumtool, member));
    const { code, out } = await testNode.run('up', '--recover', '--yes', '--format', 'json');
    expect([code, testNode.requests()]).toEqual([0, ['stop pacemaker', 'stop corosync', 'start pacemaker']]);
    expect(JSON.parse(out)).toMatchObject({
      findings: expect.arrayContaining([
        {
          code: 'recovered',
          message: expect.stringMatching(
            /stopped pacemaker\.service, corosync\.service, because corosync\.service is active.*not in the membership/,
          ) as string,
          severity: 'note',
          remedy: expect.any(String) as string,
          steps: [{ text: 'to find out why', commands: ['journalctl -b -u corosync -u pacemaker -u pcsd'] }],
        },
      ]) as unknown[],
    });
  });

  test('stops a corosync out of the ring although something is unmet that only pcsd waits for', async () => {
    const file = `version: 1
prerequisites: { data: { path: /srv/data } }
services: [corosync, pacemaker, { unit: pcsd, requires: [data] }]
`;
    const testNode = node({ ...running, file });
    testNode.world.host.commands.answer(quorumtool, outOfTheRing);
    testNode.world.host.clock.schedule(60_000, () => testNode.world.host.files.put('/srv/data'));
    await testNode.run('up', '--recover', '--yes');
    expect(testNode.requests()).toContain('stop corosync');
  });

  test('ignores SIGHUP during both the stop and the start', async () => {
    const hangUps: unknown[] = [];
    const stopOnSignals = (_: unknown, onHangup?: () => void) => void hangUps.push(onHangup);
    const testNode = node({ ...running, cluster: { joins: Infinity }, system: { stopOnSignals } });
    await testNode.run('up', '--recover', '--yes');
    expect(hangUps).toEqual([expect.any(Function), expect.any(Function)]);
  });

  test('a start-up that only takes its time is not broken', async () => {
    const testNode = node({ ...running, cluster: { joins: 20_000 } });
    expect((await testNode.run('up', '--recover', '--yes')).code).toBe(0);
    expect(testNode.requests()).toEqual([]);
  });

  test('a lone node without quorum is not broken, whatever the file requires', async () => {
    const testNode = node({
      ...running,
      cluster: { quorate: false, waitForAll: true },
      file: 'version: 1\nservices: [{ unit: corosync, readyTimeout: 5s }, pacemaker]\nstack: { requireQuorum: true }\n',
    });
    await testNode.run('up', '--recover', '--yes');
    expect(testNode.requests()).toEqual([]);
  });

  test.each([
    ['', {}],
    [
      ', whatever a start would wait for',
      { file: 'version: 1\nprerequisites: { data: { path: /srv/data, required: true } }\n' },
    ],
  ])('first sends SIGCONT to a suspended corosync%s', async (_, file) => {
    const testNode = node({ ...running, ...file });
    stall(testNode, 'corosync');
    testNode.world.host.commands.answer(quorumtool, { takes: Infinity });
    testNode.world.host.commands.answer(['systemctl', 'kill', '--signal=SIGCONT', 'corosync.service'], () => {
      testNode.world.host.commands.answer(quorumtool, member);
      return {};
    });
    const { code, err } = await testNode.run('up', '--recover', '--yes');
    expect([code, testNode.requests()]).toEqual([0, []]);
    expect(err).toMatch(/corosync\.service is active, but is suspended \(SIGSTOP\)/);
    expect(err).toMatch(
      /muster will resume corosync\.service \(SIGCONT\); if that does not help, it will stop pacemaker\.service, then corosync\.service/,
    );
  });

  test.each([
    ['as corosync tells it', ['3000', '3600'], '6.6s'],
    ['where corosync does not tell it', [], '10s'],
  ])(
    'believes nothing before the ring has formed anew, %s, and starts nothing on a node that was fenced',
    async (...[, [token, consensus], time]) => {
      const testNode = node({ daemons: { ...running.daemons, pacemaker: { ...up, successStatus: 100 } } });
      stall(testNode, 'corosync');
      const { commands, clock } = testNode.world.host;
      commands.answer(quorumtool, { takes: Infinity });
      for (const [name, value] of Object.entries({ token, consensus }))
        commands.answer(
          ['corosync-cmapctl', '-g', `runtime.config.totem.${name}`],
          value === undefined ? { exitCode: 1 } : { stdout: `runtime.config.totem.${name} (u32) = ${value}\n` },
        );
      commands.answer(['systemctl', 'kill', '--signal=SIGCONT', 'corosync.service'], () => {
        commands.answer(quorumtool, member);
        clock.schedule(4000, () => testNode.world.systemd.kill('pacemaker.service', { exitStatus: 100 }));
        clock.schedule(4000, () => testNode.world.systemd.kill('corosync.service', { exitStatus: 1 }));
        return {};
      });
      const { code, err } = await testNode.run('up', '--recover', '--yes');
      expect([code, testNode.requests()]).toEqual([1, []]);
      expect(err).toContain(
        `waiting ${time} for corosync to rebuild its membership; until then the services report outdated states\n`,
      );
      expect(err).toMatch(/fell-meanwhile: .* if this node may rejoin: muster up\n$/);
    },
  );

  test('reports a SIGCONT that fails', async () => {
    const testNode = node(running);
    stall(testNode, 'corosync');
    testNode.world.host.commands.answer(quorumtool, { takes: Infinity });
    testNode.world.host.commands.answer(['systemctl', 'kill', '--signal=SIGCONT', 'corosync.service'], {
      exitCode: 1,
      stderr: 'Access denied\n',
    });
    const { code, err } = await testNode.run('up', '--recover', '--yes');
    expect([code, testNode.requests()]).toEqual([1, []]);
    expect(err).toContain(
      'muster: resume-failed: corosync.service is suspended and could not be resumed: Access denied; see: ',
    );
  });

  test('restarts corosync if SIGCONT does not help', async () => {
    const testNode = node(running);
    stall(testNode, 'corosync');
    testNode.world.host.commands.answer(quorumtool, outOfTheRing);
    testNode.world.host.commands.answer(['systemctl', 'kill', '--signal=SIGCONT', 'corosync.service'], () => {
      testNode.world.host.files.put('/proc/41/stat', { text: '41 (corosync) S 1 41 41 0\n' });
      testNode.world.host.clock.schedule(41_000, () => testNode.world.host.commands.answer(quorumtool, member));
      return {};
    });
    const { code } = await testNode.run('up', '--recover', '--yes');
    expect([code, testNode.requests()]).toEqual([0, ['stop pacemaker', 'stop corosync', 'start pacemaker']]);
  });

  test('starts a corosync that died below pacemaker, which joins again by itself', async () => {
    const testNode = node({ daemons: { ...running.daemons, corosync: { initially: 'failed' } } });
    const { code, err } = await testNode.run('up', '--recover', '--yes');
    expect([code, testNode.requests()]).toEqual([0, ['start corosync']]);
    expect(err).toMatch(/corosync\.service is down although pacemaker\.service is active/);
  });

  test('gives up if a service does not stop', async () => {
    const testNode = node({
      daemons: { ...running.daemons, pacemaker: { ...up, stopTakes: Infinity, timeoutStop: 60_000 } },
      cluster: { joins: Infinity },
    });
    const { code, err } = await testNode.run('up', '--recover', '--yes');
    expect([code, testNode.requests()]).toEqual([1, ['stop pacemaker']]);
    expect(err).toMatch(
      /pacemaker\.service did not stop: .*nothing more is stopped; see: systemctl status pacemaker\.service\n$/,
    );
  });
});

describe('muster up --recover does nothing', () => {
  const broken: NodeOptions = { ...running, cluster: { joins: Infinity } };

  test('at boot', async () => {
    const identity = () => ({ host: 'n1', bootId: 'b', trigger: 'boot' as const, pid: 1, version: '1' });
    const testNode = node({ ...broken, system: { identity } });
    const { code, err } = await testNode.run('up', '--recover', '--yes');
    expect([code, testNode.requests()]).toEqual([2, []]);
    expect(err).toContain('muster: by-hand-only: ');
  });

  test('for units of a user', async () => {
    const testNode = node(broken);
    const { code, err } = await testNode.run('up', '--recover', '--yes', '--user');
    expect([code, testNode.requests()]).toEqual([2, []]);
    expect(err).toContain('leave out --user');
  });

  test('without a terminal to ask on', async () => {
    const testNode = node(broken);
    const { code, err } = await testNode.run('up', '--recover');
    expect([code, testNode.requests()]).toEqual([2, []]);
    expect(err).toContain('there is no terminal');
  });

  test('unless the answer is yes, which it asks for after saying what it will do', async () => {
    const asked: string[] = [];
    const answering = (answer: boolean) => ({
      confirm: (question: string) => {
        asked.push(question);
        return Promise.resolve(answer);
      },
    });
    const no = node({ ...broken, console: answering(false) });
    const { code, err } = await no.run('up', '--recover');
    expect([code, no.requests(), asked]).toEqual([1, [], ['Continue? [y/N] ']]);
    expect(err).toMatch(
      /muster will stop pacemaker\.service.*\nmuster: restart-declined: nothing was done: the answer was not yes\n$/s,
    );
    const yes = node({ ...broken, console: answering(true) });
    await yes.run('up', '--recover');
    expect(yes.requests().slice(0, 2)).toEqual(['stop pacemaker', 'start pacemaker']);
  });

  test('where unmanaged resources run, and says what is against it', async () => {
    const testNode = node({ ...running, cluster: { joins: Infinity, resources: resource('www', { managed: false }) } });
    const { code, err } = await testNode.run('up', '--recover', '--yes');
    expect([code, testNode.requests()]).toEqual([1, []]);
    expect(err).toMatch(
      /muster: would-harm: nothing is restarted, because it would harm the cluster:\n {2}unmanaged: /,
    );
  });

  test('when corosync would have to wait for a prerequisite', async () => {
    const testNode = node({ ...running, file: 'version: 1\nprerequisites: { data: { path: /srv/data } }\n' });
    testNode.world.host.commands.answer(quorumtool, outOfTheRing);
    const { code, err } = await testNode.run('up', '--recover', '--yes');
    expect([code, testNode.requests()]).toEqual([1, []]);
    expect(err).toMatch(/recover-would-wait: nothing was restarted, .*: data \(.*\); see: muster check/);
    await testNode.run('up', '--recover', '--yes', '--without', 'data');
    expect(testNode.requests()).toContain('stop corosync');
  });

  test('with --dry-run, but says what it would', async () => {
    const testNode = node(broken);
    const { err } = await testNode.run('up', '--recover', '--dry-run');
    expect(testNode.requests()).toEqual([]);
    expect(err).toContain('muster will stop pacemaker.service, and then start all that is down');
  });

  test('if it is interrupted during its checks', async () => {
    const testNode = node(broken);
    const begun = await testNode.begin('up', '--recover', '--yes');
    testNode.world.host.clock.schedule(5000, () => testNode.world.signal('SIGINT'));
    expect((await begun.end()).code).toBe(130);
    expect([testNode.requests(), testNode.locks.size]).toEqual([[], 0]);
  });
});
