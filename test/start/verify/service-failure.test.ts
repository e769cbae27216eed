import { expect, test } from 'vitest';
import { pacemaker } from '../../../src/cluster/unit-names.ts';
import { isDownWithoutRestart } from '../../../src/start/verify/service-failure.ts';
import type { UnitState } from '../../../src/system/systemd/systemd.ts';
import { plainUnit } from '../../support/unit-details.ts';
import { lateBy, waitsForData } from '../gate/support/boot.ts';

const start = { id: 7, type: 'start' };

test.each<[string, Partial<UnitState>, boolean]>([
  ['failed', { activeState: 'failed', subState: 'failed' }, true],
  ['stopped', {}, true],
  ['about to be started again by systemd', { activeState: 'activating', subState: 'auto-restart' }, false],
  [
    'shown as failed for the instant before that',
    { activeState: 'failed', subState: 'failed-before-auto-restart' },
    false,
  ],
  ['down between its end and its new start', { job: start }, false],
  ['up', { activeState: 'active', subState: 'running' }, false],
])('a daemon that is %s', (_, state, isLost) => {
  expect(isDownWithoutRestart({ ...plainUnit('pacemaker.service'), ...state })).toBe(isLost);
});

test.each([
  { stack: 'onFailure: leave', codes: [124, 1], starts: [1, 1] },
  { stack: 'onFailure: stop', codes: [1], starts: [1, 0] },
])(
  'a pacemaker that is never ready and $stack end the runs of a boot with $codes',
  async ({ stack, codes, starts }) => {
    const services = 'corosync, { unit: pacemaker, ready: { path: /never } }, { unit: agent, requires: [data] }';
    const node = await lateBy(700_000, {
      file: waitsForData(`services: [${services}]\nstack: { ${stack} }`),
      units: [{ name: 'agent.service' }],
    });
    for (const code of codes) expect((await node.run('up')).code).toBe(code);
    expect([pacemaker, 'agent.service'].map(unit => node.startsOf(unit).length)).toEqual(starts);
  },
);
