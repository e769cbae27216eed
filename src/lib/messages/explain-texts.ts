/**
 * The texts of `muster explain` and docs/messages.md that belong to no single message code, such as headings and
 * introductions.
 */
import { exitStatus } from './exit-status.ts';

/** The title and the introduction of each group of codes. */
export const codeGroupHeadings = {
  messages: {
    title: 'Messages',
    intro: 'Printed on stderr and in the journal as `muster: CODE: …`.',
  },
  outcomes: {
    title: 'Outcomes',
    intro: 'The first word of a report, and its `outcome` in JSON.',
  },
  nodeStates: {
    title: 'States of a node',
    intro: 'The first word of `muster status` if it is not the outcome of the last run.',
  },
  findings: {
    title: 'Findings',
    intro:
      'What `muster plan` and a run report about this node, with a severity. An `error` means that muster cannot do its job, a `warning` that it cannot always or not soon. A finding never stops a run.',
  },
  causes: {
    title: 'Causes of a failure',
    intro:
      'If the cluster does not start, muster looks for the cause. The report names it, with the line of a log or the state that showed it.',
  },
  objections: {
    title: 'Reasons not to stop',
    intro: 'Why `muster down` and `muster up --recover` refuse to stop this node.',
  },
  problems: {
    title: 'Problems of the file',
    intro: `Printed as \`FILE:LINE:COLUMN: CODE: …\`, with the line and what is allowed there. Exit status ${exitStatus.invalidFile}.`,
  },
};

/**
 * The last step of the remedy that `muster explain` prints for a failure: how to start the node again. Two variants
 * begin with "if", because `muster explain` does not know which daemons run.
 */
export const rerunInstructions = {
  up: 'then: muster up',
  restart: 'if pacemaker still runs, stop it after the usual checks: muster down; then: muster up',
  none: 'if the cluster is stopped on this node: muster up',
};

/** Maps the results that `systemctl status` shows to muster's codes for them. */
export const codesBySystemdResult: ReadonlyMap<string, string> = new Map([
  ['start-limit-hit', 'start-limit'],
  ['oom-kill', 'out-of-memory'],
  ['core-dump', 'crashed'],
]);
