/** Two nodes as pcs sets them up, with a firewall and three resources. A network manager gives n1 its ring address. */
import { randomBytes } from 'node:crypto';
import type { LabNode } from '../../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../../harnesses/lab/lab.ts';
import { group, set } from '../../../../support/cib-configuration.ts';
import { awaitRunning, configure, sh } from '../../../lab/support/cluster/resource-site.ts';
import { addUnit, deploy } from '../../../lab/support/site.ts';

export type Manager = keyof typeof managers;

const managers = {
  networkd: {
    units: ['systemd-networkd', 'nftables'],
    path: '/etc/systemd/network/10-host0.network',
    mode: 0o644,
    text: '[Match]\nName=host0\n\n[Network]\nAddress=10.77.0.11/24\n',
  },
  NetworkManager: {
    units: ['NetworkManager', 'firewalld'],
    path: '/etc/NetworkManager/system-connections/ring.nmconnection',
    mode: 0o600,
    text: `[connection]\nid=ring\nuuid=5f0c1c3e-6d0a-4b53-9a57-0d4a3c7e2b11\ntype=ethernet\ninterface-name=host0\n
[ipv4]\nmethod=manual\naddress1=10.77.0.11/24\n\n[ipv6]\nmethod=disabled\n`,
  },
  netplan: {
    units: ['nftables'],
    path: '/etc/netplan/50-ring.yaml',
    mode: 0o600,
    text: 'network:\n  version: 2\n  ethernets:\n    host0:\n      addresses: [10.77.0.11/24]\n',
  },
  ifupdown: {
    units: ['networking', 'nftables'],
    path: '/etc/network/interfaces',
    mode: 0o644,
    text: 'source /etc/network/interfaces.d/*\n\nauto lo\niface lo inet loopback\n\nauto host0\niface host0 inet static\n    address 10.77.0.11/24\n',
  },
};

const member = (id: number): string =>
  `    node {\n        ring0_addr: n${id}\n        name: n${id}\n        nodeid: ${id}\n    }\n`;

const files: Readonly<Record<string, string>> = {
  '/etc/corosync/corosync.conf': `totem {
    version: 2
    cluster_name: lab
    transport: knet
    crypto_cipher: aes256
    crypto_hash: sha256
}

nodelist {
${member(1)}${member(2)}}

quorum {
    provider: corosync_votequorum
    two_node: 1
}

logging {
    to_logfile: yes
    logfile: /var/log/corosync/corosync.log
    to_syslog: yes
}
`,
  '/etc/nftables.conf': `flush ruleset
table inet filter {
    chain input {
        type filter hook input priority 0; policy drop;
        iif lo accept
        ct state established,related accept
        meta l4proto { icmp, ipv6-icmp } accept
        tcp dport { 22, 2224 } accept
        udp dport 5405 accept
    }
}
`,
  '/etc/firewalld/zones/public.xml': '<zone><service name="ssh"/><service name="high-availability"/></zone>\n',
  '/etc/fstab': '/var/lib/data /srv/data none bind,nofail 0 0\n',
  '/var/lib/data/marker': '',
  '/var/lib/shared/index.html': '',
  '/srv/www/.keep': '',
  '/etc/systemd/system/web.service':
    '[Service]\nExecStart=/usr/bin/nc -l -k 8080\n[Install]\nWantedBy=multi-user.target\n',
};

/** The short times only show sooner that a node stays down. */
const config = `version: 1
deadline: 20s
bootWait: 20s
services: [corosync, { unit: pacemaker, readyTimeout: 30s }]
prerequisites:
  data: { mount: /srv/data }
  store: { unit: store.service }
`;

const agent = (id: string, type: string, parameters: Record<string, string>): string =>
  `<primitive id="${id}" class="ocf" provider="heartbeat" type="${type}">${set('instance_attributes', `${id}-set`, parameters)}</primitive>`;

const resources = group(
  'site',
  agent('fs', 'Filesystem', { device: '/var/lib/shared', directory: '/srv/www', fstype: 'none', options: 'bind' }),
  agent('vip', 'IPaddr2', { ip: '10.77.0.100', cidr_netmask: '24' }),
  '<primitive id="web" class="systemd" type="web"/>',
);

/** Both nodes have been started by muster at their boot, and the resources run on n2. */
export async function runningSite(manager: Manager): Promise<Lab> {
  const lab = await Lab.create({ nodes: 2, suite: 'trixie-server', daemons: 'dummy-pcsd', ring: 'late' });
  const [n1, n2] = [lab.node('n1'), lab.node('n2')];
  const key = randomBytes(128).toString('hex');
  for (const node of lab.nodes) {
    for (const [path, text] of Object.entries(files)) await node.write(path, text);
    // The agent Filesystem insists on modprobe, which a container has no use for.
    await node.write('/usr/sbin/modprobe', '#!/bin/sh\nexit 1\n', 0o755);
    await node.write('/etc/corosync/authkey', key, 0o400);
    await addUnit(
      node,
      'store.service',
      '[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n',
    );
    await deploy(node, { config });
  }
  const { units, path, text, mode } = managers[manager];
  await n1.write(path, text, mode);
  await lab.box.runChecked(['systemctl', '--root=/run/box/nodes/n1/root', 'enable', ...units]);

  await Promise.all([n1.boot(), n2.boot().then(() => n2.addAddress())]);
  for (const node of lab.nodes) await node.waitForUnit('muster.service', 'active', 150_000);
  await sh(n2, 'until crm_mon -1 | grep -q "Online: . n1 n2"; do sleep 0.3; done');
  await configure(n2, { resources, constraints: '<rsc_location id="home" rsc="site" node="n2" score="9"/>' });
  await awaitRunning(n2, 'web');
  return lab;
}

/** The network namespace outlives the node, so this clears what a real reboot would. */
export async function reboot(node: LabNode): Promise<void> {
  await node.poweroff();
  const clear = 'nft flush ruleset; ip link set host0 down mtu 1500 nomaster; ip route flush table main';
  await node.box.runChecked(['ip', 'netns', 'exec', node.name, 'chroot', '/run/box/tree', 'sh', '-c', clear]);
  await node.boot();
}
