/** The last instruction wins, even if it comes right before one of muster's calls to systemd. */
import { readFileSync } from 'node:fs';
import { expect } from 'vitest';
import { readReport } from '../../site.ts';
import { neverStarts, startInOrder } from '../checks.ts';
import {
  boot,
  bootAndPark,
  bootWithoutSan,
  debian12And13,
  defaultConfig,
  parksSoon,
  runStep,
  sanReturns,
  waitFor,
  withMuster,
  type Check,
  type Event,
  type Life,
  type Step,
} from '../life.ts';
import { onlyPacemakerStops } from '../node-state.ts';
import { oneshot, unitFiles } from '../unit-texts.ts';
import { afterCluster, until, withEnable } from '../waiting-unit-steps.ts';

const kill = 'systemctl kill --kill-who=main -s KILL';
const bootLate: readonly Step[] = ['rm -f /srv/san', boot];

const site = {
  'follower.service': afterCluster(),
  'needer.service': afterCluster('Requires=pacemaker.service'),
  'requisite.service': afterCluster('Requisite=pacemaker.service'),
  // This unit is the last that requires the cluster, so muster parks it before the others.
  'behind.service': oneshot({ unit: ['Requires=needer.service', 'After=needer.service'] }),
};
const files = {
  '/opt/relay.mts': readFileSync(new URL('../interrupting-relay.ts', import.meta.url), 'utf8'),
  ...unitFiles({
    'relay.socket': '[Socket]\nListenStream=/run/relay\n',
    'muster.service.d/relay.conf':
      '[Unit]\nWants=relay.socket\n[Service]\nEnvironment=DBUS_SYSTEM_BUS_ADDRESS=unix:path=/run/relay\n',
  }),
};
const relayedLife = { lab: { daemons: 'dummy' }, suites: debian12And13, config: parksSoon, site, files } as const;

/** In the next boot, the command runs right before muster's first such call. */
function interruptAt(call: string, command: string): Step {
  const unit = `[Service]\nExecStart=/opt/muster-src/bin/node /opt/relay.mts ${call} "${command}"\n`;
  return withMuster(node => node.write('/etc/systemd/system/relay.service', unit));
}

function afterEnabledBoot(command: string): Step {
  return async (node, way) => {
    if (way !== 'enable') return;
    await node.waitForBoot();
    await runStep(command, node, way);
  };
}

const isHeld: Check = async muster => {
  expect((await muster.unit('corosync.service')).activeState).not.toBe('active');
  expect(await readReport(muster)).toMatchObject({ outcome: 'held' });
};
const wasKilled: Check = async muster =>
  expect(await readReport(muster)).toMatchObject({ attempt: { last: 'killed' } });
const allAreUp = startInOrder('pacemaker', 'needer', 'behind');

function stopAt(call: string, command: string, steps: readonly Step[] = bootLate): Event {
  return {
    title: `${command}, before ${call}`,
    steps: [interruptAt(call, command), ...steps, afterEnabledBoot(command.replace(`${kill} muster; `, ''))],
    ...(command.includes('stop corosync') ? { wanted: 'down' } : onlyPacemakerStops),
    checks: [isHeld],
  };
}

/** On the enabled node, the administrator also has to start what the stop of the cluster has taken along. */
const startCluster = [
  'systemctl start corosync; systemctl start pacemaker',
  withEnable('start', 'needer', 'requisite'),
];
const startBringsAll: Event = {
  title: 'the next start brings all units',
  steps: [...startCluster, withEnable('start', 'behind')],
  wanted: 'up',
  checks: [allAreUp],
};
const startLeavesStoppedUnit: Event = {
  title: 'the next start leaves the stopped unit down',
  steps: startCluster,
  wanted: 'up',
  checks: [startInOrder('pacemaker', 'needer'), neverStarts('behind.service')],
};

const cancelledStartAndKills = [
  'systemctl start --no-block pacemaker',
  // These stops stand for the rest of parking.
  'systemctl stop --job-mode=ignore-dependencies pacemaker corosync',
  `${kill} muster-fallback muster`,
].join('; ');

const whileParking: Life = {
  ...relayedLife,
  title: 'an instruction just as muster parks',
  events: [
    stopAt('StopUnit behind.service', 'systemctl stop pacemaker'),
    startBringsAll,
    stopAt('StopUnit behind.service', 'systemctl stop behind; systemctl stop pacemaker'),
    startLeavesStoppedUnit,
    stopAt('StopUnit behind.service', `${kill} muster; systemctl stop pacemaker`),
    startBringsAll,
    stopAt('StopUnit pacemaker.service', 'systemctl stop pacemaker; systemctl stop behind'),
    startLeavesStoppedUnit,
    {
      title: 'a start that parking has cancelled outlasts a kill of muster and its fallback',
      steps: [interruptAt('StopUnit pacemaker.service', cancelledStartAndKills), ...bootLate],
      wanted: 'up',
      checks: [allAreUp],
    },
  ],
};

const sanAfterParking = [...bootAndPark, sanReturns];

const whileStarting: Life = {
  ...relayedLife,
  title: 'a stop just as muster requests the cluster',
  events: [
    stopAt('StartUnit pacemaker.service', 'systemctl stop corosync', sanAfterParking),
    startBringsAll,
    stopAt('StartUnit pacemaker.service', 'systemctl stop pacemaker', sanAfterParking),
    startBringsAll,
    {
      title: 'that of an unused daemon changes nothing',
      steps: stopAt('StartUnit pacemaker.service', 'systemctl stop pacemaker_remote', sanAfterParking).steps,
      wanted: 'up',
      checks: [
        allAreUp,
        async muster => expect((await muster.unit('muster.service')).activeState).toBe('active'),
        async muster => expect((await muster.unit('muster-waiting.target')).activeExit).toBeGreaterThan(0),
      ],
    },
  ],
};

const whileUnparking: Life = {
  ...relayedLife,
  title: 'a stop just as muster requests the parked units',
  site: { ...site, 'needer.service': afterCluster('Requires=pacemaker.service', 'After=follower.service') },
  // The units are then left to muster.
  files: {
    ...files,
    ...unitFiles({ 'muster-unpark.service.d/off.conf': '[Service]\nExecStart=\nExecStart=/bin/true\n' }),
  },
  events: [stopAt('StartUnit follower.service', 'systemctl stop corosync', sanAfterParking)],
};

/** muster.service does not start, or start again, while the file /srv/pause exists. */
const pause = 'touch /srv/pause';
const resume = 'rm /srv/pause';
const killAtEndOfHold = interruptAt('StopUnit muster-gate.service', `${kill} muster`);
const beforeFirstRun = [
  sanReturns,
  pause,
  boot,
  withMuster(waitFor('muster-fallback.service')),
  afterEnabledBoot('true'),
];
const hasRestarted = (unit: string): string => until(`[ "$(systemctl show -P NRestarts ${unit})" = 1 ]`);
const killFallback = withMuster(
  `${kill} muster-fallback; ${hasRestarted('muster-fallback')}; ${until('systemctl -q is-active muster-fallback')}`,
);
const killGate = withMuster(
  `${until('systemctl is-active muster-gate | grep -qx activating')}; ${kill} muster-gate; ${until('[ -e /run/muster/unpark ] && ! systemctl list-jobs | grep -q muster-gate')}`,
);
const noInterruption = interruptAt('None none', 'true');
const stopCluster = 'systemctl stop pacemaker corosync';

const beforeMusterRuns: Life = {
  ...relayedLife,
  title: 'a stop before a run of muster',
  config: defaultConfig,
  site: {
    ...site,
    'store.service': oneshot({ unit: ['Before=corosync.service'], install: 'RequiredBy=corosync.service' }),
  },
  files: {
    ...files,
    ...unitFiles({
      'pause.service': `[Service]\nType=oneshot\nExecStart=/bin/sh -c '${until('[ ! -e /srv/pause ]')}'\n`,
      'muster.service.d/pause.conf': '[Unit]\nWants=pause.service\nAfter=pause.service\n',
    }),
  },
  events: [
    {
      title: 'outlasts a kill of the first run',
      steps: [killAtEndOfHold, ...beforeFirstRun, 'systemctl stop pacemaker', resume],
      ...onlyPacemakerStops,
      checks: [isHeld, wasKilled],
    },
    {
      title: 'outlasts a kill of a later run',
      steps: [
        killAtEndOfHold,
        ...bootWithoutSan,
        withMuster('systemctl kill -s STOP muster'),
        stopCluster,
        sanReturns,
        withMuster(`${kill} muster`),
      ],
      wanted: 'down',
      checks: [isHeld, wasKilled, async muster => expect((await muster.unit('muster.service')).restarts).toBe(2)],
    },
    {
      title: 'outlasts a stop of a unit that corosync requires',
      steps: [noInterruption, ...beforeFirstRun, waitFor('store.service'), stopCluster, 'systemctl stop store', resume],
      wanted: 'down',
      checks: [isHeld],
    },
    {
      title: 'outlasts a kill of the fallback',
      steps: [noInterruption, ...beforeFirstRun, stopCluster, killFallback, resume],
      wanted: 'down',
      checks: [isHeld],
    },
    {
      title: 'does not count for an unused daemon, even if a killed gate has parked the jobs',
      steps: [noInterruption, ...beforeFirstRun, killGate, 'systemctl stop pacemaker_remote', resume],
      wanted: 'up',
      checks: [allAreUp],
    },
    {
      title: 'counts for the cluster in that case',
      steps: [noInterruption, ...beforeFirstRun, killGate, stopCluster, resume],
      wanted: 'down',
      checks: [isHeld],
    },
  ],
};

const killGateAndWait = [
  'systemctl kill --kill-who=main -s 9 muster-gate',
  'until systemctl is-active muster-gate | grep -q deactivating; do sleep 0.1; done',
].join('; ');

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
      checks: [
        allAreUp,
        async muster => expect(await muster.journal('muster-gate.service')).toContain('status=9/KILL'),
      ],
    },
  ],
};

export const raceLives: readonly Life[] = [whileParking, whileStarting, whileUnparking, beforeMusterRuns, whileOpening];
