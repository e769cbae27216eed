/** Knows where Pacemaker looks for the agent of each class. */
import { resolve } from 'node:path';
import type { NodeFacts } from '../../checks/node-facts.ts';
import { isExecutableFile } from '../units/needed-units.ts';

const libraryFolders = ['/usr/lib', '/usr/lib64', '/usr/lib/x86_64-linux-gnu', '/usr/lib/aarch64-linux-gnu'];

/** Returns the possible files of an agent, or none if muster does not know its class. */
export function listResourceAgentPaths(agent: string): string[] {
  const [standard = '', ...names] = agent.split(':');
  const name = names.join('/');
  switch (standard) {
    case 'ocf':
      return [`/usr/lib/ocf/resource.d/${name}`];
    case 'lsb':
    case 'service':
      return [resolve('/etc/init.d', name)];
    case 'nagios':
      return libraryFolders.map(folder => `${folder}/nagios/plugins/${name}`);
    case 'stonith':
      return listFenceAgentPaths(name);
    default:
      return [];
  }
}

/** Besides the usual programs, there are the plugins of Linux-HA, such as `external/sbd` on SLES. */
function listFenceAgentPaths(name: string): string[] {
  const plugins = (file: string) => libraryFolders.map(folder => `${folder}/stonith/plugins/${file}`);
  return name.includes('/') ? plugins(name) : [`/usr/sbin/${name}`, ...plugins(`stonith2/${name}.so`)];
}

export async function isAgentFileUsable(path: string, node: NodeFacts): Promise<boolean> {
  return path.endsWith('.so') ? (await node.files.type(path)) === 'file' : isExecutableFile(path, node);
}
