/** What the administrator of a two-node web cluster has set up: networks, firewall, shared disk, services and the CIB. */
import { randomBytes } from 'node:crypto';
import { corosyncConf } from '../../../../harnesses/lab/cluster-files.ts';
import { debianTree } from '../../../../harnesses/lab/debian-tree.ts';
import { nodeFolder, type LabNode } from '../../../../harnesses/lab/lab-node.ts';
import { placeCib, type Lab } from '../../../../harnesses/lab/lab.ts';
import { runChecked } from '../../../../harnesses/lab/run.ts';
import { clone, configuration, group, set } from '../../../../support/cib-configuration.ts';
import { fenceDevice, installFenceAgent } from '../../../lab/support/cluster/fence-agent.ts';

export const serviceAddress = '10.78.0.100';
export const gateway = '10.78.0.1';
export const sharedDisk = '/dev/disk/by-id/scsi-shared';

function primitive(id: string, agent: string, parameters: Readonly<Record<string, string>> = {}): string {
  return `<primitive id="${id}" ${agent}>${set('instance_attributes', `${id}-parameters`, parameters)}<operations>
    <op id="${id}-start" name="start" interval="0" timeout="100s"/><op id="${id}-stop" name="stop" interval="0" timeout="100s"/>
    <op id="${id}-monitor" name="monitor" interval="120s" timeout="100s"/></operations></primitive>`;
}

const ocf = (provider: string, type: string): string => `class="ocf" provider="${provider}" type="${type}"`;

const resources = [
  fenceDevice('n1 n2'),
  clone('ping-clone', primitive('ping', ocf('pacemaker', 'ping'), { host_list: gateway, attempts: '1', dampen: '0' })),
  group(
    'shop',
    primitive('disk', ocf('heartbeat', 'Filesystem'), { device: sharedDisk, directory: '/srv/shop', fstype: 'ext4' }),
    primitive('vip', ocf('heartbeat', 'IPaddr2'), { ip: serviceAddress, cidr_netmask: '24', nic: 'lan0' }),
    primitive('db', 'class="systemd" type="redis-server"'),
    primitive('web', 'class="systemd" type="nginx"'),
  ),
];

const cib = `<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="1">${configuration({
  // A container sees the load of the whole machine, and Pacemaker would slow down for it.
  properties: { 'load-threshold': '0%', 'stonith-enabled': 'true', 'dc-deadtime': '8s' },
  resources: resources.join(''),
  constraints: `<rsc_location id="connected" rsc="shop"><rule id="connected-rule" score="-INFINITY" boolean-op="or">
    <expression id="ping-low" attribute="pingd" operation="lt" value="1"/>
    <expression id="ping-missing" attribute="pingd" operation="not_defined"/></rule></rsc_location>`,
  more: `<rsc_defaults>${set('meta_attributes', 'defaults', { 'resource-stickiness': '100' })}</rsc_defaults>`,
})}<status/></cib>`;

const corosync = corosyncConf(2)
  .replace('cipher: none', 'cipher: aes256')
  .replace('hash: none', 'hash: sha256')
  .replace('to_syslog: yes', 'to_syslog: yes\n  to_logfile: yes\n  logfile: /var/log/corosync/corosync.log');

const firewall = `flush ruleset
table inet filter {
  chain input {
    type filter hook input priority filter; policy drop;
    iifname "lo" accept
    ct state established,related accept
    ip protocol icmp accept
    tcp dport { 22, 2224 } accept
    udp dport 5404-5412 accept
    tcp dport 80 accept
  }
}
`;

const interfaces = (ringAddress: string): string => `source /etc/network/interfaces.d/*

auto lo
iface lo inet loopback

auto host0
iface host0 inet static
  address ${ringAddress}/24

auto lan0
iface lan0 inet static
  address ${ringAddress.replace('.77.', '.78.')}/24
  gateway ${gateway}
`;

/** The nodes must be off. The lab itself is the gateway and the client. */
export async function setUp(lab: Lab): Promise<void> {
  const network = `ip link add lan address 02:00:00:00:00:01 type bridge; ip address add ${gateway}/24 dev lan; ip link set lan up`;
  await lab.box.runChecked(['sh', '-ec', network]);
  const device = await createDisk(lab);
  const authkey = randomBytes(128).toString('hex');
  for (const node of lab.nodes) {
    await attachDisk(node, device);
    await installServices(node);
    await installFenceAgent(node);
    await placeCib(node, cib);
    await node.write('/etc/corosync/corosync.conf', corosync);
    await node.write('/etc/corosync/authkey', authkey, 0o400);
    await node.write('/etc/network/interfaces', interfaces(node.address));
    await node.write('/etc/nftables.conf', firewall);
    const units = ['networking', 'nftables', 'corosync', 'pacemaker', 'pcsd'];
    await lab.box.runChecked(['chroot', `${nodeFolder(node.name)}/root`, 'systemctl', 'enable', ...units]);
  }
}

/** The network of a lab node outlives its power-off, so each boot gets a new service card. */
export async function powerOn(node: LabNode): Promise<void> {
  const port = `lan-${node.name}`;
  const script = `! ip link show ${port} || ip link delete ${port}
    ip link add ${port} type veth peer name lan0 netns ${node.name}
    ip link set ${port} master lan up`;
  await node.box.runChecked(['sh', '-ec', script]);
  await node.boot();
}

/** A loop device that is detached while a process of the lab holds it open goes away with the lab. */
function createDisk({ box }: Lab): Promise<string> {
  const script = `cd /run/box; mkdir -p shop/www; echo shop >shop/www/index.html
    mkdir -m 750 shop/db; chown --reference=tree/var/lib/redis shop/db
    mkfs.ext4 -q -d shop shop.img 32M >&2
    device=$(losetup --find --show shop.img)
    exec 3<"$device"
    setsid sleep infinity >/dev/null 2>&1 &
    losetup --detach "$device"; echo "$device"`;
  return box.runChecked(['sh', '-ec', script]);
}

/** A container has neither udev nor modules, and by default its systemd ignores the devices in fstab. */
async function attachDisk(node: LabNode, device: string): Promise<void> {
  const numbers = await node.box.runChecked(['stat', '--format=%Hr:%Lr', device]);
  await node.write(
    '/etc/tmpfiles.d/san.conf',
    `b ${device} 0660 root disk - ${numbers}\nL ${sharedDisk} - - - - ${device}\n`,
  );
  await node.write('/etc/systemd/system.conf.d/lab.conf', '[Manager]\nManagerEnvironment=SYSTEMD_SYSFS_CHECK=0\n');
  await node.write('/usr/sbin/modprobe', '#!/bin/sh\n', 0o755);
}

/** No tree has both a firewall and a web server, so nginx and logrotate are copied from another one. */
async function installServices(node: LabNode): Promise<void> {
  const copy = `tar -C "$0" -c usr/sbin/nginx etc/nginx usr/lib/systemd/system/nginx.service var/lib/nginx var/log/nginx \
    usr/sbin/logrotate etc/logrotate.conf var/lib/logrotate | tar -C "$1" -x; mkdir "$1/srv/shop"`;
  await runChecked(['sh', '-ec', copy, await debianTree('trixie-services'), node.root]);
  await node.write('/etc/nginx/sites-available/default', 'server {\n  listen 80;\n  root /srv/shop/www;\n}\n');
  await node.write('/etc/redis/redis.conf', 'bind 127.0.0.1\ndir /srv/shop/db\n');
  await node.write(
    '/etc/systemd/system/redis-server.service.d/shop.conf',
    '[Service]\nReadWritePaths=-/srv/shop/db\nRestart=no\n',
  );
}
