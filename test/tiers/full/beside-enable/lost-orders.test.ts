/** At boot, a target passes on the order after a requirement. It no longer does at a later request. */
import { activeBefore, endsReady, hasState, neverStarts } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { breakMuster, repairMuster } from '../../lab/support/beside-enable/fault-steps.ts';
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
  type Step,
} from '../../lab/support/beside-enable/life.ts';
import { oneshot, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const services = (list: string): string => `${parksSoon}services: [${list}]\n`;
const afterTarget = ['After=storage.target', 'Requires=volume.service'];

function storageThatRuns(start: string): Record<string, string> {
  return unitFiles({
    'storage.target': '[Unit]\nWants=volume.service\nAfter=volume.service\n[Install]\nWantedBy=multi-user.target\n',
    'volume.service': oneshot({ start, install: '' }),
  });
}

const keepsFailing: Life = {
  ...onDummies,
  title: 'a service whose requirement keeps failing',
  config: services('corosync, pacemaker, app'),
  site: { 'app.service': oneshot({ unit: ['After=pacemaker.service', ...afterTarget] }) },
  files: storageThatRuns('sleep 0.5; false'),
  arrange: 'systemctl enable storage.target',
  events: [
    { title: 'stays down', steps: [boot], wanted: 'up', checks: [neverStarts('app.service')] },
    {
      title: 'stays down after parking',
      steps: [...bootAndPark, sanReturns],
      wanted: 'up',
      checks: [neverStarts('app.service')],
    },
  ],
};

const comesFirst: Life = {
  ...keepsFailing,
  title: 'such a service before corosync',
  config: services('{ unit: app, required: false }, corosync, pacemaker'),
  site: { 'app.service': oneshot({ unit: afterTarget }) },
};

const isPulledIn: Life = {
  ...keepsFailing,
  title: 'such a unit that a service requires',
  config: services('corosync, pacemaker, web'),
  site: {
    ...keepsFailing.site,
    'web.service': oneshot({ unit: ['Requires=app.service', 'After=app.service'] }),
  },
};

const failAfterParking: readonly Step[] = [
  repairMuster,
  'rm -f /srv/san',
  boot,
  withMuster(until('test -e /run/muster/unpark && [ -z "$(systemctl show -P Job app)" ]')),
  'touch /run/fail',
  until('systemctl -q is-active multi-user.target'),
];

function staysDownIf(title: string, step: Step): Event {
  return { title, steps: [...failAfterParking, step], wanted: 'up', checks: [neverStarts('app.service')] };
}

const isParked: Life = {
  ...keepsFailing,
  title: 'a parked unit whose requirement fails',
  config: parksSoon,
  files: storageThatRuns(`${until('test -e /run/fail')}; sleep 1; false`),
  events: [
    staysDownIf('stays down if muster starts the cluster', sanReturns),
    staysDownIf('stays down if a person does', 'systemctl start pacemaker'),
    { ...staysDownIf('stays down if the fallback does', breakMuster), fallsBack: true },
  ],
};

const isParkedAfterService: Life = {
  ...isParked,
  title: 'such a unit after a service',
  config: services('corosync, pacemaker, agent'),
  site: {
    'agent.service': oneshot({ unit: ['After=pacemaker.service'] }),
    'app.service': oneshot({ unit: ['After=agent.service', ...afterTarget] }),
  },
  events: isParked.events.slice(0, 1),
};

const isParkedWithIndirectRequirement: Life = {
  ...isParked,
  title: 'such a unit that requires it through another unit',
  site: { 'app.service': oneshot({ unit: ['After=pacemaker.service storage.target', 'Requires=share.service'] }) },
  files: {
    ...isParked.files,
    ...unitFiles({
      'share.service': oneshot({ unit: ['Requires=volume.service', 'After=volume.service'], install: '' }),
    }),
  },
};

/** muster orders these services too, so the fallback has to find the site's order in the unit files. */
const isOrderedThroughService: Life = {
  ...keepsFailing,
  title: 'such a unit after an ordered service',
  config: services('corosync, pacemaker, { unit: volume, required: false }, mirror, { unit: agent, requires: [san] }'),
  site: {
    'volume.service': oneshot({ unit: ['After=pacemaker.service'], start: 'sleep 1; false' }),
    'mirror.service': oneshot({ unit: ['After=pacemaker.service \\', '  volume.service'] }),
    'agent.service': oneshot({ unit: ['After=pacemaker.service'] }),
    'app.service': oneshot({ unit: ['After=mirror.service agent.service', 'Requires=volume.service'] }),
  },
  files: {},
  arrange: 'true',
  events: [
    {
      title: 'stays down if the fallback starts it',
      steps: ['rm -f /srv/san', boot, waitFor('mirror.service'), breakMuster, waitFor('agent.service')],
      wanted: 'up',
      fallsBack: true,
      fallbackMessage: 'so systemd has started the remaining units',
      checks: [neverStarts('app.service')],
    },
  ],
};

/** The enabled node makes no second attempt, so the service is none of the units that both nodes compare. */
const failsOnce: Life = {
  ...keepsFailing,
  title: 'a service whose requirement fails once',
  site: {},
  files: {
    ...storageThatRuns('sleep 1; ! mkdir /run/tried'),
    ...unitFiles(keepsFailing.site ?? {}),
  },
  arrange: 'systemctl enable storage.target app.service',
  events: [
    {
      title: 'starts after it',
      steps: [boot],
      wanted: 'up',
      checks: [endsReady, hasState('app.service', 'active'), activeBefore('volume', 'app')],
    },
  ],
};

const comesFirstAndFailsOnce: Life = {
  ...failsOnce,
  title: 'such a service before corosync, whose requirement fails once',
  config: services('app, corosync, pacemaker'),
  files: { ...failsOnce.files, ...unitFiles(comesFirst.site ?? {}) },
};

const corosyncAfterTarget = unitFiles({ 'corosync.service.d/storage.conf': `[Unit]\n${afterTarget.join('\n')}\n` });

/** If the daemons lose their jobs before muster has listed them, no unit waits and the fallback does not step in. */
const untilMayFail = until('test -e /srv/san || test -e /run/fail');
const fallBackAfterFailure: readonly Step[] = [
  'rm -f /srv/san',
  boot,
  withMuster(until('grep -qs ^corosync /run/muster/parked.*')),
  'touch /run/fail',
  until('systemctl -q is-failed volume && systemctl -q is-active multi-user.target'),
  breakMuster,
];

const daemonStaysDown: Life = {
  ...keepsFailing,
  title: 'a daemon whose requirement keeps failing',
  config: parksSoon,
  site: {},
  files: { ...storageThatRuns(`${untilMayFail}; sleep 0.5; false`), ...corosyncAfterTarget },
  events: [
    { title: 'stays down', steps: [boot], wanted: 'down', checks: [neverStarts('corosync.service')] },
    {
      title: 'stays down if the fallback requests it',
      steps: fallBackAfterFailure,
      wanted: 'down',
      fallsBack: true,
      checks: [neverStarts('corosync.service')],
    },
  ],
};

const daemonStartsLater: Life = {
  ...daemonStaysDown,
  title: 'a daemon whose requirement fails once',
  files: { ...storageThatRuns(`${untilMayFail}; sleep 1; ! mkdir /run/tried`), ...corosyncAfterTarget },
  events: [
    {
      title: 'starts after it',
      steps: [boot],
      wanted: 'up',
      plain: 'down',
      checks: [endsReady, activeBefore('volume', 'corosync')],
    },
    {
      title: 'starts after it if the fallback requests it',
      steps: fallBackAfterFailure,
      wanted: 'up',
      plain: 'down',
      fallsBack: true,
      checks: [activeBefore('volume', 'corosync')],
    },
  ],
};

compareBesideEnable([
  keepsFailing,
  comesFirst,
  isPulledIn,
  isParked,
  isParkedAfterService,
  isParkedWithIndirectRequirement,
  isOrderedThroughService,
  failsOnce,
  comesFirstAndFailsOnce,
  daemonStaysDown,
  daemonStartsLater,
]);
