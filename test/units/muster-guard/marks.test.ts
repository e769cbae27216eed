/** units/muster-guard itself, as a shell runs it: killed at each command, and with the power gone at each. */
import { spawnSync } from 'node:child_process';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import {
  createVolatileFolder,
  type FolderContent,
  type VolatileFolder,
} from '../../start/rejoin/crash-records/support/volatile-folder.ts';
import { temporaryFolder } from '../../system/host/support/temporary-folder.ts';
import { inOrder, machine, program, type Machine } from '../support/guard-machine.ts';

/** Does to the model what the program did to the disk; `cut` is called after each step. */
function replay(node: Machine, model: VolatileFolder, cut: () => void): void {
  const name = (path: string) => path.replace(`${node.folder}/`, '');
  const follow = (content: FolderContent) => {
    for (const [file, text] of Object.entries(content)) if (model.content()[file] !== text) model.write(file, text);
    cut();
  };
  for (const { argv, before } of node.calls()) {
    follow(before);
    const [command, ...args] = argv;
    const paths = args.filter(arg => arg.startsWith('/'));
    if (command === 'mv') model.rename(name(paths[0] ?? ''), name(paths[1] ?? ''));
    if (command === 'rm') for (const path of paths) if (name(path) in model.content()) model.remove(name(path));
    if (command === 'sync') {
      for (const path of paths) {
        if (path === node.folder) model.syncFolder();
        else if (name(path) !== 'crashes') model.syncFile(name(path));
      }
    }
    cut();
  }
  expect(model.content()).toEqual(node.content());
}

const stopped = { clean: 'run-1\n' };
const unclean = { running: 'run-1\n' };

it('notes the boot that finds a crash, until an orderly stop', () => {
  const node = machine(unclean);
  const crashes = join(node.folder, 'crashes');
  node.run('running');
  expect(readFileSync(crashes, 'utf8')).toBe(readFileSync('/proc/sys/kernel/random/boot_id', 'utf8'));
  node.run('clean');
  node.run('running');
  expect(existsSync(crashes)).toBe(false);
});

it('does not fail once the mark exists, because systemd would then skip its stop', () => {
  const node = machine(stopped);
  expect([node.run('running', { fails: 'rm' }), node.content()]).toEqual([0, { ...stopped, running: 'run-2\n' }]);
});

it('does not wait for a sync that no signal ends', () => {
  const node = machine(stopped);
  const [began, released] = [join(node.ownStop, '../began'), join(node.ownStop, '../released')];
  spawnSync('mkfifo', [began, released]);
  // Opened for both reading and writing, the pipe blocks `sync` until this test closes it.
  const holder = openSync(released, 'r+');
  onTestFinished(() => closeSync(holder));
  node.replace('sync', `trap '' TERM; exec <'${released}' >/dev/null 2>&1; echo >'${began}'; exec cat`);
  node.replace('timeout', `shift; [ "$5" = sync ] || exec "$@"; "$@" & read -r _ <'${began}'; kill $!; wait $!`);
  expect([node.run('running'), node.content()]).toEqual([0, { running: 'run-2\n' }]);
  expect(node.said).toContain('the rejoin guard cannot write');
});

it.each([
  ['an orderly stop', inOrder, false],
  ['a crash of corosync', 'ActiveState=failed\nResult=signal\nExecMainStatus=9\n', true],
])("whether muster's count of crashes outlasts %s", (_, state, isKept) => {
  const node = machine({ ...unclean, 'record.json': '{}' });
  node.states('corosync.service', state);
  node.run('clean');
  expect('record.json' in node.content()).toBe(isKept);
});

const oldTimes = 'InactiveEnterTimestampMonotonic=900\n';

describe('before corosync', () => {
  it.each([
    ['for the first time', {}],
    ['after an orderly stop', stopped],
    ['after a crash', unclean],
    ['after a crash between its own two writes', { ...unclean, ...stopped }],
    ['with a rest of itself', { 'running.new': 'run-0', ...stopped }],
  ])('%s leaves the mark that the stack runs, on the disk', (_, before) => {
    const node = machine(before);
    expect(node.run('running')).toBe(0);
    expect(node.content()).toEqual({
      running: 'run-2\n',
      ...('running' in before && { 'running.earlier': 'run-1\n' }),
    });
    const model = createVolatileFolder(before);
    replay(node, model, () => {
      // A crash that was not yet dealt with is never forgotten on the way, nor an orderly stop.
      for (const content of model.powerCuts()) {
        if ('running' in before) expect(content).toHaveProperty('running');
        else if ('clean' in before)
          expect(Object.keys(content)).toEqual(expect.arrayContaining([expect.stringMatching(/^(running|clean)$/)]));
      }
    });
    for (const content of model.powerCuts()) expect(content).toMatchObject({ running: 'run-2\n' });
  });

  it('leaves an empty mark on a full disk', () => {
    const node = machine(stopped);
    expect(node.run('running', { fails: 'mv' })).toBe(1);
    expect(node.said).toContain('<3>');
    const full = machine(stopped);
    // A folder in the way of its draft: any failure to write that.
    mkdirSync(join(full.folder, 'running.new'));
    expect(full.run('running')).toBe(0);
    expect(full.said).toContain('<4>');
    expect(readFileSync(join(full.folder, 'running'), 'utf8')).toBe('');
  });

  it.each(['sync', 'timeout'])('warns if %s fails, but succeeds so that systemd records the stop', fails => {
    const node = machine(unclean);
    expect(node.run('running', { fails })).toBe(0);
    expect(node.content()).toEqual({ running: 'run-2\n', 'running.earlier': 'run-1\n' });
    expect(node.said).toMatch(/<3>.*to the disk/);
  });

  it('makes its folder, and has it on the disk', () => {
    const node = machine();
    spawnSync('rm', ['-r', join(node.folder, '../..')]);
    expect(node.run('running')).toBe(0);
    const synced = node.calls().flatMap(({ argv }) => (argv[0] === 'sync' ? argv.slice(2) : []));
    expect(synced).toEqual(expect.arrayContaining([join(node.folder, '..'), join(node.folder, '../..')]));
  });
});

describe('after the daemons', () => {
  it('marks a stop in order as clean, on the disk', () => {
    const node = machine(unclean);
    expect(node.run('clean')).toBe(0);
    expect(node.content()).toEqual(stopped);
    const model = createVolatileFolder(unclean);
    replay(node, model, () => {
      for (const content of model.powerCuts()) expect(Object.keys(content)).toHaveLength(1);
    });
    expect(model.powerCuts()).toEqual([stopped]);
  });

  it.each([
    ['corosync was killed', 'corosync', 'ActiveState=failed\nResult=signal\nExecMainStatus=9\n'],
    ['pacemaker runs without corosync', 'pacemaker', `${inOrder.replace('inactive', 'active')}${oldTimes}`],
    ['ExecStartPre= of corosync failed', 'corosync', 'ActiveState=failed\nResult=exit-code\nExecMainStatus=0\n'],
    ['pacemaker ended with 100', 'pacemaker', 'ActiveState=inactive\nResult=success\nExecMainStatus=100\n'],
    ['pacemaker still stops', 'pacemaker', 'ActiveState=deactivating\nResult=success\nExecMainStatus=0\n'],
    ['pacemaker ran into its time limit', 'pacemaker', 'ActiveState=failed\nResult=timeout\nExecMainStatus=0\n'],
    ['pacemaker has outlived its wrapper', 'pacemaker', `${inOrder.replace('=0', '=15')}ControlGroup=/pacemaker\n`],
    ['systemd says nothing of it', 'pacemaker', ''],
  ])('leaves the mark when %s', (_, unit, text) => {
    const node = machine(unclean);
    node.states('muster-guard.service', 'InactiveExitTimestampMonotonic=2000\n');
    node.states(`${unit}.service`, text);
    expect(node.run('clean')).toBe(0);
    expect(node.content()).toEqual(unclean);
    expect(node.said).toContain(`<4>${unit}.service did not stop in order`);
  });

  it.each([
    ['a crash', 'muster', unclean, unclean],
    ['an orderly stop', 'muster', stopped, { clean: 'run-2\n' }],
    ['a crash', 'an administrator', unclean, { clean: 'run-2\n' }],
  ])('a start after %s that %s stops again', (_, who, before, after) => {
    const node = machine(before);
    node.run('running');
    if (who === 'muster') writeFileSync(node.ownStop, '');
    expect(node.run('clean')).toBe(0);
    expect([node.content(), existsSync(node.ownStop)]).toEqual([after, false]);
  });

  it.each([
    ['has never run', 0, unclean],
    ['last ran before the guard started', 900, unclean],
    ['has run since the guard started', 11_000, { clean: 'run-2\n' }],
  ])('keeps an earlier crash only if corosync has not run: it %s', (_, downSince, after) => {
    const node = machine(unclean);
    node.run('running');
    node.states('muster-guard.service', 'InactiveExitTimestampMonotonic=2000\n');
    node.states('corosync.service', `${inOrder}ActiveExitTimestampMonotonic=${downSince}\n`);
    expect([node.run('clean'), node.content()]).toEqual([0, after]);
  });

  it.each([
    ['corosync', 0, stopped, { clean: 'run-2\n' }],
    ['corosync', 0, unclean, unclean],
    ['pacemaker', 11_000, unclean, { clean: 'run-2\n' }],
  ])('takes a stop during ExecStartPre= of %s for no crash', (unit, downSince, before, after) => {
    const node = machine(before);
    node.run('running');
    const time = `ActiveExitTimestampMonotonic=${downSince}\n`;
    node.states('muster-guard.service', 'InactiveExitTimestampMonotonic=2000\n');
    node.states('corosync.service', `${inOrder}${time}`);
    node.states(`${unit}.service`, `ActiveState=failed\nResult=signal\nExecMainStatus=0\n${time}`);
    expect([node.run('clean'), node.content()]).toEqual([0, after]);
  });

  it.each([
    [stopped, { clean: 'run-2\n' }],
    [unclean, unclean],
  ])('takes the failure of pacemaker beside a skipped corosync for no crash: %j', (before, after) => {
    const node = machine(before);
    node.run('running');
    node.states('muster-guard.service', 'InactiveExitTimestampMonotonic=2000\n');
    node.states('corosync.service', `${inOrder}ActiveExitTimestampMonotonic=0\n`);
    node.states('pacemaker.service', 'ActiveState=activating\nResult=exit-code\nExecMainStatus=69\n');
    expect([node.run('clean'), node.content()]).toEqual([0, after]);
  });

  it.each([
    ['a wrapper has died of the signal', 'corosync', inOrder.replace('=0', '=15')],
    ['a wrapper has exited with 143', 'corosync', inOrder.replace('=0', '=143')],
    ['ExecCondition= has skipped a daemon', 'pacemaker', inOrder.replace('success', 'exec-condition')],
    [
      'corosync has left by itself',
      'corosync',
      'ActiveState=failed\nResult=exit-code\nExecMainStatus=0\nExecMainCode=1\n',
    ],
    ['pacemaker has failed before the guard started', 'pacemaker', `${inOrder.replace('=0', '=100')}${oldTimes}`],
    ['somebody stops only the guard', 'corosync', inOrder.replace('inactive', 'active')],
  ])('sees no crash if %s', (_, unit, text) => {
    const node = machine(unclean);
    node.states('muster-guard.service', 'InactiveExitTimestampMonotonic=2000\n');
    node.states(`${unit}.service`, text);
    expect([node.run('clean'), node.content()]).toEqual([0, stopped]);
  });

  it.each([
    { what: 'a failed trial is no crash', isTrial: true, activeAt: 0, before: stopped, after: { clean: 'run-2\n' } },
    { what: 'a failed trial keeps an earlier crash', isTrial: true, activeAt: 0, before: unclean, after: unclean },
    {
      what: 'a death after a trial is a crash',
      isTrial: true,
      activeAt: 9,
      before: stopped,
      after: { running: 'run-2\n' },
    },
    {
      what: 'any other failed start is a crash',
      isTrial: false,
      activeAt: 0,
      before: stopped,
      after: { running: 'run-2\n' },
    },
  ])('$what', ({ isTrial, activeAt, before, after }) => {
    const node = machine(before);
    if (isTrial) writeFileSync(join(node.ownStop, '../trial'), '0\n');
    node.run('running');
    node.states('corosync.service', `ActiveState=failed\nActiveEnterTimestampMonotonic=${activeAt}\n`);
    expect([node.run('clean'), node.content()]).toEqual([0, after]);
  });

  it('syncs only what it names, also with the sync of Rust coreutils', () => {
    const node = machine(stopped);
    for (const verb of ['running', 'clean']) node.run(verb);
    const syncs = node.calls().filter(({ argv }) => argv[0] === 'sync');
    expect(new Set(syncs.map(({ argv }) => argv[1]))).toEqual(new Set(['-d']));
  });

  it.each([
    ['answers nothing', 'systemctl'],
    ['is too slow', 'timeout'],
  ])('marks the stop as clean when systemd %s, and says so', (_, fails) => {
    const node = machine(unclean);
    expect(node.run('clean', { fails })).toBe(0);
    expect(node.content()).toEqual(stopped);
    expect(node.said).toContain('<4>systemd does not tell how corosync.service ended');
  });

  it('leaves the mark when systemd tells only of the service that failed', () => {
    const node = machine(unclean);
    rmSync(join(node.folder, '../../../corosync.service'));
    node.states('pacemaker.service', 'ActiveState=active\nResult=success\nExecMainStatus=0\n');
    expect(node.run('clean')).toBe(0);
    expect(node.content()).toEqual(unclean);
  });
});

describe('killed at each of its commands', () => {
  it.each([
    ['running', stopped],
    ['running', unclean],
    ['clean', unclean],
  ])('%s leaves a mark, and the next run of it ends the work', (verb, before) => {
    const steps = machine(before);
    steps.run(verb);
    for (let killAt = 1; killAt <= steps.calls().length; killAt += 1) {
      const node = machine(before);
      node.run(verb, { killAt });
      const names = Object.keys(node.content());
      expect(names.some(name => name === 'running' || name === 'clean')).toBe(true);
      if (verb === 'running' && 'running' in before) expect(names).toContain('running');
      expect(node.run('running')).toBe(0);
      expect({ ...node.content(), 'running.earlier': undefined }).toEqual({ running: 'run-2\n' });
    }
  });
});

it('refuses an unknown verb', () => {
  const node = machine(unclean);
  expect(node.run('stop')).toBe(1);
  expect(node.content()).toEqual(unclean);
});

it('lets no other user write its record, whatever the umask', () => {
  const root = temporaryFolder();
  const folder = join(root, 'guard');
  const env = { PATH: '/usr/bin:/bin', MUSTER_GUARD_FOLDER: folder, MUSTER_GUARD_OWN_STOP: join(root, 'own-stop') };
  spawnSync('/bin/sh', ['-c', 'umask 0; exec /bin/sh "$0" running', program], { env });
  expect([folder, join(folder, 'running')].map(path => statSync(path).mode & 0o777)).toEqual([0o755, 0o644]);
});
