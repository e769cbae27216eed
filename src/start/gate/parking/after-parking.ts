/** Once the jobs are parked, starts those units that must not wait for the cluster. */
import type { Milliseconds } from '../../../lib/duration.ts';
import { isBootRun, type RunContext } from '../../context/run-context.ts';
import type { BootWaitTracker } from '../boot-wait.ts';
import { readAwaitedUnitIds } from '../unit-ids.ts';
import { CorosyncProviders } from './corosync-providers.ts';
import { startCorosyncToExposeFailure, type ExpectedCorosyncFailure } from './expected-corosync-failure.ts';
import { cancelMusterStartJob } from './park-jobs.ts';
import { readParkedUnits, type ParkedUnit } from './parked-list.ts';
import { findAwaitedPartsOfCluster, startAheadOfCluster } from './parked-prerequisite.ts';
import { findUnitsStillStopping, startParkedUnits, waitForStopJobs } from './pending-starts.ts';

interface GateLoop {
  /** Is called when `startDueUnits` has more to do. */
  readonly onDue: () => void;
  readonly serialize: (operation: () => Promise<void>) => Promise<void>;
}

export class ParkedUnitStarter {
  /** Why corosync would fail even without muster. The units that do not need it then start, such as a web interface. */
  expectedFailure: ExpectedCorosyncFailure | undefined;
  /** Since when the cluster waits for nothing but jobs of systemd. */
  blockedByJobsSince: Milliseconds | undefined;
  readonly #context: RunContext;
  readonly #bootWait: BootWaitTracker;
  readonly #providers: CorosyncProviders;

  constructor(context: RunContext, bootWait: BootWaitTracker, loop: GateLoop) {
    this.#context = context;
    this.#bootWait = bootWait;
    this.#providers = new CorosyncProviders(context, {
      bootWait,
      isNeeded: () => this.#areProvidersNeeded || this.#areJobsOverdue,
      isNeededForCheck: () => this.#areProvidersNeeded,
      isFailureConfirmed: () => this.#isFailureConfirmed,
      startOtherUnits: () => loop.serialize(() => this.#startOtherUnits()),
      onChange: loop.onDue,
    });
  }

  /** The next time at which `startDueUnits` has more to do, although nothing else has changed. */
  get nextDueAt(): Milliseconds {
    const { ports, progress } = this.#context;
    const times = this.expectedFailure ? [this.#bootWait.parkingDueAt, progress.pausedUntil] : [];
    return Math.min(...[...times, this.#jobsOverdueAt].filter(time => time > ports.clock.now()));
  }

  /** Call this only while the jobs are parked. */
  async startDueUnits(): Promise<void> {
    const { ports, progress } = this.#context;
    if (isBootRun(this.#context) && progress.hasRequestedNothing)
      await cancelMusterStartJob(ports, { unlessAwaited: true });
    const isPaused = ports.clock.now() < progress.pausedUntil;
    if (this.#isFailureExpected && !isPaused) {
      await this.#providers.startIfNeeded();
      const isSureToFail = this.expectedFailure?.isRejected === true && !this.#providers.areStarting;
      if (isSureToFail && this.#isFailureConfirmed) await startCorosyncToExposeFailure(this.#context);
    }
    if (this.#areJobsOverdue) await this.#providers.startIfNeeded();
    await this.#startOtherUnits();
  }

  async #startOtherUnits(): Promise<void> {
    const { ports, stop } = this.#context;
    const isDue = await this.readWhichStartWithoutCluster();
    // A unit with Before=corosync.service ends its stop only after corosync.
    const parts = (await readParkedUnits(ports)).filter(entry => entry.role === 'needs' && isDue(entry));
    await waitForStopJobs(await findUnitsStillStopping(parts, ports.systemd), ports, stop.signal);

    const startUnit = (unit: string, dropped: readonly string[]): Promise<unknown> =>
      startAheadOfCluster(this.#context, unit, dropped, isDue);
    await startParkedUnits({ isDue, isClusterLeftDown: true, startUnit }, ports, stop.signal);
  }

  /** A unit starts without the cluster if corosync cannot start, or if a prerequisite waits for the unit. */
  async readWhichStartWithoutCluster(): Promise<(parked: ParkedUnit) => boolean> {
    const awaited = await readAwaitedUnitIds(this.#context, { beforeCorosync: true });
    const isDueWithoutCorosync = this.#isFailureExpected ? await this.#providers.readWhichMayStart() : () => false;
    const parts = await findAwaitedPartsOfCluster(awaited, this.#context);
    return entry => {
      if (entry.role === 'own') return false;
      if (entry.role === 'needs') return parts.includes(entry.unit);
      return awaited.has(entry.unit) || isDueWithoutCorosync(entry);
    };
  }

  get #areProvidersNeeded(): boolean {
    if (!this.#isFailureExpected || !this.#context.progress.hasRequestedNothing) return false;
    return this.expectedFailure?.isOnlyCause === true;
  }

  /** A job ahead of the daemons may wait for a service before them, as a script waits for the device of a login. */
  get #areJobsOverdue(): boolean {
    const { ports, progress } = this.#context;
    return progress.hasRequestedNothing && ports.clock.now() >= this.#jobsOverdueAt;
  }

  get #jobsOverdueAt(): Milliseconds {
    return (this.blockedByJobsSince ?? Infinity) + this.#context.configuredDeadline / 2;
  }

  get #isFailureConfirmed(): boolean {
    return this.expectedFailure?.isConfirmed === true;
  }

  get #isFailureExpected(): boolean {
    if (this.expectedFailure === undefined) return false;
    return !this.expectedFailure.mayBeLate || this.#context.ports.clock.now() >= this.#bootWait.parkingDueAt;
  }
}
