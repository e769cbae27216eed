import { logError } from '../../../lib/debug-log.ts';
import { omitTimesOfEarlierBoots } from '../earlier-boots.ts';
import { createTimePropertyReader, decodeJob, decodeUnitDetails, type BusProperties } from '../properties.ts';
import {
  SystemdError,
  type FinishedJob,
  type JobRequestResult,
  type SystemdJob,
  type SystemdRefusal,
} from '../systemd.ts';
import { isUnitName, unitBusObjectPath } from '../unit-name.ts';
import type { BusCall, BusCallResult } from './connection.ts';
import {
  buildGetPropertyCall,
  buildManagerCall,
  dbusInterfaces,
  managerObjectPath,
  signalMatchRules,
  type SystemdManagerClient,
} from './manager.ts';

/**
 * The record of one start or stop request to systemd. It exists from before the request is sent until muster has read
 * the unit's state after the job.
 */
interface TrackedJob {
  readonly unit: string;
  readonly path: string;
  /** The time of the request, on systemd's clock. */
  readonly requestedAt: number;
  readonly ended: PromiseWithResolvers<FinishedJob>;
  /**
   * The unit's properties that D-Bus signals have reported since the request, by D-Bus interface. They are the only
   * record of the result if systemd unloads the unit when it ends.
   */
  readonly changes: Record<string, BusProperties>;
  jobId?: number;
  hasEnded?: true;
}

interface JobCall {
  readonly call: BusCall;
  /** Finds the job of the unit in systemd's reply. */
  readonly findJobId: (reply: readonly unknown[]) => number | undefined;
}

/** The methods of the D-Bus client for systemd (`SystemdManagerClient`) that the class `SystemdJobTracker` uses. */
export type JobTrackerBusClient = Pick<
  SystemdManagerClient,
  'events' | 'isConnected' | 'batch' | 'send' | 'ask' | 'readUnit' | 'readBeginOfBoot' | 'addMatch' | 'removeMatch'
>;

/** Each RefUnit costs systemd a match rule, and dbus-daemon refuses more than 512. An older systemd then leaves the bus. */
const maxReferences = 128;

const timestamps = ['ConditionTimestampMonotonic', 'AssertTimestampMonotonic', 'StateChangeTimestampMonotonic'];

const readMonotonicMs = (): number => Number(process.hrtime.bigint() / 1_000_000n);

function hasChangedSince(time: number, unit: BusProperties): boolean {
  return timestamps.some(key => createTimePropertyReader(key)(unit) >= time);
}

/**
 * Asks systemd to start or stop units, and waits for these jobs to end. systemd's JobRemoved signal gives the result,
 * which is `lost` if D-Bus was disconnected at that moment.
 */
export class SystemdJobTracker {
  readonly #manager: JobTrackerBusClient;
  readonly #tracked = new Set<TrackedJob>();
  /**
   * The units that muster expects to start. They stay subscribed and loaded in systemd until `close`, so that starting
   * one takes a single D-Bus message.
   */
  readonly #expected = new Set<string>();
  /**
   * The units that muster has asked systemd to keep loaded (RefUnit). muster must not ask twice, because that makes
   * systemd before 251 loop endlessly.
   */
  readonly #referenced = new Set<string>();
  /** The units whose UnrefUnit has not succeeded yet. The bus may refuse that call, so a new RefUnit waits for it. */
  readonly #releasing = new Set<string>();
  /**
   * The results of ended jobs, by job id, kept while muster still waits for systemd to say which job id a request got.
   */
  readonly #removed = new Map<number, string>();

  constructor(manager: JobTrackerBusClient) {
    this.#manager = manager;
    manager.events.on('renewed', rulesLost => this.#renew(rulesLost));
    manager.events.on('jobRemoved', (id, result) => {
      for (const tracked of this.#tracked) {
        if (tracked.jobId === id) this.#end(tracked, result);
        else if (tracked.jobId === undefined) this.#removed.set(id, result);
      }
    });
    manager.events.on('unitChanged', (source, interfaceName, changed) => {
      for (const { path, hasEnded, changes } of this.#tracked)
        if (path === source && !hasEnded) changes[interfaceName] = { ...changes[interfaceName], ...changed };
    });
  }

  /**
   * Subscribes to the D-Bus signals of these units and has systemd keep them loaded, so that a later start request need
   * not do so.
   */
  expect(units: readonly string[]): void {
    // The other half of the references stays free for requests.
    const first = units.slice(0, maxReferences / 2);
    for (const unit of first) this.#expected.add(unit);
    this.#manager.batch(() => first.filter(isUnitName).forEach(unit => this.#reference(unit)));
  }

  /**
   * Asks systemd to start or stop a unit, and sends the request synchronously if D-Bus is connected. The mode
   * `fail` never replaces somebody else's conflicting job.
   */
  async request(
    method: 'StartUnit' | 'StopUnit',
    unit: string,
    signal?: AbortSignal,
    mode = 'fail',
  ): Promise<JobRequestResult> {
    if (!isUnitName(unit)) return { refused: { error: 'InvalidArgs', message: `"${unit}" is not the name of a unit` } };
    const call = buildManagerCall(method, 'ss', unit, mode);
    return this.requestByCall(unit, { call, findJobId: ([path]) => parseJobPath(path) }, signal);
  }

  /** Like `request`, for any call that may queue a job for the unit. */
  requestByCall(unit: string, request: JobCall, signal?: AbortSignal): Promise<JobRequestResult> {
    return this.#track(unit, tracked => {
      if (this.#needsReference(unit)) this.#manager.addMatch(buildMatchRule(unit));
      const answer = this.#send(tracked, request, signal);
      // RefUnit, which keeps the unit loaded in systemd, is sent after the start or stop request, so that it does not
      // delay that request.
      this.#reference(unit, { isListening: true });
      return answer;
    });
  }

  /**
   * Queues a job, and does not wait for its end. So muster need not subscribe to the unit's signals or keep it loaded.
   * If the reply is lost, a start that has left no trace is sent again. A stop throws, because it may be outdated then.
   */
  async queue(method: 'StartUnit' | 'StopUnit', unit: string, mode: string): Promise<SystemdRefusal | undefined> {
    const requestedAt = readMonotonicMs();
    const call = buildManagerCall(method, 'ss', unit, mode);
    const end = await new Promise<BusCallResult>(resolve => this.#manager.send(call, resolve));
    if (end.kind === 'reply') return undefined;
    if (end.kind === 'error') return end.refused;
    if (end.kind !== 'lost' || method === 'StopUnit') throw end.error;

    const [properties] = await this.#manager.readUnit(unit);
    return hasChangedSince(requestedAt, properties) ? undefined : this.queue(method, unit, mode);
  }

  /** Follows the current job of a unit, no matter who requested it. */
  follow(unit: string): Promise<SystemdJob> {
    return this.#track(unit, async tracked => {
      this.#reference(unit);
      const call = buildGetPropertyCall(tracked.path, dbusInterfaces.unit, 'Job');
      return this.#accept(tracked, decodeJobId(await this.#manager.ask<unknown>(`tell the job of ${unit}`, call)));
    });
  }

  close(): void {
    for (const { ended } of this.#tracked) ended.reject(new SystemdError('bus-closed'));
    this.#tracked.clear();
  }

  /**
   * Begins to record the unit's D-Bus signals, and then calls `ask` to request or look up a job. Stops recording if
   * `ask` yields no job.
   */
  async #track<Answer>(unit: string, ask: (tracked: TrackedJob) => Promise<Answer>): Promise<Answer> {
    const requestedAt = readMonotonicMs();
    const tracked: TrackedJob = {
      unit,
      path: unitBusObjectPath(unit),
      requestedAt,
      ended: Promise.withResolvers(),
      changes: {},
    };
    // Prevents an unhandled rejection, because `close` rejects the promise for the job's end even if nobody awaits it.
    tracked.ended.promise.catch(logError);
    this.#tracked.add(tracked);

    try {
      return await this.#manager.batch(() => ask(tracked));
    } finally {
      if (tracked.jobId === undefined) this.#forget(tracked);
    }
  }

  async #send(tracked: TrackedJob, request: JobCall, signal: AbortSignal | undefined): Promise<JobRequestResult> {
    const { promise, resolve, reject } = Promise.withResolvers<JobRequestResult | 'lost'>();
    // The job's id is recorded synchronously in this reply callback. After an `await`, muster might already have
    // handled systemd's JobRemoved signal for that job.
    const settle = (end: BusCallResult) => {
      if (end.kind === 'reply') resolve(this.#acceptReply(tracked, request.findJobId(end.body)));
      else if (end.kind === 'error') resolve({ refused: end.refused });
      else if (end.kind === 'lost') resolve('lost');
      else reject(end.error);
    };
    this.#manager.send(request.call, settle, signal);

    const answer = await promise;
    if (answer !== 'lost') return answer;

    // systemd's reply was lost, so check whether the request arrived, because starting a unit twice can do harm. Send
    // it again only if the unit has no job and has not changed since. A oneshot service that ran and was unloaded
    // meanwhile looks unchanged, and may run twice.
    const [unit] = await this.#manager.readUnit(tracked.unit);
    const job = decodeJob(unit['Job']);
    const hasChanged = hasChangedSince(tracked.requestedAt, unit);
    return job || hasChanged ? { job: this.#accept(tracked, job?.id) } : this.#send(tracked, request, signal);
  }

  #acceptReply(tracked: TrackedJob, jobId: number | undefined): JobRequestResult {
    if (jobId !== undefined) return { job: this.#accept(tracked, jobId) };
    return { refused: { error: 'NoSuchJob', message: `systemd has queued no job for ${tracked.unit}` } };
  }

  /**
   * Records the job id that systemd gave a request, so that muster recognises the job's JobRemoved signal. Without an
   * id the job is already over, and its result is `lost`.
   */
  #accept(tracked: TrackedJob, id = 0): SystemdJob {
    tracked.jobId = id;
    const result = id === 0 ? 'lost' : this.#removed.get(id);
    if (![...this.#tracked].some(({ jobId }) => jobId === undefined)) this.#removed.clear();
    if (result !== undefined) this.#end(tracked, result);
    return { id, ended: tracked.ended.promise };
  }

  /**
   * Checks which jobs still exist after a D-Bus reconnect or a re-exec of systemd, when signals may have been missed.
   * After a reconnect it first subscribes to the units again, and has systemd keep them loaded.
   */
  #renew(rulesLost: boolean): void {
    if (rulesLost) this.#releasing.clear();
    for (const unit of rulesLost ? [...this.#referenced] : []) {
      this.#referenced.delete(unit);
      this.#reference(unit);
    }
    for (const tracked of this.#tracked) {
      if (tracked.hasEnded || tracked.jobId === undefined) continue;
      this.#manager.send(buildGetPropertyCall(tracked.path, dbusInterfaces.unit, 'Job'), end => {
        // A job that ended normally would have sent its JobRemoved signal before this reply. So if the unit no longer
        // has the job, muster missed that signal and records the result as `lost` (unknown).
        if (end.kind === 'reply' && decodeJobId(end.body[0]) !== tracked.jobId) this.#end(tracked, 'lost');
      });
    }
  }

  #end(tracked: TrackedJob, result: string): void {
    if (tracked.hasEnded) return;
    tracked.hasEnded = true;
    void this.#readAfterJob(tracked)
      .then(unit => tracked.ended.resolve({ result, unit }), tracked.ended.reject)
      .finally(() => this.#forget(tracked));
  }

  async #readAfterJob({ unit: name, changes, jobId }: TrackedJob): Promise<FinishedJob['unit']> {
    const [properties, bootBeganAt] = await Promise.all([
      this.#manager.readUnit(name),
      this.#manager.readBeginOfBoot(),
    ]);
    let [unit, service] = properties;
    // systemd may have unloaded the unit after the job, and then reports it without its last result. muster fills in
    // the values that earlier signals reported.
    if (
      timestamps.some(
        key => createTimePropertyReader(key)(unit) < createTimePropertyReader(key)(changes[dbusInterfaces.unit] ?? {}),
      )
    ) {
      unit = { ...unit, ...changes[dbusInterfaces.unit] };
      service &&= { ...service, ...changes[dbusInterfaces.service] };
    }
    const details = omitTimesOfEarlierBoots(decodeUnitDetails(name, unit, service), bootBeganAt);
    return details.job?.id === jobId ? { ...details, job: undefined } : details;
  }

  /**
   * Subscribes to a unit's signals and has systemd keep it loaded (RefUnit), because only a loaded unit shows which
   * Condition…= was unmet. muster does so only for units that it starts.
   */
  #reference(unit: string, { isListening = false } = {}): void {
    if (!this.#needsReference(unit)) return;
    this.#referenced.add(unit);
    if (!isListening) this.#manager.addMatch(buildMatchRule(unit));
    // If D-Bus is disconnected, muster skips RefUnit, because it repeats that call for all these units when it
    // reconnects.
    if (this.#manager.isConnected && !this.#releasing.has(unit)) this.#sendReference(unit);
  }

  #sendReference(unit: string): void {
    this.#manager.send(buildManagerCall('RefUnit', 's', unit));
  }

  #release(unit: string): void {
    if (!this.#manager.isConnected || this.#releasing.has(unit)) return;
    this.#releasing.add(unit);
    this.#manager.send(buildManagerCall('UnrefUnit', 's', unit), end => {
      if (!provesRelease(end)) return;
      this.#releasing.delete(unit);
      if (this.#referenced.has(unit)) this.#sendReference(unit);
    });
  }

  #needsReference(unit: string): boolean {
    return !this.#referenced.has(unit) && this.#referenced.size < maxReferences;
  }

  #forget(tracked: TrackedJob): void {
    const { unit } = tracked;
    this.#tracked.delete(tracked);
    const isWanted = this.#expected.has(unit) || [...this.#tracked].some(other => other.unit === unit);
    if (isWanted || !this.#referenced.delete(unit)) return;
    this.#manager.batch(() => {
      this.#manager.removeMatch(buildMatchRule(unit));
      this.#release(unit);
    });
  }
}

/**
 * Returns the D-Bus match rule that subscribes to a unit's PropertiesChanged signals. It does not filter by interface
 * (arg0), because the Result comes on an interface such as Service, just before the state comes on Unit.
 */
function buildMatchRule(unit: string): string {
  return `${signalMatchRules.properties},path='${unitBusObjectPath(unit)}'`;
}

/** These errors of UnrefUnit mean that the earlier RefUnit has failed too. */
function provesRelease(end: BusCallResult): boolean {
  if (end.kind === 'error') return ['NotReferenced', 'NoSuchUnit', 'UnitMasked'].includes(end.refused.error);
  return end.kind === 'reply';
}

function decodeJobId(variant: unknown): number | undefined {
  return decodeJob((variant as { value: unknown }).value)?.id;
}

function parseJobPath(jobPath: unknown): number {
  const id =
    typeof jobPath === 'string' && jobPath.startsWith(managerObjectPath) ? Number(jobPath.split('/').at(-1)) : NaN;
  if (Number.isInteger(id)) return id;
  throw new SystemdError('systemd-strange', { answer: `${String(jobPath)}, which is not the path of a job` });
}
