/** A service before corosync passes the shut gate, and keeps its order with other units. */
import { expect } from 'vitest';
import { endsReady, startInOrder, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { boot, onDummies, waitFor, withMuster, type Event, type Life } from '../../lab/support/beside-enable/life.ts';
import { kill, nextRunHasBegun } from '../../lab/support/beside-enable/relayed-life.ts';
import { oneshot } from '../../lab/support/beside-enable/unit-texts.ts';
import { isIn, until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';
import { untilTwoMoreHeartbeats } from '../../lab/support/boot-phases.ts';
import { countStarts } from '../../lab/support/journal.ts';

const repair = 'touch /run/repaired';
const startsLater: Pick<Event, 'wanted' | 'checks'> = { wanted: 'up', checks: [endsReady] };
const loginHangs = [boot, isIn('login', 'activating')] as const;
const untilNoOtherJobRuns = until('! systemctl list-jobs --no-legend | grep -v -e login -e muster | grep -q running');
const gateHasOpened = withMuster(until('! systemctl list-jobs | grep -q muster-gate'));
const startsByHand = [
  "setsid -f script -qec 'systemctl start pacemaker' /dev/null >/dev/null 2>&1",
  gateHasOpened,
] as const;

const followsLogin = oneshot({ unit: ['After=login.service'], start: 'test -e /run/repaired' });
const keepsOrder = [startsOnce('data.service'), startInOrder('login', 'data'), startInOrder('login', 'corosync')];

const hasFollower: Life = {
  ...onDummies,
  title: 'a slow service with a follower',
  config: 'version: 1\nservices: [link, login, corosync, pacemaker]\n',
  site: {
    'link.service': '[Service]\nType=oneshot\nExecStart=/bin/mkdir /run/link\n[Install]\nWantedBy=multi-user.target\n',
    'login.service': oneshot({ unit: ['Before=corosync.service'], start: until('test -e /run/repaired') }),
    'data.service': followsLogin,
  },
  events: [
    {
      title: 'keeps the order at a reload',
      steps: [...loginHangs, 'systemctl daemon-reload', untilNoOtherJobRuns, repair],
      wanted: 'up',
      checks: keepsOrder,
    },
    {
      title: 'keeps it at a start by hand',
      steps: [...loginHangs, ...startsByHand, untilNoOtherJobRuns, repair],
      wanted: 'up',
      checks: keepsOrder,
    },
    {
      title: 'keeps it at an isolate',
      steps: [...loginHangs, 'systemctl isolate --no-block multi-user.target', untilNoOtherJobRuns, repair],
      wanted: 'up',
      checks: keepsOrder,
    },
    {
      title: 'keeps it if muster is killed',
      steps: [...loginHangs, withMuster(`${kill} muster; ${nextRunHasBegun}`), 'systemctl daemon-reload', repair],
      wanted: 'up',
      checks: keepsOrder,
    },
    {
      title: 'muster up repeats no oneshot',
      steps: [
        ...loginHangs,
        withMuster('setsid -f muster up >/dev/null 2>&1'),
        withMuster(until('grep -qs \'"trigger":"manual"\' /run/muster/lock')),
        repair,
        waitFor('pacemaker.service'),
      ],
      wanted: 'up',
      checks: [startsOnce('link.service')],
    },
  ],
};

const isParkedBeside: Life = {
  ...hasFollower,
  config: 'version: 1\nbootWait: 3s\nservices: [login, corosync, pacemaker]\n',
  site: { 'login.service': oneshot({ start: until('test -e /run/repaired') }), 'data.service': followsLogin },
  events: [
    {
      title: 'keeps it at parking',
      steps: [...loginHangs, gateHasOpened, untilNoOtherJobRuns, repair],
      wanted: 'up',
      checks: [startsOnce('data.service'), startInOrder('login', 'data', 'multi-user.target')],
    },
  ],
};

const isTried = until('test -e /run/tried');

const needsRestart: Life = {
  ...onDummies,
  title: 'a service before corosync needs an earlier one',
  config: 'version: 1\nservices: [link, login, corosync, pacemaker]\n',
  site: {
    'link.service': `[Service]
ExecStart=/bin/sh -c 'if mkdir /run/tried; then exec sleep infinity; fi; ${repair}; exec sleep infinity'
Restart=always
[Install]
WantedBy=multi-user.target
`,
    'login.service': oneshot({
      unit: ['After=link.service', 'Before=corosync.service'],
      start: until('test -e /run/repaired'),
    }),
  },
  events: [
    { title: 'that crashes', steps: [...loginHangs, isTried, `${kill} link`], ...startsLater },
    { title: 'that somebody restarts', steps: [...loginHangs, isTried, 'systemctl restart link'], ...startsLater },
  ],
};

const restartsSlowly: Life = {
  ...needsRestart,
  site: {
    'link.service': `[Service]
ExecStart=/bin/sleep infinity
ExecStartPost=/bin/sh -c 'mkdir /run/tried || { touch /run/restarts; ${until('test -e /run/repaired')}; }'
Restart=always
[Install]
WantedBy=multi-user.target
`,
    'login.service': oneshot({
      unit: ['After=link.service', 'Before=corosync.service'],
      start: `${until('test -e /run/restarts')}; test -e /run/repaired`,
    }),
  },
  events: [
    {
      title: 'and its next attempt waits for a slow restart',
      steps: [
        ...loginHangs,
        `${kill} link; ${isIn('login', 'failed')}; systemctl start --no-block login`,
        withMuster(untilTwoMoreHeartbeats),
        repair,
      ],
      wanted: 'up',
      checks: [
        startInOrder('link', 'login'),
        async muster => expect(await countStarts(muster, 'login.service')).toBe(2),
      ],
    },
  ],
};

compareBesideEnable([hasFollower, isParkedBeside, needsRestart, restartsSlowly]);
