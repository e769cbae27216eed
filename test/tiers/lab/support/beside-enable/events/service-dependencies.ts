/** muster's request for a service of muster.yaml neither repeats a finished oneshot nor starts a stopped unit. */
import { endsReady, hasState, startsOnce } from '../checks.ts';
import {
  boot,
  bootAndPark,
  debian11To13,
  parksSoon,
  sanReturns,
  waitFor,
  withMuster,
  type Event,
  type Life,
} from '../life.ts';
import { oneshot } from '../unit-texts.ts';
import { afterCluster, musterHasEnded, statusSays, until, withEnable } from '../waiting-unit-steps.ts';

const onDummies = { suites: debian11To13, lab: { daemons: 'dummy' } } as const;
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
        steps: [
          ...bootAndPark,
          stopDb,
          withMuster('systemctl stop muster'),
          musterHasEnded,
          'systemctl start pacemaker',
        ],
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

export const serviceDependencyLives: readonly Life[] = [
  runsRouteOnce('a oneshot of a first service', listing('app, corosync, pacemaker')),
  runsRouteOnce('a oneshot between the daemons', listing('corosync, app, pacemaker')),
  runsRouteOnce('a oneshot of a service that waits', waitsForSpool('app')),
  runsRouteOnce('a listed oneshot of a last service', listing('corosync, pacemaker, route, app')),
  runsRouteOnce('a listed oneshot of corosync', listing('route, corosync, pacemaker'), 'corosync.service'),
  stopsDb('Requires', [hasState('shop.service', 'inactive'), statusSays('somebody has stopped db.service')]),
  stopsDb('Wants', [endsReady]),
];
