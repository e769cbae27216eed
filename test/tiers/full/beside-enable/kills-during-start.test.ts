/** systemd restarts muster in the middle of its work. The next run must know what systemd has forgotten, and go on. */
import { expect } from 'vitest';
import { endsHeld, endsReady, startInOrder, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  boot,
  bootAndPark,
  bootWithoutSan,
  defaultConfig,
  nothingHasStarted,
  onDummies,
  parksSoon,
  sanReturns,
  waitFor,
  withMuster,
  type Check,
} from '../../lab/support/beside-enable/life.ts';
import { bootLate, kill } from '../../lab/support/beside-enable/relayed-life.ts';
import { oneshot, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { afterCluster, until, withEnable } from '../../lab/support/beside-enable/waiting-unit-steps.ts';
import { untilTwoMoreHeartbeats } from '../../lab/support/boot-phases.ts';

/** No unit refers to this one, so systemd unloads it. A second run fails. */
const route = unitFiles({
  'route.service': `[Unit]\nDefaultDependencies=no\n[Service]\nType=oneshot\nExecStart=/bin/sh -c 'echo run >>/run/runs; mkdir /run/route'\n`,
});
const routeRanOnce: Check = async muster => expect(await muster.read('/run/runs')).toBe('run\n');
const nextRunHasBegun = until(`grep -q '"number": *2' /run/muster/state.json`);
const isIn = (unit: string, state: string): string =>
  until(`[ "$(systemctl show -P ActiveState ${unit})" = ${state} ]`);
const musterSeesFailure = until('journalctl -b -u muster | grep -q "route.service.*nothing starts it again"');
const awaitsMark = until('[ -e /run/go-on ] || ! [ -d /run/muster ]');
const restartAndGoOn = withMuster(`${kill} muster; ${nextRunHasBegun}; touch /run/go-on`);

compareBesideEnable([
  {
    ...onDummies,
    title: 'a finished prerequisite',
    config: `${defaultConfig}  route: { unit: route, state: finished, start: true }\ndeadline: 15s\n`,
    files: route,
    events: [
      {
        title: 'stays met after the deadline',
        steps: [...bootLate, withMuster(nextRunHasBegun), sanReturns, waitFor('pacemaker.service')],
        wanted: 'up',
        checks: [routeRanOnce, endsReady],
      },
    ],
  },
  {
    ...onDummies,
    title: 'a finished prerequisite that runs again and fails',
    config: `${defaultConfig}  route: { unit: route, state: finished }\n`,
    files: route,
    events: [
      {
        title: 'is not met after reset-failed',
        steps: [
          ...bootWithoutSan,
          withMuster(`systemctl start route; ${until('grep -qs "^ran route" /run/muster/results')}`),
          withMuster(`! systemctl start route; ${musterSeesFailure}; systemctl reset-failed route`),
          sanReturns,
          withMuster(untilTwoMoreHeartbeats),
          nothingHasStarted,
          withMuster('rmdir /run/route; systemctl start route'),
        ],
        wanted: 'up',
        checks: [endsReady],
      },
    ],
  },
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
    title: 'a finished service before corosync',
    config: 'version: 1\nservices: [route, slow, corosync, pacemaker]\n',
    files: { ...route, ...unitFiles({ 'slow.service': oneshot({ start: awaitsMark }) }) },
    events: [
      {
        title: 'does not run again after a kill',
        steps: [boot, withMuster(isIn('slow', 'activating')), restartAndGoOn],
        wanted: 'up',
        checks: [routeRanOnce, endsReady],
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
    files: unitFiles({
      'corosync.service.d/fail.conf': "[Service]\nExecStartPre=+/bin/sh -c '! mkdir /run/has-failed'\n",
    }),
    events: [
      {
        title: 'does not hold the node',
        steps: [boot, isIn('corosync', 'failed'), restartAndGoOn, withEnable('start', 'pacemaker')],
        wanted: 'up',
        checks: [endsReady],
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
