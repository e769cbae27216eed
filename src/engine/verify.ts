/** Proves that all started services work, and that they still do at the end of the run. */
import { invocationOf, lastLog, ownWords } from '../cluster/logs.ts';
import { inOwnTool } from '../cluster/remedies.ts';
import { corosync, pacemaker } from '../cluster/units.ts';
import type { Service } from '../config/config.ts';
import { timedOut, within } from '../lib/async.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import { isCalm, type ReadinessLook } from '../services/readiness.ts';
import { isUp } from '../systemd/systemd.ts';
import { stateOf } from '../systemd/why.ts';
import type { RunContext } from './context.ts';
import type { ClusterView, Finding } from './event.ts';
import { describeFall, hasFallen, readinessFor, verifyService, type Failure, type Verified } from './verify-service.ts';

/** Proves, for all services at the same time, that each really works. */
export interface Verification {
  /** Begins with a service that is active. */
  begin(service: Service): void;
  /** Whether a required one of those that were begun does not work or is down again. */
  hasFailed(): Promise<boolean>;
  /**
   * The result of all that were begun, in that order. All that are ready must stay so for `settle`. Rejects with `Stopped`
   * when the run is stopped.
   */
  finish(settle: Milliseconds): Promise<readonly Verified[]>;
  /** Ends all looks: nothing more is told. */
  abandon(): void;
}

export function createVerification(context: RunContext): Verification {
  let anyFailed = false;
  const begun: { readonly service: Service; readonly result: Promise<Verified> }[] = [];
  const tellCluster = createClusterTeller(context);
  const abandoned = new AbortController();
  /** Why pacemaker cannot join, however long it is given: the corosync below it. */
  let withoutCorosync = '';
  const corosyncLost = new AbortController();
  const loseCorosync = (why: string) => {
    if (corosyncLost.signal.aborted) return;
    withoutCorosync = why;
    corosyncLost.abort(new Error(why));
  };

  /** Of its first proof: one that has to be proved again has what is left of its time. */
  const giveUps = new Map<Service, Milliseconds>();
  const giveUpAt = (service: Service) => {
    const at = giveUps.get(service) ?? context.ports.clock.now() + service.readyTimeout;
    giveUps.set(service, at);
    return at;
  };
  const falls = watchForFalls(context, abandoned.signal);
  let corosyncSeenAt: Milliseconds = -Infinity;
  let calm = false;

  const verify = async (service: Service): Promise<Verified> => {
    const givenUp = service.unit === pacemaker ? [abandoned.signal, corosyncLost.signal] : [abandoned.signal];
    const signal = AbortSignal.any([context.stop.signal, context.over, ...givenUp]);
    const onLook = (look: ReadinessLook) => {
      if (service.unit === corosync) corosyncSeenAt = context.ports.clock.now();
      if (service.unit === pacemaker) calm = isCalm(look);
      tellCluster(look);
    };
    try {
      const result = await verifyService(context, { service, giveUpAt: giveUpAt(service) }, signal, onLook);
      if (result.is === 'ready') {
        falls.watch(service.unit);
        if (service.unit === corosync) watchReadyCorosync(context, () => loseCorosync(fellDown));
        if (service.unit === pacemaker && (await leaveStandby(context, signal)))
          tellCluster({ status: 'met', reason: '', cluster: { standby: false } });
        return result;
      }
      if (service.unit === corosync && hasFallen(context.board.get(corosync))) loseCorosync(fellDown);
      else if (service.unit === corosync && result.hopeless) loseCorosync(unusable);
      return await failed(context, service.unit, result, signal);
    } catch (error) {
      context.stop.signal.throwIfAborted();
      if (!givenUp.some(({ aborted }) => aborted)) throw error;
      const { unit } = service;
      if (corosyncLost.signal.aborted && !abandoned.signal.aborted)
        context.emit({ type: 'service-observed', unit, status: 'unmet', reason: withoutCorosync });
      return { is: 'abandoned' };
    }
  };

  return {
    begin(service) {
      const result = verify(service);
      // Its own failure is looked at in finish().
      void result.then(
        ({ is }) => {
          if (is === 'ready' || !service.required) return;
          anyFailed = true;
          context.wakeup.poke();
        },
        () => undefined,
      );
      begun.push({ service, result });
    },
    async hasFailed() {
      const { board, ports } = context;
      const fallen = begun.filter(({ service }) => service.required && hasFallen(board.get(service.unit)));
      // systemd shows a service as failed for an instant before it restarts it: its second word counts.
      const details = await Promise.all(fallen.map(({ service }) => ports.systemd.details(service.unit)));
      return anyFailed || details.some(hasFallen);
    },
    async finish(settle) {
      const first = await Promise.all(begun.map(async ({ service, result }) => ({ service, proof: await result })));
      const lasted = await lasting(context, first, settle);
      // This may take seconds, so it comes before the last check of the services.
      context.obstacles = await obstaclesOf(context, lasted, calm && settle === 0);
      await tellQuorumAtEnd(context, lasted, { seenAt: corosyncSeenAt, tellCluster });
      const checked: Verified[] = [];
      // In order, so that what went down first is told first.
      for (const { service, proof } of await proveAgain(context, lasted, { falls, verify })) {
        const result = await recheck(context, service.unit, proof);
        const lost = service.unit === pacemaker && corosyncLost.signal.aborted;
        if (lost && result.is === 'ready')
          checked.push(
            await failed(context, service.unit, { detail: `it was ready, but ${withoutCorosync}` }, context.over),
          );
        // If the start of pacemaker has brought corosync back, this is no separate failure.
        else if (lost && result.is === 'abandoned' && !checked.some(({ is }) => is === 'failed'))
          checked.push(await failed(context, service.unit, { detail: withoutCorosync }, context.over));
        else checked.push(result);
      }
      return checked;
    },
    abandon: () => abandoned.abort(new Error('abandoned')),
  };
}

/** Nothing falls for that long, and each is found ready again after it. */
async function lasting(
  context: RunContext,
  first: readonly Proved[],
  settle: Milliseconds,
): Promise<readonly Proved[]> {
  const { board, emit, stop, ports, over } = context;
  const mustLast = first.filter(({ proof }) => proof.is === 'ready');
  const bad = first.some(({ service, proof }) => service.required && proof.is !== 'ready');
  if (settle === 0 || mustLast.length === 0 || bad) return first;
  emit({ type: 'stack-settling', duration: settle });
  const fallen = Promise.withResolvers<undefined>();
  const units = mustLast.map(({ service }) => service.unit);
  const listening = new AbortController();
  board.onChange(
    state => {
      if (units.includes(state.name) && hasFallen(state)) fallen.resolve(undefined);
    },
    AbortSignal.any([over, listening.signal]),
  );
  const fell = units.some(unit => hasFallen(board.get(unit)))
    ? undefined
    : await within(fallen.promise, settle, ports.clock, stop.signal);
  listening.abort();
  if (fell !== timedOut) return first;
  return Promise.all(
    first.map(async ({ service, proof }): Promise<Proved> => {
      if (proof.is !== 'ready') return { service, proof };
      const look = await lookPatiently(context, service);
      if (look.status === 'met' || hasFallen(board.get(service.unit))) return { service, proof };
      const detail = `it was ready, but no longer ${formatDuration(settle)} later (settle): ${look.reason}`;
      return { service, proof: await failed(context, service.unit, { detail, why: look.why }, stop.signal) };
    }),
  );
}

async function obstaclesOf(
  { examiner, ports, stop, over }: RunContext,
  proved: readonly Proved[],
  calm: boolean,
): Promise<RunContext['obstacles']> {
  if (proved.some(({ service, proof }) => service.required && proof.is !== 'ready')) return [];
  const units = proved.flatMap(({ service, proof }) => (proof.is === 'ready' ? service.unit : []));
  return examiner.findObstacles({ units, calm }, ports, AbortSignal.any([stop.signal, over]));
}

/** A single look may fall into the election of another DC, which is over in some seconds. */
const momentsOfWeakness: Milliseconds = 10_000;

/** The first look that finds the service ready, or the last one. */
async function lookPatiently(context: RunContext, service: Service): Promise<ReadinessLook> {
  const { board, stop, ports } = context;
  const readiness = readinessFor(context, service);
  const until = ports.clock.now() + momentsOfWeakness;
  for (;;) {
    const look = await readiness.look(stop.signal);
    if (look.status === 'met' || hasFallen(board.get(service.unit)) || ports.clock.now() >= until) return look;
    await ports.clock.sleep(readiness.every, stop.signal);
  }
}

/**
 * A node that joins is a member before it is quorate, and one that settles may lose its peers: the end counts. What was seen a
 * moment ago, where all was up already, is the end.
 */
async function tellQuorumAtEnd(
  context: RunContext,
  proved: readonly Proved[],
  { seenAt, tellCluster }: { readonly seenAt: Milliseconds; readonly tellCluster: (look: ReadinessLook) => boolean },
): Promise<void> {
  const { board, emit, stop, ports } = context;
  const own = proved.find(({ service }) => service.unit === corosync);
  if (own?.proof.is !== 'ready' || hasFallen(board.get(corosync))) return;
  const { service } = own;
  const readiness = readinessFor(context, service);
  if (ports.clock.now() - seenAt < readiness.every) return;
  const look = await readiness.look(stop.signal);
  const { status, reason } = look;
  if (tellCluster(look) && status === 'met') emit({ type: 'service-observed', unit: corosync, status, reason });
}

const fellDown = 'corosync went down, so pacemaker has no cluster to join';
const unusable = 'pacemaker cannot work with this corosync';

function watchReadyCorosync({ board, over }: RunContext, lost: () => void): void {
  board.onChange(state => {
    if (state.name === corosync && hasFallen(state)) lost();
  }, over);
  if (hasFallen(board.get(corosync))) lost();
}

/** A service that was ready may fall before the run ends: the last word is systemd's state at the end. */
async function recheck(context: RunContext, unit: string, result: Verified): Promise<Verified> {
  if (result.is !== 'ready' || !hasFallen(context.board.get(unit))) return result;
  const details = await context.ports.systemd.details(unit);
  if (!hasFallen(details)) return result;
  return failed(context, unit, describeFall(details), context.over);
}

async function failed(
  context: RunContext,
  unit: string,
  { detail, why, hopeless = false }: Failure,
  signal: AbortSignal,
): Promise<Extract<Verified, { is: 'failed' }>> {
  const details = await context.ports.systemd.details(unit);
  const invocation = { ...invocationOf(details, context.bootId), since: context.beganAt };
  const log = await lastLog(context.ports, invocation, signal);
  const words = ownWords(unit, log);
  const told = words === undefined ? detail : `${detail}: ${words}`;
  context.emit({ type: 'service-failed', unit, detail: told, log });
  return { is: 'failed', unit, detail: told, why, hopeless };
}

/** Folds what single looks tell into one view of the cluster, and tells it when it changes; true when it has. */
function createClusterTeller({ emit }: RunContext): (look: ReadinessLook) => boolean {
  let view: ClusterView = {
    quorate: undefined,
    waitForAll: undefined,
    dc: undefined,
    standby: undefined,
    maintenance: undefined,
  };
  return ({ cluster }) => {
    if (cluster === undefined) return false;
    const next = { ...view, ...cluster };
    if (JSON.stringify(next) === JSON.stringify(view)) return false;
    view = next;
    emit({ type: 'cluster-observed', cluster: view });
    return true;
  };
}

interface Proved {
  readonly service: Service;
  readonly proof: Verified;
}

/** Which services went down since they were ready. */
export interface Falls {
  /** From this moment on, in which it is ready. */
  watch(unit: string): void;
  /** Whether it went down since then. */
  has(unit: string): boolean;
}

/** Tells at once of a service that goes down after it was ready: what was proved of it holds no longer. */
function watchForFalls({ board, emit, over }: RunContext, abandoned: AbortSignal): Falls {
  const watched = new Set<string>();
  const down = new Set<string>();
  const look = (unit: string) => {
    const state = board.get(unit);
    if (state === undefined || isUp(state) || down.has(unit)) return;
    down.add(unit);
    const reason = hasFallen(state) ? 'it went down' : `it went down and is ${stateOf(state)} now`;
    emit({ type: 'service-observed', unit, status: 'unmet', reason });
  };
  board.onChange(
    ({ name }) => {
      if (watched.has(name)) look(name);
    },
    AbortSignal.any([over, abandoned]),
  );
  return {
    watch(unit) {
      watched.add(unit);
      down.delete(unit);
      look(unit);
    },
    has: unit => down.has(unit),
  };
}

/**
 * Proves once more those that went down and are started again by systemd (Restart=): not one of the ready may be down, or up
 * and not looked at, when the run ends.
 */
async function proveAgain(
  { board }: RunContext,
  proved: readonly Proved[],
  { falls, verify }: { readonly falls: Falls; readonly verify: (service: Service) => Promise<Verified> },
): Promise<readonly Proved[]> {
  const wentDown = ({ service: { unit }, proof }: Proved) =>
    proof.is === 'ready' && !hasFallen(board.get(unit)) && falls.has(unit);
  let all = proved;
  for (;;) {
    const again = new Set(all.filter(wentDown).map(({ service }) => service));
    if (again.size === 0) return all;
    all = await Promise.all(
      all.map(async ({ service, proof }) => ({ service, proof: again.has(service) ? await verify(service) : proof })),
    );
  }
}

// `standby: leave`: a node whose stack this run has started, and which works, takes part again.

/**
 * Deletes both the permanent and the transient attribute, and looks whether that helped. Called once pacemaker works, before
 * the services behind it are proved: what they need of the cluster is not placed on a node in standby. Tells a finding in
 * any case; a failure changes nothing of how the run ends, since the node works and standby harms nobody. Bounded; rejects
 * only on abort. True: it is out of standby.
 */
async function leaveStandby(context: RunContext, signal: AbortSignal): Promise<boolean> {
  const { config, ports, emit, done, dryRun } = context;
  if (config.stack.standby !== 'leave' || dryRun || !done.started.has(pacemaker)) return false;
  const left = await context.probes.leaveStandby(signal);
  if (left === undefined) return false;
  const finding = left.is === 'left' ? outOfStandby(left.node) : stillInStandby(left.reason);
  emit({ type: 'finding', finding: { ...finding, remedy: await inOwnTool(finding.remedy, ports.files) } });
  return left.is === 'left';
}

function outOfStandby(node: string): Finding {
  return {
    code: 'standby-left',
    severity: 'note',
    message: `this node (${node}) was in standby, and muster took it out because of standby: leave in the prerequisites file`,
    remedy: `nothing to do; to keep a node in standby over a start, write standby: keep, or after the start: pcs node standby ${node}`,
  };
}

function stillInStandby(reason: string): Finding {
  return {
    code: 'standby-kept',
    severity: 'warning',
    message: `muster could not take this node out of standby, so it runs no resources: ${reason}`,
    remedy: 'do it by hand: pcs node unstandby',
  };
}
