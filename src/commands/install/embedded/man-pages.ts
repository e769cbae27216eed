/** Makes the man pages. The program carries only the finished texts (src/commands/install/embedded/texts.ts). */
import { readFileSync } from 'node:fs';
import { durationPattern } from '../../../lib/duration.ts';
import { exitStatusMeanings } from '../../../lib/messages/exit-status.ts';
import { prerequisiteKinds } from '../../../prerequisites/spec.ts';
import { buildConfigJsonSchema, isBooleanSchemaField, type JsonSchema } from '../../schema/json-schema.ts';
import {
  listCommonOptions,
  parseOptionFlags,
  verbDefinitions,
  type CliOptionDefinition,
  type VerbDefinition,
} from '../../verbs.ts';

// Makes muster(8) from the definitions of the verbs.

const description = [
  '`muster` starts a Linux HA cluster node in order. The file `muster.yaml`(5) lists what the node needs first, such as its storage and its ring address. muster waits for exactly that, starts corosync, pacemaker and pcsd, checks that each one works, and reports what happened and what to do.',
  'After `muster install`, `muster.service` runs `muster up` at every boot. You can also run `muster up` by hand. It does not restart services that already run, but checks them.',
  'At boot, muster keeps trying until every required prerequisite is met. To see what it waits for, run `muster status`. To end the wait for one, run `muster skip`. A waiting boot uses a changed file after 5 seconds, or at once after SIGHUP.',
  'Results go to stdout, everything else goes to stderr. With `--format json`, stdout is a single JSON document. Write options after the verb.',
];

const files: readonly (readonly [path: string, what: string])[] = [
  ['/etc/muster/muster.yaml', 'the prerequisites file'],
  [
    '/etc/muster/muster.d/*.yaml',
    'more settings, read in the order of their names; a later file overrides an earlier one',
  ],
  ['/usr/share/doc/muster/', 'the manual and the examples, if muster comes from a package'],
  ['/run/muster/state.json', 'the current run, or the last one of this boot'],
  ['/var/lib/muster/boots/', 'the runs of the last 50 boots, one file per boot'],
  ['/var/lib/muster/overflow/', 'the records of this boot that a full /run did not take'],
  ['/var/lib/muster/install.json', 'what `muster install` changed, for `muster uninstall`'],
  ['/var/lib/muster/old-boot.json', 'how the node booted before muster, for `muster uninstall`'],
  ['/etc/systemd/system/muster.service', 'the boot unit; a package has its units in `/usr/lib/systemd/system`'],
  ['/etc/systemd/system/muster-guard.service', 'the unit that notices crashes, for the rejoin guard'],
  ['/etc/systemd/system/muster-gate.service', 'holds the enabled daemons back until muster starts them'],
  ['/etc/systemd/system/muster-fallback.service', 'starts the enabled cluster if muster cannot run'],
  [
    '/etc/systemd/system/muster-stop-order.target.d/60-muster.conf',
    'makes systemd stop storage and network after pacemaker',
  ],
];

const environment: readonly (readonly [name: string, what: string])[] = [
  ['MUSTER_DEBUG', '`1` logs each program, each request to systemd and each ignored error to stderr'],
  ['NO_COLOR', 'turns colours off, unless `--color` is given'],
  ['LC_ALL, LC_CTYPE, LANG', 'decide whether lines are drawn in UTF-8 or in ASCII'],
  [
    'DBUS_SESSION_BUS_ADDRESS, XDG_RUNTIME_DIR',
    'with `--user`: the socket of your systemd manager, and the folder for the current run',
  ],
  ['XDG_STATE_HOME', 'with `--user`: the folder for reports (default: `~/.local/state`)'],
];

const seeAlso = ['muster.yaml(5)', 'systemd(1)', 'systemctl(1)', 'corosync(8)', 'corosync.conf(5)', 'pacemakerd(8)']
  .concat('crm_mon(8)', 'crm(8)', 'pcs(8)')
  .toSorted();

export function renderMusterManPage(version: string, date: string): string {
  const [first] = verbDefinitions;
  const all: readonly VerbDefinition[] = verbDefinitions;
  const groups = [...Map.groupBy(all, ({ group }) => group)];
  return page(
    { name: 'muster', section: 8, version, date },
    ...section('NAME', String.raw`muster \- start a Linux HA cluster node in order`),
    ...section(
      'SYNOPSIS',
      `${formatRoffBold('muster')} ${italic('VERB')} [${italic('options')}]`,
      '.br',
      `${formatRoffBold('muster')} [${italic('VERB')}] ${formatRoffBold('--help')}`,
      '.br',
      formatRoffBold('muster --version'),
    ),
    ...section('DESCRIPTION', ...paragraphs(description)),
    ...section(
      'VERBS',
      ...groups.flatMap(([title, members]) => subsection(title.replace(/:$/, ''), ...members.flatMap(verbLines))),
    ),
    ...section(
      'OPTIONS',
      formatRoffProse(
        'Every verb takes these options. `explain`, `install`, `uninstall`, `schema` and `completion` need no prerequisites file and ignore or refuse `--config` and `--user`. A verb with more formats than `text` and `json` lists them above.',
      ),
      ...optionLines(listCommonOptions(first)),
      item(`${formatRoffBold('-h')}, ${formatRoffBold('--help')}`, formatRoffProse('show the help of the verb')),
    ),
    ...section(
      'EXIT STATUS',
      ...exitStatusMeanings.map(([status, meaning]) => item(formatRoffBold(status), formatRoffProse(meaning))),
    ),
    ...section('ENVIRONMENT', ...environment.map(([name, what]) => item(formatRoffBold(name), formatRoffProse(what)))),
    ...section('FILES', ...files.map(([path, what]) => item(italic(path), formatRoffProse(what)))),
    ...section(
      'EXAMPLES',
      ...all
        .flatMap(({ examples }) => Object.entries(examples))
        .flatMap(([command, what]) => (what === '' ? [] : [item(formatRoffBold(command), formatRoffProse(what))])),
    ),
    ...section('SEE ALSO', seeAlso.map(reference).join(',\n')),
  );
}

function reference(name: string): string {
  const [title = '', number = ''] = name.split(/[()]/);
  return `${formatRoffBold(title)}(${number})`;
}

function paragraphs(texts: readonly string[]): string[] {
  return texts.flatMap(text => ['.PP', formatRoffProse(text)]).slice(1);
}

function verbLines(verb: VerbDefinition): string[] {
  const { name, description: what, argument, options, formats } = verb;
  const ownFormat = formats ? listCommonOptions(verb).filter(({ choices }) => choices === formats) : [];
  const words = argument ? ` ${argument.form.replaceAll(/[\w]+/g, word => italic(word))}` : '';
  return [
    item(`${formatRoffBold(`muster ${name}`)} [${italic('options')}]${words}`, formatRoffProse(what)),
    ...indent(...optionLines([...options, ...ownFormat])),
  ];
}

function optionLines(options: readonly CliOptionDefinition[]): string[] {
  return options
    .filter(({ hidden }) => hidden !== true)
    .map(({ flags, description: what, choices, default: usual }) => {
      const { short, long, placeholder, several } = parseOptionFlags(flags);
      const names = [short, long].flatMap(flag => (flag === undefined ? [] : [formatRoffBold(flag)])).join(', ');
      const value = placeholder === undefined ? '' : ` ${italic(`${placeholder}${several ? '...' : ''}`)}`;
      const words = choices ? `: ${choices.map(word => `\`${word}\``).join(', ')}` : '';
      return item(
        `${names}${value}`,
        formatRoffProse(`${what}${words}${usual === undefined ? '' : ` (default: \`${usual}\`)`}`),
      );
    });
}

// Makes muster.yaml(5) from the JSON Schema, which comes from the rules that validate the file.

const fileDescription = [
  '`/etc/muster/muster.yaml` lists what must be there before `muster`(8) starts the cluster on this node, and how muster starts it. muster then reads the files `/etc/muster/muster.d/*.yaml` in the order of their names. A prerequisite, service or field in a later file replaces the one of the same name. `--config` reads another file instead, without `muster.d`.',
  'If the file is invalid, `muster up` shows every problem with its place and starts nothing. A boot then uses the last valid file. As root, muster refuses a file that other users can write.',
  'Write a duration as for systemd: `500ms`, `30s`, `5m`, `1min 30s`. `muster schema` prints the JSON Schema of the file, for your editor.',
];

export function renderConfigManPage(version: string, date: string): string {
  const schema = buildConfigJsonSchema();
  const { prerequisites, services, ...top } = getProperties(schema);
  const { kinds: described, service, ...common } = schema['definitions'] as Record<string, JsonSchema>;
  const fields = (of: JsonSchema | undefined) => Object.entries(getProperties(of)).flatMap(fieldLines);
  const named = (...names: readonly string[]) => names.flatMap(name => fieldLines([name, common[name] ?? {}]));
  const byKey = (described ?? {}) as Record<string, JsonSchema>;
  return page(
    { name: 'muster.yaml', section: 5, version, date },
    ...section('NAME', String.raw`muster.yaml \- what a cluster node needs before muster starts it`),
    ...section('SYNOPSIS', '.I /etc/muster/muster.yaml', '.br', '.I /etc/muster/muster.d/*.yaml'),
    ...section('DESCRIPTION', ...paragraphs(fileDescription)),
    ...section(
      'FIELDS',
      ...Object.entries({ ...top, prerequisites, services }).flatMap(([name, field]) =>
        fieldLines([name, field ?? {}]),
      ),
    ),
    ...section(
      'PREREQUISITES',
      formatRoffProse('Each prerequisite has a name of your choice and exactly one kind. It may also have:'),
      ...named('timeout', 'required', 'after', 'stable', 'description'),
      '.PP',
      formatRoffProse('If muster has to poll, because there is no event to wait for, it may have:'),
      ...named('every', 'backoff'),
    ),
    ...section(
      'KINDS',
      ...Object.values(prerequisiteKinds).flatMap(({ key, polled }) => kindLines(key, byKey[key] ?? {}, polled)),
    ),
    ...section(
      'SERVICES',
      formatRoffProse(
        'A service is a name, or a mapping with the fields below. muster knows when corosync, corosync-qdevice, pacemaker, pacemaker_remote and pcsd are ready.',
      ),
      ...fields(service),
    ),
    ...section(
      'EXAMPLES',
      formatRoffProse('This is the file that `muster install` writes if there is none:'),
      // Its first lines name the schema, whose place depends on the way of installation.
      ...formatRoffVerbatim(
        readFileSync(new URL('../../../../examples/muster.yaml', import.meta.url), 'utf8').replace(/^.*\n#\n/, ''),
      ),
    ),
    ...section('SEE ALSO', ['muster(8)', 'corosync.conf(5)', 'systemd.unit(5)'].toSorted().map(reference).join(',\n')),
  );
}

function kindLines(key: string, schema: JsonSchema, polled: boolean | 'as-parts'): string[] {
  const { [key]: main = {}, ...own } = getProperties(schema);
  const ownWay = polled ? 'polled' : 'watched by events';
  const how = polled === 'as-parts' ? 'watched like its parts' : ownWay;
  return subsection(
    `${key}: ${describeValues(main)}`.trimEnd(),
    formatRoffProse(`${sentence(main['description'])} (${how}).`),
    ...Object.entries({ ...own, ...getProperties(main) }).flatMap(fieldLines),
  );
}

function fieldLines([name, field]: readonly [string, JsonSchema]): string[] {
  const meanings = (field['enumDescriptions'] ?? []) as readonly string[];
  const choices = (field['enum'] ?? []) as readonly unknown[];
  const usual = 'default' in field ? ` (default: \`${plain(field['default'])}\`)` : '';
  return [
    item(
      `${formatRoffBold(`${name}:`)} ${escapeRoff(describeValues(field))}`.trimEnd(),
      formatRoffProse(`${sentence(field['description'])}${usual}`),
    ),
    ...indent(
      ...meanings.map((meaning, i) => item(formatRoffBold(plain(choices[i])), formatRoffProse(meaning))),
      ...Object.entries(getProperties(field)).flatMap(fieldLines),
    ),
  ];
}

/** The allowed values, or an example. */
function describeValues(field: JsonSchema): string {
  if (isBooleanSchemaField(field)) return 'true|false';
  if (field['pattern'] === durationPattern.source) return 'DURATION';
  if (field['type'] === 'integer' || (field['type'] === 'number' && !('const' in field))) return 'NUMBER';
  const words = (field['enum'] ?? [field['const'] ?? (field['examples'] as unknown[] | undefined)?.[0]]) as unknown[];
  return [...new Set(words.filter(word => word !== undefined).map(plain))].join('|');
}

function getProperties(schema: JsonSchema | undefined): Readonly<Record<string, JsonSchema>> {
  return (schema?.['properties'] ?? {}) as Record<string, JsonSchema>;
}

function sentence(text: unknown): string {
  return typeof text === 'string' ? text.replace(/^\w/, first => first.toUpperCase()) : '';
}

function plain(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value).replaceAll('","', '", "');
}

// Writes text for man pages with the macros of man(7), and escapes everything else.

const special: Readonly<Record<string, string>> = {
  '\\': String.raw`\e`,
  '-': String.raw`\-`,
  "'": String.raw`\(aq`,
  '"': String.raw`\(dq`,
  '`': String.raw`\(ga`,
  '^': String.raw`\(ha`,
  '~': String.raw`\(ti`,
};

/** Escapes one line, so that troff finds no requests in it. */
export function escapeRoff(text: string): string {
  return text
    .replaceAll(/\s+/g, ' ')
    .replaceAll(/[\\'"`^~-]/g, character => special[character] ?? character)
    .replaceAll(/[^ -~]/gu, character => String.raw`\[u${formatCodePoint(character)}]`)
    .replace(/^\./, String.raw`\&.`);
}

function formatCodePoint(character: string): string {
  return (character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0');
}

export function formatRoffBold(text: string): string {
  return String.raw`\fB${escapeRoff(text)}\fR`;
}

function italic(text: string): string {
  return String.raw`\fI${escapeRoff(text)}\fR`;
}

/** Makes words in backticks bold. */
export function formatRoffProse(text: string): string {
  return foldSource(
    text
      .split('`')
      .map((part, i) => (i % 2 === 1 ? formatRoffBold(part) : escapeRoff(part)))
      .join(''),
  );
}

/** Folds the source at 80 columns, and protects lines that look like requests of troff. */
function foldSource(text: string): string {
  const lines: string[] = [];
  let line = '';
  for (const word of text.split(' ')) {
    if (line !== '' && line.length + 1 + word.length > 78) {
      lines.push(line);
      line = '';
    }
    line += line === '' ? word.replace(/^(?=\.)/, String.raw`\&`) : ` ${word}`;
  }
  return [...lines, line].join('\n');
}

/** `.TP`: a term and its meaning. */
function item(tag: string, ...meaning: readonly string[]): string {
  return ['.TP', tag, ...meaning].join('\n');
}

function indent(...inner: readonly string[]): string[] {
  return inner.length === 0 ? [] : ['.RS', ...inner, '.RE'];
}

function section(title: string, ...lines: readonly string[]): string[] {
  return [`.SH ${title.includes(' ') ? `"${title}"` : title}`, ...lines];
}

function subsection(title: string, ...lines: readonly string[]): string[] {
  return [`.SS "${escapeRoff(title)}"`, ...lines];
}

/** Keeps lines unchanged. */
export function formatRoffVerbatim(text: string): string[] {
  const lines = text
    .replace(/\n$/, '')
    .split('\n')
    .map(line => (line === '' ? '' : `${/^['.]/.test(line) ? String.raw`\&` : ''}${escapedAsIs(line)}`));
  return ['.PP', '.RS 2', '.nf', ...lines, '.fi', '.RE'];
}

function escapedAsIs(line: string): string {
  const [blanks = ''] = /^ */.exec(line) ?? [];
  // Keep every blank.
  return blanks + line.slice(blanks.length).split(' ').map(escapeRoff).join(' ');
}

function page(
  title: { name: string; section: number; version: string; date: string },
  ...lines: readonly string[]
): string {
  const { name, section: number, version, date } = title;
  const heading = `.TH ${escapeRoff(name.toUpperCase())} ${number} "${date}" "muster ${escapeRoff(version)}" "muster"`;
  // Switch off hyphenation and justification, because readers copy these words.
  return [
    String.raw`.\" Made from the definitions of the program: scripts/build/man-pages.ts`,
    heading,
    '.nh',
    '.ad l',
    ...lines,
  ]
    .map(line => `${line}\n`)
    .join('');
}
