/** A service of the file pulls in another unit, or pacemaker pulls in a service or what that service comes after. */
import { endsReady, hasState, startInOrder, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { breakMuster } from '../../lab/support/beside-enable/fault-steps.ts';
import {
  boot,
  bootAndPark,
  defaultConfig,
  onDummies,
  parksSoon,
  sanReturns,
  withMuster,
  type Life,
} from '../../lab/support/beside-enable/life.ts';
import { bootInto } from '../../lab/support/beside-enable/phase-steps.ts';
import { bootLate } from '../../lab/support/beside-enable/relayed-life.ts';
import { oneshot, runsOnlyOnce } from '../../lab/support/beside-enable/unit-texts.ts';
import { isIn, until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';
import { bootWaits } from '../../lab/support/boot-phases.ts';

/** `muster install` enables the services, but not one that somebody adds to the file later. */
const addedLater = withMuster('systemctl disable login');
const loginWaits = withMuster(until('journalctl -b -u muster | grep -q "login.service: waiting for san"'));
const betweenDaemons = ['After=corosync.service', 'Before=pacemaker.service'];
const wantedByPacemaker = 'WantedBy=pacemaker.service';
const routeOnce = '[Service]\nType=oneshot\nExecStart=/bin/mkdir /run/route\n[Install]\nWantedBy=multi-user.target\n';

function repeatsNoOneshot(services: string): Life {
  return {
    ...onDummies,
    title: `a service that is not enabled in [${services}]`,
    config: `${parksSoon}services: [${services}]\n`,
    site: {
      'route.service': routeOnce,
      'login.service': oneshot({ unit: ['Requires=route.service', 'After=route.service'] }),
    },
    events: [
      { title: 'repeats no oneshot in an ordinary boot', steps: [addedLater, boot] },
      { title: 'nor after parking', steps: [...bootAndPark, sanReturns] },
    ].map(event => ({ ...event, wanted: 'up', checks: [endsReady, startsOnce('route.service')] })),
  };
}

const conflicting: Life = {
  ...onDummies,
  title: 'a conflict of a service that is not enabled',
  config: `${parksSoon}services: [login, corosync, pacemaker]\n`,
  site: {
    'route.service': routeOnce,
    'login.service': oneshot({
      unit: ['Requires=route.service', 'Conflicts=rival.service', 'After=route.service rival.service'],
      start: 'test ! -e /run/rival',
    }),
    'rival.service': oneshot({ start: 'touch /run/rival', stop: 'sleep 1; rm /run/rival' }),
  },
  events: [
    { title: 'stops its rival first, and repeats no oneshot', steps: [addedLater, boot] },
    { title: 'also after parking', steps: [...bootAndPark, sanReturns] },
  ].map(event => ({
    ...event,
    wanted: 'up',
    checks: [endsReady, startsOnce('route.service'), startsOnce('login.service')],
  })),
};

const keepsOrder: Life = {
  ...onDummies,
  title: 'a service between the daemons that is not enabled',
  config: `${parksSoon}services: [corosync, login, pacemaker]\n`,
  site: {
    'locks.service': oneshot({ unit: betweenDaemons, start: 'sleep 1', install: wantedByPacemaker }),
    'login.service': oneshot({ unit: [...betweenDaemons, 'After=locks.service'] }),
  },
  events: [
    { title: 'comes after the unit that pacemaker wants', steps: [addedLater, boot] },
    { title: 'also after parking', steps: [...bootAndPark, sanReturns] },
  ].map(event => ({ ...event, wanted: 'up', checks: [startInOrder('locks', 'login', 'pacemaker')] })),
};

const onceForCorosync: Life = {
  ...onDummies,
  title: 'a oneshot of corosync before a service that is not enabled',
  config: `${parksSoon}services: [route, login, corosync, pacemaker]\n`,
  site: { 'route.service': runsOnlyOnce, 'login.service': oneshot({ unit: ['After=route.service'] }) },
  events: [
    { title: 'runs once in an ordinary boot', steps: [addedLater, boot] },
    { title: 'runs once after parking', steps: [...bootAndPark, sanReturns] },
  ].map(event => ({ ...event, wanted: 'up', checks: [endsReady, startsOnce('route.service')] })),
};

const stopLogin = 'systemctl stop login';
const staysDown = { wanted: 'up', checks: [hasState('login.service', 'inactive')] } as const;
const wantedService = {
  ...onDummies,
  title: 'a stop of an optional service that pacemaker wants',
  site: { 'login.service': oneshot({ unit: ['Before=pacemaker.service'], install: wantedByPacemaker }) },
} as const;
const optionalLogin = 'services: [{ unit: login, required: false }, corosync, pacemaker]\n';

const stoppedWant: Life = {
  ...onDummies,
  title: 'a required service before the daemons, after parking',
  config: `${parksSoon}services: [login, corosync, pacemaker]\n`,
  site: {
    'agent.service': oneshot({}),
    'login.service': oneshot({ unit: ['Wants=agent.service', 'After=agent.service'] }),
  },
  events: [
    {
      title: 'starts without a stopped unit that it wants',
      steps: [...bootAndPark, 'systemctl stop agent', sanReturns],
      wanted: 'up',
      checks: [endsReady, hasState('agent.service', 'inactive'), hasState('login.service', 'active')],
    },
  ],
};

const stoppedRequirement: Life = {
  ...onDummies,
  title: 'a later service that is not enabled, after parking',
  config: `${parksSoon}services: [corosync, pacemaker, login]\n`,
  site: {
    'store.service': oneshot({}),
    'login.service': oneshot({ unit: ['Requires=store.service', 'After=store.service pacemaker.service'] }),
  },
  events: [
    {
      title: 'stays down with a stopped unit that it requires',
      steps: [addedLater, ...bootAndPark, 'systemctl stop store', sanReturns],
      wanted: 'up',
      checks: [hasState('store.service', 'inactive'), hasState('login.service', 'inactive')],
    },
  ],
};

const stoppedUnderCluster: Life = {
  ...stoppedRequirement,
  title: 'such a service that waits under the cluster',
  config: `${defaultConfig}services: [corosync, pacemaker, { unit: login, requires: [san] }]\n`,
  events: stoppedRequirement.events.map(event => ({
    ...event,
    steps: [addedLater, ...bootLate, isIn('store', 'active'), loginWaits, 'systemctl stop store', sanReturns],
  })),
};

compareBesideEnable([
  stoppedWant,
  stoppedRequirement,
  stoppedUnderCluster,
  repeatsNoOneshot('login, corosync, pacemaker'),
  repeatsNoOneshot('corosync, pacemaker, login'),
  conflicting,
  keepsOrder,
  onceForCorosync,
  {
    ...onceForCorosync,
    title: 'an unlisted oneshot of corosync behind the gate',
    config: `${parksSoon}services: [store, login, corosync, pacemaker]\n`,
    site: { ...onceForCorosync.site, 'store.service': oneshot({ unit: ['Before=route.service'] }) },
  },
  {
    ...wantedService,
    config: `${defaultConfig}${optionalLogin}`,
    events: [
      { title: 'counts while the boot waits', steps: [...bootInto(bootWaits), stopLogin, sanReturns], ...staysDown },
    ],
  },
  {
    ...wantedService,
    config: `${parksSoon}${optionalLogin}`,
    events: [
      { title: 'counts after parking', steps: [...bootAndPark, stopLogin, sanReturns], ...staysDown },
      {
        title: 'counts for the fallback',
        steps: [...bootAndPark, stopLogin, breakMuster],
        ...staysDown,
        fallsBack: true,
      },
    ],
  },
]);
