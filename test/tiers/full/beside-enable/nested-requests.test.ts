/** A unit runs systemctl for a service of muster.yaml, and waits for it. muster's own orders must not block that. */
import { hasState, startInOrder } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { boot, defaultConfig, onDummies, withMuster, type Life } from '../../lab/support/beside-enable/life.ts';
import { oneshot, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { afterCluster, isIn, until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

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

compareBesideEnable([
  ...['corosync', 'pacemaker'].map(requestedByDaemon),
  requestedByService,
  requestedBySocket,
  requestedByHook,
  requestedTooEarly,
]);
