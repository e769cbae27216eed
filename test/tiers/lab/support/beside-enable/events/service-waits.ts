/** A service may wait for its own `requires`, or start early for the ring address. The units around it keep their order. */
import { expect } from 'vitest';
import { endsReady, hasState, startInOrder, startsOnce } from '../checks.ts';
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
} from '../life.ts';
import { oneshot } from '../unit-texts.ts';

interface Site extends Required<Pick<Life, 'site'>> {
  readonly order: readonly string[];
}

const slow = (...unit: string[]): string => oneshot({ unit, start: 'sleep 1' });

const spoolComesLate: readonly Step[] = [
  waitFor('pacemaker.service'),
  withMuster(async node => {
    await node.waitForUnit('multi-user.target', 'active');
    expect(await node.units('db.service')).toMatchObject([{ activeState: 'inactive' }]);
  }),
  'touch /srv/spool',
];

function waitsWithService(title: string, { site, order }: Site, more = { prerequisite: '', service: '' }): Life {
  const checks = [startInOrder(...order), ...Object.keys(site).map(startsOnce)];
  const event = (when: string, steps: readonly Step[]) =>
    ({ title: `waits ${when}`, steps: ['rm /srv/spool', ...steps, ...spoolComesLate], wanted: 'up', checks }) as const;
  const services = `corosync, pacemaker, { unit: db, requires: [spool] }${more.service}`;
  return {
    title,
    ...onDummies,
    config: `${defaultConfig}  spool: { path: /srv/spool }\n${more.prerequisite}bootWait: 3s\nservices: [${services}]\n`,
    site,
    files: { '/srv/spool': '' },
    events: [
      event('in an ordinary boot', [boot]),
      event('after parking', [...bootAndPark, sanReturns]),
      event('in a start by hand', [...bootAndPark, 'systemctl start corosync; systemctl start pacemaker']),
    ],
  };
}

function bringsRingAddress(title: string, services: string, { site, order }: Site): Life {
  const checks = [
    startInOrder(...order, 'corosync', 'pacemaker', 'shop'),
    ...Object.keys(site).map(startsOnce),
    endsReady,
  ];
  return {
    title,
    ...onDummies,
    lab: { daemons: 'dummy', ring: 'late' },
    config: `${parksSoon}services: [${services}, corosync, pacemaker]\n`,
    site: { ...site, 'shop.service': slow('After=pacemaker.service') },
    events: [
      { title: 'starts the cluster in an ordinary boot', steps: [boot], wanted: 'up', checks },
      { title: 'starts it after a late SAN', steps: [...bootAndPark, sanReturns], wanted: 'up', checks },
    ],
  };
}

const ringAfterTunnel = {
  site: {
    'tunnel.service': oneshot({ start: 'sleep 1 && touch /run/tunnel' }),
    'ring.service': oneshot({
      unit: ['After=tunnel.service', 'Before=corosync.service'],
      start: 'test -e /run/tunnel && ip address replace 10.77.0.11/24 dev host0',
    }),
  },
  order: ['tunnel', 'ring'],
};

const helperOf = (daemon: string): Site => ({
  site: {
    'db.service': slow(),
    'exporter.service': oneshot({ unit: ['After=db.service'], install: `WantedBy=${daemon}.service` }),
  },
  order: ['db', 'exporter'],
});

const nextRunWaits = `systemctl restart --no-block muster
  until [ "$(journalctl -b -u muster | grep -c 'san: not met')" -gt 1 ]; do sleep 0.2; done`;

const killAfterFallback = `until systemctl -q is-active pacemaker; do sleep 0.2; done
  systemctl stop muster-fallback
  systemctl kill --kill-who=main --signal=KILL muster`;

const dockerFirst = { wanted: 'up', checks: [startInOrder('docker', 'pacemaker'), endsReady] } as const;

export const serviceWaitLives: readonly Life[] = [
  waitsWithService('a helper of pacemaker', helperOf('pacemaker')),
  waitsWithService('a listed helper', helperOf('pacemaker'), { prerequisite: '', service: ', exporter' }),
  waitsWithService('a helper of corosync', helperOf('corosync')),
  waitsWithService(
    'the prerequisite of a later service',
    {
      site: { 'db.service': slow(), 'index.service': slow('After=db.service'), 'web.service': slow() },
      order: ['db', 'index'],
    },
    { prerequisite: '  index: index.service\n', service: ', { unit: web, requires: [index] }' },
  ),
  {
    title: 'a last service whose `requires` is met',
    ...onDummies,
    config: `${defaultConfig}  images: { path: /var }\nbootWait: 3s\nservices: [corosync, pacemaker, { unit: docker, requires: [images] }]\n`,
    site: { 'docker.service': slow('Before=pacemaker.service') },
    events: [
      { title: 'keeps its order in an ordinary boot', steps: [boot], ...dockerFirst },
      { title: 'keeps its order after parking', steps: [...bootAndPark, sanReturns], ...dockerFirst },
    ],
  },
  {
    title: 'a parked unit with `start: true`',
    ...onDummies,
    config: `${defaultConfig}  index: { unit: index.service, start: true }\nbootWait: 3s\nservices: [corosync, pacemaker, { unit: web, requires: [index] }]\n`,
    site: { 'index.service': slow('After=pacemaker.service'), 'web.service': slow() },
    events: [
      {
        title: 'keeps its order in the next run',
        steps: [...bootAndPark, withMuster(nextRunWaits), sanReturns],
        wanted: 'up',
        checks: [startInOrder('pacemaker', 'index'), endsReady],
      },
    ],
  },
  {
    title: 'a stopped service behind one that waits',
    ...onDummies,
    config: `${defaultConfig}  spool: { path: /srv/spool }\nbootWait: 3s\nservices: [corosync, pacemaker, { unit: db, requires: [spool] }, web]\n`,
    site: { 'db.service': slow(), 'web.service': slow() },
    files: { '/srv/spool': '' },
    events: [
      {
        title: 'stays down if muster restarts under the cluster',
        steps: [
          'rm /srv/spool',
          ...bootAndPark,
          'systemctl stop web',
          sanReturns,
          withMuster(killAfterFallback),
          'touch /srv/spool',
          waitFor('db.service'),
        ],
        wanted: 'up',
        checks: [hasState('web.service', 'inactive')],
      },
    ],
  },
  {
    title: 'a ring service that wants a waiting one',
    ...onDummies,
    lab: { daemons: 'dummy', ring: 'late' },
    config: `${defaultConfig}  spool: { path: /run/spool }\nbootWait: 3s\nservices: [ring, corosync, pacemaker, { unit: db, requires: [spool] }]\n`,
    site: {
      'db.service': slow(),
      'ring.service': oneshot({
        unit: ['Wants=db.service', 'Before=corosync.service'],
        start: 'ip address replace 10.77.0.11/24 dev host0 && touch /run/spool',
      }),
    },
    events: [{ title: 'starts the cluster', steps: [boot], wanted: 'up', checks: [endsReady] }],
  },
  bringsRingAddress('a ring unit after a service', 'tunnel', ringAfterTunnel),
  bringsRingAddress('a ring service listed too early', 'ring, tunnel', ringAfterTunnel),
];
