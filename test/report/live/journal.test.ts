import { describe, expect, test } from 'vitest';
import { bootId, node, type CliNode } from '../../commands/support/node.ts';

const minute = 60_000;
const portal = '10.9.0.1:3260';
const withSan = (more = '') => `version: 1\nprerequisites:\n  san: { tcp: "${portal}", every: 5s }\n${more}`;

function booting(file: string): CliNode {
  const identity = () => ({ host: 'n1', bootId, trigger: 'boot' as const, pid: 401, version: '0.1.0' });
  const machine = node({ file, system: { identity }, console: { errIsJournal: true } });
  machine.world.host.network.set(portal, 'refused');
  return machine;
}

/** Runs `muster up` as muster.service does: again after each exit status 124. */
async function bootWithSanAfter(delay: number, machine: CliNode): Promise<{ lines: string[]; attempts: number }> {
  const { clock, network } = machine.world.host;
  clock.schedule(delay, () => network.set(portal, 'open'));
  const lines: string[] = [];
  for (let attempts = 1; ; attempts += 1) {
    const { code, err } = await machine.run('up');
    lines.push(...err.split('\n').filter(line => line !== ''));
    if (code !== 124) return { lines, attempts };
    await clock.advance(1000);
  }
}

describe('the journal of a good boot', () => {
  test('has no line for a prerequisite that comes at once', async () => {
    const { lines } = await bootWithSanAfter(0, booting(withSan()));
    expect(lines.filter(line => line.startsWith('<6>san'))).toEqual([]);
  });

  test('is at most a dozen lines without advice, although something is late', async () => {
    const { lines } = await bootWithSanAfter(8000, booting(withSan()));
    expect(lines.join('\n')).toMatchInlineSnapshot(`
      "<6>muster 0.1.0 on n1: 2 prerequisites, then corosync.service, pacemaker.service and pcsd.service
      <6>waiting, with no limit at boot, for san (tcp 10.9.0.1:3260) and corosync-config (a valid corosync.conf)
      <6>san: not met: 10.9.0.1:3260: connection refused
      <6>san: met after 11s: 10.9.0.1:3260 is open
      <6>all prerequisites met after 11s, san last
      <6>corosync.service: ready at 11s: in the membership (1 node), quorate
      <6>pcsd.service: ready at 13s: answers on /run/pcsd.socket
      <6>pacemaker.service: ready at 13s: node n1 is online; DC is n1
      <6>ready after 13s: corosync.service, pacemaker.service, pcsd.service are up and work"
    `);
    expect(lines.length).toBeLessThanOrEqual(12);
  });
});

describe('advice', () => {
  const mount = '  data: { mount: /srv/data, required: false, timeout: 45s }\n';

  test('comes once when a wait has become long, and names its prerequisite', async () => {
    const machine = booting(withSan(mount));
    const run = await machine.begin('up');
    await machine.world.host.clock.advance(29_000);
    expect(run.err).not.toContain('daemon-reload');
    await machine.world.host.clock.advance(2000);
    expect(run.err).toMatch(/^<6>data: to do: after adding one:\n<6> +systemctl daemon-reload$/m);
    expect(run.err).toMatch(/^<6>data: it has no line in \/etc\/fstab/m);
    expect((await run.end()).err.match(/<\d> +systemctl daemon-reload$/gm)).toHaveLength(1);
  });

  test('is not lost if an invocation ends before the wait is long', async () => {
    const { err } = await booting(withSan('  store: { unit: mystroe.service }\n')).run('up');
    expect(err).toMatch(/^<6>san: not met: .*\n<6>san: the host answers/m);
  });

  test('comes at once if waiting cannot help', async () => {
    const machine = booting('version: 1\nprerequisites: { store: { unit: mystroe.service } }\n');
    const { err } = await machine.run('up');
    expect(machine.world.host.clock.now()).toBeLessThan(30_000);
    expect(err).toMatch(/^<3>store: broken: .*\n<3>store: /m);
  });
});

describe('the journal of a boot that is stuck for three hours', () => {
  const linesOfSystemd = 6;

  test('repeats the fact ever more rarely, and counts from the first invocation', async () => {
    const { lines, attempts } = await bootWithSanAfter(175 * minute, booting(withSan()));
    expect(lines.join('\n')).toMatchInlineSnapshot(`
      "<6>muster 0.1.0 on n1: 2 prerequisites, then corosync.service, pacemaker.service and pcsd.service
      <6>waiting, with no limit at boot, for san (tcp 10.9.0.1:3260) and corosync-config (a valid corosync.conf)
      <6>san: not met: 10.9.0.1:3260: connection refused
      <6>san: the host answers, but nothing listens on that port yet
      <6>pcsd.service: ready at 10min 2s: answers on /run/pcsd.socket
      <3>still waiting after 10min 2s, with no limit at boot, for san (10.9.0.1:3260: connection refused)
      <3>san: to check it now:
      <3>    muster check san
      <3>san: to start without it:
      <3>    muster skip san
      <3>san: muster.service keeps trying by itself until it works
      <3>still waiting after 30min 3s, with no limit at boot, for san (10.9.0.1:3260: connection refused)
      <3>still waiting after 1h 20min, with no limit at boot, for san (10.9.0.1:3260: connection refused)
      <6>san: met after 2h 55min: 10.9.0.1:3260 is open
      <6>the wait has ended after 2h 55min
      <6>corosync.service: ready at 2h 55min: in the membership (1 node), quorate
      <6>pacemaker.service: ready at 2h 55min: node n1 is online; DC is n1
      <6>ready after 2h 55min: corosync.service, pacemaker.service, pcsd.service are up and work"
    `);
    expect(lines.length + attempts * linesOfSystemd).toBeLessThanOrEqual(60);
  });

  test('stays short with `start: true`, although muster repeats the refused start', async () => {
    const machine = booting(withSan('  store: { unit: mystroe.service, start: true, required: false }\n'));
    const { lines, attempts } = await bootWithSanAfter(175 * minute, machine);
    expect(lines.length + attempts * linesOfSystemd).toBeLessThanOrEqual(60);
  });

  test('stays short if the reason changes all the time', async () => {
    const machine = booting(withSan());
    const { clock, network } = machine.world.host;
    for (let second = 0; second < 174 * 60; second += 20)
      clock.schedule(second * 1000, () => network.set(portal, second % 40 === 0 ? 'refused' : 'silent'));
    const { lines } = await bootWithSanAfter(175 * minute, machine);
    expect(lines.filter(line => line.includes('san: not met')).length).toBeGreaterThan(5);
    expect(lines.length).toBeLessThanOrEqual(60);
  });

  test('reports a missing optional prerequisite once, and that delays the start no longer than its timeout', async () => {
    const machine = booting(withSan('  flag: { path: /run/flag, required: false, timeout: 2min }\n'));
    const { lines } = await bootWithSanAfter(175 * minute, machine);
    expect(lines.filter(line => line.includes('flag: not met within'))).toHaveLength(1);
    expect(lines).toContainEqual(expect.stringMatching(/^<6>corosync.service: ready at 2h 55min/));
  });

  test('gives up an optional prerequisite without a timeout within one deadline after the last required one', async () => {
    const machine = booting(withSan('  flag: { path: /run/flag, required: false }\n'));
    await bootWithSanAfter(45 * minute, machine);
    expect(machine.world.host.clock.now()).toBeLessThan(56 * minute);
  });
});
