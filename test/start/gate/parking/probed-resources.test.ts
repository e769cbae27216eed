import { describe, expect, test } from 'vitest';
import { cibPath } from '../../../../src/cluster/pacemaker/cib.ts';
import { pacemaker } from '../../../../src/cluster/unit-names.ts';
import type { Milliseconds } from '../../../../src/lib/duration.ts';
import { cib, primitive } from '../../../advice/support/cib.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { afterBoot, failsAtFirst, lateBy, waitsForData, type Boot } from '../support/boot.ts';

const db: VirtualUnit = { name: 'db.service' };
const agent: VirtualUnit = { name: 'agent.service', after: [pacemaker] };
const afterAgent = { after: [agent.name, db.name] };
const ofDb = primitive('db', 'systemd:db');

async function runUntil(time: Milliseconds, enabled: readonly VirtualUnit[], resource = ofDb): Promise<Boot> {
  const node = await lateBy(time, {
    file: waitsForData('services: [corosync, pacemaker, { unit: agent, requires: [data] }]'),
    gated: [agent.name],
    enabled,
    units: enabled.some(({ name }) => name === db.name) ? [] : [db],
    cluster: { joins: 20_000 },
  });
  node.world.host.files.put(cibPath, { text: cib(resource) });
  // The boot has started such a dependency, and pacemaker or a missing volume has taken it down.
  await node.pass(1000);
  if (!enabled.some(({ name }) => name === db.name)) node.world.systemd.fail(db.name);
  await node.run('up');
  await node.pass(5000);
  return node;
}

const listActive = ({ world }: Boot): readonly string[] =>
  world.systemd.activeUnits([agent.name, db.name, 'app.service']);

const cases: readonly { what: string; enabled: VirtualUnit[]; late: string[] }[] = [
  { what: 'a service wants', enabled: [{ ...agent, wants: [db.name] }], late: [agent.name] },
  {
    what: 'a service requires',
    enabled: [{ ...agent, requires: [db.name], after: [pacemaker, db.name] }],
    late: [],
  },
  { what: 'is enabled after a service', enabled: [agent, { ...db, after: [agent.name] }], late: [agent.name] },
  {
    what: 'a unit after a service wants',
    enabled: [agent, { name: 'app.service', wants: [db.name], ...afterAgent }],
    late: [agent.name, 'app.service'],
  },
  {
    what: 'a unit after a service requires',
    enabled: [agent, { name: 'app.service', requires: [db.name], ...afterAgent }],
    late: [agent.name],
  },
];

describe.each(cases)('the unit of a resource that $what', ({ enabled, late }) => {
  test('starts before the node has joined, as on an enabled node', async () => {
    expect(listActive(await runUntil(10_000, enabled))).toContain(db.name);
  });

  test('is left to pacemaker after that', async () => {
    expect(listActive(await runUntil(60_000, enabled))).toEqual(late);
  });

  test('starts if the resource is a clone', async () => {
    expect(listActive(await runUntil(60_000, enabled, `<clone id="all">${ofDb}</clone>`))).toContain(db.name);
  });
});

test('such a unit gets no second start after multi-user.target, and the status does not advise one', async () => {
  const node = await lateBy(200_000, {
    file: waitsForData(),
    enabled: [{ ...db, after: afterBoot.after ?? [], ...failsAtFirst }],
    cluster: { joins: 0 },
  });
  node.world.host.files.put(cibPath, { text: cib(ofDb) });
  await node.run('up');
  await node.pass(5000);
  expect([listActive(node), (await node.run('status')).out]).toEqual([[], expect.not.stringContaining('start db')]);
});
