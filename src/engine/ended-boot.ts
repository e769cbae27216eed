/** Once the jobs are parked, starts those units that must not wait for the cluster. */
import { startWithoutCluster } from '../gate/owed.ts';
import type { ParkedUnit } from '../gate/parked-list.ts';
import { leaveQueue } from '../gate/parking.ts';
import { awaitedUnits } from '../config/prerequisite-units.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { BootWait } from './boot-wait.ts';
import { isBoot, type RunContext } from './context.ts';
import { letCorosyncFail, type Doom } from './doomed-start.ts';

export class EndedBoot {
  /** Why corosync would fail even without muster. The units that do not need it then start, such as a web interface. */
  doom: Doom | undefined;
  readonly #context: RunContext;
  readonly #bootWait: BootWait;

  constructor(context: RunContext, bootWait: BootWait) {
    this.#context = context;
    this.#bootWait = bootWait;
  }

  /** The next time at which `carryOn` has more to do, although nothing else has changed. */
  get changesAt(): Milliseconds {
    const { ports, progress } = this.#context;
    const times = this.doom ? [this.#bootWait.dueAt, progress.pausedUntil] : [];
    return Math.min(...times.filter(time => time > ports.clock.now()));
  }

  /** Call this only while the jobs are parked. */
  async carryOn(): Promise<void> {
    const { ports, progress } = this.#context;
    if (isBoot(this.#context) && progress.isUntouched) await leaveQueue(ports, { unlessAwaited: true });
    const isPaused = ports.clock.now() < progress.pausedUntil;
    const isSureToFail = this.#isFailureExpected && this.doom?.isRejected;
    if (isSureToFail && !isPaused) await letCorosyncFail(this.#context);
    await startWithoutCluster(parked => this.isDue(parked), ports, this.#context.stop.signal);
  }

  /** True if the unit starts without the cluster, because corosync cannot start or a prerequisite waits for the unit. */
  isDue({ unit, role, isLate }: ParkedUnit): boolean {
    if (role === 'own' || role === 'needs' || isLate) return false;
    return this.#isFailureExpected || awaitedUnits(this.#context.config, { beforeCorosync: true }).has(unit);
  }

  get #isFailureExpected(): boolean {
    if (this.doom === undefined) return false;
    return !this.doom.mayBeLate || this.#context.ports.clock.now() >= this.#bootWait.dueAt;
  }
}
