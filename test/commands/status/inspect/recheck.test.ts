/** `muster status` repeats the cause of a failed run only as long as it is true. */
import { describe, expect, test } from 'vitest';
import type { StatusDocument } from '../../../../src/commands/status/output/json-and-metrics.ts';
import { rejoinGuardFolder, rejoinGuardUnit } from '../../../../src/start/rejoin/crash-records.ts';
import { node, type CliNode, type NodeOptions } from '../../support/node.ts';

async function headlineOn(machine: CliNode): Promise<StatusDocument['headline']> {
  return (JSON.parse((await machine.run('status', '--format', 'json')).out) as StatusDocument).headline;
}

function setFree({ world }: CliNode, folder: string, free: number): void {
  world.host.files.setSpace(folder, { free, size: 2 ** 31, hasInodes: true });
}

const gone = (fact: string): Record<'why' | 'remedy', string> => ({
  why: `what stopped the last run is gone: ${fact}`,
  remedy: 'muster up',
});

describe('the cause of the last run stays until it is repaired', () => {
  test.each(['masked', 'not-found', 'bad-setting', 'error'] as const)('a unit that is %s', async loadState => {
    const file = 'version: 1\nservices: [corosync, pacemaker, app]\n';
    const machine = node({ file, units: [{ name: 'app.service', loadState }] });
    await machine.run('up');
    expect(await headlineOn(machine)).toMatchObject({ word: 'BROKEN', why: expect.stringContaining('app.service') });

    machine.world.systemd.write({ name: 'app.service' });
    machine.world.systemd.daemonReload();
    expect(await headlineOn(machine)).toMatchObject({
      word: 'NOT WORKING',
      ...gone('systemd can load app.service now'),
    });
  });

  test('a service that does not pass its own ready', async () => {
    const machine = node({
      file: 'version: 1\nservices: [corosync, pacemaker, { unit: pcsd, ready: { path: /x } }]\n',
    });
    await machine.run('up');
    expect(await headlineOn(machine)).toMatchObject({ word: 'FAILED', why: expect.stringContaining('/x') });

    machine.world.host.files.put('/x');
    expect(await headlineOn(machine)).toMatchObject({ word: 'WORKING' });
  });

  test('a full disk', async () => {
    const machine = node({ daemons: { corosync: { starts: [{ ends: { exitStatus: 8 } }] } } });
    machine.world.journal =
      '[MAIN  ] Could not store new ring id in /var/lib/corosync/ringid_1: No space left on device';
    for (const folder of ['/var/log', '/var/lib/pacemaker']) setFree(machine, folder, 2 ** 30);
    setFree(machine, '/var/lib/corosync', 0);
    await machine.run('up');
    expect(await headlineOn(machine)).toMatchObject({ word: 'FAILED', why: expect.stringContaining('[disk-full]') });

    setFree(machine, '/var/lib/corosync', 2 ** 30);
    expect(await headlineOn(machine)).toMatchObject(gone('there is free space now'));
  });

  test('a full /dev/shm', async () => {
    const machine = node({ daemons: { corosync: { starts: [{ ends: { exitStatus: 8 } }] } } });
    machine.world.journal =
      "[QB    ] couldn't allocate file /dev/shm/qb-corosync-blackbox-data: No space left on device";
    setFree(machine, '/dev/shm', 0);
    await machine.run('up');
    expect(await headlineOn(machine)).toMatchObject({ why: expect.stringContaining('[shared-memory-full]') });

    setFree(machine, '/dev/shm', 2 ** 30);
    expect(await headlineOn(machine)).toMatchObject(gone('there is free space now'));
  });

  test('a disabled cluster', async () => {
    const identity = () => ({ host: 'n1', bootId: 'this', trigger: 'boot', pid: 1, version: '1' }) as const;
    const machine = node({ system: { identity } });
    machine.world.host.files.put('/etc/systemd/system/muster.service.d/50-enabled.conf');
    await machine.run('up');
    expect(await headlineOn(machine)).toMatchObject({ word: 'HELD', why: expect.stringContaining('disabled') });

    await machine.world.systemd.enable(['corosync.service', 'pacemaker.service']);
    expect(await headlineOn(machine)).toMatchObject({ word: 'DOWN', ...gone('the cluster is enabled again') });
  });
});

test('nocluster on the kernel command line holds for the whole boot', async () => {
  const conditions = [{ type: 'ConditionKernelCommandLine', negated: true, parameter: 'nocluster' }];
  const machine = node({ cmdline: 'quiet nocluster', daemons: { corosync: { conditions } } });
  await machine.run('up');
  expect(await headlineOn(machine)).toMatchObject({ word: 'HELD', why: expect.stringContaining('nocluster') });
});

test('a service that did not start is not called ready because its own ready is met', async () => {
  const file = 'version: 1\nservices: [corosync, pacemaker, { unit: pcsd, ready: { path: /srv/ready } }]\n';
  const machine = node({ file, daemons: { pcsd: { starts: [{ ends: { exitStatus: 1 } }] } } });
  await machine.run('up');
  expect(await headlineOn(machine)).toMatchObject({ word: 'FAILED', why: expect.stringMatching(/^in the last run, /) });
});

test('a prerequisite that gives no answer now is not taken for met', async () => {
  const machine = node({ file: 'version: 1\nprerequisites: { san: { command: [/bin/probe], timeout: 5s } }\n' });
  machine.world.host.files.put('/bin/probe', { mode: 0o755 });
  machine.world.host.commands.answer(['/bin/probe'], { exitCode: 1 });
  await machine.run('up');
  machine.world.host.commands.answer(['/bin/probe'], { takes: Infinity });
  expect(await headlineOn(machine)).toMatchObject({
    word: 'LATE',
    why: expect.stringMatching(/^san gave no answer now, and was not met in the last run: /),
  });
});

describe('an old line in the journal is no cause', () => {
  const fenced = 'crit: We were allegedly just fenced by n2 for n2!';
  const dying: NodeOptions['daemons'] = { pcsd: { starts: [{ ends: { exitStatus: 1 } }] } };

  test('of a cluster that was stopped in order', async () => {
    const machine = node();
    await machine.run('up');
    await machine.run('down');
    machine.world.journal = fenced;
    expect(await headlineOn(machine)).toMatchObject({ word: 'DOWN', why: '', remedy: 'muster up' });
  });

  test('of a service that has failed after a run that had failed itself', async () => {
    const machine = node({ daemons: dying });
    await machine.run('up');
    machine.world.journal = fenced;
    machine.world.systemd.kill('pacemaker.service', { exitStatus: 100 });
    expect((await headlineOn(machine))?.why).not.toContain('fenced');
  });

  test('of a stranded node whose only failed service never worked', async () => {
    const machine = node({
      file: 'version: 1\nservices: [corosync, pacemaker, { unit: pcsd, required: false }]\n',
      daemons: dying,
    });
    await machine.run('up');
    machine.world.systemd.administrator.stop('pacemaker.service');
    await machine.world.host.clock.advance(1000);
    machine.world.journal = fenced;
    expect(await headlineOn(machine)).toMatchObject({ word: 'STRANDED', why: '' });
  });
});

test('a missed corosync-config is not tested at each call once corosync runs', async () => {
  const repaired = node({
    file: 'version: 1\nprerequisites: { conf: { corosync-config: valid, required: false, timeout: 5s } }',
  });
  const { commands } = repaired.world.host;
  commands.answer(['corosync', '-t'], { exitCode: 8, stderr: 'parser error' });
  await repaired.run('up');
  const before = commands.calls.length;
  await repaired.run('status', '--check');
  expect(repaired.world.isActive('corosync')).toBe(true);
  expect(commands.calls.slice(before)).not.toContain('corosync -t');
});

test.each([
  { marks: ['running'], word: 'DOWN' },
  { marks: ['running', 'running.earlier'], word: 'HELD' },
])('a guard that a failed start has left active, with the marks $marks, gives $word', async ({ marks, word }) => {
  const file = 'version: 1\nrejoin: { afterUncleanShutdown: hold }\n';
  const machine = node({ file, units: [{ name: rejoinGuardUnit }] });
  machine.stores.put(`${rejoinGuardFolder}/running`, 'run-1\n');
  await machine.run('up');

  for (const mark of marks) machine.stores.put(`${rejoinGuardFolder}/${mark}`, 'run-1\n');
  machine.world.systemd.administrator.start(rejoinGuardUnit);
  await machine.world.host.clock.advance(1000);
  expect(await headlineOn(machine)).toMatchObject({ word });
});

test.each([
  { check: 'unix: /run/db.sock', pid: 1, why: 'is gone: systemd listens on the socket of db now' },
  { check: 'unix: /run/db.sock', pid: 812, why: 'refuse' },
  { check: 'any: [{ tcp: "127.0.0.1:5432" }]', pid: 1, why: 'a new check would start the service' },
  { check: 'http: "http://localhost:5432/"', pid: 1, why: 'a new check would start the service' },
  { check: 'tcp: "10.9.0.7:5432"', pid: 1, why: 'refuse' },
])('status starts no service through its socket: $check, and process $pid listens', async ({ check, pid, why }) => {
  const machine = node({ file: `version: 1\nprerequisites: { db: { ${check}, timeout: 5s } }\n` });
  const ss = ['ss', '--no-header', '--listening', '--numeric', '--processes'];
  const users = `users:(("listener",pid=${pid},fd=3))`;
  const { commands, network } = machine.world.host;
  for (const target of ['/run/db.sock', '127.0.0.1:5432', '10.9.0.7:5432']) network.set(target, 'refused');
  network.setUrl('http://localhost:5432/', { reason: 'refused', reasonCode: 'refused' });
  machine.world.host.files.put('/run/db.sock', { type: 'socket' });
  commands.answer([...ss, '--unix'], { stdout: `u_str LISTEN 0 4096 /run/db.sock 1 * 0 ${users}\n` });
  commands.answer([...ss, '--tcp'], { stdout: `LISTEN 0 4096 *:5432 *:* ${users}\n` });
  await machine.run('up');
  expect((await headlineOn(machine))?.why).toContain(why);
});
