/** A stop of the cluster wins although it comes when the daemons have already passed muster's checks. */
import {
  bootAndPark,
  defaultConfig,
  parksSoon,
  sanReturns,
  withMuster,
  type Event,
  type Life,
  type Step,
} from '../life.ts';
import { onlyPacemakerStops } from '../node-state.ts';
import { files, interruptAt, relayedLife } from '../relayed-life.ts';
import { oneshot, unitFiles } from '../unit-texts.ts';
import { afterCluster, musterHasEnded, until, withEnable } from '../waiting-unit-steps.ts';

const provideSanAfterTakeOver = `(${until(`grep -q '"trigger": *"manual"' /run/muster/state.json`)}; ${sanReturns}) &`;

/** A degraded run asks for the failed units at its end. The exit status 0 proves that the run has not seen the stop. */
function stopAtEndOfTypedRun(title: string, ...steps: Step[]): Event {
  return {
    title,
    steps: [
      interruptAt('ListUnitsFiltered failed', 'systemctl stop corosync'),
      ...bootAndPark,
      ...steps,
      withMuster(
        `systemctl start relay.socket; ${provideSanAfterTakeOver} DBUS_SYSTEM_BUS_ADDRESS=unix:path=/run/relay muster up`,
      ),
      musterHasEnded,
      withEnable('stop', 'corosync'),
    ],
    wanted: 'down',
  };
}

const typedRun: Life = {
  ...relayedLife,
  title: 'a stop at the end of a typed run',
  config: `${defaultConfig}  spool: { path: /srv/spool, required: false, timeout: 1s }\nbootWait: 3s\n`,
  files: {
    ...files,
    ...unitFiles({
      'muster.service.d/relay.conf': '',
      'corosync.service.d/flaky.conf': "[Service]\nExecStartPre=/bin/sh -c '! rm /run/flaky'\n",
    }),
  },
  events: [
    stopAtEndOfTypedRun('keeps muster.service from a start'),
    stopAtEndOfTypedRun('also after a second attempt', 'touch /run/flaky'),
  ],
};

/** muster resets a failed unit between its last check of the daemons and its request. */
const lastUnit: Life = {
  ...relayedLife,
  title: 'a stop just as the last unit is requested',
  config: `${parksSoon}services: [corosync, pacemaker, agent]\n`,
  site: {
    'agent.service': afterCluster(),
    'app.service': oneshot({
      unit: ['Requires=pacemaker.service', 'After=agent.service pacemaker.service'],
      start: 'systemctl is-active pacemaker',
    }),
  },
  events: [
    {
      title: 'that of pacemaker wins',
      steps: [
        interruptAt('ResetFailedUnit app.service', 'systemctl stop pacemaker'),
        ...bootAndPark,
        withMuster('! systemctl start --job-mode=ignore-dependencies app'),
        sanReturns,
        musterHasEnded,
        withEnable('stop', 'pacemaker'),
      ],
      ...onlyPacemakerStops,
    },
  ],
};

export const stopAtEndLives: readonly Life[] = [typedRun, lastUnit];
