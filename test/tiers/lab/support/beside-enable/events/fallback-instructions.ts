/** The fallback heeds an instruction that was given after parking, before the program was damaged. */
import { expect } from 'vitest';
import { executable } from '../../../../../harnesses/lab/lab-node.ts';
import { hasState, neverStarts, startInOrder, startsOnce } from '../checks.ts';
import { breakMuster, repairMuster } from '../fault-steps.ts';
import {
  boot,
  bootAndPark,
  debian11To13,
  parksSoon,
  sanReturns,
  withMuster,
  type Check,
  type Event,
  type Life,
  type Step,
} from '../life.ts';
import { onlyPacemakerStops } from '../node-state.ts';
import { oneshot, unitFiles } from '../unit-texts.ts';
import { afterCluster, isIn, musterHasEnded, until, withEnable } from '../waiting-unit-steps.ts';
import { conflictsOfPacemaker, mountStartsScan, runsTransientJob } from './conflict.ts';
import { program } from './fallback.ts';
import { unitsWantedByDaemons } from './parked-dependencies.ts';
import { requirementsOfPacemaker, untilMarkerIsWanted, untilStoreIsDown } from './stopped-requirement.ts';

/** Gives the instruction once, right before this call of the fallback for corosync. */
function instructBefore(call: string, instruction: string): Step {
  const script = `#!/bin/sh
case $* in ${call}*corosync*) rm "$0"; ln -s /bin/systemctl "$0"; /bin/systemctl ${instruction} ;; esac
exec /bin/systemctl "$@"
`;
  return withMuster(node => node.write('/usr/sbin/systemctl', script, 0o755));
}

const stopClusterBefore = (call: string): Step => instructBefore(call, 'stop corosync');

/** A kill could keep the fallback from repeating a stop. */
const repeatsNoStop: Check = async muster =>
  expect(await muster.journal('muster-fallback.service')).not.toContain('repeating a stop');

const untilFallbackEnds = `[Unit]
Before=maintenance.service
[Service]
Type=oneshot
ExecStart=/bin/sh -c 'while systemctl -q is-active muster-fallback; do sleep 0.1; done'
`;

const repairAndPark = [repairMuster, ...bootAndPark];

function keepsDown(title: string, fallbackMessage: string, ...steps: Step[]): Event {
  return {
    title,
    steps: [...repairAndPark, ...steps, breakMuster],
    ...onlyPacemakerStops,
    fallsBack: true,
    fallbackMessage,
    checks: [neverStarts('pacemaker.service')],
  };
}

function holdsNothing(title: string, ...steps: Step[]): Event {
  return { title, steps: [...repairAndPark, ...steps, breakMuster], wanted: 'up', fallsBack: true };
}

const damagedNode = {
  config: parksSoon,
  suites: debian11To13,
  lab: { daemons: 'dummy' },
  install: `${executable} install`,
} as const;

const namesMaintenance = 'maintenance.service, which conflicts with it';

const conflicts: Life = {
  ...damagedNode,
  title: 'a conflict and then a damaged program',
  files: unitFiles({
    'maintenance.service': oneshot({ unit: ['Conflicts=pacemaker.service'] }),
    'until-fallback-ends.service': untilFallbackEnds,
    ...conflictsOfPacemaker,
  }),
  events: [
    keepsDown('it keeps the cluster down', namesMaintenance, 'systemctl start maintenance'),
    keepsDown(
      'so does one whose job is still queued',
      namesMaintenance,
      'systemctl start --no-block until-fallback-ends maintenance',
    ),
    keepsDown(
      'so does one that pacemaker declares',
      'backup.service, which conflicts with it',
      'systemctl start backup.target',
    ),
    holdsNothing('one that a new mount starts does not', mountStartsScan),
    holdsNothing('nor does one of systemd-run', runsTransientJob),
    {
      ...holdsNothing(
        'an overruled one stops',
        'systemctl start maintenance',
        withMuster(`systemctl restart --no-block muster; ${until('ls /run/muster/stops | grep -q by-hand')}`),
        withEnable('start', 'pacemaker'),
      ),
      checks: [hasState('maintenance.service', 'inactive')],
    },
  ],
};

const toldOfStop = { fallsBack: true, fallbackMessage: 'because somebody has stopped it' } as const;
const stopAtRequest: readonly Step[] = [
  stopClusterBefore('start*--job-mode=fail'),
  breakMuster,
  withEnable('stop', 'corosync'),
];

const stops: Life = {
  ...damagedNode,
  title: 'a stop and then a damaged program',
  site: { 'requires.service': oneshot({ unit: ['Requires=pacemaker.service', 'After=pacemaker.service'] }) },
  files: unitFiles(requirementsOfPacemaker),
  events: [
    keepsDown(
      'a stopped requirement keeps the cluster down',
      'link.service, which it depends on',
      untilMarkerIsWanted,
      'systemctl stop link',
    ),
    holdsNothing(
      'a crashed one does not',
      untilMarkerIsWanted,
      'systemctl kill -s KILL link',
      untilStoreIsDown,
      withEnable('start', 'requires'),
    ),
    {
      title: 'a stop after the fallback has chosen the units keeps it from its request',
      steps: [...repairAndPark, stopClusterBefore('reset-failed'), breakMuster, withEnable('stop', 'corosync')],
      wanted: 'down',
      ...toldOfStop,
      checks: [neverStarts('corosync.service'), repeatsNoStop],
    },
    {
      title: 'a stop right before the request of the fallback wins',
      steps: ['rm -f /usr/sbin/systemctl', ...repairAndPark, ...stopAtRequest],
      wanted: 'down',
      ...toldOfStop,
    },
    {
      title: 'the next start brings the waiting units',
      steps: ['systemctl start pacemaker', withEnable('start', 'requires')],
      wanted: 'up',
      ...toldOfStop,
    },
  ],
};

const singleRequests: Life = {
  ...damagedNode,
  title: 'single requests of the fallback',
  site: {
    'cache.service': afterCluster(),
    'web.service': afterCluster('Wants=cache.service'),
    'after.service': afterCluster(),
    'requires.service': afterCluster('Requires=pacemaker.service'),
  },
  events: [
    {
      title: 'a stop between them keeps no other unit down',
      steps: [...repairAndPark, 'systemctl stop cache', ...stopAtRequest],
      wanted: 'down',
      ...toldOfStop,
      checks: [hasState('after.service', 'active')],
    },
    {
      title: 'the next start brings the rest',
      steps: ['systemctl start pacemaker', withEnable('start', 'requires')],
      wanted: 'up',
      ...toldOfStop,
      checks: [hasState('requires.service', 'active'), neverStarts('cache.service')],
    },
  ],
};

const stopAndStart: Life = {
  ...damagedNode,
  title: 'a stop and a start without the program',
  site: { 'after.service': afterCluster() },
  events: [
    {
      title: 'the start wins although it comes just before parking',
      steps: [
        withMuster(`rm ${program}`),
        instructBefore('start*parked-by-muster@', 'start --no-block pacemaker'),
        boot,
        withMuster(isIn('muster', 'failed')),
        withEnable('start', 'multi-user.target'),
        'systemctl stop pacemaker',
        withEnable('start', 'pacemaker'),
        musterHasEnded,
      ],
      wanted: 'up',
      checks: [startInOrder('corosync', 'pacemaker')],
    },
  ],
};

const keepsOrder = startInOrder('corosync', 'locks', 'volumes', 'pacemaker', 'app');

const stoppedWants: Life = {
  ...damagedNode,
  title: 'a wanted unit and a damaged program',
  site: {
    ...unitsWantedByDaemons,
    'volumes.service': oneshot({
      unit: ['Requires=corosync.service', 'After=locks.service', 'Before=pacemaker.service'],
    }),
  },
  events: [
    {
      ...holdsNothing('a waiting one stays stopped', 'systemctl stop agent'),
      checks: [neverStarts('agent.service'), keepsOrder],
    },
    {
      ...holdsNothing('one that has run stays stopped', 'systemctl stop log'),
      checks: [startsOnce('log.service'), keepsOrder],
    },
    {
      title: 'it can be started later',
      steps: ['systemctl start log'],
      wanted: 'up',
      fallsBack: true,
      checks: [hasState('log.service', 'active'), startsOnce('pacemaker.service')],
    },
  ],
};

const refusedBesideStoppedWant: Life = {
  ...damagedNode,
  title: 'a refused unit and a damaged program',
  site: unitsWantedByDaemons,
  files: unitFiles({
    'spool.service': afterCluster(),
    'mail.service': afterCluster('Requires=spool.service'),
  }),
  arrange: 'systemctl enable mail',
  events: [
    {
      ...holdsNothing(
        'a unit that a daemon wants stays stopped',
        'systemctl stop agent; rm /etc/systemd/system/spool.service; systemctl daemon-reload',
      ),
      checks: [neverStarts('agent.service'), neverStarts('mail.service')],
    },
  ],
};

const betweenDaemons = (earlier: string, wantedBy: string): string =>
  oneshot({ unit: [`After=${earlier}`, 'Before=pacemaker.service'], install: `WantedBy=${wantedBy}` });
const checks = [startInOrder('corosync', 'locks', 'volumes', 'data', 'pacemaker'), startInOrder('volumes', 'logs')];

const partlyPulledIn: Life = {
  ...damagedNode,
  title: 'a chain that pacemaker partly wants',
  site: {
    'locks.service': betweenDaemons('corosync.service', 'pacemaker.service'),
    'volumes.service': betweenDaemons('locks.service', 'multi-user.target'),
    'data.service': betweenDaemons('volumes.service', 'pacemaker.service'),
    'logs.service': betweenDaemons('corosync.service volumes.service', 'pacemaker.service'),
  },
  events: [
    { title: 'keeps its order under muster', steps: [...bootAndPark, sanReturns], wanted: 'up', checks },
    { title: 'keeps it by hand', steps: [...bootAndPark, 'systemctl start pacemaker'], wanted: 'up', checks },
    {
      title: 'keeps it as pcs starts it',
      steps: [...bootAndPark, 'systemctl start corosync; systemctl start pacemaker'],
      wanted: 'up',
      checks,
    },
    { ...holdsNothing('keeps it under the fallback'), checks },
  ],
};

export const instructionLives: readonly Life[] = [
  conflicts,
  stops,
  singleRequests,
  stopAndStart,
  stoppedWants,
  refusedBesideStoppedWant,
  partlyPulledIn,
];
