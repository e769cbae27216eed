/** muster and its fallback both decide which waiting units start with the cluster. Each case here runs on both. */
import { describe, expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../src/cluster/unit-names.ts';
import {
  bindsToMarkerName,
  firstClusterStopMarker,
  secondStopMarkerName,
  stopMarkerName,
} from '../../../src/start/gate/stops/stop-markers.ts';
import { gateUnit, musterWaitingTarget, startRequestedTarget } from '../../../src/system/muster-units.ts';
import type { Facts, Units } from './support/both-sides.ts';
import { decideInMuster, decideInShell, type Outcome } from './support/decisions.ts';
import type { Machine } from './support/machine.ts';
import { daemonLines, list, parkedNode, sysinitId } from './support/scenes.ts';

const [app, db, disk] = ['my\\x2dapp.service', 'db.service', 'srv.mount'];
const up: Facts = { activeState: 'active', activeEnterAt: 1 };
const wanted: Facts = { wantedBy: ['multi-user.target'] };
const job: Facts = { job: { id: 20, type: 'start' } };
const verified: Facts = { job: { id: 20, type: 'verify-active' } };
const ended: Facts = { conditionAt: 5, inactiveExitAt: 5, inactiveEnterAt: 9, stateChangeAt: 9 };
const failedAt = (conditionAt: number): Facts => ({ ...ended, activeState: 'failed', conditionAt });
const stopOf = (unit: string, activeExitAt = 20): Units => ({ [stopMarkerName(unit)]: { activeExitAt } });
const downBetween = (activeExitAt: number, activeEnterAt: number): Facts => ({ ...up, activeExitAt, activeEnterAt });
const needsDb: Facts = { ...wanted, requires: [db] };
const dbIsDisplaced: Units = { [disk]: { ...up, conflicts: [db] } };
const needsCluster: Facts = { ...wanted, requires: [pacemaker] };
const clusterStop: Units = { ...stopOf(app), [musterWaitingTarget]: { activeExitAt: 19 } };
const needsCorosync: Facts = { ...wanted, requires: [corosync] };
const pacemakerStop: Units = { ...clusterStop, [corosync]: job };
const noSecondStop: Units = { [secondStopMarkerName(app)]: up };
const secondStop: Units = { [secondStopMarkerName(app)]: { activeExitAt: 25 } };
const dbRunsAgain: Units = { ...stopOf(app), [stopMarkerName(db)]: downBetween(19, 30) };
const softReboot: Units = { 'sysinit.target': { ...up, inactiveEnterAt: 10 } };
const twoClusterStops = (firstAt: number): Units => ({
  ...stopOf(app),
  [firstClusterStopMarker]: { activeExitAt: firstAt },
  [musterWaitingTarget]: { activeEnterAt: 25, activeExitAt: 30 },
});

/** corosync is up at 40ms, and pacemaker at 50ms. Nobody has stopped anything. */
const usual: Units = {
  [corosync]: { ...up, activeEnterAt: 40 },
  [pacemaker]: { ...up, activeEnterAt: 50 },
  [musterWaitingTarget]: up,
  ...Object.fromEntries([app, db, disk].map(unit => [stopMarkerName(unit), up])),
  [db]: {},
  [disk]: {},
};

type Case = readonly [title: string, outcome: Outcome, app: Facts, others?: Units];

const parked: readonly Case[] = [
  ['is untouched', 'starts', {}],
  ['has a job', 'stays down', job],
  ['is only checked for a Requisite=', 'starts', verified],
  ['was stopped, and is checked for a Requisite=', 'stays down', verified, stopOf(app)],
  ['is masked', 'stays down', { loadState: 'masked' }],
  ['is disabled', 'stays down', { unitFileState: 'disabled' }],
  ['runs', 'stays down', up],
  ['restarts', 'stays down', { activeState: 'activating' }],
  ['is a oneshot that somebody has run', 'stays down', { ...ended, isOneshot: true }],
  ['is a oneshot that ran before a soft-reboot', 'starts', { ...ended, isOneshot: true }, softReboot],
  ['ran before rescue', 'starts', { ...ended, isOneshot: true }, { 'rescue.target': { inactiveEnterAt: 10 } }],
  ['has stopped with its daemon', 'starts', { ...ended, activeEnterAt: 6, isOneshot: true }],
  ['was stopped', 'stays down', {}, stopOf(app)],
  ...(['requires', 'bindsTo', 'requisite', 'partOf'] as const).map((key): Case => [
    `has ${key} on a stopped unit`,
    'stays down',
    { [key]: [db] },
    stopOf(db),
  ]),
  ['requires a unit that its stop has left failed', 'stays down', needsDb, { ...stopOf(db), [db]: failedAt(5) }],
  ['requires a unit that still stops', 'stays down', needsDb, { ...stopOf(db), [db]: { activeState: 'deactivating' } }],
  ['requires a unit that has crashed', 'starts', needsDb, { [db]: failedAt(5) }],
  ['requires a unit that runs again', 'starts', needsDb, { ...stopOf(db), [db]: up }],
  ['requires a stopped unit through another', 'stays down', needsDb, { ...stopOf(disk), [db]: { requires: [disk] } }],
  ['wants a stopped unit', 'starts alone', { wants: [db], requires: [pacemaker] }, stopOf(db)],
  ['wants a stopped unit, and lacks a requirement', 'stays down', { wants: [db], requires: [disk] }, stopOf(db)],
  ['conflicts with a running unit', 'stays down', { conflicts: [db] }, { [db]: up }],
  ['conflicts with an inactive unit', 'starts', { conflicts: [db] }],
  ['requires a unit that a running one conflicts with', 'stays down', needsDb, dbIsDisplaced],
  ['is part of an idle unit that a running one conflicts with', 'starts', { partOf: [db] }, dbIsDisplaced],
  [
    'is part of a unit that a conflict has stopped',
    'stays down',
    { partOf: [db] },
    { ...dbIsDisplaced, ...stopOf(db) },
  ],
  [
    'requires a finished oneshot that a running unit conflicts with',
    'starts alone',
    needsDb,
    { ...dbIsDisplaced, [db]: { ...ended, isOneshot: true, conditionResult: true } },
  ],
  [
    'requires a failed unit that a running one conflicts with',
    'stays down',
    needsDb,
    { ...dbIsDisplaced, [db]: failedAt(5) },
  ],
];

const queued: readonly Case[] = [
  ['may have been forgotten', 'stays down', {}],
  ...(['wantedBy', 'requiredBy', 'boundBy', 'upheldBy', 'triggeredBy'] as const).map((key): Case => [
    `has lost its job, and is ${key} another`,
    'starts',
    { [key]: ['other.target'] },
  ]),
  ['has finished', 'stays down', { ...wanted, ...ended }],
  ['was skipped without the cluster', 'starts', { ...wanted, conditionAt: 49 }],
  ['was skipped with the cluster', 'stays down', { ...wanted, conditionAt: 51 }],
  ['has failed without the cluster', 'starts', failedAt(49)],
  ['has failed with the cluster', 'stays down', failedAt(50)],
  ['has failed with the corosync that it follows', 'stays down', { ...failedAt(45), after: [corosync] }],
  ['has failed between the daemons that it follows', 'starts', { ...failedAt(45), after: [corosync, pacemaker] }],
  ['has failed while pacemaker is queued', 'starts', failedAt(55), { [pacemaker]: job }],
  ['has failed and was reset', 'starts', { ...ended, stateChangeAt: 12 }],
  ['has failed and was stopped', 'stays down', failedAt(5), stopOf(app)],
  ['was stopped', 'stays down', needsCluster, stopOf(app)],
  ['was stopped with the cluster', 'starts', needsCluster, clusterStop],
  ['was stopped beside a daemon that it does not require', 'stays down', needsCorosync, pacemakerStop],
  [
    'was stopped beside pacemaker while corosync starts',
    'stays down',
    needsCorosync,
    { ...clusterStop, [corosync]: { ...job, activeState: 'activating' } },
  ],
  [
    'was stopped with a daemon that has a new job',
    'starts',
    needsCorosync,
    { ...pacemakerStop, [startRequestedTarget]: up },
  ],
  [
    'was stopped with the cluster by StopPropagatedFrom=',
    'starts',
    { ...wanted, stopPropagatedFrom: [pacemaker] },
    clusterStop,
  ],
  [
    'was stopped with the cluster through a target of the boot',
    'starts',
    { ...wanted, requires: ['remote-fs.target'] },
    { ...clusterStop, 'remote-fs.target': { requires: [disk] }, [disk]: { requires: [pacemaker] } },
  ],
  [
    'was stopped with the cluster after a soft-reboot',
    'starts',
    { ...needsCluster, ...ended },
    { ...clusterStop, ...softReboot },
  ],
  [
    'was stopped at an unknown time after a soft-reboot',
    'stays down',
    needsCluster,
    { ...stopOf(app, 0), ...softReboot, [musterWaitingTarget]: downBetween(8, 12) },
  ],
  ['was stopped by the first of two stops of the cluster', 'starts', needsCluster, twoClusterStops(19)],
  ['was stopped before two stops of the cluster', 'stays down', needsCluster, twoClusterStops(21)],
  [
    'was stopped with the cluster at an unknown time',
    'starts',
    needsCluster,
    { ...stopOf(app, 0), [musterWaitingTarget]: {} },
  ],
  [
    'was stopped before the cluster',
    'stays down',
    needsCluster,
    { ...stopOf(app), [musterWaitingTarget]: { activeExitAt: 21 } },
  ],
  [
    'was stopped in a later wait',
    'stays down',
    needsCluster,
    { ...stopOf(app), [musterWaitingTarget]: downBetween(10, 15) },
  ],
  [
    'was stopped beside the cluster',
    'stays down',
    wanted,
    { ...stopOf(app), [musterWaitingTarget]: { activeExitAt: 19 } },
  ],
  ['was stopped with its requirement', 'stays down', needsDb, { ...stopOf(app), ...stopOf(db, 19) }],
  ['was stopped with a unit that runs again', 'starts', needsDb, { ...dbRunsAgain, ...noSecondStop }],
  [
    'was stopped before that unit',
    'stays down',
    needsDb,
    { ...stopOf(app), ...noSecondStop, [stopMarkerName(db)]: downBetween(21, 30) },
  ],
  ['was stopped after that unit', 'stays down', needsDb, { ...dbRunsAgain, ...secondStop }],
  [
    'was stopped after its stand-in was restored',
    'stays down',
    needsDb,
    { ...dbRunsAgain, [secondStopMarkerName(app)]: downBetween(20, 21) },
  ],
  [
    'had such a stop before a soft-reboot',
    'starts',
    needsDb,
    { ...dbRunsAgain, ...softReboot, [secondStopMarkerName(app)]: downBetween(9, 20) },
  ],
  ['may have been stopped after that unit', 'stays down', needsDb, dbRunsAgain],
  ['was stopped after the cluster', 'stays down', needsCluster, { ...clusterStop, ...secondStop }],
];

const hasRunBound: Facts = { ...ended, activeEnterAt: 6, bindsTo: [pacemaker] };
const gateIsShut: Units = { ...stopOf(app), [gateUnit]: job, [pacemaker]: job };
const jobIsLost: Units = { ...gateIsShut, [pacemaker]: {} };
const stopsTwice: Units = { ...jobIsLost, ...clusterStop, ...secondStop };

const bound: readonly Case[] = [
  ['was stopped while the boot waits', 'stays down', hasRunBound, gateIsShut],
  ['has ended without a stop', 'starts', hasRunBound, { ...gateIsShut, [stopMarkerName(app)]: up }],
  ['has stopped because a job has failed', 'starts', hasRunBound, jobIsLost],
  ['was stopped with the cluster', 'starts', hasRunBound, { ...jobIsLost, ...clusterStop }],
  ['was stopped with a cluster that is requested again', 'starts', hasRunBound, { ...gateIsShut, ...clusterStop }],
  [
    'was stopped before the cluster',
    'stays down',
    hasRunBound,
    { ...jobIsLost, [musterWaitingTarget]: { activeExitAt: 21 } },
  ],
  ['was stopped after the cluster', 'stays down', hasRunBound, stopsTwice],
  [
    'was still stopping at the stop of the second daemon',
    'starts',
    { ...hasRunBound, inactiveEnterAt: 26 },
    stopsTwice,
  ],
  ['has stopped since the gate has opened', 'starts', hasRunBound, stopOf(app)],
];

const boundAndParked: readonly Case[] = [
  ['parking has stopped', 'starts', hasRunBound, gateIsShut],
  ['has stopped right after a late start', 'starts', hasRunBound, { ...stopOf(app), [bindsToMarkerName(app)]: up }],
  ['has run on, and was stopped', 'stays down', hasRunBound, { ...stopOf(app, 5020), [bindsToMarkerName(app)]: up }],
  [
    'a reload has stopped',
    'starts',
    hasRunBound,
    { ...stopOf(app, 5020), [bindsToMarkerName(app)]: { activeExitAt: 5019 } },
  ],
  [
    'was stopped before a reload',
    'stays down',
    hasRunBound,
    { ...stopOf(app, 5020), [bindsToMarkerName(app)]: { activeExitAt: 5021 } },
  ],
  ['has stopped at an unknown time', 'starts', hasRunBound, { ...stopOf(app, 0), [bindsToMarkerName(app)]: up }],
  ['was stopped a second time', 'stays down', hasRunBound, { ...gateIsShut, ...secondStop }],
];

const halfParked: readonly Case[] = [
  ['was stopped', 'stays down', needsCluster, stopOf(app)],
  ['was stopped with the cluster', 'starts', needsCluster, clusterStop],
  ['was stopped beside the cluster', 'stays down', wanted, clusterStop],
  ['was stopped before the cluster', 'stays down', needsCluster, { ...clusterStop, ...stopOf(app, 18) }],
  ['was stopped after the cluster', 'stays down', needsCluster, { ...clusterStop, ...secondStop }],
  ['was stopped with a unit that runs again', 'starts', needsDb, { ...dbRunsAgain, ...noSecondStop }],
];

interface Listing {
  readonly words: string;
  readonly areDaemonsQueued?: boolean;
  readonly isBeingParked?: boolean;
}

function nodeWith({ words, areDaemonsQueued, isBeingParked }: Listing): Machine {
  const node = parkedNode(`${app} ${words}`);
  if (areDaemonsQueued) list(node, [...daemonLines.map(line => `${line} queued`), `${app} ${words}`]);
  node.write(`/run/muster/watched.${sysinitId}`, `${app}\n${db}\n${disk}\n`);
  if (isBeingParked) node.write(`/run/muster/parking.${sysinitId}`, `${app}\n`);
  // The script then requests the units even in the cases in which pacemaker has no job.
  node.set('pacemaker_remote.service', { Job: '21' });
  return node;
}

describe.each([
  { kind: 'a parked unit', words: 'follows enabled watched', cases: parked },
  { kind: 'a unit with a job of the boot', words: 'follows enabled watched queued', cases: queued },
  { kind: 'a unit of an interrupted parking', words: 'needs watched', cases: halfParked, isBeingParked: true },
  { kind: 'a bound unit', words: 'needs', cases: bound, areDaemonsQueued: true },
  { kind: 'a unit that is bound to a parked one', words: 'needs', cases: boundAndParked },
])('$kind', ({ cases, ...listing }) => {
  test.for(cases)('that %s: %s', async ([, outcome, facts, others]) => {
    const units = { ...usual, [app]: facts, ...others };
    expect(await decideInMuster(nodeWith(listing), units), 'muster').toBe(outcome);
    expect(decideInShell(nodeWith(listing), units, app), 'the fallback').toBe(outcome);
  });
});
