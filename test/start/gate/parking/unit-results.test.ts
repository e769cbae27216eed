import { expect, test } from 'vitest';
import { hasUnitFailed, isFinishedOneshot } from '../../../../src/start/gate/parking/unit-results.ts';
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
