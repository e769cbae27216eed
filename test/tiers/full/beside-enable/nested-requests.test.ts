/** A unit runs systemctl for a service of muster.yaml, and waits for it. muster's own orders must not block that. */
import { hasState, startInOrder, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  boot,
  defaultConfig,
  onDummies,
  withMuster,
  type Life,
  type Step,
} from '../../lab/support/beside-enable/life.ts';
import { oneshot, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { afterCluster, isIn, until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';
import { serverFiles, serverReturns } from '../support/dead-server.ts';

const succeeds = hasState('muster.service', 'active');
const restartsExporter = '[Service]\nExecStartPost=/bin/systemctl restart exporter\n';
const listing = (services: string): string => `${defaultConfig}services: [${services}]\n`;

function requestedByDaemon(daemon: string): Life {
  return {
    ...onDummies,
    title: `${daemon} restarts a later service`,
    config: listing('corosync, pacemaker, exporter'),
    site: { 'exporter.service': oneshot({}) },
    files: { [`/etc/systemd/system/${daemon}.service.d/exporter.conf`]: restartsExporter },
    events: [
      { title: 'at boot', steps: [boot], wanted: 'up', checks: [succeeds] },
      { title: 'and at a restart', steps: ['systemctl restart corosync', isIn('pacemaker', 'active')], wanted: 'up' },
    ],
  };
}

const requestedByService: Life = {
  ...onDummies,
  title: 'services restart the next ones',
  config: listing('store, helper, corosync, pacemaker, db, exporter'),
  site: {
    'store.service': oneshot({ start: 'systemctl restart helper' }),
    'helper.service': oneshot({}),
    'db.service': afterCluster() + restartsExporter,
    'exporter.service': afterCluster(),
  },
  events: [
    {
      title: 'before and after the daemons',
      steps: [boot],
      wanted: 'up',
      checks: [succeeds],
    },
  ],
};

function requestedByStop(stopping: 'db' | 'web', request: string, wanted: 'up' | 'down' = 'up'): Life {
  const service = (name: string): string =>
    `${oneshot(name === stopping ? { stop: `systemctl ${request}` } : {})}[Service]\nTimeoutStopSec=20s\n`;
  return {
    ...onDummies,
    title: `${stopping} stops with: ${request}`,
    config: listing('corosync, pacemaker, db, web'),
    site: { 'db.service': service('db'), 'web.service': service('web') },
    events: [
      {
        title: 'its stop does not time out',
        steps: [boot, isIn('web', 'active'), withMuster(isIn('muster', 'active')), `systemctl stop ${stopping}`],
        wanted,
        checks: [hasState(`${stopping}.service`, 'inactive')],
      },
    ],
  };
}

const requestedBySocket: Life = {
  ...onDummies,
  title: 'a service uses the socket of the next one',
  config: listing('store, helper, corosync, pacemaker'),
  site: {
    'store.service': oneshot({
      unit: ['Requires=helper.socket', 'After=helper.socket'],
      start: `echo >/run/helper.fifo; ${until('[ -e /run/answer ]')}`,
    }),
    'helper.service': oneshot({ start: 'touch /run/answer' }),
  },
  files: unitFiles({ 'helper.socket': '[Socket]\nListenFIFO=/run/helper.fifo\n' }),
  events: [{ title: 'and the cluster starts', steps: [boot], wanted: 'up', checks: [succeeds] }],
};

const requestedByStorage: Life = {
  ...requestedBySocket,
  title: 'the storage uses the socket of a service',
  config: listing('corosync, pacemaker, helper'),
  files: {
    ...requestedBySocket.files,
    ...unitFiles({
      'resource-agents-deps.target.d/site.conf': '[Unit]\nRequires=store.service\nAfter=store.service\n',
    }),
  },
};

const requestedByHook: Life = {
  ...onDummies,
  title: 'a network hook reloads a later service',
  config: listing('corosync, pacemaker, exporter'),
  site: {
    'exporter.service': `${oneshot({})}[Service]\nExecReload=/bin/true\n`,
    'hook.service': oneshot({ unit: ['Before=network-online.target'], start: 'systemctl reload-or-restart exporter' }),
  },
  files: unitFiles({
    'corosync.service.d/network.conf': '[Unit]\nWants=network-online.target\nAfter=network-online.target\n',
  }),
  events: [{ title: 'and the cluster starts', steps: [boot], wanted: 'up', checks: [succeeds] }],
};

const requestedTooEarly: Life = {
  ...onDummies,
  title: 'a script restarts an enabled unit while the service before it waits',
  config: `${defaultConfig}  spool: { path: /run/spool }\nservices: [corosync, pacemaker, { unit: agent, requires: [spool] }]\n`,
  site: {
    'agent.service': afterCluster(),
    'web.service': oneshot({ unit: ['After=agent.service'], start: 'systemctl is-active agent' }),
  },
  events: [
    {
      title: 'so it runs again after the service',
      steps: [boot, isIn('pacemaker', 'active'), withMuster('! systemctl restart web'), 'touch /run/spool'],
      wanted: 'up',
      checks: [startInOrder('agent', 'web')],
    },
  ],
};

/** The gate opens only once the script waits for its request. */
function requestedByScript(title: string, services: string, command: string, ordered: readonly string[]): Life {
  const commandIsRunning = `pgrep -fx "systemctl ${command}"`;
  return {
    ...onDummies,
    title,
    config: `${defaultConfig}  script: { command: [sh, -c, '${commandIsRunning}'] }
  spool: { path: /srv/san }
services: [${services}]\n`,
    site: {
      'dlm.service': oneshot({ unit: ['After=corosync.service'] }),
      'agent.service': afterCluster(),
      'web.service': oneshot({ unit: ['After=agent.service'], start: 'systemctl is-active agent' }),
      'script.service': oneshot({ start: `systemctl ${command}` }),
    },
    events: [
      {
        title: 'and the script succeeds',
        steps: [boot],
        wanted: 'up',
        checks: [hasState('script.service', 'active'), startInOrder(...ordered), startsOnce('web.service')],
      },
    ],
  };
}

const agentRequiresSpool = 'corosync, pacemaker, { unit: agent, requires: [spool] }';
const inOrder = ['pacemaker', 'agent', 'web'];

const requestedInCondition: Life = {
  ...onDummies,
  title: 'a condition of pacemaker requests a service',
  config: `${defaultConfig}services: [corosync, pacemaker, exporter]\n`,
  site: { 'exporter.service': oneshot({}) },
  files: unitFiles({
    'pacemaker.service.d/site.conf':
      "[Service]\nExecStartPost=/bin/sh -c 'if systemctl -q is-enabled exporter; then systemctl restart exporter; fi'\n",
  }),
  events: [{ title: 'and the cluster starts', steps: [boot], wanted: 'up' }],
};

const requestedWithOwnOrder: Life = {
  ...onDummies,
  title: 'a hook requests a service that waits for more',
  config: `${defaultConfig}  spool: { path: /srv/san }
services: [corosync, pacemaker, db, { unit: exporter, requires: [spool] }]\n`,
  site: {
    'db.service': oneshot({}),
    'cache.service': oneshot({ unit: ['After=db.service'] }),
    'exporter.service': oneshot({ unit: ['After=cache.service'] }),
    'hook.service': oneshot({ unit: ['Before=corosync.service'], start: 'systemctl start exporter' }),
  },
  events: [
    {
      title: 'and all start in their own order',
      steps: [boot],
      wanted: 'up',
      checks: [startInOrder('db', 'cache', 'exporter', 'corosync'), hasState('hook.service', 'active')],
    },
  ],
};

function requestedByScriptOfPacemaker(title: string, command: string, afterBoot: readonly Step[]): Life {
  return {
    ...onDummies,
    title,
    config: listing('corosync, pacemaker, exporter'),
    site: { 'exporter.service': oneshot({}) },
    files: {
      '/etc/systemd/system/pacemaker.service.d/site.conf': '[Service]\nExecStartPost=/opt/joined\n',
      '/opt/joined': `#!/bin/sh\n${command}\n`,
    },
    arrange: 'chmod +x /opt/joined',
    events: [
      { title: 'at boot', steps: [boot], wanted: 'up', checks: [succeeds] },
      { title: 'and at the next start', steps: [...afterBoot, isIn('pacemaker', 'active')], wanted: 'up' },
    ],
  };
}

const requestedBetweenDaemons: Life = {
  ...onDummies,
  title: 'an unlisted hook between the daemons requests a service',
  config: listing('corosync, pacemaker, exporter'),
  site: {
    'exporter.service': oneshot({}),
    'hook.service': oneshot({
      unit: ['After=corosync.service', 'Before=pacemaker.service'],
      start: 'systemctl restart exporter',
    }),
  },
  events: [{ title: 'and pacemaker starts', steps: [boot], wanted: 'up', checks: [succeeds] }],
};

const requestedByHookOfDaemon: Life = {
  ...requestedBetweenDaemons,
  title: 'a hook that corosync pulls in does so',
  site: {
    'exporter.service': oneshot({}),
    'hook.service': oneshot({
      unit: ['PartOf=corosync.service', 'Before=corosync.service'],
      start: 'systemctl restart exporter',
      install: 'WantedBy=corosync.service',
    }),
  },
  events: [
    {
      title: 'in a start without muster',
      steps: [boot, isIn('pacemaker', 'active'), 'systemctl stop corosync', 'timeout 60 systemctl start pacemaker'],
      wanted: 'up',
    },
  ],
};

const scriptOnDeadMount: Life = {
  ...onDummies,
  title: 'the script of another service lies on a dead mount',
  config: listing('store, corosync, pacemaker, exporter'),
  site: {
    'exporter.service': oneshot({}),
    'store.service': `${oneshot({})}[Service]\nExecStartPre=-/mnt/nas/prepare\n`,
  },
  files: {
    ...serverFiles,
    ...unitFiles({
      'nas.service': '[Service]\nType=forking\nExecStart=/bin/sh -e /opt/mount-nas\n',
      'pacemaker.service.d/site.conf': '[Service]\nExecStartPost=/bin/sh /opt/joined\n',
    }),
    '/opt/joined': 'systemctl restart exporter\n',
  },
  events: [
    {
      title: 'and pacemaker starts again after a stop',
      steps: [
        boot,
        isIn('pacemaker', 'active'),
        withMuster(isIn('muster', 'active')),
        'systemctl start nas && systemctl stop pacemaker',
        serverReturns,
        'timeout 60 systemctl start pacemaker',
      ],
      wanted: 'up',
    },
  ],
};

compareBesideEnable([
  scriptOnDeadMount,
  requestedByHookOfDaemon,
  requestedByScriptOfPacemaker('a script of pacemaker names a service', 'systemctl restart exporter', [
    'systemctl restart corosync',
  ]),
  requestedByScriptOfPacemaker('that script computes the name', 'systemctl restart "$(basename /opt/exporter)"', [
    'systemctl stop corosync',
    withMuster('muster up'),
    'systemctl start pacemaker',
  ]),
  requestedBetweenDaemons,
  requestedInCondition,
  requestedWithOwnOrder,
  requestedByScript('a script restarts a service with requires', agentRequiresSpool, 'restart agent', inOrder),
  requestedByScript('a script starts the unit after that service', agentRequiresSpool, 'start web', inOrder),
  requestedByScript('it does so beside an unordered dlm', 'corosync, dlm, pacemaker', 'start web', inOrder),
  requestedByScript('it starts pacemaker beside that dlm', 'corosync, dlm, pacemaker', 'start pacemaker', inOrder),
  ...['corosync', 'pacemaker'].map(requestedByDaemon),
  requestedByService,
  requestedByStop('web', 'stop db'),
  requestedByStop('web', 'stop corosync', 'down'),
  requestedByStop('db', 'restart web'),
  requestedBySocket,
  requestedByStorage,
  requestedByHook,
  requestedTooEarly,
]);
