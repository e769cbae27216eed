/** Findings about what the cluster brings up itself, and about how long it waits for a node. */
import { generatedDropInPath, stopOrderTarget } from '../../../src/system/muster-units.ts';
import { corosyncConf } from '../../harnesses/lab/cluster-files.ts';
import { plainService } from '../../support/unit-details.ts';
import type { Case } from './case.ts';
import { cib, primitive } from './cib.ts';

const started = { unitFileState: 'enabled', wantedBy: ['multi-user.target'] };
const cibPath = '/var/lib/pacemaker/cib/cib.xml';
const resources = (...list: readonly string[]) => ({ [cibPath]: cib(list.join('')) });
const filesystem = primitive('fs', 'ocf:heartbeat:Filesystem', { device: '/dev/vg/lv', directory: '/srv/data/' });
const address = primitive('vip', 'ocf:heartbeat:IPaddr2', { ip: '10.77.0.100' });
const web = primitive('web', 'systemd:nginx');
const conf = (quorum: string, nodes = 3) =>
  `nodelist {\n${'  node {\n    ring0_addr: 10.0.0.1\n  }\n'.repeat(nodes)}}\nquorum {\n  provider: corosync_votequorum\n${quorum}}\n`;
const threeNodes = { '/etc/corosync/corosync.conf': conf(''), [cibPath]: cib('') };
const waits = 'prerequisites: { data: { path: /srv/ready } }';
const sbd = (timeoutStartMs: number) => ({
  'sbd.service': { ...{ unitFileState: 'enabled' }, service: plainService({ timeoutStartMs }) },
});

export const clusterCases: Case[] = [
  {
    when: 'the cluster mounts what is waited for, in a group, and what lies on it',
    file: 'prerequisites: { data: { path: /srv/data/ready }, other: { path: /srv/data2 }, gone: { path: /srv/data, absent: true } }',
    files: { [cibPath]: cib(`<group id="g">${filesystem}</group>`) },
    found: ['circular error: data waits for path /srv/data/ready … fs (ocf:heartbeat:Filesystem)'],
  },
  {
    when: 'only services behind pacemaker require what the cluster brings up',
    file: 'prerequisites: { data: { mount: /srv/data }, own: { unit: pacemaker } }\nservices: [corosync, pacemaker, { unit: pcsd, requires: [data, own] }]',
    files: resources(filesystem),
    found: ['requires note: pcsd.service requires data, own'],
  },
  {
    when: 'a service requires itself',
    file: 'prerequisites: { own: { unit: pcsd } }\nservices: [corosync, pacemaker, { unit: pcsd, requires: [own] }]',
    found: ['deadlock error: own waits for pcsd.service … requires own', 'requires note: pcsd.service requires own'],
  },
  {
    when: 'pacemaker requires something',
    file: 'prerequisites: { data: { path: /srv/ready } }\nservices: [corosync, { unit: pacemaker, requires: [data] }, pcsd]',
    found: ['requires warning: pacemaker.service requires data … between corosync and pacemaker'],
  },
  {
    when: 'peers would not wait, but nor does this node: only pcsd waits',
    file: 'prerequisites: { data: { path: /srv/ready } }\nservices: [corosync, pacemaker, { unit: pcsd, requires: [data] }]',
    files: threeNodes,
    found: ['requires note: pcsd.service requires data'],
  },
  {
    when: 'the cluster mounts it, but so does /etc/fstab',
    file: 'prerequisites: { data: { mount: /srv/data } }',
    units: { 'srv-data.mount': { requiredBy: ['local-fs.target'], before: ['local-fs.target'] } },
    files: resources(filesystem),
    found: [],
  },
  {
    when: 'the address of the cluster is waited for',
    file: 'prerequisites: { vip: { address: 10.77.0.100, required: false, timeout: 1min } }',
    files: resources(address),
    found: ['circular warning: vip waits for address 10.77.0.100 … only the cluster'],
  },
  {
    when: 'a server at the address of the cluster is waited for',
    file: 'prerequisites: { web: { tcp: "10.77.0.100:80" }, ring: { tcp: "10.77.0.12:80" } }',
    files: resources(address),
    found: ['circular warning: web waits for tcp 10.77.0.100:80 … vip (ocf:heartbeat:IPaddr2) … all nodes'],
  },
  {
    when: 'nobody counts votes',
    file: '',
    files: { '/etc/corosync/corosync.conf': 'nodelist {\n  node {\n    ring0_addr: 10.0.0.1\n  }\n}\nquorum {\n}\n' },
    found: ['quorum-provider error: corosync.conf … provider'],
  },
  {
    when: 'the ring is that of the sample file',
    file: '',
    files: {
      '/etc/corosync/corosync.conf':
        'nodelist {\n  node {\n    name: node1\n    nodeid: 1\n    ring0_addr: 127.0.0.1\n  }\n}\nquorum {\n  provider: corosync_votequorum\n}\n',
    },
    found: ['ring-loopback warning: 127.0.0.1 (node1)'],
  },
  {
    when: 'nobody counts votes, and there is no pacemaker to ask for them',
    file: 'services: [pcsd]',
    files: { '/etc/corosync/corosync.conf': 'totem {\n  version: 2\n}\n' },
    found: [],
  },
  {
    when: 'a unit that the cluster starts, by a template of a clone',
    file: 'prerequisites: { web: { unit: nginx, required: false, timeout: 1min }, down: { unit: nginx, state: inactive } }',
    units: { 'nginx.service': { unitFileState: 'disabled', activeState: 'active' } },
    files: {
      [cibPath]: cib(
        '<template id="t" class="systemd" type="nginx"/><clone id="c"><primitive id="web" template="t"/></clone>',
      ),
    },
    found: ['circular warning: web waits for unit nginx.service … only the cluster'],
  },
  {
    when: 'a unit of the cluster that systemd starts as well',
    file: 'prerequisites: { web: { unit: nginx, required: false, timeout: 1min } }',
    units: { 'nginx.service': { ...started, before: ['pacemaker.service'] } },
    files: resources(web),
    found: ['resource-enabled warning: nginx.service'],
  },
  {
    when: 'an alternative to what the cluster brings up, and the contrary of it',
    file: 'prerequisites: { a: { any: [ { path: /srv/data/x }, { path: /y } ] }, b: { not: { address: 10.77.0.100 } } }',
    files: resources(filesystem, address),
    found: ['circular warning: a waits for path /srv/data/x'],
  },
  {
    when: 'a unit that comes only with corosync',
    file: 'prerequisites: { watchdog: { unit: sbd } }',
    units: { 'sbd.service': { unitFileState: 'enabled', requiredBy: ['corosync.service', 'pacemaker.service'] } },
    found: ['circular error: watchdog waits for sbd.service … corosync.service and pacemaker.service'],
  },
  {
    when: 'the CIB is none',
    files: { [cibPath]: 'nothing' },
    found: ['not-visible note: the cluster provides … peers'],
  },
  {
    when: 'quorate peers would fence this node while it waits',
    file: waits,
    files: threeNodes,
    found: ['dc-deadtime warning: without a limit … 20s (dc-deadtime)'],
  },
  { when: 'nothing is waited for but corosync.conf itself', files: threeNodes, found: [] },
  {
    when: 'the turn of this node may come so late that quorate peers would fence it',
    file: 'stack: { stagger: 30s }',
    files: threeNodes,
    found: ['dc-deadtime warning: may wait 30s'],
  },
  {
    when: 'the turn of this node comes before its peers would fence it',
    file: 'stack: { stagger: 20s }',
    files: threeNodes,
    found: [],
  },
  {
    when: 'a deadline that is short, past which muster tries again',
    file: `deadline: 15s\n${waits}`,
    files: threeNodes,
    found: ['dc-deadtime warning: without a limit'],
  },
  {
    when: 'the longest wait for what is optional and the turn of this node together are too long for its peers',
    file: `deadline: 15s\nprerequisites: { nas: { path: /srv/nas, required: false, timeout: 14s } }\nstack: { stagger: 10s }`,
    files: threeNodes,
    found: ['dc-deadtime warning: may wait 24s'],
  },
  {
    when: 'the peers wait for all',
    file: waits,
    files: { ...threeNodes, '/etc/corosync/corosync.conf': conf('  wait_for_all: 1\n') },
    found: ['cluster-waits note: wait_for_all … data'],
  },
  {
    when: 'two nodes wait for each other by themselves',
    file: waits,
    files: { ...threeNodes, '/etc/corosync/corosync.conf': conf('  two_node: 1\n', 2) },
    found: ['cluster-waits note: two_node … data'],
  },
  {
    when: 'two nodes that were told not to wait for each other',
    file: waits,
    files: { ...threeNodes, '/etc/corosync/corosync.conf': conf('  two_node: 1\n  wait_for_all: 0\n', 2) },
    found: ['dc-deadtime warning'],
  },
  {
    when: 'quorum is required of a node that waits for all',
    file: 'stack: { requireQuorum: true }',
    files: { ...threeNodes, '/etc/corosync/corosync.conf': conf('  wait_for_all: 1\n') },
    found: ['require-quorum warning: requireQuorum: true … wait_for_all'],
  },
  {
    when: 'a lone node of two would be stopped because it waits for its peer',
    file: 'stack: { requireQuorum: true, attempts: 3 }',
    files: { ...threeNodes, '/etc/corosync/corosync.conf': conf('  two_node: 1\n', 2) },
    units: { 'pacemaker.service': { service: plainService({ timeoutStopMs: 1_800_000 }) } },
    found: ['require-quorum error: requireQuorum: true', 'timeouts warning'],
  },
  {
    when: 'quorum is required of nodes that do not wait for all',
    file: 'stack: { requireQuorum: true }',
    files: threeNodes,
    found: [],
  },
  {
    when: 'nobody fences at a start',
    file: waits,
    files: { ...threeNodes, [cibPath]: cib('', { 'startup-fencing': 'false' }) },
    found: [],
  },
  {
    when: 'dc-deadtime is longer than the deadline',
    file: `deadline: 1min\n${waits}`,
    files: { ...threeNodes, [cibPath]: cib('', { 'dc-deadtime': '2min' }) },
    found: [],
  },
  {
    when: 'pacemaker is to be ready before it can be',
    files: { [cibPath]: cib('', { 'dc-deadtime': '200' }) },
    found: ['timeouts warning: pacemaker has 3min … 3min 20s (dc-deadtime)'],
  },
  {
    when: 'an option stands in a second set of the CIB, which counts less',
    files: {
      [cibPath]: cib('', { 'dc-deadtime': '200' }).replace(
        '</crm_config>',
        '<cluster_property_set id="z" score="9"><nvpair id="z-1" name="dc-deadtime" value="1s"/></cluster_property_set></crm_config>',
      ),
    },
    found: ['timeouts warning: pacemaker has 3min'],
  },
  {
    when: 'a resource, and a unit that must stop before it, are to stop after pacemaker',
    file: 'stopAfterPacemaker: [nginx, above]',
    units: { 'nginx.service': {}, 'above.service': { after: ['nginx.service'] } },
    files: resources(web),
    found: ['stop-order warning: nginx.service … a resource', 'stop-order warning: above.service … only after nginx'],
  },
  {
    when: 'a unit that muster has ordered has become a resource',
    units: { 'nginx.service': {} },
    files: {
      ...resources(web),
      [generatedDropInPath(stopOrderTarget)]: '[Unit]\nAfter=nginx.service\nAfter=store.service\n',
    },
    found: ['stop-order warning: nginx.service … wait for each other'],
  },
  {
    when: "/etc/hosts has the installer's line before the right one",
    files: {
      '/etc/corosync/corosync.conf': corosyncConf(2).replace('10.77.0.11', 'n1'),
      '/etc/hosts': '# 10.77.0.11 n1\n127.0.1.1\tn1.example.com N1\n10.77.0.11 n1\n',
    },
    found: ['ring-loopback warning: n1 … 127.0.1.1'],
  },
  {
    when: 'the disk of both daemons is full',
    files: { '/var/lib/pacemaker': 'full', '/var/lib/corosync': 'full' },
    found: ['disk-full warning: /var/lib/pacemaker is full'],
  },
  {
    when: 'sbd sleeps longer than systemd lets it',
    units: sbd(90_000),
    files: { '/etc/default/sbd': '# delay\nSBD_DELAY_START="120"\n' },
    found: ['timeouts error: sbd waits 2min … /etc/default/sbd … 1min 30s'],
  },
  {
    when: 'sbd sleeps between corosync and pacemaker',
    units: sbd(90_000),
    files: { '/etc/sysconfig/sbd': 'SBD_WATCHDOG_TIMEOUT=15\nSBD_DELAY_START=yes\n' },
    found: ['gap warning: sbd waits 30s … /etc/sysconfig/sbd'],
  },
  {
    when: 'only the disk of sbd knows how long it sleeps',
    units: sbd(90_000),
    files: { '/etc/default/sbd': "SBD_DEVICE='/dev/sdx'\nSBD_DELAY_START=1\n" },
    commands: { 'sbd -d /dev/sdx dump': { exitCode: 1 } },
    found: ['gap warning: sbd waits for the msgwait of its disk'],
  },
  {
    when: 'the msgwait on the second disk of sbd is longer than systemd lets it sleep',
    units: sbd(90_000),
    files: { '/etc/default/sbd': 'SBD_DEVICE="/dev/sdx;/dev/sdy"\nSBD_DELAY_START=yes\n' },
    commands: {
      'sbd -d /dev/sdx dump': { exitCode: 1 },
      'sbd -d /dev/sdy dump': { stdout: 'Timeout (loop)     : 1\nTimeout (msgwait)  : 120\n' },
    },
    found: ['timeouts error: sbd waits 2min … 1min 30s'],
  },
  {
    when: 'a prerequisite waits for the login unit of iSCSI',
    file: 'prerequisites: { login: { unit: iscsi.service, start: true } }',
    units: { 'iscsi.service': { before: ['pacemaker.service'] } },
    found: ['iscsi-login note: login waits for iscsi.service'],
  },
  {
    when: 'systemd ends the start of corosync earlier than the file would',
    file: 'services: [ { unit: corosync, startTimeout: 100s }, { unit: pacemaker, startTimeout: 90s } ]',
    units: {
      'corosync.service': { service: plainService({ type: 'notify', timeoutStartMs: 60_000 }) },
      'pacemaker.service': { service: plainService({ timeoutStartMs: 60_000 }) },
      'muster.service': { service: plainService({ timeoutStartMs: 36_000_000, timeoutStopMs: 120_000 }) },
    },
    found: ['timeouts warning: corosync.service 1min 40s … 1min (TimeoutStartSec)'],
  },
];
