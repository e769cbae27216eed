/** Asks muster and its fallback whether one waiting unit starts with the cluster. */
import { mergeParkedLists, readParkedUnits } from '../../../../src/start/gate/parking/parked-list.ts';
import { requestPendingStarts } from '../../../../src/start/gate/parking/pending-starts.ts';
import { parkStoppedBoundUnits } from '../../../../src/start/gate/stops/bound-units.ts';
import { parkUnitsThatLostTheirJob } from '../../../../src/start/gate/stops/stopped-units.ts';
import {
  readUnitsBeingParked,
  settleStopsDuringParking,
} from '../../../../src/start/gate/stops/stops-during-parking.ts';
import type { Ports } from '../../../../src/system/ports.ts';
import { systemdOf, showUnits, type Units } from './both-sides.ts';
import type { Machine } from './machine.ts';
import { filesOf } from './muster-side.ts';
import { daemonLines, list, parkedNode, sysinitId } from './scenes.ts';

/** The decision is about `app`. All three units have a stop marker. */
export const [app, db, disk] = ['my\\x2dapp.service', 'db.service', 'srv.mount'];

export type Outcome = 'starts' | 'starts alone' | 'stays down';

interface Listing {
  readonly words: string;
  readonly areDaemonsQueued?: boolean;
  readonly isBeingParked?: boolean;
  readonly otherLines?: readonly string[];
}

export function nodeWith({ words, areDaemonsQueued, isBeingParked, otherLines = [] }: Listing): Machine {
  const node = parkedNode(...otherLines, `${app} ${words}`);
  if (areDaemonsQueued) list(node, [...daemonLines.map(line => `${line} queued`), `${app} ${words}`]);
  node.write(`/run/muster/watched.${sysinitId}`, `${app}\n${db}\n${disk}\n`);
  if (isBeingParked) node.write(`/run/muster/parking.${sysinitId}`, `${app}\n`);
  // The script then requests the units even in the cases in which pacemaker has no job.
  node.set('pacemaker_remote.service', { Job: '21' });
  return node;
}

export function decideInShell(node: Machine, units: Units): Outcome {
  showUnits(node, units);
  const order = node.run('unpark').orders.find(text => text.startsWith('start') && text.endsWith(` ${app}`));
  if (order === undefined) return 'stays down';
  return order.includes('ignore-requirements') ? 'starts alone' : 'starts';
}

export async function decideInMuster(node: Machine, units: Units): Promise<Outcome> {
  let outcome: Outcome = 'stays down';
  const systemd = {
    ...systemdOf(units),
    start(unit: string) {
      if (unit === app) outcome = 'starts';
      return { job: { id: 1 } };
    },
    startAlone: () => (outcome = 'starts alone'),
  };
  const ports = { files: filesOf(node), systemd } as unknown as Ports;
  const saved = await readParkedUnits(ports);
  const listed = mergeParkedLists(
    [...(await parkStoppedBoundUnits(saved, ports)), ...(await parkUnitsThatLostTheirJob(saved, ports))],
    saved,
  );
  await settleStopsDuringParking(await readUnitsBeingParked(ports), ports);
  await requestPendingStarts({ due: listed, listed }, ports, new AbortController().signal);
  return outcome;
}
