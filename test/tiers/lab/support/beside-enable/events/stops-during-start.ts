/** A stop of the cluster wins although muster still has services to start, some of which would bring the cluster back. */
import { expect } from 'vitest';
import { musterWaitingTarget } from '../../../../../../src/system/muster-units.ts';
import { bootHasEnded } from '../../boot-phases.ts';
import { countStarts } from '../../journal.ts';
import { cluster } from '../../site.ts';
import { endsHeld, endsReady, neverStarts, startInOrder, startsOnce } from '../checks.ts';
import {
  boot,
  bootWithoutSan,
  debian11To13,
  defaultConfig,
  sanReturns,
  waitFor,
  withMuster,
  type Life,
  type Step,
} from '../life.ts';
import { onlyPacemakerStops } from '../node-state.ts';
import { bootInto, configFor } from '../phase-steps.ts';
import { oneshot, runsOnlyOnce, unitFiles } from '../unit-texts.ts';
import { until } from '../waiting-unit-steps.ts';

const pausable = (...unit: string[]): string => oneshot({ unit, start: until('! test -e /run/%N-pauses') });
const isInState = (unit: string, state: string): string => `systemctl show -P ActiveState ${unit} | grep -qx ${state}`;
const killCorosync = `systemctl kill -s KILL corosync; ${until(isInState('corosync', 'failed'))}`;
const killCorosyncUntilRestart = `systemctl kill -s KILL corosync; ${until(`systemctl show -P NRestarts corosync | grep -qx 1 && ${isInState('corosync', 'active')}`)}`;
const untilRestarted = until(`! systemctl list-jobs | grep -q 'muster.service *restart'`);
const killMusterAtStopOfCorosync = [
  'mkdir -p /run/systemd/system/corosync.service.d',
  `printf '[Service]\\nExecStopPost=-systemctl kill --kill-who=main -s KILL muster\\n' >/run/systemd/system/corosync.service.d/kill.conf`,
  'systemctl daemon-reload',
].join('\n');
const stopCluster = 'systemctl stop pacemaker corosync';
/** Runs `command` on both nodes. On muster's node, `trigger` has just made muster start `unit`. */
function duringStartOf(unit: string, trigger: string, command: Step): Step[] {
  return [
    withMuster(`touch /run/${unit}-pauses; ${trigger}; ${until(isInState(unit, 'activating'))}`),
    command,
    `rm -f /run/${unit}-pauses`,
  ];
}

/** The job of the boot may start that unit before its turn. A stop in that moment rightly ends the run as held. */
const musterAwaitsLater = until('journalctl -b -u muster | grep -q "later.service: "');

const bootWithSan: Step[] = [sanReturns, boot, waitFor('app.service'), withMuster(waitFor('muster.service'))];

export const stopDuringStartLives: readonly Life[] = [
  {
    title: 'services of the file around the daemons',
    lab: { daemons: 'dummy' },
    config: `${configFor(bootHasEnded)}services: [{ unit: early, required: false }, corosync, between, pacemaker, later, app]\n`,
    units: [...cluster, 'between.service', 'later.service', 'app.service'],
    files: unitFiles({
      'early.service': pausable(),
      'between.service': pausable('After=corosync.service', 'Before=pacemaker.service'),
      'later.service': pausable('After=pacemaker.service'),
      'app.service': oneshot({ unit: ['Requires=pacemaker.service', 'After=pacemaker.service later.service'] }),
      'maintenance.service': oneshot({ unit: ['Conflicts=pacemaker.service', 'After=pacemaker.service'] }),
    }),
    events: [
      {
        title: 'a start of a conflicting unit while the service before pacemaker starts',
        steps: [...bootInto(bootHasEnded), ...duringStartOf('between', sanReturns, 'systemctl start maintenance')],
        ...onlyPacemakerStops,
        checks: [neverStarts('pacemaker.service'), endsHeld],
      },
      {
        title: 'a stop of pacemaker while the service before it starts',
        steps: [...bootInto(bootHasEnded), ...duringStartOf('between', sanReturns, 'systemctl stop pacemaker')],
        ...onlyPacemakerStops,
        checks: [neverStarts('pacemaker.service'), endsHeld],
      },
      {
        title: 'the same, and muster is killed while it stops the lone corosync',
        steps: [
          ...bootInto(bootHasEnded),
          withMuster(killMusterAtStopOfCorosync),
          ...duringStartOf('between', sanReturns, 'systemctl stop pacemaker'),
          withMuster(until('systemctl show -P NRestarts muster | grep -qx 1')),
        ],
        ...onlyPacemakerStops,
        checks: [neverStarts('pacemaker.service'), endsHeld],
      },
      {
        title: 'a restart of muster while the service before pacemaker starts',
        steps: [
          ...bootInto(bootHasEnded),
          ...duringStartOf('between', sanReturns, withMuster(`systemctl restart --no-block muster; ${untilRestarted}`)),
        ],
        wanted: 'up',
        checks: [startsOnce('corosync.service'), startInOrder('corosync', 'between', 'pacemaker', 'later', 'app')],
      },
      {
        title: 'a stop of pacemaker before the turn of a service that requires it',
        steps: [
          ...bootInto(bootHasEnded),
          ...duringStartOf('later', sanReturns, 'systemctl stop --no-block pacemaker'),
        ],
        ...onlyPacemakerStops,
        checks: [startsOnce('pacemaker.service'), neverStarts('app.service'), endsHeld],
      },
      {
        title: 'that service comes with the next start of pacemaker',
        steps: ['systemctl start pacemaker', withMuster(waitFor('app.service'))],
        wanted: 'up',
      },
      {
        title: 'a stop of the cluster after a restarted muster has found it running',
        steps: [
          ...bootWithSan,
          ...duringStartOf('early', 'systemctl stop early; systemctl restart --no-block muster', stopCluster),
        ],
        wanted: 'down',
        checks: [startsOnce('corosync.service'), startsOnce('pacemaker.service'), endsHeld],
      },
    ],
  },
  {
    title: 'enabled services of the file before and after the daemons',
    lab: { daemons: 'dummy' },
    config: `${configFor(bootHasEnded)}services: [job, early, corosync, pacemaker, later]\n`,
    site: {
      'job.service': runsOnlyOnce.replace('RequiredBy=corosync.service', 'WantedBy=multi-user.target'),
      'early.service': oneshot({ unit: ['Before=corosync.service'] }),
      'later.service': oneshot({ unit: ['After=pacemaker.service'] }),
    },
    events: [
      {
        title: 'somebody starts the cluster while muster hangs',
        steps: [
          ...bootInto(bootHasEnded),
          withMuster('systemctl kill --kill-who=main -s STOP muster'),
          'systemctl start pacemaker',
          withMuster('systemctl kill --kill-who=main -s KILL muster'),
          waitFor('later.service'),
        ],
        wanted: 'up',
        checks: [startsOnce('job.service')],
      },
      {
        title: 'a boot with the SAN, and then a restart of muster',
        steps: [sanReturns, boot, waitFor('later.service'), withMuster('systemctl restart muster')],
        wanted: 'up',
        checks: [startsOnce('job.service'), endsReady],
      },
    ],
  },
  {
    title: 'a service of the file that requires a unit in conflict with pacemaker',
    lab: { daemons: 'dummy' },
    config: `${configFor(bootHasEnded)}services: [early, corosync, pacemaker]\n`,
    files: unitFiles({
      'early.service': oneshot({ unit: ['Requires=scrub.service', 'After=scrub.service'] }),
      'scrub.service': oneshot({ unit: ['Conflicts=pacemaker.service', 'Before=pacemaker.service'] }),
    }),
    events: [
      {
        title: 'holds no parked node',
        steps: [...bootInto(bootHasEnded), sanReturns],
        wanted: 'up',
        checks: [async muster => expect(await countStarts(muster, 'scrub.service')).toBe(1)],
      },
    ],
  },
  {
    title: 'a stack with two attempts',
    lab: { daemons: 'dummy' },
    config: `${defaultConfig}stack: { attempts: 2, onFailure: stop }\nservices: [corosync, pacemaker, later]\n`,
    units: [...cluster, 'later.service'],
    files: {
      ...unitFiles({ 'later.service': pausable('After=pacemaker.service') }),
      '/etc/systemd/system/pacemaker.service.d/pause.conf': `[Service]\nExecStop=/bin/sh -c '${until('! test -e /run/stop-pauses')}'\n`,
    },
    events: [
      {
        title: 'corosync dies while muster is busy',
        steps: [...bootWithoutSan, ...duringStartOf('later', sanReturns, withMuster(killCorosync))],
        wanted: 'up',
        checks: [endsReady],
      },
      {
        title: 'the same, and then somebody stops the cluster',
        steps: [...bootWithoutSan, ...duringStartOf('later', sanReturns, `${killCorosync}; ${stopCluster}`)],
        wanted: 'down',
        checks: [startsOnce('corosync.service')],
      },
      {
        title: "the same, but systemd merges that stop with muster's own",
        steps: [
          ...bootWithoutSan,
          'touch /run/stop-pauses',
          ...duringStartOf('later', sanReturns, killCorosync),
          withMuster(until(`${isInState('pacemaker', 'deactivating')} && ${isInState(musterWaitingTarget, 'active')}`)),
          'systemctl stop --no-block pacemaker; rm /run/stop-pauses',
        ],
        wanted: 'down',
        checks: [startsOnce('corosync.service')],
      },
      {
        title: 'the same death, and a restart of muster while it stops the cluster',
        steps: [
          ...bootWithoutSan,
          withMuster('touch /run/stop-pauses'),
          ...duringStartOf('later', sanReturns, withMuster(killCorosync)),
          withMuster(`${until(isInState('pacemaker', 'deactivating'))}; systemctl restart --no-block muster`),
          'rm -f /run/stop-pauses',
        ],
        wanted: 'up',
        checks: [endsReady],
      },
      {
        title: 'somebody stops the cluster and starts it again while muster is busy',
        steps: [
          ...bootWithoutSan,
          ...duringStartOf('later', `${sanReturns}; ${musterAwaitsLater}`, `${stopCluster}; systemctl start pacemaker`),
        ],
        wanted: 'up',
        checks: [endsReady],
      },
    ],
  },
  {
    title: 'a pacemaker that is bound to a corosync with Restart=',
    suites: debian11To13,
    lab: { daemons: 'dummy' },
    config: `${defaultConfig}stack: { attempts: 2 }\nservices: [corosync, pacemaker, later, app]\n`,
    units: [...cluster, 'later.service', 'app.service'],
    files: {
      ...unitFiles({
        'later.service': pausable('After=pacemaker.service'),
        'app.service': oneshot({ unit: ['Requires=pacemaker.service', 'After=pacemaker.service later.service'] }),
      }),
      '/etc/systemd/system/corosync.service.d/restart.conf': '[Service]\nRestart=on-failure\n',
      '/etc/systemd/system/pacemaker.service.d/bound.conf': '[Unit]\nBindsTo=corosync.service\n',
    },
    events: [
      {
        title: 'corosync dies while muster is busy, which is no stop',
        steps: [...bootWithoutSan, ...duringStartOf('later', sanReturns, withMuster(killCorosyncUntilRestart))],
        wanted: 'up',
        checks: [endsReady, startsOnce('app.service')],
      },
      {
        title: 'the same, and then somebody stops the cluster',
        steps: [
          ...bootWithoutSan,
          ...duringStartOf('later', sanReturns, `${killCorosyncUntilRestart}; ${stopCluster}`),
        ],
        wanted: 'down',
        checks: [neverStarts('app.service')],
      },
    ],
  },
];
