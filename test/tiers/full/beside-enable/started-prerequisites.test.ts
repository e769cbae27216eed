/** muster starts the unit of a prerequisite, and that start hangs, fails, is skipped or needs the cluster. */
import { activeBefore, laterByAtMost } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  boot,
  bootWithoutSan,
  defaultConfig,
  onDummies,
  sanReturns,
  waitFor,
  withMuster,
  type Life,
} from '../../lab/support/beside-enable/life.ts';
import { oneshot, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const startsStore = (fields = ''): string => `${defaultConfig}  store: { unit: store, start: true${fields} }\n`;
const withStore = (text: string): Record<string, string> => unitFiles({ 'store.service': text });
const clusterStarts = waitFor('pacemaker.service');

const hangsInRetry: Life = {
  ...onDummies,
  title: 'with an optional unit before corosync, whose retry hangs',
  config: startsStore(', required: false, timeout: 8s'),
  files: withStore(
    oneshot({ unit: ['Before=corosync.service'], start: 'mkdir /run/tried || exec sleep infinity; false' }),
  ),
  arrange: 'systemctl enable store',
  events: [
    {
      title: 'the cluster starts at the timeout',
      steps: [boot, clusterStarts],
      wanted: 'up',
      checks: [laterByAtMost(8)],
    },
  ],
};

const startLimit: Life = {
  ...onDummies,
  title: 'with a unit that may start twice in an hour',
  config: startsStore(),
  files: withStore(
    oneshot({
      unit: ['StartLimitBurst=2', 'StartLimitIntervalSec=1h'],
      start: 'echo >>/run/tries; [ $$(wc -l </run/tries) -ge 3 ]',
    }),
  ),
  events: [{ title: 'its third start brings the cluster', steps: [boot, clusterStarts], wanted: 'up' }],
};

const skipped: Life = {
  ...onDummies,
  title: 'with a unit whose condition holds late',
  config: startsStore(),
  files: withStore(oneshot({ unit: ['ConditionPathExists=/srv/san'] })),
  events: [
    {
      title: 'muster asks again within seconds',
      steps: [
        ...bootWithoutSan,
        withMuster(until('[ "$(journalctl -b -u store | grep -c skipped)" -ge 2 ]')),
        sanReturns,
        clusterStarts,
      ],
      wanted: 'up',
    },
  ],
};

const boundUnit: Life = {
  ...onDummies,
  title: 'with a unit that is bound to a service',
  config: startsStore(),
  files: unitFiles({
    'store.service': oneshot({ unit: ['BindsTo=daemon.service', 'After=daemon.service'] }),
    'daemon.service': '[Service]\nExecStart=/bin/sleep infinity\n',
  }),
  events: [
    {
      title: 'a crash of that costs no deadline',
      steps: [
        ...bootWithoutSan,
        withMuster(waitFor('store.service')),
        withMuster(`systemctl kill -s KILL daemon; ${until('journalctl -b -u store | grep -q Stopped')}`),
        sanReturns,
        clusterStarts,
      ],
      wanted: 'up',
    },
  ],
};

const needsCluster: Life = {
  ...onDummies,
  title: 'with a unit that requires pacemaker, for a later service',
  config: `${startsStore()}services: [corosync, pacemaker, { unit: app, requires: [store] }]\n`,
  site: { 'app.service': oneshot({}) },
  files: withStore(
    oneshot({
      unit: ['Requires=pacemaker.service', 'After=pacemaker.service'],
      start: 'test -e /run/tried || { touch /run/tried; false; }',
    }),
  ),
  events: [
    {
      title: 'it gets its retry under the cluster',
      steps: [boot, waitFor('app.service')],
      wanted: 'up',
      checks: [activeBefore('store.service', 'app.service')],
    },
  ],
};

compareBesideEnable([hangsInRetry, startLimit, skipped, boundUnit, needsCluster]);
