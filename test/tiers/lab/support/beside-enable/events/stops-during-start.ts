/** A stop of the cluster wins although muster still has services to start, some of which would bring the cluster back. */
import { bootHasEnded } from '../../boot-phases.ts';
import { cluster } from '../../site.ts';
import { endsHeld, neverStarts, startsOnce } from '../checks.ts';
import { boot, sanReturns, waitFor, withMuster, type Life, type Step } from '../life.ts';
import { onlyPacemakerStops } from '../node-state.ts';
import { bootInto, configFor } from '../phase-steps.ts';
import { oneshot, unitFiles } from '../unit-texts.ts';
import { until } from '../waiting-unit-steps.ts';

const pausable = (...unit: string[]): string => oneshot({ unit, start: until('! test -e /run/%N-pauses') });

/** Runs `command` on both nodes. On muster's node, `trigger` has just made muster start `unit`. */
function duringStartOf(unit: string, trigger: string, command: string): Step[] {
  const isStarting = `systemctl show -P ActiveState ${unit} | grep -qx activating`;
  return [
    withMuster(`touch /run/${unit}-pauses; ${trigger}; ${until(isStarting)}`),
    command,
    `rm -f /run/${unit}-pauses`,
  ];
}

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
    }),
    events: [
      {
        title: 'a stop of pacemaker while the service before it starts',
        steps: [...bootInto(bootHasEnded), ...duringStartOf('between', sanReturns, 'systemctl stop pacemaker')],
        ...onlyPacemakerStops,
        checks: [neverStarts('pacemaker.service'), endsHeld],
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
        title: 'a stop of the cluster after a restarted muster has found it running',
        steps: [
          ...bootWithSan,
          ...duringStartOf(
            'early',
            'systemctl stop early; systemctl restart --no-block muster',
            'systemctl stop pacemaker corosync',
          ),
        ],
        wanted: 'down',
        checks: [startsOnce('corosync.service'), startsOnce('pacemaker.service'), endsHeld],
      },
    ],
  },
];
