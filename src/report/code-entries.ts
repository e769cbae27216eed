/** All codes that muster prints, with what `muster explain` and docs/messages.md say about each. */
import type { Rerun } from '../diagnose/evidence.ts';
import { inBothTools } from '../cluster/crmsh.ts';
import { problems } from '../config/problem-catalogue.ts';
import { catalogue } from '../diagnose/causes/catalogue.ts';
import { messages } from '../messages/catalogue.ts';
import { interrupted, invalid } from '../messages/entry.ts';
import { findings } from '../plan/findings-catalogue.ts';
import { objections } from '../services/objection-catalogue.ts';
import { endings } from './outcome-catalogue.ts';
import { outcomeMeaning } from './words/outcome.ts';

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
