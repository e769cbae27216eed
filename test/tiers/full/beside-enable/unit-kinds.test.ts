/** Unusual kinds of units get through a wait as they get through a slow start of corosync. */
import { hasState } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  bootAndPark,
  onDummies,
  parksSoon,
  sanReturns,
  waitFor,
  withMuster,
  type Step,
} from '../../lab/support/beside-enable/life.ts';
import { oneshot, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import {
  afterCluster,
  musterHasEnded,
  startWithoutMuster,
  until,
  withEnable,
} from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const needsPacemaker = `[Unit]
After=pacemaker.service
[Service]
ExecStartPre=/bin/systemctl is-active pacemaker
ExecStart=/bin/sleep infinity
`;
const fireTriggers: readonly Step[] = [
  ...bootAndPark,
  'echo >/run/api; touch /run/inbox',
  withMuster(until('systemctl -q is-failed api.socket && systemctl -q is-failed inbox.path')),
];
const bothWork = [waitFor('api.service'), waitFor('inbox.service')];
const provideAgent = 'cp /srv/agent.service /run/systemd/system; systemctl daemon-reload';
const runTransient = 'systemd-run --no-block --unit=sync -p After=pacemaker.service true';

compareBesideEnable([
  {
    ...onDummies,
    title: 'a socket and a path whose services fail without the cluster',
    config: parksSoon,
    site: {
      'api.service': `${needsPacemaker}[Install]\nWantedBy=multi-user.target\n`,
      'api.socket': '[Socket]\nListenFIFO=/run/api\n[Install]\nWantedBy=sockets.target\n',
      'inbox.path': '[Path]\nPathExists=/run/inbox\n[Install]\nWantedBy=paths.target\n',
    },
    files: unitFiles({ 'inbox.service': needsPacemaker }),
    events: [
      { title: 'return with the SAN', steps: [...fireTriggers, sanReturns, ...bothWork], wanted: 'up' },
      {
        title: 'return with a start by hand',
        steps: [...fireTriggers, ...startWithoutMuster, ...bothWork],
        wanted: 'up',
      },
      {
        title: 'stay down after a stop',
        steps: [...fireTriggers, 'systemctl stop inbox.path; systemctl reset-failed', sanReturns],
        wanted: 'up',
        checks: [hasState('inbox.path', 'inactive')],
      },
    ],
  },
  {
    ...onDummies,
    title: 'a container that a waiting unit requires',
    config: parksSoon,
    site: { 'app.service': afterCluster('Requires=systemd-nspawn@db.service', 'After=systemd-nspawn@db.service') },
    files: unitFiles({ 'systemd-nspawn@db.service': oneshot({}) }),
    events: [
      {
        title: 'stays stopped',
        steps: [...bootAndPark, 'systemctl stop systemd-nspawn@db', sanReturns],
        wanted: 'up',
        checks: [hasState('systemd-nspawn@db.service', 'inactive')],
      },
    ],
  },
  {
    ...onDummies,
    title: 'a helper with StopWhenUnneeded=',
    config: parksSoon,
    site: { 'app.service': afterCluster('Requires=helper.service') },
    files: unitFiles({ 'helper.service': oneshot({ unit: ['StopWhenUnneeded=yes'] }) }),
    events: [
      {
        title: 'stops with its user after a start by hand',
        steps: [...bootAndPark, ...startWithoutMuster, waitFor('app.service'), 'systemctl stop app'],
        wanted: 'up',
        checks: [hasState('helper.service', 'inactive')],
      },
    ],
  },
  {
    ...onDummies,
    title: 'a transient unit that has waited',
    config: parksSoon,
    site: { 'app.service': afterCluster(), 'starter.service': oneshot({ start: runTransient }) },
    events: [
      {
        title: 'frees its name',
        steps: [
          ...bootAndPark,
          sanReturns,
          waitFor('app.service'),
          musterHasEnded,
          until(runTransient),
          until(runTransient),
        ],
        wanted: 'up',
      },
    ],
  },
  {
    ...onDummies,
    title: 'a service of the file whose unit comes with the SAN',
    config: `${parksSoon}services: [agent, corosync, pacemaker]\n`,
    files: { '/srv/agent.service': oneshot({}) },
    arrange: provideAgent,
    events: [
      {
        title: 'starts, and so does the cluster',
        steps: [...bootAndPark, provideAgent, withEnable('start', 'agent'), sanReturns, waitFor('agent.service')],
        wanted: 'up',
      },
    ],
  },
]);
