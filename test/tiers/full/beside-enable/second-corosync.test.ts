/** A service between the daemons is so slow that muster stops corosync, and starts it again after that service. */
import { endsHeld, endsReady, neverStarts, startInOrder, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { breakMuster } from '../../lab/support/beside-enable/fault-steps.ts';
import { boot, onDummies, waitFor, withMuster, type Life, type Step } from '../../lab/support/beside-enable/life.ts';
import { runsOnlyOnce, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import {
  afterCluster,
  isIn,
  musterHasEnded,
  until,
  withEnable,
} from '../../lab/support/beside-enable/waiting-unit-steps.ts';
import { loginHangs, repair, startLogin, startsLater, stopLogin } from '../support/slow-login.ts';

const askForTime = 'systemd-notify EXTEND_TIMEOUT_USEC=60000000; sleep 0.5';

/** muster gives this service 15 s, but systemd lets it go on. */
function slowLogin(script: string): string {
  return `[Unit]
After=corosync.service
[Service]
Type=oneshot
NotifyAccess=all
TimeoutStartSec=5s
ExecStart=/bin/sh -c '${script}'
[Install]
WantedBy=multi-user.target
`;
}

const corosyncHasLeft: readonly Step[] = [
  ...loginHangs,
  withMuster(until('grep -qs "login.service/start" /run/muster/state.json')),
  withMuster(isIn('corosync', 'inactive')),
];
const endsItsStart = [repair, isIn('login', 'inactive')] as const;
const hasRunOnce = ['address.service', 'route.service', 'login.service'].map(startsOnce);

const outlastsCorosync: Life = {
  title: 'pacemaker would not wait for a slow service',
  suites: onDummies.suites,
  config: 'version: 1\nservices: [address, corosync, login, pacemaker]\n',
  site: {
    'route.service': runsOnlyOnce,
    'address.service':
      '[Service]\nType=oneshot\nExecStart=/bin/mkdir /run/address\n[Install]\nWantedBy=multi-user.target\n',
    'login.service': slowLogin(`until test -e /run/repaired; do ${askForTime}; done`),
    'app.service': afterCluster(),
  },
  events: [
    {
      title: 'the cluster starts after it',
      steps: [...corosyncHasLeft, ...endsItsStart],
      wanted: 'up',
      checks: [endsReady, startInOrder('pacemaker', 'app'), ...hasRunOnce],
    },
    {
      title: 'a person starts the cluster',
      steps: [...corosyncHasLeft, 'systemctl start pacemaker', waitFor('app.service'), ...endsItsStart],
      wanted: 'up',
      checks: hasRunOnce,
    },
    {
      title: 'a stop of pacemaker in the first wait counts',
      steps: [
        ...loginHangs,
        withEnable('start', 'pacemaker'),
        'systemctl stop pacemaker',
        withEnable('stop', 'corosync'),
        musterHasEnded,
        ...endsItsStart,
      ],
      wanted: 'down',
      checks: [endsHeld, neverStarts('pacemaker.service')],
    },
    {
      title: 'so does a stop without corosync',
      steps: [
        ...loginHangs,
        withMuster(isIn('corosync', 'inactive')),
        withEnable('start', 'pacemaker'),
        'systemctl stop pacemaker corosync',
        musterHasEnded,
        ...endsItsStart,
      ],
      wanted: 'down',
      checks: [endsHeld, startsOnce('corosync.service')],
    },
    {
      title: 'a stop of the service lasts until its next start',
      steps: [...corosyncHasLeft, ...stopLogin, ...startLogin],
      wanted: 'up',
      checks: [endsReady],
    },
    {
      title: 'the fallback starts the cluster',
      steps: [...corosyncHasLeft, breakMuster, waitFor('app.service'), ...endsItsStart],
      wanted: 'up',
      fallsBack: true,
      checks: hasRunOnce,
    },
  ],
};

const isGuarded: Life = {
  ...outlastsCorosync,
  title: 'a guarded node has a slow service',
  config: `${outlastsCorosync.config}rejoin: { afterUncleanShutdown: hold }\n`,
  files: unitFiles({ 'corosync.service.d/fail.conf': "[Service]\nExecStartPre=/bin/sh -c '! mkdir /run/tried'\n" }),
  events: [
    {
      title: 'a failed first attempt holds no run',
      steps: [...corosyncHasLeft, ...endsItsStart],
      wanted: 'up',
      plain: 'down',
      checks: [endsReady],
    },
  ],
};

const needsCorosync: Life = {
  ...onDummies,
  title: 'a slow service fails without corosync',
  config: 'version: 1\nservices: [corosync, login, pacemaker]\n',
  site: {
    'login.service': slowLogin(
      `for step in $$(seq 50); do systemctl -q is-active corosync || exit; ${askForTime}; done; touch /run/logged-in`,
    ),
  },
  events: [
    { title: 'the second corosync stays for it', steps: [boot, until('test -e /run/logged-in')], ...startsLater },
  ],
};

compareBesideEnable([outlastsCorosync, needsCorosync, isGuarded]);
