/** A node whose corosync runs together with that of n2, and whose address comes from networkd. */
import { defaultCorosyncConfPath } from '../../../../src/cluster/corosync-conf.ts';
import { quorum, type Setup } from './running-node.ts';

export const key = '/etc/corosync/authkey';
export const networkFile = '/etc/systemd/network/ring.network';
export const network = '[Match]\nName=eth0\n[Network]\nAddress=10.77.0.11/24\n';

const node = (id: number): string => `node {\nname: n${id}\nnodeid: ${id}\nring0_addr: 10.77.0.1${id}\n}\n`;
export const conf = `totem {\ncluster_name: lab\nsecauth: on\n}\nnodelist {\n${node(1)}${node(2)}}\n${quorum}`;

const member = (id: number): string => `nodelist.node.${id - 1}.name (str) = n${id}
nodelist.node.${id - 1}.nodeid (u32) = ${id}
nodelist.node.${id - 1}.ring0_addr (str) = 10.77.0.1${id}
runtime.members.${id}.config_version (u64) = 5
runtime.members.${id}.ip (str) = r(0) ip(10.77.0.1${id})
runtime.members.${id}.status (str) = joined
`;
export const cmap = `totem.cluster_name (str) = lab\ntotem.secauth (str) = on\nruntime.votequorum.this_node_id (u32) = 1\n${member(1)}${member(2)}`;

export const ring: Setup = {
  enabled: ['systemd-networkd.service'],
  links: { eth0: ['10.77.0.11'] },
  files: { [defaultCorosyncConfPath]: conf, [key]: 'secret', [networkFile]: network, '/sys/class/net/eth0/device': '' },
  commands: { 'corosync-cmapctl': { stdout: cmap }, 'ip route get': { stdout: '10.77.0.12 dev eth0 src 10.77.0.11' } },
};

export const socketLine = (address: string, program = 'corosync'): string =>
  `UNCONN 0      0      ${address} 0.0.0.0:* users:(("${program}",pid=7,fd=28))\n`;

/** The answers after a good reload. `keys` are further lines of corosync-cmapctl, which override earlier ones. */
export function afterReload(keys = ''): NonNullable<Setup['commands']> {
  const reload = 'config.totemconfig_reload_in_progress (u8) = 0\nconfig.reload_status (i32) = 1\n';
  return {
    'corosync-cmapctl': { stdout: cmap + reload + keys },
    'corosync-cfgtool -s': { stdout: 'Local node ID 1, transport knet\n' },
    'ss --no-header --numeric --processes --all --udp': { stdout: socketLine('10.77.0.11:5405') },
  };
}
