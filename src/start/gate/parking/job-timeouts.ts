/** JobTimeoutSec= also counts the wait behind the gate. A job that times out lets the later ones run, and may reboot the node. */
import type { Milliseconds } from '../../../lib/duration.ts';
import type { Ports } from '../../../system/ports.ts';
import type { WaitingJobGraph } from '../job-graph.ts';

export class JobTimeouts {
  readonly #ports: Pick<Ports, 'clock' | 'systemd'>;
  readonly #limits = new Map<string, Milliseconds>();

  constructor(ports: Pick<Ports, 'clock' | 'systemd'>) {
    this.#ports = ports;
  }

  /** True if a job has used half of its time. The other half is for parking, or for a start that begins just before. */
  async isAnyNear(graph: WaitingJobGraph): Promise<boolean> {
    const { clock, systemd } = this.#ports;
    const shortest = Math.min(...(await Promise.all([...graph.keys()].map(unit => this.#readLimit(unit)))));
    if (shortest === Infinity) return false;
    // systemd does not tell when it has queued a job, but that was after its own start and after any soft-reboot.
    const [manager, earlyBoot] = await Promise.all([systemd.unit('init.scope'), systemd.unit('sysinit.target')]);
    return clock.now() >= Math.max(manager.activeEnterAt, earlyBoot.inactiveEnterAt) + shortest / 2;
  }

  async #readLimit(unit: string): Promise<Milliseconds> {
    const limit = this.#limits.get(unit) ?? (await this.#ports.systemd.unit(unit)).jobTimeoutMs;
    this.#limits.set(unit, limit);
    return limit;
  }
}
