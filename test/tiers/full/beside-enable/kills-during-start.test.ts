/** systemd restarts muster in the middle of its work. The next run must go on where the last one has ended. */
import { expect } from 'vitest';
import { endsHeld, endsReady, onBoth, startInOrder, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { breakMuster, repairMuster } from '../../lab/support/beside-enable/fault-steps.ts';
import {
  boot,
  bootAndPark,
  onDummies,
  parksSoon,
  sanReturns,
  withMuster,
} from '../../lab/support/beside-enable/life.ts';
import { kill, nextRunHasBegun } from '../../lab/support/beside-enable/relayed-life.ts';
import { oneshot, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { afterCluster, isIn, until, withEnable } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const awaitsMark = until('[ -e /run/go-on ] || ! [ -d /run/muster ]');
const restartAndGoOn = withMuster(`${kill} muster; ${nextRunHasBegun}; touch /run/go-on`);
const corosyncFailsOnce = unitFiles({
  'corosync.service.d/fail.conf': "[Service]\nExecStartPre=+/bin/sh -c '! mkdir /run/has-failed'\n",
});

compareBesideEnable([
  {
    ...onDummies,
    title: 'a kill between the daemons',
    config: 'version: 1\nservices: [corosync, { unit: middle, attempts: 1 }, pacemaker]\n',
    site: {
      'middle.service': oneshot({
        unit: ['After=corosync.service', 'Before=pacemaker.service'],
        start: `${awaitsMark}; false`,
        install: 'RequiredBy=pacemaker.service',
      }),
    },
    events: [
      {
        title: 'leaves no lone corosync if pacemaker cannot start',
        steps: [boot, withMuster(isIn('middle', 'activating')), restartAndGoOn],
        wanted: 'down',
        plain: 'alone',
      },
    ],
  },
  {
    ...onDummies,
    title: "somebody's corosync after a failed start",
    config:
      'version: 1\nservices: [{ unit: corosync, backoff: { initial: 1min, max: 1min } }, { unit: middle, attempts: 1 }, pacemaker]\n',
    files: {
      ...corosyncFailsOnce,
      ...unitFiles({ 'middle.service': oneshot({ start: 'false' }) }),
    },
    events: [
      {
        title: 'keeps running if pacemaker cannot start',
        steps: [
          boot,
          isIn('corosync', 'failed'),
          withMuster(
            `${until('journalctl -b -u muster | grep -q "corosync.service: next attempt"')}; systemctl kill --kill-who=main -s STOP muster`,
          ),
          'systemctl start corosync',
          withMuster(`${kill} muster; ${nextRunHasBegun}; ${isIn('muster', 'failed')}`),
          'systemctl start pacemaker',
        ],
        wanted: 'up',
        checks: [onBoth(async node => expect((await node.unit('corosync.service')).activeExit).toBe(0))],
      },
    ],
  },
  {
    ...onDummies,
    title: 'a service that dies below pacemaker',
    config: `${parksSoon}services: [helper, corosync, pacemaker, slow, agent]\n`,
    site: {
      'helper.service': '[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n',
      'slow.service': oneshot({ unit: ['After=pacemaker.service'], start: awaitsMark }),
      'agent.service': afterCluster('After=slow.service'),
    },
    events: [
      {
        title: 'keeps no later one down after a kill',
        steps: [
          ...bootAndPark,
          sanReturns,
          withMuster(`${isIn('slow', 'activating')}; systemctl kill --kill-who=main -s STOP muster`),
          `${kill} helper`,
          restartAndGoOn,
        ],
        wanted: 'up',
        checks: [startInOrder('pacemaker', 'slow', 'agent'), startsOnce('helper.service')],
      },
    ],
  },
  {
    ...onDummies,
    title: 'a kill between two attempts of corosync',
    config:
      'version: 1\nrejoin: { afterUncleanShutdown: hold }\nservices: [{ unit: corosync, backoff: { initial: 1min, max: 1min } }, pacemaker]\n',
    files: corosyncFailsOnce,
    events: [
      {
        title: 'does not hold the node',
        steps: [boot, isIn('corosync', 'failed'), restartAndGoOn, withEnable('start', 'pacemaker')],
        wanted: 'up',
        checks: [endsReady],
      },
      {
        title: 'nor does a restart of muster',
        steps: [
          boot,
          isIn('corosync', 'failed'),
          withMuster('systemctl restart --no-block muster'),
          withEnable('start', 'pacemaker'),
        ],
        wanted: 'up',
        checks: [endsReady],
      },
      {
        title: 'nor does muster up',
        steps: [boot, isIn('corosync', 'failed'), withMuster('muster up'), withEnable('start', 'pacemaker')],
        wanted: 'up',
      },
      {
        title: 'nor does the fallback, if muster cannot run again',
        steps: [boot, isIn('corosync', 'failed'), breakMuster, withEnable('start', 'pacemaker'), repairMuster],
        wanted: 'up',
        fallsBack: true,
      },
    ],
  },
  {
    ...onDummies,
    title: 'a crash of corosync between two runs',
    config: 'version: 1\nrejoin: { afterUncleanShutdown: hold }\nservices: [corosync, slow, pacemaker]\n',
    files: unitFiles({ 'slow.service': oneshot({ start: awaitsMark }) }),
    events: [
      {
        title: 'holds the node',
        steps: [
          boot,
          withMuster(`${isIn('slow', 'activating')}; systemctl kill --kill-who=main -s STOP muster`),
          withMuster(`${kill} corosync; ${isIn('corosync', 'failed')}`),
          restartAndGoOn,
          withEnable('stop', 'pacemaker', 'corosync'),
        ],
        wanted: 'down',
        checks: [endsHeld],
      },
    ],
  },
]);
