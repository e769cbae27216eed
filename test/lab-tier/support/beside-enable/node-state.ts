/** What has become of a node, and what is worse about one than about another. */
import type { LabNode } from '../../../lab/lab-node.ts';
import type { Event } from './life.ts';

export interface NodeState {
  /** The daemons that are active. */
  readonly active: readonly string[];
  /** What is on its way yet: jobs of systemd, daemons that start, stop or wait for a restart, a run of muster. */
  readonly pending: readonly string[];
}

const members = ['corosync.service', 'pacemaker.service', 'corosync-qdevice.service', 'pacemaker_remote.service'];
const daemons = [...members, 'pcsd.service'];

export async function stateOf(node: LabNode): Promise<NodeState> {
  // A job can end or begin while the units are read. So a node is at rest only with no job before and after.
  const jobs = await jobsOf(node);
  const units = await node.units(...daemons, 'muster.service');
  const moving = units.filter(
    ({ activeState, id, mainPid }) => /ing$/.test(activeState) || (id === 'muster.service' && mainPid > 0),
  );
  const pending = moving.length > 0 ? moving.map(({ id }) => id) : jobs;
  return {
    active: units.flatMap(({ id, activeState }) => (daemons.includes(id) && activeState === 'active' ? [id] : [])),
    pending: pending.length > 0 ? pending : await jobsOf(node),
  };
}

async function jobsOf(node: LabNode): Promise<string[]> {
  const jobs = await node.execChecked(['systemctl', 'list-jobs', '--no-legend', '--plain']);
  return jobs.split('\n').filter(line => line !== '');
}

/** `alone`: a corosync that votes without a pacemaker. */
export function clusterOf({ active }: NodeState): 'up' | 'down' | 'alone' {
  if (active.includes('pacemaker.service') || active.includes('pacemaker_remote.service')) return 'up';
  return active.includes('corosync.service') ? 'alone' : 'down';
}

/** What is worse about `one` than about `other`. */
export function faultsOf(one: NodeState, other: NodeState, wanted: Event['wanted']): string[] {
  const lacks = other.active.filter(unit => !one.active.includes(unit));
  const surplus = one.active.filter(unit => !other.active.includes(unit));
  return [
    ...(clusterOf(one) === 'alone' ? ['corosync is alone'] : []),
    ...lacks.filter(unit => wanted === 'up' || !members.includes(unit)).map(unit => `${unit} is not active`),
    ...(wanted === 'down' ? surplus.filter(unit => members.includes(unit)).map(unit => `${unit} is active`) : []),
  ];
}
