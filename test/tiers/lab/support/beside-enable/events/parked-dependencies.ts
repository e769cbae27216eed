/** A waiting unit starts if all that it requires is there, and not before. */
import { expect } from 'vitest';
import { endsReady, hasState, neverStarts, startInOrder, startsOnce } from '../checks.ts';
import { fillRun, freeRun } from '../fault-steps.ts';
import {
  bootAndPark,
  bootWithoutSan,
  defaultConfig,
  onDummies,
  parksSoon,
  sanReturns,
  waitFor,
  withMuster,
  type Check,
  type Event,
  type Life,
  type Step,
} from '../life.ts';
import { oneshot, runsOnlyOnce, unitFiles } from '../unit-texts.ts';
import { afterCluster, musterHasEnded, until, warnsOfNoUnit } from '../waiting-unit-steps.ts';

const givesUp: Life = {
  title: 'a web interface that wants corosync',
  ...onDummies,
  config: `${parksSoon}services: [{ unit: keys, attempts: 1 }, corosync, pacemaker]\n`,
  site: {
    'keys.service': oneshot({
      unit: ['Before=corosync.service'],
      start: 'false',
      install: 'RequiredBy=corosync.service',
    }),
    'web.service': oneshot({ unit: ['Wants=corosync.service', 'After=corosync.service'] }),
  },
  events: [
    {
      title: 'starts when muster gives up',
      steps: [...bootAndPark, sanReturns, musterHasEnded],
      wanted: 'down',
      checks: [hasState('web.service', 'active')],
    },
  ],
};

/** A node without GFS2 cannot mount one, so a drop-in makes it a tmpfs. The service stands in for the device. */
const sharedMount: Life = {
  title: 'a shared mount whose volume times out',
  ...onDummies,
  config: parksSoon,
  site: { 'app.service': oneshot({ unit: ['RequiresMountsFor=/shared'] }) },
  files: {
    '/etc/fstab': 'shared /shared gfs2 nofail,x-systemd.requires=volume.service 0 0\n',
    ...unitFiles({
      'shared.mount.d/type.conf': '[Mount]\nType=tmpfs\n',
      'volume.service': oneshot({ start: `timeout 10 sh -c "${until('systemctl -q is-active corosync')}"` }),
    }),
  },
  events: [
    {
      title: 'starts with the cluster',
      steps: [...bootAndPark, withMuster(until('systemctl -q is-failed volume')), sanReturns],
      wanted: 'up',
      checks: [hasState('app.service', 'active')],
    },
  ],
};

const lacksRequirement: Life = {
  title: 'a unit that wants the cluster',
  ...onDummies,
  config: parksSoon,
  site: {
    'login.service': oneshot({ unit: ['After=pacemaker.service'], start: 'false' }),
    'app.service': afterCluster('Wants=pacemaker.service', 'Requires=login.service', 'After=login.service'),
  },
  events: [
    {
      title: 'stays down if the login fails',
      steps: [...bootAndPark, sanReturns],
      wanted: 'up',
      checks: [neverStarts('app.service'), startsOnce('login.service')],
    },
  ],
};

const refusesStop: Life = {
  title: 'a unit that refuses a stop',
  ...onDummies,
  site: {
    'api.service': afterCluster(),
    'guests.service': oneshot({ unit: ['After=api.service', 'RefuseManualStart=yes', 'RefuseManualStop=yes'] }),
  },
  events: [
    {
      title: 'keeps its order if the gate is killed',
      steps: [
        ...bootWithoutSan,
        withMuster(`${until('ls /run/muster/boot-waits.*')}; systemctl kill -s KILL muster-gate`),
        waitFor('multi-user.target'),
        sanReturns,
      ],
      wanted: 'up',
      checks: [startInOrder('pacemaker', 'api', 'guests')],
    },
  ],
};

const restartsItself: Life = {
  ...givesUp,
  title: 'a restarting unit that wants corosync',
  site: {},
  arrange: 'systemctl enable exporter',
  files: unitFiles({
    'keys.service': oneshot({ start: 'false' }),
    'exporter.service': `[Unit]
Wants=corosync.service
After=corosync.service
[Service]
ExecStart=/bin/sh -ec 'systemctl is-active corosync; exec sleep infinity'
Restart=always
[Install]
WantedBy=multi-user.target
`,
  }),
  events: [
    {
      title: 'starts no lone corosync',
      steps: [...bootAndPark, sanReturns, musterHasEnded],
      wanted: 'down',
      plain: 'up',
      checks: [neverStarts('exporter.service'), neverStarts('corosync.service')],
    },
    {
      title: 'comes with the cluster',
      steps: ['systemctl start pacemaker'],
      wanted: 'up',
      checks: [hasState('exporter.service', 'active')],
    },
  ],
};

function staysStopped(unit: string, check: Check): Event {
  return {
    title: `${unit} stays stopped`,
    steps: [...bootAndPark, `systemctl stop ${unit}`, sanReturns],
    wanted: 'up',
    checks: [check, startInOrder('corosync', 'locks', 'pacemaker', 'app'), endsReady, warnsOfNoUnit],
  };
}

export const unitsWantedByDaemons: Readonly<Record<string, string>> = {
  'log.service': oneshot({ unit: ['Before=corosync.service'], install: 'WantedBy=corosync.service' }),
  'agent.service': oneshot({ unit: ['After=pacemaker.service'], install: 'WantedBy=pacemaker.service' }),
  'locks.service': oneshot({
    unit: ['After=corosync.service', 'Before=pacemaker.service'],
    install: 'WantedBy=agent.service',
  }),
  'app.service': afterCluster('Requires=pacemaker.service'),
};

const wantedByDaemon: Life = {
  title: 'a unit that a daemon wants',
  ...onDummies,
  config: parksSoon,
  site: unitsWantedByDaemons,
  events: [staysStopped('agent', neverStarts('agent.service')), staysStopped('log', startsOnce('log.service'))],
};

/** The gate parks the jobs only when muster already waits for that of the service. */
const parksLate = `#!/bin/sh
[ "$1" != is-system-running ] || ${until('journalctl -b -u muster | grep -q "keys.service: its start job is queued"')}
exec /bin/systemctl "$@"
`;

const hasLostJob: Check = async muster => expect(await muster.journal()).toContain('it lost its job when');

const freeRunOnceParked = withMuster(`${until('systemctl -q is-active multi-user.target')}; ${freeRun}`);

function outlastsGate(title: string, command: string, ...lastSteps: Step[]): Event {
  return {
    title,
    steps: [
      'rm -f /usr/sbin/systemctl',
      ...bootWithoutSan,
      withMuster(until('ls /run/muster/boot-waits.*')),
      withMuster(node => node.write('/usr/sbin/systemctl', parksLate, 0o755)),
      withMuster(`touch /run/pause; ${sanReturns}; ${until('systemctl is-active link | grep -q activating')}`),
      withMuster(`${command}; ${until('systemctl is-active muster-gate | grep -q deactivating')}; rm /run/pause`),
      ...lastSteps,
    ],
    wanted: 'up',
    checks: [startInOrder('keys', 'corosync', 'pacemaker'), startsOnce('keys.service'), hasLostJob, endsReady],
  };
}

const firstService: Life = {
  title: 'a first service whose turn has come',
  ...onDummies,
  config: `${defaultConfig}services: [link, { unit: keys, attempts: 1 }, corosync, pacemaker]\n`,
  site: {
    'link.service': oneshot({ start: until('! test -e /run/pause') }),
    'keys.service': oneshot({ unit: ['Before=corosync.service'] }),
  },
  events: [
    outlastsGate('outlasts a kill of the gate', 'systemctl kill -s KILL muster-gate'),
    outlastsGate('outlasts a kill of the fallback', 'systemctl kill -s KILL muster-fallback'),
    outlastsGate('does so with a full /run', `${fillRun}; systemctl kill -s KILL muster-gate`, freeRunOnceParked),
  ],
};

const wantsLaterUnit: Life = {
  title: 'a service that wants a later unit',
  ...onDummies,
  config: `${parksSoon}services: [corosync, pacemaker, spool, shop]\n`,
  site: {
    'cache.service': oneshot({}),
    'shop.service': afterCluster('Wants=cache.service sidecar.service helper.service'),
    'helper.service': oneshot({ unit: ['After=spool.service', 'Wants=exporter.service'] }),
    'spool.service': oneshot({}),
    'exporter.service': oneshot({ unit: ['After=shop.service'] }),
    'sidecar.service': oneshot({ unit: ['After=shop.service'] }),
  },
  events: [
    {
      title: 'starts first, without its stopped cache',
      steps: [...bootAndPark, 'systemctl stop cache', sanReturns],
      wanted: 'up',
      checks: [startInOrder('pacemaker', 'shop', 'sidecar'), startInOrder('shop', 'exporter')],
    },
  ],
};

const pulledInOneshot: Life = {
  title: 'a listed oneshot that pacemaker pulls in',
  ...onDummies,
  config: `${parksSoon}services: [corosync, import, pacemaker]\n`,
  site: {
    'route.service': runsOnlyOnce,
    'import.service': `[Unit]
Requires=route.service
After=corosync.service locks.service
Before=pacemaker.service
[Service]
Type=oneshot
ExecStart=/bin/mkdir /run/imported
[Install]
WantedBy=pacemaker.service
`,
    'locks.service': oneshot({ unit: ['After=corosync.service'], start: 'sleep 3' }),
  },
  events: [
    {
      title: 'runs once after a start by hand',
      steps: [...bootAndPark, withMuster('systemctl start pacemaker')],
      wanted: 'up',
      checks: [startsOnce('import.service')],
    },
  ],
};

export const parkedDependencyLives: readonly Life[] = [
  wantsLaterUnit,
  pulledInOneshot,
  firstService,
  givesUp,
  restartsItself,
  wantedByDaemon,
  sharedMount,
  lacksRequirement,
  refusesStop,
];
