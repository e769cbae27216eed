/** A stop of a service takes other units down with it. `muster down` and `--recover` must lose neither those units nor their order. */
import { hasState, neverStarts, startInOrder } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  boot,
  bootWithoutSan,
  debian11To13,
  defaultConfig,
  onDummies,
  sanReturns,
  withMuster,
  type Life,
} from '../../lab/support/beside-enable/life.ts';
import { oneshot, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { isIn, until, withEnable } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const store = '{ unit: store, ready: { path: /run/store-works } }';
const storeUnit = (...lines: string[]): string => oneshot({ unit: lines, start: 'touch /run/store-works' });
const needsStore = (...lines: string[]): string =>
  oneshot({ unit: ['Requires=store.service', 'After=store.service', ...lines] });
const bootToTheEnd = [boot, isIn('app', 'active'), withMuster(isIn('muster', 'active'))];
const recover = withMuster('rm /run/store-works; muster up --recover --yes');

const beforePacemaker: Life = {
  ...onDummies,
  title: 'a unit between a service and pacemaker',
  config: `version: 1\nservices: [corosync, ${store}, pacemaker]\n`,
  site: {
    'store.service': storeUnit('After=corosync.service'),
    'app.service': needsStore('Before=pacemaker.service'),
  },
  events: [
    {
      title: 'keeps its order in a recovery',
      steps: [...bootToTheEnd, recover, withEnable('restart', 'store', 'pacemaker')],
      wanted: 'up',
      checks: [startInOrder('store.service', 'app.service', 'pacemaker.service')],
    },
    {
      title: 'returns by the command that down prints',
      steps: [
        withMuster('muster down --force >/run/said 2>&1; muster up; eval "$(grep -o "systemctl start.*" /run/said)"'),
        withEnable('restart', 'corosync', 'store'),
      ],
      wanted: 'up',
      checks: [hasState('app.service', 'active')],
    },
  ],
};

const afterWait: Life = {
  ...beforePacemaker,
  title: 'such a unit after a short wait',
  config: `${defaultConfig}services: [corosync, ${store}, pacemaker]\n`,
  events: [
    {
      title: 'keeps its order in a recovery',
      steps: [
        ...bootWithoutSan,
        withMuster(until('ls /run/muster/waited.*')),
        sanReturns,
        withMuster(isIn('muster', 'active')),
        recover,
        withEnable('restart', 'store', 'pacemaker'),
      ],
      wanted: 'up',
      checks: [startInOrder('store.service', 'app.service', 'pacemaker.service')],
    },
  ],
};

/** The stopped resource stands in for one that runs on a peer. */
const stopped = '<meta_attributes id="meta"><nvpair id="role" name="target-role" value="Stopped"/></meta_attributes>';
const createResource = [
  until(
    `cibadmin --create --scope resources --xml-text '<primitive id="db" class="systemd" type="db">${stopped}</primitive>'`,
  ),
  until('grep -q target-role /var/lib/pacemaker/cib/cib.xml'),
];
const wantResource = 'systemctl add-wants app.service db.service';

const wantsResource: Life = {
  suites: debian11To13,
  lab: { daemons: 'dummy-pcsd' },
  title: 'a unit that wants the unit of a resource',
  config: `version: 1\nservices: [corosync, pacemaker, ${store}]\n`,
  site: { 'store.service': storeUnit('After=pacemaker.service'), 'app.service': needsStore() },
  files: unitFiles({ 'db.service': oneshot({ install: '' }) }),
  events: [
    {
      title: 'returns without it in a recovery',
      steps: [...bootToTheEnd, ...createResource, wantResource, recover],
      wanted: 'up',
      checks: [hasState('app.service', 'active'), neverStarts('db.service')],
    },
  ],
};

const wantsResourceBeforePacemaker: Life = {
  ...wantsResource,
  title: 'such a unit before pacemaker',
  config: `version: 1\nservices: [corosync, ${store}, pacemaker]\n`,
  site: { 'store.service': storeUnit('After=corosync.service'), 'app.service': needsStore('Before=pacemaker.service') },
};

const usesOneshot = (install?: string): string =>
  oneshot({
    unit: ['Requires=store.service prep.service', 'After=store.service prep.service', 'Before=pacemaker.service'],
    start: 'test -e /run/prepared',
    stop: 'rm /run/prepared',
    ...(install !== undefined && { install }),
  });

const needsOneshot: Life = {
  ...beforePacemaker,
  title: 'a unit whose stop undoes its oneshot',
  site: { 'store.service': storeUnit('After=corosync.service'), 'app.service': usesOneshot() },
  files: unitFiles({ 'prep.service': '[Service]\nType=oneshot\nExecStart=/bin/touch /run/prepared\n' }),
  events: [
    {
      title: 'gets a new run of it in a recovery',
      steps: [...bootToTheEnd, recover, withEnable('restart', 'store', 'pacemaker')],
      wanted: 'up',
      checks: [hasState('app.service', 'active')],
    },
  ],
};

const requiredByPacemaker: Life = {
  ...needsOneshot,
  title: 'such a unit that pacemaker requires',
  site: {
    'store.service': storeUnit('After=corosync.service'),
    'app.service': usesOneshot('RequiredBy=pacemaker.service'),
  },
};

const requiredByCorosync: Life = {
  ...needsOneshot,
  title: 'such a unit that corosync requires',
  config: `version: 1\nservices: [${store}, corosync, pacemaker]\n`,
  site: { 'store.service': storeUnit(), 'app.service': usesOneshot('RequiredBy=corosync.service') },
};

const prepares = ['Wants=prep.service', 'After=prep.service'];

const oneshotOfService: Life = {
  ...beforePacemaker,
  title: 'a unit whose service has a oneshot',
  site: {
    'store.service': storeUnit('After=corosync.service', ...prepares),
    'app.service': needsStore('Before=pacemaker.service'),
  },
  files: unitFiles({ 'prep.service': '[Service]\nType=oneshot\nExecStart=/bin/true\n' }),
  events: beforePacemaker.events.slice(0, 1),
};

const followsLateUnit: Life = {
  ...oneshotOfService,
  title: 'a unit after one that needs its oneshot',
  site: {
    'store.service': storeUnit('After=corosync.service'),
    'first.service': needsStore('Before=pacemaker.service', ...prepares),
    'app.service': needsStore('Before=pacemaker.service', 'After=first.service'),
  },
  events: [
    {
      title: 'follows it in a recovery',
      steps: [...bootToTheEnd, recover, withEnable('restart', 'store', 'pacemaker')],
      wanted: 'up',
      checks: [startInOrder('first.service', 'app.service')],
    },
  ],
};

const chain: Life = {
  ...oneshotOfService,
  title: 'a unit that needs the service through another',
  site: {
    'store.service': storeUnit('After=corosync.service'),
    'db.service': needsStore(),
    'app.service': oneshot({ unit: ['Requires=db.service', 'After=db.service', 'Before=pacemaker.service'] }),
  },
};

const partOfCorosync: Life = {
  ...onDummies,
  title: 'a part of corosync',
  config: 'version: 1\nservices: [{ unit: corosync, ready: { path: /run/store-works } }, pacemaker]\n',
  site: {
    'app.service': oneshot({
      unit: ['PartOf=corosync.service', 'After=corosync.service', 'Before=pacemaker.service'],
      start: 'systemctl is-active corosync',
    }),
  },
  files: unitFiles({ 'corosync.service.d/site.conf': '[Service]\nExecStartPost=/bin/touch /run/store-works\n' }),
  events: [
    {
      title: 'starts between the daemons in a recovery',
      steps: [...bootToTheEnd, recover, withEnable('restart', 'corosync')],
      wanted: 'up',
      checks: [startInOrder('corosync.service', 'app.service', 'pacemaker.service')],
    },
  ],
};

const usesLockManager: Life = {
  ...onDummies,
  title: 'a later service that needs corosync through another unit',
  config: 'version: 1\nservices: [corosync, pacemaker, app]\n',
  site: {
    'lock.service': oneshot({ unit: ['Requires=corosync.service', 'After=corosync.service'] }),
    'app.service': oneshot({
      unit: ['After=lock.service', 'Before=pacemaker.service'],
      stop: 'systemctl is-active lock; touch /run/stopped-well',
    }),
  },
  events: [
    {
      title: 'stops before that unit',
      steps: [
        ...bootToTheEnd,
        withMuster('muster down --force'),
        withEnable('stop', 'pacemaker', 'app', 'corosync'),
        'test -e /run/stopped-well',
      ],
      wanted: 'down',
    },
  ],
};

compareBesideEnable([
  beforePacemaker,
  afterWait,
  needsOneshot,
  requiredByPacemaker,
  requiredByCorosync,
  oneshotOfService,
  followsLateUnit,
  chain,
  partOfCorosync,
  wantsResource,
  wantsResourceBeforePacemaker,
  usesLockManager,
]);
