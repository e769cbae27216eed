import type { CallEnd } from './dbus-connection.ts';
import { getProperty, interfaces, managerPath, signalsOf, toManager, type ManagerClient } from './manager.ts';
import { decodeDetails, decodeJob, time, type Properties } from './properties.ts';
import { SystemdError, type Job, type JobEnd, type JobRequest } from './systemd.ts';
import { isUnitName, unitPath } from './unit-name.ts';

/** One request of muster. It is tracked from before it is sent until its job has ended and the unit has been read. */
interface Tracked {
  readonly unit: string;
  readonly path: string;
  /** The time of the request, on systemd's clock. */
  readonly requestedAt: number;
  readonly ended: PromiseWithResolvers<JobEnd>;
  /**
   * The properties that signals have reported since the request, by interface. Nothing else remains of a unit that
   * systemd unloads at its end.
   */
  readonly changes: Record<string, Properties>;
  jobId?: number;
  hasEnded?: true;
}

/** The part of the manager's client that jobs need. */
export type JobManager = Pick<
  ManagerClient,
  'events' | 'isConnected' | 'batch' | 'send' | 'ask' | 'readUnit' | 'addMatch' | 'removeMatch'
>;

const timestamps = ['ConditionTimestampMonotonic', 'AssertTimestampMonotonic', 'StateChangeTimestampMonotonic'];

/**
 * Requests and follows start and stop jobs. A job ends with its JobRemoved signal, or as `lost` if the bus was away at
 * that moment.
 */
export class Jobs {
  readonly #manager: JobManager;
  readonly #tracked = new Set<Tracked>();
  /** The units that muster listens to and holds until `close`, so that a request for one is a single message. */
  readonly #expected = new Set<string>();
  /** Units that systemd keeps loaded for muster. A second reference makes systemd before 251 loop endlessly. */
  readonly #held = new Set<string>();
  /** The results of jobs that ended while a request still had no answer, by job id. */
  readonly #removed = new Map<number, string>();

  constructor(manager: JobManager) {
    this.#manager = manager;
    manager.events.on('renewed', rulesLost => this.#renew(rulesLost));
    manager.events.on('jobRemoved', (id, result) => {
      for (const tracked of this.#tracked) {
        if (tracked.jobId === id) this.#end(tracked, result);
        else if (tracked.jobId === undefined) this.#removed.set(id, result);
      }
    });
    manager.events.on('unitChanged', (source, of, changed) => {
      for (const { path, hasEnded, changes } of this.#tracked)
        if (path === source && !hasEnded) changes[of] = { ...changes[of], ...changed };
    });
  }

  /** Sends the match rules and references of these units now, so that a later request need not send them. */
  expect(units: readonly string[]): void {
    for (const unit of units) this.#expected.add(unit);
    this.#manager.batch(() => units.filter(isUnitName).forEach(unit => this.#hold(unit)));
  }

  /**
   * Requests a job, and writes to the socket in this very tick if connected. The job mode `fail` never replaces
   * somebody else's job.
   */
  async request(method: 'StartUnit' | 'StopUnit', unit: string, signal?: AbortSignal): Promise<JobRequest> {
    if (!isUnitName(unit)) return { refused: { error: 'InvalidArgs', message: `"${unit}" is not the name of a unit` } };
    return this.#track(unit, tracked => {
      if (!this.#held.has(unit)) this.#manager.addMatch(ruleFor(unit));
      const answer = this.#send(tracked, method, signal);
      // The reference goes out after the request, so that the start does not wait for it.
      this.#hold(unit, { isListening: true });
      return answer;
    });
  }

  /** Follows the current job of a unit, no matter who requested it. */
  follow(unit: string): Promise<Job> {
    return this.#track(unit, async tracked => {
      this.#hold(unit);
      const call = getProperty(tracked.path, interfaces.unit, 'Job');
      return this.#accept(tracked, jobIn(await this.#manager.ask<unknown>(`tell the job of ${unit}`, call)));
    });
  }

  close(): void {
    for (const { ended } of this.#tracked) ended.reject(new SystemdError('bus-closed'));
    this.#tracked.clear();
  }

  /** Collects the signals of the unit from before `ask` sends anything. Stops again if no job comes of it. */
  async #track<Answer>(unit: string, ask: (tracked: Tracked) => Promise<Answer>): Promise<Answer> {
    const requestedAt = Number(process.hrtime.bigint() / 1_000_000n);
    const tracked: Tracked = { unit, path: unitPath(unit), requestedAt, ended: Promise.withResolvers(), changes: {} };
    // `close` rejects this promise, and there may be nobody who awaits it.
    tracked.ended.promise.catch(() => undefined);
    this.#tracked.add(tracked);

    try {
      return await this.#manager.batch(() => ask(tracked));
    } finally {
      if (tracked.jobId === undefined) this.#forget(tracked);
    }
  }

  async #send(tracked: Tracked, method: string, signal: AbortSignal | undefined): Promise<JobRequest> {
    const { promise, resolve, reject } = Promise.withResolvers<JobRequest | 'lost'>();
    // This callback accepts the job, because after the await its JobRemoved might already have been handled.
    const settle = (end: CallEnd) => {
      if (end.kind === 'reply') resolve({ job: this.#accept(tracked, idOf(end.body[0])) });
      else if (end.kind === 'error') resolve({ refused: end.refused });
      else if (end.kind === 'lost') resolve('lost');
      else reject(end.error);
    };
    this.#manager.send(toManager(method, 'ss', tracked.unit, 'fail'), settle, signal);

    const answer = await promise;
    if (answer !== 'lost') return answer;

    // The request may have been carried out, and a second start is not always harmless. A queued job counts as
    // muster's, since systemd would merge the two. muster repeats the request only if nothing has happened to the unit.
    // A oneshot that ran and was forgotten within that moment looks the same, and may run twice.
    const [unit] = await this.#manager.readUnit(tracked.unit);
    const job = decodeJob(unit['Job']);
    const hasChanged = timestamps.some(key => time(key)(unit) >= tracked.requestedAt);
    return job || hasChanged ? { job: this.#accept(tracked, job?.id) } : this.#send(tracked, method, signal);
  }

  /** Records the id of the job, so that a later JobRemoved finds it. Without an id, the job has ended unseen. */
  #accept(tracked: Tracked, id = 0): Job {
    tracked.jobId = id;
    const result = id === 0 ? 'lost' : this.#removed.get(id);
    if (![...this.#tracked].some(({ jobId }) => jobId === undefined)) this.#removed.clear();
    if (result !== undefined) this.#end(tracked, result);
    return { id, ended: tracked.ended.promise };
  }

  /**
   * Checks which jobs still exist after a time without signals. It first renews the rules and references if they were
   * lost.
   */
  #renew(rulesLost: boolean): void {
    for (const unit of rulesLost ? [...this.#held] : []) {
      this.#held.delete(unit);
      this.#hold(unit);
    }
    for (const tracked of this.#tracked) {
      if (tracked.hasEnded || tracked.jobId === undefined) continue;
      this.#manager.send(getProperty(tracked.path, interfaces.unit, 'Job'), end => {
        // If the job had ended after the match rule was made, JobRemoved would have come before this answer.
        if (end.kind === 'reply' && jobIn(end.body[0]) !== tracked.jobId) this.#end(tracked, 'lost');
      });
    }
  }

  #end(tracked: Tracked, result: string): void {
    if (tracked.hasEnded) return;
    tracked.hasEnded = true;
    void this.#readAfterJob(tracked)
      .then(unit => tracked.ended.resolve({ result, unit }), tracked.ended.reject)
      .finally(() => this.#forget(tracked));
  }

  async #readAfterJob({ unit: name, changes, jobId }: Tracked): Promise<JobEnd['unit']> {
    let [unit, service] = await this.#manager.readUnit(name);
    // If systemd has unloaded the unit after it ended, reading has loaded it again, but without its history.
    if (timestamps.some(key => time(key)(unit) < time(key)(changes[interfaces.unit] ?? {}))) {
      unit = { ...unit, ...changes[interfaces.unit] };
      service &&= { ...service, ...changes[interfaces.service] };
    }
    const details = decodeDetails(name, unit, service);
    return details.job?.id === jobId ? { ...details, job: undefined } : details;
  }

  /**
   * Listens to the unit, and has systemd keep it in memory until muster has read it. No signal says which condition was
   * not met. muster holds only the units that it starts. Each reference costs systemd a rule on the bus, and the bus
   * drops a client with too many.
   */
  #hold(unit: string, { isListening = false } = {}): void {
    if (this.#held.has(unit)) return;
    this.#held.add(unit);
    if (!isListening) this.#manager.addMatch(ruleFor(unit));
    // Without a connection nothing is requested: the next one requests all references again.
    if (this.#manager.isConnected) this.#manager.send(toManager('RefUnit', 's', unit));
  }

  #forget(tracked: Tracked): void {
    const { unit } = tracked;
    this.#tracked.delete(tracked);
    const isWanted = this.#expected.has(unit) || [...this.#tracked].some(other => other.unit === unit);
    if (isWanted || !this.#held.delete(unit)) return;
    this.#manager.batch(() => {
      this.#manager.removeMatch(ruleFor(unit));
      if (this.#manager.isConnected) this.#manager.send(toManager('UnrefUnit', 's', unit));
    });
  }
}

/**
 * Returns the match rule for a unit's changes. It has no arg0, because the interface of the unit's type reports the
 * Result. That signal comes right before the Unit interface reports the state.
 */
function ruleFor(unit: string): string {
  return `${signalsOf.properties},path='${unitPath(unit)}'`;
}

function jobIn(variant: unknown): number | undefined {
  return decodeJob((variant as { value: unknown }).value)?.id;
}

function idOf(jobPath: unknown): number {
  const id = typeof jobPath === 'string' && jobPath.startsWith(managerPath) ? Number(jobPath.split('/').at(-1)) : NaN;
  if (Number.isInteger(id)) return id;
  throw new SystemdError('systemd-strange', { answer: `${String(jobPath)}, which is not the path of a job` });
}
