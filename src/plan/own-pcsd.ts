/** Recognises a wait for the socket or port of this node's pcsd. A wait for its unit is a `deadlock`. */
import { readCorosyncConf } from '../cluster/corosync-file.ts';
import type { ConditionSpec } from '../conditions/registry.ts';
import { clusterNodes, nodeNamed } from '../conditions/ring-addresses.ts';
import type { Files } from '../ports.ts';
import { daemonSettings, noSettings } from '../systemd/environment-file.ts';

export const pcsd = 'pcsd.service';

export async function isOwnPcsd(spec: ConditionSpec, files: Files): Promise<boolean> {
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
