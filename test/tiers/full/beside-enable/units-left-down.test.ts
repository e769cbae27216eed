/** A unit has gone down with another one. muster has to name the true cause, and a command that works. */
import { expect } from 'vitest';
import { endsReady, hasState, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  boot,
  defaultConfig,
  onDummies,
  sanReturns,
  waitFor,
  withMuster,
  type Check,
  type Life,
} from '../../lab/support/beside-enable/life.ts';
import { bootLate, nextRunHasBegun } from '../../lab/support/beside-enable/relayed-life.ts';
import {
  afterCluster,
  isIn,
  statusSays,
  until,
  withEnable,
} from '../../lab/support/beside-enable/waiting-unit-steps.ts';
import { readReport } from '../../lab/support/site.ts';

const blamesNobody: Check = async muster => {
  expect((await muster.muster(['status'])).stdout).not.toContain('somebody');
  expect((await readReport(muster)).reason).not.toContain('somebody');
};

const boundService: Life = {
  ...onDummies,
  title: 'a service stops at the crash of a unit that it is bound to',
  config: `${defaultConfig}deadline: 15s\nservices: [corosync, pacemaker, app, { unit: agent, requires: [san] }]\n`,
  site: {
    'db.service': '[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n',
    'app.service': afterCluster('BindsTo=db.service', 'After=db.service'),
    'agent.service': afterCluster(),
  },
  events: [
    {
      title: 'the status of the next run names that unit, and blames nobody',
      steps: [
        ...bootLate,
        waitFor('app.service'),
        withMuster(until('journalctl -b -u muster | grep -q "app.service: ready"')),
        `systemctl kill -s KILL db; ${isIn('app', 'inactive')}`,
        withMuster(nextRunHasBegun),
        sanReturns,
        waitFor('agent.service'),
      ],
      wanted: 'up',
      checks: [blamesNobody, statusSays('it is bound to db.service, which has gone down'), startsOnce('app.service')],
    },
  ],
};

const failedRecovery: Life = {
  ...onDummies,
  title: 'pacemaker does not join after muster up --recover',
  config: 'version: 1\nservices: [corosync, { unit: pacemaker, ready: { path: /srv/joined }, readyTimeout: 5s }]\n',
  site: { 'needer.service': afterCluster('Requires=pacemaker.service') },
  files: { '/srv/joined': '' },
  events: [
    {
      title: 'the status says so, and the run names the command for the other unit',
      steps: [
        boot,
        waitFor('needer.service'),
        withMuster(isIn('muster', 'active')),
        'rm /srv/joined',
        withMuster('status=0; muster up --recover --yes 2>/run/recovery || status=$?; test $status = 1'),
        withEnable('stop', 'pacemaker'),
        withEnable('start', 'pacemaker'),
      ],
      wanted: 'up',
      checks: [
        async muster =>
          expect(await muster.read('/run/recovery')).toContain(
            'once the services work: systemctl start needer.service',
          ),
        statusSays(/^FAILED .* pacemaker.service does not work, because it was not ready within 5s/),
        hasState('needer.service', 'inactive'),
      ],
    },
    {
      title: 'that command brings the unit back',
      steps: [
        'touch /srv/joined',
        withMuster('muster up; sed -n "s/.*once the services work: //p" /run/recovery | sh -e'),
        withEnable('start', 'needer'),
      ],
      wanted: 'up',
      checks: [endsReady, statusSays(/^READY/), startsOnce('corosync.service')],
    },
  ],
};

compareBesideEnable([boundService, failedRecovery]);
