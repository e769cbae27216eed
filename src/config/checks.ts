/**
 * Checks the rules that span several entries of muster.yaml, such as cycles in `after`. It runs after the drop-in files
 * have been merged in.
 */
import { behindTheCluster, corosync, pacemaker, pacemakerRemote, qdevice } from '../cluster/units.ts';
import { needsCluster } from '../kinds/spec.ts';
import { writeDuration } from '../lib/duration.ts';
import { findCycles } from '../lib/graph.ts';
import { printable, quote } from '../lib/terminal-text.ts';
import { behindTheGate } from './behind-the-gate.ts';
import type { Service } from './config.ts';
import type { DiagnosticCode } from './diagnostic.ts';
import { defaults, type TopFields } from './fields.ts';
import { general } from './hints.ts';
import type { DeclaredPrerequisite, DeclaredService, Mention } from './read-entries.ts';

/** The settings of the file and its drop-ins, merged into one. */
export interface Merged {
  readonly top: TopFields;
  readonly prerequisites: readonly DeclaredPrerequisite[];
  /** The valid services, in start order. */
  readonly services: readonly Service[];
  /**
   * The entries under `services` in muster.yaml and its drop-ins, in start order. Entries with invalid settings are
   * included, so that their names are checked too.
   */
  readonly units: readonly DeclaredService[];
}

const mostCycles = 5;
const longestShown = 12;
const membersOnly = [corosync, qdevice, pacemaker];
/**
 * The cluster's own units. A prerequisite must not start them with `start: true`, because the cluster may start only
 * after all prerequisites are met.
 */
const clusterUnits = [...membersOnly, pacemakerRemote, 'corosync-notifyd.service', 'dlm.service', 'sbd.service'];

export function checkAll(merged: Merged): void {
  for (const check of [checkCycles, checkOrder, checkResources, checkRole, checkNeeded, checkStable, checkStarts])
    check(merged);
}

/**
 * Reports a problem at the line and column where muster.yaml names a prerequisite or unit (`mention`). Does nothing if
 * `mention` is undefined. The hint must repeat nothing of the file.
 */
function refuse(mention: Mention | undefined, code: DiagnosticCode, message: string, hint: string): void {
  mention?.source.report(mention.at, code, message, general(hint));
}

function checkCycles({ prerequisites }: Merged): void {
  const edges = new Map(prerequisites.map(each => [each.name, each.after.map(({ name }) => name)]));
  for (const cycle of findCycles(edges, mostCycles)) {
    const [first = '', second = first] = cycle;
    const mention = prerequisites.find(({ name }) => name === first)?.after.find(({ name }) => name === second);
    const shown = cycle.length <= longestShown ? cycle : [...cycle.slice(0, longestShown - 1), '…'];
    const route = [...shown, first].map(name => printable(name.slice(0, 64))).join(' -> ');
    const result = cycle.length === 1 ? 'it would wait for itself' : 'they would wait for each other forever';
    refuse(mention, 'after-cycle', `${route}: ${result}`, 'remove one name from its `after`');
  }
}

/** Checks that the services can start in the order in which they are listed. */
function checkOrder({ services, units }: Merged): void {
  const [first, second] = units.filter(({ name }) => name === corosync || name === pacemaker);
  if (first?.name === pacemaker) {
    const hint = 'list corosync before pacemaker';
    refuse(second, 'service-order', 'corosync cannot come after pacemaker, which needs it', hint);
  }

  // Refuse sbd under `services`, because only systemd may start it, together with corosync. Its unit has
  // RefuseManualStart=.
  for (const sbd of units.filter(({ name }) => name === 'sbd.service')) {
    const hint = 'remove it from `services`; it stays enabled';
    refuse(sbd, 'bad-value', 'only systemd starts `sbd`, together with corosync', hint);
  }

  // Only a service listed after pacemaker may use `ready: { resource: … }`, because nothing reports the state of
  // cluster resources before pacemaker runs.
  const place = services.findIndex(({ unit }) => unit === pacemaker);
  const early = new Set((place === -1 ? services : services.slice(0, place)).map(({ unit }) => unit));
  const reason = place === -1 ? 'pacemaker is not among the services' : 'it does not come after pacemaker';
  for (const unit of units) {
    if (!unit.service || !early.has(unit.name)) continue;
    const { ready } = unit.service;
    if (!ready || !needsCluster(ready)) continue;
    const hint = '`ready: { resource: … }` is for services after pacemaker';
    refuse(unit, 'service-order', `${quote(unit.name)} waits for a cluster resource, and ${reason}`, hint);
  }
}

/** Refuses a `resource` that corosync would wait for, because the cluster would wait for itself. */
function checkResources({ prerequisites, services, units }: Merged): void {
  // A service with a mistake of its own may be the one that requires the resource.
  if (units.some(({ service }) => !service)) return;
  const valid = prerequisites.flatMap(({ prerequisite }) => prerequisite ?? []);
  const awaitedLater = behindTheGate({ prerequisites: valid, services });
  const hasPacemaker = services.some(({ unit }) => unit === pacemaker);

  for (const entry of prerequisites) {
    if (!entry.prerequisite || !needsCluster(entry.prerequisite.spec)) continue;
    if (hasPacemaker && awaitedLater.has(entry.name)) continue;
    const hint =
      'name the entry only in `requires` of a service after pacemaker: `services: [corosync, pacemaker, pcsd, { unit: my-app, requires: [NAME] }]`';
    refuse(entry, 'only-ready', '`resource` cannot be met before the cluster has started', hint);
  }
}

/** A node is a member of the cluster (corosync and pacemaker) or a remote node (pacemaker_remote), never both. */
function checkRole({ services, units, top }: Merged): void {
  for (const alias of units.filter(({ name }) => name === 'pacemaker-remote.service')) {
    const hint = 'write `pacemaker_remote`';
    refuse(alias, 'bad-name', '`pacemaker-remote` is an alias, which exists only while it is enabled', hint);
  }

  const remote = units.find(({ name }) => name === pacemakerRemote);
  if (!remote) return;

  const others = services.flatMap(({ unit }) => (membersOnly.includes(unit) ? unit.replace('.service', '') : []));
  if (others.length > 0) {
    const clash = `a node is either a remote node (pacemaker_remote) or a cluster node (corosync, pacemaker), but \`services\` also has ${others.join(', ')}`;
    const hint =
      'for a remote node write `services: [pacemaker_remote, pcsd]` in the file itself, otherwise remove pacemaker_remote';
    refuse(remote, 'service-role', clash, hint);
    return;
  }

  const refuseKey = (key: string, daemon: string) => {
    const hint = `remove ${quote(key)}, because the cluster nodes decide about a remote node`;
    refuse(remote, 'service-role', `${quote(key)} is about ${daemon}, which a remote node does not have`, hint);
  };
  if (top.rejoin !== undefined) refuseKey('rejoin', 'corosync');
  if (top.stack?.requireQuorum !== undefined) refuseKey('requireQuorum', 'corosync');
  if (top.stack?.stopLoneCorosync !== undefined) refuseKey('stopLoneCorosync', 'corosync');
  if (top.publish === true) refuseKey('publish', 'a pacemaker of its own');
  if (top.stack?.followPeers !== undefined) refuseKey('followPeers', 'corosync');
  if ((top.stack?.standby ?? 'keep') !== 'keep') refuseKey('standby', 'a pacemaker of its own');
}

/**
 * Refuses `required: false` for corosync, pacemaker and pacemaker_remote, because without them the node runs no cluster
 * at all.
 */
function checkNeeded({ units }: Merged): void {
  for (const unit of units.filter(({ name }) => [corosync, pacemaker, pacemakerRemote].includes(name))) {
    const message = `${quote(unit.name)} is the cluster itself, so it cannot be optional`;
    if (unit.service?.required === false) refuse(unit, 'bad-value', message, 'remove `required: false`');
  }
}

/**
 * Refuses a required prerequisite whose `stable` time is at least as long as the `deadline`, because it could never be
 * met in time.
 */
function checkStable({ top, prerequisites, services }: Merged): void {
  const { deadline = defaults.deadline } = top;

  // `stable` (how long a prerequisite must stay met) may exceed the deadline if only services after pacemaker require
  // the prerequisite. muster watches such a prerequisite from the beginning, but waits for it only once the cluster is
  // up.
  const later = behindTheCluster(services);
  const named = (some: readonly Service[]) => new Set(some.flatMap(({ requires }) => requires));
  const ahead = named(services.slice(0, services.length - later.length));
  const behind = named(later);

  for (const each of prerequisites) {
    const { stable = 0, required = false } = each.prerequisite ?? {};
    const isAwaitedLater = behind.has(each.name) && !ahead.has(each.name);
    if (stable < deadline || !required || isAwaitedLater) continue;

    const message = `it must be \`stable\` for ${writeDuration(stable)}, but the \`deadline\` is ${writeDuration(deadline)}, so it cannot be met in time`;
    refuse(each, 'bad-value', message, 'use a shorter `stable` or a longer `deadline`');
  }
}

/**
 * Refuses `start: true` for a unit under `not:`, because that condition must stay unmet. Also refuses it for the
 * cluster's units, which start only after all prerequisites.
 */
function checkStarts({ prerequisites, services }: Merged): void {
  const startedWithCluster = new Set([...clusterUnits, ...services.map(({ unit }) => unit)]);
  for (const unit of prerequisites.flatMap(({ starts }) => starts)) {
    if (unit.negated) {
      const message = 'muster does not start a unit in a `not`, because it must not be met';
      refuse(unit, 'bad-value', message, 'remove `start`');
    } else if (startedWithCluster.has(unit.name)) {
      const message = `${quote(unit.name)} belongs to the cluster, which starts only after all prerequisites`;
      refuse(unit, 'bad-value', message, 'remove the prerequisite; `services` says what is started');
    }
  }
}
