/** Somebody kills or restarts the gate while muster lets the services through it. */
import { expect } from 'vitest';
import { bootWaits } from '../../boot-phases.ts';
import { neverStarts, startInOrder } from '../checks.ts';
import {
  boot,
  bootWithoutSan,
  defaultConfig,
  nothingHasStarted,
  onDummies,
  sanReturns,
  waitFor,
  withMuster,
  type Check,
  type Event,
  type Life,
  type Step,
} from '../life.ts';
import { bootInto, configFor } from '../phase-steps.ts';
import { allAreUp, bootLate, files, interruptAt, kill, relayedLife, site } from '../relayed-life.ts';
import { oneshot, unitFiles } from '../unit-texts.ts';
import { afterCluster, isIn, musterHasEnded, until, withEnable } from '../waiting-unit-steps.ts';

const noInterruption = interruptAt('None none', 'true');
const killGateAndWait = [
  'systemctl kill --kill-who=main -s 9 muster-gate',
  'until systemctl is-active muster-gate | grep -q deactivating; do sleep 0.1; done',
].join('; ');

const wasGateKilled: Check = async muster =>
  expect(await muster.journal('muster-gate.service')).toContain('status=9/KILL');

const whileOpening: Life = {
  ...relayedLife,
  title: 'a kill of the gate just as muster opens it',
  site: { ...site, 'late.service': afterCluster() },
  // muster parks this later service right before it opens the gate.
  config: `${defaultConfig}services: [corosync, pacemaker, { unit: late.service, requires: [san] }]\n`,
  events: [
    {
      title: 'does not keep the cluster down',
      steps: [
        interruptAt('StopUnit late.service', killGateAndWait),
        ...bootLate,
        waitFor('behind.service'),
        sanReturns,
      ],
      wanted: 'up',
      checks: [allAreUp, wasGateKilled],
    },
  ],
};

/** Boots, and runs the command as a part of that unit's start. */
function bootWithCommandIn(unit: 'early' | 'corosync', command: string): Step[] {
  return [
    'rm -f /srv/*.sh',
    node => node.write(`/srv/${unit}.sh`, command),
    noInterruption,
    ...bootWithoutSan,
    sanReturns,
  ];
}

const gateHasNoJob = until('! systemctl list-jobs | grep -q muster-gate');
const gateRun = 'systemctl show -P InvocationID muster-gate';
const restartGate = `old=$(${gateRun}); systemctl try-restart --no-block muster-gate; ${until(`[ "$(${gateRun})" != "$old" ]`)}`;
const earlyServicesComeFirst = startInOrder('early', 'second', 'corosync');

const whileStarting: Life = {
  ...relayedLife,
  title: 'an end of the gate',
  site: {
    ...site,
    'early.service': oneshot({ unit: ['Before=corosync.service'], start: 'sh /srv/early.sh || true' }),
    'second.service': oneshot({ unit: ['After=early.service', 'Before=corosync.service'] }),
  },
  files: {
    ...files,
    ...unitFiles({ 'corosync.service.d/command.conf': '[Service]\nExecStartPre=-/bin/sh /srv/corosync.sh\n' }),
  },
  config: `${defaultConfig}services: [early, second, corosync, pacemaker]\n`,
  events: [
    {
      title: 'does not stop a service that has passed it',
      steps: bootWithCommandIn('early', `${kill} muster-gate && ${gateHasNoJob}`),
      wanted: 'up',
      checks: [allAreUp, wasGateKilled, earlyServicesComeFirst],
    },
    {
      title: 'does not cancel the next service if it is a restart',
      steps: bootWithCommandIn('early', 'systemctl try-restart --no-block muster-fallback'),
      wanted: 'up',
      checks: [allAreUp, earlyServicesComeFirst],
    },
    {
      title: 'does not drop the prerequisites after many restarts',
      steps: [
        'rm -f /srv/*.sh',
        noInterruption,
        ...bootWithoutSan,
        withMuster(`for turn in $(seq 7); do ${restartGate}; done`),
        nothingHasStarted,
        sanReturns,
      ],
      wanted: 'up',
      checks: [allAreUp, earlyServicesComeFirst],
    },
    {
      title: 'does not cancel corosync if it is a restart',
      steps: bootWithCommandIn('corosync', `systemctl try-restart --no-block muster-gate && ${gateHasNoJob}`),
      wanted: 'up',
      checks: [allAreUp, earlyServicesComeFirst],
    },
  ],
};

/** muster writes no last heartbeat, and the fallback gets no poll before the restart. */
function restartAfterStopOfMuster(unit: string): Event {
  const run = `systemctl show -P InvocationID ${unit}`;
  return {
    title: `outlasts a restart of ${unit}`,
    steps: [
      ...bootInto(bootWaits),
      withMuster('systemctl kill -s STOP muster-fallback'),
      withMuster(`${kill} muster; systemctl stop muster; ${isIn('muster-wanted.target', 'inactive')}`),
      withMuster(`old=$(${run}); systemctl restart --no-block ${unit}; ${until(`[ "$(${run})" != "$old" ]`)}`),
      withMuster('systemctl kill -s CONT muster-fallback'),
      musterHasEnded,
      withEnable('stop', 'pacemaker', 'corosync'),
    ],
    wanted: 'down',
    checks: [neverStarts('corosync.service')],
  };
}

/** The fallback takes a watch that begins within a second of the last one for a restart. */
const isWatchLongOver = `[ $(($(date +%s) - $(date +%s -d "$(systemctl show -P InactiveEnterTimestamp muster-fallback)"))) -gt 1 ]`;

const afterStopOfMuster: Life = {
  ...onDummies,
  title: 'a stop of muster.service',
  config: configFor(bootWaits),
  files: unitFiles({ 'muster.service.d/pause.conf': '[Service]\nRestartSec=1h\n' }),
  events: [
    restartAfterStopOfMuster('muster-gate'),
    restartAfterStopOfMuster('muster-fallback'),
    {
      title: 'does not outlast a later isolate, even if muster.service is masked',
      steps: [
        withMuster('systemctl mask --runtime muster; mv /etc/systemd/system/muster.service /run/muster.service'),
        withMuster(`systemctl daemon-reload; ${until(isWatchLongOver)}`),
        'systemctl isolate multi-user.target',
      ],
      wanted: 'up',
      fallsBack: true,
    },
  ],
};

/** The stop of this muster.service stays queued until somebody kills it. */
const hangsAtOnce = `[Service]\nExecStart=\nExecStart=/bin/sh -c 'trap "" TERM; touch /run/hangs; sleep infinity'\n`;

const onHeldNode: Life = {
  ...onDummies,
  title: 'a stop of the fallback on a held node',
  config: `${defaultConfig}fallback: hold\n`,
  events: [
    {
      title: 'lets no request pass while a stop waits for a hanging muster',
      steps: [
        withMuster(node => node.write('/etc/systemd/system/muster.service.d/hang.conf', hangsAtOnce)),
        boot,
        withMuster(until('[ -e /run/hangs ]')),
        withEnable('start', 'multi-user.target'),
        withMuster('systemctl stop --no-block muster'),
        'systemctl stop pacemaker corosync; systemctl start --no-block pacemaker',
        withMuster(`${isIn('muster-requested.target', 'active')}; systemctl stop muster-fallback`),
        withMuster('systemctl kill -s KILL muster'),
      ],
      wanted: 'down',
      plain: 'up',
      checks: [neverStarts('corosync.service')],
    },
  ],
};

export const gateEndLives: readonly Life[] = [whileOpening, whileStarting, afterStopOfMuster, onHeldNode];
