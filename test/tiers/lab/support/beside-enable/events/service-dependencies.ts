/** muster's request for a service of muster.yaml neither repeats a finished oneshot nor overrules a stop. */
import { endsReady, hasState, startsOnce } from '../checks.ts';
import {
  boot,
  bootAndPark,
  onDummies,
  parksSoon,
  sanReturns,
  waitFor,
  withMuster,
  type Event,
  type Life,
} from '../life.ts';
import { oneshot, unitFiles } from '../unit-texts.ts';
import {
  afterCluster,
  killMuster,
  musterHasEnded,
  statusSays,
  until,
  startWithoutMuster,
  withEnable,
} from '../waiting-unit-steps.ts';

const spoolComesLate = [waitFor('pacemaker.service'), waitFor('multi-user.target'), 'touch /run/spool'];
const waitsForSpool = (service: string): string => `version: 1
bootWait: 3s
prerequisites: { san: { path: /srv/san }, spool: { path: /run/spool } }
services: [corosync, pacemaker, { unit: ${service}, requires: [spool] }]
`;
const listing = (services: string): string => `${parksSoon}services: [${services}]\n`;

/** A second run of route.service fails. */
function runsRouteOnce(title: string, config: string, neededBy = 'app.service'): Life {
  const route = `[Unit]
Before=${neededBy}
[Service]
Type=oneshot
ExecStart=/bin/mkdir /run/route
[Install]
RequiredBy=${neededBy}
`;
  const end = { wanted: 'up', checks: [startsOnce('route.service'), endsReady] } as const;
  return {
    title,
    ...onDummies,
    config,
    site: { 'route.service': route, 'app.service': oneshot({}) },
    events: [
      { title: 'runs once in an ordinary boot', steps: [boot, ...spoolComesLate], ...end },
      { title: 'runs once after parking', steps: [...bootAndPark, sanReturns, ...spoolComesLate], ...end },
    ],
  };
}

const stopDb = 'systemctl stop db';
const waitsForItsSpool = withMuster(until('systemctl show -P StatusText muster | grep -q spool'));

function stopsDb(dependency: 'Requires' | 'Wants', checks: NonNullable<Event['checks']>): Life {
  const end = { wanted: 'up', checks: [hasState('db.service', 'inactive'), ...checks] } as const;
  return {
    title: `a last service with ${dependency}=db`,
    ...onDummies,
    config: waitsForSpool('shop'),
    site: { 'db.service': oneshot({}), 'shop.service': afterCluster(`${dependency}=db.service`, 'After=db.service') },
    events: [
      { title: 'keeps a stop after parking', steps: [...bootAndPark, stopDb, 'touch /run/spool', sanReturns], ...end },
      {
        title: 'keeps a stop during its own wait',
        steps: [boot, waitFor('multi-user.target'), waitsForItsSpool, stopDb, 'touch /run/spool'],
        ...end,
      },
      {
        title: 'keeps a stop in a start without muster',
        steps: [...bootAndPark, stopDb, ...startWithoutMuster],
        wanted: 'up',
      },
      {
        title: 'starts once db runs again',
        steps: [
          ...bootAndPark,
          stopDb,
          'systemctl start db',
          withEnable('start', 'shop'),
          'touch /run/spool',
          sanReturns,
        ],
        wanted: 'up',
        checks: [endsReady],
      },
    ],
  };
}

const shopStaysDown = {
  wanted: 'up',
  checks: [hasState('shop.service', 'inactive'), hasState('mail.service', 'active')],
} as const;
const takesOver = withMuster(
  `muster up >/run/typed 2>&1 & ${until('grep -q ", then" /run/typed')}; ${sanReturns}; wait`,
);
const stopShop = 'systemctl stop shop';

const stopsListedService: Life = {
  title: 'a last service that the next one wants',
  ...onDummies,
  config: listing('corosync, pacemaker, shop, mail'),
  site: {
    'shop.service': oneshot({ unit: ['Requires=pacemaker.service', 'After=pacemaker.service'], start: 'sleep 2' }),
    'mail.service': afterCluster('Wants=shop.service', 'After=shop.service'),
  },
  files: unitFiles({ 'repair.service': oneshot({ unit: ['Conflicts=shop.service'] }) }),
  events: [
    {
      title: 'keeps its stop, and the status says so',
      steps: [...bootAndPark, stopShop, sanReturns],
      wanted: 'up',
      checks: [...shopStaysDown.checks, statusSays('somebody has stopped it')],
    },
    {
      title: 'keeps its stop in a start without muster',
      steps: [...bootAndPark, stopShop, ...startWithoutMuster],
      ...shopStaysDown,
    },
    {
      title: 'keeps its stop while muster restarts',
      steps: [...bootAndPark, killMuster, stopShop, sanReturns],
      ...shopStaysDown,
    },
    { title: 'keeps a conflict', steps: [...bootAndPark, 'systemctl start repair', sanReturns], ...shopStaysDown },
    {
      title: 'keeps a stop during its start',
      steps: [
        ...bootAndPark,
        sanReturns,
        until('systemctl is-active shop | grep -q ^activ'),
        stopShop,
        'systemctl reset-failed shop',
      ],
      ...shopStaysDown,
    },
  ],
};

const queuedService: Life = {
  title: 'a last service behind a slow unit',
  ...onDummies,
  config: listing('corosync, pacemaker, shop'),
  site: {
    'slow.service': oneshot({
      unit: ['After=pacemaker.service'],
      start: until('test -e /run/go || ! test -e /run/muster'),
    }),
    'shop.service': afterCluster('Requires=pacemaker.service', 'After=slow.service'),
  },
  events: [
    {
      title: 'starts after a stop and a start of the cluster',
      steps: [
        ...bootAndPark,
        sanReturns,
        withMuster(until('systemctl list-jobs | grep -q " shop.service"')),
        'systemctl stop pacemaker corosync; touch /run/go',
        musterHasEnded,
        'systemctl start pacemaker',
        withEnable('start', 'shop'),
      ],
      wanted: 'up',
    },
  ],
};

const typedRun: Life = {
  title: 'a typed run that takes over the wait',
  ...onDummies,
  config: listing('corosync, pacemaker, route, { unit: shop, attempts: 1 }, mail'),
  site: {
    'route.service':
      '[Service]\nType=oneshot\nExecStart=/bin/mkdir /run/route\n[Install]\nWantedBy=multi-user.target\n',
    'shop.service': oneshot({ start: 'test ! -e /etc/shop-fails' }),
    'mail.service': oneshot({}),
  },
  events: [
    {
      title: 'runs a listed oneshot once',
      steps: [...bootAndPark, takesOver],
      wanted: 'up',
      checks: [startsOnce('route.service')],
    },
    {
      title: 'goes on after a failed service',
      steps: ['touch /etc/shop-fails', ...bootAndPark, takesOver],
      wanted: 'up',
      checks: [hasState('mail.service', 'active')],
    },
  ],
};

const hangingRequirement: Life = {
  title: 'an optional first service without db',
  ...onDummies,
  config: `${listing('first, { unit: shop, required: false }, corosync, pacemaker')}deadline: 30s\n`,
  site: {
    'db.service': oneshot({}),
    'first.service': oneshot({}),
    'index.service': oneshot({ unit: ['After=first.service'], start: until('systemctl -q is-active pacemaker') }),
    'shop.service': oneshot({ unit: ['Wants=db.service', 'Requires=index.service', 'After=index.service'] }),
  },
  events: [{ title: 'does not keep the cluster down', steps: [...bootAndPark, stopDb, sanReturns], wanted: 'up' }],
};

export const serviceDependencyLives: readonly Life[] = [
  runsRouteOnce('a oneshot of a first service', listing('app, corosync, pacemaker')),
  runsRouteOnce('a oneshot between the daemons', listing('corosync, app, pacemaker')),
  runsRouteOnce('a oneshot of a service that waits', waitsForSpool('app')),
  runsRouteOnce('a listed oneshot of a last service', listing('corosync, pacemaker, route, app')),
  runsRouteOnce('a listed oneshot of corosync', listing('route, corosync, pacemaker'), 'corosync.service'),
  runsRouteOnce('a listed oneshot of pacemaker', listing('corosync, route, pacemaker'), 'pacemaker.service'),
  stopsDb('Requires', [hasState('shop.service', 'inactive'), statusSays('somebody has stopped db.service')]),
  stopsDb('Wants', [endsReady]),
  stopsListedService,
  queuedService,
  typedRun,
  hangingRequirement,
];
