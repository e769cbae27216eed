/** An administrator gives one ordinary command while the node waits. */
import { expect } from 'vitest';
import { endsReady, hasState, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  boot,
  bootAndPark,
  bootWithoutSan,
  defaultConfig,
  nothingHasStarted,
  onDummies,
  parksSoon,
  sanReturns,
  waitFor,
  withMuster,
  type Check,
  type Step,
} from '../../lab/support/beside-enable/life.ts';
import { kill, nextRunHasBegun } from '../../lab/support/beside-enable/relayed-life.ts';
import { oneshot, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { afterCluster, isIn, statusSays, until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';
import { untilTwoMoreHeartbeats } from '../../lab/support/boot-phases.ts';
import { readReport } from '../../lab/support/site.ts';

const musterWaitsFor = (name: string): Step =>
  withMuster(until(`systemctl show -P StatusText muster | grep -q ${name}`));

const stopAsAnsibleDoes = (unit: string): string =>
  `systemctl disable ${unit}; ! systemctl -q is-active ${unit} || systemctl stop ${unit}`;

const slowLogin = oneshot({
  unit: ['Before=corosync.service'],
  start: until('test -e /run/logged-in'),
  install: 'WantedBy=pacemaker.service',
});
const bootWithSlowLogin = ['rm -f /srv/san', boot, isIn('login', 'activating'), musterWaitsFor('san')];
const storeAheadOfPacemaker = unitFiles({
  'store.service': oneshot({}),
  'resource-agents-deps.target.d/store.conf': '[Unit]\nRequires=store.service\nAfter=store.service\n',
});
const endLogin = 'touch /run/logged-in';

const warnsOnlyOfSan: Check = async muster => {
  const warnings = (await readReport(muster)).findings.filter(({ severity }) => severity === 'warning');
  expect(warnings.map(({ code }) => code)).toEqual(['unmet-while-up']);
};

compareBesideEnable([
  {
    ...onDummies,
    title: 'a slow job is ahead of corosync, and the SAN is late',
    config: parksSoon,
    site: { 'login.service': slowLogin },
    events: [
      {
        title: 'a start from a terminal counts',
        steps: [
          ...bootWithSlowLogin,
          "setsid script -qc 'systemctl start pacemaker' /dev/null </dev/null >/dev/null 2>&1 &",
          withMuster(isIn('muster-requested.target', 'active')),
          endLogin,
          waitFor('pacemaker.service'),
        ],
        wanted: 'up',
      },
      {
        title: 'the start of a script does not skip the SAN',
        steps: [
          ...bootWithSlowLogin,
          'systemd-run systemctl start pacemaker',
          withMuster(isIn('muster-requested.target', 'active')),
          endLogin,
          waitFor('multi-user.target'),
          nothingHasStarted,
          sanReturns,
          waitFor('pacemaker.service'),
        ],
        wanted: 'up',
        checks: [endsReady],
      },
      {
        title: 'a stop of that job counts',
        steps: [
          ...bootWithSlowLogin,
          withMuster(until('systemctl show -P DropInPaths login | grep -q muster')),
          'systemctl stop login',
          waitFor('multi-user.target'),
          sanReturns,
          waitFor('pacemaker.service'),
        ],
        wanted: 'up',
        checks: [startsOnce('login.service')],
      },
    ],
  },
  {
    ...onDummies,
    title: 'a job ahead of corosync outlasts the deadline',
    config: `${defaultConfig}deadline: 5s\n`,
    site: { 'login.service': slowLogin },
    events: [
      {
        title: 'its unit does not start again after a kill',
        steps: [
          boot,
          isIn('login', 'activating'),
          withMuster(nextRunHasBegun),
          withMuster(untilTwoMoreHeartbeats),
          'systemctl kill login',
          waitFor('pacemaker.service'),
        ],
        wanted: 'up',
        checks: [startsOnce('login.service')],
      },
    ],
  },
  {
    ...onDummies,
    title: 'resource-agents-deps.target requires the storage',
    config: parksSoon,
    files: storeAheadOfPacemaker,
    events: [
      {
        title: 'a stop of the storage counts in the next run too',
        steps: [
          ...bootAndPark,
          'systemctl stop store',
          withMuster(`${kill} muster; ${nextRunHasBegun}`),
          sanReturns,
          waitFor('pacemaker.service'),
        ],
        wanted: 'up',
        checks: [startsOnce('store.service')],
      },
    ],
  },
  {
    ...onDummies,
    title: 'that storage is a prerequisite too',
    config: `${defaultConfig}  store: store.service\nbootWait: 3s\n`,
    files: storeAheadOfPacemaker,
    events: [
      {
        title: 'it stays down after a stop and a skip',
        steps: [
          ...bootAndPark,
          'systemctl stop store',
          withMuster(`${kill} muster; ${nextRunHasBegun}`),
          sanReturns,
          musterWaitsFor('store'),
          withMuster('muster skip store'),
          waitFor('pacemaker.service'),
        ],
        wanted: 'up',
        checks: [startsOnce('store.service')],
      },
    ],
  },
  {
    ...onDummies,
    title: 'a unit waits for the cluster',
    config: `${defaultConfig}bootWait: 20s\n`,
    site: { 'web.service': afterCluster() },
    events: [
      {
        title: 'Ansible stops and disables it before it is parked',
        steps: [
          ...bootWithoutSan,
          withMuster(until('grep -qs "^web.service .*enabled" /run/muster/parked.*')),
          stopAsAnsibleDoes('web'),
          waitFor('multi-user.target'),
          sanReturns,
          waitFor('pacemaker.service'),
        ],
        wanted: 'up',
        checks: [hasState('web.service', 'inactive')],
      },
    ],
  },
  {
    ...onDummies,
    title: 'two services after pacemaker',
    config: `${defaultConfig}  spool: { path: /srv/spool }\nbootWait: 3s\nservices: [corosync, pacemaker, { unit: db, requires: [spool] }, web]\n`,
    site: { 'db.service': afterCluster(), 'web.service': afterCluster() },
    events: [
      {
        title: 'a stop of the first, which waits for its spool, lets the second start',
        steps: [
          boot,
          waitFor('pacemaker.service'),
          musterWaitsFor('spool'),
          'systemctl stop db',
          waitFor('web.service'),
        ],
        wanted: 'up',
        checks: [hasState('db.service', 'inactive'), statusSays('somebody has stopped it')],
      },
      {
        title: 'Ansible stops and disables the first',
        steps: ['touch /srv/spool', ...bootAndPark, stopAsAnsibleDoes('db'), sanReturns, waitFor('web.service')],
        wanted: 'up',
        checks: [hasState('db.service', 'inactive'), statusSays('somebody has disabled it')],
      },
    ],
  },
  {
    ...onDummies,
    title: 'the cluster is parked',
    config: parksSoon,
    events: [
      {
        title: 'a start of pacemaker gives no warning about corosync',
        steps: [...bootAndPark, 'systemctl start pacemaker'],
        wanted: 'up',
        checks: [warnsOnlyOfSan],
      },
      {
        title: 'nor do the two requests of pcs cluster start',
        steps: [...bootAndPark, 'systemctl start corosync; systemctl start pacemaker'],
        wanted: 'up',
        checks: [warnsOnlyOfSan],
      },
    ],
  },
]);
