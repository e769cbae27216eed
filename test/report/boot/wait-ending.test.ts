/** Every view says how long a wait was and what ended it, in a first attempt and in a later one. */
import { describe, expect, test } from 'vitest';
import { configPath } from '../../../src/commands/install/layout.ts';
import { san, stuckBoot, stuckFor, type StuckBoot } from '../support/stuck-boot.ts';

const said = async (boot: StuckBoot, ...argv: string[]): Promise<string> =>
  (await boot.run(...argv)).out.replaceAll(/\s+/g, ' ');

const startCluster = ({ world }: StuckBoot): Promise<unknown> => world.systemd.start('pacemaker.service');
const openSan = ({ world }: StuckBoot): void => world.host.network.set(san, 'open');
const edit =
  (entries: string) =>
  ({ world }: StuckBoot): void =>
    world.host.files.put(configPath, { text: `version: 1\ndeadline: 30s\nprerequisites: { ${entries} }\n` });

/** Runs muster.service, acts after ten seconds, and returns the log of the run. */
async function actInWait(boot: StuckBoot, act: (boot: StuckBoot) => unknown): Promise<string> {
  const run = await boot.begin('up');
  await boot.world.host.clock.advance(10_000);
  await act(boot);
  return (await run.end()).err;
}

describe.each([
  ['a first attempt', 0, String.raw`1\ds`],
  ['a second attempt', 1, String.raw`[45]\ds`],
])('in %s', (_, stuck, length) => {
  test.each<[string, (boot: StuckBoot) => unknown, string]>([
    ['a skip', boot => boot.run('skip', 'san'), 'san was skipped: muster skip'],
    ['a start', startCluster, 'something else started the cluster without san (required); `muster plan`'],
    ['a changed entry', edit('san: { path: /srv/ready }'), 'somebody edited the file for san'],
    ['a removed entry', edit('other: { path: /srv/ready }'), 'somebody edited the file for san'],
  ])('%s ends the wait', async (_title, act, until) => {
    const boot = await stuckFor(stuck);
    await actInWait(boot, act);
    for (const verb of ['report', 'status']) {
      expect(await said(boot, verb)).toMatch(
        new RegExp(`waited: ${length} for san: ${san}: connection refused until:`),
      );
      expect(await said(boot, verb)).toContain(`until: ${until}`);
    }
    expect(await said(boot, 'report')).toMatch(new RegExp(`(met|skipped) ${length} san`));
    expect(await said(boot, 'report', '--format', 'svg')).toMatch(new RegExp(`(met|skipped) after ${length}`));
    expect(await said(boot, 'report', '--list')).toMatch(/san 1\ds/);
  });

  test('a report in the wait counts up to now, and does not call pcsd down', async () => {
    await actInWait(await stuckFor(stuck), async boot => {
      expect(await said(boot, 'report')).toMatch(new RegExp(`unmet ${length} san`));
      expect(await said(boot, 'report', '--format', 'svg')).not.toContain('not up');
    });
  });
});

describe('a start past a required prerequisite', () => {
  test('is named at once, and stays in the status after the prerequisite has come', async () => {
    const boot = stuckBoot();
    const log = await actInWait(boot, startCluster);
    expect(log).toMatch(/the wait has ended after 10s, because something else started the cluster without san/);
    expect(await said(boot, 'report')).toMatch(/^DEGRADED .* missing: san \(required\) .* start script: muster plan/);
    expect(await said(boot, 'report')).not.toMatch(/optional|somebody|not waited for/);
    openSan(boot);
    expect(await said(boot, 'status')).toMatch(/^READY .* without san \(required\); `muster plan`/);
  });

  test.each([
    ['before muster', 0, 'the cluster ran before muster.service, which then found san (required) not met'],
    ['between two attempts', 1, 'something else started the cluster without san (required)'],
  ])('is named if it came %s', async (_, stuck, words) => {
    const boot = await stuckFor(stuck);
    await startCluster(boot);
    await boot.world.host.clock.advance(1000);
    expect((await boot.run('up')).err).toContain('once, without waiting');
    expect(await said(boot, 'status')).toContain(`until: ${words}`);
  });

  test('is not claimed if the prerequisite was lost after a good start', async () => {
    const boot = stuckBoot();
    await actInWait(boot, openSan);
    boot.world.host.network.set(san, 'refused');
    await boot.run('up');
    expect(await said(boot, 'report')).toContain('missing: san (required)');
    expect(await said(boot, 'report')).not.toMatch(/something else|start script/);
  });
});

test('a muster up that only takes the wait over has not ended it', async () => {
  const boot = await stuckFor(1);
  boot.world.host.clock.schedule(5000, () => openSan(boot));
  await boot.byHand('up');
  expect(await said(boot, 'report')).toContain('until: san was met, and muster continued by itself');
});

test('a prerequisite that was met in the first invocation keeps the length of its wait', async () => {
  const boot = stuckBoot('', '  data: { path: /srv/data }\n');
  await actInWait(boot, ({ world }) => world.host.files.put('/srv/data'));
  await actInWait(boot, openSan);
  expect(await said(boot, 'report')).toMatch(/until: san was met.* met 10s data/);
});

test('the timeout of an optional prerequisite ends the wait if it comes last', async () => {
  const boot = stuckBoot('', '  data: { path: /srv/data, required: false, timeout: 20s, after: [san] }\n');
  await boot.run('up');
  openSan(boot);
  await boot.run('up');
  expect(await said(boot, 'status')).toMatch(
    /for san: .* then 20s for data: .* until: the wait for data \(optional\) was given up/,
  );
});

test('a wait of a later service does not blame the start of the cluster on something else', async () => {
  const boot = await stuckFor(1, 'services: [corosync, pacemaker, { unit: pcsd, requires: [san] }]\n');
  await actInWait(boot, openSan);
  expect(await said(boot, 'report')).toContain('until: san was met');
});
