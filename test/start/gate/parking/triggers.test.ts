import { expect, test } from 'vitest';
import { pacemaker } from '../../../../src/cluster/unit-names.ts';
import {
  readActiveTriggers,
  readDelayedUnits,
  resetTriggeredUnit,
} from '../../../../src/start/gate/parking/triggers.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { boot, failsAtFirst, needs } from '../support/boot.ts';

test.each<{ what: string; trigger: VirtualUnit; isListed: boolean }>([
  { what: 'a socket', trigger: { name: 'api.socket', initially: 'active' }, isListed: true },
  { what: 'a path', trigger: { name: 'api.path', initially: 'active' }, isListed: true },
  { what: 'a timer', trigger: { name: 'api.timer', initially: 'active' }, isListed: false },
  { what: 'a socket that is down', trigger: { name: 'api.socket' }, isListed: false },
  {
    what: 'a socket that stops with the cluster',
    trigger: { name: 'api.socket', initially: 'active', partOf: [needs.name] },
    isListed: false,
  },
])('$what of a unit after pacemaker is listed: $isListed', async ({ trigger, isListed }) => {
  const node = await boot({ enabled: [{ ...needs, triggeredBy: [trigger.name] }], units: [trigger] });
  const delayed = await readDelayedUnits([{ unit: pacemaker, role: 'own', isLate: false }], node.ports.systemd);
  const found = await readActiveTriggers(delayed, node.ports.systemd);
  expect(found.map(({ unit }) => unit)).toEqual(isListed ? [trigger.name] : []);
});

test('only the triggered unit is reset', async () => {
  const [path, triggered, other] = ['inbox.path', 'inbox.service', 'other.service'];
  const node = await boot({
    enabled: [
      { name: path, before: [other, triggered] },
      { name: triggered, triggeredBy: [path], ...failsAtFirst },
      { name: other, ...failsAtFirst },
    ],
  });
  const { systemd } = node.ports;
  await node.pass(1000);
  await resetTriggeredUnit(await systemd.unit(path), systemd);
  expect(await systemd.list([triggered, other])).toMatchObject([
    { activeState: 'inactive' },
    { activeState: 'failed' },
  ]);
});
