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
import { oneshot, runsOnlyOnce, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { afterCluster, isIn, musterHasEnded } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const prepare = runsOnlyOnce.replaceAll('corosync', 'pacemaker').replace('mkdir /run/route', 'cp /srv/input /run');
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
    'prepare.service': prepare,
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

/** On the enabled node, the repeat of route.service fails without harm. */
const sharedOneshots: Life = {
  ...repairedInput,
  title: 'pacemaker also reaches the oneshots of corosync',
  files: { ...repairedInput.files, ...unitFiles({ 'route.service': `${runsOnlyOnce}WantedBy=pacemaker.service\n` }) },
  arrange: 'systemctl enable route',
  site: {
    'prepare.service': prepare,
    'key.service': runsOnlyOnce.replace('/run/route', '/run/key').replaceAll('corosync', 'helper'),
    'helper.service': oneshot({
      unit: ['PartOf=corosync.service', 'Before=corosync.service'],
      install: 'RequiredBy=corosync.service pacemaker.service',
    }),
  },
};

const stoppedByMuster: Life = {
  ...onDummies,
  title: 'muster stops a pacemaker that is not ready',
  config: `${parksSoon}stack: { onFailure: stop }
services: [corosync, { unit: pacemaker, ready: { path: /run/ready }, readyTimeout: 4s }]
`,
  site: {
    'route.service': runsOnlyOnce.replaceAll('corosync', 'pacemaker'),
    'app.service': afterCluster('Requires=pacemaker.service'),
  },
  events: [
    {
      title: '`muster up` does not repeat its oneshot',
      steps: [
        ...bootAndPark,
        sanReturns,
        withMuster(isIn('muster', 'failed')),
        withMuster('touch /run/ready; muster up'),
      ],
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
      '[Service]\nExecStartPre=/usr/bin/test -d /run/route\nExecStopPost=/bin/rmdir /run/route\n',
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

compareBesideEnable([repairedInput, sharedOneshots, stoppedByMuster, undoneByStop]);
