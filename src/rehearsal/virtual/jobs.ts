/** The jobs and transactions of the virtual systemd. */
import type { Refusal } from '../../systemd/systemd.ts';
import type { Life } from './life.ts';
import { dependants, isAfter, type LiveUnit, type World } from './unit.ts';

export interface VirtualJob {
  readonly id: number;
  readonly type: JobType;
  readonly live: LiveUnit;
  running: boolean;
  /** Stops the job's own timeout. */
  cancelTimeout: () => void;
}

/** The job queue: transactions, their order, and what a failed job does to the jobs that need it. */
export interface Jobs {
  request(type: JobType, live: LiveUnit, mode: JobMode): VirtualJob | { readonly refused: Refusal };
  /** False when there is no such job. */
  cancel(id: number): boolean;
  /** What a job waits for. */
  before(id: number): VirtualJob[];
  all(): VirtualJob[];
  /** Cancels all starts, stops everything, and refuses every start from now on. `target` is shutdown.target. */
  shutDown(target: LiveUnit): void;
  isShuttingDown(): boolean;
}

export function createJobs(world: World, life: () => Life, removed: (job: VirtualJob, result: string) => void): Jobs {
  const { clock } = world;
  const queue = new Map<LiveUnit, VirtualJob>();
  let lastId = 100;
  let isPumping = false;
  let shuttingDown = false;

  function request(type: JobType, live: LiveUnit, mode: JobMode): VirtualJob | { readonly refused: Refusal } {
    const planned = planTransaction(world, { type, live, mode, shuttingDown });
    if ('refused' in planned) return planned;
    for (const [unit, jobType] of planned.jobs) {
      const queued = queue.get(unit);
      if (queued?.type === jobType) continue;
      if (queued) finish(queued, 'canceled');
      enqueue(unit, jobType);
    }
    pump();
    const job = queue.get(live);
    if (!job) throw new Error(`the transaction for ${live.script.name} holds no job for it`);
    return job;
  }

  function enqueue(live: LiveUnit, type: JobType): void {
    lastId += 1;
    const job: VirtualJob = { id: lastId, type, live, running: false, cancelTimeout: () => undefined };
    const { jobTimeout } = live.script;
    if (jobTimeout !== undefined) job.cancelTimeout = clock.schedule(jobTimeout, () => finish(job, 'timeout'));
    queue.set(live, job);
    live.job = { id: job.id, type };
    world.changed(live);
  }

  function pump(): void {
    if (isPumping) return;
    isPumping = true;
    clock.schedule(0, () => {
      isPumping = false;
      for (const job of [...queue.values()]) {
        if (!job.running && queue.get(job.live) === job && blockers(job).length === 0) begin(job);
      }
    });
  }

  function blockers({ live, type }: VirtualJob): VirtualJob[] {
    return [...queue.values()].filter(other => {
      if (other.live === live) return false;
      if (type === 'start')
        return (
          isAfter(live.script, other.live.script) || (isAfter(other.live.script, live.script) && other.type === 'stop')
        );
      return isAfter(other.live.script, live.script) && other.type === 'stop';
    });
  }

  function begin(job: VirtualJob): void {
    const { live, type } = job;
    job.running = true;
    if (type === 'stop') life().stop(live, result => finish(job, result));
    else if (lacksWhatItNeeds(live)) finish(job, 'dependency');
    else if (live.activeState === 'active') finish(job, 'done');
    else life().start(live, result => finish(job, result));
  }

  function lacksWhatItNeeds({ script }: LiveUnit): boolean {
    const isActive = (name: string) => world.find(name)?.activeState === 'active';
    const bound = (script.bindsTo ?? []).filter(name => script.after?.includes(name));
    return [...(script.requisite ?? []), ...bound].some(name => !isActive(name));
  }

  function finish(job: VirtualJob, result: string): void {
    const { live, type } = job;
    if (queue.get(live) !== job) return;
    queue.delete(live);
    job.cancelTimeout();
    removed(job, result);
    live.job = undefined;
    world.changed(live);
    if (type === 'start' && result !== 'done') {
      for (const dependant of dependants(world, live.script.name, ['requires', 'bindsTo', 'requisite'])) {
        const waiting = queue.get(dependant);
        if (waiting?.type === 'start') finish(waiting, 'dependency');
      }
    }
    life().collect(live);
    if (queue.size > 0) pump();
  }

  function shutDown(target: LiveUnit): void {
    shuttingDown = true;
    lastId += 1;
    target.job = { id: lastId, type: 'start' };
    world.changed(target);
    for (const job of [...queue.values()]) if (job.type === 'start') finish(job, 'canceled');
    for (const live of world.units.values()) {
      if (live.activeState !== 'inactive' && live.activeState !== 'failed' && !queue.has(live)) enqueue(live, 'stop');
    }
    pump();
  }

  const byId = (id: number) => [...queue.values()].find(job => job.id === id);
  return {
    request,
    shutDown,
    isShuttingDown: () => shuttingDown,
    all: () => [...queue.values()],
    cancel(id) {
      const job = byId(id);
      if (job) finish(job, 'canceled');
      return job !== undefined;
    },
    before(id) {
      const job = byId(id);
      return job && !job.running ? blockers(job) : [];
    },
  };
}

export type JobType = 'start' | 'stop';
type JobMode = 'fail' | 'replace';

export interface TransactionRequest {
  readonly type: JobType;
  readonly live: LiveUnit;
  readonly mode: JobMode;
  readonly shuttingDown: boolean;
}

type Plan = { readonly jobs: ReadonlyMap<LiveUnit, JobType> } | { readonly refused: Refusal };

/** Which jobs one request means, or why systemd refuses it as a whole. In systemd's words. */
function planTransaction(world: World, request: TransactionRequest): Plan {
  const { type, live } = request;
  const jobs = new Map<LiveUnit, JobType>();
  if (type === 'stop') addStops(world, live, jobs);
  else {
    if (live.script.refuseManualStart) return refuse('OnlyByDependency', onlyByDependency(live));
    const refused = addStarts(world, request, live, jobs);
    if (refused) return { refused };
  }
  const refused = isCyclic([...jobs.keys()]) ? cyclic : destructive(request, jobs);
  return refused ? { refused } : { jobs };
}

const cyclic: Refusal = {
  error: 'TransactionOrderIsCyclic',
  message: 'Transaction order is cyclic. See system logs for details.',
};

function addStarts(
  world: World,
  request: TransactionRequest,
  live: LiveUnit,
  jobs: Map<LiveUnit, JobType>,
): Refusal | undefined {
  if (jobs.has(live)) return undefined;
  const unloadable = loadProblem(live);
  if (unloadable) return unloadable;
  const { requires = [], bindsTo = [], wants = [], conflicts = [] } = live.script;
  // An active dependency would get a job that ends at once: left out, unless it has another one. The unit that was asked for always gets one.
  const isLeftOut = (other: LiveUnit) => other.activeState === 'active' && other.job === undefined;
  jobs.set(live, 'start');
  for (const name of [...requires, ...bindsTo]) {
    const other = world.find(name);
    if (!other) return { error: 'NoSuchUnit', message: `Unit ${name} not found.` };
    const refused = isLeftOut(other) ? undefined : addStarts(world, request, other, jobs);
    if (refused) return refused;
  }
  for (const name of wants) {
    const other = world.find(name);
    const more = new Map(jobs);
    if (!other || isLeftOut(other) || addStarts(world, request, other, more)) continue;
    // What is only wanted never makes a transaction destructive.
    if (destructive(request, more)) continue;
    for (const [unit, type] of more) jobs.set(unit, type);
  }
  for (const name of conflicts) {
    const other = world.find(name);
    if (other && (other.job || isUp(other))) jobs.set(other, 'stop');
  }
  return undefined;
}

function addStops(world: World, live: LiveUnit, jobs: Map<LiveUnit, JobType>): void {
  if (jobs.has(live)) return;
  jobs.set(live, 'stop');
  for (const other of dependants(world, live.script.name, ['requires', 'bindsTo', 'requisite'])) {
    if (isUp(other) || other.job) addStops(world, other, jobs);
  }
}

function loadProblem({ script: { name, loadState = 'loaded' } }: LiveUnit): Refusal | undefined {
  switch (loadState) {
    case 'masked':
      return { error: 'UnitMasked', message: `Unit ${name} is masked.` };
    case 'not-found':
      return { error: 'NoSuchUnit', message: `Unit ${name} not found.` };
    case 'bad-setting':
      return { error: 'BadUnitSetting', message: `Unit ${name} has a bad unit file setting.` };
    case 'error':
      return { error: 'LoadFailed', message: `Unit ${name} failed to load properly.` };
    case 'loaded':
    case 'stub':
    case 'merged':
      return undefined;
  }
}

function destructive(
  { type, live, mode, shuttingDown }: TransactionRequest,
  jobs: ReadonlyMap<LiveUnit, JobType>,
): Refusal | undefined {
  for (const [unit, wanted] of jobs) {
    const queued = unit.job?.type;
    const stops = shuttingDown && wanted === 'start';
    if (!stops && (mode === 'replace' || queued === undefined || queued === wanted)) continue;
    const name = unit.script.name;
    const message = `Transaction for ${live.script.name}/${type} is destructive (${stops ? 'shutdown.target' : name} has '${stops ? 'start' : (queued ?? wanted)}' job queued, but '${stops ? 'stop' : wanted}' is included in transaction).`;
    return { error: 'TransactionIsDestructive', message };
  }
  return undefined;
}

function isCyclic(units: readonly LiveUnit[]): boolean {
  const done = new Set<LiveUnit>();
  const path = new Set<LiveUnit>();
  const visit = (unit: LiveUnit): boolean => {
    if (path.has(unit)) return true;
    if (done.has(unit)) return false;
    path.add(unit);
    const found = units.some(other => other !== unit && isAfter(unit.script, other.script) && visit(other));
    path.delete(unit);
    done.add(unit);
    return found;
  };
  return units.some(visit);
}

function isUp({ activeState }: LiveUnit): boolean {
  return activeState !== 'inactive' && activeState !== 'failed';
}

function onlyByDependency({ script: { name } }: LiveUnit): string {
  return `Operation refused, unit ${name} may be requested by dependency only (it is configured to refuse manual start/stop).`;
}

function refuse(error: string, message: string): { readonly refused: Refusal } {
  return { refused: { error, message } };
}
