/** Checks which units start the cluster at boot, and which could start it without muster. */
import { buildEnableClusterCommand, hasOnlyCrmsh } from '../../cluster/remedies.ts';
import { clusterDaemonUnits, corosync, getResourceManagerUnit, pacemaker } from '../../cluster/unit-names.ts';
import { flatMapAsync } from '../../lib/flat-map-async.ts';
import { walkBreadthFirst, type DependencyPathsByUnit } from '../../lib/graph.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import { shellQuote } from '../../lib/text/shell-quote.ts';
import { areListedDaemonsDisabled, isClusterDisabled, legacyStartsTarget } from '../../start/gate/cluster-enabled.ts';
import { gateUnit, musterServiceUnit } from '../../system/muster-units.ts';
import { listUnitsThatStart } from '../../system/systemd/systemd.ts';
import type { NodeFacts } from '../checks/node-facts.ts';
import { findUnitsOrderedAfter } from '../checks/unit-order.ts';

/**
 * Matches the standard targets that a boot reaches (systemd.special(7)). A unit that one of them wants starts at boot.
 */
const reachedAtBoot =
  /^(multi-user|graphical|default|basic|sysinit|timers|sockets|paths|network|network-online|remote-fs|local-fs|boot-complete)\.target$/;
const notReachedAtBoot = /^(rescue|emergency|initrd|system-update|runlevel\d)\.target$/;
/**
 * Matches units that may pull in a cluster daemon without bypassing muster: muster itself, and sbd, which starts and
 * stops with corosync.
 */
const clusterUnitPattern = /^(sbd|sbd_remote|muster)\.service$/;

const isTrigger = (unit: string): boolean => /\.(timer|path|socket)$/.test(unit);

/** Reports the units that start the cluster without muster, and reports if nothing starts it. */
export async function checkClusterAutostart(node: NodeFacts): Promise<Finding[]> {
  const [own, gate, chains] = await Promise.all([
    node.unit(musterServiceUnit),
    node.unit(gateUnit),
    findChainsToDaemons(node),
  ]);
  const isInstalled = own.unitFileState === 'enabled';
  if (isInstalled && gate.unitFileState === 'enabled')
    return [
      ...(await checkTriggers(chains, node)),
      ...(await checkRestarts(chains, node)),
      ...(await checkMuster(node)),
    ];

  const atBoot = await flatMapAsync([...chains], async ([unit, chain]) =>
    (await isWantedByBoot(unit, node)) ? [chain] : [],
  );
  if (atBoot.length === 0) return checkMuster(node);

  const daemons = atBoot.filter(chain => chain.length === 1);
  return flatMapAsync(daemons.length > 0 ? daemons : atBoot, async (chain): Promise<Finding[]> => {
    const started = chain.length === 1 ? 'it' : (chain[0] ?? '');
    const message = `${await describeChain(chain, node)}. systemd starts ${started} at boot without waiting for any prerequisite`;
    // Before `muster install`, it is normal that systemd starts the cluster by itself, so that is only a warning.
    const severity = isInstalled ? 'error' : 'warning';
    return [{ code: 'autostart', severity, message, remedy: 'to let muster start it in order: muster install' }];
  });
}

/**
 * Finds each loaded unit that pulls in or triggers a cluster daemon, and maps it to the chain of units between the two.
 */
function findChainsToDaemons(node: NodeFacts): Promise<DependencyPathsByUnit> {
  const daemons = clusterDaemonUnits.filter(unit => [corosync, pacemaker, ...node.services].includes(unit));
  const counts = (unit: string) =>
    ![reachedAtBoot, notReachedAtBoot, clusterUnitPattern].some(names => names.test(unit));
  const listStarters = async (unit: string) => listUnitsThatStart(await node.unit(unit)).filter(counts);
  return walkBreadthFirst(daemons, level => Promise.all(level.map(listStarters)));
}

/**
 * True if a target of the boot wants the unit itself. That includes a unit that is not enabled, but that a boot target pulls in by
 * a drop-in or a link under /usr/lib.
 */
async function isWantedByBoot(unit: string, node: NodeFacts): Promise<boolean> {
  const { unitFileState, loadState, wantedBy, requiredBy, upheldBy } = await node.unit(unit);
  if (unitFileState === 'enabled')
    return !wantedBy.includes(pacemaker) && !(await isLinkedForEarlierMuster(unit, node));
  const isPulledIn = [...requiredBy, ...wantedBy, ...upheldBy].some(other => reachedAtBoot.test(other));
  return isPulledIn && loadState === 'loaded' && unitFileState !== 'enabled-runtime';
}

async function isLinkedForEarlierMuster(unit: string, { files }: NodeFacts): Promise<boolean> {
  return (await files.list(`/etc/systemd/system/${legacyStartsTarget}.wants`))?.includes(unit) === true;
}

async function describeChain(chain: readonly string[], node: NodeFacts): Promise<string> {
  const [daemon = '', unit = ''] = [chain[0], chain.at(-1)];
  const facts = await node.unit(unit);
  const target =
    facts.unitFileState === 'enabled'
      ? undefined
      : listUnitsThatStart(facts).find(starter => reachedAtBoot.test(starter));
  const start = target ? `${unit} is not enabled, but ${target} pulls it in` : `${unit} is enabled`;
  if (chain.length === 1) return start;

  const through = chain.length > 2 ? ` (${chain.toReversed().join(' > ')})` : '';
  return `${start}${target ? ', and it' : ' and'} pulls in ${daemon}${through}`;
}

/**
 * Returns the timer, path and socket units that start at boot and trigger a cluster daemon. Call `loadEnabledUnits` first,
 * because systemd reports only loaded units.
 */
export async function findUnitsTriggeringDaemons(node: NodeFacts): Promise<string[]> {
  const triggers = await flatMapAsync(clusterDaemonUnits, async daemon => (await node.unit(daemon)).triggeredBy);
  return flatMapAsync([...new Set(triggers)], async unit => ((await isWantedByBoot(unit, node)) ? [unit] : []));
}

const whileWaiting = 'starts the cluster even while muster waits or holds this node';

/**
 * Reports timer, path and socket units that can start the cluster while muster still waits. muster cannot distinguish
 * such a start from an administrator's.
 */
async function checkTriggers(chains: DependencyPathsByUnit, node: NodeFacts): Promise<Finding[]> {
  // muster does not wait for a disabled cluster, and `muster install` leaves its triggers alone.
  if (await areListedDaemonsDisabled(node.config, { files: node.files, systemd: node })) return [];
  const triggers = [...chains].filter(([unit]) => isTrigger(unit));
  return flatMapAsync(triggers, async ([unit, chain]): Promise<Finding[]> => {
    if (!(await isWantedByBoot(unit, node))) return [];
    const message = `${await describeChain(chain, node)}, so it ${whileWaiting}`;
    if (chain.length > 2)
      return [{ code: 'autostart', severity: 'warning', message, remedy: adviseOrderingOnly(chain) }];

    const isEnabled = (await node.unit(unit)).unitFileState === 'enabled';
    const byLink = `find the link and remove it: ls /{etc,run,usr/lib}/systemd/system/*.target.*/${shellQuote(unit)}`;
    return [
      { code: 'autostart', severity: 'error', message, remedy: isEnabled ? 'disable it: muster install' : byLink },
    ];
  });
}

/**
 * Reports services with Restart= that pull in a cluster daemon, because each restart would start the cluster while
 * muster waits. A service that is ordered after a daemon is harmless, because it does not run during that wait.
 */
async function checkRestarts(chains: DependencyPathsByUnit, node: NodeFacts): Promise<Finding[]> {
  const services = [...chains.keys()].filter(unit => unit.endsWith('.service') && !clusterDaemonUnits.includes(unit));
  const restarting = await flatMapAsync(services, async unit => {
    const { restart = 'no' } = (await node.settings(unit)) ?? {};
    return ['', 'no'].includes(restart) || !(await isWantedByBoot(unit, node)) ? [] : [unit];
  });

  const parked = await findUnitsOrderedAfter(clusterDaemonUnits, restarting, node);
  const running = restarting.filter(unit => !parked.has(unit) && !node.services.includes(unit));

  return flatMapAsync(running, async (unit): Promise<Finding[]> => {
    const chain = chains.get(unit) ?? [];
    const message = `${await describeChain(chain, node)}, so each restart of it (Restart=) ${whileWaiting}`;
    return [{ code: 'autostart', severity: 'warning', message, remedy: adviseOrderingOnly(chain) }];
  });
}

function adviseOrderingOnly([daemon = '', unit = '']: readonly string[]): string {
  return `if that must not happen, remove the dependency of ${unit} on ${daemon}, and keep only its order: systemctl edit --full ${shellQuote(unit)}`;
}

/** crmsh enables and disables only pacemaker. muster 0.3.0 enabled corosync too, and did not record that. */
export async function checkCorosyncEnabledWithCrmsh({ services, files, unit }: NodeFacts): Promise<Finding[]> {
  if (!services.includes(pacemaker) || !(await hasOnlyCrmsh(files))) return [];
  if ((await unit(corosync)).unitFileState !== 'enabled') return [];
  const message = `${corosync} is enabled, but crmsh disables a cluster by disabling only pacemaker. Without muster, corosync would then boot alone, and its peers may fence this node`;
  const remedy = 'leave its start to pacemaker, which requires it: systemctl disable corosync';
  return [{ code: 'corosync-enabled', severity: 'warning', message, remedy }];
}

async function checkMuster(node: NodeFacts): Promise<Finding[]> {
  const { unitFileState, loadState, loadError } = await node.unit(musterServiceUnit);
  const finding = (severity: Finding['severity'], message: string, remedy: string): Finding[] => [
    { code: 'not-at-boot', severity, message, remedy },
  ];
  const isOfEarlierMuster = await isLinkedForEarlierMuster(getResourceManagerUnit(node.config), node);

  if (unitFileState !== 'enabled') {
    const state = loadState === 'not-found' ? 'not installed' : 'not enabled';
    const message = `${musterServiceUnit} is ${state}, so ${isOfEarlierMuster ? 'nothing starts' : 'muster does not start'} the cluster at boot`;
    const remedy = 'to start it at boot: muster install';
    if (isOfEarlierMuster) return finding('error', `${message}, although its daemons are enabled`, remedy);
    return finding('note', message, remedy);
  }

  if (loadState !== 'loaded') {
    const message = `systemd cannot load ${musterServiceUnit} (${loadError || loadState}), so muster does not run at boot`;
    return finding(
      'error',
      message,
      `find and correct the setting, which may be in a drop-in: systemctl cat ${musterServiceUnit}`,
    );
  }

  if (await isClusterDisabled(node.config, { files: node.files, systemd: node })) {
    const message = 'the cluster is disabled on this node, so muster does not start it at boot';
    return finding('note', message, `to start it at boot: ${buildEnableClusterCommand(node.config.services)}`);
  }

  if (!isOfEarlierMuster) return [];
  const message = 'an earlier muster has set up this node, so nothing starts the cluster if muster cannot run';
  return finding('warning', message, 'to move the node over: muster install');
}
