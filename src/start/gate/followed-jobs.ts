/** muster follows the jobs that the boot has queued for its services, because a request would pull their dependencies in again. */
import { clusterDaemonUnits } from '../../cluster/unit-names.ts';
import { logError } from '../../lib/debug-log.ts';
import type { SystemdJob, UnitState } from '../../system/systemd/systemd.ts';
import { listConfiguredDaemons, type RunContext } from '../context/run-context.ts';

type BackgroundRunner = (work: Promise<unknown>) => void;

export class FollowedJobs {
  readonly #context: RunContext;
  readonly #runInBackground: BackgroundRunner;
  readonly #jobs = new Map<string, Promise<SystemdJob>>();

  constructor(context: RunContext, runInBackground: BackgroundRunner) {
    this.#context = context;
    this.#runInBackground = runInBackground;
  }

  has(unit: string): boolean {
    return this.#jobs.has(unit);
  }

  take(unit: string): Promise<SystemdJob> | undefined {
    const job = this.#jobs.get(unit);
    this.#jobs.delete(unit);
    // A daemon is requested again, so the jobs of the later services have run without it.
    if (!job && clusterDaemonUnits.includes(unit)) this.#jobs.clear();
    return job;
  }

  clear(): void {
    this.#jobs.clear();
  }

  follow(states: readonly UnitState[]): void {
    for (const { name } of states.filter(({ job }) => job?.type === 'start')) {
      const job = this.#context.ports.systemd.follow(name);
      // The run may end before anybody awaits this job.
      job.catch(logError);
      this.#jobs.set(name, job);
      if (!clusterDaemonUnits.includes(name)) this.#runInBackground(this.#forgetIfLostWithDaemon(name, job));
    }
  }

  /** A daemon that goes down takes the jobs of the services that require it. Such a service needs a new request. */
  async #forgetIfLostWithDaemon(unit: string, job: Promise<SystemdJob>): Promise<void> {
    const { config, ports } = this.#context;
    const followedAt = ports.clock.now();
    const end = await job.then(({ ended }) => ended).catch(logError);
    if (end?.result !== 'canceled') return;
    const daemons = await Promise.all(listConfiguredDaemons(config).map(daemon => ports.systemd.unit(daemon)));
    const hasDaemonGoneDown = daemons.some(({ activeExitAt }) => activeExitAt > followedAt);
    if (hasDaemonGoneDown && this.#jobs.get(unit) === job) this.#jobs.delete(unit);
  }
}
