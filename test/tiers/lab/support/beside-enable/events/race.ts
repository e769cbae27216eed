/** The last instruction wins, even if it comes right before one of muster's calls to systemd. */
import { expect } from 'vitest';
import { neverStarts, startInOrder } from '../checks.ts';
import {
  boot,
  bootAndPark,
  bootWithoutSan,
  defaultConfig,
  sanReturns,
  waitFor,
  withMuster,
  type Event,
  type Life,
  type Step,
} from '../life.ts';
import { onlyPacemakerStops } from '../node-state.ts';
import {
  afterEnabledBoot,
  allAreUp,
  bootLate,
  files,
  interruptAt,
  isHeld,
  kill,
  relayedLife,
  sanAfterParking,
  site,
  startBringsAll,
  startCluster,
  stopAt,
  wasKilled,
} from '../relayed-life.ts';
import { oneshot, unitFiles } from '../unit-texts.ts';
import { afterCluster, until } from '../waiting-unit-steps.ts';

const startLeavesStoppedUnit: Event = {
  title: 'the next start leaves the stopped unit down',
  steps: startCluster,
  wanted: 'up',
  checks: [startInOrder('pacemaker', 'needer'), neverStarts('behind.service')],
};

const cancelledStartAndKills = [
  'systemctl start --no-block pacemaker',
  // These stops stand for the rest of parking.
  'systemctl stop --job-mode=ignore-dependencies pacemaker corosync',
  `${kill} muster-fallback muster`,
].join('; ');

const restartMuster = `systemctl restart --no-block muster; ${until('systemctl is-active muster | grep -q deactivating')}`;
const hasBegunTwice = '[ "$(journalctl -b -u muster | grep -c "prerequisites, then")" = 2 ]';

const stopPacemakerAndUnit = 'systemctl stop pacemaker; systemctl stop behind';
const untilUnitHasNoJob = until('! systemctl list-jobs | grep -q behind');

const whileParking: Life = {
  ...relayedLife,
  title: 'an instruction just as muster parks',
  events: [
    stopAt('StopUnit behind.service', 'systemctl stop pacemaker'),
    startBringsAll,
    stopAt('StopUnit behind.service', 'systemctl stop behind; systemctl stop pacemaker'),
    startLeavesStoppedUnit,
    stopAt('StopUnit behind.service', `${kill} muster; systemctl stop pacemaker`),
    startBringsAll,
    stopAt('StopUnit pacemaker.service', stopPacemakerAndUnit),
    startLeavesStoppedUnit,
    {
      title: 'the same stops, after the unit has lost its job but before muster knows that',
      steps: [
        interruptAt('StopUnit behind.service', `${untilUnitHasNoJob}; ${stopPacemakerAndUnit}`, 'reply'),
        ...bootLate,
        afterEnabledBoot(stopPacemakerAndUnit),
      ],
      ...onlyPacemakerStops,
      checks: [isHeld],
    },
    startLeavesStoppedUnit,
    {
      title: 'the same stops, after a kill has interrupted parking',
      steps: [
        interruptAt('StopUnit pacemaker.service', `${kill} muster; ${stopPacemakerAndUnit}`),
        ...bootLate,
        afterEnabledBoot(stopPacemakerAndUnit),
      ],
      ...onlyPacemakerStops,
      checks: [isHeld, wasKilled],
    },
    startLeavesStoppedUnit,
    {
      title: 'a restart of muster outlasts the cancellation of its job',
      steps: [interruptAt("CancelJob ''", restartMuster), ...bootAndPark, withMuster(until(hasBegunTwice)), sanReturns],
      wanted: 'up',
      checks: [allAreUp],
    },
    {
      title: 'a start that parking has cancelled outlasts a kill of muster and its fallback',
      steps: [interruptAt('StopUnit pacemaker.service', cancelledStartAndKills), ...bootLate],
      wanted: 'up',
      checks: [allAreUp],
    },
  ],
};

const whileUnparking: Life = {
  ...relayedLife,
  title: 'a stop just as muster requests the parked units',
  site: { ...site, 'needer.service': afterCluster('Requires=pacemaker.service', 'After=follower.service') },
  // The units are then left to muster.
  files: {
    ...files,
    ...unitFiles({ 'muster-unpark.service.d/off.conf': '[Service]\nExecStart=\nExecStart=/bin/true\n' }),
  },
  events: [stopAt('StartUnit follower.service', 'systemctl stop corosync', sanAfterParking)],
};

const whileRetrying: Life = {
  ...relayedLife,
  title: 'a stop after the last check of a unit that failed without the cluster',
  site: { 'web.service': oneshot({ unit: ['After=multi-user.target'], start: 'systemctl is-active pacemaker' }) },
  // The repeated stop may end the start, which must not leave the unit failed.
  files: { ...files, ...unitFiles({ 'web.service.d/stop.conf': '[Service]\nSuccessExitStatus=SIGTERM\n' }) },
  events: [
    {
      title: 'wins',
      steps: [
        interruptAt('ResetFailedUnit web.service', 'systemctl stop web'),
        ...bootAndPark,
        withMuster(until('systemctl -q is-failed web')),
        sanReturns,
        afterEnabledBoot('systemctl stop web'),
      ],
      wanted: 'up',
    },
  ],
};

/** muster.service does not start, or start again, while the file /srv/pause exists. */
const pause = 'touch /srv/pause';
const resume = 'rm /srv/pause';
const killAtEndOfHold = interruptAt('StopUnit muster-gate.service', `${kill} muster`);
const beforeFirstRun = [
  sanReturns,
  pause,
  boot,
  withMuster(waitFor('muster-fallback.service')),
  afterEnabledBoot('true'),
];
const hasRestarted = (unit: string): string => until(`[ "$(systemctl show -P NRestarts ${unit})" = 1 ]`);
const killFallback = withMuster(
  `${kill} muster-fallback; ${hasRestarted('muster-fallback')}; ${until('systemctl -q is-active muster-fallback')}`,
);
const killGate = withMuster(
  `${until('systemctl is-active muster-gate | grep -qx activating')}; ${kill} muster-gate; ${until('[ -e /run/muster/unpark ] && ! systemctl list-jobs | grep -q muster-gate')}`,
);
const noInterruption = interruptAt('None none', 'true');
const stopCluster = 'systemctl stop pacemaker corosync';

const beforeMusterRuns: Life = {
  ...relayedLife,
  title: 'a stop before a run of muster',
  config: defaultConfig,
  site: {
    ...site,
    'store.service': oneshot({ unit: ['Before=corosync.service'], install: 'RequiredBy=corosync.service' }),
  },
  files: {
    ...files,
    ...unitFiles({
      'pause.service': `[Service]\nType=oneshot\nExecStart=/bin/sh -c '${until('[ ! -e /srv/pause ]')}'\n`,
      'muster.service.d/pause.conf': '[Unit]\nWants=pause.service\nAfter=pause.service\n',
    }),
  },
  events: [
    {
      title: 'outlasts a kill of the first run',
      steps: [killAtEndOfHold, ...beforeFirstRun, 'systemctl stop pacemaker', resume],
      ...onlyPacemakerStops,
      checks: [isHeld, wasKilled],
    },
    {
      title: 'outlasts a kill of a later run',
      steps: [
        killAtEndOfHold,
        ...bootWithoutSan,
        withMuster('systemctl kill -s STOP muster'),
        stopCluster,
        sanReturns,
        withMuster(`${kill} muster`),
      ],
      wanted: 'down',
      checks: [isHeld, wasKilled, async muster => expect((await muster.unit('muster.service')).restarts).toBe(2)],
    },
    {
      title: 'outlasts a stop of a unit that corosync requires',
      steps: [noInterruption, ...beforeFirstRun, waitFor('store.service'), stopCluster, 'systemctl stop store', resume],
      wanted: 'down',
      checks: [isHeld],
    },
    {
      title: 'outlasts a kill of the fallback',
      steps: [noInterruption, ...beforeFirstRun, stopCluster, killFallback, resume],
      wanted: 'down',
      checks: [isHeld],
    },
    {
      title: 'does not count for an unused daemon, even if a killed gate has parked the jobs',
      steps: [noInterruption, ...beforeFirstRun, killGate, 'systemctl stop pacemaker_remote', resume],
      wanted: 'up',
      checks: [allAreUp],
    },
    {
      title: 'counts for the cluster in that case',
      steps: [noInterruption, ...beforeFirstRun, killGate, stopCluster, resume],
      wanted: 'down',
      checks: [isHeld],
    },
  ],
};

/** Restarts muster while it judges the stop of `first`, and stops `second` before the old run has ended. */
function restartBetweenStops(first: string, second: string): Step[] {
  return [
    ...bootAndPark,
    `${pause}; systemctl stop ${first}`,
    withMuster(until('systemctl show -P SubState muster | grep -qx stop-post')),
    `systemctl stop --no-block ${second}; ${resume}`,
    withMuster(until(hasBegunTwice)),
    sanReturns,
  ];
}

const restartAtQuery = interruptAt('Get /org/freedesktop/systemd1/unit/muster_2dwaiting', restartMuster, 'reply');
const restartAtDismissal = interruptAt('StartUnit muster-waiting.target', restartMuster);

const whileRestarting: Life = {
  ...relayedLife,
  title: 'a second stop while muster restarts',
  files: {
    ...files,
    ...unitFiles({
      'muster.service.d/pause.conf': `[Service]\nExecStopPost=/bin/sh -c '${until('[ ! -e /srv/pause ]')}'\n`,
    }),
  },
  events: [
    {
      title: 'counts after a stop of the cluster',
      steps: [restartAtQuery, ...restartBetweenStops('pacemaker', 'pacemaker corosync')],
      wanted: 'down',
      checks: [isHeld],
    },
    {
      title: 'counts after a stop of an unused daemon',
      steps: [restartAtDismissal, ...restartBetweenStops('pacemaker_remote', 'pacemaker corosync')],
      wanted: 'down',
      checks: [isHeld],
    },
    {
      title: 'does not count for an unused daemon',
      steps: [restartAtDismissal, ...restartBetweenStops('pacemaker_remote', 'pacemaker_remote')],
      wanted: 'up',
      checks: [allAreUp],
    },
  ],
};

export const raceLives: readonly Life[] = [
  whileParking,
  whileUnparking,
  whileRetrying,
  beforeMusterRuns,
  whileRestarting,
];
