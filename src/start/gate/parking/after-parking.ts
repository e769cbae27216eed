/** Once the jobs are parked, starts those units that must not wait for the cluster. */
import { corosync } from '../../../cluster/unit-names.ts';
import { ignoreAbort } from '../../../lib/async.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { ignoreSystemdError } from '../../../system/systemd/retry.ts';
import { isBootRun, type RunContext } from '../../context/run-context.ts';
import type { BootWaitTracker } from '../boot-wait.ts';
import { readAwaitedUnitIds } from '../unit-ids.ts';
import {
  findParkedUnitsAlong,
  findUnitsAfterProviders,
  listServicesBeforeCorosync,
  startServicesBeforeCorosync,
} from './corosync-providers.ts';
import { startCorosyncToExposeFailure, type ExpectedCorosyncFailure } from './expected-corosync-failure.ts';
import { cancelMusterStartJob } from './park-jobs.ts';
import type { ParkedUnit } from './parked-list.ts';
import { startParkedUnits } from './pending-starts.ts';

interface GateLoop {
  /** Is called when `startDueUnits` has more to do. */
  readonly onDue: () => void;
  readonly serialize: (operation: () => Promise<void>) => Promise<void>;
}

export class ParkedUnitStarter {
  /** Why corosync would fail even without muster. The units that do not need it then start, such as a web interface. */
  expectedFailure: ExpectedCorosyncFailure | undefined;
  readonly #context: RunContext;
  readonly #bootWait: BootWaitTracker;
  readonly #loop: GateLoop;
  /** The services before corosync, which may provide what it lacks. */
  #providers: 'not-started' | 'starting' | 'done' = 'not-started';
  readonly #passedProviders = new Set<string>();

  constructor(context: RunContext, bootWait: BootWaitTracker, loop: GateLoop) {
    this.#context = context;
    this.#bootWait = bootWait;
    this.#loop = loop;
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
    if (this.#isFailureExpected && !isPaused) {
      this.#startProvidersOnce();
      const isSureToFail = this.expectedFailure?.isRejected === true && this.#providers !== 'starting';
      if (isSureToFail) await startCorosyncToExposeFailure(this.#context);
    }
    await this.#startOtherUnits();
  }

  async #startOtherUnits(): Promise<void> {
    const { ports, stop } = this.#context;
    await startParkedUnits({ isDue: await this.readWhichStartWithoutCluster() }, ports, stop.signal);
  }

  /** A unit starts without the cluster if corosync cannot start, or if a prerequisite waits for the unit. */
  async readWhichStartWithoutCluster(): Promise<(parked: ParkedUnit) => boolean> {
    const awaited = await readAwaitedUnitIds(this.#context, { beforeCorosync: true });
    const isAwaited = ({ unit, isLate }: ParkedUnit): boolean => awaited.has(unit) && !isLate;
    const isDueWithoutCorosync = this.#isFailureExpected ? await this.#readWhichAreDueWithoutCorosync() : () => false;
    return entry => {
      if (entry.role === 'own' || entry.role === 'needs') return false;
      return isAwaited(entry) || isDueWithoutCorosync(entry);
    };
  }

  /** corosync is not sure to fail while a unit that is ordered before it may provide what it lacks. */
  async #readWhichAreDueWithoutCorosync(): Promise<(parked: ParkedUnit) => boolean> {
    const context = this.#context;
    const afterProviders = await findUnitsAfterProviders(this.#passedProviders, context);
    const upToCorosync = await findParkedUnitsAlong('after', [corosync], context);
    const mayCorosyncWork = this.#providers === 'starting' && upToCorosync.size > 1;
    const afterCorosync = await findParkedUnitsAlong('before', mayCorosyncWork ? [corosync] : [], context);
    return ({ unit, isLate }) => {
      if (afterProviders.has(unit) || afterCorosync.has(unit)) return false;
      return !isLate || upToCorosync.has(unit);
    };
  }

  /** This runs in the background, because a service may take long and the gate's loop must go on. */
  #startProvidersOnce(): void {
    const { progress, stop, finished } = this.#context;
    const isNeeded = (): boolean =>
      this.#isFailureExpected && this.expectedFailure?.isOnlyCause === true && progress.hasRequestedNothing;
    if (this.#providers !== 'not-started' || !isNeeded()) return;
    if (listServicesBeforeCorosync(this.#context).length === 0) return;

    this.#providers = 'starting';
    const finish = (): void => {
      this.#providers = 'done';
      this.#loop.onDue();
    };
    startServicesBeforeCorosync(this.#context, {
      isNeeded,
      firstRunAt: this.#bootWait.firstInvocationAt,
      passed: this.#passedProviders,
      startOtherUnits: () => this.#loop.serialize(() => this.#startOtherUnits()),
    })
      .catch(ignoreSystemdError)
      .then(finish)
      .catch(ignoreAbort(AbortSignal.any([stop.signal, finished])));
  }

  get #isFailureExpected(): boolean {
    if (this.expectedFailure === undefined) return false;
    return !this.expectedFailure.mayBeLate || this.#context.ports.clock.now() >= this.#bootWait.parkingDueAt;
  }
}
