/** `muster explain`, and the entries of all codes that it and docs/messages.md show. */
import type { Rerun } from '../cluster/evidence.ts';
import { inBothTools } from '../cluster/remedies.ts';
import { catalogue } from '../diagnose/diagnosis.ts';
import type { Outcome } from '../engine/event.ts';
import { nearest } from '../lib/nearest.ts';
import { printable } from '../lib/terminal-text.ts';
import { messages, ToldError } from '../messages/catalogue.ts';
import { interrupted, invalid, type Explanation } from '../messages/entry.ts';
import { findings } from '../messages/findings.ts';
import { problems } from '../messages/problems.ts';
import { clean, cut, wrap } from '../report/text/layout.ts';
import { outcomeMeaning } from '../report/words/outcome.ts';
import { objections } from '../services/stop-objections.ts';
import { textOptions, type CliContext, type CommonOptions } from './context.ts';

/** Results that `systemctl status` shows, and muster's codes for them. */
const ofSystemd: ReadonlyMap<string, string> = new Map([
  ['start-limit-hit', 'start-limit'],
  ['oom-kill', 'out-of-memory'],
  ['core-dump', 'crashed'],
]);

/** Prints the cause and the remedy of codes, or a list of all codes. */
export function explain(asked: readonly string[], options: CommonOptions, context: CliContext): Promise<number> {
  const { console } = context;
  const groups = codeGroups();
  const entries = groups.flatMap(group => group.entries);
  // Reports print outcomes in capitals.
  const codes = asked.map(code => code.toLowerCase()).map(code => ofSystemd.get(code) ?? code);
  expectCodes(codes, entries);
  const chosen = [...new Set(codes)].flatMap(code => entries.filter(entry => entry.code === code));
  if (options.format === 'json')
    console.out(`${JSON.stringify(documentOf(codes.length > 0 ? chosen : entries), null, 2)}\n`);
  else if (options.quiet !== true) {
    const style = textOptions(context, options);
    console.out(
      codes.length > 0 ? chosen.map(entry => renderCode(entry, style)).join('\n') : renderCodes(groups, style),
    );
  }
  return Promise.resolve(0);
}

function expectCodes(codes: readonly string[], entries: readonly CodeEntry[]): void {
  const known = entries.map(({ code }) => code);
  const unknown = [...new Set(codes)].filter(code => !known.includes(code));
  if (unknown.length === 0) return;
  const names = unknown.map(code => {
    const guess = nearest(code, known);
    return `${printable(code)} (${guess === undefined ? 'muster explain lists all' : `did you mean ${guess}?`})`;
  });
  throw new ToldError('unknown-name', { what: 'code', names: names.join(', ') });
}

/** `page` is the page of the documentation that explains the code. */
function documentOf(entries: readonly CodeEntry[]) {
  const told = entries.map(entry => ({
    code: entry.code,
    page: 'messages.md',
    text: paragraphsOf(entry).join('\n\n'),
  }));
  return { schema: 'muster.explain/1', entries: told };
}

// All codes that muster prints, with what `muster explain` and docs/messages.md say about each.

export interface CodeEntry {
  readonly code: string;
  /** What kind of code it is, with its exit status or severity: `message, exit status 2`. */
  readonly kind: string;
  /** A fact in a few words, if the code has one. Text in backticks is code. */
  readonly words?: string;
  readonly cause: string;
  readonly remedy: string;
  /** What `cause` says: why it happened, or for a cause what it leads to. */
  readonly says: 'Cause' | 'Effect';
}

export interface CodeGroup {
  readonly title: string;
  readonly intro: string;
  readonly entries: readonly CodeEntry[];
}

/** A report names only the command that its node needs. An explanation does not know what runs there. */
const lastSteps: Readonly<Record<Rerun, string>> = {
  up: 'then: muster up',
  restart: 'stop what still runs: systemctl stop pacemaker corosync; then: muster up',
  none: 'if the cluster is stopped on this node: muster up',
};

/** What `muster status` calls a node on which only one of the two daemons runs. */
const states = {
  stranded: {
    cause: 'corosync runs without pacemaker, so this node votes but cannot run anything, and may be fenced.',
    remedy: 'Start pacemaker with `muster up`, or stop corosync with `muster down`.',
  },
  'no-corosync': {
    cause: 'pacemaker runs without corosync, so it is in no cluster.',
    remedy: 'Find out why corosync stopped: `journalctl -b -u corosync.service`. Then run `muster up --recover`.',
  },
} as const;

/** By kind, and within a kind by code. */
export function codeGroups(): readonly CodeGroup[] {
  return [
    {
      title: 'Messages',
      intro: 'Printed on stderr and in the journal as `muster: CODE: …`.',
      entries: entriesOf(messages, ({ exit, ...rest }) => ({ ...rest, kind: `message, ${statusOf(exit)}` })),
    },
    {
      title: 'Outcomes',
      intro: 'The first word of a report, and its `outcome` in JSON.',
      entries: entriesOf(endings, ({ exit, ...rest }, code) => ({
        ...rest,
        kind: `outcome, exit status ${exit}`,
        words: outcomeMeaning[code],
      })),
    },
    {
      title: 'States of a node',
      intro: 'The first word of `muster status` if only corosync or only pacemaker runs.',
      entries: entriesOf(states, entry => ({ ...entry, kind: 'state of a node' })),
    },
    {
      title: 'Findings',
      intro:
        'What `muster plan` and a run report about this node, with a severity. An `error` means that muster cannot do its job, a `warning` that it cannot always or not soon. A finding never stops a run.',
      entries: entriesOf(findings, ({ severity, ...rest }) => ({ ...rest, kind: `finding, ${severity}` })),
    },
    {
      title: 'Causes of a failure',
      intro:
        'If the cluster does not start, muster looks for the cause. The report names it, with the line of a log or the state that showed it.',
      entries: catalogue
        .map(({ code, message, why, todo, rerun }) => ({
          code,
          kind: 'cause of a failure',
          words: inCapitals(message),
          says: 'Effect' as const,
          cause: inCapitals(why),
          remedy: `${inBothTools(inCapitals(todo))}; ${lastSteps[rerun]}`,
        }))
        .toSorted(byCode),
    },
    {
      title: 'Reasons not to stop',
      intro: 'Why `muster down` and `muster up --recover` refuse to stop this node.',
      entries: entriesOf(objections, entry => ({ ...entry, kind: 'reason not to stop' })),
    },
    {
      title: 'Problems of the file',
      intro: `Printed as \`FILE:LINE:COLUMN: CODE: …\`, with the line and what is allowed there. Exit status ${invalid}.`,
      entries: entriesOf(problems, entry => ({ ...entry, kind: 'problem of the file' })),
    },
  ];
}

function entriesOf<Code extends string, Value>(
  all: Readonly<Record<Code, Value>>,
  tell: (value: Value, code: Code) => Omit<CodeEntry, 'code' | 'says'>,
): CodeEntry[] {
  return (Object.entries(all) as [Code, Value][])
    .map(([code, value]) => {
      const { words = '', ...rest } = tell(value, code);
      // Words that are only a fact say nothing without it.
      const hasWords = words.replaceAll(/\{\w+\}/g, '') !== '';
      const remedy = inBothTools(rest.remedy);
      return { code, says: 'Cause' as const, ...rest, remedy, ...(hasWords ? { words: inCapitals(words) } : {}) };
    })
    .toSorted(byCode);
}

function byCode(one: CodeEntry, other: CodeEntry): number {
  return one.code < other.code ? -1 : 1;
}

function statusOf(exit: number | null): string {
  if (exit === null) return 'muster continues';
  return `exit status ${exit === interrupted ? '130 or 143' : exit}`;
}

/** `{unit}` stands for a fact and is shown as UNIT. */
function inCapitals(text: string): string {
  return text.replaceAll(/\{(\w+)\}/g, (_, name: string) => name.toUpperCase());
}

interface Ending extends Explanation {
  readonly exit: string;
}

/** Every way in which a run can end, in more words than {@link outcomeMeaning}. */
const endings: Readonly<Record<Outcome, Ending>> = {
  ready: {
    exit: '0',
    cause: 'All services run, and muster has checked that each one works.',
    remedy:
      'Nothing, unless the first line continues with `but`. Then the cluster cannot do its work yet, and `to do:` has the steps.',
  },
  degraded: {
    exit: '0',
    cause: 'The cluster works. An optional prerequisite or service is missing, or was skipped on request.',
    remedy: '`muster report` names what is missing. `muster check NAME` checks it again.',
  },
  held: {
    exit: '3',
    cause:
      'The node went down uncleanly and the rejoin guard holds it, or the kernel command line has `nocluster`. pcsd was started anyway.',
    remedy: 'Find out why the node went down, then run `muster release`. Or boot without `nocluster`.',
  },
  failed: {
    exit: '1',
    cause:
      'The prerequisites were met, but a service did not start or was not ready in time. Or systemd did not answer.',
    remedy: 'Follow `to do:` in `muster report`. muster has already looked for the cause.',
  },
  broken: {
    exit: '4',
    cause:
      'A required unit is masked or missing, or a program is not installed. corosync and pacemaker were not started, unless only a later service needs it. At boot the status is 124 for a prerequisite, and muster.service tries again.',
    remedy: 'Follow `to do:` in the report. If the cluster does not start by itself then, run `muster up`.',
  },
  late: {
    exit: '124',
    cause:
      'A required prerequisite was not met within its `timeout` or within `deadline`, or systemd did not start the units in time. corosync and pacemaker were not started, unless only a later service needs it.',
    remedy:
      '`muster report` shows what was missing. At boot muster.service tries again, and `muster skip NAME` ends the wait. By hand, use `muster up --without NAME`.',
  },
  interrupted: {
    exit: '130 or 143',
    cause: 'Ctrl-C, SIGTERM, `systemctl stop muster` or a shutdown ended the wait. No cluster was stopped.',
    remedy: '`muster up` starts again and keeps what is already done.',
  },
};

// What `muster explain` prints.

interface Width {
  readonly columns: number;
  readonly utf8: boolean;
}

function renderCode(entry: CodeEntry, style: Width): string {
  const paragraphs = paragraphsOf(entry).map(text => wrap('  ', clean(text, style), style.columns));
  return [wrap('', `${entry.code} (${entry.kind})`, style.columns), ...paragraphs]
    .map(lines => `${lines.join('\n')}\n`)
    .join('\n');
}

/** One line for each code. */
function renderCodes(groups: readonly CodeGroup[], style: Width): string {
  const width = Math.max(...groups.flatMap(({ entries }) => entries.map(({ code }) => code.length)));
  return groups
    .map(({ title, entries }) => {
      const lines = entries.map(entry => {
        const line = `  ${entry.code.padEnd(width)}  ${entry.words ?? entry.cause}`;
        return cut(clean(line, style), style.columns, style);
      });
      return [title, ...lines].map(line => `${line}\n`).join('');
    })
    .join('\n');
}

function paragraphsOf({ words, says, cause, remedy }: CodeEntry): string[] {
  const first = words === undefined ? [] : [words];
  return [...first, `${says}: ${cause}`, `To do: ${remedy}`];
}
