/** A service that fails, or that corosync cannot do without, costs no more than on an enabled node. */
import { untilTwoMoreHeartbeats } from '../../boot-phases.ts';
import { endsReady, hasState, laterByAtMost, startInOrder, startsOnce } from '../checks.ts';
import {
  boot,
  bootAndPark,
  debian11To13,
  defaultConfig,
  parksSoon,
  sanReturns,
  waitFor,
  withMuster,
  type Event,
  type Life,
} from '../life.ts';
import { oneshot, unitFiles } from '../unit-texts.ts';
import { afterCluster, until } from '../waiting-unit-steps.ts';

type Site = Pick<Life, 'site' | 'files' | 'lab' | 'config'>;

function comesUp(title: string, site: Site, event: Pick<Event, 'steps' | 'checks'>): Life {
  const events: Event[] = [{ title: 'comes up', wanted: 'up', ...event }];
  return { title, suites: debian11To13, lab: { daemons: 'dummy' }, ...site, events };
}

const twoQuickAttempts = 'attempts: 2, backoff: { initial: 100ms }';
const failsFiveTimes = `[Unit]
StartLimitIntervalSec=0
[Service]
ExecStartPre=/bin/sh -c 'echo >>/run/tries; [ $$(wc -l </run/tries) -gt 5 ]'
Restart=on-failure
RestartSec=7s
`;
const installed = '[Install]\nWantedBy=multi-user.target\n';
/** A running unit requires corosync, so it stays alone on both nodes. */
const corosyncIsNeeded = { wanted: 'up', plain: 'alone', corosyncMayRun: true } as const;
const runs = `[Service]\nExecStart=/bin/sleep infinity\n${installed}`;
const setupHasFailed = until('systemctl -q is-failed setup');
const conf = '/etc/corosync/corosync.conf';

/** The file that the last service requires comes only in muster's second run. */
const waitsForSpool = `${defaultConfig}  spool: { path: /run/spool }
deadline: 5s
services: [corosync, pacemaker, setup, { unit: agent, requires: [spool] }]
`;
const secondRunWaits = withMuster(until('[ "$(systemctl show -P NRestarts muster)" -gt 0 ]'));

const spoolComesInSecondRun = [
  withMuster(until('systemctl -q is-failed muster || [ "$(systemctl show -P NRestarts muster)" -gt 0 ]')),
  withMuster(untilTwoMoreHeartbeats),
  'touch /run/spool',
];
const withAgent = { 'agent.service': afterCluster() };
const setupHasEnded = until('journalctl -b -u setup | grep -E "Succeeded|Deactivated"');
const setupComesFirst = waitsForSpool.replace('corosync, pacemaker, setup', 'setup, corosync, pacemaker');

function outlastsUnreadyDaemon(stack: string): Life {
  const config = waitsForSpool.replace('pacemaker, setup', '{ unit: pacemaker, readyTimeout: 2s }');
  return comesUp(
    `a wait beyond readyTimeout with ${stack}`,
    { config: `${config}stack: { ${stack} }\n`, site: withAgent },
    {
      steps: ['ln -s /bin/false /usr/local/sbin/crm_mon', boot, ...spoolComesInSecondRun],
      checks: [startInOrder('pacemaker', 'agent'), hasState('muster.service', 'failed')],
    },
  );
}

export const failingServiceLives: readonly Life[] = [
  ...['attempts: 1', 'attempts: 2'].map(outlastsUnreadyDaemon),
  comesUp(
    'a wait for a broken prerequisite',
    {
      config: waitsForSpool.replace('path: /run/spool', 'command: [check-spool]').replace('setup, ', ''),
      site: withAgent,
    },
    { steps: [boot, ...spoolComesInSecondRun, 'ln -s /bin/true /usr/bin/check-spool'], checks: [endsReady] },
  ),
  comesUp(
    'a wait after a first service has ended',
    { config: setupComesFirst, site: { ...withAgent, 'setup.service': runs.replace('infinity', '1') } },
    { steps: [boot, ...spoolComesInSecondRun, setupHasEnded], checks: [startsOnce('setup.service')] },
  ),
  comesUp(
    'a wait after a stop of a first service',
    {
      config: setupComesFirst,
      site: { 'agent.service': afterCluster('Requires=setup.service'), 'setup.service': runs },
    },
    {
      steps: [boot, waitFor('pacemaker.service'), 'systemctl stop setup', 'touch /run/spool'],
      checks: [hasState('setup.service', 'inactive')],
    },
  ),
  comesUp(
    'an optional service behind an endless job',
    {
      config: `${defaultConfig}deadline: 5s\nservices: [{ unit: setup, required: false, startTimeout: 3s }, corosync, pacemaker]\n`,
      site: {
        'peer.service': oneshot({ start: until('test -e /run/peer') }),
        'setup.service': oneshot({ unit: ['After=peer.service'] }),
      },
    },
    { steps: [boot, waitFor('pacemaker.service'), 'touch /run/peer'] },
  ),
  comesUp(
    'a first service that Restart= brings up',
    {
      config: `${defaultConfig}services: [{ unit: login, ${twoQuickAttempts} }, corosync, pacemaker]\n`,
      site: { 'login.service': `${failsFiveTimes}ExecStart=/bin/sleep infinity\n${installed}` },
    },
    { steps: [boot, waitFor('login.service')] },
  ),
  comesUp(
    'a pacemaker that Restart= brings up',
    {
      config: `${defaultConfig}services: [corosync, { unit: pacemaker, ${twoQuickAttempts} }]\n`,
      files: unitFiles({ 'pacemaker.service.d/wait.conf': failsFiveTimes }),
    },
    { steps: [boot, waitFor('pacemaker.service')], checks: [startsOnce('corosync.service')] },
  ),
  comesUp(
    'a service behind one that fails',
    {
      config: `${parksSoon}services: [corosync, pacemaker, { unit: exporter, ${twoQuickAttempts} }, app]\n`,
      site: { 'exporter.service': oneshot({ start: 'false' }), 'app.service': oneshot({}) },
    },
    { steps: [...bootAndPark, sanReturns], checks: [hasState('app.service', 'active')] },
  ),
  comesUp(
    'a oneshot before a service that waits',
    {
      config: waitsForSpool,
      site: {
        'setup.service': `[Service]\nType=oneshot\nExecStart=/bin/mkdir /run/setup\n${installed}`,
        'agent.service': oneshot({}),
      },
    },
    { steps: [boot, secondRunWaits, 'touch /run/spool'], checks: [startsOnce('setup.service')] },
  ),
  comesUp(
    'a service that is stopped meanwhile',
    { config: waitsForSpool, site: { 'setup.service': oneshot({}), 'agent.service': oneshot({}) } },
    {
      steps: [boot, waitFor('setup.service'), 'systemctl stop setup', secondRunWaits, 'touch /run/spool'],
      checks: [hasState('setup.service', 'inactive'), hasState('agent.service', 'active')],
    },
  ),
  comesUp(
    'a service that wants a crashed one',
    {
      config: waitsForSpool,
      site: { 'agent.service': oneshot({ unit: ['Wants=setup.service'] }) },
      files: unitFiles({ 'setup.service': runs }),
    },
    {
      steps: [
        boot,
        waitFor('setup.service'),
        secondRunWaits,
        'systemctl kill -s KILL setup',
        setupHasFailed,
        'touch /run/spool',
      ],
      checks: [hasState('agent.service', 'active')],
    },
  ),
  comesUp(
    'a service that requires a stopped one',
    {
      config: waitsForSpool,
      site: { 'agent.service': oneshot({ unit: ['Requires=setup.service'] }), 'setup.service': runs },
    },
    {
      steps: [boot, waitFor('setup.service'), 'systemctl stop setup', 'touch /run/spool'],
      checks: [hasState('setup.service', 'inactive')],
    },
  ),
  comesUp(
    'a service that writes corosync.conf',
    {
      config: `${defaultConfig}services: [render, corosync, pacemaker]\n`,
      site: { 'render.service': oneshot({ unit: ['Before=corosync.service'], start: `cp ${conf}.in ${conf}` }) },
    },
    { steps: [`mv ${conf} ${conf}.in`, boot], checks: [startsOnce('corosync.service')] },
  ),
  comesUp(
    'a corosync that brings its ring address',
    {
      lab: { daemons: 'dummy', ring: 'late' },
      site: { 'app.service': afterCluster() },
      files: unitFiles({
        'corosync.service.d/ring.conf': '[Service]\nExecStartPre=/bin/ip address add 10.77.0.11/24 dev host0\n',
      }),
    },
    { steps: [boot], checks: [startsOnce('corosync.service'), startInOrder('pacemaker', 'app')] },
  ),
  comesUp(
    'a corosync that writes its own file',
    {
      site: { 'app.service': afterCluster() },
      files: unitFiles({
        'corosync.service.d/render.conf': `[Unit]\nConditionPathExists=\n[Service]\nExecStartPre=/bin/cp ${conf}.in ${conf}\n`,
      }),
    },
    { steps: [`mv ${conf} ${conf}.in`, boot], checks: [laterByAtMost(0), startInOrder('pacemaker', 'app')] },
  ),
  {
    title: 'a unit that needs corosync alone',
    suites: debian11To13,
    lab: { daemons: 'dummy' },
    config: `${defaultConfig}services: [corosync, { unit: pacemaker, ${twoQuickAttempts} }]\n`,
    site: { 'locks.service': oneshot({ unit: ['Requires=corosync.service', 'After=corosync.service'] }) },
    files: unitFiles({ 'pacemaker.service.d/fails.conf': '[Service]\nExecStartPre=/bin/false\nRestart=no\n' }),
    events: [
      {
        title: 'outlasts a failed pacemaker',
        steps: [boot],
        ...corosyncIsNeeded,
        checks: [hasState('locks.service', 'active')],
      },
    ],
  },
];
