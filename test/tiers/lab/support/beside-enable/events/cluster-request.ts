/** A stop or a conflict that comes just as muster requests the parked cluster. */
import { expect } from 'vitest';
import { endsHeld, hasState, neverStarts } from '../checks.ts';
import { bootAndPark, sanReturns, withMuster, type Check, type Event, type Life, type Step } from '../life.ts';
import { onlyPacemakerStops } from '../node-state.ts';
import {
  afterEnabledBoot,
  allAreUp,
  bootLate,
  files,
  interruptAt,
  isHeld,
  relayedLife,
  sanAfterParking,
  startBringsAll,
  stopAt,
  wasKilled,
} from '../relayed-life.ts';
import { oneshot, unitFiles } from '../unit-texts.ts';
import { until, withEnable } from '../waiting-unit-steps.ts';

const preparation = 'StartTransientUnit muster_request_';
const request = 'EnqueueUnitJob muster_request_';

const leavesNoSlice: Check = async muster =>
  expect(await muster.execChecked(['systemctl', 'list-units', '--state=active', 'muster_*'])).not.toContain('.slice');
const staysDown = [isHeld, neverStarts('corosync.service'), leavesNoSlice];

function stopWins(call: string, command: string): Event {
  return { ...stopAt(call, command, sanAfterParking), checks: staysDown };
}

function clusterStartsAfter(title: string, command: string): Event {
  const hasSeenStop: Check = async muster =>
    expect((await muster.unit('muster-waiting.target')).activeExit).toBeGreaterThan(0);
  const isReady = hasState('muster.service', 'active');
  const { steps } = stopAt(request, command, sanAfterParking);
  return { title, steps, wanted: 'up', checks: [allAreUp, isReady, hasSeenStop, leavesNoSlice] };
}

const slowToStop =
  '[Unit]\nConflicts=pacemaker.service\n[Service]\nExecStart=/bin/sleep infinity\nExecStop=/bin/sleep 1\n';
const startRival = 'systemctl start maintenance';
const untilWaitEnds = until('journalctl -b -u muster | grep -q all.prerequisites.met');

const startOnEnabled = withEnable('start', 'pacemaker', 'needer', 'requisite', 'behind');

function conflictWins(title: string, call: string, command: string, steps: readonly Step[]): Event {
  return {
    title,
    steps: [interruptAt(call, command), ...steps, afterEnabledBoot(startRival)],
    ...onlyPacemakerStops,
    checks: [endsHeld, hasState('maintenance.service', 'active'), neverStarts('pacemaker.service')],
  };
}

/** The job of the conflicting unit stays queued until muster's run has ended. */
const queueRival = 'systemctl start --no-block until-muster-ends maintenance';
const untilMusterEnds = `[Unit]
Before=maintenance.service
[Service]
Type=oneshot
ExecStart=/bin/sh -c 'while systemctl is-active muster | grep -q activating; do sleep 0.1; done'
`;

/** The stop stands for the rest of parking, which cancels the request. */
const cancelledStart = 'systemctl start --no-block pacemaker; systemctl stop --job-mode=ignore-dependencies pacemaker';

/** Each request for pacemaker gives this unit a job that changes no state. */
const skippedRequirement = {
  'first-boot.service': oneshot({ unit: ['ConditionPathExists=/srv/first-boot'] }),
  'corosync.service.d/site.conf': '[Unit]\nRequires=first-boot.service\nAfter=first-boot.service\n',
  'pacemaker.service.d/site.conf': '[Unit]\nRequires=first-boot.service\n',
};

export const clusterRequestLives: readonly Life[] = [
  {
    ...relayedLife,
    title: 'a stop just as muster requests the cluster',
    events: [
      stopWins(preparation, 'systemctl stop corosync'),
      stopWins(request, 'systemctl stop corosync'),
      startBringsAll,
      stopWins(request, 'systemctl stop pacemaker'),
      startBringsAll,
      {
        ...stopWins(request, 'systemctl stop pacemaker_remote; systemctl stop corosync'),
        title: 'wins after that of an unused daemon',
      },
      {
        title: 'outlasts a kill right after the request',
        steps: [
          interruptAt(request, 'systemctl stop corosync', 'call-then-kill'),
          ...sanAfterParking,
          afterEnabledBoot('systemctl stop corosync'),
        ],
        wanted: 'down',
        checks: [...staysDown, wasKilled],
      },
      startBringsAll,
      clusterStartsAfter('that of an unused daemon changes nothing', 'systemctl stop pacemaker_remote'),
      clusterStartsAfter(
        'a start right after it wins',
        'systemctl stop pacemaker; systemctl start --no-block pacemaker needer requisite behind',
      ),
    ],
  },
  {
    ...relayedLife,
    title: 'a start and a stop just as muster requests pacemaker',
    files: { ...files, ...unitFiles(skippedRequirement) },
    events: [
      {
        title: 'the skipped start of a requirement does not hide the stop',
        steps: [
          interruptAt(preparation, 'systemctl start pacemaker; systemctl stop corosync'),
          ...bootAndPark,
          withMuster('systemctl start corosync'),
          afterEnabledBoot('systemctl stop corosync'),
        ],
        wanted: 'down',
        checks: [isHeld],
      },
    ],
  },
  {
    ...relayedLife,
    title: 'a conflict while pacemaker has no job',
    files: {
      ...files,
      ...unitFiles({
        'maintenance.service': slowToStop,
        'until-muster-ends.service': untilMusterEnds,
      }),
    },
    events: [
      conflictWins('wins right before the request', request, startRival, sanAfterParking),
      conflictWins(
        'wins if the wait ends during parking',
        'StopUnit corosync.service',
        `${startRival}; ${sanReturns}; ${untilWaitEnds}`,
        bootLate,
      ),
      conflictWins(
        'wins after a start that parking has cancelled',
        'StopUnit corosync.service',
        `${cancelledStart}; ${startRival}`,
        sanAfterParking,
      ),
      conflictWins('queued, wins right before the request', request, queueRival, sanAfterParking),
      conflictWins(
        'queued, wins after a cancelled start',
        'StopUnit corosync.service',
        `${cancelledStart}; ${queueRival}`,
        sanAfterParking,
      ),
      {
        title: 'muster up then stops the unit',
        steps: [withMuster('muster up'), startOnEnabled],
        wanted: 'up',
        checks: [hasState('maintenance.service', 'inactive')],
      },
      {
        title: 'a later start of corosync stops the unit',
        steps: [
          interruptAt(request, 'true'),
          ...bootAndPark,
          startRival,
          withMuster('systemctl start corosync'),
          startOnEnabled,
        ],
        wanted: 'up',
        checks: [hasState('maintenance.service', 'inactive'), allAreUp],
      },
    ],
  },
];
