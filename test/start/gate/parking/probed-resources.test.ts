import { describe, expect, test } from 'vitest';
import { cibPath } from '../../../../src/cluster/pacemaker/cib.ts';
import { pacemaker } from '../../../../src/cluster/unit-names.ts';
import type { Milliseconds } from '../../../../src/lib/duration.ts';
import type { Report } from '../../../../src/report/json-report.ts';
import { skipOneshotsUnit } from '../../../../src/system/muster-units.ts';
import { cib, primitive } from '../../../advice/support/cib.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { afterBoot, dataComes, failsAtFirst, lateBy, reportOf, waitsForData, type Boot } from '../support/boot.ts';

const db: VirtualUnit = { name: 'db.service' };
const agent: VirtualUnit = { name: 'agent.service', after: [pacemaker] };
const afterAgent = { after: [agent.name, db.name] };
const ofDb = primitive('db', 'systemd:db');
const onPeer = ['active="true"', '<node name="n2"/>'] as const;

interface Course {
  readonly dataAt?: Milliseconds;
  readonly resource?: string;
  /** The attributes and the nodes of db in the answer of crm_mon. */
  readonly state?: readonly [string, string?];
  readonly placedHereAt?: Milliseconds;
  readonly arrange?: (node: Boot) => void;
}

async function run(enabled: readonly VirtualUnit[], course: Course = {}): Promise<Boot> {
  const { dataAt = 60_000, resource = ofDb, state = onPeer, placedHereAt } = course;
  const isDependency = !enabled.some(({ name }) => name === db.name);
  const node = await lateBy(dataAt, {
    file: waitsForData('services: [corosync, pacemaker, { unit: agent, requires: [data] }]'),
    gated: [agent.name],
    enabled,
    units: isDependency ? [db] : [],
    cluster: { joins: 20_000, resources: `<resource id="db" ${state[0]}>${state[1] ?? ''}</resource>` },
  });
  node.world.host.files.put(cibPath, { text: cib(resource) });
  await node.pass(1000);
  // The boot has started the dependency, and a missing volume has taken it down.
  if (isDependency) node.world.systemd.fail(db.name);
  if (placedHereAt) node.systemctl(placedHereAt, 'start', db.name);
  course.arrange?.(node);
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
    expect(listActive(await run(enabled, { dataAt: 10_000 }))).toContain(db.name);
  });

  test('is left to pacemaker after that', async () => {
    const node = await run(enabled);
    expect(listActive(node)).toEqual(late);
    const { findings } = JSON.parse(await reportOf(node)) as Report;
    expect(findings.filter(({ code }) => code === 'left-to-resource')).toHaveLength(1);
  });

  test('starts if it is unmanaged, unless it runs on a peer', async () => {
    expect(listActive(await run(enabled, { state: ['managed="false"'] }))).toContain(db.name);
    expect(listActive(await run(enabled, { state: [`managed="false" ${onPeer[0]}`, onPeer[1]] }))).toEqual(late);
  });

  test('keeps no unit down if pacemaker starts it here soon', async () => {
    const node = await run(enabled, { state: ['active="false"'], placedHereAt: 80_000 });
    await node.pass(20_000);
    expect(listActive(node)).toEqual(expect.arrayContaining(enabled.map(({ name }) => name)));
    expect(node.startsOf(db.name).at(-1)).toBe(80_000);
  });

  test('is left to pacemaker if it is a clone, which pacemaker may yet start here', async () => {
    const resource = `<clone id="all">${ofDb}</clone>`;
    expect(listActive(await run(enabled, { resource }))).toEqual(late);
    const node = await run(enabled, { resource, placedHereAt: 80_000 });
    await node.pass(20_000);
    expect(listActive(node)).toEqual(expect.arrayContaining(enabled.map(({ name }) => name)));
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

test('a resource that starts nowhere delays a service by 30 s', async () => {
  const node = await run([{ ...agent, wants: [db.name] }], { state: ['active="false"'] });
  expect(node.startsOf(agent.name)).toEqual([90_000]);
});

test.each([
  { link: 'requires', placedHereAt: 200_000, endsAt: 200_000 },
  { link: 'requires', placedHereAt: 900_000, endsAt: 660_000 },
  { link: 'wants', placedHereAt: 200_000, endsAt: 90_000 },
])('a busy pacemaker gets one deadline for a required resource: %j', async ({ link, placedHereAt, endsAt }) => {
  const arrange = ({ world }: Boot): void =>
    world.host.commands.answer(['crmadmin', '--status', 'n1'], { stdout: 'in state S_TRANSITION_ENGINE: ok' });
  const node = await run([{ ...agent, [link]: [db.name] }], { state: ['active="false"'], placedHereAt, arrange });
  expect(node.ports.clock.now() - endsAt).toBeGreaterThanOrEqual(0);
  expect(node.ports.clock.now() - endsAt).toBeLessThan(10_000);
});

test('systemd skips no oneshot during that wait', async () => {
  const prepare: VirtualUnit = { name: 'prepare.service', type: 'oneshot' };
  const node = await run([{ ...agent, wants: [db.name, prepare.name] }, prepare], { state: ['active="false"'] });
  const skips = node.world.systemd.requests.filter(({ subject }) => subject === skipOneshotsUnit);
  expect(skips.map(({ at }) => at - node.startsOf(agent.name)[0]!)).toEqual([0]);
});

test('the service waits again for a prerequisite that is lost during that wait', async () => {
  const arrange = (node: Boot): void => {
    node.at(65_000, () => node.world.host.files.remove('/srv/data'));
    dataComes(node, 120_000);
  };
  const node = await run([{ ...agent, wants: [db.name] }], { state: ['active="false"'], arrange });
  expect(node.startsOf(agent.name)).toEqual([120_000]);
});

const historyOfDb = '<lrm><lrm_resource id="db"><lrm_rsc_op id="db_last_0"/></lrm_resource></lrm>';

test.each([
  { history: '<lrm/>', dc: 'S_IDLE', starts: true },
  { history: '<lrm/>', dc: 'S_TRANSITION_ENGINE', starts: false },
  { history: historyOfDb, dc: 'S_IDLE', starts: false },
])('the unit starts if pacemaker does not probe it here: $history, $dc', async ({ history, dc, starts }) => {
  const arrange = ({ world }: Boot): void => {
    const status = `<node_state uname="n1">${history}</node_state><node_state uname="n2">${historyOfDb}</node_state>`;
    world.host.commands.answer(['cibadmin', '--query'], { stdout: `<cib><status>${status}</status></cib>` });
    world.host.commands.answer(['crmadmin', '--status', 'n1'], { stdout: `Controller on n1 in state ${dc}: ok` });
  };
  const node = await run([agent, { ...db, after: [agent.name] }], { arrange });
  expect(listActive(node).includes(db.name)).toBe(starts);
});
