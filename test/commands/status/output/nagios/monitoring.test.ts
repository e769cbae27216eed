/** `muster status` describes the node as it is now, also for monitoring. */
import { describe, expect, test } from 'vitest';
import { SystemdError } from '../../../../../src/system/systemd/systemd.ts';
import { configFile, node, type CliNode, type NodeOptions } from '../../../support/node.ts';

const needs = (fields: string) => `version: 1\nprerequisites: { data: { path: "/srv/a|b", timeout: 5s, ${fields} } }\n`;
const hold = 'version: 1\nrejoin: { afterUncleanShutdown: hold }\n';

type Step = (machine: CliNode) => unknown;
const up: Step = machine => machine.run('up');
const stop =
  (unit: string): Step =>
  async ({ world }) => {
    world.systemd.administrator.stop(`${unit}.service`);
    await world.host.clock.advance(1000);
  };
const put =
  (path: string, text = ''): Step =>
  ({ world }) =>
    world.host.files.put(path, { text });
const startByHand: Step = async ({ world }) => {
  world.systemd.administrator.start('pacemaker.service');
  await world.host.clock.advance(5000);
};
const crash: Step = ({ stores }) => stores.put('/var/lib/muster/guard/running', 'run-1\n');
const fill: Step = ({ world }) =>
  world.host.files.setSpace('/var/lib/pacemaker', { free: 2 ** 30, size: 2 ** 31, hasInodes: false });

async function after(options: NodeOptions, steps: readonly Step[]): Promise<CliNode> {
  const machine = node(options);
  for (const step of steps) await step(machine);
  return machine;
}

describe('the check and the metric', () => {
  test.each<[string, number, NodeOptions, Step[]]>([
    ['OK - READY: every service works', 0, {}, [up]],
    ['OK - READY: every service works', 0, { file: needs('required: false') }, [up, put('/srv/a|b')]],
    ['WARNING - DEGRADED: every service works; missing: data', 1, { file: needs('required: false') }, [up]],
    ['WARNING - READY, but /var/lib/pacemaker is full', 1, {}, [up, fill]],
    ['WARNING - READY: every service works; the file has 1 problem', 1, {}, [up, put(configFile, 'version: 2')]],
    [
      'WARNING - NOT WORKING: pcsd',
      1,
      { file: 'version: 1\nservices: [corosync, pacemaker, { unit: pcsd, required: false }]' },
      [up, stop('pcsd')],
    ],
    ['WARNING - WORKING: every service works now; missing: data', 1, { file: needs('') }, [up, startByHand]],
    [
      'OK - WORKING',
      0,
      { file: `${hold}services: [corosync, pacemaker, once]`, units: [{ name: 'once.service', type: 'oneshot' }] },
      [crash, up, startByHand],
    ],
    ['CRITICAL - STRANDED', 2, {}, [up, stop('pacemaker')]],
    ['CRITICAL - DOWN', 2, {}, [up, stop('corosync')]],
    ['CRITICAL - FAILED', 2, { daemons: { corosync: { starts: [{ ends: { exitStatus: 8 } }] } } }, [up]],
    ['CRITICAL - HELD', 2, { file: hold }, [crash, up]],
    ['CRITICAL - LATE: prerequisite data', 2, { file: needs('') }, [up]],
    ['CRITICAL - NO RUN', 2, {}, []],
    ['CRITICAL - READY, but this node waits', 2, { cluster: { quorate: false } }, [up]],
  ])('%s', async (line, level, options, steps) => {
    const machine = await after(options, steps);
    const { code, out, err } = await machine.run('status', '--check');
    expect(out).toContain(`MUSTER ${line}`);
    expect(out).toMatch(/^[^|\n]+\n$/);
    expect([code, err]).toEqual([level, '']);
    const metrics = await machine.run('status', '--format', 'prometheus');
    expect(metrics.out).toContain(`\nmuster_node_health ${level}\n`);
    expect([metrics.code, (await machine.run('status')).code]).toEqual([0, 0]);
  });

  const active = { initially: 'active' } as const;
  test.each<[string, NodeOptions, string[]]>([
    ['no such option', {}, ['--wrong']],
    ['only this node', {}, ['--watch']],
    ['systemd does not answer', { system: { connect: () => Promise.reject(new SystemdError('systemd-late')) } }, []],
    ['a bug', { system: { connect: () => Promise.reject(new Error('a bug')) } }, []],
    [
      'only root can check it',
      {
        system: { userId: 1000 },
        cluster: { hangs: true },
        daemons: { corosync: active, pacemaker: active, pcsd: active },
      },
      [],
    ],
  ])('UNKNOWN: %s', async (words, options, more) => {
    const { code, out } = await node(options).run('status', '--check', ...more);
    expect(out).toMatch(new RegExp(`^MUSTER UNKNOWN - .*${words}.*\n$`));
    expect(code).toBe(3);
  });

  test('a first run that waits is a warning', async () => {
    const machine = node({ file: needs('') });
    const running = await machine.begin('up');
    await machine.world.host.clock.advance(2000);
    expect((await machine.run('status', '--check')).out).toMatch(/^MUSTER WARNING - IN PROGRESS: waiting for data/);
    await running.end();
  });
});

test.each<[string, NodeOptions, Step[]]>([
  [
    '^NOT WORKING .* why: .*fenced.* to do: .*pause: 60s.*then: muster up',
    { daemons: { corosync: { starts: [{ dies: { after: 9000, exitStatus: 1 } }] } } },
    [
      up,
      ({ world }) => (world.journal = 'crit: We were allegedly just fenced by n2 for n2!'),
      ({ world }) => world.host.clock.advance(9000),
      stop('pacemaker'),
    ],
  ],
  ['^LATE .* to do: .* add `count:`.* - then: muster up', { file: needs('').replace('a|b', '*') }, [up]],
  ['^DOWN .* gone: data is met now to do: muster up last', { file: needs('') }, [up, put('/srv/a|b')]],
  ['^DOWN .* gone: data is no longer in the file', { file: needs('') }, [up, put(configFile, 'version: 1')]],
  [
    '^LATE .* is a file, not a socket to do: - replace it.* - then: muster up',
    { file: needs('type: socket') },
    [up, put('/srv/a|b')],
  ],
  ['^DOWN .* no longer holds this node to do: muster up', { file: hold }, [crash, up, put(configFile, 'version: 1')]],
  [
    '^FAILED .* why: in the last run, corosync',
    { daemons: { corosync: { starts: [{ ends: { exitStatus: 8 } }] } } },
    [up],
  ],
  [
    '^WORKING',
    { file: 'version: 1\nservices: [corosync, pacemaker, { unit: pcsd, ready: { path: /x } }]' },
    [up, put('/x')],
  ],
])('status checks again before it repeats a cause: %s', async (words, options, steps) => {
  const { out } = await (await after(options, steps)).run('status');
  expect(out.replaceAll(/\s+/g, ' ')).toMatch(new RegExp(words));
});
