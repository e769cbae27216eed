import { expect, test } from 'vitest';
import { hasUnitFailed, isFinishedOneshot, isStartJobDone } from '../../../../src/start/gate/parking/unit-results.ts';
import { boot, failsAtFirst } from '../support/boot.ts';

const name = 'route.service';

test.each([
  { what: 'has succeeded', more: {}, failed: false, finished: true },
  { what: 'has failed', more: failsAtFirst, failed: true, finished: false },
  { what: 'remains active', more: { remainAfterExit: true }, failed: false, finished: false },
])('a oneshot that $what is finished: $finished', async ({ more, failed, finished }) => {
  const node = await boot({ enabled: [{ name, type: 'oneshot', starts: [{ takes: 10 }], ...more }] });
  await node.pass(1000);
  const { systemd } = node.ports;
  const facts = await systemd.unit(name);
  expect([hasUnitFailed(facts), await isFinishedOneshot(facts, systemd)]).toEqual([failed, finished]);
});

test.each([
  { what: 'has succeeded', more: {}, done: true },
  { what: 'remains active', more: { remainAfterExit: true }, done: true },
  { what: 'was skipped', more: { starts: [{ ends: 'condition-unmet' }] }, done: true },
  { what: 'has failed', more: failsAtFirst, done: false },
  { what: 'has never run', more: { after: ['pacemaker.service'] }, done: false },
] as const)('the lost job of a oneshot that $what is done: $done', async ({ more, done }) => {
  const node = await boot({ enabled: [{ name, type: 'oneshot', starts: [{ takes: 10 }], ...more }] });
  await node.pass(1000);
  expect(isStartJobDone({ result: 'lost', unit: await node.ports.systemd.details(name) })).toBe(done);
});
