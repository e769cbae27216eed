/** muster and its fallback both decide what a stopped dependency means for a parked cluster. Each case runs on both. */
import { mkdirSync, readdirSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { corosync, pacemaker, pcsd } from '../../../src/cluster/unit-names.ts';
import type { Milliseconds } from '../../../src/lib/duration.ts';
import { RunProgress, type RunContext } from '../../../src/start/context/run-context.ts';
import { stopMarkerName } from '../../../src/start/gate/stops/stop-markers.ts';
import { stopNotePath } from '../../../src/start/gate/stops/stop-notes.ts';
import { findHoldByStoppedRequirement } from '../../../src/start/gate/stops/stopped-requirement.ts';
import { omitStoppedWants } from '../../../src/start/gate/stops/stopped-wants.ts';
import { fallbackUnit, startRequestedTarget } from '../../../src/system/muster-units.ts';
import { config } from '../../advice/support/node.ts';
import { plainUnit } from '../../support/unit-details.ts';
import { showUnits, systemdOf, type Facts, type Units } from './support/both-sides.ts';
import type { Machine } from './support/machine.ts';
import { filesOf } from './support/muster-side.ts';
import { daemonLines, fallBack, list, parkedNode, sysinitId } from './support/scenes.ts';

const store = 'store.service';
const disk = 'disk.service';
const device = 'dev-sdb.device';
const musterStartedAt = 5000;
const stoppedAt = 60_000;
const up: Facts = { activeState: 'active', conditionAt: 1000, inactiveExitAt: 1000, activeEnterAt: 1000 };
const downSince = (time: number): Facts => ({ ...up, activeState: 'inactive', activeExitAt: time });
const stopped = downSince(stoppedAt);
const stopOf = (unit: string, facts: Facts = {}): Units => ({
  [unit]: { ...stopped, ...facts },
  [stopMarkerName(unit)]: stopped,
});

type Outcome = 'starts' | 'stays down';

interface Scene {
  readonly units: Units;
  readonly listed?: string;
  readonly waited?: string;
  readonly startedByHandAt?: number;
}

function unitsOf({ units }: Scene): Units {
  return {
    [fallbackUnit]: { activeState: 'active', activeEnterAt: musterStartedAt },
    [corosync]: {},
    [pacemaker]: { requires: [corosync, store] },
    [store]: up,
    [stopMarkerName(store)]: up,
    [stopMarkerName(disk)]: up,
    ...units,
  };
}

function nodeOf(scene: Scene): Machine {
  const node = parkedNode();
  mkdirSync(`${node.root}/run/systemd/system`, { recursive: true });
  node.write(`/run/muster/watched.${sysinitId}`, `${store}\n${disk}\n`);
  node.write(`/run/muster/in-file.${sysinitId}`, `${corosync}\n${pacemaker}\n${scene.listed ?? pcsd}\n`);
  if (scene.startedByHandAt !== undefined) node.write(stopNotePath('by-hand', scene.startedByHandAt * 1000), '');
  if (scene.waited) node.write(`/run/muster/waited.${sysinitId}`, scene.waited);
  showUnits(node, unitsOf(scene));
  return node;
}

function contextOf(scene: Scene): RunContext {
  const units = unitsOf(scene);
  const progress = new RunProgress();
  progress.unitFacts.set(pacemaker, { ...plainUnit(pacemaker), ...units[pacemaker] });
  return {
    identity: { trigger: 'boot' },
    config: config(`services: [${scene.listed ?? pcsd}, corosync, pacemaker]`),
    progress,
    ports: { files: filesOf(nodeOf(scene)), systemd: { ...systemdOf(units), restarts: () => 0 } },
  } as unknown as RunContext;
}

async function decideInMuster(scene: Scene): Promise<Outcome> {
  const hold = await findHoldByStoppedRequirement(contextOf(scene), [corosync, pacemaker], musterStartedAt);
  return hold ? 'stays down' : 'starts';
}

async function decideInBoth(scene: Scene): Promise<{ muster: Outcome; fallback: Outcome }> {
  const node = nodeOf(scene);
  const requested = [...fallBack(node).started, ...node.readWrittenSetting('Requires')];
  const fallback = requested.includes(pacemaker) ? 'starts' : 'stays down';
  return { muster: await decideInMuster(scene), fallback };
}

const onDevice = (facts: Facts): Units => ({ ...stopOf(store, { bindsTo: [device] }), [device]: facts });
const onDisk = stopOf(store, { requires: [disk] });
const boundToDisk = stopOf(store, { bindsTo: [disk] });
const partOfStore: Facts = { partOf: [store] };

function restartOfDisk(time: Milliseconds, facts: Facts = {}): Units {
  const restarted: Facts = { ...up, activeExitAt: time, activeEnterAt: time + 10 };
  return { [disk]: { ...restarted, ...facts }, [stopMarkerName(disk)]: restarted };
}

test.each<[string, Outcome, Units]>([
  ['runs', 'starts', {}],
  [
    'was stopped, and its marker has lost its time',
    'stays down',
    { [store]: { ...stopped, inactiveEnterAt: stoppedAt + 1 }, [stopMarkerName(store)]: { activeState: 'inactive' } },
  ],
  [
    'has ended by itself, and its marker has lost the time of an earlier stop',
    'starts',
    { [store]: { ...stopped, inactiveEnterAt: stoppedAt }, [stopMarkerName(store)]: { activeState: 'inactive' } },
  ],
  ['has crashed', 'starts', { [store]: { ...stopped, activeState: 'failed' } }],
  ['was stopped', 'stays down', stopOf(store)],
  ['has failed at its stop', 'stays down', stopOf(store, { activeState: 'failed' })],
  ['still stops', 'stays down', stopOf(store, { activeState: 'deactivating', job: { id: 20, type: 'stop' } })],
  ['is about to start again', 'starts', stopOf(store, { job: { id: 20, type: 'start' } })],
  ['runs again', 'starts', stopOf(store, { activeState: 'active' })],
  ['has run again and ended', 'starts', stopOf(store, { inactiveExitAt: stoppedAt + 1 })],
  ['was stopped before muster started', 'starts', { ...stopOf(store), [stopMarkerName(store)]: downSince(4000) }],
  ['is automounted', 'starts', stopOf(store, { triggeredBy: ['store.automount'] })],
  ['stops with the cluster', 'starts', stopOf(store, { partOf: [corosync] })],
  ['was stopped on a device that stays', 'stays down', onDevice(up)],
  ['was stopped long before its device went', 'stays down', onDevice(downSince(stoppedAt + 30_000))],
  ['has lost its device', 'starts', onDevice(downSince(stoppedAt - 1))],
  ['has lost a device that is back', 'starts', onDevice({ ...up, activeEnterAt: stoppedAt + 1 })],
  ['has never had its device', 'starts', onDevice({})],
  ['was stopped while it waited for its device', 'starts', { ...onDevice({}), [store]: { bindsTo: [device] } }],
  [
    'was stopped before it or the unit that it is bound to had run',
    'stays down',
    { ...stopOf(store), [store]: { bindsTo: [disk], after: [disk] }, [disk]: {} },
  ],
  ['was stopped with a part that it requires', 'stays down', { ...onDisk, ...stopOf(disk, { partOf: [store] }) }],
  ['has stopped just after a repaired part', 'starts', { ...onDisk, ...restartOfDisk(stoppedAt - 1, partOfStore) }],
  ['has stopped just before a repaired part', 'starts', { ...onDisk, ...restartOfDisk(stoppedAt + 1, partOfStore) }],
  [
    'has stopped just before a repaired part that it is bound to',
    'starts',
    { ...boundToDisk, ...restartOfDisk(stoppedAt + 1, partOfStore) },
  ],
  ['has ended, and so stopped a bound requirement', 'starts', { ...onDisk, ...stopOf(disk, { bindsTo: [store] }) }],
  ['was stopped through another unit', 'stays down', { ...onDisk, ...stopOf(disk) }],
  ['was stopped through a unit that runs again', 'starts', { ...onDisk, ...restartOfDisk(stoppedAt) }],
  [
    'was stopped right after a restart of its requirement',
    'stays down',
    { ...onDisk, ...restartOfDisk(stoppedAt - 20) },
  ],
  ['was stopped before a restart of its requirement', 'stays down', { ...onDisk, ...restartOfDisk(stoppedAt + 5) }],
  ['was stopped before a crash of its requirement', 'stays down', { ...onDisk, [disk]: downSince(stoppedAt + 5) }],
  [
    'was stopped right after a restart of its binding',
    'stays down',
    { ...boundToDisk, ...restartOfDisk(stoppedAt - 20) },
  ],
  ['was stopped before a restart of its binding', 'stays down', { ...boundToDisk, ...restartOfDisk(stoppedAt + 5) }],
  [
    'has stopped at a crash of its binding, which somebody has restarted',
    'starts',
    { ...boundToDisk, ...restartOfDisk(stoppedAt + 5, { activeExitAt: stoppedAt - 1 }) },
  ],
  [
    'was stopped through a unit whose marker has lost its times',
    'starts',
    { ...onDisk, ...restartOfDisk(stoppedAt), [stopMarkerName(disk)]: {} },
  ],
  ['was stopped long after another unit ended', 'stays down', { ...onDisk, [disk]: downSince(2000) }],
  ['was stopped, but is only wanted', 'starts', { ...stopOf(store), [pacemaker]: { wants: [store] } }],
  ['was stopped, and has pacemaker as a part', 'stays down', { ...stopOf(store), [pacemaker]: { partOf: [store] } }],
])('if a requirement of pacemaker %s, the cluster %s', async (_, outcome, units) => {
  expect(await decideInBoth({ units })).toEqual({ muster: outcome, fallback: outcome });
});

test('a stopped unit that muster.yaml names holds nothing', async () => {
  expect(await decideInBoth({ units: stopOf(store), listed: store })).toEqual({ muster: 'starts', fallback: 'starts' });
});

test.each<[string, Outcome, number]>([
  ['before', 'stays down', stoppedAt - 1],
  ['after', 'starts', stoppedAt + 1],
])('with a start %s the stop, the cluster %s', async (_, outcome, time) => {
  const scenes: Record<string, Scene> = {
    'of muster': { units: stopOf(store), startedByHandAt: time },
    'that was requested': { units: { ...stopOf(store), [startRequestedTarget]: { ...up, activeEnterAt: time } } },
    'that has failed': { units: { ...stopOf(store), [startRequestedTarget]: { activeEnterAt: time } } },
  };
  for (const [which, scene] of Object.entries(scenes))
    expect(await decideInBoth(scene), which).toEqual({ muster: outcome, fallback: outcome });
});

test('corosync overrules nothing if its job was queued before the stop', async () => {
  const units: Units = { ...stopOf(store), [corosync]: { activeState: 'activating', inactiveExitAt: stoppedAt + 1 } };
  expect(await decideInBoth({ units })).toEqual({ muster: 'stays down', fallback: 'stays down' });
});

test('the fallback names the stopped unit', () => {
  const { said } = fallBack(nodeOf({ units: stopOf(store) }));
  expect(said).toContain(
    'left the cluster down on this node because somebody has stopped store.service, which it depends on',
  );
});

describe('a unit that pacemaker only wants', () => {
  const rival = 'spare.service';
  const wanted = (units: Units): Units => ({ [pacemaker]: { requires: [corosync], wants: [store] }, ...units });

  test.each<[string, string[], Scene]>([
    ['was stopped', [store], { units: stopOf(store) }],
    ['has crashed', [], { units: { [store]: { ...stopped, activeState: 'failed' } } }],
    ['runs again', [], { units: stopOf(store, { activeState: 'active' }) }],
    ['has lost its device', [], { units: onDevice(downSince(stoppedAt - 1)) }],
    ['is automounted', [], { units: stopOf(store, { triggeredBy: ['store.automount'] }) }],
    [
      'was stopped before a restart of its requirement',
      [store],
      { units: { ...onDisk, ...restartOfDisk(stoppedAt + 5) } },
    ],
    ['was stopped through another unit', [disk], { units: { ...onDisk, ...stopOf(disk) } }],
    [
      'was stopped with a part that it requires',
      [store, disk],
      { units: { ...onDisk, ...stopOf(disk, { partOf: [store] }) } },
    ],
    ['is part of a stopped unit', [store], { units: { ...stopOf(store, { partOf: [disk] }), ...stopOf(disk) } }],
    [
      'is part of a unit that has lost a conflict at boot',
      [],
      {
        units: {
          [store]: { partOf: [disk] },
          [disk]: {},
          'spare.service': { ...up, inactiveExitAt: stoppedAt, conflicts: [disk] },
        },
      },
    ],
    [
      'has waited, and conflicts with a running unit of muster.yaml',
      [],
      {
        units: { [store]: { conflicts: [rival] }, [rival]: { ...up, inactiveExitAt: stoppedAt } },
        listed: rival,
        waited: `${store} needs watched\n`,
      },
    ],
    ['has a part that runs again', [], { units: { ...stopOf(store), [disk]: { ...up, partOf: [store] } } }],
    [
      'has a running rival',
      [store],
      { units: { [store]: {}, [disk]: { ...up, inactiveExitAt: stoppedAt, conflicts: [store] } } },
    ],
    [
      'was stopped while it waited with a unit that it is bound to',
      [store],
      {
        units: { ...stopOf(store), [store]: { bindsTo: [disk] } },
        waited: `${disk} needs watched\n${store} needs watched\n`,
      },
    ],
    ['is named in muster.yaml', [store], { units: stopOf(store), listed: store }],
    ['was stopped before a start of muster', [], { units: stopOf(store), startedByHandAt: stoppedAt + 1 }],
  ])('%s, so the request leaves out %j', async (_, omitted, given) => {
    const scene = { ...given, units: wanted(given.units) };
    const node = nodeOf(scene);
    fallBack(node);
    expect(node.readWrittenSetting('Conflicts'), 'the fallback').toEqual(omitted);
    const { conflicts } = await omitStoppedWants(contextOf(scene), pacemaker, musterStartedAt);
    expect(conflicts, 'muster').toEqual(omitted);
  });

  test('changes neither the order of the requests nor their number, even for a unit whose requirement is down', () => {
    const [keys, app] = ['keys.service', 'app@1.service'];
    const node = nodeOf({ units: wanted({ ...stopOf(store), [app]: { requires: [pacemaker, disk] } }) });
    list(node, [`${keys} own`, ...daemonLines, `${app} needs`]);
    const requests = fallBack(node).orders.filter(order => order.includes('--show-transaction'));
    expect([requests.length, node.readWrittenSetting('Requires')]).toEqual([1, [keys, corosync, pacemaker, app]]);
  });

  test('does not keep the cluster down if systemd refuses that request, which leaves no file behind', () => {
    const node = nodeOf({ units: wanted(stopOf(store)) });
    node.begin('starts-are-refused');
    expect(fallBack(node).started).toEqual([corosync, pacemaker]);
    expect(readdirSync(`${node.root}/run/systemd/system`)).toEqual([]);
  });
});
