/** pacemaker fails at boot, so muster stops corosync. Somebody repairs pacemaker and starts the cluster. */
import { hasState } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { boot, onDummies, waitFor, withMuster, type Event, type Life } from '../../lab/support/beside-enable/life.ts';
import { oneshot, unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';
import { isIn } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const ofCorosync = ['Requires=corosync.service', 'After=corosync.service'];
const dependents = ['locks.service', 'vote.service', 'exporter.service', 'unordered.service'];

const failsUntilRepair = unitFiles({
  'pacemaker.service.d/fail.conf': '[Service]\nExecStartPre=/usr/bin/test -e /run/repaired\nRestart=no\n',
});
const bootFails = [
  boot,
  isIn('pacemaker', 'failed'),
  withMuster(`${isIn('muster', 'failed')}; ! systemctl -q is-active corosync`),
  'touch /run/repaired',
];

function allReturnAfter(title: string, ...steps: Event['steps']): Event {
  return { title, steps: [...bootFails, ...steps, ...dependents.map(unit => waitFor(unit))], wanted: 'up' };
}

const goesDownWithCorosync: Life = {
  ...onDummies,
  title: 'units go down with a lone corosync',
  config: 'version: 1\nservices: [corosync, locks, { unit: vote, required: false }, pacemaker]\n',
  files: failsUntilRepair,
  site: {
    'locks.service': oneshot({ unit: [...ofCorosync, 'Before=pacemaker.service'] }),
    'vote.service': oneshot({ unit: ofCorosync }),
    'exporter.service': oneshot({ unit: ['PartOf=corosync.service', 'After=corosync.service'] }),
    'unordered.service': oneshot({ unit: ['PartOf=corosync.service'] }),
  },
  events: [
    allReturnAfter('they return with pacemaker', 'systemctl start pacemaker'),
    allReturnAfter('they return as pcs starts the cluster', 'systemctl start corosync; systemctl start pacemaker'),
    allReturnAfter('they return with muster up', withMuster('muster up'), 'systemctl start pacemaker'),
    {
      title: 'one that somebody stops meanwhile stays down',
      steps: [...bootFails, 'systemctl stop exporter; systemctl start pacemaker', waitFor('vote.service')],
      wanted: 'up',
      checks: [hasState('exporter.service', 'inactive')],
    },
  ],
};

const hasIndirectUser: Life = {
  ...goesDownWithCorosync,
  title: 'a unit needs corosync through a service',
  config: 'version: 1\nservices: [corosync, locks, pacemaker]\n',
  site: {
    'locks.service': oneshot({ unit: [...ofCorosync, 'Before=pacemaker.service'] }),
    'volumes.service': oneshot({ unit: ['Requires=locks.service', 'After=locks.service'] }),
  },
  events: [
    {
      title: 'corosync stays for it',
      steps: [
        boot,
        isIn('pacemaker', 'failed'),
        withMuster(isIn('muster', 'failed')),
        'systemctl is-active volumes; touch /run/repaired; systemctl start pacemaker',
      ],
      wanted: 'up',
    },
  ],
};

compareBesideEnable([goesDownWithCorosync, hasIndirectUser]);
