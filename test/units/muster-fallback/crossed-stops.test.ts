/** A request overrules a stop that has come after the last check. muster and its fallback both repeat that stop. */
import { expect, test } from 'vitest';
import { pacemaker } from '../../../src/cluster/unit-names.ts';
import { readParkedUnits } from '../../../src/start/gate/parking/parked-list.ts';
import { requestPendingStarts } from '../../../src/start/gate/parking/pending-starts.ts';
import { stopMarkerName } from '../../../src/start/gate/stops/stop-markers.ts';
import { startRequestedTarget } from '../../../src/system/muster-units.ts';
import type { Ports } from '../../../src/system/ports.ts';
import type { Systemd } from '../../../src/system/systemd/systemd.ts';
import { findRepeatedDaemonStops } from '../../start/gate/support/crossed-stops.ts';
import { showUnits, systemdOf, type Facts, type Units } from './support/both-sides.ts';
import type { Machine, Properties, Run } from './support/machine.ts';
import { filesOf } from './support/muster-side.ts';
import { active, clusterRuns, escapedMount, musterEnds, parkedNode, sysinitId } from './support/scenes.ts';

interface Case {
  readonly stopped: string;
  readonly wantedUnitIsStopped?: true;
  readonly stopsWhenUnneeded?: true;
  /** The job that the stopped unit has after the request. */
  readonly jobType?: 'stop';
}

const [app, db] = [escapedMount, 'db.service'];
const up: Facts = { activeState: 'active' };

function listUnits({ wantedUnitIsStopped }: Case): Units {
  return {
    [pacemaker]: up,
    [app]: { wants: [db] },
    [db]: {},
    [stopMarkerName(app)]: up,
    [stopMarkerName(db)]: wantedUnitIsStopped ? {} : up,
  };
}

function createNode(): Machine {
  const node = parkedNode(`${app} needs enabled watched`);
  node.write(`/run/muster/watched.${sysinitId}`, `${app}\n${db}\n`);
  return node;
}

function findRepeatsInShell(given: Case): string[] {
  const node = createNode();
  showUnits(node, listUnits(given));
  node.set(app, { StoppedMeanwhile: given.stopped });
  node.set(given.stopped, {
    StopWhenUnneeded: given.stopsWhenUnneeded ? 'yes' : 'no',
    JobType: given.jobType ?? 'start',
  });
  return listStops(node.run('unpark'));
}

function listStops({ orders }: Run): string[] {
  return orders.flatMap(order => /^stop --no-block -- (.*)/.exec(order)?.[1] ?? []);
}

async function findRepeatsInMuster(given: Case): Promise<string[]> {
  const { stopped, stopsWhenUnneeded = false, jobType = 'start' } = given;
  const units = { ...listUnits(given) };
  units[stopped] = { ...units[stopped], stopWhenUnneeded: stopsWhenUnneeded };
  const current = () => systemdOf(units) as Systemd;
  const start = (): object => {
    units[stopped] = { job: { id: 20, type: jobType } };
    return { job: { id: 20 } };
  };
  const repeats: string[] = [];
  const systemd = {
    ...current(),
    // The question about the daemons is muster's last check before the request.
    list(names: readonly string[]) {
      if (names.includes(pacemaker)) units[stopMarkerName(stopped)] = {};
      return current().list(names);
    },
    start,
    startAlone: start,
    stopReplacingJobs: (unit: string) => repeats.push(unit),
  };
  const ports = { files: filesOf(createNode()), systemd } as unknown as Ports;
  const listed = await readParkedUnits(ports);
  await requestPendingStarts({ due: listed, listed, daemons: [pacemaker] }, ports, new AbortController().signal);
  return repeats;
}

test.for<[string, Case, string[]]>([
  ['the requested unit is repeated', { stopped: app }, [app]],
  ['a unit that it pulls in is repeated', { stopped: db }, [db]],
  ['a unit that starts alone is repeated', { stopped: app, wantedUnitIsStopped: true }, [app]],
  ['a unit with StopWhenUnneeded= is not repeated', { stopped: db, stopsWhenUnneeded: true }, []],
  ['a unit that still has its stop job is not repeated', { stopped: db, jobType: 'stop' }, []],
])('the stop of %s', async ([, given, repeats]) => {
  expect(await findRepeatsInMuster(given), 'muster').toEqual(repeats);
  expect(findRepeatsInShell(given), 'the fallback').toEqual(repeats);
});

// muster asks for the state right before its request. The fallback reads the jobs that its request has made.
test.for<[string, string[], Facts, Properties]>([
  ['has been stopped', [pacemaker], {}, {}],
  ['has a start job', [], { job: { id: 901, type: 'start' } }, { ActiveState: 'inactive', Job: '901' }],
  ['has crashed', [], { activeState: 'failed' }, { Result: 'signal' }],
])('if pacemaker %s right before the request, %j gets a stop', async ([, repeats, facts, properties]) => {
  expect(await findRepeatedDaemonStops(up, facts), 'muster').toEqual(repeats);

  const node = parkedNode(`${app} needs`);
  clusterRuns(node);
  musterEnds(node);
  node.set(startRequestedTarget, active);
  node.set(pacemaker, properties);
  node.set(app, { StoppedMeanwhile: pacemaker });
  const run = node.run('watch');
  expect([run.started, listStops(run)], 'the fallback').toEqual([[app], repeats]);
});
