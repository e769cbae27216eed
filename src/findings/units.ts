/** The units that the file names: whether they can start, and their order at boot and at shutdown. */
import { readCib } from '../cluster/cib.ts';
import { stopOrderTarget, writtenStopOrder } from '../cluster/units.ts';
import { behindTheGate, prerequisiteUnits, unitsUnderTheCluster, type PrerequisiteUnit } from '../config/plan.ts';
import type { Finding } from '../messages/findings.ts';
import type { UnitFacts, UnitState } from '../systemd/systemd.ts';
import { isUnitName, typed } from '../systemd/unit-name.ts';
import { whyNotLoaded } from '../systemd/why.ts';
import { clusterProvides } from './cluster-provides.ts';
import { factsOfThoseDown, stopsAfter, waysFrom, type Sight } from './sight.ts';

/** Services and prerequisites that systemd cannot start, and prerequisites that nothing starts. */
export async function checkUnits(sight: Sight): Promise<Finding[]> {
  const behind = behindTheGate(sight.config);
  const prerequisites = prerequisiteUnits(sight.config);
  const names = prerequisites.map(({ unit }) => unit);
  const [services, down] = await Promise.all([checkServiceUnits(sight), factsOfThoseDown(names, sight)]);
  const later = down.size > 0 ? await startedLater(sight) : [];
  const found = prerequisites.flatMap(one => {
    const details = down.get(one.unit);
    if (details === undefined) return [];
    return one.kind === 'mount'
      ? mountFindings(details, one)
      : unitFindings(details, one, behind.has(one.prerequisite.name) || later.includes(one.unit));
  });
  return [...services, ...found];
}

/** A wait for one of these is `circular`. That check also reports a CIB that cannot be read. */
async function startedLater({ files }: Sight): Promise<string[]> {
  const cib = await readCib(files).catch(() => undefined);
  return cib ? clusterProvides(cib).flatMap(({ units }) => units) : [];
}

export async function checkServiceUnits(sight: Sight): Promise<Finding[]> {
  const found = sight.config.services.map(async ({ unit, required }) =>
    describeLoad(await sight.unit(unit), { role: 'a service', severity: required ? 'error' : 'warning' }),
  );
  return (await Promise.all(found)).flat();
}

interface Role {
  readonly role: string;
  readonly severity: Finding['severity'];
}

function unitFindings(details: UnitFacts, one: PrerequisiteUnit, comesLater: boolean): Finding[] {
  // A unit that must not run may be masked or missing.
  if (one.state === 'inactive') return [];
  const role = roleOf(one);
  const load = describeLoad(details, role);
  // The cluster starts its resources, and may start a unit that only services after pacemaker require.
  return load.length > 0 || one.started || comesLater ? load : nothingStarts(details, role);
}

/** A mount needs no unit file. systemd creates the unit when something is mounted. */
function mountFindings(details: UnitFacts, one: PrerequisiteUnit): Finding[] {
  if (details.loadState === 'not-found') return [];
  return describeLoad(details, roleOf(one));
}

function roleOf({ prerequisite: { name, required }, alternative }: PrerequisiteUnit): Role {
  return {
    role: `${alternative ? 'an alternative of ' : ''}the prerequisite ${name}`,
    severity: required && !alternative ? 'error' : 'warning',
  };
}

function describeLoad(details: UnitFacts, { role, severity }: Role): Finding[] {
  const why = whyNotLoaded(details.name, details);
  if (!why) return [];
  return [{ code: why.code, severity, message: `${details.name}, ${role}, ${why.fact}`, remedy: why.remedy }];
}

function nothingStarts(details: UnitFacts, { role, severity }: Role): Finding[] {
  const { wantedBy, requiredBy, boundBy, upheldBy, triggeredBy, activeState, job, name } = details;
  const starters = [...wantedBy, ...requiredBy, ...boundBy, ...upheldBy, ...triggeredBy];
  // Devices and scopes appear without a starter. D-Bus or udev may still start a static unit, so this is at most a
  // warning.
  const comesByItself = /\.(device|scope|swap|slice)$/.test(name);
  if (starters.length > 0 || activeState !== 'inactive' || job || comesByItself) return [];
  return [
    {
      code: 'nothing-starts',
      severity: severity === 'error' ? 'warning' : 'note',
      message: `${name}, ${role}, is not running, and no other unit starts it, so it may be missing at boot`,
      remedy:
        details.unitFileState === 'disabled'
          ? `start it at boot: systemctl enable ${typed(name)}`
          : `find out what should start it: systemctl list-dependencies --reverse ${typed(name)}`,
    },
  ];
}

/** At boot, these have a job until the first run of muster ends. */
const waitForMuster = ['muster.service', 'multi-user.target'];

/**
 * Prerequisites that wait for a service of muster, or for a unit that systemd starts only after muster. A unit that is
 * only ordered after a service is fine, because that service has no job yet.
 */
export async function checkDeadlock(sight: Sight): Promise<Finding[]> {
  const prerequisites = prerequisiteUnits(sight.config).filter(({ state }) => state !== 'inactive');
  const behind = behindTheGate(sight.config);
  const services = sight.config.services.map(({ unit }) => unit);
  const units = prerequisites.map(({ unit }) => unit);
  const ways = await waysFrom(waitForMuster, units, sight);
  return prerequisites.flatMap(({ prerequisite: { name, required }, unit, alternative }): Finding[] => {
    // The run continues without it, through an alternative or after its timeout.
    const severity = alternative || !required ? 'warning' : 'error';
    // A prerequisite of later services may start with the services before them.
    const [first = ''] = behind.get(name) ?? services;
    if (services.slice(0, services.indexOf(first)).includes(unit)) return [];
    if (services.includes(unit)) return [{ ...ownService(name, unit, behind.has(name) ? first : undefined), severity }];
    const way = ways.get(unit);
    return way ? [{ ...circle(name, way.length > 1 ? way : ['muster.service', unit]), severity }] : [];
  });
}

/** `first`: the first service that requires the prerequisite; undefined if muster waits for it before corosync. */
function ownService(name: string, unit: string, first: string | undefined): Omit<Finding, 'severity'> {
  const itself = `and ${unit} requires ${name}`;
  const later = `which muster starts only after ${first === undefined ? 'all prerequisites' : `${first}, and ${first} requires ${name}`}`;
  return {
    code: 'deadlock',
    prerequisite: name,
    message: `prerequisite ${name} waits for ${unit}, ${first === unit ? itself : later}`,
    remedy: `remove ${name} from the prerequisites, or ${unit} from the services`,
  };
}

function circle(name: string, way: readonly string[]): Omit<Finding, 'severity'> {
  const [first, last] = [way[0] ?? '', way.at(-1) ?? ''];
  const through = way.length > 2 ? ` (through ${way.slice(1, -1).join(', ')})` : '';
  return {
    code: 'deadlock',
    prerequisite: name,
    message: `prerequisite ${name} waits for ${last}, which systemd starts at boot only after ${first}${through}. muster and ${last} would wait for each other`,
    remedy: cloudInitEnd.includes(last)
      ? 'wait for cloud-config.service instead, the last stage of cloud-init before multi-user.target'
      : `${removeOrder(way)}; or remove ${name} from the prerequisites`,
  };
}

const cloudInitEnd = ['cloud-final.service', 'cloud-init.target'];

/** A drop-in can only add to After=, so the whole unit has to be edited. */
function removeOrder(way: readonly string[]): string {
  const [first, last] = [way[0] ?? '', way.at(-1) ?? ''];
  return way.length > 2
    ? `change the start order so that ${last} does not come after ${first}`
    : `remove After=${first} from ${last}: systemctl edit --full ${typed(last)}`;
}

/** The service that runs the resources, on a cluster member and on a remote node. */
const managers = ['pacemaker.service', 'pacemaker_remote.service'];

/** The agent nfsserver stops these through systemd, too. */
const nfsHelpers = ['nfs-mountd', 'nfs-idmapd', 'nfsdcld', 'rpc-statd', 'rpc-gssd'].map(name => `${name}.service`);

/** Storage and network units that systemd could stop while pacemaker still stops its resources. */
export async function checkStopOrder(sight: Sight): Promise<Finding[]> {
  const units = unitsUnderTheCluster(sight.config);
  const manager = sight.config.services.find(({ unit }) => managers.includes(unit))?.unit;
  if (units.length === 0 || manager === undefined) return [];
  const safe = await stopsAfter(manager, units, sight);
  const exposed = units.filter(unit => !safe.has(unit));
  if (exposed.length === 0) return [];
  const ordered = await unitsToStopLater(sight);
  const states = await sight.states(exposed.filter(unit => ordered.includes(unit)));
  return [...states.values()].filter(canRun).map(({ name: unit }) => ({
    code: 'stop-order',
    severity: 'warning',
    message: `at shutdown, systemd may stop ${unit} while ${manager.replace('.service', '')} still needs it. A resource that then fails to stop gets this node fenced`,
    remedy: 'make systemd stop it after the cluster: muster plan --fix',
  }));
}

/** Units of `stopAfterPacemaker` for which the setting has no effect. */
export async function checkStopAfterPacemaker(sight: Sight): Promise<Finding[]> {
  const units = sight.config.stopAfterPacemaker;
  const [ways, facts] = await Promise.all([
    afterTheCluster(units, sight),
    Promise.all(units.map(unit => sight.unit(unit))),
  ]);
  return facts.flatMap((unit): Finding[] => {
    const subject = `${unit.name}, which is in stopAfterPacemaker,`;
    const why = canRun(unit) ? undefined : whyNotLoaded(unit.name, unit);
    if (why) return [{ code: why.code, severity: 'warning', message: `${subject} ${why.fact}`, remedy: why.remedy }];
    const way = ways.get(unit.name);
    if (way === undefined) return [];
    const [fact, remedy] =
      way.length > 1
        ? [`starts only after ${way[0] ?? ''}`, `${removeOrder(way)}; then: muster plan --fix`]
        : ['is a service or a resource of the cluster', 'remove it from stopAfterPacemaker'];
    const message = `${subject} ${fact}, so systemd cannot stop it after pacemaker`;
    return [{ code: 'stop-order', severity: 'warning', message, remedy }];
  });
}

/** Units that can be ordered before pacemaker. */
export async function unitsToStopLater(sight: Sight): Promise<string[]> {
  const units = unitsUnderTheCluster(sight.config);
  const later = await afterTheCluster(units, sight);
  return units.filter(unit => !later.has(unit));
}

/** Units that muster has ordered earlier, and that have become resources or have got another order since. */
export async function checkWrittenOrder(sight: Sight): Promise<Finding[]> {
  const wrong = await afterTheCluster(await writtenStopOrder(sight.files), sight);
  return [...wrong.keys()].map(unit => ({
    code: 'stop-order',
    severity: 'warning',
    message: `${unit} is in muster's stop order, but starts only with the cluster or after it. At shutdown or at boot, it and pacemaker would wait for each other`,
    remedy: 'write the stop order again: muster plan --fix',
  }));
}

/**
 * Ordered before pacemaker, these would make a cycle or wait for muster. pacemaker stops its resources through
 * systemd, so the stop of a resource would wait for that of pacemaker, fail, and get the node fenced.
 */
async function afterTheCluster(units: readonly string[], sight: Sight): ReturnType<typeof waysFrom> {
  const services = sight.config.services.map(({ unit }) => unit);
  const resources = units.length === 0 ? [] : (await startedLater(sight)).filter(isUnitName);
  const withNfs = resources.includes('nfs-server.service') ? nfsHelpers : [];
  return waysFrom([...waitForMuster, ...services, ...resources, ...withNfs, stopOrderTarget], units, sight);
}

/** Another check reports the other units. A mount can exist without a unit file. */
function canRun({ name, loadState }: UnitState): boolean {
  return loadState === 'loaded' || (loadState === 'not-found' && name.endsWith('.mount'));
}
