/** systemd unloads a finished oneshot that no unit refers to. muster must neither wait for it again nor repeat it. */
import { expect } from 'vitest';
import { endsReady, hasState } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  boot,
  bootWithoutSan,
  defaultConfig,
  nothingHasStarted,
  onDummies,
  sanReturns,
  waitFor,
  withMuster,
  type Check,
  type Life,
} from '../../lab/support/beside-enable/life.ts';
import { bootLate, kill, nextRunHasBegun } from '../../lab/support/beside-enable/relayed-life.ts';
import { oneshot, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { isIn, until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';
import { untilTwoMoreHeartbeats } from '../../lab/support/boot-phases.ts';

/** A second run of this unit fails. */
function routeWith(line = ''): Record<string, string> {
  const start = `ExecStart=/bin/sh -c 'echo run >>/run/runs; mkdir /run/route'`;
  return unitFiles({ 'route.service': `[Unit]\nDefaultDependencies=no\n[Service]\nType=oneshot\n${line}\n${start}\n` });
}

const routeRanOnce: Check = async muster => expect(await muster.read('/run/runs')).toBe('run\n');
const routeIsUnloaded = until('[ -z "$(systemctl list-units --all --no-legend route.service)" ]');
const routeIsRecorded = until('grep -qs "^ran route" /run/muster/results');
const awaitsMark = until('[ -e /run/go-on ] || ! [ -d /run/muster ]');
const freezeMuster = 'systemctl kill --kill-who=main -s STOP muster';
const awaitsRoute = `${defaultConfig}  route: { unit: route, state: finished }\n`;

const staysDown = [sanReturns, withMuster(untilTwoMoreHeartbeats), nothingHasStarted];

function whileMusterIsAway(commands: string): string {
  return `${freezeMuster}; ${commands}; ${routeIsUnloaded}; journalctl --sync; ${kill} muster; ${nextRunHasBegun}`;
}

function livesWith(journal: string, files: Record<string, string>): Life[] {
  return [
    {
      ...onDummies,
      title: `a finished prerequisite, ${journal}`,
      config: `${defaultConfig}  route: { unit: route, state: finished, start: true }\ndeadline: 15s\n`,
      files,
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
      title: `a finished service, ${journal}`,
      config: 'version: 1\nservices: [route, slow, corosync, pacemaker]\n',
      files: { ...files, ...unitFiles({ 'slow.service': oneshot({ start: awaitsMark }) }) },
      events: [
        {
          title: 'does not run again after a kill',
          steps: [
            boot,
            withMuster(`${isIn('slow', 'activating')}; ${kill} muster; ${nextRunHasBegun}; touch /run/go-on`),
          ],
          wanted: 'up',
          checks: [routeRanOnce, endsReady],
        },
      ],
    },
    {
      ...onDummies,
      title: `a second run of a prerequisite, ${journal}`,
      config: awaitsRoute,
      files,
      events: [
        {
          title: 'counts after a kill if only the first has failed',
          steps: [
            ...bootWithoutSan,
            withMuster(`mkdir /run/route; systemctl start route || rmdir /run/route; ${nextRunHasBegun}`),
            withMuster(untilTwoMoreHeartbeats),
            withMuster(`systemctl start route; ${routeIsRecorded}`),
            withMuster(`${routeIsUnloaded}; ${kill} muster; ${until(`grep -q '"number": *3' /run/muster/state.json`)}`),
            sanReturns,
          ],
          wanted: 'up',
          checks: [endsReady],
        },
        {
          title: 'counts if it fails, even after reset-failed',
          steps: [
            ...bootWithoutSan,
            withMuster(`systemctl start route; ${routeIsRecorded}`),
            withMuster('! systemctl start route'),
            withMuster(until('journalctl -b -u muster | grep -q "route.service.*nothing starts it again"')),
            withMuster('systemctl reset-failed route'),
            ...staysDown,
            withMuster('rmdir /run/route; systemctl start route'),
          ],
          wanted: 'up',
          checks: [endsReady],
        },
      ],
    },
  ];
}

const quietSystemd = { '/etc/systemd/system.conf.d/quiet.conf': '[Manager]\nLogLevel=notice\n' };

compareBesideEnable([
  ...livesWith('in the journal', routeWith()),
  ...livesWith('with a quiet systemd', { ...routeWith(), ...quietSystemd }),
  {
    ...onDummies,
    title: 'a prerequisite that muster has not seen',
    config: awaitsRoute,
    files: routeWith("ExecCondition=/bin/sh -c '! [ -e /run/skip ]'"),
    events: [
      {
        title: 'is met if it has finished',
        steps: [...bootWithoutSan, withMuster(whileMusterIsAway('systemctl start route')), sanReturns],
        wanted: 'up',
        checks: [routeRanOnce, endsReady],
      },
      {
        title: 'is met for a typed run too',
        steps: [withMuster('muster down; muster check; muster up')],
        wanted: 'up',
        checks: [routeRanOnce, endsReady],
      },
      {
        title: 'is unmet if it has failed since',
        steps: [
          ...bootWithoutSan,
          withMuster(whileMusterIsAway('systemctl start route; systemctl start route || systemctl reset-failed route')),
          ...staysDown,
          withMuster('rmdir /run/route; systemctl start route'),
        ],
        wanted: 'up',
      },
      {
        title: 'is unmet if systemd has skipped it',
        steps: [
          ...bootWithoutSan,
          withMuster(whileMusterIsAway('touch /run/skip; systemctl start route')),
          ...staysDown,
          withMuster('rm /run/skip; systemctl start route'),
        ],
        wanted: 'up',
      },
    ],
  },
  {
    ...onDummies,
    title: 'a prerequisite whose work a stop has undone',
    config: 'version: 1\nprerequisites:\n  store: { unit: store, state: finished, start: true }\n',
    files: unitFiles({ 'store.service': oneshot({ unit: ['DefaultDependencies=no'] }) }),
    events: [
      {
        title: 'starts again',
        steps: [boot, withMuster(`${isIn('muster', 'active')}; muster down; systemctl stop store; muster up`)],
        wanted: 'up',
        checks: [hasState('store.service', 'active')],
      },
    ],
  },
  {
    ...onDummies,
    title: 'a service that finishes between two runs',
    config: 'version: 1\nservices: [route, corosync, pacemaker]\n',
    files: {
      ...routeWith(`ExecStartPost=/bin/sh -c '${awaitsMark}'`),
      ...unitFiles({
        'muster.service.d/pause.conf': `[Service]\nExecStopPost=+/bin/sh -c 'touch /run/go-on; ${routeIsUnloaded}'\n`,
      }),
    },
    events: [
      {
        title: 'does not run again',
        steps: [boot, withMuster(`${until('[ -d /run/route ]')}; ${kill} muster; ${nextRunHasBegun}`)],
        wanted: 'up',
        checks: [routeRanOnce, endsReady],
      },
    ],
  },
]);
