/** Only muster.yaml starts the services of muster's node, so they have no stop markers. The other node enables them. */
import { hasState, neverStarts, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { boot, onDummies, waitFor, withMuster, type Life, type Step } from '../../lab/support/beside-enable/life.ts';
import { isInSlowStart, slowMark, slowStartOf } from '../../lab/support/beside-enable/slow-start.ts';
import { oneshot } from '../../lab/support/beside-enable/unit-texts.ts';
import { afterCluster, killMuster, until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const untilLoginStarts: readonly Step[] = [
  withMuster('systemctl disable login agent'),
  `touch ${slowMark}`,
  boot,
  isInSlowStart,
];

const afterLogin = (...lines: string[]): string => afterCluster('After=login.service', ...lines);

const loginHangs = {
  ...onDummies,
  config: 'version: 1\nservices: [corosync, pacemaker, login, agent]\n',
  files: slowStartOf('login'),
} as const;

const wanted: Life = {
  ...loginHangs,
  title: 'a stop of a hanging later service',
  site: { 'login.service': afterCluster(), 'agent.service': afterLogin('Wants=login.service') },
  events: [
    {
      title: 'leaves the next one its start, although that one wants it',
      steps: [...untilLoginStarts, 'systemctl stop login', waitFor('agent.service')],
      wanted: 'up',
      checks: [startsOnce('agent.service'), hasState('login.service', 'failed')],
    },
  ],
};

function sharedDependency(relation: 'Requires' | 'PartOf'): Life {
  const onStore = [`${relation}=store.service`, 'After=store.service'];
  return {
    ...loginHangs,
    title: `a stop of a unit that two later services name in ${relation}=`,
    site: {
      'store.service': oneshot({}),
      'login.service': afterCluster(...onStore),
      'agent.service': afterLogin(...onStore),
    },
    events: [
      {
        title: 'keeps all of them down',
        steps: [...untilLoginStarts, 'systemctl stop store'],
        wanted: 'up',
        checks: [neverStarts('agent.service'), hasState('store.service', 'inactive')],
      },
    ],
  };
}

const untilStopIsRecorded = withMuster(until('grep -qs "^stopped-after-turn store" /run/muster/results'));

const lost: Life = {
  ...onDummies,
  title: 'a stop of a running service while the next one starts',
  config: 'version: 1\nservices: [corosync, pacemaker, store, login, agent]\n',
  site: {
    'store.service': afterCluster(),
    'login.service': afterCluster(),
    'agent.service': afterLogin('Wants=store.service', 'After=store.service'),
  },
  files: slowStartOf('login', until('test -e /run/go')),
  events: [
    { title: 'leaves a later one its start, although that one wants it', meanwhile: [] },
    {
      title: 'also counts in the next run',
      meanwhile: [untilStopIsRecorded, killMuster],
    },
  ].map(({ title, meanwhile }) => ({
    title,
    steps: [
      withMuster('systemctl disable store'),
      ...untilLoginStarts,
      waitFor('store.service'),
      'systemctl stop store',
      ...meanwhile,
      'touch /run/go',
      waitFor('agent.service'),
    ],
    wanted: 'up',
    checks: [startsOnce('store.service'), hasState('store.service', 'inactive')],
  })),
};

compareBesideEnable([wanted, sharedDependency('Requires'), sharedDependency('PartOf'), lost]);
