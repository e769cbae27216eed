/**
 * Turns systemd's data about a unit that is down into a code, a fact such as "is masked", and a remedy. Messages print
 * the fact after the unit's name. In a remedy, `{unit}` stands for that name.
 */
import { splitQuotedWords } from '../../lib/text/quoted-words.ts';
import { shellQuote } from '../../lib/text/shell-quote.ts';
import type { FileSystemPort } from '../ports.ts';
import type { FailedCommand, UnitCondition, UnitDetails, UnitFacts } from './properties.ts';
import { isUp, type FinishedJob, type SystemdRefusal } from './systemd.ts';

interface UnitDownReason<Code = UnitDownCode> {
  readonly code: Code;
  readonly fact: string;
  readonly remedy: string;
}

export type UnitDownCode = keyof typeof unitDownReasons;

const seeWhy = 'see why: systemctl status {unit}; journalctl -b -u {unit}';

/**
 * The reasons why a unit can be down, by code, each with its text and remedy. Findings and causes use some of the same
 * codes.
 */
export const unitDownReasons = {
  'unit-masked': { fact: 'is masked', remedy: 'find out who masked it and why; to unmask it: systemctl unmask {unit}' },
  'unit-missing': {
    fact: 'does not exist',
    remedy:
      'install its package or correct the name in the prerequisites file; after adding a unit file: systemctl daemon-reload',
  },
  'unit-bad': {
    fact: 'cannot be loaded',
    remedy:
      'find the error in its unit file: systemd-analyze verify {unit}; after correcting it: systemctl daemon-reload',
  },
  nocluster: { fact: 'is kept down by the kernel command line', remedy: 'reboot with another kernel command line' },
  'condition-unmet': { fact: 'has an unmet condition', remedy: 'meet that condition, then: systemctl start {unit}' },
  'exec-condition': {
    fact: 'was skipped by its ExecCondition=',
    remedy: 'see why: journalctl -b -u {unit}; then: systemctl start {unit}',
  },
  'out-of-memory': {
    fact: 'was killed because memory ran out',
    remedy:
      'see what used the memory: journalctl -k -b | grep -i -A 20 "out of memory"; add memory, or limit that program; if the unit has a limit of its own, raise it: systemctl show -p MemoryMax {unit}',
  },
  'program-missing': {
    fact: 'has no program that can be executed',
    remedy:
      'see which program it needs (ExecStart=): systemctl cat {unit}; reinstall its package, or mount the file system it is on, but not with noexec',
  },
  'environment-file-missing': {
    fact: 'lacks a file or resource that its unit file names',
    remedy:
      'see which (EnvironmentFile=, WorkingDirectory=): systemctl cat {unit}; restore the file, or reinstall the package',
  },
  'unit-set-up-failed': {
    fact: 'failed before its program ran',
    // `journalctl -u` may miss this line, because the process that logs it ends before journald can look up its unit.
    remedy:
      'see which setting failed: journalctl -b | grep -F "{unit}: Failed at step"; correct it: systemctl edit {unit}',
  },
  'start-command-failed': {
    fact: 'failed in an extra command of its unit file',
    remedy:
      'see where the command is set: systemctl cat {unit}; run it by hand and fix its error; if it needs something that appears late at boot, add a prerequisite for that',
  },
  'start-limit': {
    fact: 'was started too often in too short a time',
    remedy:
      'see why the first start failed: journalctl -b -u {unit}; fix that and reset the limit: systemctl reset-failed {unit}',
  },
  'start-timeout': {
    fact: 'timed out',
    remedy:
      'see what it waited for: journalctl -b -u {unit} | tail -20; if it only needs longer, raise its TimeoutStartSec=: systemctl edit {unit}',
  },
  crashed: {
    fact: 'crashed',
    remedy:
      'if systemd-coredump is installed, keep the dump for a bug report: coredumpctl info COREDUMP_UNIT={unit}; check that package versions match, as after an unfinished upgrade',
  },
  killed: {
    fact: 'was killed',
    remedy:
      'find out whether an administrator, a script, a container manager or the systemd watchdog killed it: journalctl -b -u {unit} | tail -20',
  },
  'ended-for-good': {
    fact: 'shut down for good with exit status 100, because this node was fenced or a restart cannot help',
    remedy: seeWhy,
  },
  'unit-exited': { fact: 'exited with an error', remedy: seeWhy },
  'unit-failed': { fact: 'failed', remedy: seeWhy },
  'unit-ended': { fact: 'ended', remedy: seeWhy },
  'unit-down': { fact: 'is down', remedy: seeWhy },
  'start-cancelled': { fact: 'was cancelled by someone else while it started', remedy: seeWhy },
  'start-conflicts': {
    fact: 'conflicts with a job of an administrator or of a shutdown, which muster does not override',
    remedy: seeWhy,
  },
  'start-refused': { fact: 'was refused by systemd', remedy: seeWhy },
  'only-by-dependency': { fact: 'starts only as a dependency of other units (RefuseManualStart=)', remedy: seeWhy },
  'dependency-down': { fact: 'needs a unit that did not start', remedy: seeWhy },
  'queue-timeout': { fact: "waited too long in systemd's queue", remedy: seeWhy },
} as const satisfies Readonly<Record<string, { readonly fact: string; readonly remedy: string }>>;

/** The way in which the last main process of a unit ended. A unit that is not a service has an empty result. */
interface UnitExitInfo {
  readonly activeState: string;
  readonly subState: string;
  readonly result: string;
  readonly exitStatus: number | null;
  readonly signal: number | null;
  readonly failedCommand?: FailedCommand | undefined;
}

/** Returns the remedy for a failed unit whose cause is not known. */
export function inspectUnitRemedy(unit: string): string {
  return createReason('unit-failed', unit).remedy;
}

/** Explains why systemd could not load a unit. Returns undefined if it could. */
export function explainUnitNotLoaded(
  name: string,
  { loadState, loadError = '' }: { readonly loadState: string; readonly loadError?: string },
): UnitDownReason<'unit-masked' | 'unit-missing' | 'unit-bad'> | undefined {
  if (loadState === 'masked') return createReason('unit-masked', name);
  if (loadState === 'not-found') return createReason('unit-missing', name);
  return ['bad-setting', 'error'].includes(loadState)
    ? appendSystemdMessage(createReason('unit-bad', name), loadError)
    : undefined;
}

/** Returns the words that follow a unit's name in a failure report, such as "is active (running)" or "is masked". */
export function describeUnitStatus(unit: UnitExitInfo & { readonly unit: string; readonly loadState: string }): string {
  if (unit.loadState === 'unknown') return 'is in an unknown state, because systemd does not answer';
  if (isUp(unit)) return `is ${formatUnitState(unit)}`;
  return (explainUnitNotLoaded(unit.unit, unit) ?? explainUnitDown(unit.unit, unit)).fact;
}

export function explainServiceDown(unit: UnitDetails): UnitDownReason {
  return explainFatalExit(unit) ?? explainUnitDown(unit.name, extractUnitExitInfo(unit));
}

/**
 * Extracts a unit's state, and the exit status or signal of its main process. systemd's ExecMainCode is 1 for an exit,
 * and higher for a death by signal.
 */
export function extractUnitExitInfo({ activeState, subState, service }: UnitDetails): UnitExitInfo {
  const { result = '', mainExitCode = 0, mainExitStatus = 0, failedCommand } = service ?? {};
  const exitStatus = mainExitCode === 1 ? mainExitStatus : null;
  return { activeState, subState, result, exitStatus, signal: mainExitCode > 1 ? mainExitStatus : null, failedCommand };
}

/** Formats the state of a unit, as in `active (running)` or `inactive`. */
export function formatUnitState({ activeState, subState }: Pick<UnitExitInfo, 'activeState' | 'subState'>): string {
  const isSubStateUseful = subState !== '' && subState !== activeState && subState !== 'dead';
  return isSubStateUseful ? `${activeState} (${subState})` : activeState;
}

/**
 * Explains a pacemaker or pacemaker_remote that exited with status 100 (CRM_EX_FATAL) in order to stay down. Their unit
 * files count that status as a success, so systemd shows no failure.
 */
function explainFatalExit({ id, name, activeState, service }: UnitDetails): UnitDownReason | undefined {
  if (activeState !== 'inactive' || service?.mainExitCode !== 1 || service.mainExitStatus !== 100) return undefined;
  const ended = createReason('ended-for-good', name);
  if (id === 'pacemaker.service') return ended;
  const fact = 'shut down for good with exit status 100, because it cannot accept connections';
  return id === 'pacemaker_remote.service' ? { ...ended, fact } : undefined;
}

/** These signals mean a crash: SIGILL, SIGTRAP, SIGABRT, SIGBUS, SIGFPE, SIGSEGV and SIGSYS. */
const crashSignals: ReadonlySet<number> = new Set([4, 5, 6, 7, 8, 11, 31]);

/**
 * Explanations that muster appends to the exit statuses with which systemd reports a failed process setup. They come
 * from "Process exit codes" in systemd.exec(5).
 */
const exitStatuses: Readonly<Record<number, string>> = {
  200: ', its working directory is missing',
  217: ', its user does not exist',
};

/**
 * Explains why a unit is down, from the way its last process ended. It tries the most specific explanations first, and
 * returns the first that fits.
 */
export function explainUnitDown(name: string, end: UnitExitInfo): UnitDownReason {
  if (end.result === '' || end.result === 'success') return explainDownWithoutError(name, end);
  return explainUnableToRun(name, end) ?? explainTermination(name, end) ?? explainOtherFailure(name, end);
}

function describeSignal({ signal }: UnitExitInfo): string {
  return signal === null ? '' : `signal ${signal}`;
}

/** Returns the exit status or the signal of the main process in words, or an empty text if it has neither. */
function describeExit(end: UnitExitInfo): string {
  const { exitStatus } = end;
  return exitStatus === null ? describeSignal(end) : `exit status ${exitStatus}${exitStatuses[exitStatus] ?? ''}`;
}

/**
 * Explains why a unit is down although systemd's Result property shows no error, for example because its process exited
 * normally.
 */
function explainDownWithoutError(name: string, end: UnitExitInfo): UnitDownReason {
  const status = describeExit(end);
  if (end.activeState === 'failed') return createReason('unit-failed', name);
  if (status !== '' && end.activeState === 'inactive') return createReason('unit-ended', name, status);
  return { ...createReason('unit-down', name), fact: `is ${formatUnitState(end)}` };
}

/** Explains a unit that lacked memory, its program or something else that it needs to run. */
function explainUnableToRun(name: string, end: UnitExitInfo): UnitDownReason | undefined {
  const { result, exitStatus } = end;
  const status = describeExit(end);
  if (result === 'oom-kill') return createReason('out-of-memory', name);
  if (exitStatus === 203) return createReason('program-missing', name, status);
  if (result === 'resources') return createReason('environment-file-missing', name);
  if (exitStatus !== null && exitStatus >= 200 && exitStatus <= 245)
    return createReason('unit-set-up-failed', name, status);
  return undefined;
}

/** Explains a unit that is down because of systemd's start limit, a timeout, the watchdog, a crash or a signal. */
function explainTermination(name: string, end: UnitExitInfo): UnitDownReason | undefined {
  const { result, signal } = end;
  const bySignal = describeSignal(end);
  if (result === 'start-limit-hit') return createReason('start-limit', name);
  if (result === 'timeout') return createReason('start-timeout', name);
  if (result === 'core-dump' || (signal !== null && crashSignals.has(signal)))
    return createReason('crashed', name, bySignal);
  if (result === 'signal') return createReason('killed', name, bySignal);
  if (result === 'watchdog') return createReason('killed', name, 'watchdog');
  return undefined;
}

/**
 * Explains a failed unit that no more specific explanation fits. Most often one of the unit's commands exited with an
 * error.
 */
function explainOtherFailure(name: string, { result, exitStatus, failedCommand }: UnitExitInfo): UnitDownReason {
  if (result === 'exec-condition') return createReason('exec-condition', name);
  if (result !== 'exit-code') return createReason('unit-failed', name, result);
  if (exitStatus !== null && exitStatus !== 0) return createReason('unit-exited', name, `status ${exitStatus}`);
  if (!failedCommand) return createReason('unit-failed', name, 'one of its commands exited with an error');
  return createReason('start-command-failed', name, `${failedCommand.line}, exit status ${failedCommand.exitStatus}`);
}

/** Explains why a start did not bring the unit up, from the result of its job and the unit's state right after it. */
export function explainFailedStartJob({ result, unit }: FinishedJob): UnitDownReason {
  const { name, activeState } = unit;
  if (result === 'canceled') return createReason('start-cancelled', name);

  // systemd reports ConditionResult and AssertResult as false before a unit's first start too. So they count only if
  // systemd has really evaluated the conditions.
  const tested = (result === 'done' || result === 'lost') && activeState === 'inactive' && unit.conditionAt > 0;
  if (result === 'assert' || (tested && !(unit.conditionResult && unit.assertResult))) return explainSkippedStart(unit);

  if (unit.service?.result === 'exec-condition') return createReason('exec-condition', name);
  if (result === 'dependency') return explainFatalExit(unit) ?? createReason('dependency-down', name);
  if (result === 'timeout') return explainFatalExit(unit) ?? createReason('queue-timeout', name);
  return explainServiceDown(unit);
}

/**
 * Explains why systemd refused to start a unit. The explanation quotes systemd's message, because the cause may be
 * another unit that this one requires.
 */
export function explainRefusedStart(name: string, { error, message }: SystemdRefusal): UnitDownReason {
  switch (error) {
    case 'UnitMasked':
      return { ...createReason('unit-masked', name), fact: `is masked, or requires a unit that is: ${message}` };
    case 'NoSuchUnit':
      return {
        ...createReason('unit-missing', name),
        fact: `does not exist, or requires a unit that does not: ${message}`,
      };
    case 'TransactionIsDestructive':
      return appendSystemdMessage(createReason('start-conflicts', name), message);
    case 'OnlyByDependency':
      return createReason('only-by-dependency', name);
    default:
      return appendSystemdMessage(createReason('start-refused', name), `${message} (${error})`);
  }
}

/** Explains which Condition…= or Assert…= kept the unit from starting. */
export function explainSkippedStart(unit: UnitFacts): UnitDownReason {
  const kernel = unit.conditions.find(({ type, result }) => type === kernelCondition && result === 'unmet');
  if (kernel && !unit.conditionResult) return explainKernelCondition(kernel);
  return createReason('condition-unmet', unit.name, formatUnmetConditions(unit));
}

const kernelCondition = 'ConditionKernelCommandLine';

/**
 * Returns the ConditionKernelCommandLine= that keeps a unit from starting in this boot, if any. It evaluates the
 * conditions as systemd does. Throws if the command line cannot be read.
 */
export async function findUnmetKernelCondition(
  { conditions }: Pick<UnitFacts, 'conditions'>,
  files: Pick<FileSystemPort, 'read' | 'type'>,
): Promise<UnitCondition | undefined> {
  if (!conditions.some(({ type }) => type === kernelCondition)) return undefined;

  const words = await readKernelArguments(files);
  const fails = ({ type, parameter, negated }: UnitCondition) =>
    type === kernelCondition && words.some(word => matches(word, parameter)) === negated;
  const plain = conditions.find(condition => !condition.triggering && fails(condition));

  // systemd needs just one of a unit's triggering conditions (`Condition…=|…`) to be true. So muster reports them only
  // if all test the kernel command line and all fail; it cannot evaluate other types.
  const triggering = conditions.filter(condition => condition.triggering);
  return plain ?? (triggering.every(fails) ? triggering[0] : undefined);
}

/**
 * Compares a word of the kernel command line with a ConditionKernelCommandLine= value. The value `nocluster` matches
 * `nocluster` and `nocluster=1`, but a value with `=` must match exactly.
 */
function matches(word: string, parameter: string): boolean {
  return word === parameter || (!parameter.includes('=') && word.startsWith(`${parameter}=`));
}

/**
 * Returns the words of the kernel command line. In a container it returns the arguments of process 1 instead, as
 * systemd's proc_cmdline() does.
 */
async function readKernelArguments(files: Pick<FileSystemPort, 'read' | 'type'>): Promise<string[]> {
  const inContainer = (await files.type('/run/systemd/container')) !== undefined;
  if (inContainer) return ((await files.read('/proc/1/cmdline')) ?? '').split('\0').filter(word => word !== '');
  const commandLine = (await files.read('/proc/cmdline')) ?? '';
  return splitQuotedWords(commandLine, 'kernel').map(word => word.replaceAll(/["']/g, ''));
}

/**
 * Explains an unmet condition on the kernel command line. Most often that is `nocluster`, which keeps a node out of its
 * cluster for one boot.
 */
export function explainKernelCondition(condition: UnitCondition): UnitDownReason {
  const { negated, parameter } = condition;
  const which = negated ? parameter : `the lack of ${parameter}`;
  return {
    code: 'nocluster',
    fact: `is kept down in this boot by ${which} on the kernel command line (${formatCondition(condition)})`,
    remedy: `if it may start, reboot ${negated ? 'without' : 'with'} ${parameter} on the kernel command line`,
  };
}

/**
 * Lists the conditions and asserts that kept the unit from starting, as in `ConditionPathExists=/etc/x`. The text is
 * empty if none did. After a daemon-reload systemd no longer knows which of them it was, so the text names all possible
 * ones.
 */
export function formatUnmetConditions(unit: UnitFacts): string {
  const evaluated = [
    ...(unit.conditionAt > 0 && !unit.conditionResult ? unit.conditions : []),
    ...(unit.assertResult ? [] : unit.asserts),
  ];
  const failed = evaluated.filter(({ result }) => result === 'unmet');
  const possible = failed.length > 0 ? failed : evaluated.filter(({ result }) => result === 'untested');
  return `${failed.length === 0 && possible.length > 1 ? 'one of ' : ''}${possible.map(formatCondition).join(', ')}`;
}

function formatCondition({ type, triggering, negated, parameter }: UnitCondition): string {
  return `${type}=${triggering ? '|' : ''}${negated ? '!' : ''}${parameter}`;
}

function createReason<Code extends UnitDownCode>(code: Code, unit: string, detail = ''): UnitDownReason<Code> {
  const { fact, remedy } = unitDownReasons[code];
  return {
    code,
    fact: detail === '' ? fact : `${fact} (${detail})`,
    remedy: remedy.replaceAll('{unit}', shellQuote(unit)),
  };
}

/** Appends systemd's own error message, if there is one, to muster's explanation of why a unit is down. */
function appendSystemdMessage<Code>(reason: UnitDownReason<Code>, words: string): UnitDownReason<Code> {
  return words === '' ? reason : { ...reason, fact: `${reason.fact}: ${words}` };
}

/**
 * A queued systemd job that conflicts with a start or stop that muster requests, such as an administrator's stop of the
 * same unit.
 */
export interface ConflictingJob {
  readonly unit: string;
  /** The type of the job, such as `stop` or `start`. */
  readonly type: string;
}

/**
 * Returns the queued job because of which systemd refused a request with TransactionIsDestructive. It parses the error
 * message, whose wording is the same in systemd 239 to 257. Returns undefined for another error or another wording.
 */
export function parseConflictingJob({ error, message }: SystemdRefusal): ConflictingJob | undefined {
  if (error !== 'TransactionIsDestructive') return undefined;
  const { unit, type } = /\((?<unit>\S+) has '(?<type>[\w-]+)' job queued, but '/.exec(message)?.groups ?? {};
  return unit === undefined || type === undefined ? undefined : { unit, type };
}

/** The advice for a unit with RefuseManualStart=, which neither muster nor an administrator can start. */
export function suggestFixForRefuseManualStart(name: string): string {
  if (name === 'time-sync.target') return 'replace it with this prerequisite: { clock: synchronised }';
  return `only another unit can start ${name}, so wait for the service that does the work instead`;
}
