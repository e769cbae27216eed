/** What muster.service tells the fallback, and what the verbs do in a boot whose gate is shut. */
import { describe, expect, test } from 'vitest';
import { bootLink } from '../../src/gate/enabled.ts';
import { bootUnit, fallbackNote, fallbackUnit, gateUnit } from '../../src/gate/units.ts';
import { corosync, pacemaker, pcsd } from '../../src/cluster/units.ts';
import {
  boot,
  dataComes,
  follows,
  multiUser,
  needs,
  waitsForData,
  type Boot,
  type BootOptions,
} from '../gate/support/boot.ts';
import { node } from '../cli/support/node.ts';

const words = ({ signs }: Boot) => signs.map(sign => sign.split(' ')[1]);
const holder = (verb: string, trigger: string) =>
  JSON.stringify({ pid: 301, verb, trigger, since: '2025-01-01T00:00:00Z' });

describe('signs of life', () => {
  test('begin after 3s, and the last one says that the run has ended', async () => {
    const one = await boot({ file: waitsForData() });
    dataComes(one, 10_000);
    await one.run('up');
    await one.pass(60_000);
    expect(one.signs).toEqual(['3s alive', '8s alive', '12.3s ended']);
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
    const one = await boot(options);
    await one.run('up');
    expect(words(one).at(-1)).toBe(last);
  });

  test('of a run that has lost systemd say `unable`, and it leaves the jobs to the fallback', async () => {
    const one = await boot({ file: waitsForData() });
    one.world.systemd.loseBus();
    expect((await one.run('up')).code).not.toBe(0);
    one.world.systemd.restoreBus();
    await one.pass(60_000);
    expect(new Set(words(one))).toEqual(new Set(['unable']));
    expect(await one.queued(gateUnit, pacemaker)).toEqual([gateUnit, pacemaker]);
  });

  test('do not come from a run with an invalid file', async () => {
    const one = await boot({ file: 'version: 1\nnonsense: 1\n' });
    expect([(await one.run('up')).code, one.signs, one.requests()]).toEqual([78, [], []]);
  });

  test('go on while muster.service waits for a run by hand', async () => {
    const one = await boot();
    one.locks.set('/run/muster/lock', holder('up', 'manual'));
    one.at(9000, () => one.locks.clear());
    expect((await one.run('up')).code).toBe(0);
    expect(one.signs).toEqual(['3s alive', '8s alive', '12.3s ended']);
  });

  test('end at once if `muster down` is at work', async () => {
    const one = await boot();
    one.locks.set('/run/muster/lock', holder('down', 'manual'));
    expect([(await one.run('up')).code, one.signs]).toEqual([75, ['0s ended']]);
  });
});

describe('a disabled cluster', () => {
  async function disabled(): Promise<Boot> {
    const one = await boot({ enabled: [follows, needs] });
    await one.world.host.files.remove(bootLink(pacemaker));
    return one;
  }

  test('stays down without a run, although a unit pulls it in, and muster.service stops itself', async () => {
    const one = await disabled();
    const { code, err } = await one.run('up');
    await one.pass(5000);
    expect([code, err, one.signs]).toEqual([143, expect.stringContaining('cluster-disabled'), ['0s ended']]);
    expect(one.requests().at(-1)).toBe('stop muster');
    expect(one.started()).toEqual([follows.name, pcsd, multiUser]);
    expect(one.stores.names().filter(name => name.includes('boots'))).toEqual([]);
  });

  test('starts by hand, with the unit that needs it', async () => {
    const one = await disabled();
    await one.run('up');
    one.trigger = 'manual';
    expect((await one.run('up')).code).toBe(0);
    expect(one.started()).toEqual(expect.arrayContaining([pacemaker, needs.name]));
  });
});

describe('by hand at a shut gate', () => {
  /** muster.service has the lock until it is stopped. */
  async function waiting(file = waitsForData()): Promise<Boot> {
    const one = await boot({ file, enabled: [follows, needs] });
    one.trigger = 'manual';
    one.locks.set('/run/muster/lock', holder('up', 'boot'));
    const release = ({ activeState }: { activeState: string }) => activeState === 'deactivating' && one.locks.clear();
    one.world.systemd.watch(bootUnit, release, new AbortController().signal);
    return one;
  }

  test('muster up goes first, lets the jobs of the boot through, and gives no sign', async () => {
    const one = await waiting();
    expect((await one.run('up', '--without', 'data')).code).toBe(0);
    expect([pacemaker, follows.name, needs.name].map(unit => one.startsOf(unit))).toEqual([[300], [300], [300]]);
    expect(one.signs).toEqual([]);
  });

  test('muster up starts the enabled daemons that the file of the boot leaves out', async () => {
    const one = await waiting('version: 1\nservices: [pcsd]\n');
    expect((await one.run('up')).code).toBe(0);
    await one.pass(5000);
    expect(one.started()).toContain('pacemaker.service');
  });

  test('muster up with another file that starts no cluster leaves the cluster parked', async () => {
    const one = await waiting();
    one.world.host.files.put('/root/other.yaml', { text: 'version: 1\nservices: [pcsd]\n' });
    expect((await one.run('up', '--config', '/root/other.yaml')).code).toBe(0);
    await one.pass(5000);
    expect(one.started()).toEqual([pcsd, multiUser]);
    expect(await one.parked()).toContain(`${needs.name} needs`);
  });

  test('muster down lets the boot end without the cluster, and tells the fallback', async () => {
    const one = await waiting();
    // pcsd has to be up, because muster stops no service in the middle of its start.
    await one.pass(2000);
    expect((await one.run('down')).code).toBe(0);
    await one.pass(5000);
    expect(one.started()).toEqual(expect.arrayContaining([follows.name, multiUser]));
    expect([corosync, needs.name].flatMap(unit => one.startsOf(unit))).toEqual([]);
    expect(words(one)).toEqual(['ended']);
  });

  test('muster down --dry-run changes nothing', async () => {
    const one = await waiting();
    await one.run('down', '--dry-run');
    expect([one.requests(), one.signs]).toEqual([[], []]);
  });
});

describe('after the fallback has stepped in', () => {
  const note = 'muster could not run for 15s, so systemd has started the enabled cluster';

  async function fellBack(isRunning: boolean) {
    const one = node({
      units: [bootUnit, fallbackUnit].map(name => ({ name, initially: 'failed', unitFileState: 'enabled' })),
    });
    one.stores.put(fallbackNote, `${note}\n`);
    for (const unit of isRunning ? [pacemaker, pcsd] : []) one.world.systemd.administrator.start(unit);
    await one.world.host.clock.advance(5000);
    return one;
  }

  test('muster status says so', async () => {
    const one = await fellBack(true);
    expect((await one.run('status')).out.replaceAll(/\s+/g, ' ')).toContain(note);
    const { obstacles } = JSON.parse((await one.run('status', '--format', 'json')).out) as { obstacles: unknown };
    expect(obstacles).toMatchObject([{ code: 'fell-back', message: note, blocks: false }]);
  });

  test.each([
    ['WARNING', true, 1],
    ['CRITICAL', false, 2],
  ])('the check is %s if it is %s that the cluster runs', async (level, isRunning, code) => {
    const one = await fellBack(isRunning);
    const out = expect.stringMatching(new RegExp(`^MUSTER ${level} - .*muster could not run`)) as string;
    expect(await one.run('status', '--check')).toMatchObject({ code, out });
  });

  test('it is named without its note too', async () => {
    const one = await fellBack(true);
    await one.stores.files.remove(fallbackNote);
    expect((await one.run('status', '--format', 'json')).out).toContain(`${fallbackUnit} has failed`);
  });
});
