import { describe, expect, test, vi } from 'vitest';
import { corosync, pacemaker, resourceAgentsDepsTarget } from '../../../../src/cluster/unit-names.ts';
import { stopMarkerName } from '../../../../src/start/gate/stops/stop-markers.ts';
import { unparkUnit } from '../../../../src/system/muster-units.ts';
import type { VirtualUnit } from '../../../harnesses/simulation/unit.ts';
import { failsAtFirst, lateBy, waitsForData, type Boot } from '../support/boot.ts';

const [agent, other] = ['agent.service', 'other.service'];

function bootWith(units: readonly VirtualUnit[], ofPacemaker: Partial<VirtualUnit> = {}): Promise<Boot> {
  return lateBy(200_000, {
    file: waitsForData('stack: { attempts: 2 }'),
    units,
    daemons: { pacemaker: { wants: [unparkUnit, agent], ...ofPacemaker } },
  });
}

async function runAndListActive(node: Boot): Promise<readonly string[]> {
  expect((await node.run('up')).code).toBe(0);
  return node.world.systemd.activeUnits([pacemaker, agent, other]);
}

describe.each([
  { what: 'a running unit', unit: { name: agent } },
  { what: 'a waiting unit', unit: { name: agent, after: [pacemaker] } },
  { what: 'a part of the cluster', unit: { name: agent, after: [corosync], partOf: [pacemaker] } },
  { what: 'a bound unit', unit: { name: agent, after: [corosync], bindsTo: [corosync] } },
])('$what that pacemaker wants', ({ unit }) => {
  test.each([30_000, 150_000])('stays down after a stop at %d ms', async time => {
    const node = await bootWith([unit]);
    node.systemctl(time, 'stop', agent);
    expect(await runAndListActive(node)).toEqual([pacemaker]);
  });

  test.each([1000, 30_000, 150_000])('starts although a package has stopped pacemaker at %d ms', async time => {
    const node = await bootWith([unit]);
    node.world.host.commands.answer(['dpkg-query', '--status', 'pacemaker'], {
      stdout: 'Status: install ok unpacked\n',
    });
    node.systemctl(time, 'stop', pacemaker);
    expect(await runAndListActive(node)).toEqual([pacemaker, agent]);
  });

  test('starts after muster has stopped the stack for another attempt', async () => {
    const [failure] = failsAtFirst.starts;
    const node = await bootWith([unit], { starts: [failure, failure, failure, {}] });
    expect(await runAndListActive(node)).toEqual([pacemaker, agent]);
  });

  test('starts if nobody has stopped it, even at a second attempt', async () => {
    expect(await runAndListActive(await bootWith([unit], failsAtFirst))).toEqual([pacemaker, agent]);
  });
});

test('a waiting unit keeps its order although only the stopped unit pulls it in', async () => {
  const node = await bootWith([
    { name: agent, after: [pacemaker], wants: [other] },
    { name: other, after: [corosync], before: [pacemaker] },
  ]);
  node.systemctl(150_000, 'stop', agent);
  expect(await runAndListActive(node)).toEqual([pacemaker, other]);
  expect(node.started().slice(-2)).toEqual([other, pacemaker]);
});

test('the request stops no part of the stopped unit that somebody has started again', async () => {
  const node = await bootWith([{ name: agent }, { name: other, partOf: [agent] }]);
  node.systemctl(150_000, 'stop', agent);
  node.systemctl(160_000, 'start', other);
  expect(await runAndListActive(node)).toContain(other);
});

test.each([
  { name: 'dev-sdb.device', time: 30_000 },
  { name: 'systemd-networkd.service', time: 30_000 },
  { name: 'link.service', time: 1000 },
  { name: 'link.service', time: 30_000 },
])('a waiting unit starts although $name has been away at $time ms', async ({ name, time }) => {
  const node = await bootWith([
    { name, initially: 'active' },
    { name: agent, after: [corosync], requires: [corosync, name] },
  ]);
  node.systemctl(time, 'stop', name);
  node.systemctl(time + 1000, 'start', name);
  expect(await runAndListActive(node)).toEqual([pacemaker, agent]);
});

test('a node without units of its own waits without a reload of systemd', async () => {
  const node = await lateBy(200_000, { units: [{ name: stopMarkerName(resourceAgentsDepsTarget) }] });
  const reload = vi.spyOn(node.world.systemd, 'reload');
  expect(await runAndListActive(node)).toEqual([pacemaker]);
  expect(reload).not.toHaveBeenCalled();
});

describe.each([
  { what: 'hangs', takes: 800_000 },
  { what: 'runs', takes: 100 },
])('a unit that resource-agents-deps.target requires, and that $what', ({ takes }) => {
  test.each([400_000, 900_000])('stays down after a stop if the cluster starts at %d ms', async time => {
    const target = { name: resourceAgentsDepsTarget, requires: [agent], after: [agent] };
    const node = await lateBy(time, { units: [{ name: agent, starts: [{ takes }] }, target] });
    node.systemctl(40_000, 'stop', agent);
    if (time > 600_000) await node.run('up');
    expect(await runAndListActive(node)).toEqual([pacemaker]);
    expect(await node.queued(agent)).toEqual([]);
  });
});

describe('a stopped prerequisite that resource-agents-deps.target requires', () => {
  async function bootAndStop(fields: string): Promise<Boot> {
    const node = await lateBy(400_000, {
      file: `version: 1\nprerequisites: { data: { path: /srv/data }, agent: { unit: agent${fields} } }\n`,
      units: [{ name: agent }, { name: resourceAgentsDepsTarget, requires: [agent], after: [agent] }],
    });
    node.systemctl(200_000, 'stop', agent);
    return node;
  }

  test('stays down if it is optional', async () => {
    expect(await runAndListActive(await bootAndStop(', required: false, timeout: 30s'))).toEqual([pacemaker]);
  });

  test('waits for its start in the next run too', async () => {
    const node = await bootAndStop('');
    node.systemctl(900_000, 'start', agent);
    await node.run('up');
    await node.run('up');
    expect([node.startsOf(agent).at(-1), node.startsOf(pacemaker)]).toEqual([900_000, [900_300]]);
  });
});

describe('a unit ahead of pacemaker whose start has failed during the wait', () => {
  const endingBy = (ends: { signal: number } | { exitStatus: number }, next = {}): VirtualUnit => ({
    name: agent,
    before: [pacemaker],
    timeoutStart: Infinity,
    starts: [{ takes: 50_000, ends }, next],
  });

  test.each([9, 15])('does not hang again after signal %d', async signal => {
    expect(await runAndListActive(await bootWith([endingBy({ signal }, { ends: 'never' })]))).toEqual([pacemaker]);
  });

  test('starts again if it has failed by itself', async () => {
    expect(await runAndListActive(await bootWith([endingBy({ exitStatus: 1 })]))).toEqual([pacemaker, agent]);
  });

  test('starts again after a kill if pacemaker requires it', async () => {
    const node = await bootWith([endingBy({ signal: 9 })], { requires: [corosync, agent] });
    expect(await runAndListActive(node)).toEqual([pacemaker, agent]);
  });
});

test.each([10_000, 200_000])(
  'an optional service that pacemaker wants stays down after a stop, at %i ms',
  async time => {
    const node = await lateBy(time, {
      file: waitsForData('services: [{ unit: agent, required: false }, corosync, pacemaker]'),
      enabled: [{ name: agent, before: [pacemaker] }],
      gated: [agent],
      daemons: { pacemaker: { wants: [unparkUnit, agent] } },
    });
    node.systemctl(time - 3000, 'stop', agent);
    expect(await runAndListActive(node)).toEqual([pacemaker]);
  },
);
