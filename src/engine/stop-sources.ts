/**
 * Tells a stop of the cluster from the stop of another unit that has only reached muster-waiting.target. An
 * administrator may stop a unit that pacemaker requires, to repair it, or a daemon that this node does not use.
 */
import { askOnce, reach } from '../boot/behind-the-gate.ts';
import { clusterDaemons } from '../cluster/units.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { UnitFacts, UnitState } from '../systemd/systemd.ts';
import { daemonsOf, isGateShut, isInactive, type RunContext } from './context.ts';

/** The jobs of one stop are queued together. muster allows this much time between them, because signals may be late. */
const together: Milliseconds = 1000;

/** systemd passes a stop of these units on to this one. Nobody repairs the slices and the targets of the early boot. */
const stoppedBy = ({ requires, bindsTo, requisite, partOf }: UnitFacts): string[] =>
  [...requires, ...bindsTo, ...requisite, ...partOf].filter(
    unit => !/\.slice$|^(sysinit\.target|-\.mount)$/.test(unit),
  );

export class StopSources {
  readonly #context: RunContext;
  readonly #signal: AbortSignal;
  /** The latest job of each unit, unless it has turned out to be a start. Signals omit the type of a job. */
  readonly #stops = new Map<string, { readonly id: number; readonly at: Milliseconds }>();
  #finding: Promise<string[]> | undefined;
  #followsSince: Milliseconds = Infinity;

  constructor(context: RunContext, signal: AbortSignal) {
    this.#context = context;
    this.#signal = signal;
  }

  /** Begins to note the jobs of the units whose stop can reach the target. */
  async follow(): Promise<void> {
    const { unitStates, ports } = this.#context;
    // systemd passes a stop on only through a daemon that has a job.
    const units = [...clusterDaemons, ...(isGateShut(this.#context) ? await this.#required() : [])];
    await unitStates.follow(units);
    for (const unit of units) this.#watch(unit);
    this.#followsSince = ports.clock.now();
  }

  /** True if the stop at this time was given to another unit than the daemons of muster.yaml. */
  async wasOfOtherUnit(stoppedAt: Milliseconds): Promise<boolean> {
    if (stoppedAt < this.#followsSince) return this.#hasRequiredChanged(stoppedAt);

    // systemd numbers the job of the unit that somebody has named before the jobs that follow from it.
    const recent = [...this.#stops].filter(([, { at }]) => at >= stoppedAt - together);
    const [first] = recent.sort(([, one], [, other]) => one.id - other.id).map(([unit]) => unit);
    this.#stops.clear();
    if (first === undefined) return false;

    const own = daemonsOf(this.#context.config);
    // A script may stop all three daemons in a row.
    if (clusterDaemons.includes(first)) return !recent.some(([unit]) => own.includes(unit));
    return true;
  }

  #watch(unit: string): void {
    const { unitStates, ports } = this.#context;
    let before = unitStates.get(unit);
    const note = (state: UnitState) => {
      const { job } = state;
      const isNew = job !== undefined && job.id !== before?.job?.id;
      if (isNew && !this.#isRecent(unit)) this.#stops.set(unit, { id: job.id, at: ports.clock.now() });

      const hasStarted = isInactive(before) && !isInactive(state);
      if (hasStarted && this.#stops.get(unit)?.id === (job ?? before?.job)?.id) this.#stops.delete(unit);
      before = state;
    };
    unitStates.onChange(unit, note, this.#signal);
  }

  /** A start that follows a stop at once must not hide it. */
  #isRecent(unit: string): boolean {
    const at = this.#stops.get(unit)?.at ?? -Infinity;
    return this.#context.ports.clock.now() < at + together / 2;
  }

  /** muster has no signals from before this run. So it asks whether a required unit has stopped or started since. */
  async #hasRequiredChanged(stoppedAt: Milliseconds): Promise<boolean> {
    if (!isGateShut(this.#context)) return false;
    const required = await Promise.all((await this.#required()).map(unit => this.#context.ports.systemd.unit(unit)));
    return required.some(({ activeExitAt, inactiveEnterAt, inactiveExitAt, job }) => {
      const isStartedAgain = inactiveEnterAt > 0 && inactiveExitAt > Math.max(stoppedAt, inactiveEnterAt);
      return job?.type === 'stop' || (activeExitAt > 0 && activeExitAt >= stoppedAt - together) || isStartedAgain;
    });
  }

  #required(): Promise<string[]> {
    const { config, ports, progress } = this.#context;
    const known = daemonsOf(config).flatMap(unit => progress.facts.get(unit) ?? []);
    const others = (facts: UnitFacts) => stoppedBy(facts).filter(unit => !clusterDaemons.includes(unit));
    this.#finding ??= reach(known.flatMap(others), askOnce(ports.systemd), others).then(units => [...units]);
    return this.#finding;
  }
}
