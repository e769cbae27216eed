/** Gathers the facts from which muster judges the resources. It calls no cluster tool unless crm_mon shows a problem. */
import type { Checked } from '../../result.ts';
import { askAgentOutput } from '../../../cluster/agent-output.ts';
import { askCrmMon, type CrmView, type FailCount } from '../../../cluster/crm-mon.ts';
import type { LogPorts } from '../../../cluster/logs.ts';
import type { Running } from '../../../cluster/evidence.ts';
import { askLiveCib, isDcIdle } from '../../../cluster/live-cib.ts';
import type { Obstacle } from '../../../messages/findings.ts';
import type { Ports } from '../../../ports.ts';
import { completeUnitName } from '../../../systemd/unit-name.ts';
import { configuredChoices, shownChoices, type Choice } from './choices.ts';
import { isSettled, outagesOf, type Moment } from './outages.ts';
import { lacksPrimary, stoppedOf, stuckOn, wholeResources, type WholeResource } from './resource-list.ts';
import { sceneOf, type Scene } from './scene.ts';
import { onceFenced, peersOut, runningElsewhere, shareOf, showsTroubleOn, type MissingUnits } from './share.ts';

export interface Examined {
  readonly obstacles: Obstacle[];
  readonly choices: readonly Choice[];
  readonly failCounts: readonly FailCount[];
  /** The node that coordinates the cluster that this one has joined. */
  readonly dc?: string | undefined;
  /** The checks that gave no answer. */
  readonly failures?: readonly Checked[];
}

type ResourceCheckPorts = LogPorts & Pick<Ports, 'clock'> & { readonly systemd: Pick<Ports['systemd'], 'list'> };
type ResourceCheckInput = Pick<Running, 'node' | 'quotesLogs'> & { readonly view: CrmView };

/** Rejects only on abort, or if systemd does not answer. */
export async function examineResources(
  input: ResourceCheckInput,
  ports: ResourceCheckPorts,
  signal: AbortSignal,
): Promise<Examined> {
  const { view, node = '', quotesLogs } = input;
  const resources = wholeResources(view);
  const shown = {
    obstacles: [],
    choices: shownChoices(view, resources, node),
    failCounts: view.failCounts,
    dc: view.dc,
  };
  if (view.dc === undefined) return shown;

  const missingUnits = await findMissingUnits(runningElsewhere(node, resources), ports);
  if (missingUnits.size === 0 && !showsProblem(view, node)) return shown;

  const [cib, isIdle] = await Promise.all([askLiveCib(ports, signal), isDcIdle(view.dc, ports, signal)]);
  if (cib === undefined) return { ...shown, failures: [cibadminFailure] };
  const now = ports.clock.wallTime().getTime();
  const snapshot = sceneOf(view, cib);
  const known = { ...shown, choices: [...configuredChoices(snapshot), ...shown.choices] };
  if (obstaclesOf(snapshot, { isIdle, now, node, missingUnits }).length === 0) return known;

  // A resource that crm_mon showed as stopped may have started before Pacemaker reported that no actions are pending.
  // To avoid a false warning, muster runs crm_mon again and checks that the same resources are still stopped.
  const again = await askCrmMon(ports, signal, 4000);
  const latest = 'reason' in again ? view : again;
  const isStable = isIdle && latest === again && joinOutageIds(latest) === joinOutageIds(view);

  const failures = [...latest.failures, ...cib.failedProbes];
  const quoted = quotesLogs ? await askAgentOutput(failures, { view: latest, node }, ports, signal) : failures;
  const obstacles = obstaclesOf(sceneOf(latest, cib, quoted), { isIdle: isStable, now, node, missingUnits });
  return { ...known, obstacles };
}

const cibadminFailure: Checked = { subject: 'the resources', results: [], failure: 'cibadmin does not answer' };

interface LocalNodeState extends Moment {
  readonly node: string;
  readonly missingUnits: MissingUnits;
}

export function obstaclesOf(snapshot: Scene, local: LocalNodeState): Obstacle[] {
  const failoverObstacles = shareOf(
    local.node,
    snapshot,
    local.missingUnits,
    local.isIdle && isSettled(snapshot, local.now),
  );
  return [...outagesOf(snapshot, local), ...failoverObstacles, ...peersOut(snapshot)];
}

function showsProblem(view: CrmView, node: string): boolean {
  return joinOutageIds(view) !== '' || showsTroubleOn(node, view) || onceFenced(view).length > 0;
}

function joinOutageIds(view: CrmView): string {
  const resources = wholeResources(view);
  const impaired = resources.filter(resource => lacksPrimary(resource) || stuckOn(resource).length > 0);
  return [...stoppedOf(resources, view), ...impaired].map(({ id }) => id).join();
}

/** Asks systemd, because Pacemaker's probe takes a missing unit for a stopped one. */
async function findMissingUnits(
  resources: readonly WholeResource[],
  { systemd }: ResourceCheckPorts,
): Promise<MissingUnits> {
  const wanted = resources.flatMap(({ id, instances: [first] }) => {
    const name = first?.replica === undefined ? /^systemd:(.+)$/.exec(first?.agent ?? '')?.[1] : undefined;
    return name === undefined ? [] : [{ id, unit: completeUnitName(name) }];
  });
  if (wanted.length === 0) return new Map();

  const states = await systemd.list(wanted.map(({ unit }) => unit));
  const missing = states.filter(({ loadState }) => loadState !== 'loaded');
  return new Map(
    wanted.flatMap(({ id, unit }) => missing.filter(({ name }) => name === unit).map(state => [id, state] as const)),
  );
}
