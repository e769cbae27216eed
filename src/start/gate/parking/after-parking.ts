/** Once the jobs are parked, starts those units that must not wait for the cluster. */
import { listAwaitedUnits } from '../../../config/prerequisite-units.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { isBootRun, type RunContext } from '../../context/run-context.ts';
import type { BootWaitTracker } from '../boot-wait.ts';
import { startCorosyncToExposeFailure, type ExpectedCorosyncFailure } from './expected-corosync-failure.ts';
import { cancelMusterStartJob } from './park-jobs.ts';
import type { ParkedUnit } from './parked-list.ts';
import { startParkedUnitsWithoutCluster } from './pending-starts.ts';

export class ParkedUnitStarter {
  /** Why corosync would fail even without muster. The units that do not need it then start, such as a web interface. */
  expectedFailure: ExpectedCorosyncFailure | undefined;
  readonly #context: RunContext;
  readonly #bootWait: BootWaitTracker;

  constructor(context: RunContext, bootWait: BootWaitTracker) {
    this.#context = context;
    this.#bootWait = bootWait;
  }

  /** The next time at which `startDueUnits` has more to do, although nothing else has changed. */
  get nextDueAt(): Milliseconds {
    const { ports, progress } = this.#context;
    const times = this.expectedFailure ? [this.#bootWait.parkingDueAt, progress.pausedUntil] : [];
    return Math.min(...times.filter(time => time > ports.clock.now()));
  }

  /** Call this only while the jobs are parked. */
  async startDueUnits(): Promise<void> {
    const { ports, progress } = this.#context;
    if (isBootRun(this.#context) && progress.hasRequestedNothing)
      await cancelMusterStartJob(ports, { unlessAwaited: true });
    const isPaused = ports.clock.now() < progress.pausedUntil;
    const isSureToFail = this.#isFailureExpected && this.expectedFailure?.isRejected;
    if (isSureToFail && !isPaused) await startCorosyncToExposeFailure(this.#context);
    await startParkedUnitsWithoutCluster(
      parked => this.shouldStartWithoutCluster(parked),
      ports,
      this.#context.stop.signal,
    );
  }

  /** True if the unit starts without the cluster, because corosync cannot start or a prerequisite waits for the unit. */
  shouldStartWithoutCluster({ unit, role, isLate }: ParkedUnit): boolean {
    if (role === 'own' || role === 'needs' || isLate) return false;
    return this.#isFailureExpected || listAwaitedUnits(this.#context.config, { beforeCorosync: true }).has(unit);
  }

  get #isFailureExpected(): boolean {
    if (this.expectedFailure === undefined) return false;
    return !this.expectedFailure.mayBeLate || this.#context.ports.clock.now() >= this.#bootWait.parkingDueAt;
  }
}
