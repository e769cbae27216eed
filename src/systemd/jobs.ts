import type { CallEnd } from './dbus-connection.ts';
import { getProperty, interfaces, managerPath, signalsOf, toManager, type ManagerClient } from './manager.ts';
import { decodeDetails, decodeJob, time, type Properties } from './properties.ts';
import { SystemdError, type Job, type JobEnd, type JobRequest } from './systemd.ts';
import { isUnitName, unitPath } from './unit-name.ts';

/** One request of ours, from before it is sent till its job has ended and the unit is known. */
interface Tracked {
  readonly unit: string;
  readonly path: string;
  /** When it was asked for, on systemd's clock. */
  readonly requestedAt: number;
  readonly ended: PromiseWithResolvers<JobEnd>;
  /** What signals said since the request, by interface: all that remains of a unit that systemd forgets at its end. */
  readonly changes: Record<string, Properties>;
  jobId?: number;
  hasEnded?: true;
}

const timestamps = ['ConditionTimestampMonotonic', 'AssertTimestampMonotonic', 'StateChangeTimestampMonotonic'];

/** Start and stop jobs. A job ends by its JobRemoved, or as `lost` when that went by while the bus was away. */
export class Jobs {
  readonly #manager: ManagerClient;
  readonly #tracked = new Set<Tracked>();
  /** Units that are listened to and held until we close, so that a request for one is a single message. */
  readonly #expected = new Set<string>();
  /** Units that systemd keeps loaded for muster. A second reference makes systemd before 251 loop endlessly. */
  readonly #held = new Set<string>();
  /** JobRemoved of jobs whose request has no answer yet. */
  readonly #removed = new Map<number, string>();

  constructor(manager: ManagerClient) {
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

  /** Sends now what a request would have to send beside itself. */
  expect(units: readonly string[]): void {
    for (const unit of units) this.#expected.add(unit);
    this.#manager.batch(() => units.filter(isUnitName).forEach(unit => this.#hold(unit)));
  }

  /** Written to the socket in this very tick when connected. Mode `fail`: nobody else's job is ever replaced. */
  async request(method: 'StartUnit' | 'StopUnit', unit: string, signal?: AbortSignal): Promise<JobRequest> {
    if (!isUnitName(unit)) return { refused: { error: 'InvalidArgs', message: `"${unit}" is not the name of a unit` } };
    return this.#track(unit, tracked => {
      if (!this.#held.has(unit)) this.#manager.addMatch(ruleFor(unit));
      const answer = this.#send(tracked, method, signal);
      // Behind the request, so that the start does not wait for it.
      this.#hold(unit, { isListening: true });
      return answer;
    });
  }

  /** The current job of a unit, no matter who requested it. */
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
    // Nobody need be waiting when we close.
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
    // Not after the await: the job must be accepted in the order of the wire, before its JobRemoved.
    const settle = (end: CallEnd) => {
      if (end.kind === 'reply') resolve({ job: this.#accept(tracked, idOf(end.body[0])) });
      else if (end.kind === 'error') resolve({ refused: end.refused });
      else if (end.kind === 'lost') resolve('lost');
      else reject(end.error);
    };
    this.#manager.send(toManager(method, 'ss', tracked.unit, 'fail'), settle, signal);
    const answer = await promise;
    if (answer !== 'lost') return answer;
    // The request may have been carried out, and a second start is not always harmless. A queued job counts as ours,
    // since systemd would merge the two. Only a unit that nothing happened to is asked for again. A oneshot that ran
    // and was forgotten within that moment looks the same, and may run twice.
    const [unit] = await this.#manager.readUnit(tracked.unit);
    const job = decodeJob(unit['Job']);
    const hasChanged = timestamps.some(key => time(key)(unit) >= tracked.requestedAt);
    return job || hasChanged ? { job: this.#accept(tracked, job?.id) } : this.#send(tracked, method, signal);
  }

  /** A JobRemoved that is handled after this finds the job. Without an id the job has ended unseen. */
  #accept(tracked: Tracked, id = 0): Job {
    tracked.jobId = id;
    const result = id === 0 ? 'lost' : this.#removed.get(id);
    if (![...this.#tracked].some(({ jobId }) => jobId === undefined)) this.#removed.clear();
    if (result !== undefined) this.#end(tracked, result);
    return { id, ended: tracked.ended.promise };
  }

  /** After a time without signals: which jobs are still there? */
  #renew(rulesLost: boolean): void {
    for (const unit of rulesLost ? [...this.#held] : []) {
      this.#held.delete(unit);
      this.#hold(unit);
    }
    for (const tracked of this.#tracked) {
      if (tracked.hasEnded || tracked.jobId === undefined) continue;
      this.#manager.send(getProperty(tracked.path, interfaces.unit, 'Job'), end => {
        // Had it ended after our rule was made, JobRemoved would have come before this answer.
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
   * Listens to the unit, and has systemd keep it in memory till we have read it: no signal says which condition was not
   * met. Only for units that are started: a reference costs systemd a rule on the bus, which drops it at too many.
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

/** Without arg0: the interface of the unit's type tells its Result, right before the Unit interface tells its state. */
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
