/** Validates the events of a report before they are used, because a report may come from a file. */
import * as z from 'zod/mini';
import type { Milliseconds } from '../../lib/duration.ts';
import type { Report } from '../json-report.ts';

/**
 * A point in a run, given by its time and by its position in the list of events. The position orders events that have
 * the same time.
 */
export interface EventPosition {
  readonly at: Milliseconds;
  /** The position of the event in the run's list of events. It orders events that have the same time. */
  readonly index: number;
}

const text = z.string();
const names = z.array(text);
const yesNo = z.nullish(z.boolean());
const cluster = z.object({
  quorate: yesNo,
  waitForAll: yesNo,
  standby: yesNo,
  maintenance: yesNo,
  dc: z.nullish(text),
});

function event<Type extends string, Shape extends z.core.$ZodShape>(type: Type, shape: Shape) {
  return z.object({ at: z.number().check(z.nonnegative()), type: z.literal(type), ...shape });
}

const planned = z.object({
  name: text,
  required: z._default(z.boolean(), true),
  after: z._default(names, []),
  // Reports from older versions of muster lack `requiredBy`, so it has a default.
  requiredBy: z._default(names, []),
});

const eventSchema = z.discriminatedUnion('type', [
  event('run-started', { prerequisites: z.array(planned) }),
  event('config-reloaded', { prerequisites: z.array(planned) }),
  event('prerequisite-watched', { name: text }),
  event('prerequisite-observed', { name: text, status: text, reason: text }),
  event('prerequisite-met', { name: text }),
  event('prerequisite-lost', { name: text, reason: text }),
  event('prerequisite-broken', { name: text, reason: text }),
  event('prerequisite-late', { name: text, limit: text }),
  event('prerequisite-skipped', { name: text, reason: text }),
  event('gate-blocked', { jobs: names }),
  event('stack-paused', { delay: z.number() }),
  event('carrier-awaited', { reason: text }),
  event('carrier-wait-ended', { isTimeOver: z.boolean() }),
  event('requirement-awaited', { requirement: text }),
  event('stack-staggered', { delay: z.number() }),
  event('stack-found', { when: text }),
  event('gate-passed', {}),
  event('service-found-active', { unit: text }),
  event('service-requested', { unit: text, attempt: z.number() }),
  event('service-starting', { unit: text, attempt: z.number() }),
  event('service-attempt-ended', {
    unit: text,
    attempt: z.number(),
    jobResult: text,
    active: z.boolean(),
    detail: text,
  }),
  event('service-retry', { unit: text, attempt: z.number(), delay: z.number() }),
  event('service-waiting', { unit: text, prerequisites: names }),
  event('service-active', { unit: text }),
  event('service-observed', { unit: text, status: text, reason: text }),
  event('service-ready', { unit: text, detail: text }),
  event('service-failed', { unit: text, detail: text }),
  event('service-stopping', { unit: text }),
  event('service-stopped', { unit: text }),
  event('service-skipped', { unit: text, detail: text }),
  event('stack-retry', { attempt: z.number(), of: z.number(), reason: text }),
  event('stack-settling', { duration: z.number() }),
  event('cluster-observed', { cluster }),
  event('lone-corosync', { state: text, detail: text }),
  event('diagnosis', {}),
  event('stop-requested', { cause: text }),
]);

export type RecordedPrerequisite = z.infer<typeof planned>;
export type RecordedClusterState = z.infer<typeof cluster>;
export type RecordedEvent = z.infer<typeof eventSchema> & EventPosition;

/**
 * Returns the report's events in their order, without unknown and damaged ones. Their times are clamped, so that they
 * never decrease or exceed the run's duration.
 */
export function parseRecordedEvents({ events, durationMs }: Report): RecordedEvent[] {
  let at: Milliseconds = 0;
  const known = events.flatMap(recorded => eventSchema.safeParse(recorded).data ?? []);
  return known.map((recorded, index) => {
    at = Math.min(Math.max(at, recorded.at), durationMs);
    return { ...recorded, at, index };
  });
}
