import { readCorosyncConf } from '../../cluster/corosync-file.ts';
import { correctHosts } from '../../cluster/remedies.ts';
import { clusterNodes, type ClusterNode } from '../../conditions/ring-addresses.ts';
import { shortList } from '../../lib/short-list.ts';
import type { Finding } from '../finding.ts';
import type { Sight } from '../sight.ts';

/** Debian's corosync package installs a corosync.conf with a loopback address, which no other node can reach. */
export async function checkRingLoopback({ config, files }: Sight): Promise<Finding[]> {
  if (!config.services.some(({ unit }) => unit === 'corosync.service')) return [];
  const conf = await readCorosyncConf(files);
  const nodes = clusterNodes(conf ?? '').filter(({ addresses }) => addresses.some(isLoopback));
  if (nodes.length === 0) return byHosts(clusterNodes(conf ?? ''), files);
  const addresses = nodes.flatMap(node =>
    node.addresses.filter(isLoopback).map(address => `${address} (${node.name})`),
  );
  return [
    {
      code: 'ring-loopback',
      severity: 'warning',
      message: `corosync.conf has the ring address ${shortList(addresses)}, which no other node can reach. This looks like the sample file of the package`,
      remedy:
        'set up the cluster: pcs cluster setup NAME NODE NODE; or write the real ring addresses into /etc/corosync/corosync.conf on all nodes',
    },
  ];
}

/** A cluster of one node needs no other address. */
async function byHosts(nodes: readonly ClusterNode[], files: Sight['files']): Promise<Finding[]> {
  if (nodes.length < 2) return [];
  const hosts = ((await files.read('/etc/hosts')) ?? '').toLowerCase().split('\n');
  const lines = hosts.map(line => line.replace(/#.*/, '').trim().split(/\s+/));
  return nodes
    .flatMap(({ addresses }) => addresses)
    .flatMap((name): Finding[] => {
      const [address] =
        lines.find(([first = '', ...names]) => isLoopback(first) && names.includes(name.toLowerCase())) ?? [];
      if (address === undefined) return [];
      const message = `/etc/hosts gives the ring name ${name} the address ${address}, which no other node can reach`;
      return [{ code: 'ring-loopback', severity: 'warning', message, remedy: correctHosts }];
    });
}

function isLoopback(address: string): boolean {
  return /^(127\.\d+\.\d+\.\d+|::1|localhost)$/i.test(address);
}
