/** muster and its fallback both decide what a stopped unit means for a service of muster.yaml. Each case runs on both. */
import { expect, test } from 'vitest';
import { pacemaker } from '../../../src/cluster/unit-names.ts';
import { RunProgress, type RunContext } from '../../../src/start/context/run-context.ts';
import { stopMarkerName } from '../../../src/start/gate/stops/stop-markers.ts';
import { findStoppedDependencies } from '../../../src/start/gate/stops/stopped-dependencies.ts';
import { musterWaitingTarget } from '../../../src/system/muster-units.ts';
import { config } from '../../advice/support/node.ts';
import { showUnits, systemdOf, type Units } from './support/both-sides.ts';
import type { Machine } from './support/machine.ts';
import { filesOf } from './support/muster-side.ts';
import { parkedNode, sysinitId } from './support/scenes.ts';

type Outcome = 'starts' | 'starts alone' | 'stays down';

const [shop, cache, db] = ['shop.service', 'cache.service', 'db.service'];
const rival = 'rival.service';
const first = 'shop, corosync, pacemaker';
const last = 'corosync, pacemaker, shop';
const afterStopOfDb: Units = {
  [pacemaker]: { activeState: 'active' },
  [db]: {},
  [stopMarkerName(shop)]: { activeState: 'active' },
  [stopMarkerName(db)]: { activeExitAt: 60_000 },
};
const requiresDb: Units = { [shop]: { requires: [db] } };
const isStopped: Units = { [shop]: {}, [stopMarkerName(shop)]: { activeExitAt: 60_000 } };
const withStopOfCluster = (activeExitAt: number): Units => ({
  ...requiresDb,
  [db]: { partOf: [pacemaker] },
  [musterWaitingTarget]: { activeState: 'active', activeExitAt, activeEnterAt: activeExitAt + 1000 },
});
const isStarted = { activeState: 'active', inactiveExitAt: 60_000 } as const;

async function decideInMuster(context: RunContext): Promise<Outcome> {
  const { stop, omitted } = await findStoppedDependencies(context, shop, 0);
  if (stop !== undefined) return 'stays down';
  return omitted.length > 0 ? 'starts alone' : 'starts';
}

function decideInShell(node: Machine): Outcome {
  const order = node.run('unpark').orders.find(text => text.startsWith('start') && text.endsWith(shop));
  if (order === undefined) return 'stays down';
  return order.includes('ignore-requirements') ? 'starts alone' : 'starts';
}

test.for<[string, Outcome, string, Units]>([
  ['a last service that requires db', 'stays down', last, requiresDb],
  [
    'one that requires it indirectly',
    'stays down',
    last,
    { [shop]: { bindsTo: [cache] }, [cache]: { requires: [db] } },
  ],
  ['one that wants db', 'starts alone', last, { [shop]: { wants: [db] } }],
  ['one that wants a user of db', 'starts alone', last, { [shop]: { wants: [cache] }, [cache]: { requires: [db] } }],
  ['one that is only ordered after db', 'starts', last, { [shop]: { after: [db] } }],
  ['one whose db runs again', 'starts', last, { ...requiresDb, [db]: { activeState: 'active' } }],
  ['one whose db has only stopped with the cluster', 'starts', last, withStopOfCluster(59_999)],
  ['one whose db was stopped long after the cluster', 'stays down', last, withStopOfCluster(10_000)],
  ['an optional first service', 'stays down', '{ unit: shop, required: false }, corosync, pacemaker', requiresDb],
  ['a required first service', 'starts', first, requiresDb],
  ['one that is stopped too', 'starts', first, isStopped],
  ['a last service that is stopped too', 'stays down', last, isStopped],
  ['one that is part of db', 'stays down', last, { [shop]: { partOf: [db] } }],
  ['one whose rival has started', 'stays down', last, { [shop]: {}, [rival]: { ...isStarted, conflicts: [shop] } }],
  ['one whose rival has ended', 'starts', last, { [shop]: {}, [rival]: { inactiveExitAt: 60_000, conflicts: [shop] } }],
])('after a stop of db, %s %s', async ([, outcome, services, given]) => {
  const units = { ...afterStopOfDb, ...given };
  const node = parkedNode(services === first ? `${shop} own` : `${shop} own watched`);
  node.write(`/run/muster/watched.${sysinitId}`, `${db}\n${shop}\n`);
  showUnits(node, units);
  const context = {
    identity: { trigger: 'boot' },
    config: config(`services: [${services}]`),
    progress: new RunProgress(),
    ports: { files: filesOf(node), systemd: { ...systemdOf(units), restarts: () => 0 } },
    unitStates: new Map(),
  } as unknown as RunContext;
  expect({ muster: await decideInMuster(context), fallback: decideInShell(node) }).toEqual({
    muster: outcome,
    fallback: outcome,
  });
});

test.for<[string, Outcome, Units[string]]>([
  ['is queued', 'starts alone', { job: { id: 20, type: 'start' } }],
  ['runs', 'starts', { activeState: 'active' }],
])('if a pacemaker that wants the stopped db %s, a unit that requires pacemaker %s', ([, outcome, state]) => {
  const node = parkedNode(`${shop} needs watched`);
  node.write(`/run/muster/watched.${sysinitId}`, `${db}\n${shop}\n`);
  showUnits(node, { ...afterStopOfDb, [pacemaker]: { ...state, wants: [db] }, [shop]: { requires: [pacemaker] } });
  expect(decideInShell(node)).toBe(outcome);
});
