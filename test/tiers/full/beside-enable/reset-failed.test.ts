/** `systemctl reset-failed` clears failures and counts of restarts. It is no request to start or stop anything. */
import { endsHeld, endsReady, hasState, neverStarts, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { cutShort } from '../../lab/support/beside-enable/events/fallback.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { repairMuster, breakMuster } from '../../lab/support/beside-enable/fault-steps.ts';
import {
  boot,
  bootAndPark,
  defaultConfig,
  onDummies,
  parksSoon,
  sanReturns,
  waitFor,
  withMuster,
} from '../../lab/support/beside-enable/life.ts';
import { onlyPacemakerStops } from '../../lab/support/beside-enable/node-state.ts';
import { kill } from '../../lab/support/beside-enable/relayed-life.ts';
import { oneshot, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { musterHasEnded, until, withEnable } from '../../lab/support/beside-enable/waiting-unit-steps.ts';
import { untilTwoMoreHeartbeats } from '../../lab/support/boot-phases.ts';

const stopUnseen = [
  ...bootAndPark,
  withMuster('systemctl kill --kill-who=main -s STOP muster'),
  'systemctl stop pacemaker corosync',
  sanReturns,
];
const timeToReact = withMuster(untilTwoMoreHeartbeats);
const stopEndsInFailure = `[Service]
ExecStart=/bin/sleep infinity
ExecStop=/bin/false
[Install]
WantedBy=multi-user.target
`;

compareBesideEnable([
  {
    ...onDummies,
    title: 'a reset as muster restarts',
    config: parksSoon,
    files: unitFiles({
      'muster.service.d/reset.conf': '[Service]\nExecStartPre=+/bin/systemctl reset-failed muster\n',
    }),
    events: [
      {
        title: 'keeps a stop',
        steps: [...stopUnseen, withMuster(`${kill} muster`), musterHasEnded],
        wanted: 'down',
        checks: [neverStarts('corosync.service'), endsHeld],
      },
      {
        title: 'but a start by hand undoes it',
        steps: [withMuster('systemctl start muster'), withEnable('start', 'pacemaker')],
        wanted: 'up',
        checks: [endsReady],
      },
      {
        title: 'keeps a stop for the fallback',
        steps: [...stopUnseen, breakMuster, repairMuster],
        wanted: 'down',
        fallsBack: true,
        fallbackMessage: 'because somebody has stopped it',
        checks: [neverStarts('corosync.service')],
      },
    ],
  },
  {
    ...onDummies,
    title: 'a restart by hand between crashes',
    config: parksSoon,
    events: [
      {
        title: 'undoes a stop for the fallback',
        steps: [
          ...stopUnseen,
          withMuster(`${cutShort}; ${kill} muster`),
          // systemd would merge the request with an automatic restart, so it comes right after one.
          withMuster(
            `${until('[ "$(systemctl show -P NRestarts muster)" -ge 7 ]')}; systemctl restart --no-block muster`,
          ),
          withEnable('start', 'pacemaker'),
          musterHasEnded,
          repairMuster,
        ],
        wanted: 'up',
        fallsBack: true,
      },
    ],
  },
  {
    ...onDummies,
    // An older systemd logs the same entries for this start as for its own restart.
    suites: ['trixie'],
    title: 'a start by hand during RestartSec=',
    config: parksSoon,
    files: unitFiles({ 'muster.service.d/pause.conf': '[Service]\nRestartSec=1h\n' }),
    events: [
      {
        title: 'undoes a stop',
        steps: [
          ...stopUnseen,
          withMuster(`${kill} muster; ${until('[ "$(systemctl show -P SubState muster)" = auto-restart ]')}`),
          withMuster('systemctl start muster'),
          withEnable('start', 'pacemaker'),
        ],
        wanted: 'up',
        checks: [endsReady],
      },
    ],
  },
  {
    ...onDummies,
    title: 'a reset after a kill of the fallback',
    config: parksSoon,
    files: unitFiles({ 'maintenance.service': oneshot({ unit: ['Conflicts=pacemaker.service'] }) }),
    events: [
      {
        title: 'keeps a conflict',
        steps: [
          ...bootAndPark,
          'systemctl start maintenance',
          withMuster(`${kill} muster-fallback`),
          timeToReact,
          'systemctl reset-failed',
          sanReturns,
        ],
        ...onlyPacemakerStops,
        checks: [neverStarts('pacemaker.service'), endsHeld],
      },
    ],
  },
  {
    ...onDummies,
    title: 'a reset of a stopped prerequisite',
    config: `${defaultConfig}  virt: { unit: virt.service }\nbootWait: 3s\n`,
    site: {
      'virt.socket': '[Socket]\nListenStream=/run/virt\n[Install]\nWantedBy=sockets.target\n',
      'virt.service': stopEndsInFailure,
    },
    events: [
      {
        title: 'does not start it',
        steps: [
          ...bootAndPark,
          'systemctl stop virt.service',
          timeToReact,
          withMuster(`${kill} muster`),
          timeToReact,
          'systemctl reset-failed',
          timeToReact,
          withMuster('muster skip virt'),
          sanReturns,
        ],
        wanted: 'up',
        checks: [startsOnce('virt.service')],
      },
    ],
  },
  {
    ...onDummies,
    title: 'a reset of a failed pacemaker',
    files: unitFiles({
      'pacemaker.service.d/zz-child.conf':
        "[Service]\nRestart=no\nExecStartPost=/bin/sh -c 'sleep infinity & echo $$! >/run/child'\n",
    }),
    events: [
      {
        title: 'does not hide its processes',
        steps: [
          boot,
          waitFor('pacemaker.service'),
          withMuster(waitFor('muster.service')),
          `${kill} pacemaker; ${until('systemctl -q is-failed pacemaker')}; systemctl reset-failed`,
          withMuster('muster down 2>&1 | tr -s "\\n " " " | grep "processes of it are left"'),
          'kill $(cat /run/child); systemctl start pacemaker pcsd',
        ],
        wanted: 'up',
        checks: [startsOnce('corosync.service')],
      },
    ],
  },
  {
    ...onDummies,
    title: 'a reset of a failed earlier oneshot',
    config: `${defaultConfig}services: [{ unit: prepare, attempts: 1 }, corosync, pacemaker]\n`,
    site: {
      'prepare.service':
        '[Service]\nType=oneshot\nExecStart=/bin/rm /run/input\n[Install]\nWantedBy=multi-user.target\n',
    },
    events: [
      {
        title: 'does not count as its success',
        steps: [
          boot,
          until('systemctl -q is-failed prepare'),
          musterHasEnded,
          'touch /run/input; systemctl reset-failed; systemctl start corosync',
          withMuster('muster up; [ ! -e /run/input ]'),
        ],
        wanted: 'up',
        checks: [hasState('prepare.service', 'inactive')],
      },
    ],
  },
]);
