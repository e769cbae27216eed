/**
 * The verbs and their options. The parser, `--help`, completion and the man page are made from this.
 */
import type { InferOptions } from '@commander-js/extra-typings';

/** The fields that an argument and an option have in common. */
export interface CliValueDefinition {
  readonly description: string;
  readonly choices?: readonly string[];
  readonly default?: string;
}

export interface CliOptionDefinition<Flags extends string = string> extends CliValueDefinition {
  /** The flags in commander's form: `-c, --config <file>`, `--without <name...>`. */
  readonly flags: Flags;
  /** True if the option may be given several times. */
  readonly repeatable?: boolean;
  /** True if the option is accepted but not shown. */
  readonly hidden?: boolean;
}

export interface VerbDefinition {
  readonly name: string;
  /** The heading under which `muster --help` lists the verb. */
  readonly group: string;
  readonly description: string;
  /**
   * The subcommand's positional argument. `form` is its notation in the help: `<name...>` for one or more names, or
   * square brackets if it is optional.
   */
  readonly argument?: CliValueDefinition & { readonly form: string };
  readonly options: readonly CliOptionDefinition[];
  /** The formats of `--format`; text and json by default. */
  readonly formats?: readonly string[];
  /** True if the help hides `--config` and `--user`, because this verb cannot use them. */
  readonly hidesFile?: boolean;
  /** The example commands, each with its purpose. */
  readonly examples: Readonly<Record<string, string>>;
}

/** Defines a command-line option. Keep its description to twelve words, as docs/wording.md requires. */
function option<Flags extends string>(
  flags: Flags,
  description: string,
  more?: Pick<CliOptionDefinition, 'choices' | 'default' | 'hidden'>,
): CliOptionDefinition<Flags> {
  return { flags, description, ...more };
}

function repeatable<Flags extends string>(flags: Flags, description: string) {
  return { flags, description, repeatable: true } as const;
}

const dailyWork = 'Daily work:';
const lookAhead = 'Test and plan, start nothing:';
const setUp = 'Set up:';
export const toolsHelpHeading = 'Help, editors and shells:';

export const helpOption = option('-h, --help', 'show this help');
const dryRun = option('--dry-run', 'show what would be done and change nothing; needs no root');

/** All subcommands of muster. Within each heading, `muster --help` lists them in this order. */
export const verbDefinitions = [
  {
    name: 'up',
    group: dailyWork,
    description: 'Wait for the prerequisites, start the services in order and check that each one works.',
    options: [
      option('--dry-run', 'wait as usual, but start nothing; needs no root'),
      option('--without <name...>', 'do not wait for these prerequisites; the node is then partly ready'),
      option('--recover', 'also restart active services that do not work; asks first'),
      option('-y, --yes', 'do not ask before --recover restarts anything'),
    ],
    examples: {
      'muster up': 'start the node',
      'muster up --dry-run': 'wait as at boot, but start nothing',
      'muster up --without nas': 'start although the NAS is down',
      'muster up --recover': 'repair a node whose services hang',
    },
  },
  {
    name: 'check',
    group: lookAhead,
    description: 'Test each prerequisite once. The exit status is 1 if a required one is unmet.',
    argument: { form: '[name...]', description: 'test only these prerequisites' },
    options: [],
    examples: { 'muster check': 'test all prerequisites', 'muster check data ring0': 'test two of them' },
  },
  {
    name: 'plan',
    group: lookAhead,
    description: 'Show the start order, the longest attempt and any problems of this node.',
    options: [
      option('--strict', 'exit with 1 for warnings too, not only for errors'),
      option('--fix', "first make systemd stop the file's units and mounts after pacemaker"),
    ],
    formats: ['text', 'json', 'dot'],
    examples: {
      'muster plan': '',
      'muster plan --fix': 'after you changed the file',
      'muster plan --format dot | dot -Tsvg >plan.svg': '',
    },
  },
  {
    name: 'rehearse',
    group: lookAhead,
    description: 'Simulate muster up in virtual time, with the faults you choose. Needs no root.',
    options: [
      repeatable('--delay <name=time>', 'meet this prerequisite only after this time'),
      repeatable('--never <name>', 'never meet this prerequisite'),
      repeatable(
        '--flap <name[=period]>',
        'this prerequisite comes and goes three times, then stays (default: every 2s)',
      ),
      repeatable('--fail <unit[:times]>', 'make this service fail to start: always, or so many times'),
      option('--shutdown-at <time>', 'shut the system down at this time'),
      option('--scenario <file>', 'read a scenario from this YAML file; other options override it'),
      option('--explore <count>', 'try COUNT random scenarios and show the simplest one for each outcome'),
      option('--seed <number>', 'random seed; the same seed repeats the run'),
    ],
    formats: ['text', 'json', 'svg', 'html'],
    examples: {
      'muster rehearse': 'a start without faults',
      'muster rehearse --delay data=5min --fail corosync:2': '',
      'muster rehearse --explore 1000': 'find out what can go wrong',
    },
  },
  {
    name: 'status',
    group: dailyWork,
    description: 'Show what the node is waiting for or how its last start ended, and the state of the services.',
    options: [
      option('-w, --watch', 'keep updating until Ctrl-C'),
      option('--cluster', 'show all nodes and the results they published (publish: true)'),
      option('--check', 'print one line and exit with 0 to 3, like Nagios plugins'),
    ],
    formats: ['text', 'json', 'prometheus'],
    examples: {
      'muster status': '',
      'muster status --watch': 'follow a start',
      'muster status --cluster': 'show all nodes',
      'muster status --check': 'for monitoring',
    },
  },
  {
    name: 'report',
    group: dailyWork,
    description: 'Show the report of the current run or an earlier one, list the runs, or compare them.',
    options: [
      option('--boot <which>', 'which boot: 0 (current), -1 (previous) or the start of its id'),
      option('--run <number>', 'which run of that boot; 1 is the first (default: the last)'),
      option('--list', 'list all kept runs, newest first'),
      option('--compare [with]', 'compare with the previous boot, another one (as in --boot) or all'),
    ],
    formats: ['text', 'json', 'junit', 'prometheus', 'svg', 'html'],
    examples: {
      'muster report -v': 'show every prerequisite',
      'muster report --list': 'list all kept runs',
      'muster report --boot -1': 'show the previous boot',
      'muster report --compare': 'what got slower?',
      'muster report --compare all': 'slower than usual?',
      'muster report --format junit >muster.xml': 'write a file for a CI system',
      'muster report --format html >boot.html': 'draw a timeline for a browser',
      "muster report --format json | jq '.services[].readyMs'": '',
    },
  },
  {
    name: 'explain',
    group: dailyWork,
    description: 'Show the cause of a message and what to do about it.',
    argument: { form: '[code...]', description: 'the code printed before a message; without a code, list all' },
    options: [],
    hidesFile: true,
    examples: { 'muster explain run-in-progress': '', 'muster explain': 'list all codes' },
  },
  {
    name: 'skip',
    group: dailyWork,
    description: 'Stop waiting for these prerequisites in the current run. The node then counts as partly ready.',
    argument: { form: '<name...>', description: 'prerequisites that the run waits for' },
    options: [],
    examples: { 'muster skip nas': 'start although the NAS is down' },
  },
  {
    name: 'down',
    group: dailyWork,
    description: 'Stop the services in reverse order, unless that would harm the cluster.',
    options: [
      option('--strict', 'refuse if a resource would stop, or this node would not return'),
      option('--may-stop <resource...>', 'accept that these resources, groups or clones stop with this node'),
      option('--force', 'stop without a question, even if it harms the cluster'),
      option('--dry-run', 'show what would be stopped and any objections; needs no root'),
    ],
    examples: {
      'muster down --dry-run': 'see whether the node can be stopped now',
      'muster down': 'stop it, for example before maintenance',
      'muster down --strict': 'stop it only if the other nodes take over',
    },
  },
  {
    name: 'release',
    group: dailyWork,
    description: 'Release a node that muster held after a crash, and start its cluster.',
    options: [option('--once', 'for one start in this boot; keeps the count of unclean boots')],
    examples: {
      'muster release': 'the cause of the crash is fixed',
      'muster release --once': 'try once, and keep counting crashes',
    },
  },
  {
    name: 'init',
    group: setUp,
    description: "Write a first prerequisites file from this node's configuration.",
    options: [
      option('--stdout', 'print the file instead of writing it'),
      option('--force', 'replace the file even if it was edited'),
      option('--require-storage', 'keep this node down until the storage of its resources is there'),
    ],
    examples: { 'muster init --stdout': 'see what it would write', 'muster init': '' },
  },
  {
    name: 'install',
    group: setUp,
    description: 'Let muster start the cluster from the next boot on. Starts nothing now.',
    options: [
      dryRun,
      option('--migrate', 'apply only what a package upgrade has to change', { hidden: true }),
      option('--refresh', 'write only the drop-ins that follow from the file', { hidden: true }),
    ],
    hidesFile: true,
    examples: { 'muster install --dry-run': 'see what it would change', 'muster install': '' },
  },
  {
    name: 'uninstall',
    group: setUp,
    description: 'Take muster out of the boot. The cluster stays enabled. Stops nothing.',
    options: [dryRun],
    hidesFile: true,
    examples: { 'muster uninstall --dry-run': '', 'muster uninstall': '' },
  },
  {
    name: 'schema',
    group: toolsHelpHeading,
    description: 'Print the JSON Schema of the prerequisites file, for your editor.',
    argument: {
      form: '[of]',
      description: 'the prerequisites file or a scenario for rehearse',
      choices: ['file', 'scenario'],
      default: 'file',
    },
    options: [],
    hidesFile: true,
    examples: { 'muster schema >muster.schema.json': '' },
  },
  {
    name: 'completion',
    group: toolsHelpHeading,
    description: 'Print a shell completion script.',
    argument: { form: '[shell]', description: 'your shell', choices: ['bash', 'zsh', 'fish'] },
    options: [
      option('--names <of>', 'print the names of this kind, one per line', {
        choices: ['prerequisites', 'services', 'codes', 'boots', 'comparisons'],
        hidden: true,
      }),
    ],
    hidesFile: true,
    examples: {
      'muster completion bash >/etc/bash_completion.d/muster': '',
      'muster completion zsh >/usr/local/share/zsh/site-functions/_muster': '',
      'muster completion fish >/etc/fish/completions/muster.fish': '',
      'source <(muster completion bash)': 'for this shell only',
    },
  },
] as const satisfies readonly VerbDefinition[];

export type VerbName = (typeof verbDefinitions)[number]['name'];

/** The values that commander parses from these options. `--may-stop <resource...>` gives `mayStop?: string[]`. */
type ParsedOptions<Definitions> = Definitions extends readonly [infer First extends CliOptionDefinition, ...infer Rest]
  ? InferOptions<
      ParsedOptions<Rest>,
      First['flags'],
      undefined,
      First extends { repeatable: true } ? string[] : undefined,
      false
    >
  : unknown;

/** The parsed options that every verb takes. `--format` has a default, so it is always set. */
export type CommonCliOptions = Readonly<ParsedOptions<ReturnType<typeof defineCommonOptions>> & { format: string }>;

/** All parsed options of one verb. */
export type VerbOptions<Name extends VerbName> = CommonCliOptions &
  Readonly<ParsedOptions<Extract<(typeof verbDefinitions)[number], { name: Name }>['options']>>;

export function listCommonOptions({
  formats = ['text', 'json'],
  hidesFile = false,
}: VerbDefinition): readonly CliOptionDefinition[] {
  return defineCommonOptions(formats, hidesFile);
}

function defineCommonOptions(formats: readonly string[], hidesFile: boolean) {
  return [
    option('-c, --config <file>', 'the prerequisites file (default: /etc/muster/muster.yaml and muster.d/*.yaml)', {
      hidden: hidesFile,
    }),
    option('--user', 'use your own systemd manager, as systemctl --user does', { hidden: hidesFile }),
    option('--format <format>', 'output format', { choices: formats, default: 'text' }),
    option('-q, --quiet', 'print nothing but errors and JSON'),
    option('-v, --verbose', 'show every prerequisite in reports, and events as JSON on stderr'),
    option('--plain', 'print progress line by line, for logs and screen readers'),
    option('--color <when>', 'use colours; auto means on a terminal, unless NO_COLOR is set', {
      choices: ['auto', 'always', 'never'],
      default: 'auto',
    }),
  ] as const;
}

interface FlagParts {
  /** The short flag, such as `-c`. */
  readonly short: string | undefined;
  /** The long flag, such as `--config`. */
  readonly long: string;
  /** The name of the option's value without brackets, if it takes a value. */
  readonly placeholder: string | undefined;
  /** True if the value may be left out. */
  readonly optional: boolean;
  /** True if the option takes several words as values. */
  readonly several: boolean;
}

export function parseOptionFlags(flags: string): FlagParts {
  const [, short, long = '', bracket, placeholder, dots] =
    /^(?:(-\w), )?(--[\w-]+)(?: ([<[])(.*?)(\.\.\.)?[>\]])?$/.exec(flags) ?? [];
  return { short, long, placeholder, optional: bracket === '[', several: dots !== undefined };
}

export type VisibleCliOption = CliOptionDefinition & FlagParts;

/** Returns all options that the help of a verb shows, including `--help`. */
export function listVisibleOptions(verb: VerbDefinition): VisibleCliOption[] {
  return [...verb.options, ...listCommonOptions(verb), helpOption]
    .filter(({ hidden }) => !hidden)
    .map(option => ({ ...option, ...parseOptionFlags(option.flags) }));
}
