import { describe, expect, test } from 'vitest';
import type { Cluster } from '../../harnesses/simulation/cluster.ts';
import { fixture } from '../../start/daemons/fixtures.ts';
import { resource } from '../../start/support/crm-elements.ts';
import { onlyCrmsh } from '../../support/only-crmsh.ts';
import { node, type NodeOptions } from '../support/node.ts';

const up = { initially: 'active' } as const;
const running: NodeOptions = {
  daemons: {
    corosync: { ...up, stopTakes: 1000 },
    pacemaker: { ...up, stopTakes: 20_000 },
    pcsd: { ...up, stopTakes: 500 },
  },
};

describe('muster down', () => {
  test('stops in reverse order, each when the one before is down, and says how long it may take', async () => {
    const testNode = node(running);
    const { code, out, err } = await testNode.run('down');
    expect([code, out]).toEqual([0, '']);
    expect(testNode.world.systemd.requests.map(({ at, subject }) => [at, subject])).toEqual([
      [0, 'pcsd.service'],
      [500, 'pacemaker.service'],
      [20_500, 'corosync.service'],
    ]);
    expect(err).toContain('stopping pacemaker.service, at most 30min\npacemaker.service stopped after 20s\n');
    expect(testNode.connections.open).toBe(0);
    expect(testNode.locks.size).toBe(0);
  });

  describe('with a pcsd-ruby that stops with pcsd', () => {
    const ruby = { name: 'pcsd-ruby.service', type: 'notify', ...up, partOf: ['pcsd.service'] } as const;

    test('waits for one that hangs, but only after the cluster has stopped', async () => {
      const testNode = node({ ...running, units: [{ ...ruby, stopTakes: 90_000, stopFails: 'timeout' }] });
      const { code, err } = await testNode.run('down');
      expect(code).toBe(0);
      expect(err).toMatch(/corosync\.service stopped after 1s\nstopping pcsd-ruby\.service, at most 1min 30s\n/);
      expect(err).toMatch(/pcsd-ruby\.service stopped after .*; it did not end by itself within 1min 30s\n$/);
    });

    test('says nothing of one that has stopped', async () => {
      const { err } = await node({ ...running, units: [{ ...ruby, stopTakes: 200 }] }).run('down');
      expect(err).toMatch(/corosync\.service stopped after 1s\n$/);
    });
  });

  test('names the enabled units that have stopped too', async () => {
    const agent = { name: 'agent.service', ...up, requires: ['pacemaker.service'], unitFileState: 'enabled' } as const;
    const { err } = await node({ ...running, units: [agent] }).run('down');
    expect(err).toContain('to start them after muster up: systemctl start agent.service\n');
  });

  test('-q says nothing', async () => {
    expect(await node(running).run('down', '-q')).toEqual({ code: 0, out: '', err: '' });
  });

  test('requests nothing on a node where nothing runs', async () => {
    const testNode = node();
    const { code, err } = await testNode.run('down');
    expect([code, testNode.requests()]).toEqual([0, []]);
    expect(err).toBe('nothing to stop, because corosync.service, pacemaker.service, pcsd.service are down\n');
  });

  test('stops the services even if the file is invalid', async () => {
    const testNode = node({ ...running, file: 'version: 1\nprerequisites: { data: { paht: /srv } }\n' });
    const { code, err } = await testNode.run('down');
    expect(code).toBe(0);
    expect(testNode.requests()).toEqual(['stop pcsd', 'stop pacemaker', 'stop corosync']);
    expect(err).toContain('unknown-kind');
    expect(err).toMatch(/^muster: usual-services: .*: pcsd\.service, pacemaker\.service, corosync-qdevice/m);
  });

  test('stops pacemaker_remote even if the file is invalid', async () => {
    const file = 'version: 1\nservices: [pacemaker_remote]\nprerequisites: { data: { paht: /srv } }\n';
    const testNode = node({ file, units: [{ name: 'pacemaker_remote.service', initially: 'active' }] });
    const { code } = await testNode.run('down', '--force');
    expect([code, testNode.requests()]).toEqual([0, ['stop pacemaker_remote']]);
  });

  test('has nothing to do the second time', async () => {
    const testNode = node(running);
    await testNode.run('down');
    const before = testNode.requests();
    expect((await testNode.run('down')).code).toBe(0);
    expect(testNode.requests()).toEqual(before);
  });

  test('leaves corosync running if pacemaker does not stop', async () => {
    const testNode = node({
      daemons: { ...running.daemons, pacemaker: { ...up, stopTakes: Infinity, timeoutStop: 60_000 } },
    });
    const { code, err } = await testNode.run('down');
    expect(code).toBe(1);
    expect(testNode.requests()).toEqual(['stop pcsd', 'stop pacemaker']);
    expect(err).toMatch(
      /pacemaker\.service did not stop: it is still stopping after 1min 5s, and systemd continues; nothing more is stopped; see: systemctl status pacemaker\.service\n$/,
    );
    expect(testNode.world.isActive('corosync')).toBe(true);
  });

  test('goes no further when systemd refuses, and says why; also with -q', async () => {
    const testNode = node(running);
    const refuse = {
      refused: { error: 'OnlyByDependency', message: 'pacemaker.service may be requested by dependency only' },
    };
    const stop = testNode.world.systemd.stop.bind(testNode.world.systemd);
    testNode.world.systemd.stop = name => (name === 'pacemaker.service' ? Promise.resolve(refuse) : stop(name));
    const { code, err } = await testNode.run('down', '-q');
    expect([code, err]).toEqual([
      1,
      'muster: stop-failed: pacemaker.service did not stop: systemd refused: pacemaker.service may be requested by dependency only; nothing more is stopped; see: systemctl status pacemaker.service\n',
    ]);
    expect(testNode.requests()).toEqual(['stop pcsd']);
  });

  test('stops the services of the file', async () => {
    const testNode = node({ ...running, file: 'version: 1\nservices: [corosync, pacemaker]\n' });
    expect((await testNode.run('down')).code).toBe(0);
    expect(testNode.requests()).toEqual(['stop pacemaker', 'stop corosync']);
  });

  test('lets a short start end, and then stops the service', async () => {
    const testNode = node({ daemons: { corosync: up, pacemaker: up, pcsd: { starts: [{ takes: 2000 }] } } });
    testNode.world.systemd.administrator.start('pcsd.service');
    const { code } = await testNode.run('down');
    expect([code, testNode.requests()]).toEqual([0, ['stop pcsd', 'stop pcsd', 'stop pacemaker', 'stop corosync']]);
  });

  test('gives up and does not cancel a start in progress', async () => {
    const testNode = node({ daemons: { corosync: up, pacemaker: up, pcsd: { starts: [{ takes: 60_000 }] } } });
    testNode.world.systemd.administrator.start('pcsd.service');
    const { code, err } = await testNode.run('down');
    expect([code, testNode.requests()]).toEqual([1, ['stop pcsd']]);
    expect(err).toMatch(/pcsd\.service did not stop: systemd refused: .*'start' job/);
  });
});

const unmanaged = resource('www', { managed: false });

describe('muster down looks at the cluster first', () => {
  test.each<[string, Partial<Cluster>, RegExp]>([
    [
      'an unmanaged resource is active here',
      { resources: unmanaged },
      /unmanaged: .*active here: www\. .*keep running/,
    ],
    [
      'the rest would lose quorum',
      { members: 2, quorum: 2 },
      /quorum: .*has 1 vote and needs 2, so it loses quorum and stops/,
    ],
    [
      'fencing is pending',
      { toBeFenced: ['n3'] },
      /fencing: fencing of n3 is pending[^]*first make sure that the peer is powered off/,
    ],
    ['crm_mon hangs', { hangs: true }, /unseen: .*crm_mon did not answer within 10s/],
  ])('and refuses when %s; with --force it says so and goes on', async (_, cluster, says) => {
    const testNode = node({ ...running, cluster });
    const { code, out, err } = await testNode.run('down');
    expect([code, out, testNode.requests()]).toEqual([1, '', []]);
    expect(err).toMatch(says);
    expect(err).toMatch(
      /^muster: would-harm: nothing is stopped, because it would harm the cluster:\n(.*\n)*to stop anyway: muster down --force\n$/,
    );
    const forced = await testNode.run('down', '--force');
    expect([forced.code, testNode.requests()]).toEqual([0, ['stop pcsd', 'stop pacemaker', 'stop corosync']]);
    expect(forced.err).toMatch(says);
    expect(forced.err).toMatch(/^muster: harm-overridden: --force was given, so muster continues although:\n/);
  });

  test('tells all objections at once, also as JSON and with -q', async () => {
    const testNode = node({ ...running, cluster: { resources: unmanaged, members: 2, quorum: 2, toBeFenced: ['n3'] } });
    const { code, out, err } = await testNode.run('down', '-q', '--format', 'json');
    expect([code, JSON.parse(out)]).toMatchObject([
      1,
      { down: false, objections: [{ code: 'unmanaged' }, { code: 'fencing' }, { code: 'quorum' }], services: [] },
    ]);
    expect(err).toContain('  quorum: ');
  });

  test('names the commands of crmsh where pcs is not installed', async () => {
    const cluster = {
      resources: unmanaged,
      members: 2,
      quorum: 2,
    };
    const testNode = node({ ...running, cluster });
    onlyCrmsh(testNode.world.host.files);
    const { err } = await testNode.run('down');
    expect(err).toMatch(/crm resource manage www[^]*crm cluster run 'crm cluster stop'/);
    expect(err).not.toMatch(/\bpcs /);
  });

  test.each<[string, Partial<Cluster>]>([
    ['managed resources, which Pacemaker stops itself', { resources: resource('www') }],
    [
      'an unmanaged fence device, which is no process',
      { resources: resource('f', { agent: 'stonith:fence_x', managed: false }) },
    ],
    ['a peer that goes on, two_node', { members: 2, quorum: 1 }],
    ['a node without quorum, which has none to lose', { quorate: false, waitForAll: true, quorum: 2 }],
  ])('and does not mind %s', async (_, cluster) => {
    expect((await node({ ...running, cluster }).run('down')).code).toBe(0);
  });

  const gfs2 = (testNode: ReturnType<typeof node>): void => {
    const { files } = testNode.world.host;
    for (const path of ['/sys/kernel/dlm/spool/id', '/sys/fs/gfs2/lab:spool/id']) files.put(path, { text: '8:16' });
    files.put('/proc/self/mountinfo', { text: '61 1 8:16 / /srv/spool rw - gfs2 /dev/sdb rw\n' });
  };

  test.each<[string, NodeOptions]>([
    ['a unit', { units: [{ name: 'dlm.service', ...up }] }],
    ['a resource', { cluster: { resources: resource('dlm', { agent: 'ocf:pacemaker:controld' }) } }],
  ])('with dlm as %s, it refuses only while a GFS2 is mounted by hand, and names no --force', async (_, options) => {
    const testNode = node({ ...running, ...options });
    gfs2(testNode);
    const { code, err } = await testNode.run('down');
    expect([code, testNode.requests()]).toEqual([1, []]);
    expect(err).toMatch(/locks: .*the mount \/srv\/spool/);
    expect(err).not.toContain('--force');
    expect((await node({ ...running, ...options }).run('down')).code).toBe(0);
  });

  test('a corosync that died below pacemaker leaves all unknown', async () => {
    const testNode = node({ daemons: { ...running.daemons, corosync: {} } });
    const { code, err } = await testNode.run('down');
    expect([code, testNode.requests()]).toEqual([1, []]);
    expect(err).toMatch(/unseen: .*pacemaker knows no nodes|not the cluster below it/);
  });

  test('a corosync that does not answer leaves the votes unknown', async () => {
    const testNode = node(running);
    testNode.world.host.commands.answer(['corosync-quorumtool', '-s', '-i'], { takes: Infinity });
    expect((await testNode.run('down')).err).toMatch(/unseen: .*corosync-quorumtool did not answer within 10s/);
  });

  test('respects the tie-breaker node, and queries it only if one is set', async () => {
    const tieBreakerIs = async (value: string) => {
      const testNode = node(running);
      const { commands } = testNode.world.host;
      commands.answer(['corosync-quorumtool', '-s', '-i'], {
        stdout: fixture('corosync-3.1.9', 'tie-breaker-two').stdout,
      });
      const stdout = `quorum.auto_tie_breaker_node (str) = ${value}`;
      commands.answer(['corosync-cmapctl', '-g', 'quorum.auto_tie_breaker_node'], { stdout });
      return testNode.run('down');
    };
    expect((await tieBreakerIs('highest')).code).toBe(0);
    const { code, err } = await tieBreakerIs('lowest');
    expect([code, err]).toEqual([
      1,
      expect.stringContaining(
        'has 1 vote and needs 2 (auto_tie_breaker prefers this node), so it loses quorum and stops',
      ),
    ]);
  });

  test('accepts a loss of quorum if Pacemaker ignores quorum', async () => {
    const testNode = node({ ...running, cluster: { members: 2, quorum: 2 } });
    testNode.world.host.commands.answer(['crm_mon', '--one-shot', '--inactive', '--output-as=xml'], {
      stdout:
        '<pacemaker-result><summary><cluster_options no-quorum-policy="ignore"/></summary><nodes><node name="n1" id="1" online="true"/></nodes></pacemaker-result>',
    });
    expect((await testNode.run('down')).code).toBe(0);
  });

  test('where pacemaker is down only the votes count', async () => {
    const testNode = node({ daemons: { corosync: up }, cluster: { hangs: true, members: 3, quorum: 2 } });
    const { code, err } = await testNode.run('down');
    expect([code, testNode.requests()]).toEqual([0, ['stop corosync']]);
    expect(err).toMatch(/\npcsd\.service is inactive\npacemaker\.service is inactive\nstopping corosync\.service/);
  });
});

test('muster down tells which resources it still waits for, when that changes', async () => {
  const testNode = node(running);
  testNode.world.host.clock.schedule(1000, () => {
    const waits = `${resource('ip')}<resource id="www" resource_agent="a:b:c" role="Stopping" active="false" managed="true"/>`;
    const stdout = (text: string) =>
      `<pacemaker-result><nodes><node name="n1" id="1" online="true"/></nodes><resources>${text}</resources></pacemaker-result>`;
    const mon = ['crm_mon', '--one-shot', '--inactive', '--output-as=xml'];
    testNode.world.host.commands.answer(mon, { stdout: stdout(waits) });
    testNode.world.host.clock.schedule(10_000, () => testNode.world.host.commands.answer(mon, { stdout: stdout('') }));
  });
  expect((await testNode.run('down')).err).toContain(
    'stopping pacemaker.service, at most 30min\npacemaker.service is waiting for resources: www (stopping), ip\npacemaker.service stopped after 20s\n',
  );
});

test('muster down ignores SIGHUP, so that corosync is not left without pacemaker', async () => {
  let hangUp: (() => void) | undefined;
  const testNode = node({ ...running, system: { stopOnSignals: (_, onHangup) => (hangUp = onHangup) } });
  const begun = await testNode.begin('down');
  testNode.world.host.clock.schedule(5000, () => hangUp?.());
  expect([(await begun.end()).code, hangUp]).toEqual([0, expect.any(Function)]);
  expect(testNode.requests()).toEqual(['stop pcsd', 'stop pacemaker', 'stop corosync']);
});
