/** Somebody stops a unit in a slow phase of the start, and then starts or restarts pacemaker. */
import { endsHeld, endsReady, hasState, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  boot,
  onDummies,
  parksSoon,
  sanReturns,
  waitFor,
  withMuster,
  type Life,
  type Step,
} from '../../lab/support/beside-enable/life.ts';
import { bootInto, configFor } from '../../lab/support/beside-enable/phase-steps.ts';
import {
  isInSlowStart,
  pausedMuster,
  pauseMark,
  slowMark,
  slowStartOf,
  untilMusterPauses,
} from '../../lab/support/beside-enable/slow-start.ts';
import { oneshot, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { afterCluster, isIn, until, withEnable } from '../../lab/support/beside-enable/waiting-unit-steps.ts';
import { bootWaits } from '../../lab/support/boot-phases.ts';

const untilGo = until('test -e /run/go');
const startPacemaker = 'systemctl start --no-block pacemaker';
const login = oneshot({ unit: ['Before=corosync.service'] });
const config = `${parksSoon}services: [login, corosync, pacemaker, agent]\n`;

function bootSlowly(...duringWait: Step[]): Step[] {
  return [`touch ${slowMark}; rm /srv/san`, boot, ...duringWait, sanReturns, isInSlowStart];
}

const phases = [
  { title: 'while the jobs are queued', begin: bootSlowly() },
  { title: 'after parking', begin: bootSlowly(withMuster(waitFor('multi-user.target'))) },
];

function stopAndStartDuring(slowUnit: string, stop: readonly Step[], files: Life['files'] = {}): Life {
  return {
    ...onDummies,
    title: `a stop and a start while ${slowUnit} starts`,
    config,
    site: { 'login.service': login },
    files: { ...slowStartOf(slowUnit, untilGo), ...unitFiles({ 'agent.service': afterCluster() }), ...files },
    events: phases.map(({ title, begin }) => ({
      title,
      steps: [
        ...begin,
        ...stop,
        `${startPacemaker}; touch /run/go`,
        withEnable('start', 'agent'),
        waitFor('agent.service'),
      ],
      wanted: 'up',
      checks: [endsReady],
    })),
  };
}

const untilStopIsSeen = until('! systemctl -q is-active muster-waiting.target');
const stopPacemaker = ['systemctl stop pacemaker', withMuster(untilStopIsSeen)];
const slowStop = unitFiles({ 'pacemaker.service.d/stop.conf': `[Service]\nExecStopPost=/bin/sh -c '${untilGo}'\n` });
const beginStop = `systemctl stop --no-block pacemaker; ${isIn('pacemaker', 'deactivating')}`;
const untilHeld = withMuster(until('grep -qs run-held /run/muster/state.json'));

const bypassed: Life = {
  ...onDummies,
  title: 'a stop of a hanging service that is not enabled',
  config,
  site: { 'agent.service': afterCluster() },
  files: { ...slowStartOf('login'), ...unitFiles({ 'login.service': login }) },
  events: [
    {
      title: 'and a start of pacemaker bring the later service',
      steps: [
        `touch ${slowMark}; rm /srv/san; systemctl disable login`,
        boot,
        waitFor('multi-user.target'),
        sanReturns,
        withMuster(
          `${isInSlowStart}; systemctl stop login; ${until('grep -qs "^awaited-after-stop login" /run/muster/results')}`,
        ),
        startPacemaker,
        waitFor('agent.service'),
      ],
      wanted: 'up',
      checks: [startsOnce('agent.service')],
    },
  ],
};

const rollsBack: Life = {
  ...onDummies,
  title: 'a start of pacemaker while muster stops corosync',
  config: `version: 1
prerequisites: { data: { path: /run/go } }
stack: { attempts: 2 }
services: [login, corosync, pacemaker, { unit: agent, requires: [data] }]
`,
  site: {
    'login.service': '[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n',
    'agent.service': afterCluster(),
    'needer.service': afterCluster('Requires=pacemaker.service'),
  },
  files: unitFiles({
    'corosync.service.d/stop.conf': `[Service]\nExecStopPost=/bin/sh -c '! rm /run/slow-stop || ${untilGo}'\n`,
  }),
  events: [
    {
      title: 'brings all units',
      steps: [
        boot,
        waitFor('needer.service'),
        withMuster(until('journalctl -b -u muster | grep -q "agent.service: waiting for data"')),
        'touch /run/slow-stop; systemctl kill -s KILL login',
        withMuster(isIn('corosync', 'deactivating')),
        `${isIn('login', 'failed')}; systemctl start login; ${startPacemaker}; touch /run/go`,
        waitFor('agent.service'),
      ],
      wanted: 'up',
    },
  ],
};

const restarted: Life = {
  ...onDummies,
  title: 'a restart of pacemaker during the run',
  config: `${configFor(bootWaits)}stack: { settle: 10s }\nservices: [corosync, pacemaker, agent]\n`,
  site: { 'agent.service': afterCluster() },
  events: [
    {
      title: 'undoes no stop from the wait',
      steps: [
        ...bootInto(bootWaits),
        `systemctl stop agent; ${sanReturns}`,
        waitFor('pacemaker.service'),
        withMuster(until('journalctl -b -u muster | grep -q "pacemaker.service: ready"')),
        'systemctl restart pacemaker',
      ],
      wanted: 'up',
      checks: [hasState('agent.service', 'inactive')],
    },
  ],
};

const betweenRuns: Life = {
  ...onDummies,
  title: 'a start of pacemaker while muster stops a lone corosync',
  config: 'version: 1\nservices: [corosync, { unit: pacemaker, attempts: 1 }, agent]\n',
  site: { 'agent.service': afterCluster('Requires=pacemaker.service') },
  files: unitFiles({
    'pacemaker.service.d/broken.conf': '[Service]\nRestart=no\nExecStartPre=/usr/bin/test ! -e /srv/broken\n',
    'corosync.service.d/stop.conf': `[Service]\nExecStopPost=/bin/sh -c '! test -e /srv/broken || ${untilGo}'\n`,
    ...pausedMuster,
  }),
  events: [
    {
      title: 'and a stop before the next run hold the node',
      next: 'true',
      wanted: 'down',
      checks: [endsHeld],
    } as const,
    { title: 'a stop and a start bring the later service', next: 'systemctl start pacemaker', wanted: 'up' } as const,
  ].map(({ next, ...event }) => ({
    ...event,
    steps: [
      'touch /srv/broken',
      boot,
      isIn('pacemaker', 'failed'),
      withMuster(isIn('corosync', 'deactivating')),
      `touch ${pauseMark}; rm /srv/broken; ${startPacemaker}; touch /run/go`,
      waitFor('pacemaker.service'),
      withMuster(untilMusterPauses),
      `systemctl stop pacemaker corosync; ${next}; rm ${pauseMark}`,
      ...(event.wanted === 'up' ? [withEnable('start', 'agent')] : []),
    ],
  })),
};

compareBesideEnable([
  stopAndStartDuring('login', stopPacemaker),
  stopAndStartDuring('corosync', stopPacemaker),
  stopAndStartDuring('pacemaker', [beginStop, untilHeld], slowStop),
  bypassed,
  rollsBack,
  restarted,
  betweenRuns,
]);
