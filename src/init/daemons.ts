/** Finds the daemons that resource agents talk to. An agent cannot stop its resource without them, and the node is then fenced. */
import { cibPath, type Resource } from '../cluster/cib.ts';
import type { Provided } from '../plan/cluster-provides.ts';
import { exists, isEnabled, type Evidence } from './evidence.ts';
import { optional, type Part } from './proposal.ts';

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
