import { describe, expect, it } from 'vitest';
import { cibPath } from '../../../../src/cluster/pacemaker/cib.ts';
import { createCondition, prerequisiteKinds } from '../../../../src/prerequisites/spec.ts';
import { cib, primitive } from '../../../advice/support/cib.ts';
import type { ScriptedAnswer } from '../../../harnesses/simulation/commands.ts';
import {
  loginCommand,
  sanTarget,
  scanCommand,
  setIscsiSessions,
  type VirtualSession,
} from '../../../harnesses/simulation/iscsi.ts';
import { testContract } from '../../contract.ts';
import { specOf } from '../../support/explain.ts';
import { createWorld, polling, type World } from '../../support/world.ts';

const backup = 'iqn.2004-01.com.example:backup';
const signal = new AbortController().signal;

testContract({
  spec: specOf('iscsi', { iscsi: 'any' }),
  met: ({ files }) => setIscsiSessions(files, {}),
  unmet: ({ files }) => setIscsiSessions(files),
  unknown: ({ files }) => files.fail('/sys/class/iscsi_session', 'EIO'),
});

function setUp(iscsi: string, ...sessions: readonly VirtualSession[]) {
  const world: World = createWorld();
  setIscsiSessions(world.files, ...sessions);
  for (const unit of ['open-iscsi.service', 'iscsi.service']) world.systemd.setSilently(unit, {});
  const condition = createCondition(specOf('iscsi', { iscsi }), polling, world);
  const act = () => world.clock.run(Promise.all((condition.actions ?? []).map(action => action(signal))));
  return { world, act, look: () => world.clock.run(condition.check(signal)) };
}

it.each<[string, string, VirtualSession[], string]>([
  ['any target is enough', 'any', [{ target: backup }], `met: logged in to ${backup}`],
  ['one path is enough', sanTarget, [{ state: 'FAILED' }, {}], `met: logged in to ${sanTarget}`],
  ['letter case does not matter', sanTarget.toUpperCase(), [{}], `met: logged in to ${sanTarget}`],
  ['another target is not the named one', sanTarget, [{ target: backup }], `unmet: not logged in to ${sanTarget}`],
  ['a login on its way is none', 'any', [{ state: 'FREE' }], 'unmet: not logged in to any iSCSI target'],
  ['a controller is no disk', 'any', [{ hasDisk: false }], `unmet: logged in to ${sanTarget}, but it shows no disk`],
])('%s', async (_, iscsi, sessions, expected) => {
  const { world, look } = setUp(iscsi, ...sessions);
  const { status, reason } = await look();
  expect(`${status}: ${reason}`).toBe(expected);
  expect(world.commands.calls).toEqual([]);
});

describe('the login and scan while muster waits', () => {
  const scanOf = (id: number) => `iscsiadm --mode session --sid ${id} --rescan`;
  const namedLogin = `iscsiadm --mode node --targetname ${sanTarget} --login`;

  it.each<[string, string, VirtualSession[], string[]]>([
    ['logs in', 'any', [], [loginCommand.join(' ')]],
    ['scans all sessions with one call', 'any', [{}, {}], [loginCommand.join(' '), scanCommand.join(' ')]],
    ['scans no dead path', 'any', [{ state: 'FAILED' }, {}], [loginCommand.join(' '), scanOf(2)]],
    ['leaves other targets alone', sanTarget, [{ target: backup }, {}], [namedLogin, scanOf(2)]],
  ])('%s', async (_, iscsi, sessions, calls) => {
    const { world, act } = setUp(iscsi, ...sessions);
    for (const call of calls) world.commands.answer(call.split(' '), {});
    await act();
    expect(world.commands.calls).toEqual(calls);
  });

  it('uses only the automatic portals of a named target that has some', async () => {
    const { world, act } = setUp(sanTarget);
    await world.files.remove('/etc/iscsi/nodes');
    world.files.put(`/var/lib/iscsi/nodes/${sanTarget}/10.9.0.1,3260`, { text: 'node.startup = automatic\n' });
    world.commands.answer(loginCommand, {});
    await act();
    expect(world.commands.calls).toEqual([loginCommand.join(' ')]);
  });

  it.each(['any', sanTarget])('logs in to %s if its record says onboot, and tells why that failed', async iscsi => {
    const { world, act, look } = setUp(iscsi);
    await world.files.remove('/etc/iscsi/nodes');
    world.files.put(`/var/lib/iscsi/nodes/${sanTarget}/10.9.0.1,3260`, { text: 'node.startup = onboot\n' });
    world.commands.answer(loginCommand, { exitCode: 21 });
    world.commands.answer(['iscsiadm', '--mode', 'node', '--loginall=onboot'], reported('8 - connection timed out'));
    await act();
    expect((await look()).reason).toMatch(/: connection timed out$/);
  });

  it('leaves the target of a resource to the cluster, and does not wait for it', async () => {
    const { world, act, look } = setUp(sanTarget);
    await world.files.remove('/etc/iscsi/nodes');
    world.files.put(cibPath, { text: cib(primitive('login', 'ocf:heartbeat:iscsi', { target: sanTarget })) });
    await act();
    expect(world.commands.calls).toEqual([]);
    expect(await look()).toMatchObject({ status: 'met', reason: expect.stringContaining('cluster resource login') });
  });

  it('scans no session whose LUNs another program chooses', async () => {
    const { world, act } = setUp('any', { target: backup }, {});
    await world.files.remove('/etc/iscsi/nodes');
    world.files.put(`/var/lib/iscsi/nodes/${backup}/10.9.0.1,3260`, { text: 'node.session.scan = manual\n' });
    const automatic = 'node.session.scan = manual\nnode.startup = automatic\n';
    world.files.put(`/var/lib/iscsi/nodes/${sanTarget}/10.9.0.1,3260`, { text: automatic });
    for (const call of [loginCommand, scanOf(2).split(' ')]) world.commands.answer(call, {});
    await act();
    expect(world.commands.calls.toSorted()).toEqual([loginCommand.join(' '), scanOf(2)]);
  });

  it('neither waits for a slow iscsiadm nor kills it, and piles up no scans', async () => {
    const { world, act } = setUp('any', {});
    for (const command of [loginCommand, scanCommand]) world.commands.answer(command, { takes: 120_000 });
    await act();
    await act();
    expect([world.clock.now(), world.commands.running]).toEqual([10_000, 3]);
  });

  it('leaves the first login to a login unit whose job still waits', async () => {
    const { world, act } = setUp('any');
    world.systemd.setSilently('open-iscsi.service', { job: { id: 7, type: 'start' } });
    await act();
    expect(world.commands.calls).toEqual([]);
  });

  const reported = (error: string): ScriptedAnswer => ({
    exitCode: 1,
    stderr: `iscsiadm: initiator reported error (${error})\n`,
  });
  it.each<[ScriptedAnswer, string]>([
    [
      reported('24 - iSCSI login failed due to authorization failure'),
      ': iSCSI login failed due to authorization failure',
    ],
    [reported('15 - session exists'), ''],
    [{ exitCode: 21, stderr: 'iscsiadm: No records found\n' }, ': iscsiadm has no record to log in with'],
    [{ exitCode: undefined, spawnError: 'ENOENT' }, ': iscsiadm cannot be run (ENOENT)'],
  ])('tells why the login failed: %j', async (answer, words) => {
    const { world, act, look } = setUp('any');
    world.commands.answer(loginCommand, answer);
    await act();
    expect((await look()).reason).toBe(`not logged in to any iSCSI target${words}`);
  });
  it.each([
    ['ENOENT', 'unmet'],
    ['Failed to start transient service unit: No space left on device', 'unknown'],
  ])('after a login that did not run (%s), the entry is %s', async (spawnError, status) => {
    const { world, act, look } = setUp('any');
    world.commands.answer(loginCommand, { exitCode: undefined, spawnError });
    await act();
    expect((await look()).status).toBe(status);
  });
});

it.each(['all', '10.9.0.1:3260', '--logout', 'iqn.a b', ''])('refuses the target %j', iscsi => {
  expect(prerequisiteKinds.iscsi.schema.safeParse({ iscsi }).success).toBe(false);
});
