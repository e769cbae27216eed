/** Checks whether the quorum settings and ring addresses in corosync.conf can work, and fit the prerequisites file. */
import {
  defaultCorosyncConfPath,
  parseCorosyncNodes,
  parseQuorumOptions,
  readCorosyncConf,
} from '../../cluster/corosync-conf.ts';
import { findAddressesInHostsFile } from '../../cluster/host-names.ts';
import { addQuorumDeviceRemedy, addQuorumProviderRemedy, loopbackHostsEntryRemedy } from '../../cluster/remedies.ts';
import { corosync, pacemaker, qdevice } from '../../cluster/unit-names.ts';
import { isLoopback } from '../../lib/ip-address.ts';
import type { Finding } from '../../lib/messages/findings/findings.ts';
import { formatShortList } from '../../lib/text/phrasing.ts';
import type { NodeFacts } from '../checks/node-facts.ts';
import { staysDownEffect } from '../checks/result.ts';
import {
  checkNotApplicable,
  checkPassed,
  combineCheckOutcomes,
  failedWithAlarms,
  inconclusiveWithFinding,
  passedWithAdvice,
  type CheckOutcome,
} from '../next-boot/check-outcome.ts';

/**
 * Reports a corosync.conf without a valid quorum provider. corosync starts if the provider is missing, but pacemaker's
 * controller then exits again and again.
 */
export async function checkQuorumProvider({ services, files }: NodeFacts): Promise<CheckOutcome> {
  if (!services.includes(corosync) || !services.includes(pacemaker)) return checkNotApplicable;
  const conf = await readCorosyncConf(files);
  if (conf === undefined) return checkNotApplicable;
  const { provider } = parseQuorumOptions(conf);
  if (provider === 'corosync_votequorum') return checkPassed;

  const message = provider
    ? `corosync.conf names the quorum provider ${provider}, which corosync does not have, so corosync does not start`
    : 'corosync.conf has no quorum provider. corosync starts without one, but pacemaker does not join such a cluster';
  const remedy = `${addQuorumProviderRemedy}; with two nodes, also add \`two_node: 1\``;
  return failedWithAlarms({ code: 'quorum-provider', severity: 'error', message, remedy, nextBoot: staysDownEffect });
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
export async function checkQuorumDevice(node: NodeFacts): Promise<CheckOutcome> {
  if (!node.services.includes(corosync)) return checkNotApplicable;
  const { hasDevice, hasTwoNode } = await node.quorum();
  if (hasDevice && hasTwoNode) {
    const message = 'corosync.conf has both two_node and a quorum device. corosync refuses that, and does not start';
    const remedy = `remove two_node from the quorum section of ${defaultCorosyncConfPath} on all nodes`;
    return failedWithAlarms({ code: 'quorum-device', severity: 'error', message, remedy, nextBoot: staysDownEffect });
  }

  if (hasDevice === node.services.includes(qdevice)) return checkPassed;
  const message = hasDevice
    ? 'corosync.conf has a quorum device, but services: lacks corosync-qdevice. Without the vote of the device, this node loses quorum sooner'
    : 'services: has corosync-qdevice, but corosync.conf has no quorum device, so corosync-qdevice exits at once';
  const remedy = hasDevice
    ? 'add corosync-qdevice to services: between corosync and pacemaker, or remove services: from the file, because the default includes it'
    : `remove corosync-qdevice from services:, or ${addQuorumDeviceRemedy}`;
  return passedWithAdvice({ code: 'quorum-device', severity: 'warning', message, remedy });
}

/**
 * Reports loopback ring addresses, which no other node can reach. The sample corosync.conf of Debian's package has one.
 */
export async function checkRingLoopback({ services, files }: NodeFacts): Promise<CheckOutcome> {
  if (!services.includes(corosync)) return checkNotApplicable;

  const nodes = parseCorosyncNodes((await readCorosyncConf(files)) ?? '');
  const addresses = nodes.flatMap(member =>
    member.addresses
      .filter(address => isLoopback(address) || address.toLowerCase() === 'localhost')
      .map(address => `${address} (${member.name})`),
  );
  if (addresses.length > 0) {
    const message = `corosync.conf has the ring address ${formatShortList(addresses)}, which no other node can reach. This looks like the sample file of the package`;
    const remedy =
      'set up the cluster: pcs cluster setup NAME NODE NODE; or write the real ring addresses into /etc/corosync/corosync.conf on all nodes';
    return passedWithAdvice({ code: 'ring-loopback', severity: 'warning', message, remedy });
  }

  // A cluster of one node needs no other address.
  if (nodes.length < 2) return checkNotApplicable;
  const hosts = (await files.read('/etc/hosts')) ?? '';
  const names = nodes.flatMap(member => member.addresses);
  const parts = names.map(name => {
    const address = findAddressesInHostsFile(name, hosts).find(isLoopback);
    if (address === undefined) return checkPassed;
    const message = `/etc/hosts gives the ring name ${name} the address ${address}, which no other node can reach`;
    return inconclusiveWithFinding({
      code: 'ring-loopback',
      severity: 'warning',
      message,
      remedy: loopbackHostsEntryRemedy,
    });
  });
  return combineCheckOutcomes(parts);
}
