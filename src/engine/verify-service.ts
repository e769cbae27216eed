/** Waits until one service is ready, or has gone down. */
import type { Service } from '../config/config.ts';
import type { Observation } from '../kinds/condition.ts';
import { formatDuration, type Milliseconds } from '../lib/duration.ts';
import type { Why } from '../lib/why.ts';
import type { Readiness, ReadinessLook } from '../services/readiness.ts';
import { isUp, restartIsDue, type UnitDetails, type UnitState } from '../systemd/systemd.ts';
import { stateOf, whyServiceDown } from '../systemd/why.ts';
import type { RunContext } from './context.ts';

export type Proof = { readonly is: 'ready' } | ({ readonly is: 'failed' } & Failure);

export type Verified =
  | { readonly is: 'ready' }
  | ({ readonly is: 'failed'; readonly unit: string } & Failure)
  /** Given up: what it depends on failed. */
  | { readonly is: 'abandoned' };

/**
 * Looks at one active service again and again till it works, falls, or has had its time, its readyTimeout. Rejects with the signal's reason
 * on abort.
 */
export async function verifyService(
  context: RunContext,
  { service, giveUpAt }: { readonly service: Service; readonly giveUpAt: Milliseconds },
  signal: AbortSignal,
  onLook: (look: ReadinessLook) => void,
): Promise<Proof> {
  const { ports, emit, board, done } = context;
  const { unit, readyTimeout } = service;
  const { clock } = ports;
  const readiness = readinessFor(context, service);
  const tell = createTeller(context, unit);
  let last: Observation = { status: 'unknown', reason: 'not checked yet' };
  for (;;) {
    const looked = await untilFall(context, unit, signal, looking => readiness.look(looking));
    if (looked === 'fallen') {
      // systemd shows a service as failed for an instant before it restarts it: its second word counts.
      const details = await ports.systemd.details(unit);
      signal.throwIfAborted();
      if (hasFallen(details)) return { is: 'failed', ...describeFall(details) };
    } else {
      last = looked;
      onLook(looked);
      if (looked.status === 'met' && isUp(board.get(unit))) {
        done.ready.add(unit);
        emit({ type: 'service-ready', unit, detail: looked.reason });
        return { is: 'ready' };
      }
      tell(looked);
      if (looked.status === 'broken') {
        // Another start cannot help if muster's own check failed. It may help with a `ready:` of the file.
        const hopeless = service.ready === undefined;
        return { is: 'failed', detail: `it cannot become ready: ${looked.reason}`, why: looked.why, hopeless };
      }
    }
    if (clock.now() >= giveUpAt) {
      const state = board.get(unit);
      const now = isUp(state) || !state ? '' : ` and is ${stateOf(state)} now`;
      const detail = `it was not ready within ${formatDuration(readyTimeout)}${now}: ${last.reason}`;
      return { is: 'failed', detail, why: last.why };
    }
    const pause = Math.min(readiness.every, Math.max(1, giveUpAt - clock.now()));
    if (looked === 'fallen') await clock.sleep(pause, signal);
    else await untilFall(context, unit, signal, sleeping => clock.sleep(pause, sleeping));
  }
}

/** What `work` resolves with, or `fallen` as soon as the unit is seen down. */
async function untilFall<T>(
  { board }: RunContext,
  unit: string,
  signal: AbortSignal,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T | 'fallen'> {
  signal.throwIfAborted();
  if (hasFallen(board.get(unit))) return 'fallen';
  const fallen = new AbortController();
  const over = new AbortController();
  board.onChange(state => {
    if (state.name === unit && hasFallen(state)) fallen.abort(new Error('fallen'));
  }, over.signal);
  try {
    return await work(AbortSignal.any([signal, fallen.signal]));
  } catch (error) {
    signal.throwIfAborted();
    if (fallen.signal.aborted) return 'fallen';
    throw error;
  } finally {
    over.abort();
  }
}

/** Tells a look only when it says something new. */
function createTeller({ emit }: RunContext, unit: string): (look: Observation) => void {
  let told: string | undefined;
  return ({ status, reason }) => {
    const text = `${status} ${reason}`;
    if (text !== told) emit({ type: 'service-observed', unit, status, reason });
    told = text;
  };
}

/** What ready means for it: what the file says, else what muster knows, else active. */
export function readinessFor({ probes, config }: Pick<RunContext, 'probes' | 'config'>, service: Service): Readiness {
  if (service.ready) {
    const condition = probes.condition(service.ready, { initial: 250, factor: 1.5, every: 2000, jitter: false });
    return { every: condition.freshFor ?? 250, look: signal => condition.look(signal) };
  }
  const known = probes.readiness(service.unit, { requireQuorum: config.stack.requireQuorum });
  return known ?? { every: 250, look: () => Promise.resolve({ status: 'met', reason: 'active' }) };
}

// Pure: whether a service that was active is down, and what became of it.

/** Down, and systemd is not about to start it again (Restart=). */
export function hasFallen(state: UnitState | undefined): boolean {
  if (state === undefined || restartIsDue(state)) return false;
  return state.activeState === 'failed' || (state.activeState === 'inactive' && state.job === undefined);
}

/** What is wrong with a service that does not work. */
export interface Failure {
  readonly detail: string;
  /** The detail as a code, where anything depends on it. */
  readonly why?: Why | undefined;
  /** No other start can help. */
  readonly hopeless?: boolean;
}

/** Hopeless where pacemaker said so, or where it was stopped in order, which only somebody else can have done. */
export function describeFall(unit: UnitDetails): Failure {
  const { code, fact } = whyServiceDown(unit);
  const end = code === 'unit-down' ? 'went down without an error' : fact;
  const lived = unit.activeExitAt - unit.activeEnterAt;
  const detail = lived > 0 ? `it was up for ${formatDuration(lived)}, then it ${end}` : `it ${end}`;
  if (code === 'ended-for-good') return { detail, why: code, hopeless: true };
  return { detail, hopeless: unit.activeState === 'inactive' && unit.service?.result === 'success' };
}
