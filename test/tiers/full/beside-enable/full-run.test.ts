/** A full /run must not make muster or its fallback forget anything about the wait. */
import { manualInstallPaths } from '../../../../src/commands/install/layout.ts';
import { executable } from '../../../harnesses/lab/lab-node.ts';
import { hasState, startInOrder, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { breakMuster, fillRun, freeRun } from '../../lab/support/beside-enable/fault-steps.ts';
import {
  boot,
  debian11To13,
  nothingHasStarted,
  onDummies,
  sanReturns,
  waitFor,
  withMuster,
  type Step,
} from '../../lab/support/beside-enable/life.ts';
import { bootInto, configFor } from '../../lab/support/beside-enable/phase-steps.ts';
import { oneshot, runsOnlyOnce } from '../../lab/support/beside-enable/unit-texts.ts';
import {
  afterCluster,
  killMuster,
  musterHasEnded,
  until,
  withEnable,
} from '../../lab/support/beside-enable/waiting-unit-steps.ts';
import { bootHasEnded, bootWaits, untilTwoMoreHeartbeats } from '../../lab/support/boot-phases.ts';

const stopInFullRun: readonly Step[] = [
  ...bootInto(bootWaits),
  fillRun,
  'systemctl stop store',
  withMuster(until('systemctl -q is-active muster-waiting.target && systemctl -q is-active multi-user.target')),
];
const repair: readonly Step[] = [freeRun, 'systemctl start store', withEnable('start', 'pacemaker')];
const secondRunWaits = withMuster(
  until('[ "$(systemctl show -P NRestarts muster)" = 1 ] && systemctl show -P StatusText muster | grep -q san'),
);
const musterGoesOn = withMuster(untilTwoMoreHeartbeats);

const keepsOrder = startInOrder('pacemaker', 'app');
const bootAndKillGate: readonly Step[] = [
  ...bootInto(bootWaits),
  withMuster('systemctl kill -s KILL muster-gate'),
  waitFor('multi-user.target'),
];
const waitsForCommand = 'version: 1\nprerequisites: { san: { command: [test, -e, /srv/san] } }\n';
const waitingUnits = { 'app.service': afterCluster('Requires=pacemaker.service'), 'web.service': afterCluster() };

/** The service takes any space that becomes free, as a runaway log does. */
const fillsRunAtBoot = {
  suites: debian11To13,
  lab: { daemons: 'dummy' },
  install: `${executable} install`,
  arrange: 'systemctl enable fill',
  files: {
    '/usr/local/sbin/fill-run': fillRun,
    '/etc/systemd/system/fill.service': `[Unit]
Before=muster.service corosync.service
[Service]
ExecStartPre=/bin/sh /usr/local/sbin/fill-run
ExecStart=/bin/sh -c 'while sleep 0.2; do head -c 1m /dev/zero >>/run/fill 2>/dev/null; done'
ExecStopPost=/bin/sh -c '${freeRun}'
[Install]
WantedBy=multi-user.target
`,
  },
} as const;

compareBesideEnable([
  {
    title: 'too little space for a reload',
    ...onDummies,
    config: configFor(bootHasEnded),
    site: {
      'shrink.service': oneshot({ unit: ['Before=muster.service'], start: 'mount -o remount,size=15m /run' }),
      'db.service': oneshot({ unit: ['After=corosync.service'] }),
      'prepare.service': oneshot({ unit: ['After=db.service'], install: 'WantedBy=pacemaker.service' }),
      'route.service': runsOnlyOnce,
    },
    events: [
      {
        title: 'muster repeats its reload after the repair',
        steps: [...bootInto(bootHasEnded), '! systemctl daemon-reload', 'mount -o remount,size=64m /run', sanReturns],
        wanted: 'up',
        checks: [startsOnce('route.service'), startInOrder('corosync', 'db', 'prepare')],
      },
    ],
  },
  {
    ...fillsRunAtBoot,
    title: 'parking with a full /run',
    site: waitingUnits,
    events: [
      {
        title: 'loses no unit when muster restarts',
        steps: [...bootAndKillGate, killMuster, secondRunWaits, 'systemctl stop fill', sanReturns],
        wanted: 'up',
        checks: [keepsOrder],
      },
      {
        title: 'loses no unit at a stop of the cluster',
        steps: [...bootAndKillGate, 'systemctl stop corosync', musterHasEnded],
        wanted: 'down',
        checks: [hasState('web.service', 'active')],
      },
      {
        title: 'brings the others with the next start',
        steps: ['systemctl start pacemaker', withEnable('start', 'app')],
        wanted: 'up',
      },
      {
        title: 'keeps the fallback watching',
        steps: [...bootAndKillGate, breakMuster],
        wanted: 'up',
        fallsBack: true,
        checks: [keepsOrder],
      },
    ],
  },
  {
    ...fillsRunAtBoot,
    title: 'a command that a full /run prevents',
    config: waitsForCommand,
    site: waitingUnits,
    events: [
      {
        title: 'leaves the start to the fallback',
        steps: ['rm /srv/san', boot, withMuster(bootWaits.reach), sanReturns, waitFor('pacemaker.service', 200_000)],
        wanted: 'up',
        fallsBack: true,
        checks: [keepsOrder],
      },
    ],
  },
  {
    ...fillsRunAtBoot,
    title: 'fallback: hold with a full /run',
    config: `${waitsForCommand}fallback: hold\n`,
    site: waitingUnits,
    events: [
      {
        title: 'keeps muster waiting for the repair',
        steps: [...bootAndKillGate, musterGoesOn, nothingHasStarted, 'systemctl stop fill', sanReturns],
        wanted: 'up',
        checks: [keepsOrder],
      },
    ],
  },
  {
    title: 'a stop of a unit that pacemaker requires, while /run is full',
    lab: { daemons: 'dummy' },
    config: configFor(bootWaits),
    site: { 'store.service': oneshot({ unit: ['Before=pacemaker.service'], install: 'RequiredBy=pacemaker.service' }) },
    events: [
      {
        title: 'does not hold a later run',
        steps: [
          ...stopInFullRun,
          killMuster,
          secondRunWaits,
          ...repair,
          musterGoesOn,
          killMuster,
          musterGoesOn,
          nothingHasStarted,
          sanReturns,
        ],
        wanted: 'up',
      },
      {
        title: 'does not hold the fallback',
        steps: [...stopInFullRun, ...repair, withMuster(`rm ${manualInstallPaths.command}`), killMuster],
        wanted: 'up',
        fallsBack: true,
      },
    ],
  },
]);
