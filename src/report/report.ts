/**
 * The report: a stable contract with programs that read it. Keys may be added, never renamed or removed. The schema
 * rejects a damaged or foreign file before a renderer can stumble over it.
 */
import * as z from 'zod/mini';
import type { RunEvent } from '../engine/event.ts';
import { withSteps } from '../lib/advice.ts';

/** All times are since the start of the run. */
export type Report = Known<z.infer<typeof reportSchema>>;
export type ReportedPrerequisite = Report['prerequisites'][number];
export type ReportedService = Report['services'][number];
export type ReportedAttempt = ReportedService['attempts'][number];
export type ReportedCluster = NonNullable<Report['cluster']>;

/** Read-only, and without the unknown keys that a file may have. */
export type Known<Value> = Value extends readonly (infer Item)[]
  ? readonly Known<Item>[]
  : { readonly [Key in keyof Value as string extends Key ? never : Key]: Known<Value[Key]> };

const text = z.string();
const number = z.number();
const numberOrNull = z.nullable(number);
const yesNoOrNull = z.nullable(z.boolean());
const lines = z.array(text);

const prerequisite = z.looseObject({
  name: text,
  kind: text,
  /** As the file has it; empty without one. */
  description: z._default(text, ''),
  text,
  required: z.boolean(),
  state: z.enum(['met', 'unmet', 'broken', 'late', 'skipped']),
  /** From its first check until it was met for good, or until the run stopped waiting. */
  waitedMs: number,
  /** The only services that wait for it. Empty: corosync waits for it. */
  requiredBy: z._default(lines, []),
  /** Its own timeout, counted from its first check. */
  timeoutMs: numberOrNull,
  /** When it was first checked; null when its turn never came. */
  watchedMs: numberOrNull,
  /** When it was met for good; null when it is not met. */
  metMs: numberOrNull,
  /** The result of the last check; null: there was none. `met` on an unmet one means that it is not stable yet. */
  seen: z._default(z.nullable(z.enum(['met', 'unmet', 'broken', 'unknown'])), null),
  /** The last observation. */
  detail: text,
  hint: text,
  /** How often it was lost again after it had been met. */
  lost: number,
});

const attempt = z.looseObject({
  requestedMs: number,
  endedMs: numberOrNull,
  jobResult: z.nullable(text),
  detail: text,
  log: lines,
});

const service = z.looseObject({
  unit: text,
  state: z.enum(['ready', 'active', 'failed', 'skipped', 'pending']),
  /** It was running before this run began: nothing was requested. */
  foundActive: z.boolean(),
  attempts: z.array(attempt),
  /** Of the first attempt. */
  requestedMs: numberOrNull,
  activeMs: numberOrNull,
  readyMs: numberOrNull,
  detail: text,
  /** The last journal lines of a service that failed. */
  log: lines,
});

/** Null: not known. */
const cluster = z.looseObject({
  quorate: yesNoOrNull,
  waitForAll: yesNoOrNull,
  dc: z.nullable(text),
  standby: yesNoOrNull,
  maintenance: yesNoOrNull,
});

const finding = z.looseObject({
  code: text,
  severity: z.enum(['error', 'warning', 'note']),
  message: text,
  remedy: text,
  prerequisite: z.optional(text),
  effect: z.optional(text),
});

const diagnosis = z.looseObject({
  cause: z.nullable(z.looseObject({ code: text, message: text, why: text, seen: text })),
  reason: text,
  culprit: text,
  units: z.array(
    z.looseObject({
      unit: text,
      loadState: text,
      activeState: text,
      subState: text,
      result: text,
      exitStatus: numberOrNull,
      signal: numberOrNull,
      failedCommand: z.optional(z.looseObject({ line: text, exitStatus: number })),
      log: lines,
    }),
  ),
  outputs: z.array(z.looseObject({ command: text, exitCode: numberOrNull, problem: text, lines, cut: number })),
});

/** Events are kept as they are, and only their time and type are checked here. */
const event = z.custom<RunEvent>(value => eventHead.safeParse(value).success);
const eventHead = z.looseObject({ at: number, type: text });

/** The keys of version 1 in their order; more may be there. Defaults are for keys that earlier releases lacked. */
export const reportSchema = z.looseObject({
  schema: z.literal('muster.report/1'),
  /** The version of muster. */
  version: text,
  host: text,
  bootId: text,
  trigger: z.enum(['boot', 'manual', 'rehearsal']),
  dryRun: z.boolean(),
  /** Of a run that muster.service began again by itself; null: it was the first. */
  attempt: z._default(z.nullable(z.looseObject({ number, triedMs: number, last: text })), null),
  /** ISO 8601. */
  startedAt: text,
  /** Of a run in progress: so far. */
  durationMs: number,
  /** Null while the run is in progress. */
  outcome: z.nullable(z.enum(['ready', 'degraded', 'held', 'failed', 'broken', 'late', 'interrupted'])),
  exitCode: numberOrNull,
  /** Of a run in progress: what it waits for. */
  reason: text,
  advice: text,
  /** The limit for all prerequisites together. */
  deadlineMs: number,
  /** When corosync could start, if ever: all required ones held, and no optional one or queued job was waited for. */
  gateMs: numberOrNull,
  prerequisites: z.array(prerequisite),
  cluster: z.nullable(cluster),
  services: z.array(service),
  findings: z.array(finding),
  /** What muster found when the stack did not come up; null when no diagnosis was needed. */
  diagnosis: z._default(z.nullable(diagnosis), null),
  /** Always empty, except in stored reports of older versions, which list the events that came out of order. */
  defects: lines,
  events: z.array(event),
});

// The report as JSON.

/** Ends with a line feed. Keys follow the schema, whatever order a file had; those of a newer version come last. */
export function renderJson(report: Report): string {
  const inOrder = Object.fromEntries(Object.keys(reportSchema.shape).map(key => [key, undefined]));
  return `${JSON.stringify(withSteps({ ...inOrder, ...report }), null, 2)}\n`;
}

/** The JSON value of a text; undefined when it is not JSON. */
export function parseJson(json: string): unknown {
  try {
    return JSON.parse(json) as unknown;
  } catch {
    return undefined;
  }
}
