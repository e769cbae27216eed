/** Lets muster and the script request the waiting units, and tells what became of one. */
import { mergeParkedLists, readParkedUnits } from '../../../../src/start/gate/parking/parked-list.ts';
import { requestPendingStarts } from '../../../../src/start/gate/parking/pending-starts.ts';
import { parkStoppedBoundUnits } from '../../../../src/start/gate/stops/bound-units.ts';
import { parkUnitsThatLostTheirJob } from '../../../../src/start/gate/stops/stopped-units.ts';
import {
  readUnitsBeingParked,
  settleStopsDuringParking,
} from '../../../../src/start/gate/stops/stops-during-parking.ts';
import type { Ports } from '../../../../src/system/ports.ts';
import { showUnits, systemdOf, type Units } from './both-sides.ts';
import type { Machine } from './machine.ts';
import { filesOf } from './muster-side.ts';

export type Outcome = 'starts' | 'starts alone' | 'stays down';

export function decideInShell(node: Machine, units: Units, unit: string): Outcome {
  showUnits(node, units);
  const order = node.run('unpark').orders.find(text => text.startsWith('start') && text.endsWith(` ${unit}`));
  if (order === undefined) return 'stays down';
  return order.includes('ignore-requirements') ? 'starts alone' : 'starts';
}

export async function decideInMuster(node: Machine, units: Units): Promise<Outcome> {
  let outcome: Outcome = 'stays down';
  const systemd = {
    ...systemdOf(units),
    start() {
      outcome = 'starts';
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
