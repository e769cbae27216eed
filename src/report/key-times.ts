/** The first things to know about a run: how long it took, and what it waited for. */
import type { RunEvent } from '../engine/event.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { criticalChain, longestOf } from './critical-chain.ts';
import type { Report, ReportedPrerequisite } from './report.ts';
import { endedWell } from './phrases/outcome.ts';
import { isForCorosync } from './phrases/phase.ts';

/** When the last working service was proved to work; null when the run did not end well. */
export function readyAfter(report: Report): Milliseconds | null {
  const times = report.services.flatMap(({ readyMs }) => readyMs ?? []);
  return endedWell(report) && times.length > 0 ? Math.max(...times) : null;
}

export function between(from: Milliseconds | null, to: Milliseconds | null): Milliseconds | null {
  return from === null || to === null ? null : to - from;
}

/** Less than a tenth of a second is no wait. */
const shortest: Milliseconds = 100;

/** The prerequisite with the longest wait. Undefined if none kept the run waiting, or systemd's jobs took longer. */
export function longestWait(report: Report): ReportedPrerequisite | undefined {
  // If some ended the run, only they count: the other unmet ones might still have come.
  const decisive = report.prerequisites.filter(one => one.required && (one.state === 'late' || one.state === 'broken'));
  const least = (decisive.length > 0 ? undefined : queueWait(report)) ?? shortest;
  return (decisive.length > 0 ? decisive : report.prerequisites)
    .filter(({ state, waitedMs }) => state !== 'skipped' && waitedMs >= least)
    .sort((one, other) => other.waitedMs - one.waitedMs)[0];
}

/** How long only systemd's jobs kept the run waiting. */
export function queueWait(report: Report): Milliseconds | undefined {
  return longestOf(criticalChain(report)).find(({ kind, took }) => kind === 'queue' && took >= shortest)?.took;
}

/** Something was asked of systemd; false when all was found as it should be. */
export function startedSomething({ services }: Report): boolean {
  return services.some(({ requestedMs }) => requestedMs !== null);
}

/** A prerequisite that corosync waits for. */
export interface Settled {
  readonly name: string;
  readonly required: boolean;
  readonly met: boolean;
  /** The run continues without it, on request or because it was removed from the file. */
  readonly skipped: boolean;
  /** When it was met for good or given up, since the start of the run. */
  readonly at: Milliseconds;
}

/** When everything that corosync requires was met. */
interface GateWait {
  readonly requiredAt: Milliseconds;
  /** The optional ones that took longer, and how much longer. */
  readonly optional: readonly string[];
  readonly more: Milliseconds;
  readonly missing: readonly string[];
}

/** Undefined when something that is required is not met. */
export function gateWait(all: readonly Settled[]): GateWait | undefined {
  if (all.some(({ required, met, skipped }) => required && !met && !skipped)) return undefined;
  const requiredAt = Math.max(0, ...all.flatMap(({ required, at }) => (required ? at : [])));
  const optional = all.filter(({ required, skipped, at }) => !required && !skipped && at - requiredAt >= shortest);
  return {
    requiredAt,
    optional: optional.map(({ name }) => name),
    more: Math.max(0, ...optional.map(({ at }) => at - requiredAt)),
    missing: all.filter(({ met }) => !met).map(({ name }) => name),
  };
}

/** Of a run that passed the gate. */
export function gateWaitOf(report: Report): GateWait | undefined {
  const settled = settledAtGate(report);
  return settled && gateWait(settled);
}

/** The prerequisites of corosync when the gate was passed, if it was. They may be lost and met again while it fails. */
export function settledAtGate({ prerequisites, gateMs, events }: Report): Settled[] | undefined {
  if (gateMs === null) return undefined;
  const gate = events.findLastIndex(({ type }) => type === 'gate-passed');
  const settledBy = new Map<string, RunEvent>();
  for (const event of events.slice(0, gate)) {
    if (event.type === 'prerequisite-lost') settledBy.delete(event.name);
    else if ('name' in event && /^prerequisite-(met|late|broken|skipped)$/.test(event.type))
      settledBy.set(event.name, event);
  }
  return prerequisites.filter(isForCorosync).map(({ name, required, watchedMs, waitedMs }) => {
    const { type, at = (watchedMs ?? 0) + waitedMs } = settledBy.get(name) ?? {};
    return { name, required, met: type === 'prerequisite-met', skipped: type === 'prerequisite-skipped', at };
  });
}
