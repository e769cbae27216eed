/** Somebody starts or repairs a service by hand, and the report and the status have to say what is true then. */
import { expect } from 'vitest';
import { endsReady, hasState, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  boot,
  defaultConfig,
  onDummies,
  sanReturns,
  withMuster,
  type Check,
  type Life,
} from '../../lab/support/beside-enable/life.ts';
import { bootLate } from '../../lab/support/beside-enable/relayed-life.ts';
import { oneshot } from '../../lab/support/beside-enable/unit-texts.ts';
import { afterCluster, isIn, until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';
import { readReport } from '../../lab/support/site.ts';

const agentWaits = [
  ...bootLate,
  withMuster(until('journalctl -b -u muster | grep -q "agent.service: waiting for san"')),
];
const jobEnds = until('[ "$(systemctl show -P InactiveEnterTimestampMonotonic job)" != 0 ]');
const failsIfBroken = oneshot({ unit: ['After=pacemaker.service'], start: 'test ! -e /srv/broken' });

function endsWith(outcome: string, reason: string): Check {
  return async muster =>
    expect(await readReport(muster)).toMatchObject({ outcome, reason: expect.stringContaining(reason) });
}

const whileWaiting: Life = {
  ...onDummies,
  title: 'a start by hand while a later service waits',
  config: `${defaultConfig}services: [corosync, pacemaker, { unit: job, attempts: 1 }, { unit: agent, requires: [san] }]\n`,
  site: {
    'job.service': failsIfBroken.replace('RemainAfterExit=yes\n', ''),
    'agent.service': afterCluster(),
  },
  events: [
    {
      title: 'repairs a failed oneshot',
      steps: ['touch /srv/broken', ...agentWaits, jobEnds, 'rm /srv/broken; systemctl start job', sanReturns],
      wanted: 'up',
      checks: [endsReady],
    },
    {
      title: 'does not hide a missing prerequisite',
      steps: [...agentWaits, 'systemctl start agent'],
      wanted: 'up',
      checks: [endsWith('degraded', 'missing: san')],
    },
    {
      title: 'makes a finished oneshot fail',
      steps: [...agentWaits, jobEnds, 'touch /srv/broken; ! systemctl start job', sanReturns],
      wanted: 'up',
      checks: [endsWith('failed', 'its last run has failed'), hasState('agent.service', 'active')],
    },
  ],
};

const statusSays = (text: string): string => `muster status >/run/status; grep -- "${text}" /run/status`;

const advice: Life = {
  ...onDummies,
  title: 'the advice of the status',
  config: 'version: 1\nservices: [login, corosync, pacemaker, { unit: app, attempts: 1 }]\n',
  site: {
    'login.service': oneshot({ unit: ['Before=corosync.service'] }),
    'app.service': failsIfBroken,
  },
  events: [
    {
      title: 'starts a service below pacemaker',
      steps: [
        boot,
        withMuster(`${isIn('muster', 'active')}; systemctl stop login`),
        withMuster(`${statusSays('muster up --recover$')} && muster up --recover --yes`),
      ],
      wanted: 'up',
      checks: [hasState('login.service', 'active'), startsOnce('pacemaker.service')],
    },
    {
      title: 'follows a stop after a failed service',
      steps: [
        'touch /srv/broken',
        boot,
        isIn('app', 'failed'),
        withMuster(isIn('muster', 'failed')),
        'systemctl stop pacemaker corosync',
        withMuster(`${statusSays('^DOWN')} && ! grep "pacemaker work" /run/status`),
      ],
      wanted: 'down',
    },
  ],
};

compareBesideEnable([whileWaiting, advice]);
