/**
 * Builds the warnings about cluster resources that should run but run on no node. If all run, it calls no cluster tool.
 */
import { askCrmMon, type CrmView } from '../../cluster/crm-mon.ts';
import { askLiveCib, isDcIdle, type LiveCib } from '../../cluster/live-cib.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { count, joinNames } from '../../lib/text.ts';
import type { Obstacle } from '../../messages/findings.ts';
import type { Ports } from '../../ports.ts';
import { firstCauses, type FirstCause } from './first-causes.ts';
import { stoppedOf, wholeResources } from './resource-list.ts';
import { sceneOf, type Proof, type Scene } from './scene.ts';

/**
 * How long muster gives a newly started clone to set its node attributes and promotion scores. Its agent does so within
 * a few monitor operations.
 */
const settlesWithin: Milliseconds = 60_000;

/**
 * Returns one warning for each root cause of stopped resources, not one for each resource that depends on them. It
 * rejects only on abort.
 */
export async function stoppedResources(
  view: CrmView,
  ports: Pick<Ports, 'commands' | 'clock'>,
  signal: AbortSignal,
): Promise<Obstacle[]> {
  const stopped = stoppedIds(view);
  if (view.dc === undefined || stopped === '') return [];

  const [cib, isIdle] = await Promise.all([askLiveCib(ports, signal), isDcIdle(view.dc, ports, signal)]);
  if (cib === undefined) return [];
  const now = ports.clock.wallTime().getTime();
  if (obstaclesOf(view, cib, { isIdle, now }).length === 0) return [];

  // A resource that crm_mon showed as stopped may have started before Pacemaker reported that no actions are pending.
  // To avoid a false warning, muster runs crm_mon again and checks that the same resources are still stopped.
  const again = await askCrmMon(ports, signal, 4000);
  if ('reason' in again) return [];
  return obstaclesOf(again, cib, { isIdle: isIdle && stoppedIds(again) === stopped, now });
}

function stoppedIds(view: CrmView): string {
  const stopped = stoppedOf(wholeResources(view), view);
  return stopped.map(({ id }) => id).join();
}

interface Moment {
  readonly isIdle: boolean;
  /** The current time on the wall clock. */
  readonly now: Milliseconds;
}

export function obstaclesOf(view: CrmView, cib: LiveCib, { isIdle, now }: Moment): Obstacle[] {
  const scene = sceneOf(view, cib, wholeResources(view));
  const isProved: Record<Proof, boolean> = { always: true, idle: isIdle, settled: isIdle && isSettled(scene, now) };
  const causes = firstCauses(scene).filter(({ reason }) => isProved[reason.proof]);

  const services = scene.resources.filter(({ isFenceDevice }) => !isFenceDevice);
  const nothingRuns = isIdle && services.every(({ runsNowhere }) => runsNowhere);
  const stopsService = ({ resources }: FirstCause) => services.some(({ id }) => resources.includes(id));
  return causes.map(cause => {
    // Resources that are stopped during maintenance are no outage, because an administrator may be running the services
    // outside the cluster.
    const isOutage = cause.isClusterWide || (nothingRuns && cause.reason.code !== 'maintenance-left-on');
    return asObstacle(cause, isOutage && stopsService(cause));
  });
}

function isSettled({ resources, cib }: Scene, now: Milliseconds): boolean {
  const clones = resources.filter(
    ({ instances, runsNowhere }) => !runsNowhere && instances.some(({ isCloned }) => isCloned),
  );
  const starts = clones.flatMap(({ names }) => names.flatMap(name => cib.startedAt.get(name) ?? []));
  return starts.every(at => Math.abs(now - at) > settlesWithin);
}

function asObstacle({ reason, resources, followers, isClusterWide }: FirstCause, blocks: boolean): Obstacle {
  const { code, command, remedy } = reason;
  const names = `${joinNames(resources, 3)} ${resources.length === 1 ? 'runs' : 'run'} nowhere`;
  const waiting = `; ${count(followers, 'more resource')} ${followers === 1 ? 'waits' : 'wait'} for that`;
  const effect = isClusterWide ? `no resource can start, so ${names}` : names;
  const message = reason.message + (followers > 0 ? waiting : '');
  return { code, severity: 'warning', effect, blocks, message, remedy, resources, command };
}
