/** muster and its fallback both decide whether a conflicting unit keeps a parked cluster down. Each case runs on both. */
import { expect, test } from 'vitest';
import { corosync, pacemaker, pcsd } from '../../../src/cluster/unit-names.ts';
import { RunProgress, type RunContext } from '../../../src/start/context/run-context.ts';
import { findHoldByConflictingUnit } from '../../../src/start/gate/stops/conflicting-unit.ts';
import { stopNotePath } from '../../../src/start/gate/stops/stop-notes.ts';
import type { HeartbeatStatus } from '../../../src/system/heartbeat-file.ts';
import { fallbackUnit, musterServiceUnit } from '../../../src/system/muster-units.ts';
import { config } from '../../advice/support/node.ts';
import { showUnits, systemdOf, type Facts, type Units } from './support/both-sides.ts';
import type { Machine, Run } from './support/machine.ts';
import { filesOf } from './support/muster-side.ts';
import { fallBack, musterExits, musterRuns, parkedNode, sysinitId, writeHeartbeat } from './support/scenes.ts';

const rival = 'maintenance.service';
const musterStartedAt = 5;
const older: Facts = { activeState: 'active', inactiveExitAt: musterStartedAt - 1 };
const newer: Facts = { activeState: 'active', inactiveExitAt: musterStartedAt + 1 };
const withJob = (type: 'start' | 'stop' | 'restart' | 'reload', facts: Facts = {}): Facts => ({
  ...facts,
  job: { id: 20, type },
});

type Outcome = 'starts' | 'stays down';
type Declarer = 'the unit' | 'pacemaker';

interface Scene {
  readonly facts: Facts;
  readonly declarer: Declarer;
  readonly listed?: string;
  readonly typedRunAt?: number;
  readonly others?: Units;
}

function unitsOf({ facts, declarer, others }: Scene): Units {
  return {
    [fallbackUnit]: { activeState: 'active', activeEnterAt: musterStartedAt },
    [pacemaker]: { conflicts: declarer === 'pacemaker' ? [rival, 'shutdown.target'] : ['shutdown.target'] },
    [rival]: { ...facts, conflicts: declarer === 'the unit' ? [pacemaker] : [] },
    'shutdown.target': withJob('start'),
    ...others,
  };
}

function nodeOf(scene: Scene): Machine {
  const node = parkedNode();
  if (scene.typedRunAt !== undefined) node.write(stopNotePath('by-hand', scene.typedRunAt * 1000), '');
  showUnits(node, unitsOf(scene));
  if (scene.facts.activeState?.endsWith('ing')) node.set(rival, { JobState: 'running' });
  node.write(`/run/muster/in-file.${sysinitId}`, `${corosync}\n${pacemaker}\n${scene.listed ?? pcsd}\n`);
  return node;
}

async function decideInMuster(scene: Scene): Promise<Outcome> {
  const context = {
    identity: { trigger: 'boot' },
    progress: new RunProgress(),
    config: config(`services: [${scene.listed ?? pcsd}, corosync, pacemaker]`),
    ports: { files: filesOf(nodeOf(scene)), systemd: { ...systemdOf(unitsOf(scene)), restarts: () => 0 } },
  } as unknown as RunContext;
  const hold = await findHoldByConflictingUnit(context, [corosync, pacemaker], musterStartedAt);
  return hold ? 'stays down' : 'starts';
}

const runFallback = (scene: Scene): Run => fallBack(nodeOf(scene));

async function decideInBoth(scene: Scene): Promise<{ muster: Outcome; fallback: Outcome }> {
  const fallback = runFallback(scene).started.includes(pacemaker) ? 'starts' : 'stays down';
  return { muster: await decideInMuster(scene), fallback };
}

const declarers: readonly Declarer[] = ['the unit', 'pacemaker'];

test.each<[string, Outcome, Facts]>([
  ['has never run', 'starts', {}],
  ['has ended', 'starts', { ...newer, activeState: 'inactive' }],
  ['has failed', 'starts', { ...newer, activeState: 'failed' }],
  ['runs', 'stays down', newer],
  ['still starts', 'stays down', withJob('start', { ...newer, activeState: 'activating' })],
  ['reloads', 'stays down', withJob('reload', { ...newer, activeState: 'reloading' })],
  ['is ending by itself', 'stays down', { ...newer, activeState: 'deactivating' }],
  ['has a queued start', 'stays down', withJob('start')],
  ['has a queued stop', 'starts', withJob('stop', newer)],
  ['was stopped during its start', 'starts', withJob('stop', { ...newer, activeState: 'activating' })],
  ['is older than the start of muster', 'starts', older],
  ['is older, and still starts', 'starts', withJob('start', { ...older, activeState: 'activating' })],
  ['is older, and reloads', 'starts', withJob('reload', { ...older, activeState: 'reloading' })],
  ['is older, and has a queued start', 'stays down', withJob('start', older)],
  ['is older, and has a queued restart', 'stays down', withJob('restart', older)],
  ['is older, and restarts', 'stays down', withJob('restart', { ...older, activeState: 'deactivating' })],
])('beside a conflicting unit that %s, the cluster %s', async (_, outcome, facts) => {
  for (const declarer of declarers)
    expect(await decideInBoth({ facts, declarer }), declarer).toEqual({ muster: outcome, fallback: outcome });
});

test.each(declarers)('a unit that muster.yaml names holds nothing if %s declares the conflict', async declarer => {
  const scene = { facts: newer, declarer, listed: rival };
  expect(await decideInBoth(scene)).toEqual({ muster: 'starts', fallback: 'starts' });
});

test('nor does a unit that a service of muster.yaml pulls in', async () => {
  const others: Units = { 'app.service': { wants: ['app.target'] }, 'app.target': { requires: [rival] } };
  const scene: Scene = { facts: newer, declarer: 'the unit', listed: 'app.service', others };
  expect(await decideInBoth(scene)).toEqual({ muster: 'starts', fallback: 'starts' });
});

test.each<[string, Outcome, number]>([
  ['before', 'stays down', musterStartedAt],
  ['after', 'starts', musterStartedAt + 2],
])('with a typed run %s the conflict, the cluster %s', async (_, outcome, typedRunAt) => {
  const scene: Scene = { facts: newer, declarer: 'the unit', typedRunAt };
  expect(await decideInBoth(scene)).toEqual({ muster: outcome, fallback: outcome });
});

const hasStarted: Facts = { activeState: 'active', inactiveExitAt: musterStartedAt + 1 };
const wantsRival: Facts = { ...hasStarted, wants: [rival] };

test.each<[string, Declarer, Outcome, Units]>([
  ['a target', 'the unit', 'stays down', { 'repair.target': wantsRival }],
  ['a target', 'pacemaker', 'stays down', { 'repair.target': wantsRival }],
  ['a service that has never run', 'pacemaker', 'stays down', { 'app.service': { wants: [rival] } }],
  ['a device', 'the unit', 'stays down', { 'dev-sdb.device': wantsRival }],
  ['a device', 'pacemaker', 'starts', { 'dev-sdb.device': wantsRival }],
  ['a queued service', 'pacemaker', 'starts', { 'app.service': withJob('start', { wants: [rival] }) }],
  [
    'the target of a device',
    'pacemaker',
    'starts',
    { 'disk.target': wantsRival, 'dev-sdb.device': { ...hasStarted, wants: ['disk.target'] } },
  ],
])('if %s wants the unit and %s declares the conflict, the cluster %s', async (_, declarer, outcome, others) => {
  expect(await decideInBoth({ facts: newer, declarer, others })).toEqual({ muster: outcome, fallback: outcome });
});

test.each<[string, Facts]>([
  ['an upheld unit', { ...newer, upheldBy: ['app.target'] }],
  ['a unit of systemd-run', { ...newer, unitFileState: 'transient' }],
])('%s keeps the cluster down only if it declares the conflict itself', async (_, facts) => {
  expect(await decideInBoth({ facts, declarer: 'pacemaker' })).toEqual({ muster: 'starts', fallback: 'starts' });
  expect(await decideInBoth({ facts, declarer: 'the unit' })).toEqual({ muster: 'stays down', fallback: 'stays down' });
});

test('a timer of systemd-run starts its unit as systemctl does', async () => {
  const facts = { ...newer, unitFileState: 'transient', triggeredBy: ['maintenance.timer'] };
  expect(await decideInBoth({ facts, declarer: 'pacemaker' })).toEqual({
    muster: 'stays down',
    fallback: 'stays down',
  });
});

test.each<[HeartbeatStatus, boolean]>([
  ['ended', true],
  ['again', false],
  ['alive', false],
])(
  'after the heartbeat "%s", a new invocation that cannot run overrules a conflict: %s',
  (lastHeartbeat, overrules) => {
    const node = nodeOf({ facts: newer, declarer: 'the unit' });
    musterRuns(node);
    node.at(8, () => {
      writeHeartbeat(node, lastHeartbeat);
      musterExits(node, 'failed');
      node.set(musterServiceUnit, { InvocationID: 'attempt-2', InactiveExitTimestampMonotonic: 8_000_000 });
    });
    expect(node.run('watch', { slowness: 5, seconds: 60 }).started.includes(pacemaker)).toBe(overrules);
  },
);

test.each([
  { muster: 'the same muster', attempt: 1, ActiveState: 'activating', overrules: false },
  { muster: 'a muster that stops', attempt: 1, ActiveState: 'deactivating', overrules: true },
  { muster: 'a new muster', attempt: 2, ActiveState: 'activating', overrules: true },
])('a new watch beside $muster overrules a conflict: $overrules', ({ attempt, ActiveState, overrules }) => {
  const node = nodeOf({ facts: newer, declarer: 'the unit' });
  musterRuns(node);
  writeHeartbeat(node, 'alive');
  node.run('watch', { seconds: 2 });
  musterRuns(node, attempt);
  node.set(musterServiceUnit, { ActiveState });
  node.set(fallbackUnit, { ActiveEnterTimestampMonotonic: 90_000_000 });
  node.at(3, () => node.set(musterServiceUnit, { ActiveState: 'failed', MainPID: 0 }));
  expect(fallBack(node).started.includes(pacemaker)).toBe(overrules);
});

const stopOfRival = `stop --no-block -- ${rival}`;

test.each(declarers)(
  'the fallback stops an overruled unit before its request if %s declares the conflict',
  declarer => {
    const { orders } = runFallback({ facts: older, declarer });
    const requests = orders.filter(order => order === stopOfRival || order.includes('--show-transaction'));
    expect(requests).toEqual([stopOfRival, expect.stringContaining(pacemaker)]);
  },
);

test.each([rival, 'part.service'])('the fallback stops no unit if that would stop %s of muster.yaml', listed => {
  const others: Units = { 'part.service': { partOf: [rival] } };
  expect(runFallback({ facts: older, declarer: 'the unit', listed, others }).orders).not.toContain(stopOfRival);
});
