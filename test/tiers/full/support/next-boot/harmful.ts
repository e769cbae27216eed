/** Changes after which the node does not come back, or cannot take the resources. */
import type { Change } from './trial.ts';

export const harmful: readonly Change[] = [
  {
    title: 'the network file is redeployed readable by root only',
    says: 'network-not-saved',
    manager: 'networkd',
    script: `chmod 600 /etc/systemd/network/10-host0.network`,
  },
  {
    title: 'a template names the interface of another hardware model',
    says: 'network-not-saved',
    manager: 'networkd',
    script: `sed -i 's/^Name=host0/Name=ens192/' /etc/systemd/network/10-host0.network`,
  },
  {
    title: 'a new corosync key is generated and never distributed',
    says: 'would-not-join',
    manager: 'networkd',
    script: `corosync-keygen`,
  },
  {
    title: 'pacemaker stays masked after a patch window',
    says: 'unit-masked',
    manager: 'networkd',
    script: `systemctl mask pacemaker.service`,
  },
  {
    title: 'saved egress filtering forgets the cluster port',
    says: 'firewall-not-saved',
    manager: 'networkd',
    script: `printf '%s\\n' 'table inet egress {' 'chain output {' 'type filter hook output priority 0; policy drop;' 'oif lo accept' 'meta l4proto { tcp, icmp, ipv6-icmp } accept' 'udp dport { 53, 123 } accept' '}' '}' >> /etc/nftables.conf`,
  },
  {
    title: 'the web service is set to run as an account nobody created',
    says: 'would-not-start',
    manager: 'networkd',
    script: `sed -i '/^ExecStart=/i User=webapp' /etc/systemd/system/web.service
systemctl daemon-reload`,
  },
  {
    title: 'a disk cleanup removes the corosync log directory',
    says: 'corosync-refuses',
    manager: 'networkd',
    script: `rm -rf /var/log/corosync`,
  },

  {
    title: 'the ring profile no longer connects automatically',
    says: 'network-not-saved',
    manager: 'NetworkManager',
    script: `nmcli connection modify ring connection.autoconnect no`,
  },
  {
    title: 'the ring profile is restored world-readable',
    says: 'network-not-saved',
    manager: 'NetworkManager',
    script: `chmod 644 /etc/NetworkManager/system-connections/ring.nmconnection`,
  },
  {
    title: 'a second address replaces the first for want of a plus sign',
    says: 'network-not-saved',
    manager: 'NetworkManager',
    script: `nmcli connection modify ring ipv4.addresses 10.77.0.21/24`,
  },
  {
    title: 'the hosts template drops the peer',
    says: 'corosync-refuses',
    manager: 'NetworkManager',
    script: `kept=$(grep -vw n2 /etc/hosts); printf '%s\\n' "$kept" > /etc/hosts`,
  },
  {
    title: 'a corosync reinstall takes the packaged configuration',
    says: 'would-not-join',
    manager: 'NetworkManager',
    script: `mv /etc/corosync/corosync.conf /etc/corosync/corosync.conf.dpkg-old
dpkg-deb --fsys-tarfile /opt/packages/corosync_*.deb | tar -x -C / ./etc/corosync/corosync.conf`,
  },
  {
    title: 'the data directory is moved and fstab is not updated',
    says: 'mount-not-at-boot',
    manager: 'NetworkManager',
    script: `mv /var/lib/data /var/lib/data-old
ln -s /mnt/newdisk/data /var/lib/data`,
  },
  {
    title: 'hardening removes netcat, which the web service runs',
    says: 'would-not-start',
    manager: 'NetworkManager',
    script: `dpkg --remove --force-depends netcat-openbsd`,
  },
  {
    title: 'the store keeps its environment file in /run',
    says: 'would-not-start',
    manager: 'NetworkManager',
    script: `mkdir -p /run/store /etc/systemd/system/store.service.d; echo CACHE_MB=64 > /run/store/env
printf '[Service]\\nEnvironmentFile=/run/store/env\\n' > /etc/systemd/system/store.service.d/env.conf
systemctl daemon-reload`,
  },

  {
    title: 'a netplan edit is indented with a tab',
    says: 'network-not-saved',
    manager: 'netplan',
    script: `printf '\\tmtu: 1500\\n' >> /etc/netplan/50-ring.yaml`,
  },
  {
    title: 'the netplan file is renamed to end in yml',
    says: 'network-not-saved',
    manager: 'netplan',
    script: `mv /etc/netplan/50-ring.yaml /etc/netplan/50-ring.yml`,
  },
  {
    title: 'a stronger hash is configured on one node only',
    says: 'would-not-join',
    manager: 'netplan',
    script: `sed -i 's/crypto_hash: sha256/crypto_hash: sha512/' /etc/corosync/corosync.conf`,
  },
  {
    title: 'the node name is mapped to the debian loopback address',
    says: 'would-not-join',
    manager: 'netplan',
    script: `kept=$(grep -vw n1 /etc/hosts); printf '127.0.1.1 n1\\n%s\\n' "$kept" > /etc/hosts`,
  },
  {
    title: 'a cleanup of unknown services disables the cluster starter',
    says: 'not-at-boot',
    manager: 'netplan',
    script: `systemctl disable muster.service corosync.service pacemaker.service`,
  },
  {
    title: 'pacemaker is left set to join in standby',
    says: 'would-be-standby',
    manager: 'netplan',
    script: `echo 'PCMK_node_start_state=standby' >> /etc/default/pacemaker`,
  },
  {
    title: 'a sandboxing baseline makes the file system read-only for corosync',
    says: 'unknown',
    manager: 'netplan',
    script: `mkdir -p /etc/systemd/system/corosync.service.d
printf '[Service]\\nProtectSystem=strict\\nProtectHome=yes\\n' > /etc/systemd/system/corosync.service.d/hardening.conf
systemctl daemon-reload`,
  },

  {
    title: 'the ring interface loses its auto line',
    says: 'network-not-saved',
    manager: 'ifupdown',
    script: `sed -i '/^auto host0/d' /etc/network/interfaces`,
  },
  {
    title: 'a move to networkd stops before networkd is enabled',
    says: 'network-not-saved',
    manager: 'ifupdown',
    script: `printf '[Match]\\nName=host0\\n[Network]\\nAddress=10.77.0.11/24\\n' > /etc/systemd/network/10-host0.network
systemctl disable networking.service`,
  },
  {
    title: 'an old template restores iptables rules before the interface comes up',
    says: 'network-not-saved',
    manager: 'ifupdown',
    script: `echo '    pre-up iptables-restore < /etc/iptables.rules' >> /etc/network/interfaces`,
  },
  {
    title: 'a hand edit of corosync.conf leaves a brace open',
    says: 'corosync-refuses',
    manager: 'ifupdown',
    script: `sed -i '/transport: knet/a interface {\\n    linknumber: 0\\n    knet_link_priority: 10' /etc/corosync/corosync.conf`,
  },
  {
    title: 'a restore leaves the pacemaker state owned by root',
    says: 'would-not-start',
    manager: 'ifupdown',
    script: `chown -R root:root /var/lib/pacemaker
chmod 700 /var/lib/pacemaker`,
  },
  {
    title: 'pacemaker still requires a retired storage service',
    says: 'unit-missing',
    manager: 'ifupdown',
    script: `mkdir -p /etc/systemd/system/pacemaker.service.d
printf '[Unit]\\nRequires=open-iscsi.service\\nAfter=open-iscsi.service\\n' > /etc/systemd/system/pacemaker.service.d/storage.conf
systemctl daemon-reload`,
  },
  {
    title: 'the ban from a maintenance window is never cleared',
    says: 'unknown',
    manager: 'ifupdown',
    script: `crm_resource --ban --resource site --node n1`,
  },
  {
    title: 'the agent of the address is removed',
    says: 'resource-not-installed',
    manager: 'networkd',
    script: 'rm /usr/lib/ocf/resource.d/heartbeat/IPaddr2',
  },
  {
    title: 'a program of an agent is removed',
    says: 'resource-not-installed',
    manager: 'networkd',
    script: 'rm /usr/bin/fuser',
  },
  {
    title: 'a tmpfs has a typo in its options',
    says: 'mount-not-at-boot',
    manager: 'networkd',
    script: `echo 'tmpfs /srv/tmp tmpfs defautls 0 0' >>/etc/fstab`,
  },
  {
    title: 'the prefix leaves out the peer',
    says: 'network-not-saved',
    manager: 'netplan',
    script: 'sed -i s,/24,/32, /etc/netplan/50-ring.yaml',
  },
  {
    title: 'corosync gets an unknown option',
    says: 'would-not-start',
    manager: 'netplan',
    script: 'echo COROSYNC_OPTIONS=-d >>/etc/default/corosync',
  },
  {
    title: 'a library of corosync is removed',
    says: 'would-not-start',
    manager: 'ifupdown',
    script: 'rm /usr/lib/*/libnozzle.so.1*',
  },
  {
    title: 'the quorum provider is lost',
    says: 'quorum-provider',
    manager: 'ifupdown',
    script: 'sed -i /provider/d /etc/corosync/corosync.conf',
  },
  {
    title: 'a second profile has a higher priority',
    says: 'network-not-saved',
    manager: 'NetworkManager',
    script: 'nmcli connection add type ethernet ifname host0 ip4 10.77.0.31/24 connection.autoconnect-priority 5',
  },
  {
    title: 'the peer is stopped',
    says: 'would-lack-quorum',
    manager: 'NetworkManager',
    script: 'true',
    onPeer: 'systemctl stop corosync',
  },
];
