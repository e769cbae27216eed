/**
 * Defines the report, which is a stable contract with the programs that read it. Keys may be added, but never renamed
 * or removed. The schema rejects a damaged or foreign file before a renderer can fail on it.
 */
import * as z from 'zod/mini';
import { logError } from '../lib/debug-log.ts';
import { addRemedyStepsToJson } from '../lib/messages/remedy-steps.ts';
import type { RunEvent } from '../start/events/run-event.ts';

/** The report of one run. All its times count from the start of the run. */
export type Report = WithoutUnknownKeys<z.infer<typeof reportSchema>>;
export type ReportedPrerequisite = Report['prerequisites'][number];
export type ReportedService = Report['services'][number];
export type ReportedAttempt = ReportedService['attempts'][number];
export type ReportedCluster = NonNullable<Report['cluster']>;

/**
 * Turns the type that a zod schema infers into a read-only type with only the declared keys. The schemas accept unknown
 * keys in a report file, but code should not use them.
 */
export type WithoutUnknownKeys<Value> = Value extends readonly (infer Item)[]
  ? readonly WithoutUnknownKeys<Item>[]
  : { readonly [Key in keyof Value as string extends Key ? never : Key]: WithoutUnknownKeys<Value[Key]> };

const text = z.string();
const number = z.number();
const numberOrNull = z.nullable(number);
const yesNoOrNull = z.nullable(z.boolean());
const lines = z.array(text);

const prerequisite = z.looseObject({
  name: text,
  kind: text,
  /** The prerequisite's `description` from muster.yaml. It is empty if the file gives none. */
  description: z._default(text, ''),
  text,
  required: z.boolean(),
  state: z.enum(['met', 'unmet', 'broken', 'late', 'skipped']),
  /** The time from the first check until the prerequisite was finally met, or until the run stopped waiting. */
  waitedMs: number,
  /**
   * The services that wait for this prerequisite while the rest of the cluster starts without it. If the list is empty,
   * corosync waits for it.
   */
  requiredBy: z._default(lines, []),
  /** The prerequisite's own timeout, counted from its first check. */
  timeoutMs: numberOrNull,
  /** The time of the prerequisite's first check, or null if muster never began to check it. */
  watchedMs: numberOrNull,
  /** The time at which the prerequisite was finally met, or null if it is not met. */
  metMs: numberOrNull,
  /**
   * The result of the prerequisite's last check, or null if there was none. It can be `met` while `state` is `unmet`,
   * if the prerequisite has not yet held for its `stable` time.
   */
  seen: z._default(z.nullable(z.enum(['met', 'unmet', 'broken', 'unknown'])), null),
  /** What the last check of the prerequisite found, in words, or why it was skipped or not checked. */
  detail: text,
  hint: text,
  /** The number of times that the prerequisite was lost after it had been met. */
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
  /** True if the service was running before this run began, so muster requested no start. */
  foundActive: z.boolean(),
  attempts: z.array(attempt),
  /** The time at which muster requested the first start. */
  requestedMs: numberOrNull,
  activeMs: numberOrNull,
  readyMs: numberOrNull,
  detail: text,
  /** The last journal lines of a service that failed. */
  log: lines,
});

/** The state of the cluster. A value is null if it is not known. */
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

const bootSoFar = z.looseObject({
  tookMs: number,
  isOver: z.boolean(),
  waits: z.array(
    z.looseObject({
      kind: z.enum(['prerequisite', 'held', 'failed', 'stopped']),
      name: text,
      detail: text,
      fromMs: number,
      toMs: number,
    }),
  ),
  endedBy: text,
});

/** The schema of one event of the run. It checks only `at` and `type`, and keeps all other keys unchanged. */
const event = z.custom<RunEvent>(value => eventHead.safeParse(value).success);
const eventHead = z.looseObject({ at: number, type: text });

/**
 * The schema of the JSON report (`muster.report/1`), with its keys in output order. Unknown keys are accepted, and keys
 * that older versions of muster did not write have defaults.
 */
export const reportSchema = z.looseObject({
  schema: z.literal('muster.report/1'),
  /** The version of muster. */
  version: text,
  host: text,
  bootId: text,
  trigger: z.enum(['boot', 'manual', 'rehearsal']),
  dryRun: z.boolean(),
  /**
   * Set if this run is a restart of muster.service: its number, the time spent so far and how the previous invocation
   * ended. It is null for the first run.
   */
  attempt: z._default(z.nullable(z.looseObject({ number, triedMs: number, last: text })), null),
  /** What the boot had done before this run. It is null until muster.service has run once in the boot. */
  earlier: z._default(z.nullable(bootSoFar), null),
  /** The time at which the run began, in ISO 8601. */
  startedAt: text,
  /** The duration of the run, or the time so far if it is in progress. */
  durationMs: number,
  /** The outcome is null while the run is in progress. */
  outcome: z.nullable(z.enum(['ready', 'degraded', 'held', 'failed', 'broken', 'late', 'interrupted'])),
  exitCode: numberOrNull,
  /** The reason for the outcome. For a run in progress, it says what the run waits for. */
  reason: text,
  advice: text,
  /** The `deadline` from muster.yaml, which limits the wait for all prerequisites together. */
  deadlineMs: number,
  /**
   * The time at which muster allowed corosync to start, or null if it never did. By then all required prerequisites
   * were met, and the wait for optional ones and for other systemd jobs was over.
   */
  gateMs: numberOrNull,
  prerequisites: z.array(prerequisite),
  cluster: z.nullable(cluster),
  services: z.array(service),
  findings: z.array(finding),
  /** The diagnosis that muster made when the cluster did not come up, or null if none was needed. */
  diagnosis: z._default(z.nullable(diagnosis), null),
  /**
   * Internal errors that older versions of muster recorded when events came out of order. New reports always leave this
   * list empty.
   */
  defects: lines,
  events: z.array(event),
});

/**
 * Returns the report as JSON with a final line feed. Keys are in the schema's order, and those of a newer version come
 * last.
 */
export function renderJsonReport(report: Report): string {
  const inOrder = Object.fromEntries(Object.keys(reportSchema.shape).map(key => [key, undefined]));
  return `${JSON.stringify(addRemedyStepsToJson({ ...inOrder, ...report }), null, 2)}\n`;
}

/** Parses JSON, and returns undefined if the text is not JSON. */
export function parseJsonOrUndefined(json: string): unknown {
  try {
    return JSON.parse(json) as unknown;
  } catch (error) {
    logError(error);
    return undefined;
  }
}
