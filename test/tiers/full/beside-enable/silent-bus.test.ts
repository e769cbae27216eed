/** muster hears nothing from systemd for a while, in the middle of its start. */
import { endsHeld, endsReady, startInOrder, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { boot, waitFor, withMuster, type Step } from '../../lab/support/beside-enable/life.ts';
import { afterEnabledBoot, files, interruptAt, relayedLife } from '../../lab/support/beside-enable/relayed-life.ts';
import { oneshot, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const signalRelay = (name: string): string => `systemctl kill --kill-who=main -s ${name} relay`;
const untilLogged = (text: string): string => until(`journalctl -b -u muster | grep -q "${text}"`);
const awaitsSilence = until('[ -e /run/silent ] || ! [ -e /etc/systemd/system/relay.service ]');

/** The unit ends its start only once the bus is silent. */
function bootIntoSilence(unit: string): Step[] {
  const isStarting = `[ "$(systemctl show -P ActiveState ${unit})" = activating ]`;
  return [
    interruptAt('NoMethod no-unit', 'true'),
    boot,
    withMuster(
      `${untilLogged(`${unit}.service: start`)}; ${until(isStarting)}; ${signalRelay('STOP')}; touch /run/silent`,
    ),
  ];
}
const runTimesOut = withMuster(untilLogged('did not answer'));

compareBesideEnable([
  {
    ...relayedLife,
    title: 'a lost connection',
    config: 'version: 1\nservices: [route, corosync, pacemaker]\n',
    site: {
      'route.service': oneshot({
        unit: ['Before=corosync.service'],
        start: `mkdir /run/route; ${awaitsSilence}`,
      }).replace('RemainAfterExit=yes\n', ''),
    },
    events: [
      {
        title: 'repeats no oneshot that has finished',
        steps: [
          ...bootIntoSilence('route'),
          withMuster(`${until('[ "$(systemctl show -P ActiveState route)" = inactive ]')}; ${signalRelay('KILL')}`),
        ],
        wanted: 'up',
        checks: [startsOnce('route.service'), endsReady],
      },
    ],
  },
  {
    ...relayedLife,
    title: 'a timeout between the daemons',
    config: 'version: 1\nservices: [corosync, middle, pacemaker]\n',
    site: { 'middle.service': oneshot({ start: awaitsSilence }) },
    events: [
      {
        title: 'leaves corosync in the cluster',
        steps: [
          ...bootIntoSilence('middle'),
          runTimesOut,
          withMuster(signalRelay('CONT')),
          waitFor('pacemaker.service'),
        ],
        wanted: 'up',
        checks: [startsOnce('corosync.service'), endsReady],
      },
      {
        title: 'loses no stop of the cluster',
        steps: [
          ...bootIntoSilence('middle'),
          runTimesOut,
          withMuster(`systemctl stop corosync; ${signalRelay('CONT')}`),
          afterEnabledBoot('systemctl stop corosync'),
        ],
        wanted: 'down',
        checks: [startsOnce('corosync.service'), endsHeld],
      },
    ],
  },
  {
    ...relayedLife,
    title: 'a request that times out',
    config: 'version: 1\nprerequisites:\n  store: { unit: store.service, start: true }\n',
    site: {},
    files: { ...files, ...unitFiles({ 'store.service': oneshot({}) }) },
    events: [
      {
        title: 'is repeated for a prerequisite',
        steps: [interruptAt('StartUnit store', 'true', 'drop'), boot, waitFor('pacemaker.service')],
        wanted: 'up',
        checks: [startInOrder('corosync', 'pacemaker'), endsReady],
      },
    ],
  },
]);
