/** Decides whether muster may request a service again, because a prerequisite or a daemon may have gone meanwhile. */
import { clusterDaemonUnits, corosync, getResourceManagerUnit, pacemaker } from '../../cluster/unit-names.ts';
import type { Service } from '../../config/config.ts';
import { blocksNextServices } from '../../config/essential-services.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { isUp } from '../../system/systemd/systemd.ts';
import { getClusterStackState, listServiceUnits, type RunContext } from '../context/run-context.ts';
import type { RunEnding } from '../run/ending.ts';
import { isDownWithoutRestart } from '../verify/service-failure.ts';
import type { PrerequisiteWaiter } from '../wait/waiter.ts';
import { findStopOfService } from './service-history.ts';

/**
 * After this time, a service that pacemaker can do without gets no further attempt while corosync runs alone. It is
 * pacemaker's default dc-deadtime.
 */
const maxOptionalDelayMs: Milliseconds = 20_000;

export class RetryCheck {
  /** The run's result if an unmet prerequisite or somebody's stop has prevented another request. */
  blocker: RunEnding | undefined;
  readonly #context: RunContext;
  readonly #service: Service;
  readonly #waiter: PrerequisiteWaiter | undefined;
  readonly #createdAt: Milliseconds;

  constructor(context: RunContext, service: Service, waiter: PrerequisiteWaiter | undefined) {
    this.#context = context;
    this.#service = service;
    this.#waiter = waiter;
    this.#createdAt = context.ports.clock.now();
  }

  /**
   * A daemon before this service that has gone down. muster then must not retry, because systemd could start that
   * daemon again, without the prerequisites or against somebody's stop.
   */
  get lostDaemon(): string | undefined {
    const { config, unitStates, progress } = this.#context;
    const { unit, evenIfHeld } = this.#service;
    if (evenIfHeld) return undefined;

    const units = listServiceUnits(config);
    const earlier = units.slice(0, units.indexOf(unit)).filter(other => progress.handled.has(other));
    if (earlier.includes(corosync) && !isUp(unitStates.get(corosync))) return corosync;
    return earlier.find(
      other => other === getResourceManagerUnit(config) && isDownWithoutRestart(unitStates.get(other)),
    );
  }

  get delaysPacemaker(): boolean {
    const isSlow = this.#context.ports.clock.now() - this.#createdAt >= maxOptionalDelayMs;
    if (!isSlow || blocksNextServices(this.#service)) return false;
    const units = listServiceUnits(this.#context.config);
    const isAhead = units.indexOf(this.#service.unit) < units.indexOf(pacemaker);
    return isAhead && getClusterStackState(this.#context) === 'corosync-alone';
  }

  /** Waits for corosync's prerequisites before a further request. Returns a reason not to make it, if there is one. */
  async waitUntilAllowed(): Promise<string | undefined> {
    const lost = this.lostDaemon;
    if (lost) return `${lost} went down`;
    const waiter = this.#waiter;
    const { unit } = this.#service;
    if (!waiter) return undefined;
    if (!clusterDaemonUnits.includes(unit))
      return (await findStopOfService(this.#context, unit, waiter.queue.bootWait.firstInvocationAt))?.detail;
    this.blocker = await (unit === corosync ? waiter.waitBeforeRetry() : waiter.stopRequests.checkForHold());
    return this.blocker?.reason;
  }

  /** True if a request could undo somebody's stop of the cluster. */
  async isClusterStopped(): Promise<boolean> {
    this.blocker = await this.#waiter?.stopRequests.checkBeforeStart();
    return this.blocker !== undefined;
  }
}
