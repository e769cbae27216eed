/**
 * Tells an order to stop the cluster from other stops that reach muster-waiting.target. An administrator may stop a unit
 * that pacemaker requires, to repair it, or a daemon that this node does not use. pacemaker's package stops the daemon
 * for the time of an upgrade.
 */
import { clusterDaemons, corosync, pacemaker } from '../cluster/units.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { isInactive, type UnitFacts, type UnitState } from '../systemd/systemd.ts';
import { askOnce, reach } from '../systemd/unit-graph.ts';
import { isGateShut, type RunContext } from './context.ts';

/** The jobs of one stop are queued together. muster allows this much time between them, because signals may be late. */
const together: Milliseconds = 1000;
/** `systemctl stop` with several units has requested them all after this time. */
const restOfCommand: Milliseconds = 200;

/** systemd passes a stop of these units on to this one. Nobody repairs the slices and the targets of the early boot. */
const stoppedBy = ({ requires, bindsTo, requisite, partOf }: UnitFacts): string[] =>
  [...requires, ...bindsTo, ...requisite, ...partOf].filter(
    unit => !/\.slice$|^(sysinit\.target|-\.mount)$/.test(unit),
  );

interface SeenJob {
  readonly unit: string;
  readonly id: number;
  readonly at: Milliseconds;
}

export class StopSources {
  readonly #context: RunContext;
  readonly #signal: AbortSignal;
  /** The daemons that this node uses. */
  #daemons: readonly string[] = [];
  /** For each of those daemons, the units whose stop systemd passes on to it. */
  readonly #below = new Map<string, ReadonlySet<string>>();
  /** The latest jobs, except those that have turned out to be starts. Signals omit the type of a job. */
  #jobs: SeenJob[] = [];
  #followsSince: Milliseconds = Infinity;

  constructor(context: RunContext, signal: AbortSignal) {
    this.#context = context;
    this.#signal = signal;
  }

  /** Begins to note the jobs of the units whose stop can reach the target. */
  async follow(daemons: readonly string[]): Promise<void> {
    const { unitStates, ports, progress } = this.#context;
    this.#daemons = daemons;
    const ask = askOnce(ports.systemd);
    const factsOf = async (unit: string) => progress.facts.get(unit) ?? (await ask(unit));
    // systemd passes a stop on only through a daemon that has a job.
    for (const daemon of isGateShut(this.#context) ? daemons : [])
      this.#below.set(daemon, await reach([daemon], factsOf, stoppedBy));

    const units = [...clusterDaemons, ...this.#required];
    await unitStates.follow(units);
    for (const unit of units) this.#watch(unit);
    this.#followsSince = ports.clock.now();
  }

  /** True if a person has given the stop at this time to a daemon that this node uses. */
  async wasOrder(stoppedAt: Milliseconds): Promise<boolean> {
    if (stoppedAt < this.#followsSince) return !(await this.#hasRequiredChanged(stoppedAt));
    const { ports } = this.#context;
    const recent = () => this.#jobs.filter(({ at }) => at >= stoppedAt - together);

    // systemd numbers the job of the unit that somebody has named before the jobs that follow from it.
    const [named] = recent()
      .sort((one, other) => one.id - other.id)
      .map(({ unit }) => unit);
    if (named === undefined) return true;
    if (this.#daemons.includes(named) && !(await this.#isBeingUpgraded(named))) return true;

    await ports.clock.sleep(restOfCommand, this.#signal);
    const jobs = recent();
    this.#jobs = [];
    return this.#daemons.some(daemon => {
      const explained = daemon === named || this.#below.get(daemon)?.has(named) ? 1 : 0;
      return jobs.filter(({ unit }) => unit === daemon).length > explained;
    });
  }

  get #required(): string[] {
    const units = new Set([...this.#below.values()].flatMap(below => [...below]));
    return [...units].filter(unit => !clusterDaemons.includes(unit));
  }

  #watch(unit: string): void {
    const { unitStates, ports } = this.#context;
    let before = unitStates.get(unit);
    const note = (state: UnitState) => {
      const { job } = state;
      const at = ports.clock.now();
      if (job && job.id !== before?.job?.id)
        this.#jobs = [...this.#jobs.filter(old => old.at > at - 10 * together), { unit, id: job.id, at }];

      const startJob = isInactive(before) && !isInactive(state) ? (job ?? before?.job) : undefined;
      if (startJob) this.#jobs = this.#jobs.filter(({ id }) => id !== startJob.id);
      before = state;
    };
    unitStates.onChange(unit, note, this.#signal);
  }

  /** Only Debian's packages of Pacemaker stop their daemon. That of corosync and all .rpm packages restart it. */
  async #isBeingUpgraded(daemon: string): Promise<boolean> {
    if (daemon === corosync) return false;
    const argv = ['dpkg-query', '--status', daemon === pacemaker ? 'pacemaker' : 'pacemaker-remote'];
    const { stdout } = await this.#context.ports.commands.run(argv, { timeout: 5000, signal: this.#signal });
    return /^Status: install \w+ (half-|unpacked)/m.test(stdout);
  }

  /** muster has no signals from before this run. So it asks whether a required unit has stopped or started since. */
  async #hasRequiredChanged(stoppedAt: Milliseconds): Promise<boolean> {
    const required = await Promise.all(this.#required.map(unit => this.#context.ports.systemd.unit(unit)));
    return required.some(({ activeExitAt, inactiveEnterAt, inactiveExitAt, job }) => {
      const isStartedAgain = inactiveEnterAt > 0 && inactiveExitAt > Math.max(stoppedAt, inactiveEnterAt);
      return job?.type === 'stop' || (activeExitAt > 0 && activeExitAt >= stoppedAt - together) || isStartedAgain;
    });
  }
}
