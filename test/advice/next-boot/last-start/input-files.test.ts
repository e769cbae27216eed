import { expect, it } from 'vitest';
import {
  getConfigAreaOfPath,
  listStartInputFiles,
  type StartInputFile,
} from '../../../../src/advice/next-boot/last-start/input-files.ts';
import { defaultCorosyncConfPath } from '../../../../src/cluster/corosync-conf.ts';
import { askNode, mergeSetups, type Setup } from '../support/running-node.ts';

const inEtc = (names: string): string[] => names.split(/\s+/).map(name => `/etc/${name}`);

async function inputAt(path: string, setup: Setup = {}): Promise<StartInputFile | undefined> {
  return (await askNode(mergeSetups({ files: { [path]: '' } }, setup), listStartInputFiles)).find(
    input => input.path === path,
  );
}

it.each(
  inEtc(`udev/rules.d/a.rules systemd/network/a.network netplan/a.yaml network/interfaces network/interfaces.d/a
    NetworkManager/NetworkManager.conf NetworkManager/conf.d/a.conf NetworkManager/system-connections/a
    NetworkManager/dispatcher.d/a sysconfig/network/a sysconfig/network-scripts/ifcfg-a systemd/networkd.conf
    default/networking network/if-pre-up.d/a network/if-up.d/a iptables/a sysconfig/iptables ufw/ufw.conf
    ufw/user.rules ufw/before.rules firewalld/direct.xml firewalld/policies/a firewalld/ipsets/a`),
)('only a boot with its peers proves %s', async path => {
  const input = await inputAt(path);
  expect(input?.unchecked('odd NAME=a')).toContain('odd');
  expect([input?.reader, getConfigAreaOfPath(path)]).toEqual([undefined, 'network']);
});

it.each(
  inEtc(`firewalld/firewalld.conf firewalld/zones/a firewalld/services/a nftables/a nftables.d/a passwd group
    nsswitch.conf resolv.conf corosync/uidgid.d/a ld.so.cache`),
)('the checks cover %s', async path => {
  expect([(await inputAt(path))?.unchecked('a'), getConfigAreaOfPath(path)]).toEqual(['', undefined]);
});

it('assigns a path to an area by whole path components', () => {
  expect(inEtc('fstab netplanner').map(getConfigAreaOfPath)).toEqual(['mounts', undefined]);
});

const service = '[Service]\nEnvironmentFile=-/etc/default/a\nExecStart=/usr/bin/a\n';
const programs = ['/etc/a', '/opt/a', '/root/a', '/home/a', '/usr/local/a'];
const unitFile = '/etc/systemd/system/a.service';
const site: Setup = {
  it: 'unit: a',
  files: {
    [unitFile]: service + programs.map(path => `ExecStartPre=${path}\n`).join(''),
    [defaultCorosyncConfPath]: 'totem {\nkeyfile: /etc/key\n}\nlogging {\nlogfile: /var/log/a/b\n}',
  },
};
const text = '#!a\nRestart=no\nPCMK_debug=1\n';
type Row = [path: string, reader: string | undefined, part: string, isCompared?: true];

it.each<Row>([
  ['/etc/key', 'corosync.service', text, true],
  ...inEtc('corosync/corosync.conf hosts hostname').map((path): Row => [
    path,
    'corosync.service',
    'Restart=no\nPCMK_debug=1',
    true,
  ]),
  ...[
    ...inEtc('pacemaker/authkey corosync/qdevice/a'),
    '/var/lib/corosync',
    '/var/lib/pacemaker',
    '/var/lib/pacemaker/cib',
  ].map((path): Row => [path, 'pacemaker.service', text]),
  ...programs.map((path): Row => [path, 'a.service', text.trim()]),
  [unitFile, 'a.service', '[]PCMK_debug=1'],
  ['/etc/default/a', 'a.service', 'Restart=no'],
  ['/etc/systemd/system/muster.service.d/site.conf', undefined, '[]PCMK_debug=1'],
  ['/var/log/a', undefined, ''],
])('the reader of %s is %s', async (path, ...[reader, part, isCompared]) => {
  const input = await inputAt(path, site);
  expect([input?.reader, input?.unchecked(text), input?.isCompared]).toEqual([reader, part, isCompared]);
});

it.each([
  '/usr/bin/a',
  ...['enabled', 'muster', 'sandbox'].map(name => `/etc/systemd/system/muster.service.d/50-${name}.conf`),
])('%s is no input', async path => {
  expect(await inputAt(path, site)).toBeUndefined();
});

it('has the script of an optional unit', async () => {
  expect(await inputAt('/opt/a', { ...site, it: 'unit: a, required: false, timeout: 5s' })).toBeDefined();
});

it('has no file of corosync on a remote node', async () => {
  expect(await inputAt(defaultCorosyncConfPath, { file: 'services: [pacemaker_remote]' })).toBeUndefined();
});
