/** A stop that systemd passes on to a unit neither costs it its start, nor hides a stop by a person. */
import { bootHasEnded, bootWaits, phases, untilWaitIsRecorded } from '../../boot-phases.ts';
import { neverStarts } from '../checks.ts';
import {
  debian11To13,
  debian12And13,
  sanReturns,
  softReboot,
  withMuster,
  type Event,
  type Life,
  type Step,
} from '../life.ts';
import { bootInto, configFor } from '../phase-steps.ts';
import { oneshot, unitFiles } from '../unit-texts.ts';
import {
  afterCluster,
  killMuster,
  musterHasEnded,
  statusSays,
  until,
  warnsOfNoUnit,
  withEnable,
} from '../waiting-unit-steps.ts';

const freezeMuster = withMuster('systemctl kill -s STOP muster');
const killGate = 'systemctl kill --kill-who=main -s KILL muster-gate';
const fallbackParks = withMuster(`${killGate}; ${until('systemctl -q is-failed muster-gate')}`);
const musterRunsAgain = withMuster(
  until(
    'grep -q "^alive .* $(systemctl show -P InvocationID muster)" /run/muster/life && [ "$(systemctl show -P NRestarts muster)" = 1 ]',
  ),
);

const needsCluster = afterCluster('Requires=pacemaker.service');
/** The order makes sure that the unit runs when muster lists it. */
const boundTo = (unit: string): string => oneshot({ unit: [`BindsTo=${unit}`, 'Before=muster.service'] });
const tiedSite = {
  'db.service': oneshot({}),
  'shop.service': afterCluster('Requires=db.service'),
  'till.service': afterCluster('Requires=db.service'),
  'app.service': needsCluster,
  'agent.service': needsCluster,
  // This one is still starting when muster lists it.
  'exporter.service': oneshot({ unit: ['BindsTo=pacemaker.service'], start: 'sleep 2' }),
  'probe.service': boundTo('pacemaker.service'),
  'nfs.service': afterCluster('Requires=mountd.service', 'After=mountd.service'),
  'mountd.service': boundTo('nfs.service'),
  'share.service': oneshot({
    unit: ['Requires=pacemaker.service', 'After=pacemaker.service', 'Before=machines.target'],
    install: 'RequiredBy=machines.target',
  }),
  'guest.service': oneshot({ unit: ['Requires=machines.target', 'After=machines.target'] }),
  'watchdog.service': oneshot({
    unit: ['PartOf=corosync.service', 'After=muster-gate.service', 'RefuseManualStop=yes'],
    install: 'RequiredBy=corosync.service',
  }),
};
const tiedLife = {
  lab: { daemons: 'dummy' },
  config: configFor(bootWaits),
  site: tiedSite,
  files: unitFiles({ 'machines.target': '[Unit]\nDescription=A target of the boot\n' }),
} as const;

/** On the enabled node, the administrator also has to start what the stop of the cluster has taken along. */
function startByHandWithout(...stopped: string[]): Step[] {
  const others = Object.keys(tiedSite).filter(unit => !stopped.includes(unit.replace('.service', '')));
  return [musterHasEnded, 'systemctl start pacemaker', withEnable('start', ...others)];
}

function whileBootWaits(title: string, ...steps: Step[]): Event {
  return { title, steps: [...bootInto(bootWaits), ...steps, sanReturns], wanted: 'up', checks: [warnsOfNoUnit] };
}

const statusNames = (unit: string): Step =>
  withMuster(until(`muster status | tr -s ' \\n' ' ' | grep -q 'systemctl start [a-z. ]*${unit}'`));

/** The script of the gate stops the cluster itself, right after it has taken the job of pacemaker. */
const stopsClusterWhileParking = `#!/bin/sh
/bin/systemctl "$@"
status=$?
case "$*" in stop*pacemaker.service*) rm "$0"; ln -s /bin/systemctl "$0"; /bin/systemctl stop --no-block pacemaker corosync ;; esac
exit $status
`;

const tiedUnits: Life = {
  ...tiedLife,
  title: 'units that stop with others',
  suites: debian11To13,
  events: [
    whileBootWaits('a stop of a running bound unit', 'systemctl stop exporter', statusNames('exporter')),
    whileBootWaits('such a stop while muster restarts', killMuster, 'systemctl stop exporter', musterRunsAgain),
    whileBootWaits(
      'such a stop before a stop of the cluster',
      freezeMuster,
      'systemctl stop exporter; systemctl stop pacemaker corosync',
      killMuster,
      ...startByHandWithout('exporter'),
    ),
    whileBootWaits(
      'such a stop before the fallback parks',
      freezeMuster,
      'systemctl stop exporter',
      fallbackParks,
      killMuster,
    ),
    whileBootWaits(
      'two stops of the cluster around a restart of muster cost no unit its start',
      freezeMuster,
      'systemctl stop pacemaker',
      killMuster,
      withMuster(until('systemctl -q is-active muster-waiting.target')),
      'systemctl stop corosync',
      ...startByHandWithout(),
    ),
    {
      title: 'a stop of the cluster while a killed gate parks the jobs',
      steps: [
        ...bootInto(bootWaits),
        // Parking would let this unit run, because it comes after a target of the boot.
        'systemctl stop guest',
        withMuster(node => node.write('/usr/sbin/systemctl', stopsClusterWhileParking, 0o755)),
        fallbackParks,
        withEnable('stop', 'pacemaker', 'corosync'),
        `rm -f /usr/sbin/systemctl; ${sanReturns}`,
      ],
      wanted: 'down',
      checks: [neverStarts('corosync.service'), neverStarts('watchdog.service')],
    },
    { title: 'the next start brings the other units', steps: startByHandWithout('guest'), wanted: 'up' },
  ],
};

const secondStops: Life = {
  ...tiedLife,
  title: 'a stop of a unit that has just lost its job, which no muster sees',
  suites: debian12And13,
  events: [
    whileBootWaits(
      'after a stop of its requirement',
      freezeMuster,
      'systemctl stop db; systemctl stop till; systemctl start db',
      killMuster,
      withEnable('start', 'shop'),
    ),
    whileBootWaits(
      'after a stop of the cluster',
      freezeMuster,
      'systemctl stop pacemaker corosync',
      until('systemctl is-active exporter | grep -q inactive'),
      'systemctl stop app exporter',
      killMuster,
      statusNames('app'),
      ...startByHandWithout('app', 'exporter'),
    ),
  ],
};

const parkedBoundUnits: Life = {
  ...tiedLife,
  title: 'bound units after parking',
  suites: debian11To13,
  config: configFor(bootHasEnded),
  events: [
    {
      title: 'a stop by a person counts, and that of systemd at a reload does not',
      steps: [
        ...bootInto(bootHasEnded),
        'systemctl stop exporter; systemctl daemon-reload',
        withMuster(node => statusSays(/systemctl start exporter\.service (?!\S+\.service)/)(node, node)),
        sanReturns,
      ],
      wanted: 'up',
      checks: [warnsOfNoUnit],
    },
  ],
};

/** The next question about muster-waiting.target waits until systemd has restarted a killed muster. */
const restartsMusterWithinPoll = `#!/bin/sh
case "$*" in show*muster-waiting.target*)
  rm "$0"; ln -s /bin/systemctl "$0"; /bin/systemctl kill --kill-who=main -s KILL muster
  ${until('/bin/systemctl -q is-active muster-waiting.target')} ;;
esac
exec /bin/systemctl "$@"
`;

const stopsBetweenAttempts: Life = {
  ...tiedLife,
  suites: debian11To13,
  title: 'a stop of the cluster while muster restarts',
  site: {},
  config: `${configFor(bootHasEnded)}\nstack: { settle: 10s }\n`,
  events: [
    {
      title: 'counts if a restarted fallback sees only half of that restart',
      steps: [
        ...bootInto(bootHasEnded),
        freezeMuster,
        'systemctl stop pacemaker corosync',
        sanReturns,
        withMuster(node => node.write('/usr/sbin/systemctl', restartsMusterWithinPoll, 0o755)),
        withMuster('systemctl kill -s KILL muster-fallback'),
        withMuster(until('systemctl show -P NRestarts muster | grep -qx 1')),
        'rm -f /usr/sbin/systemctl',
      ],
      wanted: 'down',
      checks: [neverStarts('corosync.service')],
    },
    {
      title: 'counts even if the killed attempt has left no state',
      steps: [
        ...bootInto(bootHasEnded),
        freezeMuster,
        'rm -f /run/muster/state.json; systemctl stop pacemaker corosync',
        killMuster,
        sanReturns,
        musterHasEnded,
      ],
      wanted: 'down',
      checks: [neverStarts('corosync.service')],
    },
    ...['pacemaker corosync', 'pacemaker'].map((daemons): Event => ({
      title: `counts for ${daemons} after muster has started them`,
      steps: [
        ...bootInto(bootHasEnded),
        sanReturns,
        withMuster(until('journalctl -b -u muster | grep -q "pacemaker.service: ready"')),
        freezeMuster,
        `systemctl stop ${daemons}`,
        killMuster,
        withMuster(until('systemctl show -P ExecMainStatus muster | grep -qx 3')),
        'systemctl stop corosync',
      ],
      wanted: 'down',
    })),
    {
      title: 'is overruled by a restart by hand',
      steps: [
        ...bootInto(bootHasEnded),
        freezeMuster,
        'systemctl stop pacemaker corosync',
        withMuster('systemctl kill -s KILL muster; systemctl restart --no-block muster'),
        withEnable('start', 'pacemaker'),
        sanReturns,
      ],
      wanted: 'up',
    },
  ],
};

const softRebootIntoWait: Step = async (node, way) => {
  await node.execChecked(['sh', '-c', 'rm -f /srv/san /run/muster/boot-waits.*']);
  await softReboot(node);
  await (way === 'muster' ? untilWaitIsRecorded(node) : node.waitForBoot());
};

const afterSoftReboot: Life = {
  ...tiedLife,
  title: 'units that have run before a soft-reboot',
  suites: ['trixie'],
  events: [
    whileBootWaits('a first wait'),
    {
      title: 'a stop of the cluster in the next wait costs none its start, and a stop of a unit counts',
      steps: [
        softRebootIntoWait,
        'systemctl stop app exporter; systemctl stop pacemaker corosync',
        ...startByHandWithout('app', 'exporter'),
      ],
      wanted: 'up',
      checks: [warnsOfNoUnit],
    },
  ],
};

const runningDependencies = phases.map((phase): Life => ({
  title: `a running part, ${phase.when}`,
  suites: debian11To13,
  lab: { daemons: 'dummy' },
  config: configFor(phase),
  site: {
    'db.service': oneshot({ unit: ['PartOf=pacemaker.service', 'Before=muster.service'] }),
    'shop.service': afterCluster('Requires=db.service'),
  },
  events: [
    {
      title: 'stays down after its own stop',
      steps: [...bootInto(phase), 'systemctl stop db', sanReturns],
      wanted: 'up',
      checks: [neverStarts('shop.service'), warnsOfNoUnit],
    },
    {
      title: 'returns after a stop of the cluster',
      steps: [
        ...bootInto(phase),
        'systemctl stop corosync pacemaker',
        musterHasEnded,
        'systemctl start pacemaker',
        withEnable('start', 'shop'),
      ],
      wanted: 'up',
    },
  ],
}));

export const passedOnStopLives: readonly Life[] = [
  ...runningDependencies,
  tiedUnits,
  secondStops,
  parkedBoundUnits,
  stopsBetweenAttempts,
  afterSoftReboot,
];
