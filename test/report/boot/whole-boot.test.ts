/** A boot that is stuck for three hours is told as one wait, whatever ends it. */
import { describe, expect, test, vi } from 'vitest';
import { hour, reportIn, san, stuckBoot, stuckFor, type StuckBoot } from '../support/stuck-boot.ts';

const headOf = (text: string): string => text.split('\n\n')[0] ?? '';
const flat = (text: string): string => text.replaceAll(/\s+/g, ' ');

async function repaired(): Promise<StuckBoot> {
  const boot = await stuckFor(3 * hour);
  const last = await boot.begin('up');
  await boot.world.host.clock.advance(60_000);
  boot.world.host.network.set(san, 'open');
  expect((await last.end()).code).toBe(0);
  return boot;
}

describe('a prerequisite that is met after three hours', () => {
  test('the report, the status and the status line say how long, why, and what ended it', async () => {
    const boot = await repaired();
    expect((await boot.run('report')).out).toMatchInlineSnapshot(`
      "READY after 3h 1min on n1: every service works
        why:     corosync.service, pacemaker.service, pcsd.service are up and work
        boot:    this node was out of its cluster for 3h 1min
        waited:  3h 1min for san: 10.9.0.1:3260: connection refused
        until:   san was met, and muster continued by itself
        started: 2025-01-01 00:00:00 UTC, at boot, exit code 0

      Waited for, in this order
          3h 1min  san                10.9.0.1:3260: connection refused
            300ms  corosync.service   starting
               2s  pacemaker.service  active, not ready yet: node n1 is not online,
                                      and has not found a DC yet (election after
                                      dc-deadtime, 20s by default)

      Prerequisites: 2 of 2 met after 3h 1min, san last
        met             0  corosync-config  /etc/corosync/corosync.conf is valid
        met       3h 1min  san              10.9.0.1:3260 is open

      Services                            requested          active           ready
        corosync.service   ready     3h 1min 50.11s  3h 1min 50.41s  3h 1min 50.41s
          in the membership (1 node), quorate
        pacemaker.service  ready     3h 1min 50.41s  3h 1min 50.41s  3h 1min 52.41s
          node n1 is online; DC is n1
        pcsd.service       ready, was up
          answers on /run/pcsd.socket

      Cluster
        quorate; DC n1

      Findings
        note     not-at-boot: muster.service is not installed, so muster does not
                 start the cluster at boot
                 -> to start it at boot:
                      muster install
      "
    `);
    expect((await boot.run('status')).out.split('Daemon Status')[0]).toMatchInlineSnapshot(`
      "READY on n1: every service works
        why:     corosync.service, pacemaker.service, pcsd.service are up and work
        cluster: quorate; DC n1
        last start: 2025-01-01 00:00:00 UTC, at boot, took 3h 1min
        boot:    this node was out of its cluster for 3h 1min
        waited:  3h 1min for san: 10.9.0.1:3260: connection refused
        until:   san was met, and muster continued by itself
      "
    `);
    expect(boot.statusLines.at(-1)).toMatchInlineSnapshot(
      `"STATUS=ready after 3h 1min: corosync.service, pacemaker.service, pcsd.service are up and work; the boot waited 3h 1min for san"`,
    );
  });

  test('--run, the JSON and the older metrics stay with one run', async () => {
    const boot = await repaired();
    expect(headOf((await boot.run('report', '--run', '7')).out)).toMatchInlineSnapshot(`
      "READY after 1min 15s on n1: every service works
        why:     corosync.service, pacemaker.service, pcsd.service are up and work
        boot:    began 3h before this run; all of it: muster report
        started: 2025-01-01 03:00:37 UTC, by systemd, exit code 0"
    `);
    const { durationMs, earlier } = await reportIn(boot);
    expect(durationMs).toBeLessThan(120_000);
    expect(earlier?.waits).toEqual([expect.objectContaining({ kind: 'prerequisite', name: 'san' })]);
    const { out } = await boot.run('report', '--format', 'prometheus');
    expect(out).toMatch(/^muster_run_duration_seconds 7\d\b/m);
    expect(out).toMatch(/^muster_boot_duration_seconds 109\d\d\b/m);
  });

  test.each(['svg', 'html'])('the %s has one span for the wait', async format => {
    const { out } = await (await repaired()).run('report', '--format', format);
    expect(out).toContain('READY after 3h 1min on n1');
    expect(out).toContain('san was met, and muster continued by itself');
    expect(out).toContain('3h 1min: 10.9.0.1:3260');
  });

  test('a later run keeps the boot summary unchanged', async () => {
    const boot = await repaired();
    await boot.world.host.clock.advance(5 * hour);
    expect((await boot.byHand('up')).out).not.toContain('3h');
    expect((await boot.run('report')).out).toContain('READY after 3h 1min');
    expect(flat((await boot.run('status')).out)).toContain(
      'boot: took 3h 1min, before this run waited: 3h 1min for san',
    );
    expect((await boot.run('report', '--format', 'prometheus')).out).toMatch(
      /^muster_boot_duration_seconds 109\d\d\b/m,
    );
  });

  test('the comparison counts from the boot, and its JSON also has the runs', async () => {
    const boot = await repaired();
    const quick = stuckBoot();
    quick.world.host.network.set(san, 'open');
    await quick.run('up');
    const other = boot.bootId.replace('3f1a', '0000');
    const folder = '/var/lib/muster/boots';
    const record = quick.stores.text(`${folder}/${boot.bootId}.json`) ?? '';
    boot.stores.put(`${folder}/${other}.json`, record.replaceAll(boot.bootId, other));
    expect(headOf((await boot.run('report', '--compare')).out)).toMatchInlineSnapshot(`
      "READY on n1: this boot (3f1a9b52), 2025-01-01 00:00:00 UTC, at boot
        against: boot -1 (00009b52), 2025-01-01 00:00:00 UTC, by systemd: ready
        ready:   after 3h 1min, before after 2.3s: 3h 1min slower
        waited:  3h 1min for san: 10.9.0.1:3260: connection refused"
    `);
    const { out } = await boot.run('report', '--compare', '--format', 'json');
    type Measures = { measures: { tookMs: number }[] };
    const { measures, wholeBoots } = JSON.parse(out) as Measures & { wholeBoots: Measures };
    expect(measures[0]?.tookMs).toBeLessThan(120_000);
    expect(wholeBoots.measures[0]?.tookMs).toBeGreaterThan(3 * hour);
  });

  test('a report of 0.3.0 counts from the boot too', async () => {
    const boot = await repaired();
    const withoutSum = (key: string, value: unknown) => (key === 'earlier' ? undefined : value);
    for (const path of ['/run/muster/state.json', `/var/lib/muster/boots/${boot.bootId}.json`])
      boot.stores.put(path, JSON.stringify(JSON.parse(boot.stores.text(path) ?? '', withoutSum)));
    expect(flat((await boot.run('report')).out)).toMatch(
      /^READY after 3h 1min .* waited: 3h 1min for san: 10\.9\.0\.1/,
    );
  });
});

test('while the boot waits, nothing names a limit or an attempt', async () => {
  const boot = await stuckFor(3 * hour);
  const between = (await boot.run('report')).out;
  expect(headOf(between)).toMatchInlineSnapshot(`
    "LATE after 3h on n1: muster keeps waiting, with no limit at boot
      why:     prerequisite san is still not met: 10.9.0.1:3260: connection refused
      boot:    this node has been out of its cluster for 3h
      waited:  3h for san: 10.9.0.1:3260: connection refused
      to do:   - the host answers, but nothing listens on that port yet
               - to check it now:
                   muster check san
               - to start without it:
                   muster skip san
               - muster.service keeps trying by itself until it works
      started: 2025-01-01 00:00:00 UTC, at boot, exit code 124, so systemd starts
               muster again"
  `);
  const last = await boot.begin('up');
  await boot.world.host.clock.advance(60_000);
  const [report, status] = [(await boot.run('report')).out, (await boot.run('status')).out];
  expect(headOf(report)).toMatchInlineSnapshot(`
    "IN PROGRESS for 3h 1min on n1
      why:     waiting for san: 10.9.0.1:3260: connection refused
      boot:    this node has been out of its cluster for 3h 1min
      waited:  3h 1min for san: 10.9.0.1:3260: connection refused
      to do:   - the host answers, but nothing listens on that port yet
               - to start without it:
                   muster skip san
      started: 2025-01-01 00:00:00 UTC, at boot"
  `);
  expect(status.split('  to do:')[0]).toMatchInlineSnapshot(`
    "in progress for 3h 1min on n1 (by systemd, pid 400)
    Waiting 3h 1min, no limit at boot: 1 of 2 met
      san  3h 1min  10.9.0.1:3260: connection refused
    "
  `);
  expect((await boot.run('status', '--check')).out).toMatchInlineSnapshot(`
    "MUSTER CRITICAL - IN PROGRESS: waiting for san: 10.9.0.1:3260: connection refused; the boot has waited 3h 1min
    "
  `);
  expect(boot.statusLines.at(-1)).toMatchInlineSnapshot(
    `"STATUS=waiting for san, 3h 1min, no limit at boot: 10.9.0.1:3260: connection refused"`,
  );
  expect([report, status, ...boot.statusLines].join('\n')).not.toMatch(/at most|10min:|attempt/);
  await last.end();
});

describe('what ended the wait', () => {
  const told = async (boot: StuckBoot) => flat((await boot.run('report')).out);

  test('muster skip', async () => {
    const boot = await stuckFor(3 * hour);
    const last = await boot.begin('up');
    await boot.world.host.clock.advance(60_000);
    await boot.run('skip', 'san');
    await last.end();
    expect(await told(boot)).toMatch(
      /^DEGRADED after 3h 1min .* 3h 1min for san: .* until: san was skipped: muster skip/,
    );
  });

  test('systemctl start', async () => {
    const boot = await stuckFor(3 * hour);
    const last = await boot.begin('up');
    await boot.world.host.clock.advance(60_000);
    await boot.world.systemd.start('pacemaker.service');
    await last.end();
    expect(await told(boot)).toMatch(
      / after 3h 1min .* 3h 1min for san: .* until: something else started the cluster without san/,
    );
  });

  test('muster up by hand, which belongs to the boot', async () => {
    const boot = await stuckFor(3 * hour);
    const { out } = await boot.byHand('up', '--without', 'san');
    const story = /^DEGRADED after 3h on .* 3h for san: .* until: somebody ran muster up; san was skipped/;
    expect(flat(out)).toMatch(story);
    // muster.service resumes, and finds the cluster running.
    boot.world.host.network.set(san, 'open');
    await boot.run('up');
    expect(await told(boot)).toMatch(/DEGRADED after 3h on .* until: somebody ran muster up/);
  });

  test('a run by hand that fails ends at its limit, and the boot goes on', async () => {
    const boot = await stuckFor(3 * hour);
    const { out } = await boot.byHand('up');
    expect(out).toMatch(/^LATE after 3\ds on n1: a time limit passed, which ends a run by hand/);
    boot.world.host.network.set(san, 'open');
    await boot.run('up');
    expect(await told(boot)).toMatch(/^READY after 3h 1min .* waited: 3h 1min for san: .* until: san was met/);
  });
});

test('the time of a killed invocation still counts', async () => {
  const boot = await stuckFor(3 * hour);
  const killed = await boot.begin('up');
  await boot.world.host.clock.advance(5000);
  const withoutOutcome = boot.stores.text('/run/muster/state.json') ?? '';
  await killed.end();
  boot.stores.put('/run/muster/state.json', withoutOutcome);
  boot.world.host.network.set(san, 'open');
  await boot.run('up');
  expect(flat((await boot.run('report')).out)).toMatch(/^READY after 3h 50min .* waited: 3h 50min for san: /);
});

test('a start after the cluster has run does not continue the boot', async () => {
  const boot = await stuckFor(60_000);
  await boot.byHand('up');
  const { clock } = boot.world.host;
  await clock.advance(hour);
  await boot.world.systemd.start('pacemaker.service');
  await clock.advance(100 * hour);
  expect((await boot.byHand('up')).out).not.toMatch(/\d+h/);
  expect((await reportIn(boot)).earlier).toMatchObject({
    isOver: true,
    tookMs: expect.closeTo(1.2 * hour, -6) as number,
  });
});

test('the clock may jump during the wait', async () => {
  const boot = await stuckFor(3 * hour);
  const { clock } = boot.world.host;
  const wallTime = clock.wallTime.bind(clock);
  vi.spyOn(clock, 'wallTime').mockImplementation(() => new Date(wallTime().getTime() + 24 * hour));
  boot.world.host.network.set(san, 'open');
  await boot.run('up');
  expect(flat((await boot.run('report')).out)).toMatch(
    /^READY after 3h on .* started: 2025-01-02 00:00:00 UTC, at boot/,
  );
});

test('the wait outlasts the runs that the history keeps', async () => {
  const boot = await stuckFor(5 * hour);
  expect(flat((await boot.run('report')).out)).toMatch(/^LATE after 5h( \d+min)? on .* waited: 5h( \d+min)? for san/);
});

test('the node publishes its wait for muster status --cluster', async () => {
  const boot = await stuckFor(3 * hour, 'publish: true\n');
  const written: string[] = [];
  boot.world.takesAttributes = argv => {
    written.push(argv.slice(2).join(' '));
    const ended = { exitCode: 0, signal: undefined, timedOut: false, spawnError: undefined };
    return Promise.resolve({ ...ended, stdout: '', stderr: '' });
  };
  boot.world.host.network.set(san, 'open');
  await boot.run('up');
  expect(written).toContain('muster-waited --update 3h for san, until san was met, and muster continued by itself');
});

test('a boot with two causes names each with its own time', async () => {
  const boot = stuckBoot('', '  data: { path: /srv/data, after: san }\n');
  const { clock, files, network } = boot.world.host;
  clock.schedule(3 * hour, () => files.put('/srv/data'));
  clock.schedule(2 * hour, () => network.set(san, 'open'));
  while ((await boot.run('up')).code === 124) await clock.advance(1000);
  expect(flat((await boot.run('report')).out)).toMatch(
    /^READY after 3h on .* 2h for san: .*; then (1h|59min \d+s) for data: .* until: data was met/,
  );
});
