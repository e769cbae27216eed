/** Parses the command line, runs its verb and returns the exit status. */
import { Argument, Command, CommanderError, Option } from 'commander';
import { CommandContext } from '../commands/shared/command-context.ts';
import { overrideConsole, type CliContext } from '../commands/shared/process.ts';
import { printErrorText } from '../commands/shared/stderr.ts';
import type { CliOptionDefinition, CommonCliOptions, VerbDefinition, VerbName } from '../commands/verbs.ts';
import { helpOption, listCommonOptions, toolsHelpHeading, verbDefinitions } from '../commands/verbs.ts';
import { messageCatalogue, UserError } from '../lib/messages/catalogue.ts';
import { configProblemCatalogue } from '../lib/messages/config-problems.ts';
import { exitStatus, exitStatusMeanings, nagiosExitStatus } from '../lib/messages/exit-status.ts';
import { getErrorMessage } from '../lib/text/phrasing.ts';
import { shellLine } from '../lib/text/shell-quote.ts';
import { wrapText } from '../report/text/wrap.ts';
import {
  CommandLineError,
  createChoiceParser,
  rejectSingleDashLongOption,
  translateCommanderError,
} from './did-you-mean.ts';

/** A function that implements one subcommand, such as `muster status`, and returns the exit status. */
type Verb = (context: CommandContext<CommonCliOptions>, args: readonly string[]) => number | Promise<number>;

/** A verb's module loads on first use, so that `--help` is quick. */
const verbLoaders: Readonly<Record<VerbName, () => Promise<Verb>>> = {
  up: async () => (await import('../commands/up/up.ts')).runUpCommand,
  check: async () => (await import('../commands/check.ts')).runCheckCommand,
  plan: async () => (await import('../commands/plan.ts')).runPlanCommand,
  rehearse: async () => (await import('../commands/rehearse/rehearse.ts')).runRehearseCommand,
  status: async () => (await import('../commands/status/status.ts')).runStatusCommand,
  report: async () => (await import('../commands/report.ts')).runReportCommand,
  skip: async () => (await import('../commands/skip/skip.ts')).runSkipCommand,
  explain: async () => (await import('../commands/explain.ts')).runExplainCommand,
  down: async () => (await import('../commands/down/down.ts')).runDownCommand,
  release: async () => (await import('../commands/release.ts')).runReleaseCommand,
  init: async () => (await import('../commands/init/init.ts')).runInitCommand,
  install: async () => (await import('../commands/install/install.ts')).runInstallCommand,
  uninstall: async () => (await import('../commands/uninstall/uninstall.ts')).runUninstallCommand,
  completion: async () => (await import('../commands/completion/completion.ts')).runCompletionCommand,
  schema: async () => (await import('../commands/schema/schema.ts')).runSchemaCommand,
};

/** Imports the modules of all verbs, so that the V8 startup snapshot in the built executable contains them. */
export async function preloadVerbModules(): Promise<void> {
  await Promise.all(verbDefinitions.map(({ name }) => verbLoaders[name]()));
}

/** Runs `argv` (without node and script) and returns the exit status. A user's mistake never makes it throw. */
export async function runCli(argv: readonly string[], processContext: CliContext, version: string): Promise<number> {
  if (argv[0] !== 'status' || !argv.includes('--check')) return runVerb(argv, processContext, version);

  // `status --check` is a Nagios plugin, so report any error on stdout as UNKNOWN. Monitoring ignores stderr, and would
  // read the usage status 2 as CRITICAL.
  let problem = '';
  const context = overrideConsole(processContext, {
    errIsJournal: false,
    errIsTerminal: false,
    err: text => (problem += text),
  });
  const exitCode = await runVerb(argv, context, version, Infinity).catch((error: unknown) => {
    problem = getErrorMessage(error);
    return Infinity;
  });
  if (exitCode <= nagiosExitStatus.UNKNOWN) return exitCode;

  const { formatNagiosLine } = await import('../commands/status/output/nagios.ts');
  processContext.console.out(formatNagiosLine({ level: 'UNKNOWN', text: problem.trim() || 'interrupted' }));
  return nagiosExitStatus.UNKNOWN;
}

/**
 * Parses the command line and runs its subcommand. If `userErrorStatus` is given, it is the exit status for every
 * UserError, such as a wrong option, instead of that error's own status.
 */
async function runVerb(
  argv: readonly string[],
  processContext: CliContext,
  version: string,
  userErrorStatus?: number,
): Promise<number> {
  const { console } = processContext;
  // Collect the codes of all printed messages, so that the output on a terminal can end with `more: muster explain
  // CODE`.
  const codes = new Set<string>();
  const err = (text: string) => {
    for (const [, code = ''] of text.matchAll(/^(?:muster|.+:\d+:\d+): ([a-z-]+): /gm))
      if (code in messageCatalogue || code in configProblemCatalogue) codes.add(code);
    console.err(text);
  };
  const context = overrideConsole(processContext, { err });

  const words = dropHelpBeforeUnknownVerb(argv);
  let exitCode = 0;
  const program = createCommanderProgram(context, version, code => (exitCode = code), words);
  try {
    rejectSingleDashLongOption(words);
    await program.parseAsync(words, { from: 'user' });
  } catch (error) {
    // commander throws after it has shown the help or the version.
    if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : (userErrorStatus ?? exitStatus.usage);
    if (!(error instanceof UserError)) throw error;
    printErrorText(context.console, `muster: ${error.code}: ${error.message}`);
    if (error instanceof CommandLineError) return userErrorStatus ?? exitStatus.usage;
    exitCode = userErrorStatus ?? error.exitCode;
  }

  const quiet = program.commands.some(verb => verb.opts<CommonCliOptions>().quiet);
  if (!quiet && console.errIsTerminal && codes.size > 0) console.err(`more: muster explain ${shellLine([...codes])}\n`);
  return exitCode;
}

/** `help chek` becomes `chek`, so that muster suggests `check`. commander would only show the general help. */
function dropHelpBeforeUnknownVerb(argv: readonly string[]): readonly string[] {
  const [first, topic = '-'] = argv;
  if (first !== 'help' || topic.startsWith('-')) return argv;
  return verbDefinitions.some(({ name }) => name === topic) ? argv : argv.slice(1);
}

/**
 * Builds the commander parser. For speed, it defines options only for the verbs that appear in `argv`, or for all verbs
 * if `argv` is missing.
 */
export function createCommanderProgram(
  context: CliContext,
  version: string,
  onExit: (exitCode: number) => void,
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
    .addHelpText('after', () => renderHelpFooter(columns()))
    .configureOutput({ writeOut: console.out, writeErr: console.err, outputError: () => undefined })
    .configureOutput({ getOutHelpWidth: columns, getErrHelpWidth: columns })
    .commandsGroup(toolsHelpHeading)
    .helpCommand('help [verb]', 'Show this help or the help of a verb.')
    .configureHelp({ subcommandTerm: verb => `${verb.name()} ${verb.usage()}`.replace(' [options]', '') });
  throwOnExit(program, argv);

  for (const verb of verbDefinitions) {
    const command = program.command(verb.name).description(verb.description).helpGroup(verb.group);
    if ('argument' in verb) command.addArgument(createArgument(verb.name, verb.argument));
    if (argv && !argv.includes(verb.name)) continue;

    throwOnExit(command, argv);
    const ofAllVerbs = 'Options of all verbs:';
    for (const option of verb.options) command.addOption(createOption(option));
    for (const option of listCommonOptions(verb)) command.addOption(createOption(option).helpGroup(ofAllVerbs));
    command
      .addHelpOption(createOption(helpOption).helpGroup(ofAllVerbs))
      .addHelpText('after', `\nExamples:\n${renderExamples(verb.examples)}`)
      .action(async () => {
        const run = await verbLoaders[verb.name]();
        onExit(
          await run(new CommandContext<CommonCliOptions>(context, command.opts<CommonCliOptions>()), command.args),
        );
      });
  }
  return program;
}

/** Makes commander throw where it would exit. A mistake on the command line becomes a CommandLineError. */
function throwOnExit(command: Command, argv: readonly string[] = []): void {
  command.exitOverride(error => {
    if (error.exitCode === 0 || error.code === 'commander.help') throw error;
    throw new CommandLineError(...translateCommanderError(error, command, argv));
  });
}

function createArgument(
  verb: VerbName,
  { form, description, choices, default: defaultValue }: Required<VerbDefinition>['argument'],
): Argument {
  const argument = new Argument(form, description).default(defaultValue);
  return choices ? argument.choices(choices).argParser(createChoiceParser(`muster ${verb}`, choices)) : argument;
}

function createOption({
  flags,
  description,
  choices,
  default: defaultValue,
  repeatable,
  hidden = false,
}: CliOptionDefinition): Option {
  const option = new Option(flags, description).hideHelp(hidden).default(defaultValue);
  if (repeatable) option.argParser((value: string, before?: readonly string[]) => [...(before ?? []), value]);
  return choices ? option.choices(choices).argParser(createChoiceParser(`--${option.name()}`, choices)) : option;
}

/** Returns the part of `--help` below the options. */
function renderHelpFooter(columns: number): string {
  const firstSteps = renderExamples({
    'muster init': "write a first file from this node's configuration",
    'muster plan': 'show the start order and any problems',
    'muster check': 'test every prerequisite now',
    'muster install': 'let muster start the cluster from the next boot on',
    'muster up': 'start the node now; running services are left alone',
  });
  const statuses = exitStatusMeanings.flatMap(([status, meaning]) =>
    wrapText(`  ${status.padEnd(8)}  `, meaning, columns),
  );
  return `\nFirst steps:\n${firstSteps}\n\nExit status:\n${statuses.join('\n')}`;
}

function renderExamples(examples: VerbDefinition['examples']): string {
  const commands = Object.entries(examples);
  const width = Math.max(...commands.map(([command, what]) => (what === '' ? 0 : command.length)));
  return commands.map(([command, what]) => `  ${command.padEnd(width)}  ${what}`.trimEnd()).join('\n');
}
