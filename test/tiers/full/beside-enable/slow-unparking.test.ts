/** A run of muster and muster-unpark.service both request the parked units. */
import { endsReady, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { bootAndPark, onDummies, parksSoon, sanReturns, withMuster } from '../../lab/support/beside-enable/life.ts';
import { kill } from '../../lab/support/beside-enable/relayed-life.ts';
import { afterCluster, until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

/** The script finds this file before the real systemctl. */
const wrapper = '/usr/sbin/systemctl';
const delaysRequest = `#!/bin/sh
case $* in start*--show-transaction*) touch /run/has-decided; ${until('[ -e /run/may-request ]')} ;; esac
exec /bin/systemctl "$@"
`;
const hasEndedOrWaits =
  'cat /run/muster/life >>/run/beats; grep -q ^ended /run/beats || [ $(sort -u /run/beats | wc -l) -gt 2 ]';

compareBesideEnable([
  {
    ...onDummies,
    title: 'muster restarts during the unparking',
    config: parksSoon,
    site: { 'import.service': afterCluster().replace('RemainAfterExit=yes\n', '') },
    files: { [wrapper]: delaysRequest },
    arrange: `chmod +x ${wrapper}`,
    events: [
      {
        title: 'and a oneshot runs once',
        steps: [
          ...bootAndPark,
          withMuster('systemctl kill --kill-who=main -s STOP muster'),
          sanReturns,
          'for unit in corosync pacemaker; do systemctl start --job-mode=ignore-dependencies $unit; done',
          withMuster(`systemctl start --no-block muster-unpark; ${until('[ -e /run/has-decided ]')}; ${kill} muster`),
          withMuster(until('journalctl -b -u muster | grep -q "pacemaker.service: ready"')),
          withMuster(`${until(hasEndedOrWaits)}; touch /run/may-request`),
        ],
        wanted: 'up',
        checks: [startsOnce('import.service'), endsReady],
      },
    ],
  },
]);
