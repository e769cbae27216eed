/** After a wait, a daemon fails or is stopped. The next start by hand has to run its oneshots again. */
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  bootAndPark,
  onDummies,
  parksSoon,
  sanReturns,
  withMuster,
  type Life,
} from '../../lab/support/beside-enable/life.ts';
import { runsOnlyOnce } from '../../lab/support/beside-enable/unit-texts.ts';
import { isIn, musterHasEnded } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const failsAndIsRepaired = [
  'echo wrong >/srv/input',
  ...bootAndPark,
  sanReturns,
  withMuster(isIn('muster', 'failed')),
  musterHasEnded,
  isIn('pacemaker', 'failed'),
  'echo right >/srv/input',
];

const repairedInput: Life = {
  ...onDummies,
  title: 'somebody repairs the input of a oneshot of pacemaker',
  config: parksSoon,
  site: {
    'route.service': runsOnlyOnce,
    'prepare.service': runsOnlyOnce
      .replaceAll('corosync', 'pacemaker')
      .replace('mkdir /run/route', 'cp /srv/input /run'),
  },
  files: {
    '/etc/systemd/system/pacemaker.service.d/input.conf':
      '[Service]\nRestart=no\nExecStartPre=/bin/grep -q right /run/input\n',
  },
  events: [
    {
      title: 'systemctl starts the cluster',
      steps: [...failsAndIsRepaired, 'systemctl start pacemaker'],
      wanted: 'up',
    },
    {
      title: 'so does `muster up`',
      steps: [...failsAndIsRepaired, withMuster('muster up'), 'systemctl start pacemaker'],
      wanted: 'up',
    },
  ],
};

const undoneByStop: Life = {
  ...onDummies,
  title: 'the stop of corosync undoes its oneshot',
  config: parksSoon,
  site: { 'route.service': runsOnlyOnce },
  files: {
    '/etc/systemd/system/corosync.service.d/route.conf':
      '[Service]\nExecStartPre=/bin/test -d /run/route\nExecStopPost=/bin/rmdir /run/route\n',
  },
  events: [
    {
      title: 'a restart works before pacemaker has ever run',
      steps: [
        ...bootAndPark,
        'systemctl stop pacemaker corosync',
        withMuster(isIn('muster', 'failed')),
        musterHasEnded,
        'systemctl start corosync; systemctl restart corosync; systemctl start pacemaker',
        sanReturns,
      ],
      wanted: 'up',
    },
  ],
};

compareBesideEnable([repairedInput, undoneByStop]);
