/** Which units start with a late cluster: a stop wins, no oneshot runs twice, and a unit that stays down is named. */
import { stopMarkerName } from '../../../../../../src/start/gate/stops/stop-markers.ts';
import { bootHasEnded, bootWaits, phases, type Phase } from '../../boot-phases.ts';
import { cluster } from '../../site.ts';
import { neverStarts, startInOrder, startsOnce } from '../checks.ts';
import {
  boot,
  debian11To13,
  sanReturns,
  waitFor,
  withMuster,
  type Check,
  type Event,
  type Life,
  type Step,
} from '../life.ts';
import { bootInto, configFor } from '../phase-steps.ts';
import { oneshot, runsOnlyOnce, unitFiles, usesClusterAfter } from '../unit-texts.ts';
import {
  afterCluster,
  beforeSystemd249,
  killMuster,
  musterHasEnded,
  statusSays,
  until,
  warnsOfNoUnit,
  withEnable,
} from '../waiting-unit-steps.ts';

function stopsIn(phase: Phase): Life {
  const waits = [
    ...bootInto(phase),
    withMuster(until(`systemctl show -p Wants db | grep -qF ${stopMarkerName('db.service')}`)),
  ];
  const event = (title: string, steps: readonly Step[], ...checks: Check[]): Event => {
    return { title, steps: [...waits, ...steps, sanReturns], wanted: 'up', checks: [...checks, warnsOfNoUnit] };
  };
  return {
    title: `stops of waiting units ${phase.when}`,
    suites: debian11To13,
    lab: { daemons: 'dummy' },
    config: configFor(phase),
    site: {
      'db.service': oneshot({}),
      'shop.service': afterCluster('Requires=db.service', 'After=db.service'),
      'till.service': afterCluster('Requires=db.service'),
      'blog.service': afterCluster('Wants=db.service'),
      'wiki.service': afterCluster(),
      'app.service': afterCluster('Requires=pacemaker.service'),
      'agent.service': afterCluster('Requires=pacemaker.service'),
    },
    files: unitFiles({ 'repair.service': oneshot({ unit: ['Conflicts=wiki.service'] }) }),
    events: [
      event(
        'a stop of a requirement, and a start of a conflicting unit',
        ['systemctl stop db; systemctl start repair'],
        startsOnce('db.service'),
        startInOrder('repair'),
        statusSays(/systemctl start [\w. ]*shop\.service/),
      ),
      event(
        'a requirement that runs again frees only the unit that nobody has stopped',
        [
          'systemctl stop till; systemctl stop db; systemctl start db',
          withEnable('start', 'shop'),
          ...(phase === bootWaits ? [beforeSystemd249('systemctl start --no-block shop')] : []),
        ],
        startInOrder('pacemaker', 'shop'),
      ),
      event('stops while muster restarts', [killMuster, 'systemctl stop app db']),
      event(
        'a stop of a unit and then of the cluster, which no muster sees, and a start by hand',
        [
          killMuster,
          'systemctl stop app; systemctl stop pacemaker corosync',
          musterHasEnded,
          'systemctl start pacemaker',
          withEnable('start', 'agent'),
        ],
        neverStarts('app.service'),
      ),
    ],
  };
}

const exitsWith143 = `[Unit]
After=multi-user.target
[Service]
ExecStart=/bin/sh -c 'trap "exit 143" TERM; touch /run/java; while sleep 1; do :; done; exit 143'
[Install]
WantedBy=multi-user.target
`;

const failedUnits: Life = {
  title: 'units that fail around a late start',
  suites: debian11To13,
  lab: { daemons: 'dummy' },
  config: configFor(bootHasEnded),
  site: {
    'java.service': exitsWith143,
    'reset.service': usesClusterAfter('multi-user.target'),
    'packaged.service': afterCluster('Requisite=pacemaker.service'),
    'broken.service': oneshot({ unit: ['After=pacemaker.service'], start: 'false' }),
  },
  units: [...cluster, 'retired.service'],
  files: unitFiles({ 'retired.service': usesClusterAfter('multi-user.target') }),
  events: [
    {
      title: 'only those that nobody has left stopped get a start, and the check names the one that fails',
      steps: [
        ...bootInto(bootHasEnded),
        until('[ -e /run/java ]'),
        withMuster(until('systemctl -q is-failed reset && systemctl -q is-failed retired')),
        'systemctl stop java retired packaged; systemctl reset-failed reset; systemctl start packaged || true',
        sanReturns,
      ],
      wanted: 'up',
      checks: [
        startsOnce('java.service'),
        startsOnce('retired.service'),
        statusSays(/^MUSTER WARNING .*to do: systemctl start broken\.service$/, '--check'),
        statusSays('unit-left-down', '--format', 'json'),
      ],
    },
    { title: 'a stop ends that warning', steps: ['systemctl stop broken'], wanted: 'up', checks: [warnsOfNoUnit] },
  ],
};

const preparing = ['first.service', 'second.service', 'for-web.service'];
const makesFolder = '[Unit]\nAfter=slow.service\n[Service]\nType=oneshot\nExecStart=/bin/mkdir /run/%n\n';
const requiring = (units: string): string[] => [`Requires=${units}`, `After=${units}`];

function lateStart(title: string, ...steps: Step[]): Event {
  return {
    title,
    steps: [...bootInto(bootHasEnded), ...[until('systemctl -q is-failed web'), ...steps].map(withMuster), sanReturns],
    wanted: 'up',
    checks: [...preparing, 'route.service'].map(startsOnce),
  };
}

const oneshots: Life = {
  title: 'finished oneshots of an application',
  suites: debian11To13,
  lab: { daemons: 'dummy' },
  config: configFor(bootHasEnded),
  site: {
    'route.service': runsOnlyOnce,
    'app.service': oneshot({ unit: requiring('pacemaker.service first.service second.service') }),
    'web.service': oneshot({
      unit: ['After=multi-user.target', ...requiring('for-web.service')],
      start: 'systemctl is-active pacemaker',
    }),
  },
  files: unitFiles({
    ...Object.fromEntries(preparing.map(unit => [unit, makesFolder])),
    // This unit holds the jobs of the oneshots back until long after the start of pacemaker.
    'slow.service': oneshot({ start: `${until('systemctl -q is-active pacemaker')}; sleep 3` }),
  }),
  events: [
    lateStart('muster starts the cluster', 'systemctl start --no-block slow'),
    lateStart(
      'a person starts corosync, and pacemaker much later',
      'muster down; systemctl start --no-block slow; systemctl start corosync',
      until('! systemctl list-jobs | grep -q muster-catch-up'),
      'systemctl start pacemaker pcsd',
    ),
    lateStart(
      'a person starts the cluster after the removal of muster, which on systemd 239 also takes the links in /run',
      'muster down; muster uninstall',
      'rm -f /run/systemd/system/*.wants/muster-unpark.service; systemctl daemon-reload',
      'systemctl start pacemaker pcsd',
    ),
  ],
};

const stuckMuster: Life = {
  title: 'a muster that is stuck before it has written anything',
  lab: { daemons: 'dummy' },
  config: configFor(bootWaits),
  site: { 'app.service': usesClusterAfter('pacemaker.service') },
  events: [
    {
      title: 'an early systemctl start pacemaker starts the cluster',
      steps: [
        node =>
          node.write(
            '/etc/systemd/system/muster.service.d/stuck.conf',
            '[Service]\nExecStart=\nExecStart=/bin/sleep 1h\n',
          ),
        boot,
        withMuster(waitFor('muster-fallback.service')),
        'timeout 60 systemctl start pacemaker',
        withMuster('systemctl stop muster'),
      ],
      wanted: 'up',
      checks: [startInOrder('pacemaker', 'app')],
    },
  ],
};

export const waitingUnitLives: readonly Life[] = [...phases.map(stopsIn), failedUnits, oneshots, stuckMuster];
