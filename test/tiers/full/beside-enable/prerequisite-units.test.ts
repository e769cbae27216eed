/** The unit of a prerequisite is slow, or is stopped while muster waits. */
import { expect } from 'vitest';
import { minTimeoutMs, poll } from '../../../harnesses/lab/poll.ts';
import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { boot, sanReturns, waitFor, withMuster, type Life } from '../../lab/support/beside-enable/life.ts';
import { bootInto, configFor } from '../../lab/support/beside-enable/phase-steps.ts';
import { oneshot, unitFiles, usesClusterAfter } from '../../lab/support/beside-enable/unit-texts.ts';
import {
  bootWaits,
  expectBootWaits,
  phases,
  untilTwoMoreHeartbeats,
  type Phase,
} from '../../lab/support/boot-phases.ts';
import { countStarts } from '../../lab/support/journal.ts';

const slowPrerequisite: Life = {
  title: 'with an enabled prerequisite that takes longer than bootWait',
  lab: { daemons: 'dummy' },
  config: 'version: 1\nbootWait: 6s\nprerequisites: [store.service]\n',
  site: {
    'store.service': oneshot({ start: 'until [ -e /run/store ]; do sleep 0.2; done' }),
    'later.service': usesClusterAfter('multi-user.target'),
  },
  events: [
    {
      title: 'a unit after multi-user.target starts once, after pacemaker',
      steps: [boot, ...[bootWaits.reach, untilTwoMoreHeartbeats, expectBootWaits].map(withMuster), 'touch /run/store'],
      wanted: 'up',
      checks: [async muster => expect(await countStarts(muster, 'later.service')).toBe(1)],
    },
  ],
};

function startedByMuster(phase: Phase): Life {
  const bootWithStore = [...bootInto(phase), withMuster(waitFor('store.service'))];
  return {
    title: `with a unit that has start: true, ${phase.when}`,
    lab: { daemons: 'dummy' },
    config: `${configFor(phase)}  store: { unit: store.service, start: true }\n`,
    files: unitFiles({ 'store.service': oneshot({}) }),
    events: [
      {
        title: 'muster starts it again after an isolate, but not after a stop',
        steps: [
          ...bootWithStore,
          'systemctl isolate --no-block multi-user.target',
          withMuster(node =>
            poll(
              'store has started again',
              minTimeoutMs,
              async () => (await countStarts(node, 'store.service')) === 2,
              500,
            ),
          ),
          withMuster(waitFor('store.service')),
          'systemctl stop store',
          withMuster(untilTwoMoreHeartbeats),
          '! systemctl is-active store',
          'systemctl start store',
          sanReturns,
        ],
        wanted: 'up',
      },
    ],
  };
}

compareBesideEnable([slowPrerequisite, ...phases.map(startedByMuster)]);
