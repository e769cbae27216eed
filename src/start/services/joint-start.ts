/** Starts corosync and pacemaker with one request, so that corosync never votes alone. */
import { corosync, pacemaker, qdevice } from '../../cluster/unit-names.ts';
import type { Service } from '../../config/config.ts';
import { timedOut, withTimeout } from '../../lib/async.ts';
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { isUp, type FinishedJob, type SystemdJob } from '../../system/systemd/systemd.ts';
import { getClusterStackState, listServiceUnits, type RunContext } from '../context/run-context.ts';
import { leavesSkippedCorosyncToPacemaker, mustStartCorosyncFirst } from './queued-job-order.ts';
import { requestServiceStart, type BootGate, type ServiceRequestResult } from './request-service.ts';
import { inferJobEnd, type StartFailure } from './start-job.ts';

/**
 * After corosync has failed to start, muster waits this long for pacemaker's start job to end, and as long for
 * pacemaker to stop.
 */
const settleTimeoutMs: Milliseconds = 30_000;

/**
 * Starts corosync and pacemaker by asking systemd only for pacemaker, which requires corosync. So both come up or
 * neither does, even if muster is killed or systemd refuses pacemaker. `Wants=pacemaker` on corosync is no alternative,
 * because it would start a pacemaker that somebody has stopped.
 */
export class CorosyncPacemakerJointStart {
  /**
   * True if corosync and pacemaker were already starting when muster requested them. Somebody else or an earlier run
   * has then started them.
   */
  joined = false;
  readonly #context: RunContext;
  readonly #gate: BootGate;
  /** pacemaker's start job, which is kept here until muster has finished with corosync and waits for pacemaker. */
  #pacemakerJob: SystemdJob | undefined;
  /**
   * True if corosync-qdevice was down when muster requested pacemaker. At boot systemd may then start it along with
   * corosync, and that counts as muster's start.
   */
  #pullsInQdevice = false;

  constructor(context: RunContext, gate: BootGate) {
    this.#context = context;
    this.#gate = gate;
  }

  /**
   * True if a request for pacemaker is enough to start corosync too. pacemaker must require and follow corosync, with
   * no other service between them.
   */
  static isPossible(context: RunContext): boolean {
    const { config, progress, unitStates } = context;
    const corosyncFacts = progress.unitFacts.get(corosync);
    const pacemakerFacts = progress.unitFacts.get(pacemaker);
    const corosyncIndex = listServiceUnits(config).indexOf(corosync);
    const pacemakerIndex = listServiceUnits(config).indexOf(pacemaker);
    if (!corosyncFacts || !pacemakerFacts || pacemakerIndex < corosyncIndex || isUp(unitStates.get(pacemaker)))
      return false;

    const areAdjacent = config.services
      .slice(corosyncIndex + 1, pacemakerIndex)
      .every(service => service.unit === qdevice && !service.required);
    const isTied =
      [...pacemakerFacts.requires, ...pacemakerFacts.bindsTo].includes(corosync) &&
      pacemakerFacts.after.includes(corosync);
    const isOrderedBetween = ({ unit }: Service): boolean => {
      const facts = progress.unitFacts.get(unit);
      return facts?.after.includes(corosync) === true && facts.before.includes(pacemaker);
    };
    if (config.services.slice(pacemakerIndex + 1).some(isOrderedBetween)) return false;
    return areAdjacent && isTied && !mustStartCorosyncFirst(context);
  }

  /**
   * The services in the order of their start. pacemaker comes directly after corosync, because it does not wait for
   * corosync-qdevice.
   */
  get order(): readonly Service[] {
    const { config } = this.#context;
    const moved = config.services.filter(({ unit }) => unit === pacemaker);
    const others = config.services.filter(({ unit }) => unit !== pacemaker);
    return others.toSpliced(listServiceUnits(config).indexOf(corosync) + 1, 0, ...moved);
  }

  /** Asks systemd to start pacemaker, which pulls in corosync, unless both have a job. Resolves with corosync's job. */
  async request(onRequest: () => void): Promise<ServiceRequestResult> {
    const { progress, unitStates, ports } = this.#context;
    this.#pullsInQdevice = !isUp(unitStates.get(qdevice));
    const { openedFor } = this.#gate.queue;
    this.joined = openedFor ? openedFor === 'request' : getClusterStackState(this.#context) === 'starting';
    const recordRequest = (): void => {
      progress.requested.add(corosync).add(pacemaker);
      onRequest();
    };

    const requestedAt = ports.clock.now();
    const request = await requestServiceStart(this.#context, { unit: pacemaker, onRequest: recordRequest }, this.#gate);
    // The open gate has let corosync's job run, and the run must stop a corosync that stays alone.
    if ('held' in request && openedFor === 'prerequisites') progress.requested.add(corosync);
    if (!('job' in request)) {
      progress.requested.delete(pacemaker);
      return request;
    }

    this.#pacemakerJob = request.job;
    const job = await (this.#gate.queue.takeJob(corosync) ?? ports.systemd.follow(corosync));
    const isStillQueued = job.id !== 0;
    if (isStillQueued) return { job };

    const ended = job.ended.then(end => inferJobEnd(this.#context, end, requestedAt));
    ended.catch(logError);
    return { job: { ...job, ended } };
  }

  /**
   * True if the unit is pacemaker or corosync-qdevice, and muster has started it along with corosync. muster then does
   * not report it as already running.
   */
  hasPulledIn(unit: string): boolean {
    return (unit === pacemaker && this.#pacemakerJob !== undefined) || (unit === qdevice && this.#pullsInQdevice);
  }

  /**
   * Hands over the start job that systemd has queued for pacemaker along with corosync's, so that the caller can wait
   * for it. Later calls return undefined.
   */
  takePacemakerJob(): SystemdJob | undefined {
    const job = this.#pacemakerJob;
    this.#pacemakerJob = undefined;
    return job;
  }

  /**
   * Keeps pacemaker from running after corosync has failed to start, unless a boot leaves a skipped corosync to its
   * restarts. Returns a note for the report if pacemaker had to be stopped.
   */
  async keepPacemakerDown(
    corosyncJob: SystemdJob,
    { result }: FinishedJob,
    failure: StartFailure,
  ): Promise<string | undefined> {
    // The jobs of both daemons stay queued for the next run.
    if (result === 'queue-timeout') return undefined;
    if (failure.cleanEnd === 'skipped' && leavesSkippedCorosyncToPacemaker(this.#context)) return undefined;

    const { progress, ports, finished } = this.#context;
    const job = this.takePacemakerJob();
    progress.requested.delete(pacemaker);
    if (job === undefined) return undefined;

    // muster's start timeout has passed, but systemd still waits for corosync. Cancel corosync's job, so that pacemaker
    // does not start later.
    if (result === 'start-timeout') await ports.systemd.cancel(corosyncJob.id);
    const ended = await withTimeout(job.ended, settleTimeoutMs, ports.clock, finished);
    if (ended === timedOut || !isUp(ended.unit)) return undefined;
    if ((await ports.systemd.list([corosync])).some(isUp)) return undefined;

    const request = await this.#gate.stopRequests.requestOwnStop(pacemaker);
    if ('refused' in request) return `${pacemaker} runs without it: ${request.refused.message}`;
    await withTimeout(request.job.ended, settleTimeoutMs, ports.clock, finished);
    return `${pacemaker}, which systemd had started without it, was stopped`;
  }

  /**
   * Reports pacemaker as requested if the run ends while muster still handles corosync, because systemd will start
   * pacemaker anyway.
   */
  reportPendingPacemaker(): void {
    const { progress, emit } = this.#context;
    const job = this.takePacemakerJob();
    if (!job || !progress.requested.has(pacemaker)) return;
    progress.handled.add(pacemaker);
    emit({ type: 'service-requested', unit: pacemaker, attempt: (progress.attempts.get(pacemaker) ?? 0) + 1 });
  }
}
