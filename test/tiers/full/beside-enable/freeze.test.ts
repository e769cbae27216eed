/** muster and pacemaker stand still for longer than `readyTimeout`, as on a paused virtual machine. */
import { endsReady, startsOnce } from '../../lab/support/beside-enable/checks.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { boot, onDummies, waitFor, withMuster } from '../../lab/support/beside-enable/life.ts';
import { until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const readyTimeoutSeconds = 20;

/** pacemaker needs three more checks after the freeze, because it could not work meanwhile. */
const isReady = `#!/bin/sh
echo >>/run/checks
[ -e /run/thawed ] && [ "$(wc -l </run/checks)" -ge 3 ]
`;

const setFrozen = (value: 0 | 1): string =>
  `for file in /sys/fs/cgroup/system.slice/muster.service /sys/fs/cgroup/system.slice/pacemaker.service; do
    [ ! -d $file ] || echo ${value} >$file/cgroup.freeze
  done`;

compareBesideEnable([
  {
    ...onDummies,
    title: 'a freeze during the verification',
    config: `version: 1
stack: { onFailure: stop }
services: [corosync, { unit: pacemaker, ready: { command: /usr/local/bin/is-ready }, readyTimeout: ${readyTimeoutSeconds}s }]
`,
    files: { '/usr/local/bin/is-ready': isReady },
    arrange: 'chmod +x /usr/local/bin/is-ready',
    events: [
      {
        title: 'stops no daemon',
        steps: [
          boot,
          waitFor('pacemaker.service'),
          withMuster(until('test -e /run/checks')),
          `${setFrozen(1)}; sleep ${readyTimeoutSeconds + 1}; : >/run/checks; touch /run/thawed; ${setFrozen(0)}`,
        ],
        wanted: 'up',
        checks: [endsReady, startsOnce('pacemaker.service')],
      },
    ],
  },
]);
