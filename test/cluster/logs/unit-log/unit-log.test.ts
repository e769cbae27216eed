import { expect, test } from 'vitest';
import {
  buildJournalCommandForUntaggedLines,
  getUnitInvocation,
  readFinalUnitLog,
  type LogPorts,
} from '../../../../src/cluster/logs/unit-log.ts';
import type { Clock, CommandResult } from '../../../../src/system/ports.ts';
import { createVirtualClock } from '../../../harnesses/simulation/clock.ts';
import { createVirtualHost } from '../../../harnesses/simulation/host.ts';
import { plainService, plainUnit } from '../../../support/unit-details.ts';

/** Local time, as in the file. */
const since = new Date('2026-11-22T11:40:46');
const running = new AbortController().signal;

function ownFile(stdout: string): Record<string, Partial<CommandResult>> {
  return { stat: { exitCode: 0, stdout: `${stdout.length}\n` }, dd: { exitCode: 0, stdout } };
}

function answering(
  answers: Readonly<Record<string, Partial<CommandResult>>>,
  conf?: string,
): LogPorts & { calls: string[]; clock: Clock } {
  const calls: string[] = [];
  return {
    calls,
    clock: createVirtualClock(),
    files: { read: () => Promise.resolve(conf) },
    commands: {
      run: ([program = '', ...args]) => {
        calls.push([program, ...args].join(' '));
        const none = { exitCode: 1, signal: undefined, timedOut: false, spawnError: undefined, stdout: '', stderr: '' };
        return Promise.resolve({ ...none, ...answers[program] });
      },
      follow: () => Promise.reject(new Error('nothing to follow')),
    },
  };
}

test('takes the lines of one invocation, not those of the attempt before', async () => {
  const commands = answering({ journalctl: { exitCode: 0, stdout: 'one\n\ntwo\n' } });
  expect(await readFinalUnitLog(commands, { unit: 'corosync.service', id: 'abc', since }, running)).toEqual([
    'one',
    'two',
  ]);
  expect(commands.calls.at(-1)).toBe(
    'journalctl --quiet --no-pager --output=cat --lines=10 _SYSTEMD_INVOCATION_ID=abc _UID=0 + INVOCATION_ID=abc _UID=0',
  );
});

test('reads the log again a few times while the exit reason is missing', async () => {
  const commands = answering({ journalctl: { exitCode: 0, stdout: 'one\n' } });
  await readFinalUnitLog(commands, { unit: 'corosync.service', id: 'abc' }, running);
  expect(commands.calls).toHaveLength(10);
  const stdout = '  [MAIN  ] No.\nCorosync Cluster Engine exiting with status 8\n';
  const says = answering({ journalctl: { exitCode: 0, stdout } });
  await readFinalUnitLog(says, { unit: 'corosync.service', id: 'abc' }, running);
  expect(says.calls).toHaveLength(1);
});

test('reads again where the journal has nothing at all yet of a daemon that has just died', async () => {
  const commands = answering({ journalctl: { exitCode: 0, stdout: '' } });
  await readFinalUnitLog(commands, { unit: 'corosync.service', id: 'abc' }, running);
  expect(commands.calls).toHaveLength(10);
});

test.each([
  ['waits for a journal that is half a second late', '', 546],
  ['does not wait for a journal that has the end', "corosync.service: Failed with result 'exit-code'.", 70],
])('%s, however quick a read is', async (_, before, took) => {
  const clock = createVirtualClock();
  const words = '  [MAIN  ] No.\nCorosync Cluster Engine exiting with status 8\n';
  const host = createVirtualHost({
    clock,
    otherCommands: () => ({ takes: 7, stdout: clock.now() < 500 ? before : words }),
  });
  await clock.run(readFinalUnitLog(host, { unit: 'corosync.service', id: 'abc' }, running));
  expect(clock.now()).toBe(took);
});

test.each([
  ['failed', 546],
  ['inactive', 7],
] as const)('of any other unit that is %s, a late journal costs %i ms', async (activeState, took) => {
  const clock = createVirtualClock();
  const end = "dlm.service: Failed with result 'exit-code'.";
  const host = createVirtualHost({ clock, otherCommands: () => ({ takes: 7, stdout: clock.now() < 500 ? '' : end }) });
  await clock.run(
    readFinalUnitLog(
      host,
      getUnitInvocation({ ...plainUnit('dlm.service'), activeState, service: plainService() }, 'b'),
      running,
    ),
  );
  expect(clock.now()).toBe(took);
});

const withUsers = { read: () => Promise.resolve('hacluster:x:189:189::/:/bin/false\n') };

test.each([
  ['its last start', {}, 90],
  ['the run began, if systemd has forgotten the unit', { inactiveExitAt: 0 }, 60],
  ['the run began, if the start was earlier', { inactiveExitAt: 1 }, 60],
  ['the run began, if systemd is about to restart it', { subState: 'auto-restart' }, 60],
  ['the run began, if systemd has restarted it', { service: plainService({ restarts: 5 }) }, 60],
])('looks for stray lines of a unit since %s', async (_, changed, second) => {
  const clock = { ...createVirtualClock(), now: () => 50_000, wallTime: () => new Date(100_000) };
  const sbd = { ...plainUnit('sbd.service'), inactiveExitAt: 40_000, service: plainService(), ...changed };
  expect((await buildJournalCommandForUntaggedLines(sbd, 60, { clock, files: withUsers })).slice(-6).join(' ')).toBe(
    `--since=@${second} _SYSTEMD_UNIT=sbd.service _UID=0 + SYSLOG_IDENTIFIER=sbd _UID=0`,
  );
});

test('does not take the lines of `corosync -t` for those of a corosync that never ran', async () => {
  const unit = { ...plainUnit('corosync.service'), service: plainService() };
  const argv = await buildJournalCommandForUntaggedLines(unit, 60, { clock: createVirtualClock(), files: withUsers });
  expect(argv.slice(-2)).toEqual(['_SYSTEMD_UNIT=corosync.service', '_UID=0']);
});

test('reads no second time where the journal cannot be read', async () => {
  const commands = answering({});
  await readFinalUnitLog(commands, { unit: 'corosync.service', id: 'abc' }, running);
  expect(commands.calls).toHaveLength(1);
});

test('selects the last process and invocation of a unit', () => {
  const details = { ...plainUnit('corosync.service'), invocationId: 'abc', service: plainService({ lastPid: 71 }) };
  expect(getUnitInvocation(details, 'b')).toEqual({
    unit: 'corosync.service',
    id: 'abc',
    user: '',
    bootId: 'b',
    pid: 71,
    hasFailed: false,
  });
});

test('asks for the boot by its id, of a unit that systemd has forgotten', async () => {
  const commands = answering({ journalctl: { exitCode: 0, stdout: 'one\n' } });
  await readFinalUnitLog(
    commands,
    { unit: 'app.service', id: '', bootId: '3f1a9b52-6f6e-4c1d-9a55-000000000001' },
    running,
  );
  expect(commands.calls).toEqual([
    'journalctl --quiet --no-pager --output=cat --lines=10 --unit app.service --boot=3f1a9b526f6e4c1d9a55000000000001',
  ]);
});

test('takes the lines of its process, too, of which the journal did not learn the unit', async () => {
  const commands = answering({ journalctl: { exitCode: 0, stdout: 'one\n' } });
  const bootId = '3f1a9b52-6f6e-4c1d-9a55-000000000001';
  await readFinalUnitLog(commands, { unit: 'corosync.service', id: 'abc', bootId, pid: 71 }, running);
  expect(commands.calls.at(-1)).toMatch(
    / INVOCATION_ID=abc _UID=0 \+ _PID=71 _BOOT_ID=3f1a9b526f6e4c1d9a55000000000001 _UID=0$/,
  );
});

test('adds the errors that pcsd wrote into a file only, of this run', async () => {
  const stdout = [
    'E, [2026-11-22T11:40:45.670 #00000]    ERROR -- : Unable to start pcsd daemon, of the run before',
    'I, [2026-11-22T11:40:48.388 #00000]     INFO -- : Binding socket',
    'E, [2026-11-22T11:40:48.402 #00000]    ERROR -- : Unable to start pcsd daemon ',
    '',
  ].join('\n');
  const commands = answering({ journalctl: { exitCode: 0, stdout: 'one\n' }, ...ownFile(stdout) });
  expect(await readFinalUnitLog(commands, { unit: 'pcsd.service', id: 'abc', since }, running)).toEqual([
    'one',
    'E, [2026-11-22T11:40:48.402 #00000]    ERROR -- : Unable to start pcsd daemon',
  ]);
});

test.each([
  ['2.4.5', ''],
  ['3.1', '.417'],
])('adds what corosync %s wrote into its own file only, of this run', async (_, parts) => {
  const stdout = [
    `Nov 22 11:40:45${parts} [70] n1 corosync error   [MAIN  ] of the run before`,
    `Nov 22 11:40:47${parts} [71] n1 corosync notice  [MAIN  ] Corosync Cluster Engine starting up`,
    `Nov 22 11:40:47${parts} [71] n1 corosync crit    [QUORUM] Quorum provider: corosync_votequorum failed to initialize.`,
    `Nov 22 11:40:47${parts} [71] n1 corosync error   [MAIN  ] Corosync Cluster Engine exiting with status 20 at service.c:356.`,
    '',
  ].join('\n');
  const conf = 'logging {\n  to_syslog: no\n  to_logfile: yes\n  logfile: /var/log/cluster/corosync.log\n}\n';
  const answers = { journalctl: { exitCode: 0, stdout: 'one\n' }, ...ownFile(stdout) };
  const ports = answering(answers, conf);
  expect(await readFinalUnitLog(ports, { unit: 'corosync.service', id: 'abc', since }, running)).toEqual([
    'one',
    '[MAIN  ] Corosync Cluster Engine starting up',
    '[QUORUM] Quorum provider: corosync_votequorum failed to initialize.',
    '[MAIN  ] Corosync Cluster Engine exiting with status 20 at service.c:356.',
  ]);
  expect(ports.calls).toContainEqual(expect.stringContaining('dd if=/var/log/cluster/corosync.log '));
});

test('reads no file of a corosync that logs to the journal', async () => {
  const conf = 'logging {\n  to_syslog: yes\n  to_logfile: yes\n  logfile: /var/log/cluster/corosync.log\n}\n';
  const ports = answering({ journalctl: { exitCode: 0, stdout: 'one\n' } }, conf);
  await readFinalUnitLog(ports, { unit: 'corosync.service', id: 'abc', since }, running);
  expect(ports.calls.filter(call => !call.startsWith('journalctl'))).toEqual([]);
});

test('adds the errors that pacemaker_remote wrote into a file only, of this run', async () => {
  // Of Pacemaker 3.0.0. Earlier versions write them into the journal as well.
  const line = (time: string, text: string) => `Nov 22 ${time}.655 n1 pacemaker-remoted   [84] (main) \t${text}`;
  const stdout = [
    line('11:40:45', 'error: Cannot bind to ::: Address already in use'),
    line('11:40:47', 'info: Exiting pacemaker-remoted'),
    line('11:40:47', 'error: Failed to create TLS listener: shutting down and staying down'),
    line('11:40:47', 'error: one'),
  ].join('\n');
  const commands = answering({ journalctl: { exitCode: 0, stdout: ' error: one\n' }, ...ownFile(stdout) });
  expect(await readFinalUnitLog(commands, { unit: 'pacemaker_remote.service', id: 'abc', since }, running)).toEqual([
    ' error: one',
    'error: Failed to create TLS listener: shutting down and staying down',
  ]);
});

test.each([{ since }, {}])('is empty when neither can be read (%j)', async run => {
  expect(await readFinalUnitLog(answering({}), { unit: 'pcsd.service', id: '', ...run }, running)).toEqual([]);
});
