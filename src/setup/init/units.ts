/** The units that the cluster needs: those of drop-ins, of resources and of the time daemon. */
import { cibPath, type Resource } from '../../cluster/cib.ts';
import { isBelow, type Provided } from '../../findings/cluster-provides.ts';
import { isSleep } from '../../findings/delays.ts';
import { completeUnitName, isUnitName, mountUnitName, simplifyPath, unitType } from '../../systemd/unit-name.ts';
import {
  exists,
  isEnabled,
  isIdle,
  nameFrom,
  optional,
  type DropIn,
  type Evidence,
  type Part,
  type Proposal,
} from './evidence.ts';
import { readFstab, whyLeftOut, type Mount } from './fstab.ts';

// What somebody once added to the daemons: sleeps are named, and the units that they were made to wait for are taken over.

const starting = new Set(['Requires', 'Wants', 'BindsTo', 'Upholds']);
const ordering = new Set(['After', 'Requisite', 'PartOf', ...starting]);
/** The cluster's own, and what muster sees to by itself. */
const ofTheCluster = /^(corosync|corosync-qdevice|pacemaker|pcsd|sbd|dlm|lvmlockd|muster|dbus|resource-agents-deps)\b/;

/** `onDemand`: units that may be down on a healthy node, so that a wait for them might never end. */
export function dropInPart(evidence: Evidence, provided: readonly Provided[], onDemand: readonly string[]): Part {
  const settings = evidence.dropIns.filter(({ text }) => !/^# Written by muster/.test(text)).flatMap(readSettings);
  const before = settings.filter(({ key, value }) => key === 'ExecStartPre' && value !== '');
  const units = settings.flatMap(setting => unitsOf(setting, evidence));
  const named = units.filter(({ unit }) => !onDemand.includes(unit) && isPrerequisite(unit, evidence, provided));
  const pulledIn = new Set(named.filter(({ starts }) => starts).map(({ unit }) => unit));
  // After= starts nothing.
  const idle = named.filter(({ unit }) => isIdle(evidence, unit) && !pulledIn.has(unit));
  const wanted = named.filter(each => !idle.includes(each));
  const paths = [...new Set(settings.map(({ path }) => path))];
  return {
    heading: 'What your drop-ins have waited for until now.',
    proposals: [...new Map(wanted.map(each => [each.unit, each])).values()].map(each => proposal(each, evidence)),
    remarks: [...before.map(remark), ...idle.map(idleRemark)],
    taken: paths.map(path => {
      const sleeps = before.filter(setting => setting.path === path && isSleep(words(setting.value)));
      const found = wanted.filter(each => each.path === path).map(({ unit }) => unit);
      const told = [...new Set(found), ...sleeps.map(({ value }) => `a sleep (${value})`)];
      return `${path}: ${told.join(', ') || 'nothing to wait for'}`;
    }),
  };
}

interface Setting {
  readonly path: string;
  readonly unit: string;
  readonly key: string;
  readonly value: string;
}

function readSettings({ path, unit, text }: DropIn): Setting[] {
  const lines = text.replaceAll(/\\\n/g, ' ').split('\n');
  return lines.flatMap(line => {
    const [, key, value] = /^\s*([A-Za-z]+)\s*=\s*(.*?)\s*$/.exec(line) ?? [];
    return key === undefined || value === undefined ? [] : [{ path, unit, key, value }];
  });
}

function remark({ path, unit, value }: Setting): string {
  const argv = words(value);
  return isSleep(argv)
    ? `${path} lets ${unit} sleep (${value}). What did it wait for? Name that here, then remove the line there.`
    : `${path} runs ${argv[0] ?? value} before ${unit}. If that waits for something, name it here, then remove the line there.`;
}

interface FoundUnit {
  readonly unit: string;
  readonly path: string;
  /** The drop-in pulls it in, and does not only put it in an order. */
  readonly starts: boolean;
}

function idleRemark({ unit, path }: FoundUnit): string {
  return `${path} names ${unit}, which is not enabled. If something starts it at boot, name it here.`;
}

function unitsOf({ key, value, path }: Setting, { fstab }: Evidence): FoundUnit[] {
  if (key === 'RequiresMountsFor' || key === 'WantsMountsFor') {
    const mounts = readFstab(fstab);
    const under = value.split(/\s+/).flatMap(each => simplifyPath(each) ?? []);
    const found = mounts.filter(mount => under.some(each => each === mount.path || each.startsWith(`${mount.path}/`)));
    return found.flatMap(mount =>
      mount.path === '/' ? [] : [{ unit: mountUnitName(mount.path) ?? '', path, starts: true }],
    );
  }
  if (!ordering.has(key)) return [];
  return value.split(/\s+/).map(unit => ({ unit: completeUnitName(unit), path, starts: starting.has(key) }));
}

function isPrerequisite(name: string, evidence: Evidence, provided: readonly Provided[]): boolean {
  if (!isUnitName(name) || ofTheCluster.test(name)) return false;
  const type = unitType(name) ?? '';
  if (type === 'mount') {
    const mount = mountOf(name, evidence);
    return mount !== undefined && whyLeftOut(mount) === undefined && !provided.some(each => isBelow(mount.path, each));
  }
  const isTemplated = name.includes('@');
  const there = exists(evidence, isTemplated ? name.replace(/@.*\./, '@.') : name);
  return ['service', 'socket', 'path'].includes(type) && there && !provided.some(({ units }) => units.includes(name));
}

function mountOf(unit: string, { fstab }: Evidence): Mount | undefined {
  return readFstab(fstab).find(({ path }) => mountUnitName(path) === unit);
}

function proposal({ unit, path }: FoundUnit, evidence: Evidence): Proposal {
  const why = `named in ${path}`;
  const mount = mountOf(unit, evidence)?.path;
  if (mount !== undefined) return { name: nameFrom(mount.slice(1), 'mount'), fields: { mount }, why };
  // It was started by the daemon's own start, which now comes after it.
  const start = isIdle(evidence, unit) ? { start: true } : {};
  return { name: nameFrom(unit.replace(/\.service$/, ''), 'unit'), fields: { unit, ...start }, why };
}

/** The prefixes of systemd.service(5) are no part of the program's name. */
function words(command: string): string[] {
  const found = [...command.matchAll(/"([^"]*)"|'([^']*)'|(\S+)/g)].map(([, ...parts]) => parts.find(Boolean) ?? '');
  const [program = '', ...rest] = found;
  return [program.replace(/^[-+!:@|]+/, ''), ...rest];
}

// Finds the daemons that resource agents talk to. An agent cannot stop its resource without them, and the node is then fenced.

const docker = 'docker.service';
/** libvirt has one daemon for everything, or one for each driver. They exit when idle, so muster must not wait for them. */
const drivers = ['qemu', 'xen', 'lxc', 'storage', 'network', 'nodedev', 'nwfilter', 'secret', 'proxy'];
const libvirt = ['libvirtd.service', ...drivers.map(driver => `virt${driver}d.service`)];

export function daemonPart(evidence: Evidence, provided: readonly Provided[]): Part {
  const resources = evidence.unitFiles ? (evidence.cib?.resources ?? []) : [];
  const isResource = (unit: string): boolean => provided.some(({ units }) => units.includes(unit));
  const isStarted = (unit: string): boolean =>
    isEnabled(evidence, unit) || isEnabled(evidence, unit.replace(/\.service$/, '.socket'));
  const used = resources.flatMap(resource => [...daemonsOf(resource).filter(isStarted), ...sapUnitsOf(resource)]);
  const units = [...new Set(used)].filter(unit => exists(evidence, unit) && !isResource(unit));
  const awaited = units.filter(unit => unit === docker && isEnabled(evidence, unit));
  const unstarted = resources.map(daemonsOf).filter(any => !any.some(unit => isStarted(unit) || isResource(unit)));
  return {
    heading: "The daemons that the cluster's resources use.",
    proposals: awaited.map(unit => optional({ name: 'docker', fields: { unit }, why: 'enabled on this node' })),
    stopAfterPacemaker: units.filter(unit => !awaited.includes(unit)),
    remarks: [...new Set(unstarted.flatMap(([unit]) => unit ?? []))].map(
      unit => `${unit} is left out, because it is not enabled. Enable it if its resources may run on this node.`,
    ),
    taken: units.length > 0 ? [`${cibPath}: resources use ${units.join(', ')}`] : [],
  };
}

function daemonsOf({ agent }: Resource): readonly string[] {
  if (/^ocf:.*:docker(-compose)?$/.test(agent)) return [docker];
  return /^ocf:.*:VirtualDomain$/.test(agent) ? libvirt : [];
}

/** The agents start these themselves if they are down, so they count even if they are not enabled. */
function sapUnitsOf({ agent, parameters }: Resource): readonly string[] {
  if (!/^ocf:.*:SAP(Instance|StartSrv|Database|Hana\w*)$/.test(agent)) return [];
  const value = (name: string): string => parameters.get(name) ?? '';
  // NW1_ASCS00_host is instance 00 of the system NW1.
  const named = ['InstanceName', 'ERS_InstanceName'].map(name => value(name).replace(/_[^_]*(\d\d)_.*/, '_$1'));
  const instances = [...named, `${value('SID').toUpperCase()}_${value('InstanceNumber')}`];
  return [
    ...instances.filter(instance => /^\w+_\d\d$/.test(instance)).map(instance => `SAP${instance}.service`),
    'saphostagent.service',
    'sapinit.service',
  ];
}

// The daemon that sets the clock: certificates and logs are worth little while it is wrong, a cluster is worth more.

const daemons = [
  'chrony.service',
  'chronyd.service',
  'ntpsec.service',
  'ntpd.service',
  'ntp.service',
  'openntpd.service',
  'timemaster.service',
  'phc2sys.service',
  'systemd-timesyncd.service',
];

export function timePart(evidence: Evidence): Part {
  const unit = daemons.find(name => isEnabled(evidence, name));
  const none = evidence.unitFiles ? 'none is enabled, so nothing waits for the clock' : 'systemd did not say';
  return {
    heading: 'The clock.',
    proposals: unit
      ? [
          {
            name: 'time-daemon',
            fields: { unit, timeout: '1min', required: false },
            why: 'enabled on this node; a cluster with a wrong clock is better than none',
          },
          {
            name: 'clock',
            fields: { clock: 'synchronised', timeout: '1min', required: false },
            why: 'it must agree with its servers',
          },
        ]
      : [],
    remarks: [],
    taken: [`time daemon: ${unit ?? none}`],
  };
}
