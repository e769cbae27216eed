import type { RejoinSettings } from '../../../../../src/config/config.ts';
import {
  applyReleaseToGuardRecord,
  decideRejoin,
  emptyGuardRecord,
  parseGuardRecord,
  serializeGuardRecord,
  type LastClusterRunMarker,
  type RejoinGuardRecord,
} from '../../../../../src/start/rejoin/crash-records.ts';

export const minute = 60_000;

/** A node from boot to boot: what happens to it, and what is decided each time `up` asks. */
export function history(rejoin: RejoinSettings) {
  let record: RejoinGuardRecord = emptyGuardRecord;
  let lastRun: LastClusterRunMarker | undefined;
  let boots = 1;
  let runs = 0;
  let now = Date.parse('2026-03-01T00:00:00Z');
  const facts = () => ({ rejoin, lastRun, record, bootId: `boot-${boots}`, now: new Date(now).toISOString() });
  const node = {
    /** The machine starts anew; what ran or waited has gone down as the marks say. */
    boot: (after = minute) => {
      boots += 1;
      now += after;
      return node;
    },
    /** `muster up`, till it is held or waits. */
    ask: () => {
      const { held, record: next } = decideRejoin(facts());
      // As it is read back.
      record = parseGuardRecord(serializeGuardRecord(next)) ?? emptyGuardRecord;
      return held ? 'held' : 'waits';
    },
    why: () => decideRejoin(facts()).held?.reason ?? '',
    /** The run of `up` has come to its end. */
    ends: () => {
      record = { ...record, waiting: null };
      return node;
    },
    stackStarts: () => {
      runs += 1;
      lastRun = { run: `run-${runs}`, end: 'running', at: new Date(now).toISOString() };
      return node;
    },
    stackStops: () => {
      if (lastRun) lastRun = { ...lastRun, end: 'clean' };
      return node;
    },
    release: (once = false) => {
      record = applyReleaseToGuardRecord(facts(), once);
      return node;
    },
    clock: (change: number) => {
      now += change;
      return node;
    },
    with: (changed: RejoinSettings) => {
      rejoin = changed;
      return node;
    },
    get record() {
      return record;
    },
  };
  return node;
}

/** Boots, waits, starts, ends ready, and crashes. */
export const crash = (node: ReturnType<typeof history>, after?: number) => {
  const said = node.ask();
  if (said === 'waits') node.stackStarts().ends();
  node.boot(after);
  return said;
};
