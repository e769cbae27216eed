/** The rings and the fence devices. */
import { cibPath, pacemakerFlag, type Resource } from '../../cluster/cib.ts';
import {
  bindNetworks,
  clusterNodes,
  confSections,
  ringAddressesByName,
  usualConf,
} from '../../cluster/corosync-conf.ts';
import { isInNetwork } from '../../kinds/ip.ts';
import { canonicalAddress } from '../../lib/ip-address.ts';
import { authkeyPath, isRemoteNode, nameFrom, thingOf, type Evidence, type Part, type Proposal } from './evidence.ts';

// What corosync.conf says of this node: its ring addresses, and the host of the quorum device.

const ringHeading = 'The ring addresses. corosync sees no other node until one of them is there.';
const qnetdPort = 5403;

export function ringPart(evidence: Evidence): Part {
  const { corosyncConf: conf, hostname } = evidence;
  if (isRemoteNode(evidence)) return remotePart(evidence);
  if (conf === undefined) {
    const remark = `${usualConf} does not exist yet. Set up the cluster, then write a prerequisite for each ring address.`;
    return { heading: ringHeading, proposals: [], remarks: [remark], taken: [`${usualConf}: missing`] };
  }
  const nodes = clusterNodes(conf);
  const written = ownAddresses(evidence, conf);
  const rings = written.flatMap((text, number) => {
    const address = literal(text, evidence.hosts);
    return address === undefined ? [] : [{ address, number }];
  });
  const addresses = rings.map(({ address }) => address);
  const named = written.filter(text => literal(text, evidence.hosts) === undefined);
  const unknown = `${usualConf} has no node named ${hostname}. Write the ring address of this node yourself.`;
  const names = nodes.map(({ name }) => name).join(', ');
  return {
    heading: ringHeading,
    proposals: [...rings.map(({ address, number }) => ring(address, number, nodes.length > 0)), ...quorumDevice(conf)],
    remarks: [
      ...(written.length === 0 ? [unknown] : []),
      ...named.map(name => `The ring address ${name} is a name. muster waits until it resolves.`),
    ],
    taken: [`${usualConf}: nodes ${names || 'none'}; ring addresses of this node: ${addresses.join(', ') || 'none'}`],
  };
}

/** It has no ring: members of the cluster connect to it. */
function remotePart({ hasAuthkey }: Evidence): Part {
  const missing = `${authkeyPath} does not exist yet. Copy it from a cluster node, or the cluster cannot connect.`;
  return {
    heading: 'This is a remote node. It runs pacemaker_remote, and the cluster nodes connect to it on TCP port 3121.',
    proposals: [],
    remarks: [
      ...(hasAuthkey ? [] : [missing]),
      'Write the address that they use, such as network: { address: 10.0.0.5 }, and what the resources on this node need.',
    ],
    taken: [`${usualConf}: missing, but pacemaker_remote.service exists, so this is a remote node`],
  };
}

/**
 * By the node's name, as corosync does; else by an address that is here now. Without a nodelist, corosync 2 takes the
 * address in the network of each `bindnetaddr`.
 */
function ownAddresses({ hostname, interfaces, ownAddresses: here }: Evidence, conf: string): readonly string[] {
  if (clusterNodes(conf).length === 0) {
    return bindNetworks(conf).flatMap(network => {
      const own = here.find(({ local }) => local === network) ?? here.find(address => isInNetwork(address, network));
      return own?.local ?? [];
    });
  }
  const byName = ringAddressesByName(conf, hostname);
  if (byName.length > 0) return byName;
  const own = clusterNodes(conf).find(node =>
    node.addresses.some(each => interfaces.has(canonicalAddress(each) ?? '')),
  );
  return own?.addresses ?? [];
}

/** One ring is enough for corosync: the others are worth a minute. */
function ring(address: string, number: number, isListed: boolean): Proposal {
  const why = isListed
    ? `ring${number}_addr of this node in corosync.conf`
    : `the address of this node in the network of ring ${number} (bindnetaddr in corosync.conf)`;
  const extra = number === 0 ? {} : { timeout: '1min', required: false };
  return { name: `ring${number}`, fields: { address, ...extra }, why };
}

function literal(text: string, hosts: string): string | undefined {
  // The number of an interface may change with the next boot, so the address is taken without its `%…`.
  const address = canonicalAddress(text.replace(/%.*/, ''));
  if (address !== undefined) return address;
  const lines = hosts.split('\n').map(line => line.replace(/#.*/, '').trim().split(/\s+/));
  const known = lines.flatMap(([found = '', ...names]) =>
    names.includes(text) ? (canonicalAddress(found) ?? []) : [],
  );
  return known.find(each => !/^(127\.|::1$)/.test(each));
}

function quorumDevice(conf: string): Proposal[] {
  const device = confSections(conf).find(({ path }) => path === 'quorum.device.net')?.values;
  const host = device?.get('host');
  if (host === undefined) return [];
  const port = device?.get('port') ?? String(qnetdPort);
  const target = `${host.includes(':') ? `[${host}]` : host}:${port}`;
  return [
    {
      name: 'qdevice-host',
      fields: { tcp: target, timeout: '1min', required: false },
      why: 'the host of the quorum device in corosync.conf',
    },
  ];
}

// The addresses of fence devices, by the CIB: a node that cannot reach them cannot fence, and a cluster that cannot fence does not recover.

const fencingHeading =
  'The fence devices. A node that cannot reach them cannot fence, so muster waits a minute for them, and then starts anyway.';
/** As the agents of fence-agents call it, old names last. */
const addressNames = ['ip', 'ipaddr', 'ipaddress', 'host', 'hostname'];
/** IPMI and SNMP speak UDP, whatever their port. */
const withoutTcp =
  /fence_(ipmilan|idrac|ilo3|ilo4|ilo5|imm|ipmilanplus|\w+_snmp|ifmib|cisco_mds|ibmblade|intelmodular|emerson|ipdu|lindypdu)$/;

export function fencingPart({ cib, hostname }: Evidence): Part {
  // The second name is that of Pacemaker 3.0.2.
  const enabled = ['stonith-enabled', 'fencing-enabled'].every(
    name => pacemakerFlag(cib?.options.get(name) ?? '') !== false,
  );
  const devices = enabled ? (cib?.resources ?? []).filter(({ agent }) => agent.startsWith('stonith:')) : [];
  const proposals = devices.filter(device => !isOfThisNode(device, hostname)).flatMap(reach);
  const found = proposals.map(thingOf);
  const taken = found.length > 0 ? [`${cibPath}: fence devices at ${found.join(', ')}`] : [];
  return { heading: fencingHeading, proposals, remarks: [], taken };
}

/** No node fences itself. */
function isOfThisNode({ parameters }: Resource, hostname: string): boolean {
  const listed =
    parameters
      .get('pcmk_host_list')
      ?.split(/[\s,;]+/)
      .filter(Boolean) ?? [];
  const mapped = [...(parameters.get('pcmk_host_map') ?? '').matchAll(/([^\s;:=]+)[:=]/g)].map(([, host]) => host);
  const hosts = [...listed, ...mapped];
  return hosts.length > 0 && hosts.every(host => host === hostname);
}

function reach({ id, agent, parameters }: Resource): Proposal[] {
  const host = addressNames.map(name => parameters.get(name)).find(value => value !== undefined && value !== '');
  // An address or a name, and nothing else: some agents take a whole URL, or several.
  if (host === undefined || !(canonicalAddress(host) !== undefined || /^[A-Za-z0-9][A-Za-z0-9.-]*$/.test(host)))
    return [];
  const port = parameters.get('ipport') ?? '';
  const target = host.includes(':') ? `[${host}]` : host;
  const kind = /^\d+$/.test(port) && !withoutTcp.test(agent) ? { tcp: `${target}:${port}` } : { ping: host };
  return [
    {
      name: nameFrom(`fence-${id.replace(/^(fence|stonith|st)[-_]/, '')}`, 'fence'),
      fields: { ...kind, timeout: '1min', required: false },
      why: `the address of the fence device ${id}`,
    },
  ];
}
