/** A service before the daemons dies while a later one waits, and somebody interferes with what muster does about it. */
import { startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { boot, onDummies, waitFor, withMuster, type Life, type Step } from '../../lab/support/beside-enable/life.ts';
import { pausedMuster, pauseMark, untilMusterPauses } from '../../lab/support/beside-enable/slow-start.ts';
import { unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { afterCluster, isIn, until, withEnable } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const config = `version: 1
prerequisites: { data: { path: /run/data } }
services: [login, corosync, pacemaker, { unit: agent, requires: [data] }]
`;
const daemon = '[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n';
const site = {
  'login.service': daemon,
  'agent.service': afterCluster(),
  'needer.service': afterCluster('Requires=pacemaker.service'),
  'unordered.service': `[Unit]\nRequires=pacemaker.service\n${daemon}`,
};

const untilLogged = (text: string, times = 1): string =>
  until(`test "$(journalctl -b -u muster | grep -c "${text}")" -ge ${times}`);
const agentWaits = [boot, waitFor('needer.service'), withMuster(untilLogged('agent.service: waiting for data'))];
const killLogin = `systemctl kill -s KILL login; ${isIn('login', 'failed')}`;
const dataArrives = ['touch /run/data', waitFor('agent.service')];
const untilNextRun = untilLogged('prerequisites, then login', 2);

const restartMuster = 'systemctl restart --no-block muster';
const typeMusterUp = 'setsid muster up </dev/null >/run/typed.log 2>&1 &';

const leftRunning: Life = {
  ...onDummies,
  title: 'a dead service under the daemons',
  config,
  site,
  events: [
    { title: 'muster up keeps the later one', command: `${typeMusterUp} ${until('test -s /run/typed.log')}` },
    { title: 'so does a restart of muster', command: `${restartMuster}; ${untilNextRun}` },
  ].map(({ title, command }) => ({
    title,
    steps: [...agentWaits, killLogin, withMuster(command), ...dataArrives],
    wanted: 'up',
    checks: [startsOnce('agent.service')],
  })),
};

const interferences = {
  'that stop': 'true',
  'a kill of muster': `systemctl kill -s KILL muster; ${untilNextRun}`,
  'a restart of muster': `${restartMuster}; ${untilLogged('told to stop')}`,
  'a start of pacemaker': 'systemctl start --no-block pacemaker',
};

const slowStop = `[Service]\nExecStopPost=/bin/sh -c '${until('! test -e /run/slow-stop')}'\n`;

function duringStopOf(slowUnit: string, stack: string, titles: readonly (keyof typeof interferences)[]): Life {
  const interfere = (command: string): Step => withMuster(`${isIn(slowUnit, 'deactivating')}; ${command}`);
  return {
    ...onDummies,
    title: `${slowUnit} stops for ${stack}`,
    config: `${config}stack: { ${stack} }\n`,
    site,
    files: unitFiles({ [`${slowUnit}.service.d/stop.conf`]: slowStop }),
    events: titles.map(title => ({
      title: `all units return after ${title}`,
      steps: [
        ...agentWaits,
        `touch /run/slow-stop; ${killLogin}`,
        interfere(interferences[title]),
        'rm /run/slow-stop; systemctl start --no-block login',
        waitFor('needer.service'),
        waitFor('unordered.service'),
        ...dataArrives,
      ],
      wanted: 'up',
    })),
  };
}

const cancelledStop: Life = {
  ...onDummies,
  title: 'a start cancels the stop of pacemaker',
  config: `${config.replace('pacemaker,', 'pacemaker, shop,')}stack: { attempts: 2 }\n`,
  site: { ...site, 'shop.service': afterCluster('Requires=pacemaker.service') },
  files: unitFiles({ 'unordered.service.d/stop.conf': `[Unit]\nAfter=pacemaker.service\n${slowStop}` }),
  events: [
    { title: 'a service that has gone down with it returns', before: 'true' },
    { title: 'a service that was stopped before stays down', before: 'systemctl stop shop' },
  ].map(({ title, before }) => ({
    title,
    steps: [
      ...agentWaits,
      waitFor('shop.service'),
      `${before}; touch /run/slow-stop; ${killLogin}`,
      withMuster(`${isIn('unordered', 'deactivating')}; ${isIn('shop', 'inactive')}`),
      'systemctl start --no-block login pacemaker; rm /run/slow-stop',
      ...dataArrives,
    ],
    wanted: 'up',
  })),
};

const startBeforeNextRun: Life = {
  ...onDummies,
  title: 'muster is killed while it stops pacemaker',
  config: `${config}stack: { attempts: 2 }\n`,
  site,
  files: unitFiles({ 'pacemaker.service.d/stop.conf': slowStop, ...pausedMuster }),
  events: [
    {
      title: 'all units return although pacemaker runs before the next run',
      steps: [
        ...agentWaits,
        `touch /run/slow-stop ${pauseMark}; ${killLogin}`,
        withMuster(`${isIn('pacemaker', 'deactivating')}; systemctl kill -s KILL muster; ${untilMusterPauses}`),
        `rm /run/slow-stop; systemctl start login pacemaker; rm ${pauseMark}`,
        waitFor('needer.service'),
        waitFor('unordered.service'),
        ...dataArrives,
      ],
      wanted: 'up',
    },
  ],
};

const crash: Life = {
  ...onDummies,
  title: 'pacemaker crashes behind a service between the daemons',
  config: 'version: 1\nservices: [corosync, locks, pacemaker]\nstack: { attempts: 2, settle: 20s }\n',
  site: {
    'locks.service': `[Unit]\nRequires=corosync.service\nAfter=corosync.service\nBefore=pacemaker.service\n${daemon}`,
    'bound.service': `[Unit]\nBindsTo=pacemaker.service\n${daemon}`,
  },
  files: unitFiles({ 'pacemaker.service.d/restart.conf': '[Service]\nRestart=no\n' }),
  events: [
    {
      title: 'a unit that has stopped at the crash returns with the next attempt',
      steps: [
        boot,
        waitFor('pacemaker.service'),
        withMuster(untilLogged('pacemaker.service: ready')),
        `systemctl kill -s KILL pacemaker; ${isIn('bound', 'inactive')}`,
        withEnable('start', 'pacemaker', 'bound'),
        waitFor('bound.service'),
      ],
      wanted: 'up',
    },
  ],
};

const partOfCorosync: Life = {
  ...onDummies,
  title: 'a prerequisite is part of corosync',
  config: 'version: 1\nprerequisites: [tunnel]\nstack: { attempts: 2, settle: 20s }\n',
  site: { 'tunnel.service': `[Unit]\nPartOf=corosync.service\nBefore=corosync.service\n${daemon}` },
  files: unitFiles({ 'pacemaker.service.d/restart.conf': '[Service]\nRestart=no\n' }),
  events: [
    {
      title: 'it returns for the next attempt',
      steps: [
        boot,
        waitFor('pacemaker.service'),
        withMuster(untilLogged('pacemaker.service: ready')),
        `systemctl kill -s KILL pacemaker; ${isIn('pacemaker', 'failed')}`,
        withEnable('start', 'pacemaker'),
        waitFor('pacemaker.service'),
      ],
      wanted: 'up',
    },
  ],
};

const interruptions = ['a kill of muster', 'a restart of muster', 'a start of pacemaker'] as const;

compareBesideEnable([
  leftRunning,
  cancelledStop,
  crash,
  partOfCorosync,
  startBeforeNextRun,
  duringStopOf('needer', 'attempts: 2', ['that stop', ...interruptions]),
  duringStopOf('pacemaker', 'attempts: 2', interruptions),
  duringStopOf('corosync', 'attempts: 2', interruptions),
  duringStopOf('needer', 'onFailure: stop', ['a start of pacemaker']),
]);
