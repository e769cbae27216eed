/** Things that both the cluster and something before it claim. */
import { readCib } from '../cluster/cib.ts';
import { clusterNodes, nodeNamed, readCorosyncConf } from '../cluster/corosync-conf.ts';
import type { Prerequisite } from '../config/config.ts';
import { behindTheGate, prerequisiteUnits } from '../config/plan.ts';
import { describeSpec, partsOf, type ConditionSpec } from '../kinds/registry.ts';
import { canonicalAddress } from '../lib/ip-address.ts';
import type { Finding } from '../messages/findings.ts';
import type { Files } from '../ports.ts';
import { daemonSettings, noSettings } from '../systemd/environment-file.ts';
import { isUnitName, mountUnitName, typed } from '../systemd/unit-name.ts';
import { clusterProvides, isBelow, readDrbd, type Provided } from './cluster-provides.ts';
import { factsOfThoseDown, type Sight } from './sight.ts';

const neverMet = 'muster starts the cluster after its prerequisites, so this one cannot be met at boot';

/** Prerequisites that need the running cluster: resources in the CIB on disk, and units that start only with its daemons. */
export async function checkCircular(sight: Sight): Promise<Finding[]> {
  const [together, cib] = await Promise.all([startedTogether(sight), readCib(sight.files)]);
  const drbd = cib?.resources.some(({ agent }) => agent.endsWith(':drbd')) === true ? await readDrbd(sight.files) : [];
  const provided = cib ? clusterProvides(cib, drbd) : [];
  const behind = behindTheGate(sight.config);
  const leaves = sight.config.prerequisites
    .filter(({ name }) => !behind.has(name))
    .flatMap(one => wanted(one.spec, one.required).map(leaf => ({ one, ...leaf })));
  const found = await Promise.all(
    leaves.map(async ({ one, spec, needed }) => {
      if (await waitsForLaterPcsd(spec, sight)) return [pcsdCircle(one, needed)];
      const meant = await provider(spec, provided, sight);
      return meant ? [circle(one, spec, meant, needed)] : [];
    }),
  );
  return [...together, ...found.flat()];
}

interface Wanted {
  readonly spec: ConditionSpec;
  /** True if it is required and has no alternative. */
  readonly needed: boolean;
}

/** All parts that must be met. Parts of `not` are left out. */
function wanted(spec: ConditionSpec, needed: boolean): Wanted[] {
  if (spec.kind === 'not') return [];
  const parts = partsOf(spec);
  if (parts.length === 0) return [{ spec, needed }];
  return parts.flatMap(part => wanted(part, needed && (spec.kind === 'all' || parts.length === 1)));
}

interface Provider {
  readonly from: Provided;
  /** True if another node may already provide it. Otherwise only this node's cluster can. */
  readonly elsewhere: boolean;
}

async function provider(
  spec: ConditionSpec,
  provided: readonly Provided[],
  sight: Sight,
): Promise<Provider | undefined> {
  const here = provided.find(one => isProvidedHere(spec, one));
  if (here) return (await systemdStarts(spec, sight)) ? undefined : { from: here, elsewhere: false };
  const host = hostOf(spec);
  const there = host === undefined ? undefined : provided.find(({ addresses }) => addresses.includes(host));
  return there && { from: there, elsewhere: true };
}

function isProvidedHere(spec: ConditionSpec, provided: Provided): boolean {
  switch (spec.kind) {
    case 'address':
      return provided.addresses.includes(spec.settings.address);
    case 'link':
      return provided.links.includes(spec.settings.link);
    case 'unit':
      return spec.settings.state !== 'inactive' && provided.units.includes(spec.settings.unit);
    case 'path':
      return !spec.settings.absent && isBelow(spec.settings.path, provided);
    default: {
      const path = mainSetting(spec);
      return path?.startsWith('/') === true && isBelow(path, provided);
    }
  }
}

/** True if systemd starts this unit at boot. Then it is up before the cluster, and nothing is circular. */
async function systemdStarts(spec: ConditionSpec, sight: Sight): Promise<boolean> {
  const mount = spec.kind === 'mount' ? mountUnitName(spec.settings.mount) : undefined;
  const unit = spec.kind === 'unit' ? spec.settings.unit : mount;
  return unit !== undefined && (await startersOf(unit, sight)).length > 0;
}

async function startersOf(unit: string, sight: Sight): Promise<readonly string[]> {
  const { wantedBy, requiredBy, boundBy, upheldBy, triggeredBy } = await sight.unit(unit);
  return [...wantedBy, ...requiredBy, ...boundBy, ...upheldBy, ...triggeredBy];
}

function hostOf(spec: ConditionSpec): string | undefined {
  if (spec.kind === 'tcp') return canonicalAddress(spec.settings.tcp.host);
  const text = mainSetting(spec) ?? '';
  const host = spec.kind === 'http' ? URL.parse(text)?.hostname.replace(/^\[|\]$/g, '') : text;
  return canonicalAddress(host ?? '');
}

/** The main setting of a kind, if it is text. */
function mainSetting({ kind, settings }: ConditionSpec): string | undefined {
  const value: unknown = Object.entries(settings).find(([key]) => key === kind)?.[1];
  return typeof value === 'string' ? value : undefined;
}

function circle(
  { name }: Prerequisite,
  spec: ConditionSpec,
  { from: { by }, elsewhere }: Provider,
  needed: boolean,
): Finding {
  const resource = `the cluster resource ${by.id} (${by.agent})`;
  return {
    code: 'circular',
    prerequisite: name,
    severity: needed && !elsewhere ? 'error' : 'warning',
    message: elsewhere
      ? `prerequisite ${name} waits for ${describeSpec(spec)}, which ${resource} provides. If all nodes start at once, they wait for each other`
      : `prerequisite ${name} waits for ${describeSpec(spec)}, which only ${resource} provides. ${neverMet}`,
    remedy: `remove ${name} from the file, or wait for what the resource itself needs, such as its device, link or server. If only services after pacemaker need ${name}, list it in requires: of these services`,
  };
}

async function waitsForLaterPcsd(spec: ConditionSpec, sight: Sight): Promise<boolean> {
  if (!sight.config.services.some(({ unit }) => unit === pcsd) || !(await isOwnPcsd(spec, sight.files))) return false;
  // pcsd and pcsd-ruby pull each other in, which starts neither at boot.
  const helper = 'pcsd-ruby.service';
  const direct = await startersOf(pcsd, sight);
  const starters = direct.includes(helper) ? [...direct, ...(await startersOf(helper, sight))] : direct;
  return starters.every(unit => unit === helper || sight.config.services.some(service => service.unit === unit));
}

function pcsdCircle({ name }: Prerequisite, needed: boolean): Finding {
  return {
    code: 'circular',
    prerequisite: name,
    severity: needed ? 'error' : 'warning',
    message: `prerequisite ${name} waits for the pcsd of this node, but muster starts pcsd only after this wait has ended`,
    remedy: `remove ${name} from the file, or let systemd start pcsd at boot: systemctl enable ${pcsd}`,
  };
}

/** Units such as sbd, which start only together with a daemon that muster starts. */
async function startedTogether(sight: Sight): Promise<Finding[]> {
  const daemons = new Set([...sight.config.services.map(({ unit }) => unit), 'corosync.service', 'pacemaker.service']);
  const behind = behindTheGate(sight.config);
  const prerequisites = prerequisiteUnits(sight.config);
  if (prerequisites.length === 0) return [];
  const names = prerequisites.map(({ unit }) => unit);
  const [down, ...pulling] = await Promise.all([
    factsOfThoseDown(names, sight),
    ...[...daemons].map(daemon => sight.unit(daemon)),
  ]);
  // There may be many prerequisites that are up, so only those that a daemon pulls in are checked further.
  const pulledIn = new Set(pulling.flatMap(({ wants, requires, bindsTo }) => [...wants, ...requires, ...bindsTo]));
  const asked = prerequisites.filter(({ unit }) => down.has(unit) || pulledIn.has(unit));
  const found = await Promise.all(
    asked.map(async ({ prerequisite, unit, state, alternative }): Promise<Finding[]> => {
      if (state === 'inactive' || daemons.has(unit) || behind.has(prerequisite.name)) return [];
      const starters = [...new Set(await startersOf(unit, sight))];
      if (starters.length === 0 || !starters.every(each => daemons.has(each))) return [];
      return [
        {
          code: 'circular',
          prerequisite: prerequisite.name,
          severity: prerequisite.required && !alternative ? 'error' : 'warning',
          message: `prerequisite ${prerequisite.name} waits for ${unit}, which starts only together with ${starters.join(' and ')}. ${neverMet}`,
          remedy: `remove ${prerequisite.name} from the file, because systemd starts ${unit} when muster starts ${starters[0] ?? unit}`,
        },
      ];
    }),
  );
  return found.flat();
}

/** Units that are resources of the cluster, and that systemd starts at boot as well. */
export async function checkResourceUnits(sight: Sight): Promise<Finding[]> {
  const cib = await readCib(sight.files);
  const found = (cib ? clusterProvides(cib) : []).flatMap(({ by, units }) =>
    units.filter(isUnitName).map(async (unit): Promise<Finding[]> => {
      if ((await sight.unit(unit)).unitFileState !== 'enabled') return [];
      const effect = by.isCloned ? 'before the resources that it needs' : 'on two nodes at once';
      return [
        {
          code: 'resource-enabled',
          severity: by.isCloned ? 'note' : 'warning',
          message: `${unit} is enabled, but the cluster resource ${by.id} (${by.agent}) starts it too. After a boot it may run ${effect}`,
          remedy: `leave its start to the cluster: systemctl disable ${typed(unit)}`,
        },
      ];
    }),
  );
  return (await Promise.all(found)).flat();
}

// Recognises a wait for the socket or port of this node's pcsd. A wait for its unit is a `deadlock`.

const pcsd = 'pcsd.service';

async function isOwnPcsd(spec: ConditionSpec, files: Files): Promise<boolean> {
  switch (spec.kind) {
    case 'unix':
      return /^(\/var)?\/run\/pcsd\.socket$/.test(spec.settings.unix);
    case 'tcp':
      return listensAt(spec.settings.tcp.host, spec.settings.tcp.port, files);
    case 'http': {
      const url = URL.parse(spec.settings.http);
      return url !== null && listensAt(url.hostname.replace(/^\[|\]$/g, ''), Number(url.port), files);
    }
    default:
      return false;
  }
}

async function listensAt(host: string, port: number, files: Files): Promise<boolean> {
  const { values } = await daemonSettings('pcsd', files).catch(() => noSettings);
  if (port !== Number(values.get('PCSD_PORT') ?? 2224)) return false;
  const hostname = (await files.read('/proc/sys/kernel/hostname'))?.trim() ?? '';
  const { names = [], addresses = [] } = nodeNamed(hostname, clusterNodes((await readCorosyncConf(files)) ?? '')) ?? {};
  return ['localhost', '127.0.0.1', '::1', hostname, ...names, ...addresses].includes(host);
}
