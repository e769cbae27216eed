/** Somebody stops and starts the cluster, or a dependency of a service, more than once. The last request counts. */
import { endsHeld, endsReady, hasState, neverStarts, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  boot,
  bootAndPark,
  defaultConfig,
  onDummies,
  parksSoon,
  sanReturns,
  waitFor,
  withMuster,
  type Life,
  type Step,
} from '../../lab/support/beside-enable/life.ts';
import { bootLate } from '../../lab/support/beside-enable/relayed-life.ts';
import {
  allowLongPause,
  isInSlowStart,
  pausedMuster,
  pauseMark,
  slowMark,
  slowStartOf,
  untilMusterPauses,
} from '../../lab/support/beside-enable/slow-start.ts';
import { unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { afterCluster, until, withEnable } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const stop = 'systemctl stop pacemaker; systemctl stop corosync';
const start = 'systemctl start corosync; systemctl start pacemaker';

/** The commands come after a run has reached its deadline, and before the next one begins. */
function betweenRuns(...commands: string[]): Step[] {
  return [`touch ${pauseMark}`, withMuster(untilMusterPauses), ...commands, `${sanReturns}; rm ${pauseMark}`];
}

function severalStops(title: string, config: string, begin: readonly Step[]): Life {
  return {
    ...onDummies,
    title: `several stops and starts between two runs that wait for ${title}`,
    config,
    site: { 'agent.service': afterCluster() },
    files: unitFiles(pausedMuster),
    events: [
      {
        title: 'a last start brings the later service',
        steps: [allowLongPause, ...begin, ...betweenRuns(stop, start, stop, start), waitFor('agent.service')],
        wanted: 'up',
        checks: [endsReady, startsOnce('agent.service')],
      },
      {
        title: 'a last stop holds the node',
        steps: [allowLongPause, ...begin, ...betweenRuns(stop, start, stop, start, stop, 'systemctl stop agent')],
        wanted: 'down',
        checks: [endsHeld],
      },
    ],
  };
}

const untilLoginStarts = [withMuster('systemctl disable login agent'), `touch ${slowMark}`, boot, isInSlowStart];
const staysDown = [neverStarts('agent.service'), hasState('store.service', 'inactive')];

const stoppedDependency: Life = {
  ...onDummies,
  title: 'a service that is not enabled requires a stopped one',
  config: 'version: 1\nservices: [corosync, pacemaker, store, login, agent]\n',
  site: {
    'store.service': afterCluster(),
    'login.service': afterCluster('After=store.service'),
    'agent.service': afterCluster('Requires=store.service', 'After=store.service login.service'),
  },
  files: slowStartOf('login', until('test -e /run/go')),
  events: [
    { title: 'both stay down', requests: ['systemctl stop store'], checks: staysDown },
    {
      title: 'also after a start and a second stop',
      requests: ['systemctl stop store; systemctl start store; systemctl stop store'],
      checks: staysDown,
    },
    {
      title: 'it starts if that one runs again',
      requests: ['systemctl stop store; systemctl start store', withEnable('start', '--no-block', 'agent')],
      checks: [endsReady],
    },
  ].map(({ requests, ...event }) => ({
    ...event,
    steps: [...untilLoginStarts, ...requests, 'touch /run/go'],
    wanted: 'up',
  })),
};

compareBesideEnable([
  severalStops('the cluster', `${parksSoon}deadline: 10s\nservices: [corosync, pacemaker, agent]\n`, bootAndPark),
  severalStops(
    'a service',
    `${defaultConfig}deadline: 10s\nservices: [corosync, pacemaker, { unit: agent, requires: [san] }]\n`,
    [...bootLate, waitFor('pacemaker.service')],
  ),
  stoppedDependency,
]);
