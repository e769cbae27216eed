/** A full /run must not turn a stop that muster has dismissed into a stop of the cluster. */
import { manualInstallPaths } from '../../../../src/commands/install/layout.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { nothingHasStarted, sanReturns, withMuster, type Step } from '../../lab/support/beside-enable/life.ts';
import { bootInto, configFor } from '../../lab/support/beside-enable/phase-steps.ts';
import { oneshot } from '../../lab/support/beside-enable/unit-texts.ts';
import { killMuster, until, withEnable } from '../../lab/support/beside-enable/waiting-unit-steps.ts';
import { bootWaits, untilTwoMoreHeartbeats } from '../../lab/support/boot-phases.ts';

const fillRun =
  'mount -o remount,size=$(($(df --output=used -k /run | tail -1) + 64))k /run; ! head -c 1m /dev/zero >/run/fill';

const stopInFullRun: readonly Step[] = [
  ...bootInto(bootWaits),
  fillRun,
  'systemctl stop store',
  withMuster(until('systemctl -q is-active muster-waiting.target && systemctl -q is-active multi-user.target')),
];
const repair: readonly Step[] = [
  'rm /run/fill; mount -o remount,size=64m /run',
  'systemctl start store',
  withEnable('start', 'pacemaker'),
];
const secondRunWaits = withMuster(
  until('[ "$(systemctl show -P NRestarts muster)" = 1 ] && systemctl show -P StatusText muster | grep -q san'),
);
const musterGoesOn = withMuster(untilTwoMoreHeartbeats);

compareBesideEnable([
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
