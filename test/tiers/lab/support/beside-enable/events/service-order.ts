/** The order of the unit files holds for the services of muster.yaml, in an ordinary boot and after parking. */
import { expect } from 'vitest';
import { onBoth, startInOrder, startsOnce } from '../checks.ts';
import { boot, bootAndPark, debian11To13, defaultConfig, sanReturns, type Check, type Life } from '../life.ts';
import { oneshot, unitFiles } from '../unit-texts.ts';

interface Site extends Required<Pick<Life, 'site'>> {
  readonly services: string;
  readonly prerequisites?: string;
  readonly order: readonly string[];
  readonly more?: readonly Check[];
}

const startLikePcs = 'systemctl start corosync; systemctl start pacemaker';

function keepsOrder(title: string, { services, prerequisites = '', site, order, more = [] }: Site): Life {
  const checks = [startInOrder(...order), ...Object.keys(site).map(startsOnce), ...more];
  return {
    title,
    suites: debian11To13,
    lab: { daemons: 'dummy' },
    config: `${defaultConfig}${prerequisites}bootWait: 3s\nservices: [${services}]\n`,
    site,
    events: [
      { title: 'keeps its order in an ordinary boot', steps: [boot], wanted: 'up', checks },
      { title: 'keeps its order after parking', steps: [...bootAndPark, sanReturns], wanted: 'up', checks },
      { title: 'keeps its order in a start by hand', steps: [...bootAndPark, startLikePcs], wanted: 'up', checks },
    ],
  };
}

const slow = (...unit: string[]): string => oneshot({ unit, start: 'sleep 1' });

const wantedBy = (service: string, ...unit: string[]): string =>
  oneshot({ unit, install: `WantedBy=${service}.service` });
const needsActive = (daemon: string, unit: string): Record<string, string> =>
  unitFiles({ [`${daemon}.service.d/site.conf`]: `[Unit]\nRequisite=${unit}\nAfter=${unit}\n` });
const guests = slow('After=pacemaker.service', 'RefuseManualStart=yes', 'RefuseManualStop=yes');
const stillRefuses = onBoth(async node =>
  expect((await node.exec(['systemctl', 'start', 'guests'])).stderr).toContain('Operation refused'),
);

export const serviceOrderLives: readonly Life[] = [
  keepsOrder('a unit that refuses requests', {
    services: 'corosync, pacemaker',
    site: { 'guests.service': guests },
    order: ['pacemaker', 'guests'],
    more: [stillRefuses],
  }),
  keepsOrder('a last service that refuses requests', {
    services: 'corosync, pacemaker, guests',
    site: { 'guests.service': guests },
    order: ['pacemaker', 'guests'],
    more: [stillRefuses],
  }),
  keepsOrder('a last service before pacemaker', {
    services: 'corosync, pacemaker, docker',
    site: { 'docker.service': slow('Before=pacemaker.service') },
    order: ['docker', 'pacemaker'],
  }),
  keepsOrder('a last service that wants pacemaker', {
    services: 'corosync, pacemaker, docker',
    site: { 'docker.service': slow('After=corosync.service', 'Before=pacemaker.service', 'Wants=pacemaker.service') },
    order: ['corosync', 'docker', 'pacemaker'],
  }),
  keepsOrder('a first service before corosync', {
    services: 'tunnel, corosync, pacemaker',
    site: { 'tunnel.service': slow('Before=corosync.service') },
    order: ['tunnel', 'corosync'],
  }),
  keepsOrder('a helper of corosync', {
    services: 'tunnel, corosync, pacemaker',
    site: { 'tunnel.service': slow(), 'routes.service': wantedBy('corosync', 'After=tunnel.service') },
    order: ['tunnel', 'routes'],
  }),
  keepsOrder('a late helper of corosync', {
    services: 'corosync, pacemaker',
    site: {
      'exporter.service': wantedBy('corosync', 'After=pacemaker.service'),
      'alerts.service': slow('After=exporter.service'),
    },
    order: ['pacemaker', 'exporter', 'alerts'],
  }),
  keepsOrder('a late helper of a lone corosync', {
    services: 'corosync, locks, pacemaker',
    site: {
      'locks.service': slow(),
      'db.service': slow('After=pacemaker.service'),
      'exporter.service': wantedBy('corosync', 'After=db.service'),
    },
    order: ['pacemaker', 'db', 'exporter'],
  }),
  keepsOrder('a late helper of a ring service', {
    services: 'tunnel, corosync, pacemaker',
    site: {
      'tunnel.service': slow('Before=corosync.service'),
      'exporter.service': wantedBy('tunnel', 'After=pacemaker.service'),
    },
    order: ['tunnel', 'corosync', 'pacemaker', 'exporter'],
  }),
  keepsOrder('a late helper of two services', {
    services: 'tunnel, corosync, pacemaker',
    site: {
      'tunnel.service': slow('Wants=exporter.service'),
      'agent.service': wantedBy('pacemaker', 'After=pacemaker.service'),
      'exporter.service': wantedBy('pacemaker', 'After=agent.service'),
    },
    order: ['pacemaker', 'agent', 'exporter'],
  }),
  keepsOrder('an early helper of pacemaker', {
    services: 'tunnel, corosync, pacemaker',
    site: {
      'tunnel.service': slow(),
      'routes.service': wantedBy('pacemaker', 'After=tunnel.service', 'Before=corosync.service'),
    },
    order: ['tunnel', 'routes', 'corosync'],
  }),
  keepsOrder('a late helper of pacemaker', {
    services: 'corosync, pacemaker, db',
    site: { 'db.service': slow(), 'exporter.service': wantedBy('pacemaker', 'After=db.service') },
    order: ['db', 'exporter'],
  }),
  keepsOrder('a late helper of a service', {
    services: 'corosync, pacemaker, web, db',
    site: { 'web.service': slow(), 'db.service': slow(), 'exporter.service': wantedBy('web', 'After=db.service') },
    order: ['db', 'exporter'],
  }),
  keepsOrder('a late helper of a first service', {
    services: 'tunnel, corosync, pacemaker',
    site: { 'tunnel.service': slow(), 'exporter.service': wantedBy('tunnel', 'After=pacemaker.service') },
    order: ['pacemaker', 'exporter'],
  }),
  keepsOrder('a first oneshot with two helpers', {
    services: 'tunnel, corosync, pacemaker',
    site: {
      'tunnel.service': `${slow('Wants=exporter.service', 'Requires=routes.service')}[Service]\nRemainAfterExit=no\n`,
      'routes.service': slow('After=tunnel.service', 'RefuseManualStart=yes'),
      'exporter.service': slow('Requires=tunnel.service', 'After=tunnel.service pacemaker.service'),
    },
    order: ['pacemaker', 'exporter'],
  }),
  keepsOrder('a parked unit in `requires`', {
    services: 'corosync, pacemaker, db, { unit: web, requires: [index] }',
    prerequisites: '  index: index.service\n',
    site: {
      'db.service': slow('After=pacemaker.service'),
      'index.service': slow('After=db.service'),
      'web.service': slow(),
    },
    order: ['db', 'index'],
  }),
  keepsOrder('a requirement without an order', {
    services: 'corosync, pacemaker, web, db',
    site: {
      'web.service': slow('Requires=exporter.service'),
      'db.service': slow('After=web.service'),
      'exporter.service': slow('After=db.service'),
    },
    order: ['web', 'db', 'exporter'],
  }),
  keepsOrder('a unit behind multi-user.target', {
    services: 'corosync, pacemaker',
    site: {
      'db.service': slow('After=pacemaker.service'),
      'app.service': slow('After=corosync.service multi-user.target'),
    },
    order: ['pacemaker', 'db', 'app'],
  }),
  keepsOrder('two last services reversed', {
    services: 'corosync, pacemaker, web, db',
    site: { 'web.service': slow('After=db.service'), 'db.service': slow() },
    order: ['db', 'web'],
  }),
  keepsOrder('two first services reversed', {
    services: 'web, db, corosync, pacemaker',
    site: { 'web.service': slow('After=db.service'), 'db.service': slow() },
    order: ['db', 'web'],
  }),
  {
    ...keepsOrder('a requisite of pacemaker', {
      services: 'corosync, pacemaker',
      site: { 'locks.service': slow('After=corosync.service') },
      order: ['corosync', 'locks', 'pacemaker'],
    }),
    files: needsActive('pacemaker', 'locks.service'),
  },
  {
    ...keepsOrder('a requisite of corosync', {
      services: 'tunnel, corosync, pacemaker',
      site: { 'tunnel.service': slow() },
      order: ['tunnel', 'corosync'],
    }),
    files: needsActive('corosync', 'tunnel.service'),
  },
  keepsOrder('a requisite of a helper', {
    services: 'corosync, pacemaker',
    site: {
      'db.service': slow('After=pacemaker.service'),
      'exporter.service': wantedBy('pacemaker', 'Requisite=db.service', 'After=db.service'),
    },
    order: ['pacemaker', 'db', 'exporter'],
  }),
  keepsOrder('a lock manager that is not listed', {
    services: 'corosync, locks, pacemaker',
    site: {
      'locks.service': slow('After=manager.service'),
      'manager.service': slow('Requires=corosync.service', 'After=corosync.service'),
    },
    order: ['corosync', 'manager', 'locks'],
  }),
  keepsOrder('a unit between two first services', {
    services: 'first, last, corosync, pacemaker',
    site: {
      'first.service': slow(),
      'middle.service': slow('After=first.service'),
      'last.service': slow('After=middle.service'),
      'exporter.service': wantedBy('middle', 'After=pacemaker.service'),
    },
    order: ['first', 'middle', 'last'],
    more: [startInOrder('pacemaker', 'exporter')],
  }),
  keepsOrder('a unit between two last services', {
    services: 'corosync, pacemaker, first, last',
    site: {
      'first.service': slow(),
      'middle.service': slow('After=first.service'),
      'last.service': slow('After=middle.service'),
    },
    order: ['first', 'middle', 'last'],
  }),
];
