/** A conflict with pacemaker counts whichever of the two units declares it, and whatever job brings it. */
import { bootHasEnded, phases, type Phase } from '../../boot-phases.ts';
import { endsHeld, hasState, neverStarts } from '../checks.ts';
import { sanReturns, withMuster, type Life } from '../life.ts';
import { onlyPacemakerStops } from '../node-state.ts';
import { bootInto, configFor, typeMusterUp } from '../phase-steps.ts';
import { oneshot, unitFiles } from '../unit-texts.ts';
import { until, withEnable } from '../waiting-unit-steps.ts';

function declaredByPacemaker(phase: Phase): Life {
  return {
    title: `a conflict in a drop-in of pacemaker ${phase.when}`,
    lab: { daemons: 'dummy' },
    config: configFor(phase),
    files: unitFiles({
      'backup.service': oneshot({}),
      'monitor.service': oneshot({}),
      'disk.target': '[Unit]\nWants=monitor.service\n',
      'pacemaker.service.d/conflicts.conf': '[Unit]\nConflicts=backup.service monitor.service\n',
    }),
    events: [
      {
        title: 'a start of the other unit, and then the SAN',
        steps: [...bootInto(phase), 'systemctl start backup', sanReturns],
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
        title: 'a unit that is pulled in as by udev holds nothing',
        steps: [...bootInto(phase), 'systemctl start --job-mode=fail disk.target', sanReturns],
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

const restartOfOverruledUnit: Life = {
  title: 'a conflicting unit that a typed muster up has overruled',
  lab: { daemons: 'dummy' },
  config: configFor(bootHasEnded),
  files: unitFiles({ 'maintenance.service': stopsAfterTypedRun }),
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
  ],
};

export const conflictLives: readonly Life[] = [...phases.map(declaredByPacemaker), restartOfOverruledUnit];
