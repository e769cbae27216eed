/** A typed `muster up` has taken over the wait of the boot, and then cannot finish it. */
import { endsReady, startInOrder, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  bootAndPark,
  bootWithoutSan,
  onDummies,
  parksSoon,
  sanReturns,
  waitFor,
  withMuster,
} from '../../lab/support/beside-enable/life.ts';
import { oneshot, runsOnlyOnce, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { afterCluster, isIn, until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const typeMusterUp = 'setsid muster up </dev/null >/run/typed.log 2>&1 & echo $! >/run/typed.pid';
/** In its own namespace, the run gets the number that a unit has on the node. That unit ends at muster's first signal. */
const typeMusterUpInNamespace = `systemd-run --unit=bystander -p Type=notify -p NotifyAccess=all \\
  sh -c 'trap exit URG; systemd-notify --ready; while sleep 0.1; do :; done'
choose="unshare --mount-proc sysctl kernel.ns_last_pid=$(($(systemctl show -P MainPID bystander) - 1))"
setsid unshare --pid --fork sh -ec "$choose; muster up; true" </dev/null >/dev/null 2>&1 &`;
const signalTypedRun = (name: string): string => `kill -s ${name} "$(cat /run/typed.pid)"`;
const takesOver = withMuster(`${typeMusterUp}; ${until('grep -q heartbeats /run/muster/lock')}`);

const failsFiveTimes = `[Unit]
StartLimitIntervalSec=0
[Service]
Restart=on-failure
RestartSec=3s
ExecStartPre=/bin/sh -c 'echo >>/run/tries; [ $$(wc -l </run/tries) -gt 5 ]'
`;

compareBesideEnable([
  {
    ...onDummies,
    title: 'a typed run during the wait',
    files: unitFiles({
      'muster.service.d/pause.conf': `[Service]\nExecStopPost=/bin/sh -c '${until('! test -e /run/stop-pauses')}'\n`,
    }),
    events: [
      {
        title: 'it is killed while muster.service stops for it',
        steps: [
          ...bootWithoutSan,
          withMuster(`touch /run/stop-pauses; ${typeMusterUp}; ${isIn('muster', 'deactivating')}`),
          withMuster(`${signalTypedRun('KILL')}; rm /run/stop-pauses`),
          sanReturns,
          waitFor('pacemaker.service'),
          withMuster(waitFor('muster.service')),
        ],
        wanted: 'up',
        checks: [endsReady],
      },
      {
        title: 'it answers muster.service, and starts the cluster',
        steps: [
          ...bootWithoutSan,
          withMuster(`${typeMusterUp}; ${until(`grep -q '"heartbeats":2' /run/muster/lock`)}`),
          sanReturns,
          waitFor('pacemaker.service'),
          withMuster(waitFor('muster.service')),
        ],
        wanted: 'up',
        checks: [endsReady],
      },
      {
        title: 'it runs in a pid namespace, and no other process gets its signals',
        steps: [
          ...bootWithoutSan,
          withMuster(typeMusterUpInNamespace),
          withMuster(until('systemctl show -P StatusText muster | grep -q "another run"')),
          sanReturns,
          waitFor('pacemaker.service'),
          withMuster(waitFor('muster.service')),
          withMuster('systemctl is-active bystander'),
        ],
        wanted: 'up',
        checks: [endsReady],
      },
      {
        title: 'it freezes',
        steps: [
          ...bootWithoutSan,
          withMuster(`${typeMusterUp}; ${until('grep -q heartbeats /run/muster/lock')}; ${signalTypedRun('STOP')}`),
          sanReturns,
          waitFor('pacemaker.service', 200_000),
          withMuster(waitFor('muster.service')),
        ],
        wanted: 'up',
        checks: [endsReady],
      },
    ],
  },
  {
    ...onDummies,
    title: 'a typed run with a file that lacks a service',
    config: `${parksSoon}services: [corosync, pacemaker, app]\n`,
    files: { '/root/other.yaml': 'version: 1\n' },
    site: { 'app.service': afterCluster(), 'front.service': oneshot({ unit: ['After=app.service'] }) },
    events: [
      {
        title: 'starts no unit ahead of that service',
        steps: [...bootAndPark, withMuster('muster up --config /root/other.yaml'), waitFor('front.service')],
        wanted: 'up',
        checks: [startsOnce('front.service'), startInOrder('pacemaker', 'app', 'front')],
      },
    ],
  },
  {
    ...onDummies,
    title: 'a typed run beside a pacemaker that fails five times',
    files: unitFiles({ 'pacemaker.service.d/fails.conf': failsFiveTimes }),
    events: [
      {
        title: 'it leaves pacemaker to its restarts',
        steps: [...bootWithoutSan, takesOver, sanReturns, waitFor('pacemaker.service')],
        wanted: 'up',
      },
    ],
  },
  {
    ...onDummies,
    title: 'a typed run with a service between the daemons',
    config: `${parksSoon}services: [route, corosync, between, pacemaker]\n`,
    site: {
      'route.service': runsOnlyOnce.replace('RequiredBy=corosync.service', 'WantedBy=multi-user.target'),
      'between.service': oneshot({
        unit: ['After=corosync.service', 'Before=pacemaker.service'],
        start: until('! test -e /run/pauses'),
      }),
    },
    events: [
      {
        title: 'after its end, no oneshot runs again',
        steps: [
          ...bootAndPark,
          withMuster('touch /run/pauses'),
          takesOver,
          sanReturns,
          withMuster(`${isIn('between', 'activating')}; ${signalTypedRun('TERM')}`),
          withMuster(`${until(`grep -q '"boot"' /run/muster/lock`)}; rm /run/pauses`),
          waitFor('pacemaker.service'),
        ],
        wanted: 'up',
        checks: [startsOnce('route.service')],
      },
    ],
  },
]);
