/** The unit of a prerequisite is slow, is stopped while muster waits, or belongs to the cluster. */
import { expect } from 'vitest';
import { minTimeoutMs, poll } from '../../../harnesses/lab/poll.ts';
import { startInOrder, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  boot,
  bootWithoutSan,
  debian11To13,
  defaultConfig,
  onDummies,
  sanReturns,
  waitFor,
  withMuster,
  type Life,
} from '../../lab/support/beside-enable/life.ts';
import { bootInto, configFor } from '../../lab/support/beside-enable/phase-steps.ts';
import { oneshot, unitFiles, usesClusterAfter } from '../../lab/support/beside-enable/unit-texts.ts';
import { until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';
import {
  bootWaits,
  expectBootWaits,
  phases,
  untilTwoMoreHeartbeats,
  type Phase,
} from '../../lab/support/boot-phases.ts';
import { countStarts } from '../../lab/support/journal.ts';

const slowPrerequisite: Life = {
  title: 'with an enabled prerequisite that takes longer than bootWait',
  lab: { daemons: 'dummy' },
  config: 'version: 1\nbootWait: 6s\nprerequisites: [store.service]\n',
  site: {
    'store.service': oneshot({ start: 'until [ -e /run/store ]; do sleep 0.2; done' }),
    'later.service': usesClusterAfter('multi-user.target'),
  },
  events: [
    {
      title: 'a unit after multi-user.target starts once, after pacemaker',
      steps: [boot, ...[bootWaits.reach, untilTwoMoreHeartbeats, expectBootWaits].map(withMuster), 'touch /run/store'],
      wanted: 'up',
      checks: [async muster => expect(await countStarts(muster, 'later.service')).toBe(1)],
    },
  ],
};

function startedByMuster(phase: Phase): Life {
  const bootWithStore = [...bootInto(phase), withMuster(waitFor('store.service'))];
  return {
    title: `with a unit that has start: true, ${phase.when}`,
    lab: { daemons: 'dummy' },
    config: `${configFor(phase)}  store: { unit: store.service, start: true }\n`,
    files: unitFiles({ 'store.service': oneshot({}) }),
    events: [
      {
        title: 'muster starts it again after an isolate, but not after a stop',
        steps: [
          ...bootWithStore,
          'systemctl isolate --no-block multi-user.target',
          withMuster(node =>
            poll(
              'store has started again',
              minTimeoutMs,
              async () => (await countStarts(node, 'store.service')) === 2,
              500,
            ),
          ),
          withMuster(waitFor('store.service')),
          'systemctl stop store',
          withMuster(untilTwoMoreHeartbeats),
          '! systemctl is-active store',
          'systemctl start store',
          sanReturns,
        ],
        wanted: 'up',
      },
    ],
  };
}

const failingUnit: Life = {
  ...onDummies,
  title: 'with a unit that has start: true, and keeps failing',
  config: 'version: 1\nprerequisites:\n  store: { unit: store, start: true }\n',
  site: { 'daemon.service': '[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n' },
  files: unitFiles({ 'store.service': oneshot({ unit: ['Wants=daemon.service'], start: 'test -e /run/repaired' }) }),
  events: [
    {
      title: 'no retry starts its dependency while somebody repairs that',
      steps: [
        boot,
        waitFor('daemon.service'),
        // The pause after the third failure is long enough for the stop to fall into it.
        withMuster(until('[ "$(journalctl -b -u store | grep -c "Failed to start")" -ge 3 ]')),
        'systemctl stop daemon',
        withMuster(until('journalctl -b -u muster | grep -q "somebody has stopped daemon.service"')),
        '! systemctl -q is-active daemon || exit 1; touch /run/repaired; systemctl start daemon',
        waitFor('pacemaker.service'),
      ],
      wanted: 'up',
    },
  ],
};

const failingOptionalUnit: Life = {
  ...onDummies,
  title: 'with an optional unit that keeps failing, and wants a required oneshot',
  config: `${defaultConfig}  prep: { unit: prep }\n  store: { unit: store, start: true, required: false, after: [prep] }\n`,
  site: {
    'prep.service': '[Service]\nType=oneshot\nExecStart=/bin/mkdir /run/prep\n[Install]\nWantedBy=multi-user.target\n',
  },
  files: unitFiles({
    'store.service': oneshot({ unit: ['Wants=prep.service', 'After=prep.service'], start: 'false' }),
  }),
  events: [
    {
      title: 'no retry repeats the oneshot, whose second run would fail',
      steps: [
        ...bootWithoutSan,
        withMuster(until('[ "$(journalctl -b -u store | grep -c "Failed to start")" -ge 2 ]')),
        sanReturns,
      ],
      wanted: 'up',
      checks: [startsOnce('prep.service')],
    },
  ],
};

const aheadOfTarget = { unit: ['Before=resource-agents-deps.target'], install: 'WantedBy=resource-agents-deps.target' };

const givenUp: Life = {
  ...onDummies,
  title: 'with an optional unit that hangs ahead of resource-agents-deps.target',
  config: 'version: 1\nbootWait: 3s\ndeadline: 8s\nprerequisites:\n  store: { unit: store, required: false }\n',
  site: {
    'store.service': oneshot({ ...aheadOfTarget, start: until('test -e /run/store') }),
    'locks.service': oneshot({ ...aheadOfTarget, unit: [...aheadOfTarget.unit, 'After=corosync.service'] }),
  },
  events: [
    {
      title: 'pacemaker overtakes no other unit of that target',
      steps: [boot, withMuster(until('journalctl -b -u muster | grep -q "within the deadline"')), 'touch /run/store'],
      wanted: 'up',
      checks: [startsOnce('locks.service'), startInOrder('corosync', 'locks', 'pacemaker')],
    },
  ],
};

/** It is stopped here, as it would be while a peer runs it. */
const storeResource = `<primitive id="site" class="systemd" type="store"><meta_attributes id="site-meta">
<nvpair id="site-role" name="target-role" value="Stopped"/></meta_attributes></primitive>`;

const checkWarns = withMuster(
  'muster check 2>&1 | tr -s " \\n" " " | grep "muster leaves to the cluster resource site"',
);

function becomesResource(title: string, unit: string): Life {
  return {
    title,
    suites: debian11To13,
    config: `version: 1\nprerequisites:\n  store: { unit: ${unit}, start: true }\n`,
    files: unitFiles({ 'store.service': oneshot({}), 'shop.service': oneshot({ unit: ['Requires=store.service'] }) }),
    events: [
      {
        title: 'the next boot neither starts the resource nor waits for it, and muster warns',
        steps: [
          boot,
          waitFor('pacemaker.service'),
          until(`cibadmin --create --scope resources --xml-text '${storeResource}'`),
          until('grep -q site-role /var/lib/pacemaker/cib/cib.xml'),
          ...(unit === 'store' ? [checkWarns] : []),
          boot,
          waitFor('pacemaker.service'),
          checkWarns,
        ],
        wanted: 'up',
        checks: [async muster => expect(await countStarts(muster, 'store.service')).toBe(0)],
      },
    ],
  };
}

function repeatedOneshot(title: string, text: string, repeat: string): Life {
  const files = unitFiles({ 'prep.service': `${text}\nType=oneshot\n[Install]\nWantedBy=multi-user.target\n` });
  const isSeen = withMuster(untilTwoMoreHeartbeats);
  return {
    ...onDummies,
    title,
    config: `${defaultConfig}  prep: { unit: prep }\n`,
    files,
    arrange: 'systemctl enable prep',
    events: [
      {
        title: 'its first run still counts',
        steps: [...bootWithoutSan, isSeen, repeat, isSeen, sanReturns, waitFor('pacemaker.service')],
        wanted: 'up',
      },
    ],
  };
}

compareBesideEnable([
  repeatedOneshot(
    'with a oneshot whose ExecCondition= refuses a repeat',
    '[Service]\nExecCondition=/usr/bin/test ! -e /run/prep\nExecStart=/bin/mkdir /run/prep',
    'systemctl start prep',
  ),
  repeatedOneshot(
    'with a oneshot whose start limit refuses a repeat',
    '[Unit]\nStartLimitBurst=1\nStartLimitIntervalSec=1h\n[Service]\nExecStart=/bin/true',
    '! systemctl start prep',
  ),
  slowPrerequisite,
  failingUnit,
  failingOptionalUnit,
  givenUp,
  becomesResource('with a unit that has start: true, and becomes a resource', 'store'),
  becomesResource('with a unit that has start: true, and requires a resource', 'shop'),
  ...phases.map(startedByMuster),
]);
