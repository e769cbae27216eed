/** Explains the states, such as READY or FAILED, with which a report and `muster status` begin. */
import type { CodeExplanation } from './entry.ts';
import { exitStatus } from './exit-status.ts';

export interface OutcomeExplanation extends CodeExplanation {
  readonly exit: number;
}

/** Every way in which a run can end. */
export const runOutcomeCatalogue = {
  ready: {
    exit: exitStatus.success,
    cause: 'All services run, and muster has checked that each one works.',
    remedy:
      'Nothing, unless the first line continues with `but`. Then the cluster cannot do its work yet, and `to do:` has the steps.',
  },
  degraded: {
    exit: exitStatus.success,
    cause:
      'The cluster works. An optional prerequisite or service is missing, or was skipped on request. Or the cluster runs without a required prerequisite, for example because a script has started it.',
    remedy:
      '`muster report` names what is missing. `muster check NAME` checks it again, and `muster plan` looks for start scripts.',
  },
  held: {
    exit: exitStatus.held,
    cause:
      'The node went down uncleanly and the rejoin guard holds it, or the kernel command line has `nocluster`. Or somebody has stopped the cluster during the run. pcsd was started anyway.',
    remedy:
      'Find out why the node went down, then run `muster release`. Or boot without `nocluster`. After a stop, run `muster up`.',
  },
  failed: {
    exit: exitStatus.failure,
    cause:
      'The prerequisites were met, but a service did not start or was not ready in time. Or systemd did not answer.',
    remedy: 'Follow `to do:` in `muster report`. muster has already looked for the cause.',
  },
  broken: {
    exit: exitStatus.broken,
    cause:
      'A required unit is masked or missing, or a program is not installed. corosync and pacemaker were not started, unless only a later service or one with `evenIfHeld` is affected. At boot the status is 124 for a prerequisite, and muster.service tries again.',
    remedy: 'Follow `to do:` in the report. If the cluster does not start by itself then, run `muster up`.',
  },
  late: {
    exit: exitStatus.late,
    cause:
      'A required prerequisite was not met within its `timeout` or within `deadline`, or systemd did not start the units in time. corosync and pacemaker were not started, unless only a later service or one with `evenIfHeld` is affected.',
    remedy:
      '`muster report` shows what was missing. A boot keeps waiting with no limit, and `muster skip NAME` ends that wait. A run by hand ends here; use `muster up --without NAME`.',
  },
  interrupted: {
    exit: exitStatus.sigterm,
    cause: 'Ctrl-C, SIGTERM, `systemctl stop muster` or a shutdown ended the wait. No cluster was stopped.',
    remedy: '`muster up` starts again and keeps what is already done.',
  },
} satisfies Record<string, OutcomeExplanation>;

/** The words that `muster status` begins with if the outcome of the last run no longer describes the node. */
export const nodeStateCatalogue = {
  'in-progress': {
    cause: 'muster waits for a prerequisite or starts the services.',
    remedy: 'Follow it with `muster status --watch`.',
  },
  working: {
    cause: 'Every service works, although the last run did not end well.',
    remedy: '`muster report` shows what went wrong, and `muster plan` whether it would again.',
  },
  'no-run': {
    cause: 'muster has not run in this boot, as just after its installation. The cluster may well be running.',
    remedy: 'If the cluster is down, start it with `muster up`. `muster plan` says what starts it at boot.',
  },
  'ended-without-a-report': {
    cause: 'A run was killed before it had an outcome.',
    remedy: 'See why with `journalctl -b -u muster`. Then run `muster up`.',
  },
  down: {
    cause: 'corosync and pacemaker have both stopped since the last run.',
    remedy: 'Start them with `muster up`.',
  },
  'not-working': {
    cause: 'A service has stopped or failed since the last run, or does not answer.',
    remedy: 'Follow the advice of `muster status`.',
  },
  'in-between': {
    cause: 'corosync runs, and a run is about to start pacemaker.',
    remedy: 'Wait for that run: `muster status --watch`.',
  },
  unknown: {
    cause: 'muster cannot read the last run, or cannot ask systemd or the daemons.',
    remedy: 'Run `muster status` again as root.',
  },
  stranded: {
    cause: 'corosync runs without pacemaker, so this node votes but cannot run anything, and may be fenced.',
    remedy: 'Start pacemaker with `muster up`, or stop corosync with `muster down`.',
  },
  'no-corosync': {
    cause: 'pacemaker runs without corosync, so it is in no cluster.',
    remedy: 'Find out why corosync stopped: `journalctl -b -u corosync.service`. Then run `muster up --recover`.',
  },
} satisfies Record<string, CodeExplanation>;
