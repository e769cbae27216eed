/** A request for a parked unit acts like its job of the boot, also against a conflict or without a reload. */
import { expect } from 'vitest';
import { endsReady, hasState, startInOrder, startsOnce } from '../checks.ts';
import { breakMuster } from '../fault-steps.ts';
import { boot, bootAndPark, onDummies, parksSoon, sanReturns, withMuster, type Life, type Step } from '../life.ts';
import { oneshot, unitFiles } from '../unit-texts.ts';
import { afterCluster, startWithoutMuster, withEnable } from '../waiting-unit-steps.ts';

const preventReloads: Step = withMuster(async node => {
  await node.exec(['sh', '-c', 'mount -o remount,size=$(($(df --output=used -k /run | tail -1) + 8192))k /run']);
  expect((await node.exec(['systemctl', 'daemon-reload'])).stderr).toContain('not enough space');
});

function startsWithoutReload(title: string, services: string, site: NonNullable<Life['site']>): Life {
  const end = { wanted: 'up', checks: Object.keys(site).map(unit => hasState(unit, 'active')) } as const;
  return {
    title,
    ...onDummies,
    config: `${parksSoon}services: [${services}]\n`,
    site,
    events: [
      { title: 'starts without a reload', steps: [...bootAndPark, preventReloads, sanReturns], ...end },
      { title: 'does so without muster', steps: [...bootAndPark, preventReloads, ...startWithoutMuster], ...end },
    ],
  };
}

interface Conflict {
  readonly ofTunnel: readonly string[];
  readonly ofSpare: readonly string[];
  readonly site?: Life['site'];
}

function stopsConflictingUnit(title: string, { ofTunnel, ofSpare, site }: Conflict): Life {
  const [startSpare, startTunnel] = ['systemctl start spare', withEnable('start', 'tunnel')];
  const checks = [hasState('spare.service', 'inactive'), hasState('tunnel.service', 'active')];
  return {
    title,
    ...onDummies,
    config: `${parksSoon}services: [tunnel, corosync, pacemaker]\n`,
    site: { 'tunnel.service': oneshot({ unit: ofTunnel }), 'exporter.service': afterCluster(), ...site },
    files: unitFiles({ 'spare.service': oneshot({ unit: ofSpare }) }),
    events: [
      {
        title: 'stops the other unit after parking',
        steps: [...bootAndPark, startSpare, startTunnel, sanReturns],
        wanted: 'up',
        checks: [...checks, startInOrder('pacemaker', 'exporter'), endsReady],
      },
      {
        title: 'stops it in a typed run',
        steps: [
          startSpare,
          'systemctl stop corosync',
          withEnable('start', 'tunnel', 'pacemaker'),
          withMuster('muster up'),
        ],
        wanted: 'up',
        checks,
      },
      {
        title: 'stops it in a start without muster',
        steps: [...bootAndPark, startSpare, startTunnel, ...startWithoutMuster],
        wanted: 'up',
        checks,
      },
    ],
  };
}

const unneededCache: Life = {
  title: 'a unit with StopWhenUnneeded=',
  ...onDummies,
  config: parksSoon,
  site: {
    'cache.service': oneshot({ unit: ['StopWhenUnneeded=yes'], install: 'WantedBy=shop.service' }),
    'shop.service': afterCluster(),
  },
  events: [
    {
      title: 'ends if its only user was stopped',
      steps: [...bootAndPark, 'systemctl stop shop', sanReturns],
      wanted: 'up',
      checks: [hasState('cache.service', 'inactive')],
    },
  ],
};

function keepsCache(title: string, services: string): Life {
  return {
    ...unneededCache,
    title,
    config: `${parksSoon}services: [${services}]\n`,
    site: { ...unneededCache.site, 'shop.service': oneshot({ unit: ['After=cache.service'] }) },
    events: [
      { title: 'runs on in an ordinary boot', steps: [boot], wanted: 'up', checks: [startsOnce('cache.service')] },
    ],
  };
}

const stopMonitoring = [...bootAndPark, 'systemctl stop monitoring'];
const partsStayDown = ['log.service', 'agent.service'].map(unit => hasState(unit, 'inactive'));

const partsOfStoppedUnit: Life = {
  title: 'wanted units with PartOf=',
  ...onDummies,
  config: parksSoon,
  site: {
    'monitoring.service': oneshot({}),
    'log.service': oneshot({ unit: ['PartOf=monitoring.service'], install: 'WantedBy=pacemaker.service' }),
    'agent.service': oneshot({
      unit: ['PartOf=monitoring.service', 'After=pacemaker.service'],
      install: 'WantedBy=pacemaker.service',
    }),
  },
  events: [
    {
      title: 'keep a stop that reaches them',
      steps: [...stopMonitoring, sanReturns],
      wanted: 'up',
      checks: partsStayDown,
    },
    {
      title: 'keep it under the fallback',
      steps: [...stopMonitoring, breakMuster],
      wanted: 'up',
      fallsBack: true,
      checks: partsStayDown,
    },
  ],
};

const stopSuite = [...bootAndPark, 'systemctl stop suite'];
const suiteStaysDown = {
  wanted: 'up',
  checks: ['suite', 'db', 'shop'].map(name => hasState(`${name}.service`, 'inactive')),
} as const;

const unitsThatStopEachOther: Life = {
  title: 'units that stop each other',
  ...onDummies,
  config: `${parksSoon}services: [corosync, pacemaker, shop]\n`,
  site: {
    'suite.service': oneshot({ unit: ['Requires=db.service'], install: 'WantedBy=pacemaker.service' }),
    'db.service': oneshot({ unit: ['PartOf=suite.service'] }),
    'shop.service': afterCluster('Requires=db.service'),
  },
  events: [
    { title: 'keep their stop', steps: [...stopSuite, sanReturns], ...suiteStaysDown },
    { title: 'keep it under the fallback', steps: [...stopSuite, breakMuster], fallsBack: true, ...suiteStaysDown },
  ],
};

const refuses = 'RefuseManualStart=yes';

export const parkedRequestLives: readonly Life[] = [
  unneededCache,
  keepsCache('such a unit of a middle service', 'corosync, shop, pacemaker'),
  keepsCache('such a unit of a last service', 'corosync, pacemaker, shop'),
  partsOfStoppedUnit,
  unitsThatStopEachOther,
  startsWithoutReload('a unit that refuses requests', 'corosync, pacemaker', {
    'guests.service': afterCluster(refuses, 'Wants=corosync.service'),
  }),
  startsWithoutReload('a refusing unit after a service', 'corosync, pacemaker, api', {
    'api.service': afterCluster(refuses),
    'guests.service': oneshot({ unit: [refuses, 'Wants=api.service', 'After=api.service'] }),
  }),
  startsWithoutReload('a refusing requirement', 'link, tunnel, corosync, pacemaker', {
    'link.service': oneshot({ unit: [refuses] }),
    'keys.service': oneshot({ unit: [refuses, 'After=link.service'] }),
    'tunnel.service': oneshot({ unit: ['Requires=keys.service', 'Wants=exporter.service'] }),
    'exporter.service': afterCluster(),
  }),
  stopsConflictingUnit('a first service with a conflict', {
    ofTunnel: ['Conflicts=spare.service', 'Wants=exporter.service'],
    ofSpare: [],
  }),
  stopsConflictingUnit('a service that a unit conflicts with', { ofTunnel: [], ofSpare: ['Conflicts=tunnel.service'] }),
  stopsConflictingUnit('a conflict with a requirement', {
    ofTunnel: ['Requires=link.service'],
    ofSpare: ['Conflicts=link.service'],
    site: { 'link.service': oneshot({}) },
  }),
];
