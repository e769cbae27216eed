/** A reload makes systemd forget parts of a start that is under way. An enabled node has no reload. */
import { hasState, onBoth, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  boot,
  onDummies,
  parksSoon,
  sanReturns,
  waitFor,
  withMuster,
  type Check,
  type Life,
} from '../../lab/support/beside-enable/life.ts';
import { usesClusterAfter } from '../../lab/support/beside-enable/unit-texts.ts';
import { afterCluster, until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const untilRecovered = until('test -e /run/recovered');
const recover = ['touch /run/recovered', until('[ -z "$(systemctl show -P Job db)" ]')] as const;
const parkDuringStart = [
  'rm -f /srv/san',
  boot,
  withMuster(until('test -e /run/muster/unpark && [ -z "$(systemctl show -P Job pacemaker)" ]')),
] as const;
const startCluster = [sanReturns, waitFor('app.service'), waitFor('guests.service')] as const;

function withDatabase(title: string, settings: readonly string[], ...furtherChecks: readonly Check[]): Life {
  const checks = [
    hasState('db.service', 'active'),
    startsOnce('db.service'),
    startsOnce('app.service'),
    ...furtherChecks,
  ];
  return {
    ...onDummies,
    title,
    config: parksSoon,
    site: {
      'db.service': ['[Service]', ...settings, '[Install]', 'WantedBy=multi-user.target', ''].join('\n'),
      'app.service': usesClusterAfter('pacemaker.service'),
      // The script would reload systemd for the request of this unit.
      'guests.service': afterCluster('RefuseManualStart=yes'),
    },
    events: [
      { title: 'it outlasts parking', steps: [...parkDuringStart, ...recover, sanReturns], wanted: 'up', checks },
      {
        title: 'it outlasts the late start too',
        steps: [...parkDuringStart, ...startCluster, ...recover],
        wanted: 'up',
        checks,
      },
    ],
  };
}

const oneshot = ['Type=oneshot', 'RemainAfterExit=yes'];
const asksForTime = withDatabase('a database has asked for more time', [
  ...oneshot,
  'NotifyAccess=all',
  'TimeoutStartSec=2s',
  `ExecStart=/bin/sh -c 'systemd-notify EXTEND_TIMEOUT_USEC=600000000; ${untilRecovered}'`,
]);
const forks = withDatabase('a daemon writes its PID file late', [
  'Type=forking',
  'PIDFile=/run/db.pid',
  `ExecStart=/bin/sh -c '(${untilRecovered}; sleep infinity & echo $$! >/run/db.pid) &'`,
]);
const hasRelativeCommand = withDatabase(
  'a command has no absolute path',
  [...oneshot, `ExecStart=sh -c '${untilRecovered}'`, 'ExecStart=/bin/touch /run/second-line'],
  onBoth(async node => void (await node.execChecked(['test', '-e', '/run/second-line']))),
);

compareBesideEnable([asksForTime, forks, { ...hasRelativeCommand, suites: ['bullseye'] }]);
