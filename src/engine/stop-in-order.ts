/** Stops services in reverse order, as `down` and a run that takes back its own start do. */
import { corosync, pacemaker, pacemakerRemote } from '../cluster/units.ts';
import { timedOut, within } from '../lib/async.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import type { Ports } from '../ports.ts';
import { processesOf } from '../services/pacemaker-remote.ts';
import { lookAtResources } from '../services/stop-objections.ts';
import { isUp, restartIsDue, type Job, type JobEnd, type UnitState } from '../systemd/systemd.ts';
import type { RunContext } from './context.ts';

export interface StoppedService {
  readonly unit: string;
  /** `not asked`: one before it did not stop. */
  readonly result: 'stopped' | 'was down' | 'failed' | 'not asked';
  readonly tookMs: Milliseconds | null;
  /** Why it did not stop; what is odd about how it did; else empty. */
  readonly detail: string;
}

export type StopStep =
  /** `limit` is the unit's own TimeoutStopSec=; Infinity: it has none. */
  | { readonly is: 'stopping'; readonly unit: string; readonly limit: Milliseconds }
  /** What it still waits for: resources of the cluster. */
  | { readonly is: 'waiting'; readonly unit: string; readonly reason: string }
  | ({ readonly is: 'ended' } & StoppedService);

/** Beyond the unit's own TimeoutStopSec=, so that systemd's verdict comes first. */
const grace: Milliseconds = 5000;
const lookEvery: Milliseconds = 2000;

/**
 * `units` in the order of their start. Each is asked when the one before is down, and has its own TimeoutStopSec=; when one
 * does not stop, the rest is not asked. Never kills, never cancels, and never stops corosync under a pacemaker that is not
 * surely down. Rejects with the signal's reason on abort; systemd still finishes what was requested.
 */
export async function stopInOrder(
  units: readonly string[],
  ports: Ports,
  tell: (step: StopStep) => void,
  signal: AbortSignal,
): Promise<StoppedService[]> {
  const services: StoppedService[] = [];
  for (const unit of units.toReversed()) {
    const stuck = services.some(({ result }) => result === 'failed');
    const stopped: StoppedService = stuck
      ? { unit, result: 'not asked', tookMs: null, detail: '' }
      : await stopOne(unit, ports, tell, signal);
    services.push(stopped);
    tell({ is: 'ended', ...stopped });
  }
  return services;
}

/** Neither up, nor on its way, nor asked for. */
export function isDown({ activeState, job }: UnitState): boolean {
  return (activeState === 'inactive' || activeState === 'failed') && job === undefined;
}

async function stopOne(
  unit: string,
  ports: Ports,
  tell: (step: StopStep) => void,
  signal: AbortSignal,
): Promise<StoppedService> {
  const { systemd, clock } = ports;
  const failed = (detail: string): StoppedService => ({ unit, result: 'failed', tookMs: null, detail });
  signal.throwIfAborted();
  const before = await systemd.details(unit);
  // A queued start would bring it up again behind our back: systemd refuses the stop then, and says so.
  if (isDown(before)) {
    const left = await leftOf(before, ports);
    if (left !== undefined) return failed(left);
    return { unit, result: 'was down', tookMs: null, detail: before.activeState };
  }
  const above = unit === corosync ? await pacemakerAbove(ports) : undefined;
  if (above !== undefined) return failed(above);
  const limit = before.service?.timeoutStopMs ?? 90_000;
  const beganAt = clock.now();
  tell({ is: 'stopping', unit, limit });
  signal.throwIfAborted();
  const request = await systemd.stop(unit);
  if ('refused' in request) return failed(`systemd refused: ${request.refused.message}`);
  const ended = await awaitStop(unit, request.job, limit + grace, { ports, tell, signal });
  if (ended === timedOut)
    return failed(`it is still stopping after ${formatDuration(limit + grace)}, and systemd continues`);
  const { activeState } = ended.unit;
  const down = (activeState === 'inactive' || activeState === 'failed') && !restartIsDue(ended.unit);
  if (!down) return failed(`its stop ended with ${ended.result}, and it is ${activeState}`);
  const result = ended.unit.service?.result ?? '';
  if (isManager(unit) && activeState === 'failed') {
    return failed(`its stop failed (${result}): resources may still run here, and processes of it may be left`);
  }
  const detail = activeState === 'failed' ? oddityOf(result, limit) : '';
  return { unit, result: 'stopped', tookMs: Math.round(clock.now() - beganAt), detail };
}

/** The pcsd of Debian 12 (pcs 0.11.5) hangs now and then when it is told to stop, however long one waits. */
function oddityOf(result: string, limit: Milliseconds): string {
  if (result === 'timeout') return `it did not end by itself within ${formatDuration(limit)}`;
  return `systemd calls its stop failed (${result})`;
}

/** Why corosync must not be stopped now: whether pacemaker is among the services or not. */
async function pacemakerAbove(ports: Ports): Promise<string | undefined> {
  const [state] = await ports.systemd.list([pacemaker]);
  if (state === undefined) return undefined;
  if (!isDown(state)) {
    const is = isUp(state) ? 'is active' : `is ${state.activeState}`;
    return `${pacemaker} ${is}, so corosync must keep running`;
  }
  return leftOf(state, ports);
}

/** Its resources run below it, and it stops them first. */
function isManager(unit: string): boolean {
  return unit === pacemaker || unit === pacemakerRemote;
}

/**
 * Why a pacemaker that failed is not surely down: systemd leaves its processes alone (KillMode=process, SendSIGKILL=no). Undefined for all
 * other units.
 */
export async function leftOf({ name, activeState }: UnitState, { files }: Ports): Promise<string | undefined> {
  if (!isManager(name)) return undefined;
  if (activeState !== 'failed' || (await processesOf(name, files)).length === 0) return undefined;
  return `${name} failed and processes of it are left (systemctl status ${name}): resources may still run here`;
}

interface Watch {
  readonly ports: Ports;
  readonly tell: (step: StopStep) => void;
  readonly signal: AbortSignal;
}

/** Meanwhile tells which resources pacemaker still stops. */
async function awaitStop(
  unit: string,
  job: Job,
  limit: Milliseconds,
  { ports, tell, signal }: Watch,
): Promise<JobEnd | typeof timedOut> {
  const { clock } = ports;
  const looking = new AbortController();
  if (isManager(unit)) {
    const told = (reason: string) => tell({ is: 'waiting', unit, reason });
    tellResources(ports, told, AbortSignal.any([signal, looking.signal])).catch(() => undefined);
  }
  try {
    return await within(job.ended, limit, clock, signal);
  } finally {
    looking.abort(new Error('stopped'));
  }
}

/** Until abort. crm_mon does not say where a resource is being stopped, so all that are being stopped are named. */
async function tellResources(ports: Ports, tell: (reason: string) => void, signal: AbortSignal): Promise<void> {
  let last = '';
  for (;;) {
    await ports.clock.sleep(lookEvery, signal);
    const look = await lookAtResources(ports, signal);
    if (!('here' in look)) continue;
    const stopping = look.view.resources.filter(resource => resource.stopping).map(({ id }) => `${id} (stopping)`);
    const reason = [...new Set([...stopping, ...look.here.map(({ id }) => id)])].join(', ');
    if (reason !== '' && reason !== last) tell(reason);
    last = reason;
  }
}

/** How long a pacemaker that systemd starts once more may be on its way. */
const restartSettles: Milliseconds = 5000;

/**
 * A node without pacemaker does not vote: stops the corosync that this run started when pacemaker is down and never
 * worked. A corosync that was found running is left alone, and so is everything while the system shuts down.
 */
export async function stopLoneCorosync(context: RunContext): Promise<void> {
  const { config, done, ports, emit, stop, over } = context;
  const inOrder = config.services.some(({ unit }) => unit === pacemaker);
  if (!inOrder || !done.requested.has(corosync) || done.ready.has(pacemaker) || stop.shuttingDown) return;
  // Asked, not taken from the board: the signal that tells of a pacemaker requested just now may still be on its way.
  const [own, other] = await askWhenSettled(context);
  if (!mayVote(own) || mayRun(other)) return;
  const leftAlone = config.stack.stopLoneCorosync
    ? other && (await leftOf(other, ports))
    : 'corosync keeps voting without pacemaker (stopLoneCorosync: false)';
  if (leftAlone !== undefined) {
    emit({ type: 'lone-corosync', state: 'left', detail: leftAlone });
    return;
  }
  emit({
    type: 'lone-corosync',
    state: 'stopping',
    detail: 'pacemaker is down, and a node without it must not vote',
  });
  // A start of ours that has not come to its end would stand against the stop.
  if (own?.job?.type === 'start') await ports.systemd.cancel(own.job.id);
  const request = await ports.systemd.stop(corosync);
  if ('refused' in request) {
    emit({ type: 'lone-corosync', state: 'left', detail: `systemd refused to stop it: ${request.refused.message}` });
    return;
  }
  const limit = ((await ports.systemd.settings(corosync))?.timeoutStopMs ?? 90_000) + grace;
  const ended = await within(request.job.ended, limit, ports.clock, over);
  if (ended !== timedOut && !isUp(ended.unit)) {
    done.stopped.add(corosync);
    emit({ type: 'lone-corosync', state: 'stopped', detail: 'stopped' });
  } else {
    emit({ type: 'lone-corosync', state: 'left', detail: `it did not stop within ${formatDuration(limit)}` });
  }
}

/**
 * The states of both. A pacemaker that failed is soon started once more by systemd itself (Restart=), and is on its way for
 * a moment then: whether it runs is known after that. Nobody waits for that at an order to stop, nor for a start that is only queued.
 */
async function askWhenSettled({ ports, wakeup, stop, over }: RunContext): Promise<readonly (UnitState | undefined)[]> {
  const giveUpAt = ports.clock.now() + restartSettles;
  for (;;) {
    const states = await ports.systemd.list([corosync, pacemaker]);
    const onItsWay = mayRun(states[1]) && !isUp(states[1]) && states[1]?.activeState !== 'inactive';
    if (!onItsWay || stop.signal.aborted || ports.clock.now() >= giveUpAt) return states;
    await wakeup.next(ports.clock, giveUpAt, over);
  }
}

/** Up, or on its way up; one that is being stopped already is left to whoever stops it. */
function mayVote(state: UnitState | undefined): boolean {
  if (state === undefined || state.job?.type === 'stop') return false;
  return isUp(state) || state.activeState === 'activating' || state.job !== undefined;
}

/**
 * Up, on its way up or down, or with a job: not surely down. One that only waits for systemd to start it once more is down,
 * and the stop of corosync takes that back.
 */
function mayRun(state: UnitState | undefined): boolean {
  if (state === undefined) return false;
  if (restartIsDue(state) && state.job === undefined) return false;
  return state.job !== undefined || (state.activeState !== 'inactive' && state.activeState !== 'failed');
}
