/** The last instruction of an administrator wins, also if its unit has not started yet. */
import { expect } from 'vitest';
import { stopMarkerName } from '../../../../../../src/start/gate/stops/stop-markers.ts';
import { knownCib } from '../../../../../harnesses/lab/cluster-files.ts';
import { placeCib } from '../../../../../harnesses/lab/lab.ts';
import { bootWaits, phases, type Phase } from '../../boot-phases.ts';
import { cluster } from '../../site.ts';
import { endsHeld, neverStarts, startInOrder, startsOnce } from '../checks.ts';
import { boot, sanReturns, waitFor, withMuster, type Life } from '../life.ts';
import { onlyPacemakerStops } from '../node-state.ts';
import { bootInto, configFor, typeMusterUp } from '../phase-steps.ts';
import { oneshot, unitFiles, usesClusterAfter } from '../unit-texts.ts';
import { until, withEnable } from '../waiting-unit-steps.ts';

const app = usesClusterAfter('pacemaker.service');
const killFallbackIfRunning = withMuster(
  `systemctl kill --kill-who=main -s KILL muster-fallback || exit 0; ${until('systemctl show -P NRestarts muster-fallback | grep -qx 1')}`,
);
const restartFallbackIfRunning = withMuster(
  `${until('grep -q "^alive\\|^ended" /run/muster/life')}; systemctl try-restart muster-fallback`,
);

const signal = (name: string): string => `systemctl kill --kill-who=main -s ${name} muster`;
/** The fallback starts one sleep before each poll, and grants a request at its second poll. */
const untilFallbackHasPolled = `main=$(systemctl show -P MainPID muster-fallback); ${until(
  '! [ -d /proc/$main ] || { pgrep -P $main -x sleep >>/run/sleeps; [ $(sort -u /run/sleeps | wc -l) -gt 3 ]; }',
)}`;

/** The stop stands for parking. */
const cancelledStart = 'systemctl start --no-block pacemaker; systemctl stop --job-mode=ignore-dependencies pacemaker';
/** The script resets the failures once it has chosen the units. */
const startsConflictBeforeRequest = `#!/bin/sh
case $* in reset-failed*pacemaker*) rm "$0"; ln -s /bin/systemctl "$0"; /bin/systemctl start maintenance ;; esac
exec /bin/systemctl "$@"
`;

const typeMusterUpWithCopy = [
  withMuster('cp /etc/muster/muster.yaml /run/copy.yaml'),
  typeMusterUp('--config /run/copy.yaml'),
];

/** systemd keeps the stop jobs of muster's targets queued for as long as this unit stops. */
const delayStopJobs = withMuster(
  `systemd-run --unit slow -p PartOf=pacemaker.service -p After=muster-waiting.target -p After=${stopMarkerName('pacemaker.service')} -p 'ExecStop=/bin/sh -c "${until('test -e /run/may-stop')}"' sleep infinity`,
);

/** The conflict comes after the first line of the run, and its stop jobs run only after the run has begun to wait. */
const startConflictAsTypedRunBegins = withMuster(
  [
    'mkfifo /run/output',
    'setsid muster up >/run/output 2>&1 </dev/null & run=$!',
    'exec 3</run/output',
    'until read -r line <&3 && case $line in *"prerequisites, then"*) ;; *) false ;; esac; do :; done',
    'kill -STOP $run',
    'setsid cat <&3 >/run/output.log 2>&1 &',
    'systemctl start --no-block maintenance',
    'kill -CONT $run',
    until('grep -q "san: not met" /run/output.log'),
    'touch /run/may-stop',
    until('! systemctl list-jobs | grep -q muster-waiting.target'),
  ].join('\n'),
);

function instructionsIn(phase: Phase): Life {
  return {
    title: `instructions ${phase.when}`,
    lab: { daemons: 'dummy' },
    config: configFor(phase),
    units: [...cluster, 'app.service'],
    site: { 'retired.service': app },
    files: unitFiles({
      'app.service': app,
      'maintenance.service': oneshot({ unit: ['Conflicts=pacemaker.service'] }),
      'muster.service.d/pause.conf': `[Service]\nExecStartPre=/bin/sh -c '${until('[ ! -e /run/pause ]')}'\n`,
    }),
    events: [
      {
        title: 'systemctl disable --now of a unit, and then the SAN',
        steps: [...bootInto(phase), 'systemctl disable --now retired', sanReturns],
        wanted: 'up',
        checks: [neverStarts('retired.service'), startInOrder('pacemaker', 'app')],
      },
      {
        title: 'systemctl stop pacemaker, and then the SAN',
        steps: [...bootInto(phase), 'systemctl stop pacemaker', sanReturns],
        ...onlyPacemakerStops,
        checks: [neverStarts('pacemaker.service'), endsHeld],
      },
      {
        title: 'a stop of the cluster during a typed muster up, and then the SAN',
        steps: [...bootInto(phase), typeMusterUp(), 'systemctl stop pacemaker corosync', sanReturns],
        wanted: 'down',
        checks: [neverStarts('corosync.service'), endsHeld],
      },
      {
        title: 'a stop of the cluster during muster up --config, and then the SAN',
        steps: [...bootInto(phase), ...typeMusterUpWithCopy, 'systemctl stop pacemaker corosync', sanReturns],
        wanted: 'down',
        checks: [neverStarts('corosync.service'), endsHeld],
      },
      {
        title: 'a start of a unit that conflicts with pacemaker, and then the SAN',
        steps: [...bootInto(phase), 'systemctl start maintenance', sanReturns],
        ...onlyPacemakerStops,
        checks: [neverStarts('pacemaker.service'), startInOrder('maintenance')],
      },
      {
        title: 'such a start, a kill of the fallback, and then the SAN',
        steps: [...bootInto(phase), 'systemctl start maintenance', killFallbackIfRunning, sanReturns],
        ...onlyPacemakerStops,
        checks: [neverStarts('pacemaker.service'), startInOrder('maintenance')],
      },
      {
        title: 'such a start, a restart of the fallback, and then the SAN',
        steps: [...bootInto(phase), 'systemctl start maintenance', restartFallbackIfRunning, sanReturns],
        ...onlyPacemakerStops,
        checks: [neverStarts('pacemaker.service'), startInOrder('maintenance')],
      },
      {
        title: 'such a start while muster restarts, a restart of the fallback, and then the SAN',
        steps: [
          ...bootInto(phase),
          withMuster(
            `touch /run/pause; ${signal('KILL')}; ${until('systemctl show -P SubState muster | grep -qx start-pre')}`,
          ),
          'systemctl start maintenance',
          restartFallbackIfRunning,
          withMuster(
            `${until('ls /run/muster/stops | grep -q restarted || ! systemctl -q is-active muster-fallback')}; rm /run/pause`,
          ),
          sanReturns,
        ],
        ...onlyPacemakerStops,
        checks: [neverStarts('pacemaker.service'), startInOrder('maintenance')],
      },
      {
        title: 'a kill of the fallback during a typed muster up',
        steps: [...bootInto(phase), typeMusterUp(), 'systemctl start maintenance', killFallbackIfRunning, sanReturns],
        ...onlyPacemakerStops,
        checks: [neverStarts('pacemaker.service'), startInOrder('maintenance')],
      },
      {
        title: 'such a start during muster up --config, and then the SAN',
        steps: [...bootInto(phase), ...typeMusterUpWithCopy, 'systemctl start maintenance', sanReturns],
        ...onlyPacemakerStops,
        checks: [neverStarts('pacemaker.service'), startInOrder('maintenance')],
      },
      {
        title: 'such a start just as a typed muster up begins, and then the SAN',
        steps: [
          ...bootInto(phase),
          delayStopJobs,
          startConflictAsTypedRunBegins,
          withEnable('start', 'maintenance'),
          sanReturns,
        ],
        ...onlyPacemakerStops,
        checks: [neverStarts('pacemaker.service'), startInOrder('maintenance')],
      },
    ],
  };
}

export const instructionLives: readonly Life[] = [
  ...phases.map(instructionsIn),
  {
    title: 'a request that parking has cancelled',
    lab: { daemons: 'dummy' },
    config: configFor(bootWaits),
    files: {
      ...unitFiles({ 'maintenance.service': oneshot({ unit: ['Conflicts=pacemaker.service'] }) }),
      // This would hide from the script which jobs its request has queued.
      '/etc/systemd/system.conf.d/quiet.conf': '[Manager]\nDefaultEnvironment=SYSTEMD_LOG_LEVEL=err\n',
    },
    events: [
      {
        title: 'the fallback heeds a later conflict',
        steps: [
          ...bootInto(bootWaits),
          withMuster(signal('STOP')),
          `${cancelledStart}; systemctl start maintenance`,
          withMuster(`${untilFallbackHasPolled}; ${signal('KILL')}`),
          sanReturns,
        ],
        ...onlyPacemakerStops,
        checks: [neverStarts('pacemaker.service'), endsHeld],
      },
      {
        title: 'also one right before its own request',
        steps: [
          ...bootInto(bootWaits),
          withMuster(node => node.write('/usr/sbin/systemctl', startsConflictBeforeRequest, 0o755)),
          withMuster(signal('STOP')),
          cancelledStart,
          withEnable('start', 'maintenance'),
          withMuster(until('journalctl -b -u muster-fallback | grep -q "repeating a stop of the cluster"')),
          withMuster(signal('KILL')),
          sanReturns,
        ],
        ...onlyPacemakerStops,
        checks: [neverStarts('pacemaker.service')],
      },
    ],
  },
  {
    title: 'a cleared count of restarts',
    lab: { daemons: 'dummy' },
    config: configFor(bootWaits),
    files: unitFiles({
      'maintenance.service': oneshot({ unit: ['Conflicts=pacemaker.service'] }),
      'muster.service.d/reset.conf': '[Service]\nExecStartPre=+/bin/systemctl reset-failed muster\n',
    }),
    events: [
      {
        title: 'a conflict before a kill starts no corosync',
        steps: [
          ...bootInto(bootWaits),
          withMuster(signal('STOP')),
          // Without this record the next run does not park at once, so it always comes to the shut gate.
          withMuster('rm /run/muster/boot-waits.*'),
          'systemctl start maintenance',
          sanReturns,
          withMuster(signal('KILL')),
        ],
        ...onlyPacemakerStops,
        checks: [neverStarts('corosync.service'), endsHeld],
      },
    ],
  },
  {
    title: 'a first node that is not online yet',
    lab: { daemons: 'dummy-pcsd' },
    config: 'version: 1\n',
    events: [
      {
        title: 'systemctl stop pacemaker leaves corosync running',
        steps: [
          // With this CIB, pacemaker looks for a DC for 20 s.
          node => placeCib(node, knownCib(1)),
          boot,
          waitFor('pacemaker.service'),
          // A pacemaker that has only just started does not stop.
          'until crmadmin --status n1 --timeout 2000 2>&1 | grep S_PENDING; do sleep 0.5; done',
          withMuster(async node =>
            expect(await node.unit('muster.service')).toMatchObject({ activeState: 'activating' }),
          ),
          'systemctl stop pacemaker',
        ],
        ...onlyPacemakerStops,
        checks: [startInOrder('corosync'), startsOnce('corosync.service'), startsOnce('pacemaker.service'), endsHeld],
      },
    ],
  },
];
