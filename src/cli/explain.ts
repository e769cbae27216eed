/** `muster explain`, and the entries of all codes that it and docs/messages.md show. */
import type { Rerun } from '../cluster/evidence.ts';
import { inBothTools } from '../cluster/remedies.ts';
import { catalogue } from '../diagnose/diagnosis.ts';
import type { Outcome } from '../engine/event.ts';
import { messages } from '../messages/catalogue.ts';
import type { Explanation } from '../messages/entry.ts';
import { exitStatus } from '../messages/exit-status.ts';
import { findings } from '../messages/findings.ts';
import { problems } from '../messages/problems.ts';
import { clean } from '../report/text/layout.ts';
import { wrapSteps } from '../report/text/steps.ts';
import { cut, wrap } from '../report/text/wrap.ts';
import { outcomeMeaning } from '../report/phrases/outcome.ts';
import { objections } from '../services/stop-objections.ts';
import type { Call, CallStyle } from './context.ts';
import { unknownNames } from './did-you-mean.ts';

/** Results that `systemctl status` shows, and muster's codes for them. */
const ofSystemd: ReadonlyMap<string, string> = new Map([
  ['start-limit-hit', 'start-limit'],
  ['oom-kill', 'out-of-memory'],
  ['core-dump', 'crashed'],
]);

/** Prints the cause and the remedy of codes, or a list of all codes. */
export function explain(call: Call, asked: readonly string[]): number {
  const groups = codeGroups();
  const all = groups.flatMap(group => group.entries);
  // Reports print outcomes in capitals.
  const codes = asked.map(code => code.toLowerCase()).map(code => ofSystemd.get(code) ?? code);
  const known = all.map(({ code }) => code);
  const unknown = codes.filter(code => !known.includes(code));
  if (unknown.length > 0) throw unknownNames('code', unknown, known, 'muster explain lists all');
  const chosen = codes.length > 0 ? [...new Set(codes)].flatMap(code => all.filter(one => one.code === code)) : all;
  // `page` is the page of the documentation that explains the code.
  const entries = chosen.map(one => ({ code: one.code, page: 'messages.md', text: paragraphsOf(one).join('\n\n') }));
  const text = () => (codes.length > 0 ? renderEntries(chosen, call.style) : renderList(groups, call.style));
  call.print({ schema: 'muster.explain/1', entries }, { text });
  return 0;
}

function paragraphsOf({ words, says, cause, remedy }: CodeEntry): string[] {
  return [...(words === undefined ? [] : [words]), `${says}: ${cause}`, `To do: ${remedy}`];
}

function renderEntries(entries: readonly CodeEntry[], style: CallStyle): string {
  const blocks = entries.flatMap(entry => [
    wrap('', `${entry.code} (${entry.kind})`, style.columns),
    ...paragraphsOf(entry)
      .slice(0, -1)
      .map(text => wrap('  ', clean(text, style), style.columns)),
    wrapSteps('  To do: ', clean(entry.remedy, style), style.columns),
  ]);
  return blocks.map(lines => `${lines.join('\n')}\n`).join('\n');
}

/** One line for each code. */
function renderList(groups: readonly CodeGroup[], style: CallStyle): string {
  const width = Math.max(...groups.flatMap(({ entries }) => entries.map(({ code }) => code.length)));
  const line = ({ code, words, cause }: CodeEntry) =>
    cut(clean(`  ${code.padEnd(width)}  ${words ?? cause}`, style), style.columns, style);
  return groups.map(({ title, entries }) => `${[title, ...entries.map(line)].join('\n')}\n`).join('\n');
}

export interface CodeEntry extends Explanation {
  readonly code: string;
  /** What kind of code it is, with its exit status or severity: `message, exit status 2`. */
  readonly kind: string;
  /** A fact in a few words, if the code has one. Text in backticks is code. */
  readonly words?: string;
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
  restart: 'if pacemaker still runs, stop it after the usual checks: muster down; then: muster up',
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
      entries: entriesOf(messages, ({ exit }) => `message, ${statusOf(exit)}`),
    },
    {
      title: 'Outcomes',
      intro: 'The first word of a report, and its `outcome` in JSON.',
      entries: entriesOf(endings, ({ exit }) => `outcome, exit status ${exit}`, outcomeMeaning),
    },
    {
      title: 'States of a node',
      intro: 'The first word of `muster status` if only corosync or only pacemaker runs.',
      entries: entriesOf(states, () => 'state of a node'),
    },
    {
      title: 'Findings',
      intro:
        'What `muster plan` and a run report about this node, with a severity. An `error` means that muster cannot do its job, a `warning` that it cannot always or not soon. A finding never stops a run.',
      entries: entriesOf(findings, ({ severity }) => `finding, ${severity}`),
    },
    {
      title: 'Causes of a failure',
      intro:
        'If the cluster does not start, muster looks for the cause. The report names it, with the line of a log or the state that showed it.',
      entries: catalogue.toSorted(byCode).map(({ code, message, effect, remedy, rerun }) => ({
        code,
        kind: 'cause of a failure',
        words: inCapitals(message),
        says: 'Effect' as const,
        cause: inCapitals(effect),
        remedy: `${inBothTools(inCapitals(remedy))}; ${lastSteps[rerun]}`,
      })),
    },
    {
      title: 'Reasons not to stop',
      intro: 'Why `muster down` and `muster up --recover` refuse to stop this node.',
      entries: entriesOf(objections, () => 'reason not to stop'),
    },
    {
      title: 'Problems of the file',
      intro: `Printed as \`FILE:LINE:COLUMN: CODE: …\`, with the line and what is allowed there. Exit status ${exitStatus.invalidFile}.`,
      entries: entriesOf(problems, () => 'problem of the file'),
    },
  ];
}

function entriesOf<Value extends Explanation & { readonly words?: string }>(
  all: Readonly<Record<string, Value>>,
  kindOf: (value: Value) => string,
  wordsByCode: Readonly<Record<string, string>> = {},
): CodeEntry[] {
  const entries = Object.entries(all).map(([code, value]): CodeEntry => {
    const { words = wordsByCode[code] ?? '', cause, remedy } = value;
    // Words that are only a fact say nothing without it.
    const shown = words.replaceAll(/\{\w+\}/g, '') === '' ? {} : { words: inCapitals(words) };
    return { code, kind: kindOf(value), says: 'Cause', cause, remedy: inBothTools(remedy), ...shown };
  });
  return entries.toSorted(byCode);
}

const byCode = (one: { code: string }, other: { code: string }): number => (one.code < other.code ? -1 : 1);

function statusOf(exit: number | null): string {
  if (exit === null) return 'muster continues';
  return `exit status ${exit === exitStatus.sigterm ? '130 or 143' : exit}`;
}

/** `{unit}` stands for a fact and is shown as UNIT. */
function inCapitals(text: string): string {
  return text.replaceAll(/\{(\w+)\}/g, (_, name: string) => name.toUpperCase());
}

/** Every way in which a run can end, in more words than {@link outcomeMeaning}. */
const endings: Readonly<Record<Outcome, Explanation & { exit: string }>> = {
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
