/** How a node is now, whatever the last run found. */
import { describe, expect, test, vi } from 'vitest';
import { shownAs } from '../../../support/steps.ts';
import { configFile, node, type NodeOptions } from '../../support/node.ts';

const earlierBoot = '11111111-6f6e-4c1d-9a55-0d0c5c0e7a11';
const typo = 'version: 1\nprerequisites:\n  ready: { paht: /srv/ready }\n';
const boot = { name: 'muster.service', type: 'oneshot', remainAfterExit: true, unitFileState: 'enabled' } as const;
const failing = { ...boot, starts: [{ ends: { exitStatus: 78 } }] } as const;
const up = { initially: 'active' } as const;

/** A node whose run of an earlier boot ended well. */
async function rebooted(options: NodeOptions) {
  const before = node();
  await before.run('up');
  const record = `/var/lib/muster/boots/${before.bootId}.json`;
  const text = (before.stores.text(record) ?? '').replaceAll(before.bootId, earlierBoot);
  const machine = node(options);
  machine.stores.put(`/var/lib/muster/boots/${earlierBoot}.json`, text);
  return machine;
}

async function startBootUnit(machine: ReturnType<typeof node>) {
  await machine.world.systemd.start('muster.service');
  await machine.world.host.clock.advance(100);
}

describe('after a boot that failed', () => {
  test('status says that there was no run, why and what to do, and names the run before it as one of an earlier boot', async () => {
    const machine = await rebooted({ file: typo, units: [failing] });
    await startBootUnit(machine);
    const { code, out } = await machine.run('status');
    expect([code, out]).toEqual([
      0,
      expect.stringMatching(/^NO RUN in this boot on n1: muster\.service exited with an error \(status 78\)\n/),
    ]);
    const words = out.replaceAll(/\s+/g, ' ');
    expect(words).toContain(`why: the file has 1 problem: ${configFile}:3:12: unknown`);
    expect(words).toContain('to do: muster check last start: ready, in an earlier boot, ');
    expect(out).not.toMatch(/^READY/m);
  });

  test('the JSON of status says that there was no run', async () => {
    const machine = await rebooted({ file: typo, units: [failing] });
    await startBootUnit(machine);
    expect(JSON.parse((await machine.run('status', '--format', 'json')).out)).toMatchObject({
      headline: { word: 'NO RUN', message: 'muster.service exited with an error (status 78)', remedy: 'muster check' },
      bootId: machine.bootId,
      run: { bootId: earlierBoot },
    });
  });

  test('report says of which boot the run is', async () => {
    const machine = await rebooted({ file: typo });
    const { out, err } = await machine.run('report');
    expect([out, err]).toEqual([
      expect.stringMatching(/^NOTE: this report is from an earlier boot \(boot -1\), [^]*\n\nREADY after /),
      '',
    ]);
    const asJson = await machine.run('report', '--format', 'json');
    expect([asJson.out[0], asJson.err]).toEqual([
      '{',
      expect.stringMatching(/^muster: report-earlier-boot: this report is from an earlier boot \(boot -1\), /),
    ]);
    expect((await machine.run('report', '--boot', '-1')).out).toMatch(/^READY after /);
  });

  test('a restart with a file that became invalid is reported, although every service works', async () => {
    const machine = node({ units: [failing] });
    await machine.run('up');
    machine.world.host.files.put(configFile, { text: typo });
    await startBootUnit(machine);
    expect((await machine.run('status')).out).toMatch(
      /^NO RUN at the last start on n1: muster\.service exited with an error \(status 78\);\s+every service works\s+anyway\n {2}why: {5}the file has 1 problem: /,
    );
  });

  test('status takes the services from the last valid file after a typo', async () => {
    const machine = node({ file: typo, units: [{ name: 'exporter.service', ...up }] });
    const files = [{ file: configFile, text: 'version: 1\nservices: [corosync, pacemaker, exporter]\n' }];
    machine.stores.put('/var/lib/muster/last-valid.json', JSON.stringify({ schema: 'muster.last-valid/1', files }));
    expect((await machine.run('status')).out).toMatch(/^\s*exporter\b/m);
  });

  test('a node without pcs does not lack pcsd because its file is invalid', async () => {
    const machine = node({ file: typo, daemons: { corosync: up, pacemaker: up } });
    machine.world.host.files.put('/usr/lib/systemd/system/pacemaker.service', { text: '[Service]\n' });
    const { out } = await machine.run('status');
    expect(out).toMatch(/^\s*corosync\b/m);
    expect(out).not.toMatch(/pcsd|NOT WORKING/);
  });

  test('systemctl status and the console show why the run could not begin', async () => {
    const told: string[] = [];
    const identity = () => ({ host: 'n1', bootId: earlierBoot, trigger: 'boot', pid: 1, version: '1' }) as const;
    const machine = node({
      file: typo,
      system: {
        identity,
        notify: lines => Promise.resolve(void told.push(...lines)),
        writeToSystemConsole: line => Promise.resolve(void told.push(line)),
      },
    });
    expect((await machine.run('up')).code).toBe(78);
    const line = expect.stringMatching(
      /file-invalid: the file has 1 problem: \/etc\/muster\/muster\.yaml:3:12: unknown .*; to do: muster check$/,
    ) as string;
    expect(told).toEqual([line, line]);
    expect(told[0]).toMatch(/^STATUS=file-invalid: /);
  });
});

describe('a node that has never had a run', () => {
  test.each<[string, NodeOptions, string]>([
    ['without a file', { file: undefined }, 'muster init'],
    ['with one', {}, 'to start at each boot: muster install; only now: muster up'],
    ['with the boot unit', { units: [boot] }, 'muster up'],
  ])('%s is told its first step', async (_, options, step) => {
    const { out } = await node(options).run('status');
    expect(out).toMatch(/^NO RUN in this boot on n1: /);
    expect(out).toContain(shownAs(step));
  });
});

describe('when the node has changed since the run', () => {
  test('a daemon that hangs is the headline within 6 s, with what to do', async () => {
    const machine = node();
    await machine.run('up');
    machine.world.cluster.hangs = true;
    const before = machine.world.host.clock.now();
    const { out } = await machine.run('status');
    expect(machine.world.host.clock.now() - before).toBeLessThanOrEqual(6000);
    expect(out).toMatch(/^NOT WORKING on n1: (?:corosync|pacemaker): no answer within 5s: /);
    expect(out.replaceAll(/\s+/g, ' ')).toMatch(
      /to do: - wait for it.*: muster up - if it hangs: muster up --recover (?:cluster: quorate )?last start: ready, /,
    );
    expect(out).not.toMatch(/^ {2}why: /m);
  });

  test('status does not repeat the `ready` check of a service', async () => {
    const file = 'version: 1\nservices: [corosync, pacemaker, { unit: app, ready: { path: /run/app } }]\n';
    const machine = node({ file, units: [{ name: 'app.service', starts: [{ takes: 100 }] }] });
    machine.world.host.files.put('/run/app');
    expect((await machine.run('up')).code).toBe(0);
    machine.world.host.files.remove('/run/app');
    expect((await machine.run('status')).out).toMatch(/^READY on n1: /);
  });

  test('status shows the current quorum and DC', async () => {
    const machine = node();
    await machine.run('up');
    expect((await machine.run('status')).out).toMatch(/\n {2}cluster: quorate; DC n1\n/);
    machine.world.systemd.kill('pacemaker.service', { exitStatus: 1 });
    const { out } = await machine.run('status');
    expect(out).toMatch(/^STRANDED: /);
    expect(out).toMatch(/\n {2}cluster: quorate\n/);
  });

  test('a cluster that was started by somebody else works', async () => {
    const machine = node({ daemons: { corosync: up, pacemaker: up, pcsd: up }, units: [boot] });
    await machine.world.host.clock.advance(30_000);
    expect((await machine.run('status')).out).toMatch(
      /^NO RUN in this boot on n1: muster starts the cluster from\s+the next boot\s+on;\s+every service\s+works\s+now\n {2}cluster: /,
    );
  });
});

test('a finished oneshot does not count as down', async () => {
  const file = 'version: 1\nservices: [corosync, pacemaker, volumes.service]\n';
  const machine = node({ file, units: [{ name: 'volumes.service', type: 'oneshot' }] });
  await machine.run('up');
  const { out } = await machine.run('status');
  expect(out).toMatch(/^READY on n1: /);
  expect(out).toContain('volumes: inactive/');
});

test.each<[string, NodeOptions, string[]]>([
  ['while the cluster is down', {}, []],
  ['to a user who is not root', { daemons: { corosync: up, pacemaker: up }, system: { userId: 1000 } }, []],
  ["for a user's own manager", { daemons: { corosync: up, pacemaker: up } }, ['--user', '--config', configFile]],
])('the next boot is not predicted %s', async (_, options, more) => {
  const { out } = await node(options).run('status', '--format', 'json', ...more);
  expect(JSON.parse(out)).toMatchObject({ nextBoot: null });
});

test('a daemon that never worked in this boot is not explained as one that failed after a good run', async () => {
  const machine = await rebooted({ daemons: { corosync: up, pacemaker: { initially: 'failed' } } });
  machine.world.journal = 'crit: We were allegedly just fenced by n2 for n2!';
  const { out } = await machine.run('status', '--format', 'json');
  expect(JSON.parse(out)).toMatchObject({ headline: { word: 'STRANDED', why: '' } });
});

test('an error in the list of failed units leaves the verdict', async () => {
  const machine = node();
  await machine.run('up');
  machine.world.systemd.kill('pacemaker.service', { exitStatus: 100 });
  vi.spyOn(machine.world.systemd, 'failedUnits').mockRejectedValue(new TypeError('a bug'));
  expect((await machine.run('status', '--check')).out).toMatch(/^MUSTER CRITICAL - STRANDED/);
  expect((await machine.run('status')).out).toContain('not checked: failed units (a bug)');
});

test('a node without crashes needs nothing of /var/log, which may hang', async () => {
  const machine = node();
  await machine.run('up');
  const { files } = machine.world.host;
  files.put('/etc/machine-id', { text: 'abc\n' });
  files.put('/run/log/journal/abc/system.journal');
  const type = vi.spyOn(files, 'type');
  expect((await machine.run('status', '--check')).code).toBe(0);
  expect(type).not.toHaveBeenCalledWith('/var/log/messages');
});

test('a run from before a soft-reboot is one of an earlier boot', async () => {
  const file = 'version: 1\ndeadline: 30s\nprerequisites: { san: { path: /srv/san } }\n';
  const machine = node({ file, units: [{ name: 'sysinit.target', ...up }] });
  await machine.run('up');
  await machine.world.host.clock.advance(1000);
  machine.world.systemd.vanish('sysinit.target');
  const { out } = await machine.run('status');
  expect(out).toMatch(/^NO RUN in this boot.*last start: .*in an earlier boot/s);
});
