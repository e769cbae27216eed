/** More units wait than the bus takes calls at a time. corosync waits for the script, so its work has to stay small. */
import { expect } from 'vitest';
import { manualInstallPaths } from '../../../../../../src/commands/install/layout.ts';
import { bootHasEnded, bootWaits } from '../../boot-phases.ts';
import { startInOrder } from '../checks.ts';
import { onDummies, sanReturns, type Check, type Life } from '../life.ts';
import { bootInto, configFor } from '../phase-steps.ts';
import { oneshot, unitFiles } from '../unit-texts.ts';
import { afterCluster, musterHasEnded, startWithoutMuster, withEnable } from '../waiting-unit-steps.ts';

const apps = Array.from({ length: 150 }, (_, index) => `app${index}.service`);
const site = {
  ...Object.fromEntries(apps.map(unit => [unit, afterCluster('Requires=pacemaker.service')])),
  'cache.service': oneshot({}),
  'shop.service': afterCluster('Wants=cache.service'),
};
const inOrder = ['app0', 'app149', 'shop'].map(unit => startInOrder('pacemaker', unit));

const logsItsCalls = `[Service]
ExecStart=
ExecStart=/bin/sh -c 'systemctl() { echo "$$*" >>/run/calls; command systemctl "$$@"; }; . "$$0"' ${manualInstallPaths.fallback} unpark
`;

const sharesCalls: Check = async muster =>
  expect((await muster.read('/run/calls')).split('\n').length).toBeLessThan(apps.length / 3);

const asksLittleForEachUnit: Check = async muster =>
  expect((await muster.read('/run/calls')).match(/app0\./g)?.length).toBeLessThan(20);

const timesOut: Life = {
  title: 'a muster-unpark.service that times out',
  ...onDummies,
  config: `${configFor(bootHasEnded)}services: [corosync, pacemaker, db]\n`,
  site: {
    'db.service': afterCluster(),
    'shop.service': afterCluster('After=db.service', 'Requires=db.service'),
  },
  files: unitFiles({
    'muster-unpark.service.d/slow.conf': '[Service]\nExecStart=\nExecStart=/bin/sleep infinity\nTimeoutStartSec=1s\n',
  }),
  events: Object.entries({ muster: [sanReturns], hand: startWithoutMuster }).map(([starter, steps]) => ({
    title: `leaves no unit down in a start by ${starter}`,
    steps: [...bootInto(bootHasEnded), ...steps],
    wanted: 'up',
    checks: [startInOrder('pacemaker', 'db', 'shop')],
  })),
};

export const largeSiteLives: readonly Life[] = [
  timesOut,
  {
    title: '150 parked units',
    ...onDummies,
    config: configFor(bootHasEnded),
    site,
    files: unitFiles({ 'muster-unpark.service.d/log.conf': logsItsCalls }),
    events: [
      {
        title: 'all start after pacemaker, and share their calls of systemctl',
        steps: [...bootInto(bootHasEnded), sanReturns],
        wanted: 'up',
        checks: [...inOrder, sharesCalls],
      },
      {
        title: 'a stopped dependency does not make each request check all units',
        steps: [...bootInto(bootHasEnded), 'systemctl stop cache', sanReturns],
        wanted: 'up',
        checks: [...inOrder, asksLittleForEachUnit],
      },
    ],
  },
  {
    title: '150 queued units',
    ...onDummies,
    config: configFor(bootWaits),
    site,
    events: [
      {
        title: 'a stop of all of them counts for each',
        steps: [...bootInto(bootWaits), `systemctl stop ${apps.join(' ')}`, sanReturns],
        wanted: 'up',
      },
      {
        title: 'a stop of the cluster costs none its start',
        steps: [
          ...bootInto(bootWaits),
          'systemctl stop pacemaker corosync',
          musterHasEnded,
          'systemctl start pacemaker',
          withEnable('start', ...apps),
        ],
        wanted: 'up',
      },
    ],
  },
];
