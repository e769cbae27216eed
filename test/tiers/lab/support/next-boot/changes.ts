/** What people do to a running node, and what muster has to say about its next boot. */
import type { FindingCode } from '../../../../../src/lib/messages/findings/findings.ts';
import { file, lanFile } from './site.ts';

export interface Change {
  readonly title: string;
  readonly script: string;
  /** It touches the daemons, so the node has the real ones. */
  readonly isOfDaemons?: true;
  /** The node stays down in some boots only, so it reboots up to this many times; default 1. */
  readonly boots?: number;
}

export interface HarmfulChange extends Change {
  /** Undefined if muster can only say that it does not know. */
  readonly code: FindingCode | undefined;
}

const require = (fields: string, name = 'added'): string => `echo '  ${name}: { ${fields} }' >>${file}`;
const mountByHand = 'mkdir /srv/more; mount -t tmpfs tmpfs /srv/more';
const conf = '/etc/corosync/corosync.conf';
const dropIn = (unit: string, lines: string): string =>
  `mkdir -p /etc/systemd/system/${unit}.d; printf '${lines}\\n' >/etc/systemd/system/${unit}.d/site.conf; systemctl daemon-reload`;
const needs = (unit: string): string => dropIn('corosync.service', `[Unit]\\nRequires=${unit}\\nAfter=${unit}`);
const onlyCorosyncWants = `systemctl disable store; ${dropIn('corosync.service', '[Unit]\\nWants=store.service')}`;

export const harmless: readonly Change[] = [
  { title: 'nothing', script: 'true', isOfDaemons: true },
  { title: 'an enabled unit is stopped', script: 'systemctl stop store' },
  { title: 'a mount of fstab is unmounted', script: `umount /srv/data; sed -i /marker/d ${file}` },
  { title: 'fstab gets an unrelated line', script: `echo 'tmpfs /srv/other tmpfs defaults 0 0' >>/etc/fstab` },
  {
    title: 'a new mount is in fstab, without a reload',
    script: `${mountByHand}; echo 'tmpfs /srv/more tmpfs defaults 0 0' >>/etc/fstab; ${require('mount: /srv/more')}`,
  },
  {
    title: 'a mount gets noauto, and muster starts it',
    script: `sed -i s/nofail/noauto/ /etc/fstab; systemctl daemon-reload; ${require('unit: srv-data.mount, start: true')}`,
  },
  {
    title: 'a mount by hand is optional',
    script: `${mountByHand}; ${require('mount: /srv/more, required: false, timeout: 1s')}`,
  },
  { title: 'a new unit is enabled', script: `systemctl enable --now extra; ${require('unit: extra.service')}` },
  { title: 'a unit is disabled, but an enabled one wants it', script: 'systemctl disable store; systemctl enable app' },
  {
    title: 'a unit is disabled, and muster starts it',
    script: `systemctl disable store; sed -i 's/store.service/store.service, start: true/' ${file}`,
  },
  { title: 'a unit that must not run is started, but not enabled', script: 'systemctl start db' },
  {
    title: 'a new address is in the file of networkd',
    script: `echo Address=10.88.0.12/24 >>${lanFile}; ip address add 10.88.0.12/24 dev lan0; ${require('address: 10.88.0.12')}`,
  },
  {
    title: 'an address of networkd is deleted',
    script: `sed -i /way:/d ${file}; ip address delete 10.88.0.11/24 dev lan0`,
  },
  {
    title: 'a new file in /run comes from tmpfiles',
    script: `echo 'f /run/new-flag' >/etc/tmpfiles.d/site.conf; touch /run/new-flag; ${require('path: /run/new-flag')}`,
  },
  {
    title: 'a new file in /run comes from an enabled unit',
    script: `systemctl enable --now prepare; ${require('path: /run/prepared')}`,
  },
  {
    title: 'the service behind a port is restarted',
    script: 'systemctl restart port; until nc -z 127.0.0.1 5000; do sleep 0.1; done',
  },
  { title: 'a unit is disabled, but corosync wants it', script: onlyCorosyncWants },
  ...['muster-gate', 'corosync'].map(earlier => ({
    title: `that unit comes after ${earlier}`,
    script: `${onlyCorosyncWants}; ${dropIn('store.service', `[Unit]\\nAfter=${earlier}.service`)}`,
  })),
  { title: 'pcsd is masked', script: 'systemctl mask pcsd' },
  { title: 'a file in /run is written again', script: 'touch /run/ready-flag' },
  { title: 'a file in /run that must be absent is there', script: 'touch /run/cluster.lock' },
  { title: 'corosync.conf gets a comment', script: `echo '# checked' >>${conf}`, isOfDaemons: true },
  { title: 'muster is disabled', script: `systemctl disable muster; rm /srv/data/marker` },
];

export const harmful: readonly HarmfulChange[] = [
  {
    title: 'a new mount is not in fstab',
    script: `${mountByHand}; ${require('mount: /srv/more')}`,
    code: 'mount-not-at-boot',
  },
  { title: 'a line of fstab is removed', script: ': >/etc/fstab', code: 'mount-not-at-boot' },
  {
    title: 'a line of fstab is removed, with a reload',
    script: ': >/etc/fstab; systemctl daemon-reload',
    code: 'mount-not-at-boot',
  },
  { title: 'a mount gets noauto', script: 'sed -i s/nofail/noauto/ /etc/fstab', code: 'mount-not-at-boot' },
  { title: 'a unit is disabled', script: 'systemctl disable store', code: 'unit-not-at-boot' },
  {
    title: 'a new unit is enabled until the next boot',
    script: `systemctl enable --runtime --now extra; ${require('unit: extra.service')}`,
    code: 'unit-not-at-boot',
  },
  {
    title: 'a unit is masked',
    script: 'ln -sf /dev/null /etc/systemd/system/store.service; systemctl daemon-reload',
    code: 'unit-masked',
  },
  { title: 'a socket is disabled', script: 'systemctl disable api.socket', code: 'unit-not-at-boot' },
  { title: 'the service behind a port is disabled', script: 'systemctl disable port', code: 'unit-not-at-boot' },
  { title: 'a unit that must not run is enabled', script: 'systemctl enable --now db', code: 'unit-at-boot' },
  {
    title: 'a new address is not in the file of networkd',
    script: `ip address add 10.88.0.12/24 dev lan0; ${require('address: 10.88.0.12')}`,
    code: 'network-not-saved',
  },
  {
    title: 'a route is removed from the file of networkd',
    script: `sed -i '/Route\\|Destination\\|Gateway/d' ${lanFile}`,
    code: 'network-not-saved',
  },
  {
    title: 'a new address is on an interface without a manager',
    script: `ip address add 10.66.0.11/24 dev host0; ${require('address: 10.66.0.11')}`,
    code: undefined,
  },
  {
    title: 'the file keeps an old ring address',
    script: require('address: 10.77.0.57', 'ring0'),
    code: 'ring-changed',
  },
  {
    title: 'a new file in /run is made by hand',
    script: `touch /run/by-hand; ${require('path: /run/by-hand')}`,
    code: 'made-by-hand',
    isOfDaemons: true,
  },
  { title: 'the unit that makes a file in /run is disabled', script: 'systemctl disable maker', code: undefined },
  {
    title: 'the listener of a port comes after the gate',
    script: dropIn('port.service', '[Unit]\\nAfter=muster-gate.service'),
    code: 'circular',
  },
  {
    title: 'corosync requires a unit that comes after pacemaker',
    script: `${dropIn('extra.service', '[Unit]\\nAfter=pacemaker.service')}; ${needs('extra.service')}`,
    code: 'would-not-start',
    // systemd breaks the cycle by dropping any one of its jobs, and about every second choice lets the node start.
    boots: 20,
  },
  {
    title: 'corosync requires a unit that has failed',
    script: `${dropIn('prepare.service', '[Service]\\nExecStart=/bin/false')}; ${needs('prepare.service')}; ! systemctl start prepare`,
    code: 'would-not-start',
  },
  {
    title: 'a new command fails',
    script: require('command: [test, -e, /srv/data/lost]'),
    code: 'unmet-now',
  },
  { title: 'a required file is deleted', script: 'rm /srv/data/marker', code: 'unmet-now' },
  { title: 'no iSCSI login is automatic', script: require('iscsi: any'), code: 'login-not-at-boot' },
  {
    title: 'corosync.conf loses a brace',
    script: `echo 'logging {' >>${conf}`,
    code: 'corosync-refuses',
    isOfDaemons: true,
  },
  {
    title: 'the cluster is disabled',
    script: 'systemctl disable corosync pacemaker',
    code: 'not-at-boot',
    isOfDaemons: true,
  },
  {
    title: 'corosync crashes on a node with a hold',
    script: `echo 'rejoin: { afterUncleanShutdown: hold }' >>${file}; pkill -KILL -x corosync; while systemctl --quiet is-active muster-guard; do sleep 0.2; done; systemctl stop pacemaker`,
    code: 'would-be-held',
    isOfDaemons: true,
  },
];
