/** muster breaks in a state that is not the usual wait before corosync. */
import { executable } from '../../../harnesses/lab/lab-node.ts';
import { neverStarts, stepsInAfter } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { cutShort, program } from '../../lab/support/beside-enable/events/fallback.ts';
import { breakMuster, replaceProgram } from '../../lab/support/beside-enable/fault-steps.ts';
import {
  boot,
  bootAndPark,
  defaultConfig,
  onDummies,
  parksSoon,
  sanReturns,
  softReboot,
  waitFor,
  withMuster,
} from '../../lab/support/beside-enable/life.ts';
import { onlyPacemakerStops } from '../../lab/support/beside-enable/node-state.ts';
import {
  afterCluster,
  isIn,
  statusSays,
  until,
  withEnable,
} from '../../lab/support/beside-enable/waiting-unit-steps.ts';
import { oneshot, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';

/** A soft-reboot unmounts the checkout, whose program the checks run. */
const restoreCheckout = `install -D ${program} ${executable}`;

/** Without its environment file, a start ends with the same result as without memory. */
const resources = '/srv/fallback.env';
const guardFolder = '/var/lib/muster/guard';

/** Unlike SIGSTOP, this outlasts the SIGCONT of a stop. */
const freezeMuster = 'echo 1 >/sys/fs/cgroup/system.slice/muster.service/cgroup.freeze';

compareBesideEnable([
  {
    ...onDummies,
    title: 'muster has stopped the stack for another attempt, and waits again',
    config: `${defaultConfig}stack: { attempts: 2 }\nservices: [store, corosync, { unit: pacemaker, ready: { path: /run/never }, readyTimeout: 8s }]\n`,
    site: {
      'store.service': oneshot({ unit: ['Before=corosync.service'] }),
      'app.service': afterCluster('Requires=pacemaker.service'),
    },
    events: [
      {
        title: 'the fallback starts all that has stopped',
        steps: [
          boot,
          waitFor('pacemaker.service'),
          'rm /srv/san',
          withMuster(`${isIn('corosync', 'inactive')}; ${until('systemctl show -P StatusText muster | grep -q san')}`),
          breakMuster,
        ],
        wanted: 'up',
        fallsBack: true,
      },
    ],
  },
  {
    ...onDummies,
    title: 'a service after pacemaker still waits',
    config: `${defaultConfig}  data: { path: /srv/data }\nbootWait: 3s\nservices: [corosync, pacemaker, { unit: app, requires: [data] }]\n`,
    files: unitFiles({ 'app.service': afterCluster() }),
    events: [
      {
        title: 'the fallback does not undo a stop of pacemaker',
        steps: [
          ...bootAndPark,
          sanReturns,
          waitFor('pacemaker.service'),
          withMuster(until('systemctl show -P StatusText muster | grep -q data')),
          withMuster('systemctl kill --kill-who=main -s STOP muster'),
          'systemctl stop pacemaker',
          breakMuster,
        ],
        ...onlyPacemakerStops,
        fallsBack: true,
        fallbackMessage: 'because somebody has stopped it',
      },
    ],
  },
  {
    ...onDummies,
    title: 'the file lists no daemon',
    units: ['pacemaker.service'],
    config: `${parksSoon}services: [app]\n`,
    files: unitFiles({ 'app.service': afterCluster() }),
    events: [
      {
        title: 'the fallback starts no corosync for a disabled pacemaker',
        steps: [
          ...bootAndPark,
          withMuster('systemctl kill --kill-who=main -s STOP muster'),
          'systemctl disable pacemaker',
          withEnable('stop', 'pacemaker', 'corosync'),
          breakMuster,
        ],
        wanted: 'down',
        fallsBack: true,
        fallbackMessage: 'because it is disabled',
        checks: [neverStarts('corosync.service')],
      },
    ],
  },
  {
    ...onDummies,
    title: 'systemd lacks the resources to restart the killed fallback',
    config: parksSoon,
    files: {
      ...unitFiles({ 'muster-fallback.service.d/resources.conf': `[Service]\nEnvironmentFile=${resources}\n` }),
      [resources]: '',
    },
    events: [
      {
        title: 'it tries again',
        steps: [
          ...bootAndPark,
          withMuster(`rm ${resources}; systemctl kill -s KILL muster-fallback`),
          withMuster(until('systemctl show -P Result muster-fallback | grep -qx resources')),
          withMuster(`touch ${resources}; ${isIn('muster-fallback', 'active')}`),
          sanReturns,
        ],
        wanted: 'up',
      },
    ],
  },
  {
    ...onDummies,
    title: 'each read of the crash record hangs',
    config: `${defaultConfig}rejoin: { maxUncleanBoots: 3 }\n`,
    events: [
      {
        title: 'the fallback waits for it only once',
        steps: [withMuster(`${cutShort}; mkdir -p ${guardFolder}; mkfifo ${guardFolder}/record.json`), boot],
        wanted: 'up',
        fallsBack: true,
        checks: [stepsInAfter(15 + 20)],
      },
    ],
  },
  {
    ...onDummies,
    title: 'journalctl hangs',
    config: parksSoon,
    events: [
      {
        title: 'the fallback steps in for a muster that a restart has found damaged',
        steps: [
          ...bootAndPark,
          withMuster(`${replaceProgram('journalctl', 'exec sleep infinity')}; ${cutShort}`),
          withMuster(`systemctl restart --no-block muster; ${isIn('muster-fallback', 'failed')}`),
          withMuster('umount --lazy "$(command -v journalctl)"'),
        ],
        wanted: 'up',
        fallsBack: true,
      },
    ],
  },
  {
    lab: onDummies.lab,
    // On Debian 11, a stop also ends a frozen muster.
    suites: ['trixie'],
    title: 'muster hangs so that it cannot end',
    config: `${parksSoon}services: [corosync, pacemaker, app]\n`,
    site: { 'app.service': afterCluster('Requires=pacemaker.service') },
    files: unitFiles({ 'muster.service.d/slow-stop.conf': '[Service]\nTimeoutStopSec=infinity\n' }),
    events: [
      {
        title: 'the fallback respects a stop that has not ended',
        steps: [
          ...bootAndPark,
          withMuster(`${freezeMuster}; systemctl stop --no-block muster`),
          withEnable('stop', 'pacemaker', 'corosync'),
          withMuster(node => node.waitForUnit('muster-fallback.service', 'failed', 200_000)),
          withMuster('systemctl kill -s KILL muster'),
        ],
        wanted: 'down',
        fallsBack: true,
        fallbackMessage: 'because somebody has stopped it',
        checks: [neverStarts('corosync.service')],
      },
      {
        title: 'a start of the cluster brings the waiting units although muster keeps its lock',
        steps: [
          ...bootAndPark,
          withMuster(`${freezeMuster}; systemctl stop --no-block muster; ${isIn('muster', 'deactivating')}`),
          'systemctl start pacemaker',
          waitFor('app.service'),
          withMuster('systemctl kill -s KILL muster'),
        ],
        wanted: 'up',
      },
    ],
  },
  {
    lab: onDummies.lab,
    suites: ['trixie'],
    title: 'muster.service does not start after a soft-reboot',
    files: unitFiles({ 'muster.service.d/skip.conf': '[Unit]\nConditionPathExists=!/srv/skip-muster\n' }),
    events: [
      {
        title: 'neither the fallback nor the status takes the earlier run for one of this boot',
        steps: [
          boot,
          waitFor('pacemaker.service'),
          withMuster(`${isIn('muster', 'active')}; touch /srv/skip-muster`),
          softReboot,
          withMuster(restoreCheckout),
          waitFor('pacemaker.service'),
        ],
        wanted: 'up',
        fallsBack: true,
        checks: [statusSays(/last start: .*in an earlier boot/)],
      },
    ],
  },
]);
