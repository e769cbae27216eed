import { describe, expect, it } from 'vitest';
import {
  collectFailureEvidence,
  condenseLog,
  diagnosticToolTimeoutMs,
} from '../../../src/advice/causes/collect-evidence.ts';
import type { UnitEvidence } from '../../../src/cluster/failure-evidence.ts';
import type { CommandResult, Ports } from '../../../src/system/ports.ts';
import type { UnitDetails } from '../../../src/system/systemd/systemd.ts';
import { createVirtualHost } from '../../harnesses/simulation/host.ts';
import { createVirtualSystemd } from '../../harnesses/simulation/systemd.ts';

const services = ['corosync.service', 'pacemaker.service'];
const question = { reason: 'why', culprit: 'corosync.service', services, since: new Date(0) };
const running = new AbortController().signal;

type Answer = Partial<CommandResult> & { readonly takes?: number };

/** A node whose programs all give one answer. */
function node(
  answer: (program: string, args: readonly string[]) => Answer,
  changed: Partial<Ports> = {},
  since = new Date(0),
) {
  const host = createVirtualHost();
  const units = ['corosync', 'pacemaker', 'sbd'].map(name => ({
    name: `${name}.service`,
    starts: [{ ends: { exitStatus: 8 } }],
  }));
  const systemd = createVirtualSystemd(host.clock, units);
  const ports: Ports = {
    ...host,
    systemd,
    commands: {
      ...host.commands,
      async run([program = '', ...args], { timeout, signal }) {
        const none = { exitCode: 0, signal: undefined, timedOut: false, spawnError: undefined, stdout: '', stderr: '' };
        const { takes = 0, ...result } = answer(program, args);
        if (takes > 0) await host.clock.sleep(Math.min(takes, timeout), signal);
        const late = { exitCode: undefined, signal: 'SIGKILL', timedOut: true };
        return { ...none, ...result, ...(takes > timeout ? late : {}) };
      },
    },
    ...changed,
  };
  return {
    clock: host.clock,
    systemd,
    look: () => host.clock.run(collectFailureEvidence(ports, { ...question, since }, running)),
  };
}

describe('collecting evidence', () => {
  it('runs all tools in parallel, so those that hang cost 3 s together, and reports their timeouts', async () => {
    const { clock, look } = node(() => ({ takes: Infinity }));
    const { outputs, silent } = await look();
    expect(silent).toEqual(outputs.map(({ command }) => command));
    expect(clock.now()).toBe(diagnosticToolTimeoutMs);
    expect(outputs.length).toBeGreaterThan(4);
    expect(new Set(outputs.map(({ problem, exitCode }) => `${exitCode} ${problem}`))).toEqual(
      new Set(['null no answer within 3s']),
    );
    expect(clock.pending()).toBe(0);
  });

  it.each([
    ['on a machine of its own, since the run began', undefined, ['--since=@1800000000']],
    ['not in a container, where it is that of the host', 'lxc\n', []],
  ])('asks what the kernel denied or killed %s', async (_, container, expected) => {
    const asked: string[] = [];
    const host = createVirtualHost();
    if (container !== undefined) host.files.put('/run/systemd/container', { text: container });
    const { look } = node(
      (program, args) => {
        if (program === 'journalctl' && args.includes('--dmesg')) asked.push(...args);
        return {};
      },
      { files: host.files },
      new Date(1_800_000_000_000),
    );
    await look();
    expect(asked.filter(arg => /^--(?:since|boot)/.test(arg))).toEqual(expected);
  });

  it('asks auditd for the denials of this run, where there is one', async () => {
    const denied = (second: number) => `type=AVC msg=audit(${second}.123:7): avc:  denied  { read } for  pid=7`;
    const apparmor = 'type=AVC msg=audit(1800000000.200:8): apparmor="DENIED" operation="capable" comm="corosync"';
    const permitted = `${denied(1_800_000_000)} ${'x'.repeat(300)} permissive=1`;
    const lines = [denied(1_799_999_999), denied(1_800_000_000), apparmor, permitted];
    const answer = (program: string) => ({ stdout: program === 'ausearch' ? `----\n${lines.join('\n----\n')}\n` : '' });
    const host = createVirtualHost();
    const since = new Date(1_800_000_000_700);
    const of = async () => {
      const { outputs } = await node(answer, { files: host.files }, since).look();
      return outputs.filter(({ command }) => command.startsWith('ausearch')).map(({ lines }) => lines);
    };
    expect(await of()).toEqual([]);
    host.files.put('/etc/audit/auditd.conf');
    expect(await of()).toEqual([[denied(1_800_000_000), apparmor]]);
  });

  it('does not wait for a systemd that does not answer', async () => {
    const systemd = createVirtualSystemd(createVirtualHost().clock);
    const silent: Ports['systemd'] = { ...systemd, details: () => new Promise(() => undefined) };
    const { clock, look } = node(() => ({}), { systemd: silent });
    const { units } = await look();
    expect(units.map(({ unit, loadState }) => `${unit} ${loadState}`)).toEqual(services.map(unit => `${unit} unknown`));
    expect(clock.now()).toBeLessThanOrEqual(1500);
    expect(clock.pending()).toBe(0);
  });

  it('keeps 40 lines of an output and says how many it left out; a long line is shortened', async () => {
    const stdout = Array.from({ length: 100 }, (_, index) => `${index} ${'x'.repeat(1000)}`).join('\n');
    const { outputs, units } = await node(() => ({ stdout })).look();
    for (const { lines, cut } of outputs) {
      expect([lines.length, cut]).toEqual([40, 60]);
      expect(Math.max(...lines.map(line => line.length))).toBe(240);
    }
    expect(units[0]?.log.length).toBeLessThanOrEqual(40);
    expect(JSON.stringify({ outputs, units }).length).toBeLessThan(100_000);
  });

  it('hides secrets', async () => {
    const stdout = 'fence_ipmilan --password hunter2 -a 10.0.0.1\n';
    const looked = JSON.stringify(await node(() => ({ stdout })).look());
    expect(looked).toContain('fence_ipmilan --password ***');
    expect(looked).not.toContain('hunter2');
  });

  it('goes on without a tool that is not installed', async () => {
    const { outputs } = await node(() => ({ spawnError: 'ENOENT', exitCode: undefined })).look();
    expect(outputs[0]).toMatchObject({
      command: 'corosync-quorumtool -s -i',
      exitCode: null,
      problem: 'not installed',
    });
  });

  it.each([
    [{ exitCode: 1 }, ''],
    [{ exitCode: undefined, signal: 'SIGSEGV' }, 'killed by SIGSEGV'],
  ])('does not report a timeout for a tool that ends with %j', async (end, problem) => {
    const { outputs, silent } = await node(() => end).look();
    expect([outputs[0]?.problem, silent]).toEqual([problem, []]);
  });

  it('is not stopped by commands that cannot be run at all', async () => {
    const broken = { run: () => Promise.reject(new Error('no')), follow: () => Promise.reject(new Error('no')) };
    const { outputs } = await node(() => ({}), { commands: broken }).look();
    expect(outputs[0]?.problem).toBe('cannot be run (aborted)');
  });

  it('finds the last log lines of a daemon that the journal has not attributed to its unit', async () => {
    const words = 'Could not open /etc/corosync/authkey';
    const answer = (program: string, args: readonly string[]) => ({
      stdout:
        program === 'journalctl' && args.includes('SYSLOG_IDENTIFIER=corosync') ? `${words}\nexiting\n` : 'exiting\n',
    });
    const { look, systemd, clock } = node(answer);
    const request = await clock.run(systemd.start('corosync.service'));
    if ('job' in request) await clock.run(request.job.ended);
    expect((await look()).units[0]?.log).toEqual([words, 'exiting']);
  });

  it('leaves out what an earlier process has logged in the second in which the run began', async () => {
    const loggedAt = 1_800_000_000.2;
    const answer = (_: string, args: readonly string[]) => {
      const since = Number(args.find(arg => arg.startsWith('--since=@'))?.slice('--since=@'.length));
      return { stdout: args.includes('_SYSTEMD_UNIT=corosync.service') && since <= loggedAt ? 'no space left\n' : '' };
    };
    const logSince = async (time: number) => (await node(answer, {}, new Date(time)).look()).units[0]?.log;
    expect([await logSince(1_800_000_000_100), await logSince(1_800_000_000_700)]).toEqual([['no space left'], []]);
  });

  it('leaves out an sbd that is installed but was never started', async () => {
    const { units } = await node(() => ({})).look();
    expect(units.map(({ unit }) => unit)).toEqual(services);
  });
});

describe('the state of a unit', () => {
  type Service = Partial<NonNullable<UnitDetails['service']>>;

  /** Returns the evidence of one unit, of which systemd reports this. */
  async function evidenceOf(
    name: string,
    activeState: UnitDetails['activeState'],
    service: Service,
  ): Promise<UnitEvidence[]> {
    const { clock, systemd } = node(() => ({}));
    const usual = await clock.run(systemd.details('corosync.service'));
    const changed = { ...usual, activeState, service: { ...usual.service!, ...service } };
    const details = (unit: string): Promise<UnitDetails> => Promise.resolve(unit === name ? changed : usual);
    const { units } = await node(() => ({}), { systemd: { ...systemd, details } }).look();
    return units.filter(({ unit }) => unit === name);
  }

  it.each<[string, Service, number | null, number | null]>([
    ['has exited', { mainPid: 0, mainExitCode: 1, mainExitStatus: 8 }, 8, null],
    ['was killed', { mainPid: 0, mainExitCode: 2, mainExitStatus: 9 }, null, 9],
    ['has never run', { mainPid: 0, mainExitCode: 0, mainExitStatus: 0 }, null, null],
    ['runs again after an exit', { mainPid: 412, mainExitCode: 1, mainExitStatus: 8 }, null, null],
  ])('has the right exit status and signal if its process %s', async (_, service, exitStatus, signal) => {
    expect(await evidenceOf('corosync.service', 'failed', service)).toMatchObject([{ exitStatus, signal }]);
  });

  it('is collected once if muster.yaml lists sbd too', async () => {
    const host = createVirtualHost({ otherCommands: () => ({}) });
    const systemd = createVirtualSystemd(host.clock, [{ name: 'sbd.service' }]);
    const asked = collectFailureEvidence({ ...host, systemd }, { ...question, services: ['sbd.service'] }, running);
    expect((await host.clock.run(asked)).units.map(({ unit }) => unit)).toEqual(['sbd.service']);
  });

  it('names the command that has failed', async () => {
    const service = { result: 'exit-code', failedCommand: { line: 'ExecStartPre=/usr/bin/virsh list', exitStatus: 1 } };
    expect(await evidenceOf('corosync.service', 'failed', service)).toMatchObject([service]);
  });

  it.each<[UnitDetails['activeState'], string, number]>([
    ['active', 'success', 1],
    ['failed', 'exit-code', 1],
    ['inactive', 'timeout', 1],
    ['inactive', 'success', 0],
    ['inactive', '', 0],
  ])('of an sbd that is %s with the result "%s" is collected %i times', async (activeState, result, times) => {
    expect(await evidenceOf('sbd.service', activeState, { result })).toHaveLength(times);
  });
});

describe('the lines of a log', () => {
  const reason = '  error: Cluster user hacluster does not exist, aborting Pacemaker startup';

  it('keep the error however often the daemon restarts', () => {
    const again = (pid: number) => [reason, `  error: pacemaker-controld[${pid}] exited with status 1`];
    expect(condenseLog(Array.from({ length: 200 }, (_, pid) => again(pid)).flat())).toEqual([
      reason,
      '  error: pacemaker-controld[0] exited with status 1',
    ]);
  });

  it('leave out the routine messages of a start', () => {
    expect(condenseLog(['  [SERV  ] Service engine loaded: corosync profile loading service [4]', reason])).toEqual([
      reason,
    ]);
  });

  it('are at most 40, the first and the last ones', () => {
    const word = (index: number) => `line ${String.fromCodePoint(0x4e00 + index)}`;
    const lines = condenseLog(Array.from({ length: 100 }, (_, index) => word(index)));
    expect(lines).toHaveLength(40);
    expect(lines[0]).toBe(word(0));
    expect(lines).toContain('(61 lines left out)');
    expect(lines.at(-1)).toBe(word(99));
  });
});
