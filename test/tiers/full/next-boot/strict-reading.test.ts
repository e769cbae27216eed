/** Asks for the forecast after each of many edits on one node. The files beside this one prove forecasts by a reboot. */
import { expect, test } from 'vitest';
import type { NextBootVerdict } from '../../../../src/report/next-boot-verdict.ts';
import { sh } from '../../lab/support/cluster/resource-site.ts';
import { runningSite, type Manager } from '../support/next-boot/site.ts';

const network = '/etc/systemd/network/10-host0.network';
const keyfile = '/etc/NetworkManager/system-connections/ring.nmconnection';
const dropIn = String.raw`mkdir -m 755 ${network}.d; cd ${network}.d; printf '[Network]\nDNS=10.77.0.1\n' >dns.conf`;
const flood = `sed -i '/iif lo/a meta l4proto udp limit rate over 10000/second drop' /etc/nftables.conf; nft -f /etc/nftables.conf`;
const ping = `ip route add default via 10.77.0.12
cibadmin --create --scope resources --xml-text '<primitive id="uplink" class="ocf" provider="pacemaker" type="ping">
<instance_attributes id="up"><nvpair id="hosts" name="host_list" value="10.99.0.1"/></instance_attributes></primitive>'
until grep -q uplink /var/lib/pacemaker/cib/cib.xml; do sleep 0.2; done`;
const starts = /^starts/;

const edits: Readonly<Record<Manager, readonly (readonly [script: string, says: RegExp])[]>> = {
  networkd: [
    [`sed -i 's,/24,& # ring,' ${network}`, /^unknown.*does not understand "10.77.0.11\/24 # ring"/],
    [`${dropIn}; chmod 640 dns.conf`, /^unknown.*networkd cannot read \S+dns.conf/],
    [`${dropIn}; chmod 640 dns.conf; chgrp systemd-network dns.conf`, starts],
    [`chmod 600 ${network}`, /^waits.*networkd cannot read/],
    [`sed -i /5405/d /etc/nftables.conf`, /^unknown.*connection tracking/],
    [`sed -i /icmp/d /etc/nftables.conf`, /^unknown.*the chain input/],
    [`sed -i '/iif lo/a tcp dport 9100 accept' /etc/nftables.conf`, starts],
    [`${flood}; sed -i '/5405/d; /established/d' /etc/nftables.conf`, /^waits.*UDP port 5405/],
    [ping, /^unknown.*uplink: a route to 10.99.0.1 via 10.77.0.12/],
    [`echo Gateway=10.77.0.12 >>${network}`, starts],
  ],
  NetworkManager: [
    [`sed -i /^id=/d ${keyfile}`, starts],
    [`sed -i s/=manual/=auto/ ${keyfile}`, /^unknown.*no lease/],
    ['nmcli connection modify ring ipv4.dns 10.77.0.1 +ipv4.addresses 10.77.0.21/24', starts],
    ['firewall-cmd --add-service=http', /^unknown.*http of the zone public/],
  ],
  netplan: [
    [`echo '      nameservers: { addresses: [10.77.0.1] }' >>/etc/netplan/50-ring.yaml`, starts],
    [`echo 'network: { ethernets: { eth9: { adresses: [] } } }' >/etc/netplan/60.yaml`, /^unknown.*60.yaml/],
    [String.raw`printf '\tmtu: 1500\n' >>/etc/netplan/50-ring.yaml`, /^waits.*Invalid YAML/],
  ],
  ifupdown: [
    [`sed -i '1i auto eth9' /etc/network/interfaces`, starts],
    [`echo 'iface eth9 inet statik' >>/etc/network/interfaces`, /^waits.*would not set up host0/],
  ],
};

const saved = 'systemd/network NetworkManager/system-connections netplan network/interfaces nftables.conf';

test.each(Object.keys(edits) as Manager[])('the forecast follows each edit on a node with %s', async manager => {
  await using lab = await runningSite(manager);
  const node = lab.node('n1');
  await sh(lab.node('n2'), 'ip address add 10.99.0.1/32 dev lo');
  await sh(node, `cd /etc; tar -cf /root/saved.tar ${saved}`);
  for (const [script, says] of edits[manager]) {
    await sh(node, script);
    const { stdout } = await node.muster(['plan', '--format', 'json']);
    const { outcome, reasons, unknown } = (JSON.parse(stdout) as { nextBoot: NextBootVerdict }).nextBoot;
    expect.soft([outcome, ...reasons.map(({ message }) => message), ...unknown].join('; '), script).toMatch(says);
    await sh(node, `cd /etc; rm -r ${saved}; tar -xf /root/saved.tar`);
  }
});
