import type { UnitToStart } from '../kinds/condition.ts';
import { SystemdError, type Job } from '../systemd/systemd.ts';
import type { RunContext } from './context.ts';
import { hasStopped, judgeJobEnd, judgeRefusal, requestStart, stopInTheWay } from './job.ts';
import { Stopped } from './stop.ts';

/** More than any unit pulls in. This only prevents an endless loop. */
const mostLookedAt = 500;

/** `would-start`: of a dry run, which starts nothing. */
export type Started = 'would-start' | 'done';

/**
 * Starts a unit with `start: true`, once, unless it is as wanted already or would pull in the cluster. Resolves when the
 * start is requested, or when it will not be; `note` tells why nothing came of it, then or later. A bus that is away is waited for.
 */
export async function startPrerequisite(
  context: RunContext,
  toStart: UnitToStart,
  note: (text: string) => void,
  signal: AbortSignal,
): Promise<Started> {
  for (;;) {
    const order = { isSent: false };
    try {
      return await startOnce(context, toStart, { note, signal, onAsked: () => (order.isSent = true) });
    } catch (error) {
      if (signal.aborted || error instanceof Stopped) return 'done';
      if (!(error instanceof SystemdError)) throw error;
      // What never got to systemd can be asked again, and so can questions. A start may have been carried out.
      const isOpen = order.isSent ? error.code === 'bus-silent' : error.mayPass;
      if (isOpen) continue;
      note(`muster could not start ${toStart.unit}: ${error.message}`);
      return 'done';
    }
  }
}

interface Starting {
  readonly note: (text: string) => void;
  readonly signal: AbortSignal;
  /** Called right before systemd is asked to start it. */
  readonly onAsked: () => void;
}

async function startOnce(
  context: RunContext,
  { unit, look }: UnitToStart,
  { note, signal, onAsked }: Starting,
): Promise<Started> {
  const { status } = await look(signal);
  // A dry run stops here if a start cannot help, for example with a masked unit.
  if (status === 'met' || (context.dryRun && status === 'broken')) return 'done';
  const cluster = await clusterServiceIn(context, unit);
  if (cluster !== undefined) {
    note(`muster does not start ${unit}: it would bring up ${cluster} with it`);
    return 'done';
  }
  if (context.dryRun) return 'would-start';
  for (;;) {
    onAsked();
    const request = await requestStart(context, unit);
    if ('job' in request) {
      void tellEnd(unit, request.job, note);
      return 'done';
    }
    const other = await stopInTheWay(context, request.refused);
    if (other === undefined) {
      note(`muster could not start ${unit}, because ${judgeRefusal(unit, request.refused).detail}`);
      return 'done';
    }
    note(`muster starts ${unit} as soon as ${other} has stopped`);
    await hasStopped(context, other, Infinity, signal);
  }
}

async function tellEnd(unit: string, { ended }: Job, note: (text: string) => void): Promise<void> {
  const end = await ended.catch(() => undefined);
  const verdict = end && judgeJobEnd(end);
  // A unit that failed says so itself.
  if (!verdict || verdict.is === 'active' || end.unit.activeState !== 'inactive') return;
  note(`muster tried to start ${unit}, but ${verdict.detail}`);
}

/** The first service of the cluster that a start of `unit` would start too. */
async function clusterServiceIn({ config, ports }: RunContext, unit: string): Promise<string | undefined> {
  const services = config.services.map(service => service.unit);
  const seen = new Set([unit]);
  let next = [unit];
  while (next.length > 0 && seen.size < mostLookedAt) {
    const details = await Promise.all(next.map(name => ports.systemd.unit(name)));
    const found = details.find(({ id }) => services.includes(id));
    if (found) return found.id;
    next = details
      .flatMap(({ requires, requisite, bindsTo, wants }) => [...requires, ...requisite, ...bindsTo, ...wants])
      .filter(name => !seen.has(name) && seen.add(name));
  }
  return undefined;
}
