import { describe, expect, test } from 'vitest';
import { runCli } from '../../../src/cli/program.ts';
import type { CliContext, HostSystemAccess } from '../../../src/commands/shared/process.ts';
import { createVirtualHost } from '../../harnesses/simulation/host.ts';

const file = `version: 1
implicit: false
prerequisites:
  data: { mount: /srv/data }
  nas: { path: /srv/nas, required: false, timeout: 1min }
`;

/** A machine with these files and nothing else: whatever it is asked beside them throws. */
async function run(argv: readonly string[], scenario?: string, text: string = file) {
  const host = createVirtualHost();
  host.files.put('/etc/muster/muster.yaml', { text, owner: 1000, mode: 0o666 });
  host.files.remove('/etc/muster/muster.d');
  host.files.remove('/root/s.yaml');
  if (scenario !== undefined) host.files.put('/root/s.yaml', { text: scenario });
  const output = { out: '', err: '' };
  const system: Partial<HostSystemAccess> = {
    host,
    userId: 0,
    absolute: path => `/root/${path}`,
    identity: () => ({ host: 'laptop', bootId: 'b', trigger: 'manual', pid: 1, version: '1' }),
  };
  const console: Partial<CliContext['console']> = {
    out: text => void (output.out += text),
    err: text => void (output.err += text),
    columns: () => 80,
    environment: {},
  };
  const code = await runCli(['rehearse', ...argv], { console, system } as CliContext, '1');
  return { code, ...output };
}

describe('muster rehearse', () => {
  test('says that a boot keeps waiting for what never comes', async () => {
    const { code, out } = await run(['--never', 'data']);
    expect(code).toBe(124);
    expect(out.replace(/\s+/g, ' ')).toMatch(
      /but a boot keeps waiting .* muster skip data - a boot keeps waiting, with no limit/,
    );
    expect(out).not.toContain('muster up');
  });

  test('prints the report of up, marked as a rehearsal, and the course of the run on stderr', async () => {
    const { code, out, err } = await run(['--delay', 'data=5min']);
    expect(code).toBe(0);
    expect(out).toMatch(/^REHEARSAL: READY after 5min 2s on laptop: every service works\n/);
    expect(out).toContain('rehearsal in virtual time');
    expect(err).toContain('corosync.service: start requested at 5min');
  });

  test.each([
    [['--never', 'data'], 124, /^REHEARSAL: LATE after 10min/],
    [['--never', 'nas'], 0, /^REHEARSAL: DEGRADED/],
    [['--fail', 'corosync'], 1, /^REHEARSAL: FAILED/],
    [['--fail', 'corosync.service:2'], 0, /attempt 3, at .*: active/],
    [['--flap', 'data', '--delay', 'nas=30s'], 0, /^REHEARSAL: READY/],
    [['--flap', 'data=9s'], 0, /READY after 11s/],
    [['--delay', 'data=1min', '--shutdown-at', '40s'], 143, /^REHEARSAL: INTERRUPTED after 40s/],
  ])('%j ends with the exit status of up: %i', async (argv, code, says) => {
    const ended = await run(argv);
    expect([ended.code, ended.out]).toEqual([code, expect.stringMatching(says)]);
  });

  test.each([
    [['--delay', 'dta=5s'], /no such prerequisite: dta \(did you mean data\?\)/],
    [['--delay', 'data'], /--delay needs a time with its unit, as in data=30s, not nothing/],
    [['--delay', 'data=5M'], /--delay needs a time with its unit/],
    [['--fail', 'corosinc'], /no such service: corosinc \(did you mean corosync\?\)/],
    [['--fail', 'corosync:often'], /--fail needs a whole number/],
    [['--seed', 'x'], /--seed needs a whole number/],
    [['--explore', '-1'], /--explore needs a whole number/],
    [['--explore', '0'], /--explore needs a whole number from 1 to 100000, not `0`/],
    [['--explore', '9', '--never', 'data'], /--explore makes its own scenarios: remove it or --never/],
    [['--delay', 'data=169h'], /--delay needs a time of at most 168h, not `169h`/],
    [['--delay', '=5s'], /--delay needs the name of a prerequisite, not nothing/],
    [['--fail', ''], /--fail needs the name of a service, not nothing/],
    [['--never', 'data', '--flap', 'data'], /--never says already what becomes of data: leave out --flap/],
    [['--delay', 'data=1s', '--delay', 'data=2s'], /--delay says already what becomes of data: leave out --delay/],
    [['--fail', 'pcsd', '--fail', 'pcsd.service:2'], /--fail says already what becomes of pcsd\.service/],
    [['--explore', '9', '--format', 'svg'], /--format needs text or json with --explore, not svg/],
    [['--flap', 'data=0s'], /--flap needs a time above 0, not `0s`/],
    [
      ['--scenario', 's.yaml'],
      /scenario-unreadable: the scenario \/root\/s\.yaml cannot be read: there is no such file/,
    ],
  ])('%j is wrong usage, and the message names the valid form', async (argv, says) => {
    const ended = await run(argv);
    expect([ended.code, ended.out, ended.err]).toEqual([2, '', expect.stringMatching(says)]);
  });

  test('a service may have a colon in its name', async () => {
    const text = `${file}services: [corosync, pacemaker, 'a@b:c']\n`;
    expect((await run(['--fail', 'a@b:c'], undefined, text)).out).toContain('a@b:c.service did not start');
    expect((await run(['--fail', 'a@b:c:1'], undefined, text)).out).toMatch(/attempt 2, at .*: active/);
  });

  test('draws the same picture as muster report, marked as a rehearsal, with nothing on stderr', async () => {
    for (const [format, start] of [
      ['svg', /^<svg /],
      ['html', /^<!doctype html>/i],
    ] as const) {
      const { code, out, err } = await run(['--never', 'nas', '--format', format]);
      expect([code, err, out]).toEqual([0, '', expect.stringMatching(start)]);
      expect(out).toContain('rehearsal');
    }
  });

  test('-v prints each event as up does, and -q prints nothing', async () => {
    const { err } = await run(['-v', '--format', 'json']);
    const events = err
      .trimEnd()
      .split('\n')
      .map(line => (JSON.parse(line) as { type: string }).type);
    expect([events[0], events.at(-1)]).toEqual(['run-started', 'run-ended']);
    expect(await run(['-q', '--never', 'data'])).toEqual({ code: 124, out: '', err: '' });
  });

  test('options override the scenario file', async () => {
    const scenario = 'scenario: 1\nprerequisites: { data: never, nas: 7s }\n';
    expect((await run(['--scenario', 's.yaml'], scenario)).code).toBe(124);
    const { code, out } = await run(['--scenario', 's.yaml', '--delay', 'data=3s', '--format', 'json'], scenario);
    expect([code, JSON.parse(out)]).toMatchObject([
      0,
      { trigger: 'rehearsal', outcome: 'ready', prerequisites: [{ metMs: 3000 }, { metMs: 7000 }] },
    ]);
  });

  test('explains why a lone node has no quorum, and does not stop it', async () => {
    const scenario = 'scenario: 1\ncluster: { quorate: false, waitForAll: true }\n';
    const text = 'version: 1\nstack: { requireQuorum: true }\n';
    const { code, out } = await run(['--scenario', 's.yaml'], scenario, text);
    expect([code, out]).toEqual([1, expect.stringContaining('[waiting-for-peers]')]);
    expect(out).toMatch(/^ {2}to do: {3}- start the other nodes/m);
    expect(out).not.toContain('systemctl stop');
  });

  test('reports the mistakes of a scenario file, and simulates nothing', async () => {
    const { code, out, err } = await run(['--scenario', 's.yaml'], 'scenario: 1\nprerequisites: { dta: 5s }\n');
    expect([code, out]).toEqual([78, '']);
    expect(err).toMatch(
      /^\/root\/s\.yaml:2:18: unknown-prerequisite: the prerequisites file has no prerequisite `dta`/,
    );
    expect(err).toContain('1 problem in the scenario: nothing was rehearsed');
  });

  test('--explore gives each outcome a scenario that reproduces it', async () => {
    const { code, out } = await run(['--explore', '60', '--seed', '5', '--format', 'json']);
    expect(code).toBe(0);
    const found = JSON.parse(out) as {
      endings: { outcome: string; exitCode: number; reason: string; scenario: string }[];
    };
    expect(new Set(found.endings.map(({ outcome }) => outcome))).toContain('late');
    for (const { exitCode, reason, scenario } of found.endings) {
      const again = await run(['--scenario', 's.yaml', '--format', 'json'], scenario);
      expect([again.code, (JSON.parse(again.out) as { reason: string }).reason]).toEqual([exitCode, reason]);
    }
    const { longest } = JSON.parse(out) as { longest: { durationMs: number; scenario: string } };
    const slowest = await run(['--scenario', 's.yaml', '--format', 'json'], longest.scenario);
    expect(JSON.parse(slowest.out)).toMatchObject({ exitCode: 0, durationMs: longest.durationMs });
    expect((await run(['--explore', '3'])).out).toMatch(/^3 simulated runs, \d outcomes?\n/);
  });
});

describe('the unit of a prerequisite', () => {
  const text = 'version: 1\nprerequisites: [mystore, disk: drbd@r0.service, steady: { unit: drbd@r0, stable: 1s }]\n';
  const scenario = (courses: string): string => `scenario: 1\nprerequisites: { ${courses} }\n`;

  test.each(['--delay drbd@r0.service=30s', '--scenario s.yaml'])('stands for its entries in %s', async options => {
    const byNames = await run(['--delay', 'disk=30s', '--delay', 'steady=30s'], undefined, text);
    expect(await run(options.split(' '), scenario('drbd@r0.service: 30s'), text)).toEqual({ ...byNames, code: 0 });
  });

  test.each([
    ['--never mystore --flap mystore.service', 'says already'],
    ['--scenario s.yaml', 'is already listed'],
  ])('is refused beside its name in %s', async (options, words) => {
    expect((await run(options.split(' '), scenario('mystore: 1s, mystore.service: 2s'), text)).err).toContain(words);
  });
});
