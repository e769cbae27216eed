/** muster's own requests and retries must not repeat the oneshots of other units, or lose their order. */
import { startInOrder, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  boot,
  defaultConfig,
  onDummies,
  withMuster,
  type Check,
  type Life,
} from '../../lab/support/beside-enable/life.ts';
import { oneshot, runsOnlyOnce, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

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

compareBesideEnable([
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
