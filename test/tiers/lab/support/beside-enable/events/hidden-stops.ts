/** A command for another unit, just before or after a stop, does not hide that stop. */
import { bootWaits, phases, type Phase } from '../../boot-phases.ts';
import { endsHeld, hasState, neverStarts } from '../checks.ts';
import { debian11To13, sanReturns, withMuster, type Event, type Life, type Step } from '../life.ts';
import { onlyPacemakerStops } from '../node-state.ts';
import { bootInto, configFor } from '../phase-steps.ts';
import { files, interruptAt, relayedLife } from '../relayed-life.ts';
import { oneshot, unitFiles } from '../unit-texts.ts';
import { musterHasEnded, until, withEnable } from '../waiting-unit-steps.ts';
import { requirementsOfPacemaker, untilMarkerIsWanted } from './stopped-requirement.ts';

const onDummies = { suites: debian11To13, lab: { daemons: 'dummy' }, config: configFor(bootWaits) } as const;

function whileBootWaits(...steps: Step[]): Step[] {
  return [...bootInto(bootWaits), untilMarkerIsWanted, ...steps, sanReturns];
}

function pacemakerStaysDown(title: string, ...steps: Step[]): Event {
  return {
    title,
    steps: whileBootWaits(...steps),
    ...onlyPacemakerStops,
    checks: [neverStarts('pacemaker.service'), endsHeld],
  };
}

const requiresCorosync = ['Requires=corosync.service', 'After=corosync.service'];

const afterOtherJob: Life = {
  ...onDummies,
  title: 'a stop after a job of a requirement',
  files: unitFiles({
    ...requirementsOfPacemaker,
    'store.service.d/slow.conf': '[Service]\nExecReload=/bin/sleep 1\nExecStop=/bin/sleep 1\n',
    'lock.service': oneshot({ unit: requiresCorosync }),
    'pacemaker.service.d/lock.conf': '[Unit]\nRequires=lock.service\nAfter=lock.service\n',
  }),
  events: [
    ...['start store', 'reload --no-block store', 'restart --no-block store', 'try-restart --no-block lock'].map(
      command => pacemakerStaysDown(`wins after ${command}`, `systemctl ${command}; systemctl stop pacemaker`),
    ),
    {
      title: 'a repair during a reload holds nothing',
      steps: whileBootWaits(
        'systemctl reload --no-block store; systemctl stop store; systemctl start store',
        withEnable('start', 'pacemaker'),
      ),
      wanted: 'up',
    },
  ],
};

const repairOfBoth: Life = {
  ...onDummies,
  title: 'a repair of a requirement of each daemon',
  files: unitFiles({
    ...requirementsOfPacemaker,
    'route.service': oneshot({}),
    'corosync.service.d/site.conf': '[Unit]\nRequires=route.service\nAfter=route.service\n',
  }),
  events: [
    {
      title: 'holds nothing',
      steps: whileBootWaits(
        'systemctl stop store route; systemctl start store route',
        withEnable('start', 'pacemaker'),
      ),
      wanted: 'up',
    },
  ],
};

const afterFailedStop: Life = {
  ...onDummies,
  title: 'a stop after a binding has failed',
  files: unitFiles({
    'store.service': oneshot({ stop: 'sleep 2; exit 1' }),
    'pacemaker.service.d/site.conf': '[Unit]\nBindsTo=store.service\nAfter=store.service\n',
  }),
  events: [pacemakerStaysDown('wins', 'systemctl stop store; systemctl stop pacemaker; systemctl start store')],
};

const stopPacemaker = 'systemctl stop pacemaker; touch /run/stopped';

const whileDismissing: Life = {
  ...relayedLife,
  title: 'a stop as muster dismisses another',
  config: configFor(bootWaits),
  site: {},
  files: { ...files, ...unitFiles(requirementsOfPacemaker) },
  // With an unused daemon, the stop markers of the others would show the stop.
  arrange: 'rm /usr/lib/systemd/system/pacemaker_remote.service; systemctl daemon-reload',
  events: [
    {
      ...pacemakerStaysDown('wins'),
      steps: [
        interruptAt('StartUnit muster-waiting.target', stopPacemaker),
        ...whileBootWaits('systemctl stop store', withMuster(until('test -e /run/stopped')), 'systemctl start store'),
      ],
    },
  ],
};

const besidePacemaker: Life = {
  ...onDummies,
  title: 'a stop of a unit that needs only corosync',
  site: { 'app.service': oneshot({ unit: requiresCorosync }) },
  files: unitFiles(requirementsOfPacemaker),
  events: [
    {
      title: 'wins beside that of pacemaker',
      steps: whileBootWaits('systemctl stop pacemaker app', musterHasEnded, 'systemctl start pacemaker'),
      wanted: 'up',
      checks: [neverStarts('app.service')],
    },
    {
      title: 'wins beside that of a requirement',
      steps: whileBootWaits('systemctl stop store app; systemctl start store', withEnable('start', 'pacemaker')),
      wanted: 'up',
      checks: [neverStarts('app.service')],
    },
  ],
};

function restartedDependencyIn(phase: Phase): Life {
  const stepsAround = (command: string): Step[] => [...bootInto(phase), untilMarkerIsWanted, command, sanReturns];
  const keepsDown = (title: string, command: string): Event => ({
    ...pacemakerStaysDown(title),
    steps: stepsAround(command),
    checks: [neverStarts('pacemaker.service'), hasState('store.service', 'inactive'), endsHeld],
  });

  return {
    ...onDummies,
    title: `a stopped requirement ${phase.when}`,
    config: configFor(phase),
    files: unitFiles(requirementsOfPacemaker),
    events: [
      keepsDown('stays down after a restart below it', 'systemctl stop store; systemctl restart link'),
      // The start waits for the restart of store, which would fail if the stop interrupted it.
      keepsDown(
        'stays down despite an earlier restart',
        'systemctl restart link; systemctl start store; systemctl stop store',
      ),
    ],
  };
}

export const hiddenStopLives: readonly Life[] = [
  afterOtherJob,
  repairOfBoth,
  afterFailedStop,
  whileDismissing,
  besidePacemaker,
  ...phases.map(restartedDependencyIn),
];
