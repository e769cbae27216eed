/** The boot ends without the cluster. When the cluster starts later, the work of the boot is done, and none of it twice. */
import { expect } from 'vitest';
import { bootHasEnded, bootWaits, untilTwoMoreHeartbeats } from '../../boot-phases.ts';
import { readReport } from '../../site.ts';
import { neverStarts, onBoth, startInOrder, startsOnce } from '../checks.ts';
import { boot, nothingHasStarted, sanReturns, waitFor, withMuster, type Life } from '../life.ts';
import { bootInto, configFor } from '../phase-steps.ts';
import { oneshot, runsOnlyOnce, unitFiles, usesClusterAfter } from '../unit-texts.ts';
import { until } from '../waiting-unit-steps.ts';

const conf = '/etc/corosync/corosync.conf';
const app = { 'app.service': usesClusterAfter('pacemaker.service') };
const inOrder = startInOrder('corosync', 'pacemaker', 'app');
const countingCorosync = '#!/bin/sh\n/usr/sbin/corosync "$@"\nstatus=$?\necho >>/run/checks\nexit $status\n';
/** The pause before the next `corosync -t` is longest then. */
const untilCheckFailsAgain = `rm /run/checks; ${until('[ -e /run/checks ]')}`;

export const lateStartLives: readonly Life[] = [
  {
    title: 'a finished oneshot that corosync requires',
    lab: { daemons: 'dummy' },
    config: configFor(bootHasEnded),
    site: { ...app, 'route.service': runsOnlyOnce },
    events: [
      {
        title: 'muster starts the parked cluster',
        steps: [...bootInto(bootHasEnded), sanReturns],
        wanted: 'up',
        checks: [startsOnce('route.service'), inOrder],
      },
      {
        title: 'a person starts the parked cluster',
        steps: [
          ...bootInto(bootHasEnded),
          withMuster('systemctl start corosync; systemctl start pacemaker'),
          sanReturns,
        ],
        wanted: 'up',
        checks: [startsOnce('route.service'), inOrder],
      },
    ],
  },
  {
    title: 'a mistake in corosync.conf',
    lab: { daemons: 'dummy' },
    config: configFor(bootWaits),
    site: app,
    files: unitFiles({
      'alarm.service': oneshot({}),
      'corosync.service.d/alarm.conf': '[Unit]\nOnFailure=alarm.service\n',
    }),
    events: [
      {
        title: 'a boot fails corosync.service and runs its hook',
        steps: [
          `sed -i 's/version: 2/version: 9/' ${conf}`,
          boot,
          waitFor('alarm.service'),
          withMuster(untilTwoMoreHeartbeats),
        ],
        wanted: 'down',
        keepsWaiting: true,
        checks: [
          startsOnce('corosync.service'),
          startsOnce('alarm.service'),
          neverStarts('pacemaker.service'),
          onBoth(async (node, which) => {
            expect(await node.unit('corosync.service'), which).toMatchObject({ activeState: 'failed' });
            expect(await node.waitForBoot(), which).toBe('degraded');
          }),
        ],
      },
      {
        title: 'the file is corrected',
        steps: [
          `sed -i 's/version: 9/version: 2/' ${conf}`,
          async (node, way) => way === 'enable' && (await node.systemctl('start', 'pacemaker', 'app')),
        ],
        wanted: 'up',
        checks: [inOrder],
      },
    ],
  },
  {
    title: 'a folder of corosync that comes with the SAN',
    lab: { daemons: 'dummy' },
    config: configFor(bootHasEnded),
    site: app,
    files: { '/usr/local/sbin/corosync': countingCorosync },
    arrange: 'chmod +x /usr/local/sbin/corosync',
    events: [
      {
        title: 'the units after the cluster keep waiting',
        steps: [
          withMuster(`printf 'logging {\\nto_logfile: yes\\nlogfile: /srv/san/corosync.log\\n}\\n' >>${conf}`),
          ...bootInto(bootHasEnded),
          withMuster(untilTwoMoreHeartbeats),
          withMuster(untilCheckFailsAgain),
          'mkdir /srv/san',
        ],
        wanted: 'up',
        checks: [startsOnce('app.service'), inOrder],
      },
    ],
  },
  {
    title: 'a hold after a crash',
    lab: { daemons: 'dummy' },
    config: `${configFor(bootWaits)}rejoin: { afterUncleanShutdown: hold }\n`,
    site: app,
    events: [
      {
        title: 'muster release also starts the unit that has failed without the cluster',
        steps: [
          boot,
          waitFor('app.service'),
          withMuster(waitFor('muster.service')),
          node => node.crash(),
          node => node.boot(),
          withMuster(async node => {
            for (const unit of ['muster.service', 'app.service']) await node.waitForUnit(unit, 'failed');
            expect(await readReport(node)).toMatchObject({ outcome: 'held' });
          }),
          waitFor('multi-user.target'),
          nothingHasStarted,
          withMuster('muster release'),
        ],
        wanted: 'up',
        checks: [inOrder],
      },
    ],
  },
];
