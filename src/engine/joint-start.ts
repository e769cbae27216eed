/** Starts corosync and pacemaker with one request, so that corosync never votes alone. */
import { corosync, pacemaker, qdevice } from '../cluster/units.ts';
import type { Service } from '../config/config.ts';
import { timedOut, within } from '../lib/async.ts';
import type { Milliseconds } from '../lib/duration.ts';
import { isUp, type Job, type JobEnd, type JobRequest } from '../systemd/systemd.ts';
import { stackOf, unitsOf, type RunContext } from './context.ts';
import { dependenciesDown, requestStart } from './job.ts';

/** pacemaker may take this long to end with its corosync, or to stop without one. */
const settles: Milliseconds = 30_000;

/**
 * Starts corosync through one request for pacemaker, as systemd itself does. So both come up or neither does, even if
 * muster is killed meanwhile. A second request for corosync would start it alone where systemd refuses pacemaker, and
 * `Wants=pacemaker` on corosync would start a pacemaker that somebody has stopped.
 */
export class JointStart {
  /** True if both daemons were already starting, so their start is somebody else's or that of an earlier run. */
  joined = false;
  readonly #context: RunContext;
  /** The start job of pacemaker, which is kept until pacemaker's turn comes. */
  #job: Job | undefined;
  /**
   * True if the quorum device was down at the request. An enabled one has a job of its own in a boot, and is then up
   * before its turn.
   */
  #bringsDevice = false;

  constructor(context: RunContext) {
    this.#context = context;
  }

  /**
   * True if one request can start both daemons. It cannot if a service of the site stands between them, or if their
   * unit files do not tie them together. Nor can it if systemd may skip corosync and still start pacemaker.
   */
  static isPossible({ config, progress, unitStates }: RunContext): boolean {
    const [own, other] = [progress.facts.get(corosync), progress.facts.get(pacemaker)];
    const [first, last] = [unitsOf(config).indexOf(corosync), unitsOf(config).indexOf(pacemaker)];
    if (!own || !other || last < first || isUp(unitStates.get(pacemaker))) return false;

    const areAdjacent = config.services.slice(first + 1, last).every(one => one.unit === qdevice && !one.required);
    const isTied = [...other.requires, ...other.bindsTo].includes(corosync) && other.after.includes(corosync);
    // With `nocluster` on the kernel command line, the run does not get this far.
    const isNeverSkipped = own.conditions.every(
      ({ type, parameter, negated }) => type === 'ConditionKernelCommandLine' && parameter === 'nocluster' && negated,
    );
    return areAdjacent && isTied && isNeverSkipped;
  }

  /** The services in the order of their start. pacemaker does not wait for the quorum device, so it moves up. */
  get order(): readonly Service[] {
    const { config } = this.#context;
    const own = config.services.filter(({ unit }) => unit === pacemaker);
    return config.services
      .filter(one => !own.includes(one))
      .toSpliced(unitsOf(config).indexOf(corosync) + 1, 0, ...own);
  }

  /** Requests both, and resolves with the job of corosync. */
  async request(): Promise<JobRequest> {
    const { progress, unitStates, ports } = this.#context;
    this.#bringsDevice = !isUp(unitStates.get(qdevice));
    this.joined = stackOf(this.#context) === 'starting';
    const asked = requestStart(this.#context, pacemaker);
    progress.requested.add(corosync).add(pacemaker);

    const request = await asked;
    if ('refused' in request) {
      progress.requested.delete(pacemaker);
      return request;
    }

    this.#job = request.job;
    const job = await ports.systemd.follow(corosync);
    if (job.id !== 0) return { job };
    const ended = job.ended.then(async end => ({ ...end, result: await missedResult(this.#context, end) }));
    ended.catch(() => undefined);
    return { job: { ...job, ended } };
  }

  /** True if the start of the unit came with that of corosync. If it is up, this run has started it. */
  holds(unit: string): boolean {
    return (unit === pacemaker && this.#job !== undefined) || (unit === qdevice && this.#bringsDevice);
  }

  /** Hands out pacemaker's job, once. */
  take(): Job | undefined {
    const job = this.#job;
    this.#job = undefined;
    return job;
  }

  /**
   * corosync did not come up, so pacemaker must not run. systemd fails both jobs together, but it starts pacemaker if
   * corosync was only skipped. Resolves with a note for the report in that case.
   */
  async withoutCorosync(below: Job, { result }: JobEnd): Promise<string | undefined> {
    const { progress, ports, finished } = this.#context;
    const job = this.take();
    progress.requested.delete(pacemaker);
    if (job === undefined) return undefined;

    // muster has given up, but systemd still waits for corosync.
    if (result === 'start-timeout') await ports.systemd.cancel(below.id);
    const ended = await within(job.ended, settles, ports.clock, finished);
    if (ended === timedOut || !isUp(ended.unit)) return undefined;
    if ((await ports.systemd.list([corosync])).some(isUp)) return undefined;

    const request = await ports.systemd.stop(pacemaker);
    if ('refused' in request) return `${pacemaker} runs without it: ${request.refused.message}`;
    await within(request.job.ended, settles, ports.clock, finished);
    return `${pacemaker}, which systemd had started without it, was stopped`;
  }

  /** If the run ends before pacemaker's turn, pacemaker still follows corosync, and the report has to say so. */
  leave(): void {
    const { progress, emit } = this.#context;
    if (!this.take() || !progress.requested.has(pacemaker)) return;
    progress.handled.add(pacemaker);
    emit({ type: 'service-requested', unit: pacemaker, attempt: (progress.attempts.get(pacemaker) ?? 0) + 1 });
  }
}

/** If corosync or its sbd exits at once, the job may end before muster asks for it. The units still show why. */
async function missedResult(context: RunContext, end: JobEnd): Promise<string> {
  if (end.unit.activeState === 'failed') return 'failed';
  const down = isUp(end.unit) ? [] : await dependenciesDown(context, end);
  return down.some(({ activeState }) => activeState === 'failed') ? 'dependency' : end.result;
}
