/** Scripts that break a node whose cluster is down, by the cause that muster must then name. */

export const conf = '/etc/corosync/corosync.conf';
export const cib = '/var/lib/pacemaker/cib/cib.xml';
export const encrypt = `sed -i 's/crypto_cipher: none/crypto_cipher: aes256/; s/crypto_hash: none/crypto_hash: sha256/' ${conf}`;

/** Until `taker.service` is stopped. */
function takePort(protocol: 'tcp' | 'udp', port: number): string {
  const [kind, listen] = protocol === 'tcp' ? ['AF_INET6', 'taken.listen(1);'] : ['AF_INET, SOCK_DGRAM', ''];
  const program = `from socket import *; import signal; taken = socket(${kind}); taken.bind(("", ${port})); ${listen} signal.pause()`;
  return `systemd-run --unit=taker python3 -c '${program}'; until ss -ln --${protocol} | grep -q :${port}; do sleep 0.1; done`;
}

/** Puts the folder on a disk of its own, which its file `fill` fills. */
export function fill(folder: string): string {
  return `mount -t tmpfs -o size=1m tmpfs ${folder} && ! head -c 2M /dev/zero >${folder}/fill`;
}

/** corosync opens its port only where there is somebody to talk to. */
const secondNode = `grep -q n2 ${conf} || sed -i 's/^nodelist {/&\\n  node {\\n    name: n2\\n    nodeid: 2\\n    ring0_addr: 10.77.0.12\\n  }/' ${conf}`;

export const untilOnline = 'until crm_mon -1 2>/dev/null | grep -q Online; do sleep 0.3; done';

export const breaks = {
  'authkey-missing': encrypt,
  'corosync-config-missing': `rm ${conf}`,
  'corosync-config-invalid': `echo 'quorum {' >>${conf}`,
  'ring-address-missing': `sed -i 's/10.77.0.11/10.99.9.9/; /name: n1/d' ${conf}`,
  'disk-full': fill('/var/lib/corosync'),
  'shared-memory-full': 'mount -o remount,size=256k /dev/shm',
  'program-missing': 'mv /usr/sbin/corosync /usr/sbin/corosync.away',
  'corosync-port-taken': `${secondNode}; ${takePort('udp', 5405)}`,
  // The lab's containers may not raise the limit of locked memory.
  // A pause while it or pacemaker starts may end in another fault.
  'memory-not-locked': `systemd-run --unit=pause sh -c '${untilOnline}; systemctl kill -s STOP corosync; sleep 3; systemctl kill -s CONT corosync'`,
  'quorum-provider-missing': `sed -i '/^quorum {/,/^}/d' ${conf}`,
  'corosync-hangs': 'systemctl start corosync pacemaker && systemctl kill -s STOP corosync',
  'cib-permissions': `chown root:root ${cib}`,
  'cib-corrupt': `echo '<cib' >${cib}`,
  'cib-schema-unknown': `sed -i 's/pacemaker-3.0/pacemaker-99.0/' ${cib}`,
  'pcsd-environment-missing': 'rm /etc/default/pcsd',
  'pcsd-address-missing': 'echo PCSD_BIND_ADDR=10.99.0.1 >>/etc/default/pcsd',
  'pcsd-port-taken': takePort('tcp', 2224),
  'remote-port-taken': takePort('tcp', 3121),
} as const;
