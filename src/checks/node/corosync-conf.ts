/** Checks whether the quorum settings and ring addresses in corosync.conf can work, and fit the prerequisites file. */
import { clusterNodes, quorumOptions, readCorosyncConf, usualConf } from '../../cluster/corosync-conf.ts';
import { addressesInHosts } from '../../cluster/host-names.ts';
import { addQuorumDevice, addQuorumProvider, correctHosts } from '../../cluster/remedies.ts';
import { corosync, pacemaker, qdevice } from '../../cluster/units.ts';
import { isLoopback } from '../../lib/ip-address.ts';
import { shortList } from '../../lib/text.ts';
import type { Finding } from '../../messages/findings.ts';
import type { NodeFacts } from '../node-facts.ts';
import { cannotKnowEffect, combine, failed, notApplicable, passed, passedWith, type Outcome } from '../outcome.ts';
import { down } from '../result.ts';

/**
 * Reports a corosync.conf without a valid quorum provider. corosync starts if the provider is missing, but pacemaker's
 * controller then exits again and again.
 */
export async function checkQuorumProvider({ services, files }: NodeFacts): Promise<Outcome> {
  if (!services.includes(corosync) || !services.includes(pacemaker)) return notApplicable;
  const conf = await readCorosyncConf(files);
  if (conf === undefined) return notApplicable;
  const { provider } = quorumOptions(conf);
  if (provider === 'corosync_votequorum') return passed;

  const message = provider
    ? `corosync.conf names the quorum provider ${provider}, which corosync does not have, so corosync does not start`
    : 'corosync.conf has no quorum provider. corosync starts without one, but pacemaker does not join such a cluster';
  const remedy = `${addQuorumProvider}; with two nodes, also add \`two_node: 1\``;
  return failed({ code: 'quorum-provider', severity: 'error', message, remedy, nextBoot: down });
}

/**
 * Reports `requireQuorum: true` in muster.yaml together with wait_for_all in corosync.conf. The first node to boot has
 * no quorum until it has seen all others, so muster would report a healthy node as failed.
 */
export async function checkRequireQuorum(node: NodeFacts): Promise<Finding[]> {
  const { requireQuorum, attempts, onFailure } = node.config.stack;
  if (!requireQuorum || !(await node.quorum()).waitForAll) return [];

  const wouldStop = attempts > 1 || onFailure === 'stop';
  const consequence = wouldStop
    ? 'muster does not restart it for that, whatever attempts: and onFailure: say'
    : 'its run fails although nothing is wrong';
  const message = `requireQuorum: true conflicts with wait_for_all in corosync.conf, which two_node implies. The first node to boot has no quorum until it has seen all others, and ${consequence}`;
  const remedy = 'remove requireQuorum: from the file. The report always says whether the node is quorate';
  return [{ code: 'require-quorum', severity: wouldStop ? 'error' : 'warning', message, remedy }];
}

/** Checks that `services:` in muster.yaml lists corosync-qdevice if, and only if, corosync.conf has a quorum device. */
export async function checkQuorumDevice(node: NodeFacts): Promise<Outcome> {
  if (!node.services.includes(corosync)) return notApplicable;
  const { hasDevice, hasTwoNode } = await node.quorum();
  if (hasDevice && hasTwoNode) {
    const message = 'corosync.conf has both two_node and a quorum device. corosync refuses that, and does not start';
    const remedy = `remove two_node from the quorum section of ${usualConf} on all nodes`;
    return failed({ code: 'quorum-device', severity: 'error', message, remedy, nextBoot: down });
  }

  if (hasDevice === node.services.includes(qdevice)) return passed;
  const message = hasDevice
    ? 'corosync.conf has a quorum device, but services: lacks corosync-qdevice. Without the vote of the device, this node loses quorum sooner'
    : 'services: has corosync-qdevice, but corosync.conf has no quorum device, so corosync-qdevice exits at once';
  const remedy = hasDevice
    ? 'add corosync-qdevice to services: between corosync and pacemaker, or remove services: from the file, because the default includes it'
    : `remove corosync-qdevice from services:, or ${addQuorumDevice}`;
  return passedWith({ code: 'quorum-device', severity: 'warning', message, remedy });
}

/**
 * Reports loopback ring addresses, which no other node can reach. The sample corosync.conf of Debian's package has one.
 */
export async function checkRingLoopback({ services, files }: NodeFacts): Promise<Outcome> {
  if (!services.includes(corosync)) return notApplicable;

  const nodes = clusterNodes((await readCorosyncConf(files)) ?? '');
  const addresses = nodes.flatMap(member =>
    member.addresses
      .filter(address => isLoopback(address) || address.toLowerCase() === 'localhost')
      .map(address => `${address} (${member.name})`),
  );
  if (addresses.length > 0) {
    const message = `corosync.conf has the ring address ${shortList(addresses)}, which no other node can reach. This looks like the sample file of the package`;
    const remedy =
      'set up the cluster: pcs cluster setup NAME NODE NODE; or write the real ring addresses into /etc/corosync/corosync.conf on all nodes';
    return passedWith({ code: 'ring-loopback', severity: 'warning', message, remedy });
  }

  // A cluster of one node needs no other address.
  if (nodes.length < 2) return notApplicable;
  const hosts = (await files.read('/etc/hosts')) ?? '';
  const names = nodes.flatMap(member => member.addresses);
  const parts = names.map(name => {
    const address = addressesInHosts(name, hosts).find(isLoopback);
    if (address === undefined) return passed;
    const message = `/etc/hosts gives the ring name ${name} the address ${address}, which no other node can reach`;
    return cannotKnowEffect({ code: 'ring-loopback', severity: 'warning', message, remedy: correctHosts });
  });
  return combine(parts);
}
