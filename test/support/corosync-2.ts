/** Files of corosync 2.4.5 in the form that crmsh 4 writes on SLES 15, and older ones. */

const logging = `logging {
	fileline: off
	to_stderr: no
	to_logfile: yes
	logfile: /var/log/cluster/corosync.log
	to_syslog: yes
	debug: off
	timestamp: on
	logger_subsys {
		subsys: QUORUM
		debug: off
	}
}
`;
const quorum = (votes: number, more = '') => `quorum {
	provider: corosync_votequorum
	expected_votes: ${votes}
	two_node: ${votes === 2 ? 1 : 0}
${more}}
`;
const totem = (more: string) => `totem {
	version: 2
	cluster_name: hana
	clear_node_high_bit: yes
${more}}
`;
const ring = (number: number, more: string) => `	interface {
		ringnumber: ${number}
${more}		mcastport: ${5405 + 2 * number}
		ttl: 1
	}
`;
const nodelist = (...nodes: readonly (readonly string[])[]) => {
  const node = (rings: readonly string[], index: number) =>
    `	node {\n${rings.map((address, at) => `		ring${at}_addr: ${address}\n`).join('')}		nodeid: ${index + 1}\n	}\n`;
  return `nodelist {\n${nodes.map(node).join('')}}\n`;
};
const udpu = '	transport: udpu\n';

/** The usual one: no names, no `bindnetaddr`. */
export const unicast = totem(ring(0, '') + udpu) + logging + nodelist(['10.77.0.11'], ['10.77.0.12']) + quorum(2);

export const unicastByName = totem(ring(0, '') + udpu) + logging + nodelist(['n1'], ['n2']) + quorum(2);

export const twoRings =
  totem(`${ring(0, '')}${ring(1, '')}	rrp_mode: passive\n${udpu}`) +
  logging +
  nodelist(['10.77.0.11', '10.78.0.11'], ['10.77.0.12', '10.78.0.12']) +
  quorum(2);

/** Its nodes are named nowhere in it. */
export const multicast = (votes = 2, bindnetaddr = '10.77.0.0') =>
  totem(ring(0, `		bindnetaddr: ${bindnetaddr}\n		mcastaddr: 239.20.30.40\n`)) + logging + quorum(votes);

const members = ['10.77.0.11', '10.77.0.12', '10.77.0.13'].map(
  address => `		member {\n			memberaddr: ${address}\n		}\n`,
);
export const memberLists =
  totem(ring(0, `${members.join('')}		bindnetaddr: 10.77.0.0\n`) + udpu) + logging + quorum(3);

export const withDevice =
  totem(ring(0, '') + udpu) +
  logging +
  nodelist(['10.77.0.11'], ['10.77.0.12']) +
  quorum(
    3,
    '	device {\n		votes: 1\n		model: net\n		net {\n			tls: on\n			host: 10.9.0.5\n			port: 5403\n			algorithm: ffsplit\n		}\n	}\n',
  );
