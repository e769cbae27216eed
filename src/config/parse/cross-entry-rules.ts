/**
 * Checks the rules that span several entries of muster.yaml, such as cycles in `after`. It runs after the fragments
 * have been merged in.
 */
import {
  corosync,
  listServicesAfterDaemons,
  pacemaker,
  pacemakerRemote,
  pacemakerRemoteAlias,
  qdevice,
} from '../../cluster/unit-names.ts';
import { formatExactDuration } from '../../lib/duration.ts';
import { findCycles } from '../../lib/graph.ts';
import { quoteForMessage, replaceControlCharacters } from '../../lib/text/terminal-text.ts';
import { needsRunningPacemaker } from '../../prerequisites/spec.ts';
import type { Service } from '../config.ts';
import { findDeferredPrerequisites } from '../deferred-prerequisites.ts';
import type { ConfigDiagnosticCode } from '../errors/diagnostic.ts';
import { createGenericHint } from '../errors/hints.ts';
import { configDefaults, type TopLevelSettings } from '../fields-and-defaults.ts';
import type { DeclaredPrerequisite, DeclaredService, NameWithLocation } from './parse-entries.ts';

/** The settings of the file and its fragments, merged into one. */
export interface MergedConfigFiles {
  readonly top: TopLevelSettings;
  readonly prerequisites: readonly DeclaredPrerequisite[];
  /** The valid services, in start order. */
  readonly services: readonly Service[];
  /**
   * The entries under `services` in muster.yaml and its fragments, in start order. Entries with invalid settings are
   * included, so that their names are checked too.
   */
  readonly units: readonly DeclaredService[];
}

const maxReportedCycles = 5;
const maxShownCycleLength = 12;
const memberOnlyUnits = [corosync, qdevice, pacemaker];
/**
 * The cluster's own units. A prerequisite must not start them with `start: true`, because the cluster may start only
 * after all prerequisites are met.
 */
const clusterUnits = [...memberOnlyUnits, pacemakerRemote, 'corosync-notifyd.service', 'dlm.service', 'sbd.service'];

export function validateCrossEntryRules(merged: MergedConfigFiles): void {
  checkCycles(merged);
  checkServiceOrder(merged);
  checkSbdIsNotListed(merged);
  checkReadyResources(merged);
  checkResources(merged);
  checkNodeRole(merged);
  checkDaemonsAreRequired(merged);
  checkStableFitsDeadline(merged);
  checkStartedUnits(merged);
}

/**
 * Reports a problem at the line and column where muster.yaml names a prerequisite or unit (`mention`). Does nothing if
 * `mention` is undefined. The hint must repeat nothing of the file.
 */
function reportAt(
  mention: NameWithLocation | undefined,
  code: ConfigDiagnosticCode,
  message: string,
  hint: string,
): void {
  mention?.source.report(mention.at, code, message, createGenericHint(hint));
}

function checkCycles({ prerequisites }: MergedConfigFiles): void {
  const edges = new Map(prerequisites.map(entry => [entry.name, entry.after.map(({ name }) => name)]));
  for (const cycle of findCycles(edges, maxReportedCycles)) {
    const [first = '', second = first] = cycle;
    const mention = prerequisites.find(({ name }) => name === first)?.after.find(({ name }) => name === second);
    const shown = cycle.length <= maxShownCycleLength ? cycle : [...cycle.slice(0, maxShownCycleLength - 1), '…'];
    const route = [...shown, first].map(name => replaceControlCharacters(name.slice(0, 64))).join(' -> ');
    const result = cycle.length === 1 ? 'it would wait for itself' : 'they would wait for each other forever';
    reportAt(mention, 'after-cycle', `${route}: ${result}`, 'remove one name from its `after`');
  }
}

/** Checks that the services can start in the order in which they are listed. */
function checkServiceOrder({ units }: MergedConfigFiles): void {
  const [first, second] = units.filter(({ name }) => name === corosync || name === pacemaker);
  if (first?.name === pacemaker) {
    const hint = 'list corosync before pacemaker';
    reportAt(second, 'service-order', 'corosync cannot come after pacemaker, which needs it', hint);
  }
}

/** Only systemd may start sbd, together with corosync, because its unit has RefuseManualStart=. */
function checkSbdIsNotListed({ units }: MergedConfigFiles): void {
  for (const sbd of units.filter(({ name }) => name === 'sbd.service')) {
    const hint = 'remove it from `services`; it stays enabled';
    reportAt(sbd, 'bad-value', 'only systemd starts `sbd`, together with corosync', hint);
  }
}

/** Only a service after pacemaker may use `ready: { resource: … }`, because only pacemaker knows the resources. */
function checkReadyResources({ services, units }: MergedConfigFiles): void {
  const pacemakerIndex = services.findIndex(({ unit }) => unit === pacemaker);
  const earlyServices = pacemakerIndex === -1 ? services : services.slice(0, pacemakerIndex);
  const unitsBeforePacemaker = new Set(earlyServices.map(({ unit }) => unit));
  const reason = pacemakerIndex === -1 ? 'pacemaker is not among the services' : 'it does not come after pacemaker';
  for (const unit of units) {
    if (!unit.service || !unitsBeforePacemaker.has(unit.name)) continue;
    const { ready } = unit.service;
    if (!ready || !needsRunningPacemaker(ready)) continue;
    const hint = '`ready: { resource: … }` is for services after pacemaker';
    reportAt(unit, 'service-order', `${quoteForMessage(unit.name)} waits for a cluster resource, and ${reason}`, hint);
  }
}

/** Refuses a `resource` that corosync would wait for, because the cluster would wait for itself. */
function checkResources({ prerequisites, services, units }: MergedConfigFiles): void {
  // A service with a mistake of its own may be the one that requires the resource.
  if (units.some(({ service }) => !service)) return;
  const valid = prerequisites.flatMap(({ prerequisite }) => prerequisite ?? []);
  const awaitedLater = findDeferredPrerequisites({ prerequisites: valid, services });
  const hasPacemaker = services.some(({ unit }) => unit === pacemaker);

  for (const entry of prerequisites) {
    if (!entry.prerequisite || !needsRunningPacemaker(entry.prerequisite.spec)) continue;
    if (hasPacemaker && awaitedLater.has(entry.name)) continue;
    const hint =
      'name the entry only in `requires` of a service after pacemaker: `services: [corosync, pacemaker, pcsd, { unit: my-app, requires: [NAME] }]`';
    reportAt(entry, 'only-ready', '`resource` cannot be met before the cluster has started', hint);
  }
}

/** A node is a member of the cluster (corosync and pacemaker) or a remote node (pacemaker_remote), never both. */
function checkNodeRole({ services, units, top }: MergedConfigFiles): void {
  for (const alias of units.filter(({ name }) => name === pacemakerRemoteAlias)) {
    const hint = 'write `pacemaker_remote`';
    reportAt(alias, 'bad-name', '`pacemaker-remote` is an alias, which exists only while it is enabled', hint);
  }

  const remote = units.find(({ name }) => name === pacemakerRemote);
  if (!remote) return;

  const others = services.flatMap(({ unit }) => (memberOnlyUnits.includes(unit) ? unit.replace('.service', '') : []));
  if (others.length > 0) {
    const clash = `a node is either a remote node (pacemaker_remote) or a cluster node (corosync, pacemaker), but \`services\` also has ${others.join(', ')}`;
    const hint =
      'for a remote node write `services: [pacemaker_remote, pcsd]` in the file itself, otherwise remove pacemaker_remote';
    reportAt(remote, 'service-role', clash, hint);
    return;
  }

  const refuseKey = (key: string, daemon: string) => {
    const hint = `remove ${quoteForMessage(key)}, because the cluster nodes decide about a remote node`;
    reportAt(
      remote,
      'service-role',
      `${quoteForMessage(key)} is about ${daemon}, which a remote node does not have`,
      hint,
    );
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
function checkDaemonsAreRequired({ units }: MergedConfigFiles): void {
  for (const unit of units.filter(({ name }) => [corosync, pacemaker, pacemakerRemote].includes(name))) {
    const message = `${quoteForMessage(unit.name)} is the cluster itself, so it cannot be optional`;
    if (unit.service?.required === false) reportAt(unit, 'bad-value', message, 'remove `required: false`');
  }
}

/**
 * Refuses a required prerequisite whose `stable` time is at least as long as the `deadline`, because it could never be
 * met in time.
 */
function checkStableFitsDeadline({ top, prerequisites, services }: MergedConfigFiles): void {
  const { deadline = configDefaults.deadline } = top;

  // `stable` (how long a prerequisite must stay met) may exceed the deadline if only services after pacemaker require
  // the prerequisite. muster watches such a prerequisite from the beginning, but waits for it only once the cluster is
  // up.
  const laterServices = listServicesAfterDaemons(services);
  const collectRequired = (group: readonly Service[]) => new Set(group.flatMap(({ requires }) => requires));
  const requiredEarly = collectRequired(services.slice(0, services.length - laterServices.length));
  const requiredLater = collectRequired(laterServices);

  for (const entry of prerequisites) {
    const { stable = 0, required = false } = entry.prerequisite ?? {};
    const isAwaitedLater = requiredLater.has(entry.name) && !requiredEarly.has(entry.name);
    if (stable < deadline || !required || isAwaitedLater) continue;

    const message = `it must be \`stable\` for ${formatExactDuration(stable)}, but the \`deadline\` is ${formatExactDuration(deadline)}, so it cannot be met in time`;
    reportAt(entry, 'bad-value', message, 'use a shorter `stable` or a longer `deadline`');
  }
}

/**
 * Refuses `start: true` for a unit under `not:`, because that condition must stay unmet. Also refuses it for the
 * cluster's units, which start only after all prerequisites.
 */
function checkStartedUnits({ prerequisites, services }: MergedConfigFiles): void {
  const startedWithCluster = new Set([...clusterUnits, ...services.map(({ unit }) => unit)]);
  for (const unit of prerequisites.flatMap(({ starts }) => starts)) {
    if (unit.negated) {
      const message = 'muster does not start a unit in a `not`, because it must not be met';
      reportAt(unit, 'bad-value', message, 'remove `start`');
    } else if (startedWithCluster.has(unit.name)) {
      const message = `${quoteForMessage(unit.name)} belongs to the cluster, which starts only after all prerequisites`;
      reportAt(unit, 'bad-value', message, 'remove the prerequisite; `services` says what is started');
    }
  }
}
