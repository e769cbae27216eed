import { describe, expect, it } from 'vitest';
import type { Observation } from '../../../../../src/prerequisites/condition.ts';
import { createCondition } from '../../../../../src/prerequisites/spec.ts';
import type { UnitDetails } from '../../../../../src/system/systemd/systemd.ts';
import type { ScriptedAnswer } from '../../../../harnesses/simulation/commands.ts';
import { corosyncs, fixture } from '../../../../start/daemons/fixtures.ts';
import { plainService } from '../../../../support/unit-details.ts';
import { corosyncConfig, journalOfCorosync, whichFolders } from '../../../explanations/corosync-config.ts';
import { specOf, testExplanations } from '../../../support/explain.ts';
import { createWorld, leftovers, nothing, polling, record, type World } from '../../../support/world.ts';

const file = '/etc/corosync/corosync.conf';
const asWritten = { 'corosync-config': 'valid' } as const;
const byMuster = { ...asWritten, mayStayUnproved: true } as const;
const test = ['corosync', '-t'];

async function lookAt(world: World, settings: typeof asWritten = asWritten): Promise<Observation> {
  return world.clock.run(
    createCondition(specOf('corosync-config', settings), polling, world).check(AbortSignal.any([])),
  );
}

describe('corosync-config: explanations', () => testExplanations(corosyncConfig));

describe.each(corosyncs)('what %s says of its configuration', version => {
  it.each([
    ['config-valid', 'met', 'valid', undefined],
    // It warns of `bindnetaddr` before.
    ['config-late-ring', 'unmet', 'No valid name found for local host', /the ring address is late/],
    ['config-silent', 'unmet', 'corosync -t ended with 8', /to_stderr: no/],
    ['config-no-nodelist', 'unmet', 'No interfaces defined', /nodelist/],
    ['config-own-name', 'unmet', "failed to parse bindnet address 'n1'", /does not resolve/],
    ['config-peer-name', 'unmet', "failed to parse node address 'n2'", /does not resolve/],
    ['config-byte-order-mark', 'unmet', "line 2: Can't store key", /byte order mark/],
    ['config-no-state-folder', 'unmet', 'Cannot chdir to state directory', /mkdir \/var\/lib\/corosync$/],
    ['config-no-log-folder', 'unmet', "Can't open logfile", /mkdir \/var\/log\/cluster$/],
  ])('%s: %s, %s', async (name, status, reason, hint) => {
    const world = createWorld();
    const { exitCode = 0, stdout, stderr } = fixture(version, name);
    world.commands.answer(test, { exitCode, stdout, stderr });
    world.commands.answer(whichFolders, { stdout: 'StateDirectory=\nLogsDirectory=\n' });
    world.commands.answer(journalOfCorosync, {});
    if (name === 'config-no-nodelist') world.files.put(file, { text: 'totem {\n  version: 2\n}\n' });
    const seen = await lookAt(world);
    expect(seen.status).toBe(status);
    expect(seen.reason).toContain(reason);
    expect(seen.hint).toEqual(hint && expect.stringMatching(hint));
  });

  it.each(['config-no-state-folder', 'config-no-log-folder'])(
    '%s: systemd makes the folder at the first start',
    async name => {
      const world = createWorld();
      const { exitCode = 0, stdout, stderr } = fixture(version, name);
      world.commands.answer(test, { exitCode, stdout, stderr });
      const made = 'StateDirectory=corosync\nLogsDirectory=cluster\n';
      world.commands.answer(whichFolders, { stdout: made });
      const { status, reason } = await lookAt(world);
      expect([status, reason]).toEqual(['met', expect.stringContaining('systemd')]);
    },
  );
});

it('tests and reads the file that the options of corosync name', async () => {
  const world = createWorld();
  world.files.remove('/etc/default/corosync');
  world.files.put('/etc/sysconfig/corosync', { text: 'COROSYNC_OPTIONS="-r -c /srv/cluster.conf"\n' });
  world.files.put('/srv/cluster.conf', {
    text: 'nodelist {\n  node {\n    name: n1\n    ring0_addr: 10.77.0.11\n  }\n}\n',
  });
  world.files.put('/proc/sys/kernel/hostname', { text: 'n1\n' });
  world.commands.answer(['corosync', '-t', '-c', '/srv/cluster.conf'], {});
  const reason = '/srv/cluster.conf is valid, but no interface has the ring address of this node: 10.77.0.11';
  expect(await lookAt(world)).toMatchObject({ status: 'unmet', reason });
  world.links.set('eth1', { up: true, carrier: true, addresses: ['10.77.0.11'] });
  expect(await lookAt(world)).toEqual({ status: 'met', reason: '/srv/cluster.conf is valid' });
});

describe('corosync -t gets the start timeout of corosync.service', () => {
  const silent: ScriptedAnswer = { takes: Infinity };
  const unit = (changes: Partial<UnitDetails>, timeoutStartMs = 90_000) => ({
    ...changes,
    service: plainService({ timeoutStartMs }),
  });
  const worldWith = (answer: ScriptedAnswer, corosync: Partial<UnitDetails> = {}): World => {
    const world = createWorld();
    world.commands.answer(test, answer);
    world.systemd.setSilently('corosync.service', corosync);
    return world;
  };

  it.each([
    ['as written', asWritten],
    ['added by muster', byMuster],
  ])('a dead name server makes it take 40 s, %s', async (_, settings) => {
    const seen = await lookAt(worldWith({ takes: 40_000 }), settings);
    expect(seen).toEqual({ status: 'met', reason: `${file} is valid` });
  });

  it.each([
    ["corosync's own limit", unit({}, 25_000), 25_000],
    ['5 min without a limit', unit({}, Infinity), 300_000],
  ])('a test that hangs counts as passed after %s', async (_, corosync, limit) => {
    const world = worldWith(silent, corosync);
    const recorder = await record(createCondition(specOf('corosync-config', byMuster), polling, world), world);
    await world.clock.advance(limit - 1);
    expect(recorder.reported).toEqual([]);
    await world.clock.advance(1);
    expect(recorder.last.status).toBe('met');
    expect(recorder.last.hint).toContain('name server');
    expect(recorder.last.reason).toMatch(/corosync starts anyway: corosync -t did not answer/);
    recorder.abort.abort();
    await world.clock.advance(0);
    expect(leftovers(world)).toEqual(nothing);
  });

  it.each<[string, ScriptedAnswer]>([
    ['cannot be started', { exitCode: undefined, spawnError: 'EAGAIN' }],
    ['crashes', { exitCode: undefined, signal: 'SIGSEGV' }],
    ['ends as no corosync does', { exitCode: 1 }],
  ])('a test that %s is retried until that timeout', async (_, answer) => {
    const world = worldWith(answer);
    const recorder = await record(createCondition(specOf('corosync-config', byMuster), polling, world), world);
    await world.clock.advance(80_000);
    expect(recorder.last.status).not.toBe('met');
    await world.clock.advance(20_000);
    expect(recorder.last.status).toBe('met');
    world.commands.answer(test, { exitCode: 8, stderr: 'parse error in config: crypto_cipher requires crypto_hash' });
    await world.clock.advance(60_000);
    expect(recorder.last.status).toBe('unmet');
    recorder.abort.abort();
  });

  it.each<[string, ScriptedAnswer, Partial<UnitDetails>, typeof asWritten]>([
    ['where the file asks for it', silent, {}, asWritten],
    ['where corosync itself has failed in this boot', silent, unit({ inactiveExitAt: 5 }), byMuster],
    ['of an answer that is no', { exitCode: 8, stderr: 'parse error in config: No valid name' }, {}, byMuster],
  ])('a test without a result never counts as passed %s', async (_, answer, corosync, settings) => {
    const world = worldWith(answer, corosync);
    const recorder = await record(createCondition(specOf('corosync-config', settings), polling, world), world);
    await world.clock.advance(400_000);
    expect(new Set(recorder.reported.map(({ status }) => status))).toEqual(new Set(['unmet']));
    recorder.abort.abort();
  });

  it('waits for a missing ring address even if the test hangs', async () => {
    const world = worldWith(silent);
    world.files.put('/proc/sys/kernel/hostname', { text: 'n1\n' });
    world.files.put(file, { text: 'nodelist {\n  node {\n    name: n1\n    ring0_addr: 10.77.0.11\n  }\n}\n' });
    const reason = 'no interface has the ring address of this node: 10.77.0.11';
    expect(await lookAt(world, byMuster)).toMatchObject({ status: 'unmet', reason });
  });

  it('uses a short timeout if corosync already runs', async () => {
    const world = worldWith(silent, unit({ activeState: 'active', inactiveExitAt: 5, activeEnterAt: 6 }));
    const began = world.clock.now();
    expect((await lookAt(world, byMuster)).status).toBe('met');
    expect(world.clock.now() - began).toBe(10_000);
  });
});
