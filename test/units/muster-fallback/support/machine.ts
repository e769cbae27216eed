/** Runs the real units/muster-fallback under /bin/sh in a temporary tree, with the stand-ins of stand-ins.sh. */
import { spawnSync } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { assembleFallbackScript } from '../../../../src/commands/install/embedded/fallback-script.ts';
import { temporaryFolder } from '../../../system/host/support/temporary-folder.ts';

const script = assembleFallbackScript();
const standIns = join(import.meta.dirname, 'stand-ins.sh');
/** The script finds only these programs, so it cannot reach the real systemctl. */
const programs = ['cat', 'cp', 'date', 'find', 'grep', 'ln', 'mkdir', 'mv', 'rm', 'sed', 'sh', 'tr'];
/** The stand-in for sleep exits with this status when the scenario is over. */
const scenarioOver = 99;

/** The properties of a unit. JobType and JobState are the columns of `systemctl list-jobs`. */
const defaults = {
  ActiveState: 'inactive',
  SubState: 'dead',
  LoadState: 'loaded',
  UnitFileState: 'enabled',
  Result: 'success',
  InvocationID: '',
  MainPID: 0,
  ControlPID: 0,
  /** A property of the unit `manager`, which stands for systemd itself. */
  Version: '257.9-1~deb13u1',
  ExecCondition: '',
  ExecStartPre: '',
  ExecStart: '',
  ExecStartPost: '',
  ExecReload: '',
  ExecStop: '',
  ExecStopPost: '',
  ExecMainStatus: 0,
  NRestarts: 0,
  Job: '',
  JobType: 'start',
  JobState: 'waiting',
  ActiveEnterTimestampMonotonic: 0,
  ActiveExitTimestampMonotonic: 0,
  ConditionTimestampMonotonic: 0,
  InactiveEnterTimestampMonotonic: 0,
  StateChangeTimestampMonotonic: 0,
  InactiveExitTimestampMonotonic: 0,
  RefuseManualStart: 'no',
  RefuseManualStop: 'no',
  RemainAfterExit: 'no',
  /** No property of systemd. Somebody starts that unit in the moment in which this one is stopped. */
  StartedMeanwhile: '',
  /** No property of systemd. Somebody stops that unit right before this one is requested. */
  StoppedMeanwhile: '',
  /** No property of systemd. What ends the `systemctl start` that has just requested this unit. */
  RequestEndsWith: '' as '' | 're-exec' | 'SIGTERM',
  StopWhenUnneeded: 'no',
  TimeoutStartUSec: '1min 30s',
  TimeoutStopUSec: '1min 30s',
  FragmentPath: '',
  DropInPaths: '',
  Environment: '',
  Type: 'simple',
  After: '',
  Before: '',
  BindsTo: '',
  ConflictedBy: '',
  Conflicts: '',
  PartOf: '',
  Wants: '',
  Requires: '',
  Requisite: '',
  RequisiteOf: '',
  PropagatesStopTo: '',
  StopPropagatedFrom: '',
  BoundBy: '',
  ConsistsOf: '',
  RequiredBy: '',
  TriggeredBy: '',
  UpheldBy: '',
  WantedBy: '',
};
export type Properties = Partial<typeof defaults>;
export type Trouble =
  | 'systemd-is-deaf'
  | 'first-tries-are-lost'
  | 'disk-hangs'
  | 'node-shuts-down'
  | 'starts-are-refused';

export interface RunOptions {
  /** The length of the scenario. */
  readonly seconds?: number;
  /** Each pause lasts this many times as long as the script has asked for. Long scenarios need fewer looks with it. */
  readonly slowness?: number;
  readonly program?: string;
}

export interface Call {
  readonly at: number;
  readonly command: string;
}

export interface Run {
  readonly status: number | 'still runs' | 'terminated';
  /** The second of the scenario in which the script has ended. */
  readonly at: number;
  readonly said: string;
  readonly calls: readonly Call[];
  /** The calls of systemctl that change something, without that word. */
  readonly orders: readonly string[];
  /** The units that the script has requested, in order and without those of muster. */
  readonly started: readonly string[];
}

const quoted = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`;
const assignments = (properties: Properties): string =>
  Object.entries(properties)
    .map(([name, value]) => `${name}=${quoted(`${value}`)}\n`)
    .join('');

export class Machine {
  readonly root: string = temporaryFolder();
  readonly environment: Record<string, string> = {};
  readonly #units = new Set<string>();
  /** While this is set, a change becomes a step of the scenario. */
  #moment: string | undefined;

  constructor() {
    mkdirSync(`${this.root}/bin`);
    for (const name of programs) {
      symlinkSync(existsSync(`/bin/${name}`) ? `/bin/${name}` : `/usr/bin/${name}`, `${this.root}/bin/${name}`);
    }
    this.setProgram('journalctl', `cat '${this.root}/stand-ins/journal'`);
    this.write('/muster-fallback', script);
    this.write('/stand-ins/defaults', assignments(defaults));
  }

  /** Gives the script a program. Unlike a stand-in, a program is visible to another shell too. */
  setProgram(name: string, commands: string): void {
    rmSync(`${this.root}/bin/${name}`, { force: true });
    writeFileSync(`${this.root}/bin/${name}`, `#!/bin/sh\n${commands}\n`, { mode: 0o755 });
  }

  /** Makes the changes of `step` happen in this second of the next run. */
  at(second: number, step: () => void): void {
    this.#schedule(`${second}`, step);
  }

  /** Makes them happen right before the script first asks about this unit. */
  beforeQueryOf(unit: string, step: () => void): void {
    this.#schedule(unit, step);
  }

  /** Makes them happen right before the first such command of systemctl. */
  beforeCommand(verb: 'start' | 'stop' | 'reset-failed', step: () => void): void {
    this.#schedule(verb, step);
  }

  set(unit: string, properties: Properties): void {
    this.#units.add(unit);
    const [path, text] = [this.#prepare(`/stand-ins/units/${unit}`), assignments(properties)];
    this.#change(`printf %s ${quoted(text)} >>${quoted(path)}`, () => appendFileSync(path, text));
  }

  write(name: string, text: string): void {
    const path = this.#prepare(name);
    this.#change(`printf %s ${quoted(text)} >${quoted(path)}`, () => writeFileSync(path, text));
  }

  remove(name: string): void {
    const path = this.root + name;
    this.#change(`rm -rf ${quoted(path)}`, () => rmSync(path, { recursive: true, force: true }));
  }

  begin(trouble: Trouble): void {
    this.write(`/stand-ins/${trouble}`, '');
  }

  end(trouble: Trouble): void {
    this.remove(`/stand-ins/${trouble}`);
  }

  has(name: string): boolean {
    return existsSync(this.root + name);
  }

  read(name: string): string | undefined {
    return this.has(name) ? readFileSync(this.root + name, 'utf8') : undefined;
  }

  lines(name: string): string[] {
    return (this.read(name) ?? '').split('\n').slice(0, -1);
  }

  /** Returns the values of a setting in all units that the script has written and started. */
  readWrittenSetting(name: string): string[] {
    const lines = this.lines('/stand-ins/written-units').filter(line => line.startsWith(`${name}=`));
    return [...new Set(lines.flatMap(line => line.slice(name.length + 1).match(/\S+/g) ?? []))];
  }

  /** Throws if the shell complains, as it does about an unset variable or a missing program. */
  run(verb: string, { seconds = 30, slowness = 1, program = `${this.root}/muster-fallback` }: RunOptions = {}): Run {
    this.write('/stand-ins/names', [...this.#units].map(unit => `${unit}\n`).join(''));
    // A shell may take 08 for a wrong octal number.
    this.write('/proc/uptime', '100.08 0.00\n');
    const env = {
      ...this.environment,
      PATH: `${this.root}/bin`,
      MUSTER_FALLBACK_ROOT: this.root,
      STAND_IN_SECONDS: `${seconds}`,
      STAND_IN_SLOWNESS: `${slowness}`,
    };
    const argv = ['-c', `. ${quoted(standIns)}; . "$0"`, program, ...verb.split(' ')];
    // The script gets a process group of its own, because systemd's SIGTERM reaches all its processes.
    const options = { env, encoding: 'utf8', timeout: 60_000, killSignal: 'SIGKILL', detached: true } as const;
    const { status, signal, stdout, stderr } = spawnSync('/bin/sh', argv, options);
    const complaint = stderr.replace(/^(<\d>.*|Terminated)\n/gm, '') + (this.read('/stand-ins/unknown') ?? '');
    if (signal === 'SIGKILL' || complaint !== '') throw new Error(`muster-fallback ${verb}: ${complaint || 'killed'}`);

    const calls = this.lines('/stand-ins/calls').map(line => ({
      at: parseInt(line),
      command: line.replace(/^\d+ /, ''),
    }));
    this.remove('/stand-ins/calls');
    this.remove('/stand-ins/steps');
    const orders = calls.flatMap(
      ({ command }) => /^systemctl ((start|stop|restart|reset-failed|daemon-reload).*)/.exec(command)?.[1] ?? [],
    );
    const starts = orders.filter(order => order.startsWith('start '));
    return {
      status: status === scenarioOver ? 'still runs' : (status ?? 'terminated'),
      at: parseInt(this.read('/proc/uptime') ?? '') - 100,
      said: stdout + stderr,
      calls,
      orders,
      started: starts
        .flatMap(order => order.split(' ').slice(1))
        .filter(word => !/^(--|muster|parked-by-muster)/.test(word)),
    };
  }

  #schedule(moment: string, step: () => void): void {
    this.#moment = moment;
    step();
    this.#moment = undefined;
  }

  #change(later: string, now: () => void): void {
    if (this.#moment === undefined) now();
    else appendFileSync(this.#prepare(`/stand-ins/steps/${this.#moment}`), `${later}\n`);
  }

  #prepare(name: string): string {
    mkdirSync(dirname(this.root + name), { recursive: true });
    return this.root + name;
  }
}
