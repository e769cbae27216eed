/** The command line: from its words to a verb and an exit status. */
import { Argument, Command, CommanderError, Option } from 'commander';
import { messageOf } from '../lib/words.ts';
import { messages, ToldError } from '../messages/catalogue.ts';
import { usage } from '../messages/entry.ts';
import { problems } from '../messages/problems.ts';
import { wrap } from '../report/text/layout.ts';
import type { CompletionOptions, Shell } from './completion.ts';
import { complain, tellOf, type CliContext, type CommonOptions } from './context.ts';
import { dashForgotten, explainUsage } from './did-you-mean.ts';
import type { DownOptions } from './down.ts';
import type { PlanOptions } from './plan.ts';
import type { RehearseOptions } from './rehearse.ts';
import type { ReleaseOptions } from './release.ts';
import type { ReportOptions } from './report.ts';
import type { InitOptions, InstallOptions } from './setup.ts';
import type { StatusOptions } from './status.ts';
import type { UpOptions } from './up.ts';
import {
  commonOptions,
  exitStatuses,
  forTools,
  verbs,
  type ArgumentDefinition,
  type OptionDefinition,
  type VerbDefinition,
  type VerbName,
} from './verbs.ts';

/** Runs `argv` (without node and script) and returns the exit status. A user's mistake never makes it throw. */
export function runCli(argv: readonly string[], context: CliContext, version: string): Promise<number> {
  return argv[0] === 'status' && argv.includes('--check')
    ? runAsPlugin(argv, context, version)
    : runVerb(argv, context, version);
}

/** Monitoring reads only stdout, and would take the exit status of wrong usage for a critical node. */
async function runAsPlugin(argv: readonly string[], given: CliContext, version: string): Promise<number> {
  let problem = '';
  const context: CliContext = {
    console: { ...given.console, errIsJournal: false, errIsTerminal: false, err: text => void (problem += text) },
    get system() {
      return given.system;
    },
  };
  const unknown = 3;
  const exitCode = await runVerb(argv, context, version, Infinity).catch((error: unknown) => {
    problem = messageOf(error);
    return Infinity;
  });
  if (exitCode <= unknown) return exitCode;
  const { checkLine } = await import('../report/status-document.ts');
  given.console.out(checkLine({ level: 'UNKNOWN', text: problem.trim() || 'interrupted' }));
  return unknown;
}

/** `refused`: the exit status for a command that muster refuses, in place of that of its message. */
async function runVerb(argv: readonly string[], given: CliContext, version: string, refused?: number): Promise<number> {
  const { context, tellMore } = noteCodes(given);
  let exitCode = 0;
  const words = withoutHelpOfNone(argv);
  const program = createProgram(
    context,
    version,
    code => {
      exitCode = code;
    },
    words,
  );
  try {
    const mistaken = dashForgotten(words);
    if (mistaken) throw new ToldError(...mistaken);
    await program.parseAsync(words, { from: 'user' });
  } catch (error) {
    // Help, or a typing error whose message says it all.
    if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : (refused ?? usage);
    if (!(error instanceof ToldError)) throw error;
    complain(context, `muster: ${error.code}: ${error.message}`);
    exitCode = refused ?? error.exitCode;
  }
  if (!program.commands.some(verb => verb.opts<CommonOptions>().quiet === true)) tellMore();
  return exitCode;
}

/** `help chek` becomes `chek`, so that muster suggests `check`. commander would only show the general help. */
function withoutHelpOfNone(argv: readonly string[]): readonly string[] {
  const [first, verb = '-'] = argv;
  const isOfNone = first === 'help' && !verb.startsWith('-') && !verbs.some(({ name }) => name === verb);
  return isOfNone ? argv.slice(1) : argv;
}

/**
 * Builds the command line. Only verbs in `argv` get their options, because building all of them takes longer than reading the prerequisites
 * file. Without `argv`, all verbs get them.
 */
export function createProgram(
  context: CliContext,
  version: string,
  done: (exitCode: number) => void,
  argv?: readonly string[],
): Command {
  const { console } = context;
  const columns = () => Math.min(100, console.columns());
  const program = new Command('muster')
    .usage('VERB [options]')
    .description(
      'Starts a Linux HA cluster node in order: waits for its prerequisites, starts corosync, pacemaker and pcsd, and checks that each one works.',
    )
    .version(version, '-V, --version', 'print the version')
    .helpOption('-h, --help', 'show this help; for a verb: muster VERB --help')
    .addHelpText('after', () => afterHelp(columns()))
    .exitOverride()
    .configureOutput({
      writeOut: text => console.out(text),
      writeErr: text => console.err(text),
      getOutHelpWidth: columns,
      getErrHelpWidth: columns,
      outputError: tellUsage(context, argv),
    })
    .commandsGroup(forTools)
    .helpCommand('help [verb]', 'Show this help or the help of a verb.')
    .configureHelp({ subcommandTerm: verb => [verb.name(), ...verb.registeredArguments.map(formOf)].join(' ') });
  const actions = actionsOf(async run => done(await run(context)));
  for (const verb of verbs) {
    const command = addVerb(program, verb, actions[verb.name], tellUsage(context, argv, verb));
    if (argv === undefined || argv.includes(verb.name)) addOptions(command, verb);
  }
  return program;
}

const ofAllVerbs = 'Options of all verbs:';

function addVerb(program: Command, verb: VerbDefinition, action: Action, tell: (text: string) => void): Command {
  const { name, description, argument, group } = verb;
  const command = program
    .command(name)
    .description(description)
    .helpGroup(group)
    .addHelpOption(new Option('-h, --help', 'show this help').helpGroup(ofAllVerbs))
    .addHelpText('after', afterVerbHelp(verb))
    .configureOutput({ outputError: tell })
    .action(action);
  return argument ? command.addArgument(argumentOf(argument)) : command;
}

function addOptions(command: Command, verb: VerbDefinition): void {
  for (const option of verb.options) command.addOption(optionOf(option));
  for (const option of commonOptions(verb)) command.addOption(optionOf(option).helpGroup(ofAllVerbs));
}

function formOf(argument: Argument): string {
  const name = `${argument.name()}${argument.variadic ? '...' : ''}`;
  return argument.required ? `<${name}>` : `[${name}]`;
}

function tellUsage(context: CliContext, argv: readonly string[] = [], verb?: VerbDefinition) {
  return (text: string) => tellOf(context, ...explainUsage(text, verb, argv));
}

function argumentOf({ form, description, choices, default: usual }: ArgumentDefinition): Argument {
  const argument = new Argument(form, description);
  if (choices) argument.choices(choices);
  return usual === undefined ? argument : argument.default(usual);
}

function optionOf({ flags, description, choices, default: usual, each, hidden }: OptionDefinition): Option {
  const option = new Option(flags, description).hideHelp(hidden === true);
  if (choices) option.choices(choices);
  if (each) option.argParser((value: string, before?: readonly string[]) => [...(before ?? []), value]);
  return usual === undefined ? option : option.default(usual);
}

type Action = Parameters<Command['action']>[0];

const load = {
  up: () => import('./up.ts'),
  check: () => import('./check.ts'),
  plan: () => import('./plan.ts'),
  rehearse: () => import('./rehearse.ts'),
  status: () => import('./status.ts'),
  report: () => import('./report.ts'),
  skip: () => import('./skip.ts'),
  explain: () => import('./explain.ts'),
  down: () => import('./down.ts'),
  release: () => import('./release.ts'),
  init: () => import('./setup.ts'),
  install: () => import('./setup.ts'),
  uninstall: () => import('./setup.ts'),
  completion: () => import('./completion.ts'),
  schema: () => import('./schema.ts'),
} satisfies Record<VerbName, () => Promise<unknown>>;

/** Loads all verbs, so that the snapshot of the executable contains them. */
export async function loadVerbs(): Promise<void> {
  await Promise.all(Object.values(load).map(verb => verb()));
}

function actionsOf(
  finish: (verb: (context: CliContext) => Promise<number>) => Promise<void>,
): Readonly<Record<VerbName, Action>> {
  return {
    up: (options: UpOptions) => finish(async c => (await load.up()).up(options, c)),
    check: (names: string[], options: CommonOptions) =>
      finish(async c => (await load.check()).check(names, options, c)),
    plan: (options: PlanOptions) => finish(async c => (await load.plan()).plan(options, c)),
    rehearse: (options: RehearseOptions) => finish(async c => (await load.rehearse()).rehearse(options, c)),
    status: (options: StatusOptions) => finish(async c => (await load.status()).status(options, c)),
    report: (options: ReportOptions) => finish(async c => (await load.report()).report(options, c)),
    skip: (names: string[], options: CommonOptions) => finish(async c => (await load.skip()).skip(names, options, c)),
    explain: (codes: string[], options: CommonOptions) =>
      finish(async c => (await load.explain()).explain(codes, options, c)),
    down: (options: DownOptions) => finish(async c => (await load.down()).down(options, c)),
    release: (options: ReleaseOptions) => finish(async c => (await load.release()).release(options, c)),
    init: (options: InitOptions) => finish(async c => (await load.init()).init(options, c)),
    install: (options: InstallOptions) => finish(async c => (await load.install()).install(options, c)),
    uninstall: (options: InstallOptions) => finish(async c => (await load.uninstall()).uninstall(options, c)),
    completion: (shell: Shell | undefined, options: CompletionOptions) =>
      finish(async c => (await load.completion()).completion(shell, options, c)),
    schema: (of: 'file' | 'scenario') => finish(async c => (await load.schema()).schema(of, c)),
  };
}

// The part of `--help` below the options, which commander prints.

const firstSteps = [
  ['muster init', "write a first file from this node's configuration"],
  ['muster plan', 'show the start order and any problems'],
  ['muster check', 'test every prerequisite now'],
  ['muster install', 'let muster start the cluster from the next boot on'],
  ['muster up', 'start the node now; running services are left alone'],
] as const;

function afterHelp(columns: number): string {
  const statuses = exitStatuses.flatMap(([status, meaning]) => wrap(`  ${status.padEnd(8)}  `, meaning, columns));
  return `\nFirst steps:\n${commandLines(firstSteps)}\n\nExit status:\n${statuses.join('\n')}`;
}

function afterVerbHelp({ examples }: VerbDefinition): string {
  return `\nExamples:\n${commandLines(examples)}`;
}

function commandLines(commands: VerbDefinition['examples']): string {
  const explained = commands.filter(([, what]) => what !== '');
  const width = Math.max(0, ...explained.map(([command]) => command.length));
  return commands.map(([command, what]) => `  ${command.padEnd(width)}  ${what}`.trimEnd()).join('\n');
}

interface Told {
  /** Notes the codes of the messages that are printed. */
  readonly context: CliContext;
  /** Prints the command that explains them. */
  readonly tellMore: () => void;
}

/** Ends the output on a terminal with the command that explains the messages in it. */
function noteCodes(given: CliContext): Told {
  const { console } = given;
  const codes = new Set<string>();
  const err = (text: string) => {
    for (const [, code = ''] of text.matchAll(/^(?:muster|.+:\d+:\d+): ([a-z-]+): /gm))
      if (code in messages || code in problems) codes.add(code);
    console.err(text);
  };
  return {
    context: {
      console: { ...console, err },
      get system() {
        return given.system;
      },
    },
    tellMore() {
      if (console.errIsTerminal && codes.size > 0) console.err(`more: muster explain ${[...codes].join(' ')}\n`);
    },
  };
}
