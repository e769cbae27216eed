/** What muster.service tells the fallback, and what the verbs do in a boot whose gate is shut. */
import { describe, expect, test } from 'vitest';
import { corosync, pacemaker, pacemakerRemote, pcsd } from '../../../src/cluster/unit-names.ts';
import { enablementSymlinkPath } from '../../../src/start/gate/cluster-enabled.ts';
import { fallbackReasonPath, fallbackUnit, gateUnit, musterServiceUnit } from '../../../src/system/muster-units.ts';
import {
  boot,
  dataComes,
  follows,
  multiUser,
  needs,
  waitsForData,
  type Boot,
  type BootOptions,
} from '../../start/gate/support/boot.ts';
import { node } from '../support/node.ts';

const words = ({ signs }: Boot) => signs.map(sign => sign.split(' ')[1]);
const holder = (verb: string, trigger: string) =>
  JSON.stringify({ pid: 301, verb, trigger, since: '2025-01-01T00:00:00Z' });

describe('heartbeats', () => {
  test('begin after 3s, and the last one says that the run has ended', async () => {
    const testNode = await boot({ file: waitsForData() });
    dataComes(testNode, 10_000);
    await testNode.run('up');
    await testNode.pass(60_000);
    expect(testNode.signs).toEqual(['3s alive', '8s alive', '12.3s ended']);
  });

  test.each<[string, string, BootOptions]>([
    ['is late', 'again', { file: waitsForData('deadline: 1s\n') }],
    [
      'is late for a prerequisite that is named like systemd',
      'again',
      { file: 'version: 1\ndeadline: 1s\nprerequisites: { systemd: { path: /srv/data } }\n' },
    ],
    ['is held', 'ended', { cmdline: 'nocluster' }],
    ['has failed', 'ended', { daemons: { pacemaker: { starts: [{ ends: { exitStatus: 100 } }] } } }],
  ])('of a run that %s end with `%s`', async (_, last, options) => {
    const testNode = await boot(options);
    await testNode.run('up');
    expect(words(testNode).at(-1)).toBe(last);
  });

  test('of a run that has lost systemd say `unable`, and it leaves the jobs to the fallback', async () => {
    const testNode = await boot({ file: waitsForData() });
    testNode.world.systemd.loseBus();
    expect((await testNode.run('up')).code).not.toBe(0);
    testNode.world.systemd.restoreBus();
    await testNode.pass(60_000);
    expect(new Set(words(testNode))).toEqual(new Set(['unable']));
    expect(await testNode.queued(gateUnit, pacemaker)).toEqual([gateUnit, pacemaker]);
  });

  test('do not come from a run with an invalid file', async () => {
    const testNode = await boot({ file: 'version: 1\nnonsense: 1\n' });
    expect([(await testNode.run('up')).code, testNode.signs, testNode.requests()]).toEqual([78, [], []]);
  });

  test('go on while muster.service waits for a run by hand', async () => {
    const testNode = await boot();
    testNode.locks.set('/run/muster/lock', holder('up', 'manual'));
    testNode.at(9000, () => testNode.locks.clear());
    expect((await testNode.run('up')).code).toBe(0);
    expect(testNode.signs).toEqual(['3s alive', '8s alive', '12.3s ended']);
  });

  test('end at once if `muster down` is at work', async () => {
    const testNode = await boot();
    testNode.locks.set('/run/muster/lock', holder('down', 'manual'));
    expect([(await testNode.run('up')).code, testNode.signs]).toEqual([75, ['0s ended']]);
  });
});

describe('a disabled cluster', () => {
  async function disabled(): Promise<Boot> {
    const testNode = await boot({ enabled: [follows, needs] });
    await testNode.world.host.files.remove(enablementSymlinkPath(pacemaker));
    return testNode;
  }

  test('stays down without a run, although a unit pulls it in, and muster.service stops itself', async () => {
    const testNode = await disabled();
    const { code, err } = await testNode.run('up');
    await testNode.pass(5000);
    expect([code, err, testNode.signs]).toEqual([143, expect.stringContaining('cluster-disabled'), ['0s ended']]);
    expect(testNode.requests().at(-1)).toBe('stop muster');
    expect(testNode.started()).toEqual([follows.name, pcsd, multiUser]);
    expect(testNode.stores.names().filter(name => name.includes('boots'))).toEqual([]);
  });

  test.each([
    { fallback: 'start', starts: 1 },
    { fallback: 'hold', starts: 0 },
  ])('leaves the daemon of another role to systemd, as with fallback: $fallback', async ({ fallback, starts }) => {
    const remote = { name: pacemakerRemote, type: 'simple', unitFileState: 'enabled' } as const;
    const file = `version: 1\nfallback: ${fallback}\n`;
    const testNode = await boot({ file, enabled: [remote], gated: [pacemakerRemote] });
    await testNode.world.host.files.remove(enablementSymlinkPath(pacemaker));
    const { code, err } = await testNode.run('up');
    await testNode.pass(5000);
    expect([code, err, testNode.signs]).toEqual([143, expect.stringContaining('other-role'), ['0s ended']]);
    expect(testNode.startsOf(pacemakerRemote)).toHaveLength(starts);
    expect((await testNode.run('status')).out).not.toContain('systemctl enable pacemaker');
  });

  test('starts by hand, with the unit that needs it', async () => {
    const testNode = await disabled();
    await testNode.run('up');
    testNode.trigger = 'manual';
    expect((await testNode.run('up')).code).toBe(0);
    expect(testNode.started()).toEqual(expect.arrayContaining([pacemaker, needs.name]));
  });
});

describe('by hand at a shut gate', () => {
  /** muster.service has the lock until it is stopped. */
  async function waiting(file = waitsForData()): Promise<Boot> {
    const testNode = await boot({ file, enabled: [follows, needs] });
    testNode.trigger = 'manual';
    testNode.locks.set('/run/muster/lock', holder('up', 'boot'));
    const release = ({ activeState }: { activeState: string }) =>
      activeState === 'deactivating' && testNode.locks.clear();
    testNode.world.systemd.watch(musterServiceUnit, release, new AbortController().signal);
    return testNode;
  }

  test('muster up takes over, opens the gate, and writes no heartbeat', async () => {
    const testNode = await waiting();
    expect((await testNode.run('up', '--without', 'data')).code).toBe(0);
    expect([pacemaker, follows.name, needs.name].map(unit => testNode.startsOf(unit))).toEqual([[300], [300], [300]]);
    expect(testNode.signs).toEqual([]);
  });

  test('muster up starts the enabled daemons that the file of the boot leaves out', async () => {
    const testNode = await waiting('version: 1\nservices: [pcsd]\n');
    expect((await testNode.run('up')).code).toBe(0);
    await testNode.pass(5000);
    expect(testNode.started()).toContain('pacemaker.service');
  });

  test('muster up with another file that starts no cluster leaves the cluster parked', async () => {
    const testNode = await waiting();
    testNode.world.host.files.put('/root/other.yaml', { text: 'version: 1\nservices: [pcsd]\n' });
    expect((await testNode.run('up', '--config', '/root/other.yaml')).code).toBe(0);
    await testNode.pass(5000);
    expect(testNode.started()).toEqual([pcsd, multiUser]);
    expect(await testNode.parked()).toContain(`${needs.name} needs`);
  });

  test('muster down parks the jobs, and informs the fallback', async () => {
    const testNode = await waiting();
    // pcsd has to be up, because muster stops no service in the middle of its start.
    await testNode.pass(2000);
    expect((await testNode.run('down')).code).toBe(0);
    await testNode.pass(5000);
    expect(testNode.started()).toEqual(expect.arrayContaining([follows.name, multiUser]));
    expect([corosync, needs.name].flatMap(unit => testNode.startsOf(unit))).toEqual([]);
    expect(words(testNode)).toEqual(['ended']);
  });

  test('muster down --dry-run changes nothing', async () => {
    const testNode = await waiting();
    await testNode.run('down', '--dry-run');
    expect([testNode.requests(), testNode.signs]).toEqual([[], []]);
  });
});

describe('after the fallback has stepped in', () => {
  const note = 'muster could not run for 15s, so systemd has started the enabled cluster';

  async function fellBack(isRunning: boolean) {
    const testNode = node({
      units: [musterServiceUnit, fallbackUnit].map(name => ({ name, initially: 'failed', unitFileState: 'enabled' })),
    });
    testNode.stores.put(fallbackReasonPath, `${note}\n`);
    for (const unit of isRunning ? [pacemaker, pcsd] : []) testNode.world.systemd.administrator.start(unit);
    await testNode.world.host.clock.advance(5000);
    return testNode;
  }

  test('muster status says so', async () => {
    const testNode = await fellBack(true);
    expect((await testNode.run('status')).out.replaceAll(/\s+/g, ' ')).toContain(note);
    const { obstacles } = JSON.parse((await testNode.run('status', '--format', 'json')).out) as { obstacles: unknown };
    expect(obstacles).toMatchObject([{ code: 'fell-back', message: note, blocks: false }]);
  });

  test.each([
    ['WARNING', true, 1],
    ['CRITICAL', false, 2],
  ])('the check is %s if it is %s that the cluster runs', async (level, isRunning, code) => {
    const testNode = await fellBack(isRunning);
    const out = expect.stringMatching(new RegExp(`^MUSTER ${level} - .*muster could not run`)) as string;
    expect(await testNode.run('status', '--check')).toMatchObject({ code, out });
  });

  test('the fallback is named even without its note', async () => {
    const testNode = await fellBack(true);
    await testNode.stores.files.remove(fallbackReasonPath);
    expect((await testNode.run('status', '--format', 'json')).out).toContain(`${fallbackUnit} has failed`);
  });
});
