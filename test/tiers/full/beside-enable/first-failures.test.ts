/** muster's own requests and retries must not repeat the oneshots of other units, or lose their order. */
import { neverStarts, startInOrder, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  boot,
  bootWithoutSan,
  defaultConfig,
  onDummies,
  sanReturns,
  withMuster,
  type Check,
  type Life,
} from '../../lab/support/beside-enable/life.ts';
import { oneshot, runsOnlyOnce, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { isIn, until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const startsStore = (fields = ''): string => `${defaultConfig}  store: { unit: store.service, start: true${fields} }\n`;
const needs = (unit: string): string[] => [`Requires=${unit}`, `After=${unit}`];
const wantsRoute = ['Wants=route.service', 'After=route.service'];
const failsOnceAfter = (wait: string): string => `test -e /run/tried || { touch /run/tried; ${wait}; exit 1; }`;
const waitsForGo = until('[ -e /run/go ]');
const musterWaits = withMuster(until('systemctl show -P StatusText muster | grep -q store'));

const startsAlready: Life = {
  ...onDummies,
  title: 'a prerequisite that the boot starts too',
  config: startsStore(),
  site: {
    'store.service': oneshot({ unit: needs('init.service'), start: waitsForGo }),
    'app.service': oneshot({ unit: needs('store.service') }),
  },
  files: unitFiles({ 'init.service': '[Service]\nType=oneshot\nExecStart=/bin/mkdir /run/init\n' }),
  events: [
    {
      title: 'keeps its job',
      steps: [boot, musterWaits, 'touch /run/go'],
      wanted: 'up',
      checks: [startsOnce('init.service'), startInOrder('store', 'app')],
    },
  ],
};

function sharesOneshot(title: string, fields: string, start: string): Life {
  return {
    ...onDummies,
    title,
    config: startsStore(fields),
    site: { 'route.service': runsOnlyOnce },
    files: unitFiles({ 'store.service': oneshot({ unit: wantsRoute, start, install: '' }) }),
    events: [
      { title: 'repeats no oneshot of corosync', steps: [boot], wanted: 'up', checks: [startsOnce('route.service')] },
    ],
  };
}

const nextRunWaits = withMuster(
  until('[ "$(systemctl show -P NRestarts muster)" -ge 1 ] && systemctl show -P StatusText muster | grep -q ^waiting'),
);

function outlastsRun(title: string, config: string, units: Record<string, string>): Life {
  return {
    ...onDummies,
    title,
    config,
    site: { 'store.service': oneshot({ unit: wantsRoute, start: waitsForGo }), ...units },
    events: [
      {
        title: 'repeats no required oneshot',
        steps: ['rm /srv/san', boot, nextRunWaits, 'touch /run/go /srv/san'],
        wanted: 'up',
        checks: [startsOnce('route.service')],
      },
    ],
  };
}

const slowUnits = [
  outlastsRun('a unit that is queued at the deadline, and requires its oneshot', `${startsStore()}deadline: 10s\n`, {
    'route.service': runsOnlyOnce.replaceAll('corosync', 'store'),
    'slow.service': oneshot({ start: waitsForGo }),
    'store.service': oneshot({ unit: [...needs('route.service'), 'After=slow.service'] }),
  }),
  outlastsRun('a slow unit at the deadline, whose oneshot corosync requires', `${startsStore()}deadline: 10s\n`, {
    'route.service': runsOnlyOnce,
  }),
  outlastsRun(
    'a slow unit at the timeout of another prerequisite',
    startsStore().replace('/srv/san', '/srv/san, timeout: 5s'),
    {
      'route.service': runsOnlyOnce.replaceAll('corosync', 'app'),
      'app.service': oneshot({ unit: [...needs('route.service'), 'After=pacemaker.service'] }),
    },
  ),
];

const lock = oneshot({ unit: [...needs('corosync.service'), 'Before=pacemaker.service'], start: 'sleep 1' });
const lockComesFirst: Check = muster => startInOrder('corosync', 'lock', 'pacemaker')(muster, muster);

function failsAtFirst(
  title: string,
  config: string,
  files: Record<string, string>,
  steps: Life['events'][number]['steps'],
): Life {
  return {
    ...onDummies,
    title,
    config,
    files: unitFiles({ 'lock.service': lock, ...files }),
    arrange: 'systemctl enable lock',
    events: [{ title: 'and a unit keeps its place', steps, wanted: 'up', plain: 'down', checks: [lockComesFirst] }],
  };
}

const corosyncFails = {
  'corosync.service.d/site.conf': `[Service]\nExecStartPre=/bin/sh -c '${failsOnceAfter('true')}'\n`,
};
const storeFails = (wait: string): Record<string, string> => ({
  'store.service': oneshot({ start: failsOnceAfter(wait), install: '' }),
  'corosync.service.d/site.conf': `[Unit]\n${needs('store.service').join('\n')}\n`,
});

function runsTooEarly(title: string, units: Record<string, string>): Life {
  const musterWaitsForSan = withMuster(until('systemctl show -P StatusText muster | grep -q san'));
  const steps = ['rm /srv/san', boot, until('[ -e /run/scanned ]'), musterWaitsForSan, sanReturns];
  return {
    ...onDummies,
    title,
    config: startsStore(', after: [san]'),
    files: unitFiles(units),
    arrange: 'systemctl enable store',
    // The enabled node would wait for the LUN without end.
    events: [
      { title: 'runs again', steps: [...steps, withMuster(isIn('store', 'active')), 'touch /run/lun'], wanted: 'up' },
    ],
  };
}

const scan = (status: number): string =>
  `[Service]\nType=oneshot\nExecStart=/bin/sh -c 'test -e /srv/san && exec touch /run/lun; touch /run/scanned; exit ${status}'\n`;
const shareScanWith = (store: string): Record<string, string> => ({
  'scan.service': scan(0),
  'store.service': store,
  'app.service': oneshot({ unit: needs('scan.service'), install: '' }),
  'pacemaker.service.d/app.conf': '[Unit]\nWants=app.service\nBefore=app.service\n',
});
const waitsForLun = oneshot({ unit: needs('scan.service'), start: until('[ -e /run/lun ]') }).replace(
  '[Service]',
  '[Service]\nTimeoutStartSec=8',
);
const sharedScans = [
  runsTooEarly(
    'a scan before the SAN that another unit requires too',
    shareScanWith(oneshot({ unit: needs('scan.service'), start: 'test -e /run/lun' })),
  ),
  runsTooEarly('such a scan whose unit times out without the LUN', shareScanWith(waitsForLun)),
  runsTooEarly('such a scan whose unit is queued behind one that times out', {
    ...shareScanWith(oneshot({ unit: needs('lun.service') })),
    'lun.service': waitsForLun,
  }),
  runsTooEarly(
    'such a scan whose unit has a condition on the LUN',
    shareScanWith(oneshot({ unit: [...needs('scan.service'), 'ConditionPathExists=/run/lun'] })),
  ),
];
const failedScan = runsTooEarly('a failed scan whose unit still starts', {
  'scan.service': scan(1),
  'store.service': oneshot({ unit: ['Wants=scan.service', 'After=scan.service'], start: until('[ -e /run/lun ]') }),
});

const droppedUnits: Life = {
  ...onDummies,
  title: 'the units that require a daemon without a job',
  config: `${startsStore()}  data: { path: /run/data }\nservices: [corosync, pacemaker, { unit: web, requires: [data] }]\n`,
  files: unitFiles({
    ...storeFails('true'),
    'web.service': oneshot({ unit: needs('pacemaker.service'), start: 'test -e /run/data' }),
    'proxy.service': oneshot({ unit: needs('web.service') }),
    'monitor.service': oneshot({ unit: needs('proxy.service') }),
    'drain.service': oneshot({ unit: needs('pacemaker.service'), install: 'WantedBy=maintenance.target' }),
    'maintenance.target': '[Unit]\n',
    'backup.service': oneshot({ unit: ['Conflicts=maintenance.target'] }),
  }),
  arrange: 'systemctl enable web proxy monitor drain backup',
  events: [
    {
      title: 'start in their turn, if the boot wants them',
      steps: [boot, withMuster(isIn('pacemaker', 'active')), 'touch /run/data'],
      wanted: 'up',
      plain: 'down',
      checks: [
        muster => startInOrder('pacemaker', 'web', 'proxy', 'monitor')(muster, muster),
        muster => startsOnce('web.service')(muster, muster),
        neverStarts('drain.service'),
      ],
    },
  ],
};

const waitsForSan: Life = {
  ...onDummies,
  title: 'a prerequisite that has waited for its SAN',
  config: startsStore(', after: [san]'),
  site: { 'route.service': runsOnlyOnce },
  files: unitFiles({ 'store.service': oneshot({ unit: needs('route.service'), install: '' }) }),
  events: [
    {
      title: 'repeats no oneshot of corosync',
      steps: [...bootWithoutSan, until('[ -e /run/route ]'), sanReturns],
      wanted: 'up',
      checks: [startsOnce('route.service')],
    },
  ],
};

const retriedForLaterService: Life = {
  ...waitsForSan,
  title: 'a failing prerequisite of a later service',
  config: `${startsStore()}services: [corosync, pacemaker, { unit: web, requires: [store] }]\n`,
  files: unitFiles({
    'store.service': oneshot({ unit: wantsRoute, start: failsOnceAfter('true'), install: '' }),
    'web.service': oneshot({}),
  }),
  events: [
    {
      title: 'repeats no oneshot while corosync waits',
      steps: [...bootWithoutSan, withMuster(isIn('store', 'active')), sanReturns],
      wanted: 'up',
      checks: [startsOnce('route.service')],
    },
  ],
};

compareBesideEnable([
  waitsForSan,
  retriedForLaterService,
  ...sharedScans,
  ...slowUnits,
  failedScan,
  droppedUnits,
  startsAlready,
  sharesOneshot('the start of a prerequisite', '', 'true'),
  sharesOneshot('the retry of an optional one', ', required: false, timeout: 6s', 'false'),
  failsAtFirst('corosync fails once', defaultConfig, corosyncFails, [boot]),
  failsAtFirst('its requirement fails at once', startsStore(), storeFails('true'), [boot]),
  failsAtFirst('its requirement fails later', startsStore(), storeFails(waitsForGo), [
    boot,
    musterWaits,
    'touch /run/go',
  ]),
]);
