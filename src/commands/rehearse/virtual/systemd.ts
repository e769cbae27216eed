/**
 * Simulates as much of systemd as a simulated `muster up` needs. test/harnesses/simulation adds the features that only
 * tests need.
 */
import { logError } from '../../../lib/debug-log.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { targetHolderName } from '../../../system/muster-units.ts';
import { bootBoundaryTargets, omitTimesOfEarlierBoots } from '../../../system/systemd/earlier-boots.ts';
import {
  isSameUnitState,
  withQueuedJob,
  type UnitDetails,
  type UnitState,
} from '../../../system/systemd/properties.ts';
import {
  changingStates,
  isUp,
  SystemdError,
  type ConditionalStart,
  type StartLinks,
  type FinishedJob,
  type JobHold,
  type JobOrder,
  type JobRequestResult,
  type Systemd,
  type SystemdJob,
  type SystemdRefusal,
} from '../../../system/systemd/systemd.ts';
import { isUnitName } from '../../../system/systemd/unit-name.ts';
import type { VirtualClock } from './clock.ts';
import { createNoSuchUnitRefusal, VirtualJobManager, type VirtualJobType } from './jobs.ts';
import type { VirtualUnitDefinition, VirtualUnitInstance } from './unit.ts';

/** A request that muster sent, with the time at which systemd received it. */
export interface RecordedSystemdRequest {
  readonly at: Milliseconds;
  readonly method: 'start' | 'stop' | 'cancel' | 'resetFailed' | 'enable' | 'disable' | 'reload';
  /** The unit name or job id that the request refers to. */
  readonly subject: string;
}

/**
 * A simulated systemd on a simulated clock. Its extra methods cause outside events, such as a unit failing, a D-Bus
 * outage or a shutdown.
 */
export interface VirtualSystemd extends Systemd {
  /** The log of muster's requests that change something, such as start, stop and cancel, in order. */
  readonly requests: RecordedSystemdRequest[];
  /** Returns those of `units` that are active, whether the bus works or not. */
  activeUnits(units: readonly string[]): readonly string[];
  /** Starts or stops a unit as an administrator does with systemctl, which replaces conflicting jobs. */
  readonly administrator: { start(unit: string): void; stop(unit: string): void };
  /**
   * `appear` makes a unit active and `vanish` makes it inactive, both without a job, as happens to mounts and devices.
   */
  appear(unit: string): void;
  vanish(unit: string): void;
  fail(unit: string): void;
  /** Simulates another program taking or releasing a D-Bus name. */
  readonly names: { set(name: string, owned: boolean): void };
  /** Simulates a D-Bus outage, during which systemd's signals are lost and muster's calls wait. */
  loseBus(): void;
  restoreBus(): void;
  shutDown(): void;
}

export function createVirtualSystemd(clock: VirtualClock, units: readonly VirtualUnitDefinition[]): VirtualSystemd {
  const manager = new VirtualJobManager(clock);
  for (const unit of units) manager.units.set(unit.name, manager.create(unit));
  return exposeAsVirtualSystemd(manager, new VirtualBus(clock));
}

/**
 * Wraps the simulated units and job queue in muster's `Systemd` interface. Calls and signals pass through the simulated
 * D-Bus, so an outage affects them.
 */
export function exposeAsVirtualSystemd(
  manager: VirtualJobManager,
  bus: VirtualBus,
): VirtualSystemd & { readUnitsAgain(): void } {
  const requests: RecordedSystemdRequest[] = [];
  const owned = new Set<string>();
  const awaited = new Set<{ id: number; name: string; ended: PromiseWithResolvers<FinishedJob> }>();

  const unitNamed = (name: string) => manager.find(name) ?? manager.create({ name, loadState: 'not-found' });
  const stateOf = (name: string) => unitNamed(name).state(name);
  const unitWatches = createWatches(bus, stateOf, isSameUnitState);
  const nameWatches = createWatches(bus, name => owned.has(name), Object.is);
  const recordRequest = (method: RecordedSystemdRequest['method'], subject: string) =>
    requests.push({ at: manager.clock.now(), method, subject });
  const asSignalled = (state: UnitState, last?: UnitState) =>
    withQueuedJob({ ...state, job: last?.job }, state.job?.id);
  const noFiles = () => Promise.reject(new Error('a rehearsal has no unit files'));

  manager.on('changed', unit => unitWatches.changed(name => manager.find(name) === unit, asSignalled));
  manager.on('removed', (id, result) => {
    for (const wait of [...awaited].filter(wait => wait.id === id)) {
      // muster reads a unit's state just after its job ends. If the simulated systemd has unloaded the unit by then and
      // lost that state, use the copy saved at the job's end.
      const last = details(wait.name);
      bus.deliver(() => {
        awaited.delete(wait);
        queueMicrotask(() => {
          const now = details(wait.name);
          const isForgotten = now.conditionAt < last.conditionAt;
          wait.ended.resolve({ result, unit: { ...(isForgotten ? last : now), job: undefined } });
        });
      });
    }
  });

  function details(name: string): UnitDetails {
    if (!isUnitName(name)) throw new SystemdError('unit-name-invalid', { unit: name });
    const bootBeganAt = Math.max(...bootBoundaryTargets.map(target => manager.find(target)?.wentDownAt ?? 0));
    return omitTimesOfEarlierBoots(unitNamed(name).details(name, manager.all), bootBeganAt);
  }

  async function request(
    type: VirtualJobType,
    name: string,
    signal?: AbortSignal,
    { conflicts = [], wants = [] }: Partial<StartLinks> = {},
  ): Promise<JobRequestResult> {
    if (!bus.isUp) await bus.ready(type);
    signal?.throwIfAborted();
    recordRequest(type, name);

    if (!isUnitName(name)) return { refused: { error: 'InvalidArgs', message: `"${name}" is not the name of a unit` } };
    const unit = manager.find(name);
    if (!unit) return { refused: createNoSuchUnitRefusal(name) };
    const stopping = conflicts.flatMap(other => manager.find(other) ?? []);
    const refused = manager.request(type, unit, 'fail', { stopping, wants });
    return await bus.answer(refused ? { refused } : { job: follow(name) });
  }

  async function requestAlone(
    type: VirtualJobType,
    name: string,
    ignoresOrder: boolean,
  ): Promise<SystemdRefusal | undefined> {
    if (!bus.isUp) await bus.ready(type);
    recordRequest(type, name);
    const unit = manager.find(name);
    return unit ? manager.requestAlone(type, unit, ignoresOrder) : createNoSuchUnitRefusal(name);
  }

  async function prepareStart(
    name: string,
    { watched, ...links }: StartLinks,
    signal: AbortSignal,
  ): Promise<ConditionalStart> {
    await bus.ready('prepareStart');
    let isStopped = false;
    const noteStop = ({ script, job }: VirtualUnitInstance): void => {
      isStopped ||= job?.type === 'stop' && [name, ...watched].includes(script.name);
    };
    manager.on('changed', noteStop);
    return {
      async send() {
        if (!bus.isUp) await bus.ready('start');
        if (isStopped || isUp(stateOf(name))) return undefined;
        const answer = await request('start', name, signal, links);
        return 'job' in answer ? answer.job : undefined;
      },
      [Symbol.dispose]: () => void manager.off('changed', noteStop),
    };
  }

  function addOrder({ earlier, later }: JobOrder): void {
    const unit = unitNamed(later);
    unit.script = { ...unit.script, after: [...(unit.script.after ?? []), earlier] };
  }

  function holdJobs({ target, units, limit }: JobHold, signal: AbortSignal): Promise<SystemdRefusal | undefined> {
    const name = targetHolderName(target);
    const holder = manager.create({ name, type: 'oneshot', starts: [{ takes: limit }] });
    manager.units.set(name, holder);
    for (const later of units) addOrder({ earlier: name, later });
    signal.addEventListener('abort', () => manager.requestAlone('stop', holder, true), { once: true });
    return requestAlone('start', name, false);
  }

  /** No time passes between simulated requests, so their jobs need no holder. */
  function orderJobs(orders: readonly JobOrder[]): Promise<Disposable> {
    orders.forEach(addOrder);
    return Promise.resolve(new DisposableStack());
  }

  function follow(name: string): SystemdJob {
    const id = manager.find(name)?.job?.id ?? 0;
    const ended = Promise.withResolvers<FinishedJob>();
    ended.promise.catch(logError);
    if (id === 0) ended.resolve({ result: 'lost', unit: details(name) });
    else awaited.add({ id, name, ended });
    return { id, ended: ended.promise };
  }

  return {
    watch: unitWatches.add,
    watchName: nameWatches.add,
    name: name => bus.ready('name').then(() => ({ owned: owned.has(name), activatable: false })),
    async list(units) {
      // A request must not overtake this query, because systemd answers in order.
      if (!bus.isUp) await bus.ready('list');
      return units.map(stateOf);
    },
    async failedUnits() {
      await bus.ready('failedUnits');
      return [...manager.units.keys()].filter(name => stateOf(name).activeState === 'failed');
    },
    async changingUnits() {
      await bus.ready('changingUnits');
      return [...manager.units.keys()].filter(name => changingStates.includes(stateOf(name).activeState));
    },
    details: name => bus.ready('details').then(() => details(name)),
    unit: name => bus.ready('unit').then(() => details(name)),
    settings: name => bus.ready('settings').then(() => details(name).service),
    restarts: name => bus.ready('restarts').then(() => details(name).service?.restarts ?? 0),
    order: (name, direction) => bus.ready('order').then(() => details(name)[direction]),
    // `expectStarts` does nothing in the simulation, because only the real D-Bus client has subscriptions to set up
    // before a start.
    expectStarts: () => undefined,
    start: (name, signal) => request('start', name, signal),
    prepareStart,
    follow: name => bus.ready('follow').then(() => follow(name)),
    stop: name => request('stop', name),
    async stopReplacingJobs(name) {
      await bus.ready('stop');
      recordRequest('stop', name);
      const unit = manager.find(name);
      return unit ? manager.request('stop', unit) : createNoSuchUnitRefusal(name);
    },
    stopAlone: name => requestAlone('stop', name, true),
    startAlone: name => requestAlone('start', name, false),
    async startAloneAndFollow(name) {
      const refused = await requestAlone('start', name, false);
      return refused ? { refused } : { job: follow(name) };
    },
    startAtOnce: name => requestAlone('start', name, true),
    releaseJob: ({ unit }) => requestAlone('start', unit, true),
    holdJobs,
    orderJobs,
    async cancel(id) {
      await bus.ready('cancel');
      recordRequest('cancel', String(id));
      const job = manager.job(id);
      if (job) manager.finish(job, 'canceled');
      return job !== undefined;
    },
    async resetFailed(name) {
      await bus.ready('resetFailed');
      recordRequest('resetFailed', name);
      manager.find(name)?.resetFailed();
    },
    async jobsBefore(id) {
      await bus.ready('jobsBefore');
      const job = manager.job(id);
      return job && !job.isRunning ? manager.blockers(job).map(({ unit, type }) => `${unit.script.name}/${type}`) : [];
    },
    async jobsAfter(jobId) {
      await bus.ready('jobsAfter');
      return manager.waitingFor(jobId).map(({ id, unit, type }) => ({ id, unit: unit.script.name, type }));
    },
    systemState: () => bus.ready('systemState').then(() => manager.systemState()),
    version: () => bus.ready('version').then(() => '252 (virtual)'),
    ...{ unitFiles: noFiles, enable: noFiles, disable: noFiles, reload: noFiles },
    close() {
      unitWatches.close();
      nameWatches.close();
      bus.release(new SystemdError('bus-closed'));
      for (const { ended } of awaited) ended.reject(new SystemdError('bus-closed'));
      awaited.clear();
    },
    requests,
    activeUnits: units => units.filter(name => manager.find(name)?.activeState === 'active'),
    administrator: {
      start: name => void manager.request('start', manager.known(name)),
      stop: name => void manager.request('stop', manager.known(name)),
    },
    appear: name => manager.known(name).set('active'),
    vanish: name => manager.known(name).set('inactive'),
    fail: name => manager.known(name).fail({ exitStatus: 1 }),
    names: {
      set(name, isOwned) {
        owned[isOwned ? 'add' : 'delete'](name);
        nameWatches.changed(watched => watched === name);
      },
    },
    loseBus() {
      bus.isUp = false;
      // A D-Bus outage disconnects every program, so all D-Bus names lose their owners.
      owned.clear();
    },
    restoreBus() {
      bus.isUp = true;
      unitWatches.readAll();
      nameWatches.readAll();
      // A job that ended during the D-Bus outage gets the result `lost`, so muster must tell from the unit's state what
      // happened.
      for (const wait of [...awaited].filter(({ id }) => !manager.job(id))) {
        awaited.delete(wait);
        wait.ended.resolve({ result: 'lost', unit: details(wait.name) });
      }
      bus.release();
    },
    shutDown: () => manager.shutDown(),
    readUnitsAgain: unitWatches.readAll,
  };
}

/** Carries calls and signals between the virtual systemd and its caller. */
export class VirtualBus {
  isUp = true;
  protected readonly clock: VirtualClock;
  readonly #waiting = new Set<(error?: SystemdError) => void>();

  constructor(clock: VirtualClock) {
    this.clock = clock;
  }

  /**
   * Resolves as soon as the simulated D-Bus is up. Rejects if it stays down for 25 s, which is the timeout of a real
   * call.
   */
  ready(call: string): Promise<void> {
    if (this.isUp) return Promise.resolve();
    return new Promise((resolve, reject) => {
      const facts = { call, socket: '/run/dbus/system_bus_socket', waited: '25s', reason: 'it is gone' };
      const cancel = this.clock.schedule(25_000, () => settle(new SystemdError('bus-silent', facts)));
      const settle = (error?: SystemdError): void => {
        cancel();
        this.#waiting.delete(settle);
        if (error) reject(error);
        else resolve();
      };
      this.#waiting.add(settle);
    });
  }

  /** Lets the calls that waited during a D-Bus outage continue, or rejects them with `error`. */
  release(error?: SystemdError): void {
    for (const settle of this.#waiting) settle(error);
  }

  deliver(signal: () => void): void {
    if (this.isUp) signal();
  }

  answer(answer: JobRequestResult): Promise<JobRequestResult> {
    return Promise.resolve(answer);
  }
}

/**
 * Keeps the watchers of units or bus names, and the last state that each received. No watcher gets the same state twice
 * in a row.
 */
interface Watches<T> {
  readonly add: (name: string, listener: (state: T) => void, signal: AbortSignal) => void;
  readonly changed: (concerns: (name: string) => boolean, asSignalled?: (state: T, last?: T) => T) => void;
  /** Reads every watched state again, because anything may have changed after a reload or after lost signals. */
  readonly readAll: () => void;
  readonly close: () => void;
}

function createWatches<T>(bus: VirtualBus, read: (name: string) => T, isSame: (a: T, b: T) => boolean): Watches<T> {
  type Watch = { readonly name: string; readonly listener: (state: T) => void; last?: T };
  const watches = new Set<Watch>();

  function notify(watch: Watch, state = read(watch.name)): void {
    if (!bus.isUp || !watches.has(watch) || (watch.last !== undefined && isSame(watch.last, state))) return;
    watch.last = state;
    watch.listener(state);
  }

  return {
    add(name, listener, signal) {
      if (signal.aborted) return;
      const watch = { name, listener };
      watches.add(watch);
      signal.addEventListener('abort', () => watches.delete(watch), { once: true });
      queueMicrotask(() => notify(watch));
    },
    changed(concerns, asSignalled = state => state) {
      for (const watch of watches) {
        if (watch.last === undefined || !concerns(watch.name)) continue;
        const state = read(watch.name);
        bus.deliver(() => notify(watch, asSignalled(state, watch.last)));
      }
    },
    readAll: () => watches.forEach(watch => notify(watch)),
    close: () => watches.clear(),
  };
}
