/** systemd restarts muster at each deadline. The next run must repeat no wait and no job, and undo no stop. */
import { endsHeld, hasState, laterByAtMost, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  boot,
  defaultConfig,
  onDummies,
  sanReturns,
  waitFor,
  withMuster,
} from '../../lab/support/beside-enable/life.ts';
import { onlyPacemakerStops } from '../../lab/support/beside-enable/node-state.ts';
import { bootLate } from '../../lab/support/beside-enable/relayed-life.ts';
import { oneshot, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { afterCluster, isIn, until, withEnable } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const shortRuns = 'deadline: 10s\n';
const nextRunWaits = withMuster(
  until(`grep -q '"number": *2' /run/muster/state.json && systemctl show -P StatusText muster | grep -q san`),
);
const stopDuringNextRun = [
  ...bootLate,
  waitFor('pacemaker.service'),
  nextRunWaits,
  'systemctl stop pacemaker',
  withMuster(isIn('muster', 'failed')),
];
const agent = '{ unit: agent, requires: [san] }';
const job = (command: string): string =>
  `[Service]\nType=oneshot\nExecStart=${command}\n[Install]\nWantedBy=multi-user.target\n`;

compareBesideEnable([
  {
    ...onDummies,
    title: 'an optional prerequisite that never comes',
    config: `version: 1\n${shortRuns}prerequisites:\n  spool: { path: /srv/spool, required: false }\n  san: { path: /srv/san, after: [spool] }\n`,
    events: [{ title: 'delays the next one only once', steps: [boot], wanted: 'up', checks: [laterByAtMost(15)] }],
  },
  {
    ...onDummies,
    title: 'an optional prerequisite that flaps',
    config:
      'version: 1\nprerequisites:\n  link: { path: /run/link, required: false, stable: 1min, timeout: 5s }\n  san: { path: /srv/san, after: [link] }\n',
    site: {
      'link.service':
        "[Service]\nExecStart=/bin/sh -c 'while sleep 1; do rm /run/link || touch /run/link; done'\n[Install]\nWantedBy=multi-user.target\n",
    },
    events: [{ title: 'keeps its timeout', steps: [boot], wanted: 'up', checks: [laterByAtMost(7)] }],
  },
  {
    ...onDummies,
    title: 'a check that outlasts its timeout',
    config: `version: 1\nprerequisites:\n  san: { command: [/bin/sleep, '8'], timeout: 1s }\nservices: [corosync, pacemaker, ${agent}]\n`,
    site: { 'agent.service': afterCluster() },
    events: [{ title: 'lets its service start', steps: [boot, waitFor('agent.service')], wanted: 'up' }],
  },
  {
    ...onDummies,
    title: 'services that run without the cluster',
    config: `${defaultConfig}${shortRuns}services: [corosync, pacemaker, pcsd, { unit: notify, evenIfHeld: true }]\n`,
    site: { 'notify.service': job('/bin/true') },
    events: [
      {
        title: 'start only once',
        steps: [...bootLate, waitFor('pcsd.service'), 'systemctl stop pcsd', nextRunWaits, sanReturns],
        wanted: 'up',
        checks: [hasState('pcsd.service', 'inactive'), startsOnce('notify.service')],
      },
    ],
  },
  {
    ...onDummies,
    title: 'jobs before a service that waits',
    config: `${defaultConfig}  input: { path: /srv/input }\n${shortRuns}services: [corosync, pacemaker, { unit: import, requires: [input] }, { unit: broken, attempts: 1 }, ${agent}]\n`,
    site: {
      'import.service': job('/bin/rm /srv/input'),
      'broken.service': job('/bin/false'),
      'agent.service': afterCluster(),
    },
    events: [
      {
        title: 'neither repeat nor keep it down',
        steps: ['touch /srv/input', ...bootLate, nextRunWaits, sanReturns, waitFor('agent.service')],
        wanted: 'up',
        checks: [startsOnce('import.service'), startsOnce('broken.service')],
      },
    ],
  },
  {
    ...onDummies,
    title: 'a crash while a service waits',
    config: `${defaultConfig}services: [corosync, pacemaker, ${agent}]\n`,
    site: { 'agent.service': afterCluster() },
    events: [
      {
        title: 'the wait goes on',
        steps: [
          ...bootLate,
          waitFor('pacemaker.service'),
          withMuster(until('journalctl -b -u muster | grep -q "pacemaker.service: ready"')),
          'systemctl kill -s KILL corosync',
          withMuster(until('journalctl -b -u muster | grep -q "corosync.service: failed"')),
          'systemctl kill -s KILL pacemaker',
          withMuster(until('[ "$(journalctl -b -u muster | grep -c "pacemaker.service: ready")" -ge 2 ]')),
          withMuster('! systemctl -q is-active agent'),
          sanReturns,
          waitFor('agent.service'),
        ],
        wanted: 'up',
        checks: [startsOnce('agent.service')],
      },
    ],
  },
  {
    ...onDummies,
    title: 'a stop of pacemaker while a later run waits for a service',
    config: `${defaultConfig}${shortRuns}services: [corosync, pacemaker, ${agent}]\n`,
    site: { 'agent.service': afterCluster('Requires=pacemaker.service') },
    events: [
      { title: 'holds the node', steps: stopDuringNextRun, ...onlyPacemakerStops, checks: [endsHeld] },
      {
        title: 'leaves the service to the next start',
        steps: [
          ...stopDuringNextRun,
          sanReturns,
          'systemctl start pacemaker',
          withEnable('start', 'agent'),
          waitFor('agent.service'),
        ],
        wanted: 'up',
      },
    ],
  },
  {
    ...onDummies,
    title: 'daemons before a service that waits',
    config: `${defaultConfig}${shortRuns}services: [corosync, { unit: corosync-qdevice, ready: { path: /srv } }, pacemaker, ${agent}]\n`,
    site: {
      'corosync-qdevice.service': oneshot({ unit: ['After=corosync.service'] }),
      'agent.service': afterCluster(),
    },
    files: unitFiles({
      'pacemaker.service.d/zz-fatal.conf': `[Service]\nExecStart=\nExecStart=/bin/sh -c 'echo $$$$ >/run/pacemakerd.dummy; ${until('rm /run/fenced 2>/dev/null')}; exit 100'\n`,
    }),
    events: [
      {
        title: 'a stop of qdevice holds',
        steps: [
          ...bootLate,
          waitFor('pacemaker.service'),
          withMuster(until('journalctl -b -u muster | grep -q "qdevice.service: ready"')),
          'systemctl stop corosync-qdevice',
          nextRunWaits,
          sanReturns,
        ],
        wanted: 'up',
        checks: [startsOnce('corosync-qdevice.service')],
      },
      {
        title: 'a fatal exit of pacemaker holds',
        steps: [
          ...bootLate,
          waitFor('pacemaker.service'),
          withMuster(
            `${until('systemctl show -P StatusText muster | grep -q san')}; systemctl kill --kill-who=main -s STOP muster`,
          ),
          `touch /run/fenced; ${until('! systemctl -q is-active pacemaker')}`,
          sanReturns,
          withMuster('systemctl kill --kill-who=main -s KILL muster'),
          withEnable('stop', 'agent'),
        ],
        ...onlyPacemakerStops,
        checks: [startsOnce('pacemaker.service')],
      },
    ],
  },
]);
