/** The fallback requests a parked unit that pulls in another one. */
import { startInOrder, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { breakMuster } from '../../lab/support/beside-enable/fault-steps.ts';
import { bootAndPark, onDummies, parksSoon, withMuster, type Life } from '../../lab/support/beside-enable/life.ts';
import { oneshot } from '../../lab/support/beside-enable/unit-texts.ts';
import { afterCluster, until, withEnable } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const hasImportRun = '/bin/systemctl show -P ExecMainExitTimestamp import | grep -q .';
const outlastsImport = `#!/bin/sh
case $* in start*--job-mode=fail*app.service) /bin/systemctl "$@"; ${until(hasImportRun)}; exit ;; esac
exec /bin/systemctl "$@"
`;

/** Each unit gets a request of its own, because web wants a stopped one. */
const wantedOneshot: Life = {
  ...onDummies,
  title: 'a oneshot between two single requests',
  config: parksSoon,
  site: {
    'cache.service': afterCluster(),
    'web.service': afterCluster('Wants=cache.service'),
    'app.service': afterCluster('Wants=import.service'),
    'import.service': afterCluster('After=app.service').replace('RemainAfterExit=yes\n', ''),
  },
  events: [
    {
      title: 'runs once',
      steps: [
        ...bootAndPark,
        'systemctl stop cache',
        withMuster(node => node.write('/usr/sbin/systemctl', outlastsImport, 0o755)),
        breakMuster,
      ],
      wanted: 'up',
      fallsBack: true,
      checks: [startsOnce('import.service')],
    },
  ],
};

const wantedAheadOfTurn: Life = {
  ...onDummies,
  title: 'a unit that an earlier one wants',
  config: `${parksSoon}fallback: hold\n`,
  site: {
    'app.service': afterCluster('Wants=worker.service', 'Before=queue.service'),
    'queue.service': oneshot({ unit: ['After=pacemaker.service'], start: 'sleep 1' }),
    'worker.service': afterCluster('After=queue.service'),
  },
  events: [
    {
      title: 'keeps its order without the cluster',
      steps: [...bootAndPark, breakMuster, withEnable('stop', 'corosync')],
      wanted: 'down',
      fallsBack: true,
      fallbackMessage: 'because the file has fallback: hold',
      checks: [startInOrder('app', 'queue', 'worker')],
    },
  ],
};

compareBesideEnable([wantedOneshot, wantedAheadOfTurn]);
