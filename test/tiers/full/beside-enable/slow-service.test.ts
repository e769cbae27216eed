/** An administrator acts while a required service before pacemaker hangs or keeps failing. */
import { endsHeld, neverStarts, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { boot, onDummies, waitFor, withMuster, type Life, type Step } from '../../lab/support/beside-enable/life.ts';
import { kill, nextRunHasBegun } from '../../lab/support/beside-enable/relayed-life.ts';
import { oneshot, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { isIn, until, withEnable } from '../../lab/support/beside-enable/waiting-unit-steps.ts';
import { loginHangs, repair, startLogin, startsLater, stopLogin } from '../support/slow-login.ts';

const config = 'version: 1\nservices: [login, corosync, pacemaker]\n';

const hanging: Life = {
  ...onDummies,
  title: 'a service before corosync hangs',
  config,
  site: {
    'login.service': oneshot({ unit: ['Before=corosync.service'], start: until('test -e /run/repaired') }),
    'store.service': oneshot({ unit: ['Before=pacemaker.service'], install: 'RequiredBy=pacemaker.service' }),
  },
  events: [
    { title: 'a stop and a start of it', steps: [...loginHangs, ...stopLogin, ...startLogin], ...startsLater },
    {
      title: 'the same with a new run in between',
      steps: [
        ...loginHangs,
        ...stopLogin,
        withMuster(`${kill} muster; ${nextRunHasBegun}`),
        withMuster(until('grep -q "somebody has stopped it" /run/muster/state.json')),
        ...startLogin,
      ],
      ...startsLater,
    },
    {
      title: 'the same in a new run',
      steps: [
        ...loginHangs,
        withMuster(`${kill} muster; ${nextRunHasBegun}`),
        withMuster(until('journalctl -b -u muster | grep -q "login.service: start requested"')),
        ...stopLogin,
        ...startLogin,
      ],
      ...startsLater,
    },
    {
      title: 'a stop of what pacemaker requires',
      steps: [
        ...loginHangs,
        waitFor('store.service'),
        'systemctl stop store',
        withEnable('stop', 'corosync'),
        repair,
        waitFor('login.service'),
      ],
      wanted: 'down',
      checks: [endsHeld, startsOnce('store.service')],
    },
    {
      title: 'pcs cluster disable',
      steps: [
        ...loginHangs,
        'systemctl disable corosync pacemaker',
        withEnable('stop', 'pacemaker', 'corosync'),
        repair,
        waitFor('login.service'),
      ],
      wanted: 'down',
      checks: [endsHeld, neverStarts('corosync.service')],
    },
  ],
};

const keepsFailing = `ExecStartPre=/usr/bin/test -e /run/repaired
ExecStart=/bin/sleep infinity
Restart=on-failure
RestartSec=3s`;
const musterFollowsRestarts = withMuster(
  until('grep -qs "waits for systemd to start it again" /run/muster/state.json'),
);

const failing: Life = {
  ...onDummies,
  title: 'a service before corosync keeps failing',
  config,
  site: {
    'login.service': `[Unit]
Before=corosync.service
StartLimitIntervalSec=0
[Service]
${keepsFailing}
[Install]
WantedBy=multi-user.target
`,
  },
  events: [
    {
      title: 'a stop and a start of it',
      steps: [boot, musterFollowsRestarts, ...stopLogin, ...startLogin],
      ...startsLater,
    },
  ],
};

function betweenDaemons(title: string, service: string, steps: readonly Step[]): Life {
  return {
    ...onDummies,
    title: 'a service between the daemons',
    config: 'version: 1\nservices: [corosync, login, pacemaker]\n',
    site: {
      'login.service': `[Unit]
Requires=corosync.service
After=corosync.service
StartLimitIntervalSec=0
[Service]
${service}
[Install]
WantedBy=multi-user.target
`,
    },
    events: [{ title, steps: [...steps, waitFor('login.service')], ...startsLater }],
  };
}

const losesDependency: Life = {
  ...onDummies,
  title: 'a service between the daemons',
  config: 'version: 1\nservices: [corosync, login, pacemaker]\n',
  site: {
    'link.service': '[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n',
    'login.service': oneshot({
      unit: ['Requires=link.service', 'After=link.service corosync.service'],
      start: until('test -e /run/repaired'),
    }),
  },
  events: [
    {
      title: 'it starts again with its dependency',
      steps: [
        ...loginHangs,
        'systemctl stop link',
        stopLogin[1],
        `${repair}; systemctl start link`,
        withEnable('start', 'login'),
        waitFor('pacemaker.service'),
      ],
      ...startsLater,
    },
  ],
};

const secondCorosyncRuns = withMuster(until('[ "$(journalctl -b -u corosync | grep -c "Started ")" -ge 2 ]'));
const oneshotLines = 'Type=oneshot\nRemainAfterExit=yes\n';

compareBesideEnable([
  hanging,
  failing,
  losesDependency,
  betweenDaemons(
    'a stop and a start of it',
    `${oneshotLines}ExecStart=/bin/sh -c '${until('test -e /run/repaired')}'`,
    [...loginHangs, ...stopLogin, ...startLogin],
  ),
  betweenDaemons('it recovers through Restart=', keepsFailing, [boot, musterFollowsRestarts, repair]),
  {
    ...betweenDaemons('it recovers only after the deadline', keepsFailing, [boot, secondCorosyncRuns, repair]),
    config: 'version: 1\nservices: [corosync, login, pacemaker]\ndeadline: 10s\n',
  },
  // systemd applies the limit to each command.
  betweenDaemons(
    'it outlasts its limit',
    `${oneshotLines}TimeoutStartSec=10s\n${'ExecStart=/bin/sleep 2\n'.repeat(12)}`,
    [boot],
  ),
  {
    ...onDummies,
    title: 'the first attempt of corosync fails',
    files: unitFiles({
      'corosync.service.d/fail.conf': `[Service]\nExecStartPre=/bin/sh -c '${until('test -e /run/repaired')}; ! mkdir /run/tried'\n`,
    }),
    events: [
      {
        title: 'it gets no second one after pcs cluster disable',
        steps: [boot, isIn('corosync', 'activating'), 'systemctl disable corosync pacemaker', repair],
        wanted: 'down',
        checks: [endsHeld, startsOnce('corosync.service')],
      },
    ],
  },
]);
