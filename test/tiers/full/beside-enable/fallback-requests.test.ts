/** The fallback requests a parked unit that pulls in another one. */
import { expect } from 'vitest';
import { startInOrder, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { cutShort } from '../../lab/support/beside-enable/events/fallback.ts';
import { breakMuster, repairMuster } from '../../lab/support/beside-enable/fault-steps.ts';
import {
  bootAndPark,
  onDummies,
  parksSoon,
  withMuster,
  type Check,
  type Life,
} from '../../lab/support/beside-enable/life.ts';
import { oneshot, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { afterCluster, until, withEnable } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const hasImportRun = '/bin/systemctl show -P ExecMainExitTimestamp import | grep -q .';
const isImportHeld = '/bin/systemctl list-jobs --full | grep -q muster-look-at-';
/** After the request for app, import gets the time to run unless something holds its job. */
const outlastsImport = `#!/bin/sh
case $* in start*--job-mode=fail*app.service) /bin/systemctl "$@"; ${until(`${hasImportRun} || ${isImportHeld}`)}; exit ;; esac
exec /bin/systemctl "$@"
`;

/** Each unit gets a request of its own if cache is stopped. */
const webWantsCache = { 'cache.service': afterCluster(), 'web.service': afterCluster('Wants=cache.service') };

const wantedOneshot: Life = {
  ...onDummies,
  title: 'a oneshot between two single requests',
  config: parksSoon,
  site: {
    ...webWantsCache,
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

const killsFallback = `#!/bin/sh
case $* in start*--job-mode=fail*app.service)
  rm "$0"; ln -s /bin/systemctl "$0"; /bin/systemctl "$@"; exec /bin/systemctl kill -s KILL muster-fallback ;;
esac
exec /bin/systemctl "$@"
`;

const holderEndsByItself: Check = async muster => {
  expect(await muster.journal()).toMatch(/Finished .*Wait for the requests of the parked units/);
  expect(await muster.execChecked(['ls', '/run/systemd/system'])).not.toContain('muster-look-at-');
};

const killBetweenRequests: Life = {
  ...wantedOneshot,
  title: 'a kill of the fallback between two requests',
  events: [
    {
      title: 'leaves no job held',
      steps: [
        ...bootAndPark,
        'systemctl stop cache',
        withMuster(node => node.write('/usr/sbin/systemctl', killsFallback, 0o755)),
        withMuster(
          `${cutShort}; systemctl kill --kill-who=main -s KILL muster; ${until('test -L /usr/sbin/systemctl')}`,
        ),
      ],
      wanted: 'up',
      checks: [startsOnce('import.service'), holderEndsByItself],
    },
  ],
};

/** The name has a backslash, as that of a mount may have. The unit fails if it starts ahead of its order. */
const worker = String.raw`mail\x2dworker`;

const wantedAheadOfTurn: Life = {
  ...onDummies,
  title: 'a unit that an earlier one wants',
  config: `${parksSoon}fallback: hold\n`,
  files: unitFiles({
    [`${worker}.service`]: oneshot({ unit: ['After=queue.service'], start: 'systemctl is-active queue' }),
  }),
  arrange: `systemctl enable '${worker}.service'`,
  site: {
    ...webWantsCache,
    'app.service': afterCluster(`Wants=${worker}.service`, 'Before=queue.service'),
    'queue.service': oneshot({ unit: ['After=pacemaker.service'], start: 'sleep 1' }),
  },
  events: [
    { title: 'keeps its order without the cluster', stops: [] },
    { title: 'also with a request for each unit', stops: ['systemctl stop cache'] },
  ].map(({ title, stops }) => ({
    title,
    steps: [repairMuster, ...bootAndPark, ...stops, breakMuster, withEnable('stop', 'corosync')],
    wanted: 'down',
    fallsBack: true,
    fallbackMessage: 'because the file has fallback: hold',
    checks: [startInOrder('app', 'queue', worker)],
  })),
};

compareBesideEnable([wantedOneshot, killBetweenRequests, wantedAheadOfTurn]);
