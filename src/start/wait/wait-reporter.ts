/** Reports what one wait is still for. A wait wakes at every change, so the same list is reported only once. */
import type { EmitRunEvent } from '../events/run-event.ts';
import { listUnmet, type WaitStatusByPrerequisite } from './decide-wait.ts';

export class WaitReporter {
  readonly #emit: EmitRunEvent;
  #prerequisites = '';
  #jobs = '';

  constructor(emit: EmitRunEvent) {
    this.#emit = emit;
  }

  reportPrerequisites(unit: string, awaited: ReadonlySet<string>, statuses: WaitStatusByPrerequisite): void {
    const prerequisites = listUnmet(awaited, statuses).filter(name => statuses.get(name)?.is !== 'skipped');
    if (prerequisites.join() !== this.#prerequisites) this.#emit({ type: 'service-waiting', unit, prerequisites });
    this.#prerequisites = prerequisites.join();
  }

  reportJobs(jobs: readonly string[]): void {
    if (jobs.length > 0 && jobs.join() !== this.#jobs) this.#emit({ type: 'gate-blocked', jobs });
    this.#jobs = jobs.join();
  }
}
