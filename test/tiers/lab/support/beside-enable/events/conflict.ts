/** A conflict with pacemaker counts whichever of the two units declares it, and whatever job brings it. */
import { bootHasEnded, phases, type Phase } from '../../boot-phases.ts';
import { endsHeld, hasState, neverStarts } from '../checks.ts';
import { debian11To13, sanReturns, withMuster, type Life } from '../life.ts';
import { onlyPacemakerStops } from '../node-state.ts';
import { bootInto, configFor, typeMusterUp } from '../phase-steps.ts';
import { oneshot, unitFiles } from '../unit-texts.ts';
import { musterHasEnded, until, withEnable } from '../waiting-unit-steps.ts';

export const conflictsOfPacemaker = {
  'backup.service': oneshot({}),
  'backup.target': '[Unit]\nWants=backup.service\n',
  'scan.service': oneshot({ start: until('systemctl -q is-active pacemaker') }),
  'mnt.mount': '[Unit]\nWants=scan.service\n[Mount]\nWhat=tmpfs\nWhere=/mnt\nType=tmpfs\n',
  'pacemaker.service.d/conflicts.conf': '[Unit]\nConflicts=backup.service scan.service job.service\n',
};

/** systemd pulls in the units of a mount that appears, as it does those of a device. */
export const mountStartsScan = `mount -t tmpfs tmpfs /mnt; ${until('systemctl show -P InactiveExitTimestampMonotonic scan | grep -qvx 0')}`;

export const runsTransientJob = 'systemd-run --unit=job sleep infinity';

function declaredByPacemaker(phase: Phase): Life {
  return {
    title: `a conflict in a drop-in of pacemaker ${phase.when}`,
    lab: { daemons: 'dummy' },
    config: configFor(phase),
    files: unitFiles(conflictsOfPacemaker),
    events: [
      {
        title: 'a start of the other unit through a target',
        steps: [...bootInto(phase), 'systemctl start backup.target', sanReturns],
        ...onlyPacemakerStops,
        checks: [neverStarts('pacemaker.service'), hasState('backup.service', 'active'), endsHeld],
      },
      {
        title: 'muster up then stops that unit',
        steps: [withMuster('muster up'), withEnable('start', 'pacemaker')],
        wanted: 'up',
        checks: [hasState('backup.service', 'inactive')],
      },
      {
        title: 'a unit that a new mount starts holds nothing',
        steps: [...bootInto(phase), mountStartsScan, sanReturns],
        wanted: 'up',
      },
      {
        title: 'nor does a unit of systemd-run',
        steps: [...bootInto(phase), runsTransientJob, sanReturns],
        wanted: 'up',
      },
      {
        title: 'an enabled unit holds nothing',
        steps: ['systemctl enable backup', ...bootInto(phase), sanReturns],
        wanted: 'up',
        checks: [neverStarts('backup.service')],
      },
    ],
  };
}

/** The restart of this unit stays in its first half until the typed run has ended. */
const stopsAfterTypedRun = oneshot({
  unit: ['Conflicts=pacemaker.service'],
  stop: until('! pgrep -f "muster[^ ]* [u]p --config"'),
});

const overruledUnits: Life = {
  title: 'a conflicting unit that a typed muster up has overruled',
  lab: { daemons: 'dummy' },
  config: configFor(bootHasEnded),
  files: unitFiles({
    'maintenance.service': stopsAfterTypedRun,
    'scrub.service': oneshot({ unit: ['Conflicts=pacemaker.service'], start: 'exec sleep infinity' }),
  }),
  events: [
    {
      title: 'its restart counts while it still stops',
      steps: [
        ...bootInto(bootHasEnded),
        'systemctl start maintenance',
        typeMusterUp('--config /etc/muster/muster.yaml'),
        withEnable('start', 'pacemaker'),
        'systemctl restart --no-block maintenance',
        sanReturns,
      ],
      ...onlyPacemakerStops,
      checks: [neverStarts('pacemaker.service'), hasState('maintenance.service', 'active')],
    },
    {
      title: 'it stops even if it is still starting',
      steps: [
        ...bootInto(bootHasEnded),
        `systemctl start --no-block scrub; ${until('systemctl is-active scrub | grep -q activating')}`,
        sanReturns,
        musterHasEnded,
        withMuster('muster up'),
        withEnable('start', 'pacemaker'),
      ],
      wanted: 'up',
      checks: [hasState('scrub.service', 'failed')],
    },
  ],
};

const restartMuster = [withMuster('systemctl restart --no-block muster'), withEnable('start', 'pacemaker')];

const restartOfMuster: Life = {
  title: 'a conflicting unit and then systemctl restart muster',
  suites: debian11To13,
  lab: { daemons: 'dummy' },
  config: configFor(bootHasEnded),
  files: unitFiles({ 'maintenance.service': oneshot({ unit: ['Conflicts=pacemaker.service'] }) }),
  events: [
    {
      title: 'during the wait',
      steps: [...bootInto(bootHasEnded), 'systemctl start maintenance', ...restartMuster, sanReturns],
      wanted: 'up',
      checks: [hasState('maintenance.service', 'inactive')],
    },
    {
      title: 'after the unit has stopped the running cluster',
      steps: [
        'systemctl start maintenance',
        until('systemctl is-active pacemaker | grep -qx inactive'),
        ...restartMuster,
      ],
      wanted: 'up',
      checks: [hasState('maintenance.service', 'inactive')],
    },
  ],
};

export const conflictLives: readonly Life[] = [...phases.map(declaredByPacemaker), overruledUnits, restartOfMuster];
