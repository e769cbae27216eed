/** The rings and the fence devices. */
import { cibPath, type Resource } from '../../cluster/cib.ts';
import { bindNetworks, clusterNodes, confSections, nodeNamed, usualConf } from '../../cluster/corosync-conf.ts';
import { addressesInHosts, isFencingOn } from '../../findings/cluster.ts';
import { isInNetwork } from '../../kinds/ip.ts';
import { canonicalAddress, isLoopback } from '../../lib/ip-address.ts';
import {
  authkeyPath,
  hostAndPort,
  nameFrom,
  optional,
  thingOf,
  type Evidence,
  type Part,
  type Proposal,
} from './evidence.ts';

/** What corosync.conf says of this node: its ring addresses, and the host of the quorum device. */
export function ringPart(evidence: Evidence): Part {
  const { corosyncConf: conf, hostname, hosts } = evidence;
  const heading = 'The ring addresses. corosync sees no other node until one of them is there.';
  if (conf === undefined) {
    const remark = `${usualConf} does not exist yet. Set up the cluster, then write a prerequisite for each ring address.`;
    return { heading, proposals: [], remarks: [remark], taken: [`${usualConf}: missing`] };
  }
  const nodes = clusterNodes(conf).map(({ name }) => name);
  const written = ringAddresses(evidence, conf);
  const rings = written.flatMap((text, number) => {
    const address = literal(text, hosts);
    if (address === undefined) return [];
    const byNetwork = `the address of this node in the network of ring ${number} (bindnetaddr in corosync.conf)`;
    const why = nodes.length > 0 ? `ring${number}_addr of this node in corosync.conf` : byNetwork;
    const ring = { name: `ring${number}`, fields: { address }, why };
    // One ring is enough for corosync: the others are worth a minute.
    return number === 0 ? ring : optional(ring);
  });
  const named = written.filter(text => literal(text, hosts) === undefined);
  const remarks = named.map(name => `The ring address ${name} is a name. muster waits until it resolves.`);
  if (written.length === 0)
    remarks.push(`${usualConf} has no node named ${hostname}. Write the ring address of this node yourself.`);
  const taken = `${usualConf}: nodes ${nodes.join(', ') || 'none'}; ring addresses of this node: ${rings.map(thingOf).join(', ') || 'none'}`;
  return { heading, proposals: [...rings, ...quorumDevice(conf)], remarks, taken: [taken] };
}

/** A remote node has no ring: members of the cluster connect to it. */
export function remotePart({ hasAuthkey }: Evidence): Part {
  const missing = `${authkeyPath} does not exist yet. Copy it from a cluster node, or the cluster cannot connect.`;
  const advice =
    'Write the address that they use, such as network: { address: 10.0.0.5 }, and what the resources on this node need.';
  return {
    heading: 'This is a remote node. It runs pacemaker_remote, and the cluster nodes connect to it on TCP port 3121.',
    proposals: [],
    remarks: hasAuthkey ? [advice] : [missing, advice],
    taken: [`${usualConf}: missing, but pacemaker_remote.service exists, so this is a remote node`],
  };
}

function ringAddresses({ hostname, ownAddresses }: Evidence, conf: string): readonly string[] {
  const nodes = clusterNodes(conf);
  const here = (address: string | undefined) => ownAddresses.find(({ local }) => local === address);
  // Without a nodelist, corosync 2 takes the address in the network of each `bindnetaddr`.
  const inNetwork = (network: string) => here(network) ?? ownAddresses.find(own => isInNetwork(own, network));
  if (nodes.length === 0) return bindNetworks(conf).flatMap(network => inNetwork(network)?.local ?? []);
  // By the node's name, as corosync does; else by an address that is here now.
  const byName = nodeNamed(hostname, nodes)?.addresses ?? [];
  if (byName.length > 0) return byName;
  return nodes.find(({ addresses }) => addresses.some(each => here(canonicalAddress(each))))?.addresses ?? [];
}

function literal(text: string, hosts: string): string | undefined {
  const known = () => addressesInHosts(text, hosts).flatMap(each => canonicalAddress(each) ?? []);
  // The number of an interface may change with the next boot, so the address is taken without its `%…`.
  return canonicalAddress(text.replace(/%.*/, '')) ?? known().find(each => !isLoopback(each));
}

const qnetdPort = '5403';

function quorumDevice(conf: string): Proposal[] {
  const device = confSections(conf).find(({ path }) => path === 'quorum.device.net')?.values;
  const host = device?.get('host');
  if (host === undefined) return [];
  const tcp = hostAndPort(host, device?.get('port') ?? qnetdPort);
  return [optional({ name: 'qdevice-host', fields: { tcp }, why: 'the host of the quorum device in corosync.conf' })];
}

/** As the agents of fence-agents call it, old names last. */
const addressNames = ['ip', 'ipaddr', 'ipaddress', 'host', 'hostname'];
/** IPMI and SNMP speak UDP, whatever their port. */
const withoutTcp =
  /fence_(ipmilan|idrac|ilo3|ilo4|ilo5|imm|ipmilanplus|\w+_snmp|ifmib|cisco_mds|ibmblade|intelmodular|emerson|ipdu|lindypdu)$/;

/** The addresses of the fence devices in the CIB. A cluster that cannot fence does not recover. */
export function fencingPart({ cib, hostname }: Evidence): Part {
  const heading =
    'The fence devices. A node that cannot reach them cannot fence, so muster waits a minute for them, and then starts anyway.';
  const devices = cib && isFencingOn(cib) ? cib.resources.filter(({ agent }) => agent.startsWith('stonith:')) : [];
  const proposals = devices.filter(device => !isOfThisNode(device, hostname)).flatMap(reach);
  const found = proposals.map(thingOf).join(', ');
  return { heading, proposals, taken: found ? [`${cibPath}: fence devices at ${found}`] : [] };
}

/** No node fences itself. */
function isOfThisNode({ parameters }: Resource, hostname: string): boolean {
  const listed = parameters.get('pcmk_host_list')?.match(/[^\s,;]+/g) ?? [];
  const hosts = [...listed, ...(parameters.get('pcmk_host_map')?.match(/[^\s;:=]+(?=[:=])/g) ?? [])];
  return hosts.length > 0 && hosts.every(host => host === hostname);
}

function reach({ id, agent, parameters }: Resource): Proposal[] {
  const host = addressNames.map(name => parameters.get(name)).find(Boolean) ?? '';
  // An address or a name, and nothing else: some agents take a whole URL, or several.
  if (canonicalAddress(host) === undefined && !/^[A-Za-z0-9][A-Za-z0-9.-]*$/.test(host)) return [];
  const port = parameters.get('ipport') ?? '';
  const fields = /^\d+$/.test(port) && !withoutTcp.test(agent) ? { tcp: hostAndPort(host, port) } : { ping: host };
  const name = nameFrom(`fence-${id.replace(/^(fence|stonith|st)[-_]/, '')}`, 'fence');
  return [optional({ name, fields, why: `the address of the fence device ${id}` })];
}
