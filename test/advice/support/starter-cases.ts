/** Who starts a unit: systemd, muster or the cluster. */
import { cibPath } from '../../../src/cluster/pacemaker/cib.ts';
import { plainService } from '../../support/unit-details.ts';
import type { Case } from './case.ts';
import { cib, primitive } from './cib.ts';

const started = { unitFileState: 'enabled', wantedBy: ['multi-user.target'] };
const docker = primitive('engine', 'service:docker');
const virsh = ['/usr/bin/virsh', 'list'];
const onN1 = {
  '/proc/sys/kernel/hostname': 'n1\n',
  '/etc/corosync/corosync.conf':
    'nodelist {\n node {\n name: n1\n ring0_addr: 10.0.0.1\n }\n}\nquorum {\n provider: corosync_votequorum\n}\n',
};
const ownPcsd = ['unix: /run/pcsd.socket', 'tcp: "10.0.0.1:2224"', 'http: "https://[::1]:2224/"'];

export const starterCases: readonly Case[] = [
  {
    when: 'a unit that only the cluster starts is down',
    file: 'prerequisites: { docker: { unit: docker } }',
    units: { 'docker.service': { unitFileState: 'disabled', before: ['resource-agents-deps.target'] } },
    files: { [cibPath]: cib(docker) },
    found: ['circular error: docker … only the cluster'],
  },
  {
    when: 'the unit of a resource is enabled',
    units: { 'docker.service': started },
    files: { [cibPath]: cib(docker) },
    found: ['resource-enabled warning: docker.service … engine … two nodes'],
  },
  {
    when: 'the unit of a clone is enabled',
    units: { 'docker.service': started },
    files: { [cibPath]: cib(`<clone id="c"><group id="g">${docker}</group></clone>`) },
    found: ['resource-enabled note: docker.service'],
  },
  {
    when: 'a program that can fail runs before pacemaker',
    units: { 'pacemaker.service': { service: plainService({ execStartPre: [virsh], mustSucceed: [virsh] }) } },
    found: ['gap warning: /usr/bin/virsh'],
  },
  ...ownPcsd.map(kind => ({
    when: `the own pcsd is waited for by ${kind}`,
    file: `prerequisites: { own: { ${kind} } }`,
    files: onN1,
    found: ['circular error: own … pcsd of this node'],
  })),
  {
    when: 'the own pcsd is waited for, and systemd starts it',
    file: 'prerequisites: { own: { tcp: "localhost:2224" } }',
    units: { 'pcsd.service': started },
    found: [],
  },
  {
    when: 'another port, and the pcsd of another machine',
    file: 'prerequisites: { a: { tcp: "n1:22" }, b: { tcp: "10.0.0.9:2224" } }',
    files: onN1,
    found: [],
  },
];
