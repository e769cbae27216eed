/**
 * `resource: NAME`: pacemaker has it active here, or anywhere. Polled. It needs pacemaker, so it is for `ready` of
 * services only.
 */
import * as z from 'zod/mini';
import { askCrmMon, askNodeName, type ClusterResource, type CrmView } from '../cluster/crm-mon.ts';
import { noted } from '../lib/schema.ts';
import type { Ports } from '../ports.ts';
import type { Kind, Observation } from './condition.ts';
import { pollingCondition } from './poll.ts';

export interface ResourceSettings {
  /** Of a primitive, group, clone or bundle. */
  readonly resource: string;
  readonly anywhere: boolean;
}

/** crm_mon and crm_node, one after the other. */
const tryTimeout = 20_000;
const namePattern = '^[A-Za-z_][A-Za-z0-9_.-]{0,254}$';

export const resource: Kind<ResourceSettings> = {
  key: 'resource',
  metWhen: 'pacemaker runs the resource on this node, and no part of it has failed or is blocked',
  polled: true,
  onlyReady: true,
  schema: z.strictObject({
    resource: noted(
      z.string({ error: 'must be the name of a cluster resource, such as `vip`' }).check(
        z.refine(text => new RegExp(namePattern, 'u').test(text), {
          error:
            'must be the name of a primitive, group, clone or bundle, as `crm_resource --list` shows it, such as `vip`',
        }),
      ),
      { pattern: namePattern, examples: ['vip', 'web-group', 'dlm-clone'] },
    ),
    anywhere: noted(z._default(z.boolean({ error: 'must be `true` or `false`' }), false), {
      description: '`true`: it may run on any node',
    }),
  }),
  describe: ({ resource, anywhere }) => `resource ${resource}${anywhere ? ' anywhere' : ''}`,
  condition: (settings, polling, ports) => {
    const look = createLook(settings, ports);
    return pollingCondition({ look, tryTimeout, polling }, ports);
  },
};

function createLook({ resource, anywhere }: ResourceSettings, ports: Ports) {
  // It does not change while pacemaker runs.
  let here: string | undefined;
  return async (signal: AbortSignal): Promise<Observation> => {
    const view = await askCrmMon(ports, signal);
    if ('reason' in view) return { ...view, reason: `${resource}: ${view.reason}` };
    if (view.dc === undefined)
      return { status: 'unmet', reason: `${resource} is not started, because no DC has been elected yet` };
    if (!anywhere) here ??= await askNodeName(ports, signal);
    if (!anywhere && here === undefined)
      return {
        status: 'unmet',
        reason: `${resource} cannot be checked, because pacemaker does not say which node this is`,
      };
    return judgeResource(resource, view, here);
  };
}

// Whether a cluster resource works, and if not, why. Pure.

/** `here`: the name of this node in the cluster, or undefined for any node. */
export function judgeResource(name: string, view: CrmView, here: string | undefined): Observation {
  const all = view.resources.filter(({ id, partOf }) => [id, ...partOf].some(each => isCalled(name, each)));
  if (all.length === 0) return unmet(`the resource ${name} does not exist`, 'list the names: crm_resource --list');
  const isHere = placeOf(view, here);
  const missing = missingFrom(all, isHere);
  // An instance on another node does no harm to one that works here.
  const concerns = (each: ClusterResource) => here === undefined || isHere(each);
  const blocked = all.find(each => each.blocked && (missing.length > 0 || concerns(each)));
  if (blocked) {
    const reason = `${titled(blocked, name)} is blocked${at(blocked)}, so pacemaker does nothing more about it`;
    return unmet(
      reason,
      `see what failed: crm_mon -1 --failcounts; fix it, then: crm_resource --cleanup --resource ${name}`,
    );
  }
  const failed = all.find(each => each.failed && concerns(each));
  if (failed) {
    return unmet(
      `${titled(failed, name)} has failed${at(failed)}`,
      'see why: crm_mon -1 --failcounts; journalctl -b -u pacemaker',
    );
  }
  return missing.length === 0 ? active(name, all, here) : inactive({ name, missing, isHere, here, view });
}

/**
 * True if an instance is on this node, or on any. What runs in a bundle has the name of the bundle's own node, so the
 * place of its container counts.
 */
function placeOf({ resources }: CrmView, here: string | undefined): (each: ClusterResource) => boolean {
  const replicas = Map.groupBy(resources, ({ replica }) => replica);
  return ({ nodes, replica }) => {
    const places = replica === undefined ? nodes : (replicas.get(replica) ?? []).flatMap(each => each.nodes);
    return here === undefined ? places.length > 0 : places.includes(here);
  };
}

/** Instances of a clone are numbered: `web:1`. */
function isCalled(name: string, id: string): boolean {
  return id === name || withoutNumber(id) === name;
}

function withoutNumber(id: string): string {
  return id.replace(/:\d+$/, '');
}

/** One instance of each primitive or bundle that does not run where it should. It says why. */
function missingFrom(
  all: readonly ClusterResource[],
  isHere: (each: ClusterResource) => boolean,
): readonly ClusterResource[] {
  const inBundle = all.filter(({ replica }) => replica !== undefined);
  const byName = Map.groupBy(
    all.filter(({ replica }) => replica === undefined),
    ({ id }) => withoutNumber(id),
  );
  const missing = [...byName.values()].flatMap(instances => {
    if (instances.some(each => works(each) && isHere(each))) return [];
    return instances.find(isStarting) ?? instances.find(hasNodes) ?? instances[0] ?? [];
  });
  return [...missing, ...missingFromBundle(inBundle, isHere)];
}

/** One replica is enough, with all that is in it. */
function missingFromBundle(
  all: readonly ClusterResource[],
  isHere: (each: ClusterResource) => boolean,
): readonly ClusterResource[] {
  const replicas = [...Map.groupBy(all, ({ replica }) => replica).values()];
  const those = replicas.filter(replica => replica.some(isHere));
  if (those.some(replica => replica.every(works))) return [];
  const [replica = []] = [...those, ...replicas];
  return [replica.find(each => !works(each)) ?? replica[0]].filter(each => each !== undefined);
}

/** Pacemaker lists a resource as active as soon as it begins to start it. */
function works(each: ClusterResource): boolean {
  return hasNodes(each) && !isStarting(each);
}

function isStarting({ role }: ClusterResource): boolean {
  return role === 'Starting';
}

function hasNodes({ nodes }: ClusterResource): boolean {
  return nodes.length > 0;
}

function active(name: string, all: readonly ClusterResource[], here: string | undefined): Observation {
  if (here !== undefined) return { status: 'met', reason: `${name} is active here (${here})` };
  const nodes = [...new Set(all.filter(works).flatMap(each => each.nodes))];
  return { status: 'met', reason: `${name} is active on ${nodes.join(', ')}` };
}

interface Inactive {
  readonly name: string;
  readonly missing: readonly ClusterResource[];
  readonly isHere: (each: ClusterResource) => boolean;
  readonly here: string | undefined;
  readonly view: CrmView;
}

function inactive({ name, missing, isHere, here, view }: Inactive): Observation {
  const [worst] = missing.toSorted((a, b) => Number(hasNodes(a)) - Number(hasNodes(b)));
  if (!worst) return unmet(`${name} is not active`);
  const what = titled(worst, name);
  if (worst.disabled)
    return unmet(`${what} is stopped, because its target-role is Stopped`, `start it: pcs resource enable ${name}`);
  const elsewhere = hasNodes(worst) && !isHere(worst) ? `${at(worst)}, not here (${here ?? ''})` : '';
  if (isStarting(worst)) return unmet(`${what} is starting${elsewhere}`);
  if (worst.stopping) return unmet(`${what} is stopping`);
  if (elsewhere !== '') return unmet(`${what} is active${elsewhere}`);
  const rule = whyKeptDown(worst, name, here, view);
  if (rule) return unmet(`${what} is stopped, because ${rule.why}`, rule.hint);
  const failure = view.failures.findLast(
    ({ operation, node }) => isOperationOf(worst, operation) && (here === undefined || node === here),
  );
  if (failure) {
    const why = failure.reason === '' ? '' : `: ${failure.reason}`;
    return unmet(
      `${what} is stopped, because ${failure.operation} failed on ${failure.node}${why}`,
      `fix that, then: crm_resource --cleanup --resource ${name}`,
    );
  }
  if (here !== undefined && view.nodes.some(node => node.name === here && node.standby))
    return unmet(
      `${what} is stopped, because this node (${here}) is in standby`,
      `end the standby: pcs node unstandby ${here}`,
    );
  return unmet(`${what} is stopped`);
}

/** Pacemaker starts nothing that it may not start, whether an earlier start failed or not. */
function whyKeptDown(
  { managed, lockedTo }: ClusterResource,
  name: string,
  here: string | undefined,
  { nodes, stopsAll, maintenanceMode }: CrmView,
): { readonly why: string; readonly hint: string } | undefined {
  if (stopsAll) {
    return {
      why: 'stop-all-resources is set',
      hint: 'end it: crm_attribute --name stop-all-resources --delete',
    };
  }
  if (maintenanceMode) {
    return {
      why: 'the cluster is in maintenance',
      hint: 'end the maintenance: pcs property set maintenance-mode=false',
    };
  }
  if (nodes.some(node => node.name === here && node.maintenance)) {
    return {
      why: `this node (${here ?? ''}) is in maintenance`,
      hint: `end the maintenance: pcs node unmaintenance ${here ?? ''}`,
    };
  }
  if (!managed) return { why: 'it is unmanaged', hint: `let the cluster manage it: pcs resource manage ${name}` };
  if (lockedTo === undefined || lockedTo === here) return undefined;
  return {
    why: `it waits for ${lockedTo}, where it ran before that node was shut down (shutdown-lock)`,
    hint: `start ${lockedTo}, or let it run elsewhere: crm_resource --refresh --resource ${name} --node ${lockedTo}`,
  };
}

/** `vip_start_0` and `vip_migrate_to_0` belong to vip. */
function isOperationOf({ id }: ClusterResource, operation: string): boolean {
  return withoutNumber(operation.replace(/_(?:migrate_to|migrate_from|[a-z-]+)_\d+$/, '')) === withoutNumber(id);
}

/** `vip`, or `vip in web` if the file asks for its group or clone. */
function titled({ id }: ClusterResource, name: string): string {
  return isCalled(name, id) ? name : `${id} in ${name}`;
}

function at({ nodes }: ClusterResource): string {
  return nodes.length > 0 ? ` on ${nodes.join(', ')}` : '';
}

function unmet(reason: string, hint?: string): Observation {
  return { status: 'unmet', reason, ...(hint === undefined ? {} : { hint }) };
}
