/** The findings of a run: those about the node's set-up, and those that only a run can make. */
import { timedOut, within } from '../lib/async.ts';
import type { Milliseconds } from '../lib/duration.ts';
import type { UnitFacts } from '../systemd/systemd.ts';
import type { RunContext } from './context.ts';
import type { Ending } from './ending.ts';
import type { Finding } from './event.ts';
import type { Watchlist } from './watchlist.ts';

/** How long the end of a run waits for its findings. */
const findingsLimit: Milliseconds = 5000;

export type LookForFindings = (known: ReadonlyMap<string, UnitFacts>) => Promise<readonly Finding[]>;

/** They ask systemd for much, so they are looked for once the waiting has begun, or else at the end. */
export function tellFindings(
  findings: LookForFindings | undefined,
  { emit, stop, ports }: RunContext,
): { begin: (known?: ReadonlyMap<string, UnitFacts>) => Promise<readonly Finding[]> } {
  const look = async (known: ReadonlyMap<string, UnitFacts> = new Map()) => {
    if (!findings || stop.signal.aborted) return [];
    const found = await within(Promise.resolve(known).then(findings), findingsLimit, ports.clock, stop.signal).catch(
      () => [],
    );
    if (found === timedOut) return [];
    for (const finding of found) emit({ type: 'finding', finding });
    return found;
  };
  let looking: Promise<readonly Finding[]> | undefined;
  return { begin: known => (looking ??= look(known)) };
}

export const corosyncAlone: Finding = {
  code: 'corosync-alone',
  severity: 'warning',
  message:
    'corosync.service was already running without pacemaker, so this node votes and its peers may fence it. muster started pacemaker at once, without waiting',
  remedy:
    'nothing to do if an earlier run of muster was killed; otherwise see what starts corosync at boot: muster plan',
};

export function unmetWhileUp(name: string, reason: string): Finding {
  return {
    code: 'unmet-while-up',
    severity: 'warning',
    message: `prerequisite ${name} is not met, but the cluster was already running: ${reason}`,
    remedy: `restore it, or remove it from the prerequisites file; see: muster check ${name}`,
  };
}

/** What counts as met without a proof has a hint: what to do, so that there is one the next time. */
export function tellUnproved({ config, emit }: RunContext, watchlist: Pick<Watchlist, 'observationOf'>): void {
  for (const { name } of config.prerequisites) {
    const { status, reason, hint } = watchlist.observationOf(name);
    if (status !== 'met' || hint === undefined) continue;
    const message = `prerequisite ${name}: ${reason}`;
    emit({ type: 'finding', finding: { code: 'unproved', severity: 'warning', message, remedy: hint } });
  }
}

/** Adds what keeps the running cluster from its work. The outcome stays, because this node has done its part. */
export function withObstacles({ obstacles: found, emit }: RunContext, ending: Ending): Ending {
  if (ending.outcome !== 'ready' && ending.outcome !== 'degraded') return ending;
  for (const finding of found) emit({ type: 'finding', finding });
  return {
    ...ending,
    reason: [...found.map(({ effect }) => effect), ending.reason].join('; '),
    advice: [...found.map(({ remedy }) => remedy), ending.advice].filter(part => part !== '').join('; '),
  };
}
