/**
 * A service before the daemons may provide what the check of corosync.conf lacks, or what a job ahead waits for. It and
 * muster would then wait for each other, so muster starts those services early if nothing else is missing.
 */
import { clusterDaemonUnits, corosync, listServicesAfterDaemons } from '../../../cluster/unit-names.ts';
import type { Service } from '../../../config/config.ts';
import { blocksNextServices } from '../../../config/essential-services.ts';
import { ignoreAbort, timedOut, withTimeout } from '../../../lib/async.ts';
import type { Milliseconds } from '../../../lib/duration.ts';
import { ignoreSystemdError } from '../../../system/systemd/retry.ts';
import { hasQueuedStartJob, isUp, isUpOrStarting, type UnitDetails } from '../../../system/systemd/systemd.ts';
import { createCachedUnitReader, findReachableUnits } from '../../../system/systemd/unit-graph.ts';
import type { RunContext } from '../../context/run-context.ts';
import { comesBeforeDaemons } from '../../services/queued-job-order.ts';
import { requestAheadOfTurn } from '../../services/service-history.ts';
import { readStartLimit } from '../../services/start-limit.ts';
import type { BootWaitTracker } from '../boot-wait.ts';
import { areListedDaemonsDisabled } from '../cluster-enabled.ts';
import { listOmittableServices } from '../partial-start.ts';
import { findLastStartOfMuster } from '../stops/last-start.ts';
import { listUnitsStartedWith } from '../stops/stop-markers.ts';
import { findHoldByOtherUnit } from '../stops/stop-requests.ts';
import { mayHaveBeenStopped } from '../stops/stopped-units.ts';
import { getServiceId } from '../unit-ids.ts';
import { repeatCorosyncCheck } from './expected-corosync-failure.ts';
import { readParkedDaemons, readParkedUnits, type ParkedUnit } from './parked-list.ts';
import { listUntried } from './premature-units.ts';
import { hasUnitFailed, isFinishedOneshot, isStartJobDone } from './unit-results.ts';

const resultPollMs: Milliseconds = 1000;

interface ProviderHost {
  readonly bootWait: BootWaitTracker;
  readonly isNeeded: () => boolean;
  readonly isNeededForCheck: () => boolean;
  readonly isFailureConfirmed: () => boolean;
  /** Requests the other parked units that can start by now, because the next service may be ordered after them. */
  readonly startOtherUnits: () => Promise<void>;
  /** Is called when more services or other units may start. */
  readonly onChange: () => void;
}

/** `blocked` follows a stop, or a required service that fails or hangs. That one gets its attempts with the cluster. */
type ProviderState = 'idle' | 'starting' | 'blocked';

export class CorosyncProviders {
  readonly #context: RunContext;
  readonly #host: ProviderHost;
  #state: ProviderState = 'idle';
  #blocker: string | undefined;
  /** The services that have had their one start of this run. */
  readonly #passed = new Set<string>();

  constructor(context: RunContext, host: ProviderHost) {
    this.#context = context;
    this.#host = host;
  }

  get areStarting(): boolean {
    return this.#state === 'starting';
  }

  /** The starts run in the background, because a service may take long and the gate's loop must go on. */
  async startIfNeeded(): Promise<void> {
    const { stop, finished } = this.#context;
    if (this.#state === 'blocked' && (await this.#hasBlockerRecovered())) {
      this.#state = 'idle';
      this.#blocker = undefined;
    }
    if (this.#state !== 'idle' || !this.#host.isNeeded()) return;
    if ((await this.#findNext()) === undefined) return;
    this.#state = 'starting';
    this.#startInOrder()
      .catch(ignoreSystemdError)
      .then(state => this.#enter(state ?? 'blocked'))
      .catch(ignoreAbort(AbortSignal.any([stop.signal, finished])));
  }

  /** Says which parked units may start without corosync. It is not sure to fail while a unit before it has yet to start. */
  async readWhichMayStart(): Promise<(parked: ParkedUnit) => boolean> {
    const context = this.#context;
    const afterProviders = await findUnitsAfterUntried(await this.#findAwaitedServices(), context);
    const upToCorosync = await findParkedUnitsAlong('after', [corosync], context);
    const afterCorosync = await findParkedUnitsAlong('before', [corosync], context);
    const lacking = await findUnitsLackingPrerequisite(context);
    return ({ unit, isLate }) => {
      if (upToCorosync.has(unit)) return !afterProviders.has(unit) && !lacking.has(unit);
      if (isLate) return false;
      const mayCorosyncStart = !this.#host.isFailureConfirmed() || (this.areStarting && upToCorosync.size > 1);
      if (mayCorosyncStart && afterCorosync.has(unit)) return false;
      return this.#state === 'blocked' || !afterProviders.has(unit);
    };
  }

  /** While muster starts none, another unit may pull a service in. A missing prerequisite may need that ring too. */
  async #findAwaitedServices(): Promise<Service[]> {
    const { ports } = this.#context;
    const remaining = await this.#findRemaining();
    if (this.areStarting || remaining.length === 0) return remaining;
    const others = (await readParkedUnits(ports)).filter(({ role, wasQueued }) => role === 'follows' && !wasQueued);
    const roots = others.filter(({ isLate }) => !isLate).map(({ unit }) => unit);
    const pulledIn = await findReachableUnits(roots, createCachedUnitReader(ports.systemd), listUnitsStartedWith);
    return remaining.filter(({ unit }) => !pulledIn.has(getServiceId(this.#context, unit)));
  }

  #enter(state: ProviderState): void {
    this.#state = state;
    this.#host.onChange();
  }

  async #startInOrder(): Promise<ProviderState> {
    const context = this.#context;
    const { bootWait, isNeeded, startOtherUnits } = this.#host;
    const firstRunAt = bootWait.firstInvocationAt;
    for (;;) {
      await startOtherUnits();
      const service = await this.#findNext();
      if (service === undefined) break;
      if (await findHoldByOtherUnit(context, await readParkedDaemons(context.ports), firstRunAt)) return 'blocked';
      if (await areListedDaemonsDisabled(context.config, context.ports)) return 'blocked';
      if (!isNeeded()) break;
      const hasSucceeded = await startUnlessDone(context, service, firstRunAt);
      this.#passed.add(service.unit);
      if (blocksNextServices(service) && !hasSucceeded) {
        this.#blocker = service.unit;
        context.unitStates.onChange(service.unit, this.#host.onChange);
        return 'blocked';
      }
    }
    await this.#waitForResult();
    return 'idle';
  }

  /** Its Restart= or an administrator may still bring the service up. */
  async #hasBlockerRecovered(): Promise<boolean> {
    const { systemd } = this.#context.ports;
    if (this.#blocker === undefined) return false;
    const facts = await systemd.unit(this.#blocker);
    return isUp(facts) || (await isFinishedOneshot(facts, systemd));
  }

  /** Resolves once the units before corosync have started, and the run has seen what they provide. */
  async #waitForResult(): Promise<void> {
    const context = this.#context;
    const { ports, finished } = context;
    const ahead = [...(await findParkedUnitsAlong('after', [corosync], context))];
    while (this.#host.isNeededForCheck()) {
      const isStarting = (await ports.systemd.list(ahead)).some(hasQueuedStartJob);
      if (!isStarting && (await repeatCorosyncCheck(context))?.status !== 'met') return;
      await ports.clock.sleep(resultPollMs, finished);
    }
  }

  async #findRemaining(): Promise<Service[]> {
    const context = this.#context;
    const { config, progress } = context;
    const upToCorosync = await findParkedUnitsAlong('after', [corosync], context);
    const isAhead = (unit: string): boolean => unit === corosync || upToCorosync.has(unit);
    const lacking = await findUnitsLackingPrerequisite(context);
    const mayProvide = (unit: string): boolean => {
      if (comesBeforeDaemons(unit, config)) return true;
      return !lacking.has(getServiceId(context, unit)) && progress.unitFacts.get(unit)?.before.some(isAhead) === true;
    };
    return config.services.filter(({ unit }) => mayProvide(unit) && !this.#passed.has(unit));
  }

  /** The order of the unit files wins over the list. If possible, that also holds for the units that a service pulls in. */
  async #findNext(): Promise<Service | undefined> {
    const context = this.#context;
    const readUnit = createCachedUnitReader(context.ports.systemd);
    const remaining = await this.#findRemaining();
    const startable: Service[] = [];
    for (const service of remaining) {
      const id = getServiceId(context, service.unit);
      const waiting = await findUnitsAfterUntried(
        remaining.filter(other => other !== service),
        context,
      );
      if (waiting.has(id)) continue;
      const started = await findReachableUnits([id], readUnit, listUnitsStartedWith);
      if (![...started].some(unit => waiting.has(unit))) return service;
      startable.push(service);
    }
    return startable[0] ?? remaining[0];
  }
}

/** Returns the later services that lack a required prerequisite, and the units that require them. */
function findUnitsLackingPrerequisite(context: RunContext): Promise<ReadonlySet<string>> {
  const { config, ports, progress, unitStates } = context;
  const unmet = config.prerequisites.filter(({ name, required }) => required && !progress.metPrerequisites.has(name));
  const waiting = listServicesAfterDaemons(config.services)
    .filter(({ unit, requires }) => !isUp(unitStates.get(unit)) && unmet.some(({ name }) => requires.includes(name)))
    .map(({ unit }) => getServiceId(context, unit));
  return findReachableUnits(waiting, createCachedUnitReader(ports.systemd), facts =>
    isUp(facts) || clusterDaemonUnits.includes(facts.name) ? [] : [...facts.requiredBy, ...facts.boundBy],
  );
}

async function findUnitsAfterUntried(services: readonly Service[], context: RunContext): Promise<ReadonlySet<string>> {
  const { systemd } = context.ports;
  const units = await Promise.all(services.map(({ unit }) => systemd.unit(getServiceId(context, unit))));
  return findParkedUnitsAlong('before', listUntried(units), context);
}

/** Returns the parked `roots`, and the parked units that their Before= or After= leads to. */
async function findParkedUnitsAlong(
  order: 'before' | 'after',
  roots: readonly string[],
  { ports }: RunContext,
): Promise<ReadonlySet<string>> {
  if (roots.length === 0) return new Set();
  const listed = await readParkedUnits(ports);
  const isListed = (name: string): boolean => listed.some(({ unit }) => unit === name);
  return findReachableUnits(roots.filter(isListed), createCachedUnitReader(ports.systemd), facts =>
    facts[order].filter(isListed),
  );
}

/** A failed service gets a start in each run, because the cluster may depend on it. */
async function wasStopped(context: RunContext, details: UnitDetails, firstRunAt: Milliseconds): Promise<boolean> {
  if (isUpOrStarting(details) || hasUnitFailed(details) || !mayHaveBeenStopped(details)) return false;
  return details.activeExitAt > (await findLastStartOfMuster(context, firstRunAt));
}

async function startUnlessDone(context: RunContext, service: Service, firstRunAt: Milliseconds): Promise<boolean> {
  const { unit } = service;
  const details = await context.ports.systemd.details(unit);
  if (await wasStopped(context, details, firstRunAt)) return false;
  const without = listOmittableServices(context.config, details);
  const request = await requestAheadOfTurn(context, { unit, firstRunAt, without });
  if (request === undefined) return true;
  if ('refused' in request) return false;
  // The service may itself wait for what another unit provides.
  const { limit } = await readStartLimit(context, service);
  const end = await withTimeout(request.job.ended, limit, context.ports.clock, context.finished);
  if (end === timedOut) return false;
  if (await isFinishedOneshot(end.unit, context.ports.systemd)) context.progress.earlierRuns.record('ran', unit);
  return isStartJobDone(end);
}
