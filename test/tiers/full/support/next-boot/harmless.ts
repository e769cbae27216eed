/** Changes after which the node comes back. */
import type { Change } from './trial.ts';

export const harmless: readonly Change[] = [
  {
    title: 'the network file is renamed and restricted to its service group',
    manager: 'networkd',
    script: `cd /etc/systemd/network; mv 10-host0.network 20-ring.network
chown root:systemd-network 20-ring.network; chmod 640 20-ring.network`,
  },
  {
    title: 'the token timeout is raised on both nodes',
    manager: 'networkd',
    script: `sed -i '/transport: knet/a token: 5000' /etc/corosync/corosync.conf`,
    onPeer: `sed -i '/transport: knet/a token: 5000' /etc/corosync/corosync.conf
corosync-cfgtool -R`,
  },
  {
    title: 'an absent backup disk goes into fstab with nofail',
    manager: 'networkd',
    script: `mkdir -p /srv/backup
echo 'LABEL=backup /srv/backup ext4 nofail,x-systemd.device-timeout=5s 0 0' >> /etc/fstab`,
  },
  {
    title: 'the cluster ports are opened to the two nodes only',
    manager: 'networkd',
    script: `sed -i 's/udp dport 5405 accept/ip saddr { 10.77.0.11, 10.77.0.12 } udp dport 5404-5412 accept/' /etc/nftables.conf
nft -f /etc/nftables.conf`,
  },
  {
    title: 'ssh logins by password are turned off',
    manager: 'networkd',
    script: `mkdir -p /etc/ssh/sshd_config.d
printf 'PasswordAuthentication no\\nMaxAuthTries 3\\n' > /etc/ssh/sshd_config.d/50-hardening.conf`,
  },

  {
    title: 'the ring profile gets a new name and a second address',
    manager: 'NetworkManager',
    script: `nmcli connection modify ring connection.id cluster-ring +ipv4.addresses 10.77.0.21/24`,
  },
  {
    title: 'explicit ports replace the high-availability firewall service',
    manager: 'NetworkManager',
    script: `firewall-cmd --permanent --zone=public --add-port=5404-5412/udp --add-port=2224/tcp
firewall-cmd --permanent --zone=public --remove-service=high-availability`,
  },
  {
    title: 'a spare profile is prepared without autoconnect',
    manager: 'NetworkManager',
    script: `nmcli connection add type ethernet con-name spare ifname host0 autoconnect no ipv4.method manual ipv4.addresses 10.77.0.31/24 ipv6.method disabled`,
  },
  {
    title: 'the hosts file gains fully qualified names',
    manager: 'NetworkManager',
    script: `kept=$(grep -vwE 'n1|n2' /etc/hosts || true)
printf '%s\\n10.77.0.11 n1.lab.test n1\\n10.77.0.12 n2.lab.test n2\\n' "$kept" > /etc/hosts`,
  },
  {
    title: 'the web service runs as an existing unprivileged account',
    says: 'unknown',
    manager: 'NetworkManager',
    script: `sed -i '/^ExecStart=/i User=www-data\\nNoNewPrivileges=yes' /etc/systemd/system/web.service
systemctl daemon-reload`,
  },

  {
    title: 'a second netplan file turns off router advertisements',
    manager: 'netplan',
    script: `umask 077; printf 'network:\\n  version: 2\\n  ethernets:\\n    host0:\\n      accept-ra: false\\n' > /etc/netplan/90-baseline.yaml`,
  },
  {
    title: 'a renumbering draft is left beside the netplan file',
    manager: 'netplan',
    script: `sed 's/10.77.0.11/10.77.0.41/' /etc/netplan/50-ring.yaml > /etc/netplan/60-ring.yaml.new`,
  },
  {
    title: 'the same corosync key is deployed again',
    manager: 'netplan',
    script: `cd /etc/corosync; install -m 600 authkey authkey.new; mv -f authkey.new authkey`,
  },
  {
    title: 'a disk cleanup deletes cluster logs and old scheduler inputs',
    manager: 'netplan',
    script: `find /var/log/corosync /var/log/pacemaker /var/lib/pacemaker/pengine -type f -delete`,
  },
  {
    title: 'the pacemaker package is reinstalled with restarts suppressed',
    manager: 'netplan',
    script: `printf '#!/bin/sh\\nexit 101\\n' > /usr/sbin/policy-rc.d; chmod 755 /usr/sbin/policy-rc.d
DEBIAN_FRONTEND=noninteractive dpkg --force-confold -i /opt/packages/pacemaker_*.deb
rm /usr/sbin/policy-rc.d`,
  },

  {
    title: 'the ring stanza moves to its own file',
    manager: 'ifupdown',
    script: `printf 'auto host0\\niface host0 inet static\\n    address 10.77.0.11\\n    netmask 255.255.255.0\\n' > /etc/network/interfaces.d/host0
sed -i '/^auto host0/,$d' /etc/network/interfaces`,
  },
  {
    title: 'a move to networkd is complete and waits for the reboot',
    manager: 'ifupdown',
    script: `printf '[Match]\\nName=host0\\n[Network]\\nAddress=10.77.0.11/24\\n' > /etc/systemd/network/10-host0.network; chmod 644 /etc/systemd/network/10-host0.network
systemctl disable networking.service; systemctl enable systemd-networkd.service`,
  },
  {
    title: 'corosync logs only to syslog on one node',
    manager: 'ifupdown',
    script: `sed -i -e 's/to_logfile: yes/to_logfile: no/' -e '/^ *logfile:/d' -e '1i # Ansible managed' /etc/corosync/corosync.conf`,
  },
  {
    title: 'pacemaker wants a monitoring agent that is not installed',
    manager: 'ifupdown',
    script: `mkdir -p /etc/systemd/system/pacemaker.service.d
printf '[Unit]\\nWants=zabbix-agent.service\\nAfter=zabbix-agent.service\\n' > /etc/systemd/system/pacemaker.service.d/monitoring.conf
systemctl daemon-reload`,
  },
  {
    title: 'the data mount gets hardening options',
    manager: 'ifupdown',
    script: `sed -i 's/bind,nofail/bind,nofail,nodev,nosuid/' /etc/fstab
systemctl daemon-reload`,
  },
  // The node comes back, but the alarm is right, because the resource is then active on both nodes.
  {
    title: 'fstab mounts the folder of a resource',
    says: 'boot-takes-storage',
    manager: 'netplan',
    script: `echo '/var/lib/shared /srv/www none bind 0 0' >>/etc/fstab`,
  },
  {
    title: 'a card that is gone still has its auto line',
    manager: 'ifupdown',
    script: `sed -i '1i auto eth9' /etc/network/interfaces`,
  },
  {
    title: 'the profile loses its id',
    manager: 'NetworkManager',
    script: 'sed -i /^id=/d /etc/NetworkManager/system-connections/ring.nmconnection',
  },
  // The first packet of this node opens the way back.
  {
    title: 'only the running firewalld has the service',
    says: 'unknown',
    manager: 'NetworkManager',
    script: 'firewall-cmd --permanent --remove-service=high-availability',
  },
];
