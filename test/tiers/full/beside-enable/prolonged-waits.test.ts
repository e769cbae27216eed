/** The cluster must not wait for a prerequisite longer than the file or the administrator has asked. */
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import {
  boot,
  bootWithoutSan,
  defaultConfig,
  onDummies,
  sanReturns,
  waitFor,
  withMuster,
} from '../../lab/support/beside-enable/life.ts';
import { kill, nextRunHasBegun } from '../../lab/support/beside-enable/relayed-life.ts';
import { oneshot } from '../../lab/support/beside-enable/unit-texts.ts';
import { until } from '../../lab/support/beside-enable/waiting-unit-steps.ts';

const untilMet = until(`tr -d ' \\n' </run/muster/state.json | grep -q '"name":"nas"[^}]*"state":"met"'`);
const untilLost = until("journalctl --boot --unit muster | grep -q '/srv/nas does not exist'");

compareBesideEnable([
  {
    ...onDummies,
    title: 'a prerequisite that never comes',
    config: `${defaultConfig}  dead: { path: /srv/never }\n`,
    events: [
      {
        title: 'a skip lasts through a restart of muster',
        steps: [
          ...bootWithoutSan,
          withMuster(`muster skip dead; ${until('grep -q "^skipped dead" /run/muster/results')}`),
          withMuster(`${kill} muster; ${nextRunHasBegun}`),
          sanReturns,
          waitFor('pacemaker.service'),
        ],
        wanted: 'up',
      },
    ],
  },
  {
    ...onDummies,
    title: 'an optional prerequisite that is met at first',
    config: `${defaultConfig}  nas: { path: /srv/nas, required: false, timeout: 5s }\n`,
    files: { '/srv/nas': '' },
    events: [
      {
        title: 'its loss costs the timeout, and not the deadline',
        steps: [
          ...bootWithoutSan,
          withMuster(`${untilMet}; rm /srv/nas; ${untilLost}`),
          sanReturns,
          waitFor('pacemaker.service'),
        ],
        wanted: 'up',
      },
    ],
  },
  {
    ...onDummies,
    title: 'a job ahead of corosync starts a service of the file, and waits for it',
    config: `${defaultConfig}deadline: 5s\nservices: [virt, corosync, pacemaker]\n`,
    site: {
      'virt.service': oneshot({ unit: ['Before=corosync.service'] }),
      'guests.service': oneshot({ unit: ['Before=corosync.service'], start: 'systemctl start virt || true' }),
    },
    events: [{ title: 'the deadline ends that wait', steps: [boot, waitFor('pacemaker.service')], wanted: 'up' }],
  },
]);
