/** What has become of a node, and what is worse about one than about another. */
import type { LabNode } from '../../../../harnesses/lab/lab-node.ts';
import type { Event, Life } from './life.ts';

export interface NodeState {
  /** The daemons that are active. */
  readonly active: readonly string[];
  /** Without pacemaker, corosync is the whole cluster. */
  readonly hasPacemaker: boolean;
  /** The ActiveState of each unit of the site. */
  readonly site: Readonly<Record<string, string>>;
  /** What is on its way yet: jobs of systemd, daemons that start, stop or wait for a restart, a run of muster and its fallback. */
  readonly pending: readonly string[];
}

/** Somebody stops pacemaker and not corosync, so a corosync that runs alone is no fault. */
export const onlyPacemakerStops = { wanted: 'down', plain: 'alone', corosyncMayRun: true } as const;

type Wish = Pick<Event, 'wanted'> & { readonly corosyncMayRun?: true };

const members = ['corosync.service', 'pacemaker.service', 'corosync-qdevice.service', 'pacemaker_remote.service'];
const daemons = [...members, 'pcsd.service'];
const ofMuster = ['muster.service', 'muster-fallback.service'];

export async function readNodeState(node: LabNode, { site = {} }: Life, { keepsWaiting }: Event): Promise<NodeState> {
  // A job can end or begin while the units are read. So a node is at rest only with no job before and after.
  const jobs = await jobsOf(node);
  const units = await node.units(...daemons, ...Object.keys(site), ...(keepsWaiting ? [] : ofMuster));
  const moving = units.filter(
    ({ activeState, id, mainPid }) => /ing$/.test(activeState) || (ofMuster.includes(id) && mainPid > 0),
  );
  const pending = moving.length > 0 ? moving.map(({ id }) => id) : jobs;
  return {
    active: units.flatMap(({ id, activeState }) => (daemons.includes(id) && activeState === 'active' ? [id] : [])),
    hasPacemaker: units.some(({ id, loadState }) => id === 'pacemaker.service' && loadState !== 'not-found'),
    site: Object.fromEntries(units.filter(({ id }) => id in site).map(({ id, activeState }) => [id, activeState])),
    pending: pending.length > 0 ? pending : await jobsOf(node),
  };
}

async function jobsOf(node: LabNode): Promise<string[]> {
  const jobs = await node.execChecked(['systemctl', 'list-jobs', '--no-legend', '--plain']);
  return jobs.split('\n').filter(line => line !== '');
}

/** `alone`: a corosync that votes without a pacemaker. */
export function classifyCluster({ active, hasPacemaker }: NodeState): 'up' | 'down' | 'alone' {
  if (active.includes('pacemaker.service') || active.includes('pacemaker_remote.service')) return 'up';
  if (!active.includes('corosync.service')) return 'down';
  return hasPacemaker ? 'alone' : 'up';
}

/** What is worse about `state` than about `other`. */
export function findRegressions(state: NodeState, other: NodeState, { wanted, corosyncMayRun }: Wish): string[] {
  const lacks = other.active.filter(unit => !state.active.includes(unit));
  const surplus = state.active.filter(unit => !other.active.includes(unit));
  const differing = Object.keys(other.site).filter(unit => state.site[unit] !== other.site[unit]);
  return [
    ...differing.map(unit => `${unit} is ${state.site[unit]} and not ${other.site[unit]}`),
    ...(classifyCluster(state) === 'alone' && !corosyncMayRun ? ['corosync is alone'] : []),
    ...lacks.filter(unit => wanted === 'up' || !members.includes(unit)).map(unit => `${unit} is not active`),
    ...(wanted === 'down' ? surplus.filter(unit => members.includes(unit)).map(unit => `${unit} is active`) : []),
  ];
}
