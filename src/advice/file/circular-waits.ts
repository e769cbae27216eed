/** Finds prerequisites that can be met only after the cluster has started, and so would block its start. */
import { matchNodeToHostname, parseCorosyncNodes, readCorosyncConf } from '../../cluster/corosync-conf.ts';
import type { CibResource } from '../../cluster/pacemaker/cib.ts';
import { readFstab, parseMountServers } from '../../cluster/storage/fstab.ts';
import { clusterDaemonUnits, corosync, pacemaker, pcsd, qdevice, sbdUnits } from '../../cluster/unit-names.ts';
import { findDeferredPrerequisites } from '../../config/deferred-prerequisites.ts';
import { listPrerequisiteUnits } from '../../config/prerequisite-units.ts';
import { logErrorAndUse } from '../../lib/debug-log.ts';
import { flatMapAsync } from '../../lib/flat-map-async.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import { describeConditionSpec, listChildSpecs, type ConditionSpec } from '../../prerequisites/spec.ts';
import { emptyDaemonEnvironment, readDaemonEnvironmentFile } from '../../system/systemd/environment-file.ts';
import { listUnitsThatStart } from '../../system/systemd/systemd.ts';
import { mountUnitName } from '../../system/systemd/unit-name.ts';
import { listPulledInUnits } from '../../system/systemd/unit-graph.ts';
import { readFactsOfInactiveUnits, type NodeFacts } from '../checks/node-facts.ts';
import {
  isPathProvidedBy,
  listProvidedByResources,
  readDrbdConfigs,
  type ProvidedByResource,
} from '../cluster/provided-by-resources.ts';
import { findResourceForbiddingStart } from '../cluster/refused-starts.ts';

const neverMet = 'muster starts the cluster after its prerequisites, so this one cannot be met at boot';

/** Finds prerequisites that need a resource of the running cluster. */
export async function checkCircularWaitsOnResources(node: NodeFacts): Promise<Finding[]> {
  const cib = await node.cib();
  const drbd = cib?.resources.some(({ agent }) => agent.endsWith(':drbd')) ? await readDrbdConfigs(node.files) : [];
  const provided = listProvidedByResources(cib, drbd);
  const behind = findDeferredPrerequisites(node.config);

  const findCircularWaits = async (name: string, spec: ConditionSpec, needed: boolean): Promise<Finding[]> => {
    if (spec.kind === 'not') return [];
    const parts = listChildSpecs(spec);
    const needsEach = needed && (spec.kind === 'all' || parts.length === 1);
    if (parts.length > 0) return flatMapAsync(parts, part => findCircularWaits(name, part, needsEach));

    // A service after pacemaker may well wait for the login of a resource.
    if (behind.has(name) && spec.kind === 'iscsi') return [];
    const owner = await findResourceForbiddingStart(spec, node);
    if (owner) return describeRefusedStart(name, spec, owner);
    if (behind.has(name)) return [];

    if (await waitsForLaterPcsd(spec, node)) {
      const what = 'the pcsd of this node, but muster starts pcsd only after this wait has ended';
      return describeCircularWait(name, needed, what, `or let systemd start pcsd at boot: systemctl enable ${pcsd}`);
    }

    // A prerequisite can never be met if only a cluster resource provides its mount, address or unit on this node.
    // Connecting to a server that the cluster runs may work, because a peer may already run it.
    const here = await findOnlyProvider(spec, provided, node);
    const by = here ?? (await findServerProvider(spec, provided, node))?.by;
    if (!by) return [];

    const provides = `the cluster resource ${by.id} (${by.agent}) provides`;
    const what = here
      ? `${describeConditionSpec(spec)}, which only ${provides}. ${neverMet}`
      : `${describeConditionSpec(spec)}, which ${provides}. If all nodes start at once, they wait for each other`;
    const advice = `or wait for what the resource itself needs, such as its device, link or server. If only services after pacemaker need ${name}, list it in requires: of these services`;
    return describeCircularWait(name, needed && here !== undefined, what, advice);
  };

  return flatMapAsync(node.config.prerequisites, ({ name, spec, required }) =>
    findCircularWaits(name, spec, required && !behind.has(name)),
  );
}

function describeRefusedStart(name: string, spec: ConditionSpec, { id, agent }: CibResource): Finding[] {
  const message = `prerequisite ${name} names ${mainSetting(spec)}, which muster leaves to the cluster resource ${id} (${agent}), because that may run on another node`;
  const remedy = `remove ${name} from the file, or wait for what the resource itself needs`;
  return [{ code: 'circular', prerequisite: name, severity: 'warning', message, remedy }];
}

/**
 * Builds the finding for a prerequisite that only the running cluster can meet. It is an error if the cluster cannot
 * start without the prerequisite (`needed`), and otherwise a warning.
 */
function describeCircularWait(name: string, needed: boolean, what: string, advice: string): Finding[] {
  const message = `prerequisite ${name} waits for ${what}`;
  const remedy = `remove ${name} from the file, ${advice}`;
  return [{ code: 'circular', prerequisite: name, severity: needed ? 'error' : 'warning', message, remedy }];
}

/** Finds the resource without which this node cannot meet the prerequisite. */
async function findOnlyProvider(
  spec: ConditionSpec,
  provided: readonly ProvidedByResource[],
  node: NodeFacts,
): Promise<CibResource | undefined> {
  if (spec.kind === 'unit' && spec.settings.start === true) return undefined;
  const provider = provided.find(byResource => isProvidedHere(spec, byResource));
  if (!provider || (await systemdStarts(spec, node))) return undefined;
  return provider.by;
}

/** Finds the resource whose address the prerequisite connects to, even through a host name or the source of a mount. */
async function findServerProvider(
  spec: ConditionSpec,
  provided: readonly ProvidedByResource[],
  node: NodeFacts,
): Promise<ProvidedByResource | undefined> {
  if (provided.every(({ addresses }) => addresses.length === 0)) return undefined;
  const behind = await flatMapAsync(await listContactedHosts(spec, node), host => node.addressesOf(host));
  return provided.find(({ addresses }) => addresses.some(address => behind.includes(address)));
}

async function listContactedHosts(spec: ConditionSpec, { files }: NodeFacts): Promise<string[]> {
  const { kind, settings } = spec;
  if (kind === 'ping') return [settings.ping];
  if (kind !== 'mount' && kind !== 'unit') return [parseServer(spec)?.host].filter(host => host !== undefined);

  const unit = kind === 'unit' ? settings.unit : mountUnitName(settings.mount);
  if (!unit?.endsWith('.mount')) return [];
  const lines = (await readFstab(files)).filter(line => line.unit === unit);
  return lines.flatMap(parseMountServers).map(({ host }) => host);
}

function isProvidedHere(spec: ConditionSpec, provided: ProvidedByResource): boolean {
  const { kind, settings } = spec;
  if (kind === 'address') return provided.addresses.includes(settings.address);
  if (kind === 'link') return provided.links.includes(settings.link);
  if (kind === 'unit') return settings.state !== 'inactive' && provided.units.includes(settings.unit);
  return !(kind === 'path' && settings.absent) && isPathProvidedBy(mainSetting(spec), provided);
}

/**
 * True if another unit pulls in the unit or mount that this prerequisite waits for. systemd then starts it without the
 * cluster, so the wait can end.
 */
async function systemdStarts({ kind, settings }: ConditionSpec, node: NodeFacts): Promise<boolean> {
  const mount = kind === 'mount' ? mountUnitName(settings.mount) : undefined;
  const unit = kind === 'unit' ? settings.unit : mount;
  return unit !== undefined && listUnitsThatStart(await node.unit(unit)).length > 0;
}

function parseServer({ kind, settings }: ConditionSpec): { readonly host: string; readonly port: number } | undefined {
  if (kind === 'tcp') return settings.tcp;
  const url = kind === 'http' && URL.parse(settings.http);
  return url ? { host: url.hostname.replace(/^\[|\]$/g, ''), port: Number(url.port) } : undefined;
}

/**
 * Returns what a prerequisite waits for, such as `/srv` for `{ mount: /srv }`, or an empty string if that value is not
 * text.
 */
function mainSetting({ kind, settings }: ConditionSpec): string {
  const value: unknown = Object.entries(settings).find(([key]) => key === kind)?.[1];
  return typeof value === 'string' ? value : '';
}

async function waitsForLaterPcsd(spec: ConditionSpec, node: NodeFacts): Promise<boolean> {
  if (!node.services.includes(pcsd) || !(await isOwnPcsd(spec, node))) return false;

  // pcsd and pcsd-ruby pull each other in, so only a third unit counts as starting pcsd at boot.
  const helper = 'pcsd-ruby.service';
  const starters = listUnitsThatStart(await node.unit(pcsd));
  if (starters.includes(helper)) starters.push(...listUnitsThatStart(await node.unit(helper)));
  return starters.every(unit => unit === helper || node.services.includes(unit));
}

/**
 * True if the prerequisite waits for the socket or port of this node's pcsd. `checkStartOrderDeadlocks` reports a wait for
 * pcsd.service itself.
 */
async function isOwnPcsd(spec: ConditionSpec, { files }: NodeFacts): Promise<boolean> {
  if (spec.kind === 'unix') return /^(\/var)?\/run\/pcsd\.socket$/.test(spec.settings.unix);

  const server = parseServer(spec);
  if (!server) return false;
  const { values } = await readDaemonEnvironmentFile('pcsd', files).catch(logErrorAndUse(emptyDaemonEnvironment));
  if (server.port !== Number(values.get('PCSD_PORT') ?? 2224)) return false;

  const hostname = (await files.read('/proc/sys/kernel/hostname'))?.trim() ?? '';
  const own = matchNodeToHostname(hostname, parseCorosyncNodes((await readCorosyncConf(files)) ?? ''));
  const inConf = own ? [...own.names, ...own.addresses] : [];
  return ['localhost', '127.0.0.1', '::1', hostname, ...inConf].includes(server.host);
}

/** Finds prerequisites that wait for a unit, such as sbd, that starts only together with a daemon of the cluster. */
export async function checkCircularWaitsOnDaemons(node: NodeFacts): Promise<Finding[]> {
  const daemons = [...node.services, corosync, pacemaker];
  const behind = findDeferredPrerequisites(node.config);
  const prerequisites = listPrerequisiteUnits(node.config);
  if (prerequisites.length === 0) return [];

  const names = prerequisites.map(({ unit }) => unit);
  const [down, ...pulling] = await Promise.all([readFactsOfInactiveUnits(names, node), ...daemons.map(node.unit)]);
  // A running unit that no cluster daemon wants or requires evidently starts without the cluster. muster skips it, to
  // save requests to systemd.
  const pulledIn = new Set(pulling.flatMap(listPulledInUnits));
  const asked = prerequisites.filter(({ unit }) => down.has(unit) || pulledIn.has(unit));

  return flatMapAsync(asked, async ({ prerequisite: { name, required }, unit, state, alternative, started }) => {
    if (state === 'inactive' || daemons.includes(unit) || behind.has(name)) return [];
    const facts = await node.unit(unit);
    const starters = [...new Set(listUnitsThatStart(facts))];
    if (starters[0] === undefined || !starters.every(starter => daemons.includes(starter))) return [];

    // A boot starts a unit that is only ordered after the cluster, if a prerequisite waits for it.
    const needsDaemon = [...facts.requires, ...facts.bindsTo].some(other => clusterDaemonUnits.includes(other));
    const isHeldBack = [...sbdUnits, qdevice].includes(unit) || needsDaemon;
    if (!isHeldBack && started) return [];
    if (!isHeldBack && (await hasJobAtBoot(starters, node))) return [describeStartOnlyAtBoot(name, unit, starters)];

    const what = `${unit}, which starts only together with ${starters.join(' and ')}. ${neverMet}`;
    const advice = `because systemd starts ${unit} when muster starts ${starters[0]}`;
    return describeCircularWait(name, required && !alternative, what, advice);
  });
}

/** The job of a daemon pulls units in while it waits behind the gate. */
async function hasJobAtBoot(units: readonly string[], node: NodeFacts): Promise<boolean> {
  const all = await Promise.all(units.map(node.unit));
  return all.some(({ name, unitFileState }) => clusterDaemonUnits.includes(name) || unitFileState === 'enabled');
}

function describeStartOnlyAtBoot(name: string, unit: string, starters: readonly string[]): Finding {
  const message = `prerequisite ${name} waits for ${unit}, which only ${starters.join(' and ')} would start. A boot starts it in time, but a later muster up does not`;
  return { code: 'circular', severity: 'warning', message, remedy: `add \`start: true\` to ${name}` };
}
