/** What `muster status` learns from systemd, the daemons and the kernel. */
import { describe, expect, test, vi } from 'vitest';
import type { StatusDocument } from '../../../../src/commands/status/output/json-and-metrics.ts';
import { generatedDropInPath } from '../../../../src/system/muster-units.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { node, oneFile, type CliNode } from '../../support/node.ts';
import { stoppedResource } from '../support/view.ts';

async function statusOf(machine: CliNode, ...more: string[]): Promise<StatusDocument> {
  return JSON.parse((await machine.run('status', '--format', 'json', ...more)).out) as StatusDocument;
}

describe('a lockspace that dlm has left in the kernel', () => {
  async function abandoned(): Promise<CliNode> {
    const machine = node();
    await machine.run('up');
    machine.world.systemd.kill('pacemaker.service', { exitStatus: 1 });
    machine.world.host.files.put('/sys/kernel/dlm/shared', { type: 'directory' });
    machine.world.host.files.put('/proc/1/comm', { text: 'systemd\n' });
    return machine;
  }

  test('asks for a reboot, and never for the start that would reset the node', async () => {
    const { headline, attention, health } = await statusOf(await abandoned());
    expect([headline, attention, health]).toMatchObject([
      {
        word: 'NOT WORKING',
        message: 'this node needs a reboot',
        why: expect.stringMatching(/\(shared\).*\[lockspace-abandoned\]$/),
        remedy: expect.stringMatching(/^reboot this node .*: systemctl reboot --force --force$/),
      },
      null,
      'CRITICAL',
    ]);
  });

  test("is ignored for a user's own manager", async () => {
    expect((await statusOf(await abandoned(), '--user')).obstacles).toEqual([]);
  });
});

describe('muster-fallback.service', () => {
  const fallback = { name: 'muster-fallback.service', initially: 'failed' } as const;

  test('that has failed is a warning with the reason that it noted', async () => {
    const machine = node({ units: [fallback] });
    await machine.run('up');
    expect(await statusOf(machine)).toMatchObject({
      health: 'WARNING',
      obstacles: [{ code: 'fell-back', message: 'muster-fallback.service has failed' }],
    });
    machine.stores.put('/run/muster/fallback', 'muster was killed\n');
    expect((await statusOf(machine)).obstacles).toMatchObject([{ code: 'fell-back', message: 'muster was killed' }]);
  });
});

describe('in a boot without a run', () => {
  const slow = { name: 'slow.service', initially: 'starting', starts: [{ takes: 60_000 }] } as const;

  test.each<[string, Partial<VirtualUnit>]>([
    ['is not installed', { loadState: 'not-found' }],
    ['is not enabled', { unitFileState: 'disabled' }],
    ['was not started', { unitFileState: 'enabled-runtime' }],
    ['is starting', { initially: 'starting', starts: [{ takes: 60_000 }] }],
    ['is starting', { initially: 'starting', after: [slow.name] }],
  ])('muster.service %s with %j', async (words, unit) => {
    const machine = node({ units: [{ name: 'muster.service', unitFileState: 'enabled', ...unit }, slow] });
    await machine.world.host.clock.advance(100);
    expect((await statusOf(machine)).headline?.message).toBe(`muster.service ${words}`);
  });

  test('a disabled cluster is told how to enable it', async () => {
    const machine = node({ units: [{ name: 'muster.service', unitFileState: 'enabled' }] });
    machine.world.host.files.put('/etc/systemd/system/muster.service.d/50-enabled.conf');
    expect((await statusOf(machine)).headline).toMatchObject({
      why: 'the cluster is disabled on this node',
      remedy: 'to start at each boot: systemctl enable pacemaker corosync; now: muster up',
    });
  });

  test('each daemon has the state of its unit file, and nothing is known of the cluster', async () => {
    const machine = node({ daemons: { corosync: { unitFileState: 'enabled' }, pcsd: { loadState: 'not-found' } } });
    const { daemons, cluster } = await statusOf(machine);
    expect([daemons.map(({ enabled }) => enabled), cluster]).toEqual([['enabled', 'disabled', 'not-found'], null]);
  });
});

describe('a daemon', () => {
  test('that has failed is shown with its last log line', async () => {
    const machine = node();
    await machine.run('up');
    machine.world.journal = [
      'Address already in use',
      'pcsd.service: Main process exited, code=exited, status=1/FAILURE',
      "pcsd.service: Failed with result 'exit-code'.",
    ].join('\n');
    machine.world.systemd.kill('pcsd.service', { exitStatus: 1 });
    expect((await machine.run('status')).out).toMatch(/\n {2}pcsd: failed\/disabled +Address already in use\n/);
  });

  test('with a ready of its own is not asked, but the others are', async () => {
    const file = 'version: 1\nservices: [corosync, pacemaker, { unit: pcsd, ready: { path: /srv/ready } }]\n';
    const machine = node({ file, cluster: { pcsd: { reason: 'connection refused' } } });
    await machine.run('up');
    const { daemons, health } = await statusOf(machine);
    expect([daemons.map(({ ready }) => ready), health]).toEqual([[true, true, undefined], 'OK']);
  });

  test.each([
    [true, 'NOT WORKING'],
    [false, 'READY'],
  ])('that has lost quorum, where requireQuorum is %s, makes the node %s', async (isRequired, word) => {
    const machine = node({ file: `${oneFile}stack: { requireQuorum: ${isRequired} }\n` });
    await machine.run('up');
    machine.world.cluster.quorate = false;
    const { headline, obstacles } = await statusOf(machine);
    expect(headline?.word).toBe(word);
    // A corosync that is not ready has still answered, so muster can ask it what is missing.
    expect(obstacles).toMatchObject([{ blocks: true }]);
  });
});

describe('the full disk of pacemaker', () => {
  const ownCheck = 'version: 1\nservices: [corosync, { unit: pacemaker, ready: { path: /srv/ready } }]\n';

  test.each([
    ['is an obstacle while it runs, even if muster does not ask it', 'up', ['disk-full']],
    ['is no obstacle while it is stopped', 'down', []],
  ])('%s', async (_, verb, codes) => {
    const machine = node({ file: ownCheck });
    await machine.run(verb);
    machine.world.host.files.setSpace('/var/lib/pacemaker', { free: 0, size: 2 ** 31, hasInodes: true });
    expect((await statusOf(machine)).obstacles.map(({ code }) => code)).toEqual(codes);
  });
});

test.each([
  ['enabled', 'failed', ['conflict']],
  ['disabled', 'failed', []],
  ['enabled', 'active', []],
] as const)('beside pacemaker, a pacemaker_remote that is %s and %s', async (unitFileState, initially, codes) => {
  const former = node({ units: [{ name: 'pacemaker_remote.service', unitFileState, initially }] });
  await former.run('up');
  expect((await statusOf(former)).obstacles.map(({ code }) => code)).toEqual(codes);
});

describe('a check of the running node that does not finish', () => {
  const hang = (): Promise<never> => new Promise(() => undefined);

  async function withHangingNeeds(): Promise<CliNode> {
    const busy = node({ own: path => (path === '/run/muster/needs' ? { read: hang } : {}) });
    await busy.run('up');
    return busy;
  }

  test('leaves the warning of a missing dependency', async () => {
    const busy = await withHangingNeeds();
    const missing = { ...stoppedResource, code: 'dependency-missing' };
    busy.stores.put('/run/muster/alarms-needs.json', JSON.stringify({ 'what the resources need': [missing] }));
    expect((await statusOf(busy)).obstacles).toMatchObject([{ code: 'dependency-missing' }]);
  });

  test('is no alarm, and every output names it', async () => {
    const busy = await withHangingNeeds();
    expect((await busy.run('status', '--check')).out).toMatch(/^MUSTER OK .*; not checked: what the resources need\n/);
    expect((await busy.run('status')).out).toContain('not checked: what the resources need (no answer within 8s)');
    expect((await statusOf(busy)).unchecked).toHaveLength(1);
  });

  test('is named if systemd does not tell the restarts of a service', async () => {
    const file = 'version: 1\nservices: [corosync, pacemaker, agent]\n';
    const machine = node({ file, units: [{ name: 'agent.service' }] });
    await machine.run('up');
    vi.spyOn(machine.world.systemd, 'restarts').mockRejectedValue(new Error('no answer'));
    expect((await statusOf(machine)).unchecked).toMatchObject([{ subject: 'services that keep crashing' }]);
  });

  test('is named if it cannot read the order of a later service', async () => {
    const file = 'version: 1\nservices: [corosync, pacemaker, agent]\n';
    const machine = node({ file, units: [{ name: 'agent.service' }] });
    await machine.run('up');
    const { files } = machine.world.host;
    const read = files.read.bind(files);
    vi.spyOn(files, 'read').mockImplementation((path, ...rest) =>
      path === generatedDropInPath('agent.service') ? Promise.reject(new Error('EIO')) : read(path, ...rest),
    );
    expect((await statusOf(machine)).unchecked).toEqual([{ subject: 'ordering cycles at shutdown', reason: 'EIO' }]);
  });

  test('leaves its obstacle until it has finished', async () => {
    const busy = node();
    await busy.run('up');
    const space = vi
      .spyOn(busy.world.host.files, 'space')
      .mockResolvedValue({ free: 0, size: 2 ** 30, hasInodes: true });
    await statusOf(busy);
    space.mockImplementation(hang);
    expect((await statusOf(busy)).obstacles).toMatchObject([{ code: 'disk-full' }]);
    space.mockRestore();
    expect((await statusOf(busy)).obstacles).toEqual([]);
  });
});

test('without a valid file, a remote node shows pacemaker_remote in place of the other daemons', async () => {
  const remote: VirtualUnit = { name: 'pacemaker_remote.service', type: 'simple', initially: 'active' };
  const { daemons } = await statusOf(node({ file: 'version: 1\nprerequisite: {', units: [remote] }));
  expect(daemons.map(({ unit }) => unit).filter(unit => unit !== 'pcsd.service')).toEqual([remote.name]);
});
