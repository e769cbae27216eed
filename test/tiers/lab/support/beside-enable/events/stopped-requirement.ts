/** A stop of a unit that pacemaker depends on keeps the cluster down, until somebody starts that unit again. */
import { bootHasEnded, phases, type Phase } from '../../boot-phases.ts';
import { cluster } from '../../site.ts';
import { endsHeld, hasState, neverStarts } from '../checks.ts';
import { debian11To13, sanReturns, withMuster, type Event, type Life, type Step } from '../life.ts';
import { onlyPacemakerStops } from '../node-state.ts';
import { bootInto, configFor } from '../phase-steps.ts';
import { oneshot, unitFiles } from '../unit-texts.ts';
import { killMuster, until, withEnable } from '../waiting-unit-steps.ts';

export const requirementsOfPacemaker = {
  'link.service': '[Service]\nExecStart=/bin/sleep infinity\n',
  'store.service': oneshot({ unit: ['BindsTo=link.service', 'After=link.service'] }),
  'pacemaker.service.d/site.conf': '[Unit]\nRequires=store.service\nAfter=store.service\nPartOf=site.target\n',
  'site.target': '[Unit]\nWants=pacemaker.service\n[Install]\nWantedBy=multi-user.target\n',
};

/** muster counts no stop that comes before it has waited for 3 s. */
export const untilMarkerIsWanted = withMuster(until('systemctl show -P Wants store | grep -q parked-by-muster'));
export const untilStoreIsDown = until('! systemctl -q is-active store');

function requirementsIn(phase: Phase): Life {
  const stepsAround = (...steps: Step[]): Step[] => [...bootInto(phase), untilMarkerIsWanted, ...steps, sanReturns];
  const keepsDown = (title: string, unit: string, ...steps: Step[]): Event => ({
    title,
    steps: stepsAround(...steps),
    ...onlyPacemakerStops,
    checks: [neverStarts('pacemaker.service'), hasState(unit, 'inactive'), endsHeld],
  });
  const holdsNothing = (title: string, ...steps: Step[]): Event => ({
    title,
    steps: stepsAround(...steps, withEnable('start', 'pacemaker')),
    wanted: 'up',
  });

  return {
    title: `a requirement of pacemaker ${phase.when}`,
    suites: debian11To13,
    lab: { daemons: 'dummy' },
    config: configFor(phase),
    files: unitFiles(requirementsOfPacemaker),
    units: [...cluster, 'site.target'],
    events: [
      keepsDown('its stop keeps both down', 'store.service', 'systemctl stop store'),
      {
        title: 'muster up then starts both',
        steps: [withMuster('muster up'), withEnable('start', 'pacemaker')],
        wanted: 'up',
        checks: [hasState('store.service', 'active')],
      },
      keepsDown('so does a stop while muster restarts', 'link.service', killMuster, 'systemctl stop link'),
      keepsDown('so does a stop of a target that it is part of', 'site.target', 'systemctl stop site.target'),
      holdsNothing('a finished repair holds nothing', 'systemctl stop link', untilStoreIsDown, 'systemctl start link'),
      holdsNothing('nor does a crash', 'systemctl kill -s KILL link', untilStoreIsDown),
    ],
  };
}

const corosyncIsDelayed: Life = {
  title: 'a requirement of pacemaker while corosync has its job',
  lab: { daemons: 'dummy' },
  config: `${configFor(bootHasEnded)}services: [corosync, lock, pacemaker]\n`,
  files: unitFiles({
    ...requirementsOfPacemaker,
    'lock.service': oneshot({ unit: ['After=corosync.service', 'Before=pacemaker.service'] }),
    // It fails in the boot, so the late request for corosync starts it again.
    'delay.service': oneshot({
      unit: ['Before=corosync.service'],
      start: `test -e /run/delay; ${until('[ ! -e /run/delay ]')}`,
    }),
    'corosync.service.d/delay.conf': '[Unit]\nWants=delay.service\n',
  }),
  events: [
    {
      title: 'the start of corosync does not overrule its stop',
      steps: [
        ...bootInto(bootHasEnded),
        untilMarkerIsWanted,
        withMuster('touch /run/delay'),
        sanReturns,
        withMuster(until('systemctl is-active delay | grep -q activating')),
        'systemctl stop store; rm -f /run/delay',
      ],
      ...onlyPacemakerStops,
      checks: [neverStarts('pacemaker.service'), hasState('store.service', 'inactive'), endsHeld],
    },
  ],
};

export const stoppedRequirementLives: readonly Life[] = [...phases.map(requirementsIn), corosyncIsDelayed];
