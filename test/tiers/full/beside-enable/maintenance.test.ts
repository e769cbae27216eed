/** An upgrade, a removal, a repair or a reboot meets a boot that is not over yet. */
import { expect } from 'vitest';
import { endsHeld, endsReady, hasState, onBoth, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  boot,
  bootAndPark,
  bootWithoutSan,
  debian12And13,
  onDummies,
  parksSoon,
  sanReturns,
  softReboot,
  waitFor,
  withMuster,
  type Check,
  type Life,
  type Step,
} from '../../lab/support/beside-enable/life.ts';
import { isInSlowStart, slowMark, slowStartOf } from '../../lab/support/beside-enable/slow-start.ts';
import { oneshot, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { isIn, until, withEnable } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const agentNeedsSan = {
  config: `version: 1
prerequisites: { san: { path: /srv/san } }
services: [corosync, pacemaker, pcsd, { unit: agent, requires: [san] }]
`,
  site: { 'agent.service': oneshot({ unit: ['After=pacemaker.service'] }) },
} as const;
const agentWaits: readonly Step[] = [...bootWithoutSan, waitFor('pacemaker.service')];
const agentStillWaits = withMuster('! systemctl is-active agent');
const upgradePacemaker = 'dpkg --install /opt/packages/pacemaker_*.deb';

const upgrade: Life = {
  ...agentNeedsSan,
  title: 'an upgrade of pacemaker',
  suites: debian12And13,
  files: slowStartOf('pacemaker'),
  events: [
    {
      title: 'leaves a later service waiting',
      steps: [...agentWaits, upgradePacemaker, agentStillWaits, sanReturns],
      wanted: 'up',
      checks: [endsReady, startsOnce('agent.service')],
    },
    {
      title: 'during its own start keeps corosync running',
      steps: [`touch ${slowMark}`, boot, isInSlowStart, upgradePacemaker],
      wanted: 'up',
      checks: [endsReady, startsOnce('corosync.service')],
    },
  ],
};

const removal: Life = {
  ...onDummies,
  ...agentNeedsSan,
  title: 'muster uninstall',
  events: [
    {
      title: 'leaves the run its time while a later service waits',
      steps: [
        ...agentWaits,
        withMuster('muster uninstall; [ "$(systemctl show -P TimeoutStartUSec muster)" = 1h ]'),
        agentStillWaits,
        sanReturns,
      ],
      wanted: 'up',
    },
  ],
};

const removalInSecondWait: Life = {
  ...onDummies,
  title: 'muster uninstall in a later wait',
  events: [
    {
      title: 'leaves the run its time, and nothing in /run after it',
      steps: [
        boot,
        'systemctl stop pacemaker corosync muster || true; rm /srv/san',
        withEnable('start', 'pacemaker'),
        withMuster('systemctl start --no-block muster'),
        withMuster(until('systemctl show -P StatusText muster | grep -q "waiting.*san"')),
        withMuster('muster uninstall; [ "$(systemctl show -P TimeoutStartUSec muster)" = 1h ]'),
        sanReturns,
        withMuster(until('[ ! -e /run/systemd/system/muster.service ]')),
      ],
      wanted: 'up',
    },
  ],
};

const endedWait: Life = {
  ...onDummies,
  title: 'a stop of muster ends a later wait',
  config: `version: 1
bootWait: 3s
prerequisites: { san: { path: /srv/san }, never: { path: /never } }
services: [db, corosync, pacemaker, pcsd, { unit: agent, requires: [never] }]
`,
  site: { ...agentNeedsSan.site, 'db.service': oneshot({}) },
  events: [
    {
      title: 'and a restart of pacemaker undoes no stop',
      steps: [
        ...bootAndPark,
        sanReturns,
        waitFor('pacemaker.service'),
        withMuster('systemctl stop muster'),
        withMuster(isIn('muster-fallback', 'inactive')),
        'systemctl stop db; systemctl restart pacemaker',
        waitFor('agent.service'),
      ],
      wanted: 'up',
      checks: [hasState('db.service', 'inactive')],
    },
  ],
};

const untilRestarts = (count: number): Step =>
  withMuster(until(`[ "$(systemctl show -P NRestarts muster)" -ge ${count} ]`));

const crashLoop: Life = {
  ...onDummies,
  title: 'muster.service keeps crashing under a running cluster',
  files: {
    '/etc/systemd/system/muster.service.d/crash.conf': `[Service]\nExecStartPre=/bin/sh -c '[ ! -e /run/crash ] || kill -KILL $$$$'\n`,
  },
  events: [
    {
      title: 'and its repair undoes no stop of the cluster',
      steps: [
        boot,
        waitFor('pacemaker.service'),
        withMuster(`${isIn('muster', 'active')}; touch /run/crash; systemctl restart --no-block muster`),
        untilRestarts(2),
        'systemctl stop pacemaker corosync',
        // The journal then no longer shows the last start by hand.
        untilRestarts(16),
        'rm -f /run/crash',
      ],
      wanted: 'down',
      checks: [endsHeld],
    },
  ],
};

const countsItsRuns = (name: string, unit: string, install: string): string =>
  `[Unit]\n${unit}\n[Service]\nType=oneshot\nExecStart=/bin/sh -c 'echo >>/run/${name}'\n[Install]\n${install}\n`;
const hasRun = (name: string, times: number): Check =>
  onBoth(async (node, which) => expect(await node.read(`/run/${name}`), which).toBe('\n'.repeat(times)));

const attaches: Life = {
  ...onDummies,
  title: 'a soft-reboot',
  suites: ['trixie'],
  config: 'version: 1\nprerequisites: { attach: { unit: attach, start: true } }\n',
  files: unitFiles({
    // A unit keeps its times only if one that stays loaded during the shutdown refers to it.
    'sysinit.target.d/order.conf': '[Unit]\nBefore=attach.service\n',
    'attach.service': countsItsRuns('attach', '', 'WantedBy=multi-user.target'),
  }),
  events: [
    {
      title: 'runs a oneshot with start: true again',
      steps: [
        withEnable('enable', 'attach'),
        boot,
        waitFor('pacemaker.service'),
        withMuster(isIn('muster', 'active')),
        softReboot,
        waitFor('pacemaker.service'),
      ],
      wanted: 'up',
      checks: [hasState('muster.service', 'active'), hasRun('attach', 2)],
    },
  ],
};

/** Nobody sits at the console of the lab, so the real rescue shell would end at once. */
const rescueShell = '[Unit]\nDefaultDependencies=no\n[Service]\nExecStart=/bin/sleep infinity\n';
const rescueAndBack = (repair: string): readonly Step[] => [
  'systemctl isolate rescue.target',
  until('[ -z "$(systemctl list-jobs --no-legend)" ]'),
  repair,
  'systemctl isolate --no-block multi-user.target',
  waitFor('multi-user.target'),
];

const rescue: Life = {
  ...onDummies,
  title: 'rescue.target',
  config: parksSoon,
  files: unitFiles({ 'rescue.service': rescueShell }),
  site: {
    'route.service': countsItsRuns('route', 'Before=corosync.service', 'RequiredBy=corosync.service'),
    'register.service': countsItsRuns('register', 'After=pacemaker.service', 'WantedBy=multi-user.target'),
  },
  events: [
    {
      title: 'during the wait runs the oneshots of corosync again',
      steps: [...bootAndPark, ...rescueAndBack(sanReturns)],
      wanted: 'up',
      checks: [hasRun('route', 2)],
    },
    {
      title: 'and a wait run the oneshots after pacemaker again',
      steps: [boot, waitFor('multi-user.target'), ...rescueAndBack('rm /srv/san'), sanReturns],
      wanted: 'up',
      checks: [hasRun('route', 2), hasRun('register', 2)],
    },
  ],
};

const isolate: Life = {
  ...onDummies,
  title: 'an isolate',
  config: parksSoon,
  site: { 'store.service': oneshot({ install: 'WantedBy=resource-agents-deps.target' }) },
  events: [
    {
      title: 'leaves the storage of resource-agents-deps.target running',
      steps: [...bootAndPark, sanReturns, waitFor('pacemaker.service'), 'systemctl isolate multi-user.target'],
      wanted: 'up',
      checks: [hasState('store.service', 'active'), startsOnce('store.service')],
    },
  ],
};

compareBesideEnable([rescue, isolate, upgrade, removal, removalInSecondWait, endedWait, crashLoop, attaches]);
