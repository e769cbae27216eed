/**
 * Follows the commands of a unit, a script or a cron job into the functions and scripts that they call. It runs nothing,
 * so it takes both branches of each `if`.
 */
import { basename, resolve } from 'node:path';
import { clusterDaemonUnits, pcsd, pcsdRuby, qdevice, sbdUnits } from '../../cluster/unit-names.ts';
import { parseEnvironmentFile } from '../../system/systemd/environment-file.ts';
import type { LocatedUnitSetting } from '../../system/systemd/unit-file.ts';
import {
  listEffectiveSettings,
  listUnitsPulledInBy,
  readUnitFileSettings,
  type UnitFilePathByName,
  type UnitFileSettings,
} from './boot-units.ts';
import {
  isClusterStopCommand,
  isWaitTestOrLogCommand,
  listUnitsStartedByCommand,
  stripWrapperCommands,
} from './classify-command.ts';
import { listRunPartsFiles, type CronJob } from './cron.ts';
import type { BoundedFileReader } from './file-reader.ts';
import { translatePythonToShell } from './python.ts';
import {
  applyShellAssignment,
  expandShellWords,
  findCommandSubstitutions,
  isShellAssignment,
  unknownValueMarker,
  type ShellScope,
} from './shell-expansion.ts';
import { parseShellScript, tokenizeShellWords, type ParsedShellCommand, type ShellStatement } from './shell-parser.ts';

/** A command in a file. Each turn of a loop has the same object, so places compare by identity. */
export interface ScriptLocation {
  readonly file: string;
  readonly line: number;
  readonly syntax: 'unit' | 'cron' | 'shell' | 'python';
  /** The key of a unit's line, or the program of a shell command. Arguments stay out, because they may be secret. */
  readonly word: string;
}

export interface TracedScriptAction {
  /** The calls that lead to the command, and last the command itself. */
  readonly stack: readonly ScriptLocation[];
  /** The daemon that the command starts, or undefined for any other work. */
  readonly daemon: string | undefined;
  /** True if that work is to stop or disable the cluster. */
  readonly isStop?: boolean;
}

export interface ScriptTracerInputs {
  readonly reader: BoundedFileReader;
  readonly unitPaths: UnitFilePathByName;
  readonly isOwnName: (name: string) => boolean;
}

interface Frame extends ShellScope, Pick<ScriptLocation, 'file' | 'syntax'> {
  readonly stack: readonly ScriptLocation[];
  readonly functions: Map<string, { readonly file: string; readonly body: readonly ShellStatement[] }>;
  /** True if nothing waits for the commands of this frame. */
  readonly isDetached?: boolean;
}

/** A start script may start these beside the daemons. muster starts them too, or the daemons pull them in. */
export const auxiliaryClusterUnits = [pcsd, pcsdRuby, qdevice, ...sbdUnits];
const usualPath = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
const initLibraries = /\/(lsb\/init-functions|init\.d\/functions|rc\.status|init\/vars\.sh|etc\/profile)$/;
const passiveOutputs = /^\/dev\/(null|console|kmsg|tty|std|tcp)|\b(log|lock|out)\b/;
const shells = /^(ba|da|k|z)?sh$/;
const pythons = /^(platform-)?python[\d.]*$/;
const limits = { depth: 12, steps: 5000, words: 200 };

function newFrame(file: string, stack: readonly ScriptLocation[], variables: Iterable<[string, string]> = []): Frame {
  const environment = new Map([['PATH', usualPath], ['HOME', '/root'], ...variables]);
  return { file, stack, syntax: 'shell', args: [file], variables: environment, functions: new Map() };
}

function resolveInScope({ variables }: ShellScope, ...parts: string[]): string {
  return resolve('/', variables.get('PWD') ?? '', ...parts.map(part => part.replace(/^~(?=\/|$)/, '/root')));
}

/** Collects the actions of one thing that the boot runs. */
export class ScriptTracer {
  readonly actions: TracedScriptAction[] = [];
  /** The words of the commands that run in the foreground or before a `wait`, except those that only wait, test or log. */
  readonly awaitedCommands: (readonly string[])[] = [];
  readonly #detachedCommands: (readonly string[])[] = [];
  readonly #sources: ScriptTracerInputs;
  readonly #places = new Map<ParsedShellCommand, ScriptLocation>();
  #steps = 0;

  constructor(sources: ScriptTracerInputs) {
    this.#sources = sources;
  }

  traceUnit(unit: UnitFileSettings, stack: readonly ScriptLocation[] = []): Promise<void> {
    return this.traceLines(unit, listEffectiveSettings(unit, 'ExecStartPre', 'ExecStart', 'ExecStartPost'), stack);
  }

  async traceLines(
    unit: UnitFileSettings,
    lines: readonly LocatedUnitSetting[],
    stack: readonly ScriptLocation[] = [],
  ): Promise<void> {
    const environment = await this.#readEnvironment(unit);
    for (const { file, line, key, value } of lines) {
      const frame = newFrame(file, [...stack, { file, line, syntax: 'unit', word: key }], environment);
      const text = value.replace(/^[-:+!]*(?:@[-:+!]*(\S+)\s+\S+)?/, '$1').replaceAll('$$', '$');
      await this.#traceText(text, frame);
    }
  }

  traceCronJob({ file, line, command, variables }: CronJob): Promise<void> {
    const frame = newFrame(file, [{ file, line, syntax: 'cron', word: 'cron' }], [['PWD', '/root'], ...variables]);
    return this.#traceText(command, frame);
  }

  traceInitScript(path: string): Promise<void> {
    return this.#traceScript([path, 'start'], newFrame(path, []));
  }

  async #readEnvironment(unit: UnitFileSettings): Promise<ReadonlyMap<string, string>> {
    const words = listEffectiveSettings(unit, 'Environment').flatMap(({ value }) => tokenizeShellWords(value));
    const lines = expandShellWords(words, { variables: new Map(), args: [] });
    for (const { value } of listEffectiveSettings(unit, 'WorkingDirectory'))
      lines.push(`PWD=${value.replace(/^-/, '')}`);
    for (const { value } of listEffectiveSettings(unit, 'EnvironmentFile'))
      lines.push((await this.#sources.reader.read(resolve('/', value.replace(/^-/, '')))) ?? '');
    return parseEnvironmentFile(lines.join('\n'));
  }

  #record({ stack }: Frame, daemon?: string): void {
    this.actions.push({ stack, daemon });
  }

  /** Follows commands that stand within the current one, as after `sh -c`. */
  #traceText(text: string, frame: Frame): Promise<void> {
    return this.#traceAll(parseShellScript(text, frame.stack.at(-1)?.line), frame);
  }

  async #traceAll(statements: readonly ShellStatement[], frame: Frame): Promise<void> {
    for (const statement of statements) {
      this.#steps++;
      const isOverLimit = this.#steps > limits.steps || frame.stack.length > limits.depth;
      // Whatever muster leaves unread may be work that the node needs.
      if (isOverLimit || this.#sources.reader.recordIfOverdue()) {
        this.#record(frame);
        return;
      }
      if (endsBlock(statement)) return;
      await this.#traceStatement(statement, frame);
    }
  }

  async #traceStatement(statement: ShellStatement, frame: Frame): Promise<void> {
    switch (statement.type) {
      case 'command':
        return this.#traceCommand(statement, frame);
      case 'block':
        return this.#traceAll(statement.body, frame);
      case 'background':
        return this.#traceAll(statement.body, { ...frame, isDetached: true });
      case 'function':
        frame.functions.set(statement.name, { file: frame.file, body: statement.body });
        return;
      case 'case':
        for (const body of branchesTaken(statement, frame)) await this.#traceAll(body, frame);
        return;
      case 'for': {
        const items = expandShellWords(statement.items.slice(0, limits.words), frame).slice(0, limits.words);
        for (const item of items.length > 0 ? items : [unknownValueMarker]) {
          frame.variables.set(statement.name, item);
          await this.#traceAll(statement.body, frame);
        }
      }
    }
  }

  async #traceCommand(command: ParsedShellCommand, caller: Frame): Promise<void> {
    const words = command.words.slice(0, limits.words);
    const isDeclaration = /^(export|local|readonly|declare|typeset)$/.test(words[0] ?? '');
    const program = isDeclaration ? undefined : words.find(word => !isShellAssignment(word));
    const rest = program === undefined ? [] : words.splice(words.indexOf(program));

    const { file, syntax } = caller;
    const place = this.#places.get(command) ?? { file, syntax, line: command.line, word: program ?? '' };
    this.#places.set(command, place);
    const frame = { ...caller, stack: [...caller.stack, place] };

    // `true` before a command would not switch off its substitutions, so they do not count as called by it.
    const around = { ...caller, stack: [...caller.stack, { ...place, word: '' }] };
    for (const text of [...words, ...rest].flatMap(word => findCommandSubstitutions(word)))
      await this.#traceText(text, around);
    for (const word of words.filter(isShellAssignment)) applyShellAssignment(word, frame);
    if (expandShellWords(command.outputs, frame).some(path => !passiveOutputs.test(path))) this.#record(caller);
    const argv = expandShellWords(rest, frame).slice(0, limits.words);
    const isHandedOver = argv.some(word => basename(word) === 'systemd-run');
    await this.#traceCall(stripWrapperCommands(argv), isHandedOver ? { ...frame, isDetached: true } : frame);
  }

  async #traceCall(argv: readonly string[], frame: Frame): Promise<void> {
    const [program = '', ...args] = argv;
    const called = frame.functions.get(program);
    if (called)
      return this.#traceAll(called.body, { ...frame, file: called.file, args: [frame.args[0] ?? '', ...args] });

    switch (basename(program)) {
      case 'shift':
        frame.args.splice(1, Number(args[0] ?? 1));
        return;
      case 'cd':
        frame.variables.set('PWD', resolveInScope(frame, args.at(-1) ?? '~'));
        return;
      case 'wait':
        if (!frame.isDetached) this.awaitedCommands.push(...this.#detachedCommands.splice(0));
        return;
      case 'eval':
        return this.#traceText(args.join(' '), frame);
      case '.':
      case 'source':
        return this.#traceSourced(resolveInScope(frame, args[0] ?? ''), frame);
      case 'run-parts':
        return this.#traceParts(resolveInScope(frame, args.at(-1) ?? ''), frame);
      default:
        return this.#traceProgram(argv, frame);
    }
  }

  async #traceProgram(argv: readonly string[], frame: Frame): Promise<void> {
    if (isWaitTestOrLogCommand(argv)) return;
    if (frame.isDetached) this.#detachedCommands.push(argv);
    else this.awaitedCommands.push(argv);
    const units = listUnitsStartedByCommand(argv, this.#sources.isOwnName);
    if (units.length > 0) return this.#traceStarts(units, frame);
    if (isClusterStopCommand(argv, this.#sources.isOwnName)) {
      this.actions.push({ stack: frame.stack, daemon: undefined, isStop: true });
      return;
    }

    const [program = '', ...args] = argv;
    const name = basename(program);
    // These tools are scripts too, and contain the commands for all their verbs.
    if (['pcs', 'crm', 'service', 'invoke-rc.d'].includes(name)) {
      this.#record(frame);
      return;
    }
    if (![shells, pythons, /^(su|runuser)$/].some(names => names.test(name))) return this.#traceScript(argv, frame);

    const option = args.findIndex(word => /^-[a-z]*c[a-z]*$/.test(word));
    const operand = args.findIndex(word => !word.startsWith('-') && word !== 'pipefail');
    const isInline = option >= 0 && (option < operand || ['su', 'runuser'].includes(name));
    if (!isInline) return this.#traceScript(args.slice(operand), frame, name);
    const [text = '', ...rest] = args.slice(option + 1);
    return this.#traceText(pythons.test(name) ? translatePythonToShell(text) : text, { ...frame, args: rest });
  }

  async #traceStarts(units: readonly string[], frame: Frame): Promise<void> {
    const names = new Set(units);
    for (const name of names) {
      if (clusterDaemonUnits.includes(name)) this.#record(frame, name);
      if ([...clusterDaemonUnits, ...auxiliaryClusterUnits].includes(name)) continue;

      this.#record(frame);
      const unit = await readUnitFileSettings(name, this.#sources.unitPaths, this.#sources.reader);
      if (!unit) continue;
      if (name.endsWith('.target')) for (const member of listUnitsPulledInBy(unit)) names.add(member);
      await this.traceUnit(unit, frame.stack);
    }
  }

  async #traceParts(folder: string, frame: Frame): Promise<void> {
    // Other scripts may come into the folder later, so its line must stay.
    this.#record(frame);
    for (const path of await listRunPartsFiles(folder, this.#sources.reader)) await this.#traceScript([path], frame);
  }

  async #traceSourced(file: string, frame: Frame): Promise<void> {
    if (initLibraries.test(file)) return;
    const text = await this.#sources.reader.read(file);
    if (text === undefined) this.#record(frame);
    else await this.#traceFile(text, { ...frame, file });
  }

  async #traceScript([program = '', ...args]: readonly string[], caller: Frame, interpreter?: string): Promise<void> {
    const file = interpreter === undefined ? await this.#findProgram(program, caller) : resolveInScope(caller, program);
    const text = file && (await this.#sources.reader.read(file));
    if (!file || !text) {
      this.#record(caller);
      return;
    }

    const language =
      interpreter ??
      basename(stripWrapperCommands(tokenizeShellWords(/^#!(.{1,255})/.exec(text)?.[1] ?? 'sh'))[0] ?? '');
    const frame = { ...caller, ...newFrame(file, caller.stack, caller.variables), args: [file, ...args] };
    if (pythons.test(language)) await this.#traceFile(translatePythonToShell(text), { ...frame, syntax: 'python' });
    else if (shells.test(language)) await this.#traceFile(text, frame);
    else this.#record(caller);
  }

  /** Parsing counts towards the limit, because a script may call a long one many times. */
  #traceFile(text: string, frame: Frame): Promise<void> {
    this.#steps += text.length / 200;
    return this.#traceAll(parseShellScript(text), frame);
  }

  async #findProgram(program: string, frame: Frame): Promise<string | undefined> {
    if (!/^[^\ufffd\n:]{1,255}$/.test(program)) return undefined;
    const folders = program.includes('/') ? [''] : (frame.variables.get('PATH') ?? '').split(':');
    for (const folder of folders) {
      const path = await this.#sources.reader.executable(resolveInScope(frame, folder, program));
      if (path !== undefined) return path;
    }
    return undefined;
  }
}

function endsBlock(statement: ShellStatement): boolean {
  if (statement.type !== 'command' || statement.isConditional) return false;
  return ['exit', 'return'].includes(statement.words[0] ?? '');
}

/** Returns the branches up to the first that certainly matches. A pattern with wildcards may match. */
function branchesTaken(
  { subject, branches }: ShellStatement & { type: 'case' },
  scope: ShellScope,
): (readonly ShellStatement[])[] {
  const valueOf = (word: string) => expandShellWords([word], scope).join(' ');
  const value = valueOf(subject);
  if (value.includes(unknownValueMarker)) return branches.map(({ body }) => body);

  const taken: (readonly ShellStatement[])[] = [];
  for (const { patterns, body } of branches) {
    const texts = patterns.map(valueOf);
    if (texts.includes(value)) return [...taken, body];
    if (texts.some(text => /[*?[\ufffd]/.test(text))) taken.push(body);
  }
  return taken;
}
