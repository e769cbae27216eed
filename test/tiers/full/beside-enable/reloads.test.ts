/** A reload of systemd takes away the extra time that a starting service has asked for. An enabled node has no reload. */
import { hasState, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { boot, onDummies, parksSoon, sanReturns, waitFor, withMuster } from '../../lab/support/beside-enable/life.ts';
import { usesClusterAfter } from '../../lab/support/beside-enable/unit-texts.ts';
import { afterCluster, until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const database = `[Service]
Type=oneshot
RemainAfterExit=yes
NotifyAccess=all
TimeoutStartSec=2s
ExecStart=/bin/sh -c 'systemd-notify EXTEND_TIMEOUT_USEC=600000000; ${until('test -e /run/recovered')}'
[Install]
WantedBy=multi-user.target
`;
const recover = ['touch /run/recovered', until('[ -z "$(systemctl show -P Job db)" ]')] as const;
const bootAndPark = [
  'rm -f /srv/san',
  boot,
  withMuster(until('test -e /run/muster/unpark && [ -z "$(systemctl show -P Job pacemaker)" ]')),
] as const;
const checks = [hasState('db.service', 'active'), startsOnce('db.service'), startsOnce('app.service')];

compareBesideEnable([
  {
    ...onDummies,
    title: 'a database has asked for more time',
    config: parksSoon,
    site: {
      'db.service': database,
      'app.service': usesClusterAfter('pacemaker.service'),
      // The script would reload systemd for the request of this unit.
      'guests.service': afterCluster('RefuseManualStart=yes'),
    },
    events: [
      {
        title: 'it outlasts parking',
        steps: [...bootAndPark, ...recover, sanReturns],
        wanted: 'up',
        checks,
      },
      {
        title: 'it outlasts the late start too',
        steps: [...bootAndPark, sanReturns, waitFor('app.service'), waitFor('guests.service'), ...recover],
        wanted: 'up',
        checks,
      },
    ],
  },
]);
