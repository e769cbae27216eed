/** Puts the disks, nodes and servers of this cluster into the commands of a remedy. */
import { parseCorosyncConfSections, parseCorosyncNodes, readCorosyncConf } from '../../cluster/corosync-conf.ts';
import { adaptCommandsToNode } from '../../cluster/remedies.ts';
import { listSbdDisks } from '../../cluster/sbd.ts';
import { logErrorAndUse } from '../../lib/debug-log.ts';
import { canonicalizeIpAddress } from '../../lib/ip-address.ts';
import { shellQuote } from '../../lib/text/shell-quote.ts';
import { findLocalNodeByHostname } from '../../prerequisites/shared/corosync/nodes.ts';
import type { Ports } from '../../system/ports.ts';
import { readDaemonEnvironmentFile } from '../../system/systemd/environment-file.ts';

/**
 * Pairs each placeholder in a suggested command, such as DEVICE in `sbd -d DEVICE`, with a function that looks up its
 * value on this node.
 */
const placeholders: readonly (readonly [RegExp, (ports: Ports) => Promise<string[]>])[] = [
  [/(?<=\bsbd )-d DEVICE/g, sbdDisks],
  [/(?<=\bping (?:-M do -s \d+ )?)ADDRESS/g, peerAddress],
  [/(?<=\bgetent ahosts )NAME/g, ringNames],
  [/(?<=\bnc -vz )HOST 5403/g, quorumServer],
];

/** Fills in the placeholders of a remedy, and never rejects. A placeholder stays if muster cannot find its value. */
export async function fillRemedyPlaceholders(remedy: string, ports: Ports): Promise<string> {
  let text = remedy;
  for (const [placeholder, lookUp] of placeholders) {
    const values = text.search(placeholder) < 0 ? [] : await lookUp(ports).catch(logErrorAndUse([]));
    if (values.length > 0) text = text.replaceAll(placeholder, () => values.map(shellQuote).join(' '));
  }
  return adaptCommandsToNode(text, ports.files);
}

async function sbdDisks({ files }: Ports): Promise<string[]> {
  return listSbdDisks((await readDaemonEnvironmentFile('sbd', files)).values).flatMap(disk => ['-d', disk]);
}

async function peerAddress(ports: Ports): Promise<string[]> {
  const nodes = parseCorosyncNodes((await readCorosyncConf(ports.files)) ?? '');
  const own = await findLocalNodeByHostname(nodes, ports);
  return own === undefined ? [] : (nodes.find(node => node !== own)?.addresses.slice(0, 1) ?? []);
}

async function ringNames({ files }: Ports): Promise<string[]> {
  const addresses = parseCorosyncNodes((await readCorosyncConf(files)) ?? '').flatMap(node => node.addresses);
  return addresses.filter(address => canonicalizeIpAddress(address) === undefined);
}

async function quorumServer({ files }: Ports): Promise<string[]> {
  const net = parseCorosyncConfSections((await readCorosyncConf(files)) ?? '').find(
    ({ path }) => path === 'quorum.device.net',
  );
  const host = net?.values.get('host');
  return host === undefined ? [] : [host, net?.values.get('port') ?? '5403'];
}
