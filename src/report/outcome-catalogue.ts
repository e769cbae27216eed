import type { Outcome } from '../engine/event.ts';
import type { Explanation } from '../messages/entry.ts';

interface Ending extends Explanation {
  readonly exit: string;
}

/** Every way in which a run can end, in more words than {@link outcomeMeaning}. */
export const endings: Readonly<Record<Outcome, Ending>> = {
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
