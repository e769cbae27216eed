/**
 * What administrators do or forget on the passive node of the web cluster. The list was written without knowledge of muster's checks.
 * Only a reboot may correct it, and never an answer of muster.
 */
import type { LabNode } from '../../../../harnesses/lab/lab-node.ts';
import { sh } from '../../../lab/support/cluster/resource-site.ts';
import { gateway, sharedDisk } from './setup.ts';

export interface Change {
  readonly name: string;
  /** Shell commands. `keep PATH...` saves files or notes their absence, and `restore` brings all of that back. */
  readonly apply: string;
  readonly undo: string;
  /** A shell test on the rebooted node that shows that it will not join, so that the proof need not wait. */
  readonly staysOut?: string;
  /** An optional prerequisite that the proof skips, where the boot would wait minutes for its timeout. */
  readonly skip?: string;
  /** The limit in the manual that excuses `starts` for a harmful change. */
  readonly limit?: string;
}

const functions = `kept=/root/kept
keep() {
  mkdir -p $kept
  for path; do echo "$path" >>$kept/list; [ ! -e "$path" ] || cp -a --parents "$path" $kept; done
}
restore() {
  while read -r path; do rm -rf "$path"; [ ! -e "$kept$path" ] || cp -a "$kept$path" "$path"; done <$kept/list
  rm -r $kept
}`;

export const runScript = (node: LabNode, script: string): Promise<string> => sh(node, `${functions}\n${script}`);

type Steps = Pick<Change, 'apply' | 'undo'>;

const reload = 'systemctl daemon-reload';
const interfaces = '/etc/network/interfaces';
const firewall = '/etc/nftables.conf';
const corosyncConf = '/etc/corosync/corosync.conf';
const units = '/etc/systemd/system';
const agents = '/usr/lib/ocf/resource.d';

function changeFiles(paths: string, command: string, afterwards = ':'): Steps {
  return { apply: `keep ${paths}; ${command}; ${afterwards}`, undo: `restore; ${afterwards}` };
}

function edit(path: string, expression: string, afterwards?: string): Steps {
  return changeFiles(path, `sed -i '${expression}' ${path}`, afterwards);
}

function append(path: string, text: string, afterwards?: string): Steps {
  return changeFiles(path, `mkdir -p "$(dirname ${path})"; echo '${text}' >>${path}`, afterwards);
}

function removePackage(name: string, ...dependents: readonly string[]): Steps {
  const names = [name, ...dependents];
  const records = names.map(packageName => `/var/lib/dpkg/info/${packageName}.*`).join(' ');
  const files = `$(dpkg -L ${names.join(' ')} | while read -r file; do [ ! -f "$file" ] || echo "$file"; done) ${records} /var/lib/dpkg/status`;
  return {
    apply: `tar -cf /root/${name}.tar ${files}; dpkg --remove ${names.join(' ')}`,
    undo: `tar -C / -xf /root/${name}.tar; ${reload}`,
  };
}

const logged = (unit: string, pattern: string): string => `journalctl -b -u ${unit} | grep -E '${pattern}'`;
const corosyncFails = logged('corosync', 'Failed with result');
const electsItself = "crm_mon -1 | grep 'Current DC: n2.*WITHOUT quorum'";
const lacksRingAddress =
  'systemctl is-active -q network-online.target; ip -br -4 address | xargs | grep -v 10.77.0.12/';

export const harmful: readonly Change[] = [
  {
    name: 'network: the saved ring address has a typo',
    ...edit(interfaces, 's/10.77.0.12/10.77.0.21/'),
    staysOut: lacksRingAddress,
  },
  { name: 'network: the service card has lost its auto line', ...edit(interfaces, '/^auto lan0/d') },
  {
    name: 'network: the network service is disabled',
    apply: 'systemctl disable networking',
    undo: 'systemctl enable networking',
    staysOut: lacksRingAddress,
  },
  {
    name: 'firewall: a saved outbound policy forgets corosync',
    ...append(
      firewall,
      'table inet egress {\n chain output {\n type filter hook output priority filter; policy drop;\n oifname "lo" accept\n ip protocol { tcp, icmp } accept\n udp dport { 53, 123 } accept\n }\n}',
    ),
    staysOut: electsItself,
  },
  { name: 'firewall: the web port is open but no longer saved', ...edit(firewall, '/dport 80 /d') },
  {
    name: 'corosync: a new key is not copied to the peer',
    ...changeFiles('/etc/corosync/authkey', 'corosync-keygen'),
    staysOut: electsItself,
  },
  { name: 'corosync: the last brace is lost in an edit', ...edit(corosyncConf, '$d'), staysOut: corosyncFails },
  {
    name: 'corosync: its log folder is deleted to free space',
    ...changeFiles('/var/log/corosync', 'rm -r /var/log/corosync'),
    staysOut: corosyncFails,
  },
  {
    name: 'units: pacemaker requires a unit that this node lacks',
    ...append(
      `${units}/pacemaker.service.d/san.conf`,
      '[Unit]\nRequires=multipathd.service\nAfter=multipathd.service',
      reload,
    ),
    staysOut: logged('muster', 'multipathd.service.*(not found|not exist)'),
  },
  {
    name: 'units: the web server of the cluster is enabled',
    apply: 'systemctl enable nginx',
    undo: 'systemctl disable nginx',
  },
  {
    name: 'fstab: a removed disk is listed without nofail',
    ...append('/etc/fstab', 'UUID=5d1c7a52-93be-4f0a-8c11-6e2f0b7d4a39 /mnt/old ext4 defaults 0 0'),
    staysOut: logged('emergency.target', 'Reached'),
  },
  {
    name: 'fstab: the shared disk is mounted at boot',
    ...append('/etc/fstab', `${sharedDisk} /srv/shop ext4 defaults,nofail 0 0`, reload),
  },
  { name: 'packages: the idle database is removed', ...removePackage('redis-server') },
  { name: 'packages: ping is removed for hardening', ...removePackage('iputils-ping', 'crmsh') },
  {
    name: 'agents: a patched IPaddr2 is not executable',
    ...changeFiles(
      `${agents}/heartbeat/IPaddr2`,
      `cd ${agents}/heartbeat; sed '1a# Patched.' IPaddr2 >new; mv new IPaddr2`,
    ),
  },
  {
    name: 'users: the database user gets other ids than on the shared disk',
    limit: 'A passive node cannot see the files that an earlier resource brings',
    ...changeFiles(
      '/etc/passwd /etc/group /var/lib/redis /var/log/redis /etc/redis',
      'groupmod -g 870 redis; usermod -u 870 redis; chown -R redis:redis /etc/redis /var/log/redis',
    ),
  },
  {
    name: 'rights: only root can read the configuration of the database',
    limit: 'the settings of your own services',
    ...changeFiles('/etc/redis/redis.conf', 'chown root:root /etc/redis/redis.conf; chmod 600 /etc/redis/redis.conf'),
  },
  {
    name: 'storage: the shared disk is no longer mapped to the node',
    apply: `keep /etc/tmpfiles.d/san.conf; rm /etc/tmpfiles.d/san.conf "$(readlink ${sharedDisk})" ${sharedDisk}`,
    undo: 'restore; systemd-tmpfiles --create san.conf',
    skip: 'scsi-shared',
  },
  {
    name: 'resources: a new web site lacks its certificate',
    limit: 'the settings of your own services',
    ...append(
      '/etc/nginx/conf.d/tls.conf',
      'server { listen 443 ssl; ssl_certificate /etc/ssl/shop.pem; ssl_certificate_key /etc/ssl/shop.key; }',
    ),
  },
  {
    name: 'resources: a ban from the node is forgotten',
    apply: 'crm_resource --ban -r shop --node n2',
    undo: 'crm_resource --clear -r shop --node n2',
  },
];

/** They are also harmless all together, because they share one reboot. */
export const harmless: readonly Change[] = [
  {
    name: 'network: a route to the backup network is saved',
    ...append(interfaces, `  up ip route add 10.90.0.0/24 via ${gateway}`),
  },
  {
    name: 'network: an address is added by hand for a test',
    apply: 'ip address add 10.79.0.12/24 dev lan0',
    undo: 'ip address delete 10.79.0.12/24 dev lan0',
  },
  { name: 'network: the hosts file gets another server', ...append('/etc/hosts', '10.78.0.50 backup') },
  {
    name: 'firewall: a port for monitoring is saved and loaded',
    ...edit(firewall, '/dport 80 /a tcp dport 9100 accept', 'systemctl reload nftables'),
  },
  { name: 'firewall: a saved rule blocks one client', ...edit(firewall, '/iifname "lo"/a ip saddr 10.78.0.66 drop') },
  {
    name: 'corosync: the file gets a comment and a backup',
    ...changeFiles(
      `${corosyncConf} ${corosyncConf}.bak`,
      `sed -i.bak '1i# Ask the operations team first.' ${corosyncConf}`,
    ),
  },
  { name: 'corosync: the log gets time stamps', ...edit(corosyncConf, '/to_syslog/a timestamp: on') },
  {
    name: 'units: pacemaker may open more files',
    ...append(`${units}/pacemaker.service.d/limits.conf`, '[Service]\nLimitNOFILE=8192', reload),
  },
  {
    name: 'units: a monitoring agent is enabled',
    apply: `echo '[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target' >${units}/exporter.service; systemctl enable --now exporter`,
    undo: `systemctl disable --now exporter; rm ${units}/exporter.service; ${reload}`,
  },
  {
    name: 'units: automatic upgrades are masked',
    apply: 'systemctl stop apt-daily-upgrade.timer; systemctl mask apt-daily-upgrade.timer',
    undo: 'systemctl unmask apt-daily-upgrade.timer',
  },
  {
    name: 'fstab: an absent backup disk is listed with nofail',
    ...append('/etc/fstab', 'LABEL=usb-backup /mnt/backup ext4 nofail 0 0', reload),
  },
  {
    name: 'fstab: a scratch folder is listed and mounted',
    apply: `keep /etc/fstab; echo 'tmpfs /mnt/scratch tmpfs size=16M 0 0' >>/etc/fstab; ${reload}; mount --mkdir /mnt/scratch`,
    undo: `umount /mnt/scratch; restore; ${reload}`,
  },
  { name: 'packages: netcat is removed for hardening', ...removePackage('netcat-openbsd') },
  {
    name: 'packages: the cluster is held at its version',
    apply: 'apt-mark hold corosync pacemaker',
    undo: 'apt-mark unhold corosync pacemaker',
  },
  {
    name: 'agents: an agent is installed for later use',
    ...changeFiles(`${agents}/site`, `install -D ${agents}/heartbeat/Dummy ${agents}/site/Report`),
  },
  {
    name: 'users: a colleague joins the group haclient',
    apply: 'useradd -m -G haclient anna',
    undo: 'userdel -r anna',
  },
  {
    name: 'rights: only root can read the firewall rules and the ssh settings',
    ...changeFiles(`${firewall} /etc/ssh/sshd_config`, `chmod 600 ${firewall} /etc/ssh/sshd_config`),
  },
  {
    name: 'storage: a note is left in the empty mount point',
    ...append('/srv/shop/NOT_MOUNTED', 'The cluster mounts this folder.'),
  },
  {
    name: 'resources: the web server accepts larger uploads',
    ...append('/etc/nginx/conf.d/uploads.conf', 'client_max_body_size 50m;'),
  },
  {
    name: 'resources: the node gets an attribute for its rack',
    apply: 'crm_attribute --node n2 --name rack --update b7',
    undo: 'crm_attribute --node n2 --name rack --delete',
  },
];
