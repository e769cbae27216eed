/** Somebody changes the set-up of a node without muster, and the next boot has to follow that change. */
import { hasState } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { boot, onDummies } from '../../lab/support/beside-enable/life.ts';
import { unitFiles } from '../../lab/support/beside-enable/unit-texts.ts';

compareBesideEnable([
  {
    ...onDummies,
    title: 'systemctl revert muster',
    events: [
      {
        title: 'a disabled cluster stays down',
        steps: ['systemctl revert muster.service; systemctl disable pacemaker corosync', boot],
        wanted: 'down',
      },
    ],
  },
  {
    ...onDummies,
    title: 'a member becomes a remote node',
    files: unitFiles({
      'pacemaker_remote.service': '[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n',
    }),
    events: [
      {
        title: 'its daemon starts with the old file',
        steps: ['systemctl disable pacemaker corosync; systemctl enable pacemaker_remote', boot],
        wanted: 'up',
        checks: [hasState('corosync.service', 'inactive')],
      },
    ],
  },
]);
