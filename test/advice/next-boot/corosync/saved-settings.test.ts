import { expect, it } from 'vitest';
import { checkSavedCorosyncSettings } from '../../../../src/advice/next-boot/corosync/saved-settings.ts';
import { defaultCorosyncConfPath } from '../../../../src/cluster/corosync-conf.ts';
import { afterReload, cmap, conf, key, ring } from '../support/ring.ts';
import { forecastCode, mergeSetups, summarizeCheck, type Setup } from '../support/running-node.ts';

const edit = (old: string, text: string): Setup => ({
  files: { [defaultCorosyncConfPath]: conf.replace(old, text) },
  changed: [defaultCorosyncConfPath],
});
const inTotem = (line: string): Setup => edit('secauth: on', `secauth: on\n${line}`);
const alone = 'would-not-join';

it.each<[string, string, Setup]>([
  ['a comment', 'starts', inTotem('# slow')],
  [
    'the defaults written out',
    'starts',
    edit('secauth: on', 'crypto_hash: sha256\ncrypto_cipher: aes256\ntransport: knet'),
  ],
  ['another hash', alone, inTotem('crypto_hash: sha1')],
  ['another transport', alone, inTotem('transport: udpu')],
  ['another port', alone, inTotem('interface {\nmcastport: 5415\n}')],
  ['sctp', alone, inTotem('interface {\nknet_transport: sctp\n}')],
  ['an older version', alone, inTotem('config_version: 4')],
  ['a newer version', 'starts', inTotem('config_version: 6')],
  ['another nodeid', alone, edit('nodeid: 1', 'nodeid: 3')],
  ['another address of the peer', alone, edit('0.12', '0.13')],
  ['a name for that address', 'starts', { ...edit('10.77.0.12', 'peer'), resolvesTo: '10.77.0.12' }],
  ['a name for another address', alone, edit('10.77.0.12', 'peer')],
  [
    'the name of a replaced peer',
    'starts',
    { ...edit('10.77.0.12', 'peer'), commands: { 'corosync-quorumtool': { stdout: ' 2 1 198.51.100.1' } } },
  ],
  ['an id that corosync has made up', 'starts', edit('nodeid: 2', '')],
  ['another multicast address', 'unknown', inTotem('interface {\nmcastaddr: 239.1.1.1\n}')],
  ['the host name of the peer', alone, { files: { '/etc/hostname': 'n2\n' } }],
  ['another name of the cluster', 'unknown', edit('lab', 'prod')],
  ['a new key without a note of the old one', 'unknown', { changed: [key] }],
])('%s: %s', async (_, answer, setup) => {
  expect(await forecastCode(mergeSetups(ring, setup))).toBe(answer);
});

const reloaded = afterReload();
const failure = 'config.reload_status (i32) = 7\n';
const logged = {
  [`journalctl --quiet --output=cat --since=@${(Number.MAX_SAFE_INTEGER / 1000).toFixed(3)} _SYSTEMD_UNIT=corosync.service`]:
    { stdout: 'Config reload requested by node 1' },
};
const running = (stdout: string): Setup => ({ commands: { 'corosync-cmapctl': { stdout } } });
const appended = (text: string): Setup => edit(conf, conf + text);
const twoRings = running(cmap.replaceAll(/ip\(.*\)/g, '$& r(1) ip(10.0.0.1)'));
const port = 'interface {\nmcastport: 5415\n}';
const judged =
  'version: 2\nconfig_version: 5\nkeyfile: /a\ncluster_uuid: a\ninterface {\nlinknumber: 0\nringnumber: 0\nmcastport: 5405\nknet_transport: udp\nknet_link_priority: 2\n}';

it.each<[string, RegExp, Setup]>([
  ['keys that are judged', /^passed/, inTotem(judged)],
  ['other sections', /^passed/, appended('logging {\ndebug: on\n}\nuidgid {\nuid: 1\n}\nresources {\na: 1\n}')],
  ['a token that is only saved', /^cannot-know.*in totem.token$/, inTotem('token: 5000')],
  ['a reloaded token', /^passed/, { ...inTotem('token: 5000'), commands: afterReload('totem.token (u32) = 5000') }],
  ['an MTU', /^cannot-know.*in totem.netmtu$/, inTotem('netmtu: 100')],
  ['a key outside of its section', /in totem.netmtu$/, appended('totem.netmtu: 100')],
  ['a priority', /in system.priority$/, appended('system {\npriority: high\n}')],
  ['a watchdog', /in resources.watchdog_device$/, appended('resources {\nwatchdog_device: /a\n}')],
  ['a removed key', /in totem.cluster_name$/, edit('cluster_name: lab', '')],
  [
    'keys that corosync adds',
    /^passed/,
    {
      ...inTotem(''),
      ...running(
        `${cmap}totem.interface.0.bindnetaddr (str) = a\ntotem.interface.0.mcastaddr (str) = a\nresources.watchdog_timeout (u32) = 6\nquorum.cancel_wait_for_all (u8) = 0`,
      ),
    },
  ],
  ['a key that was set while it runs', /^passed/, running(`${cmap}totem.join (u32) = 60`)],
  ['a new ring', /in nodelist$/, edit('nodeid: 1', 'nodeid: 1\nring1_addr: 10.0.0.1')],
  ['a renamed node', /in nodelist$/, edit('name: n2', 'name: n3')],
  ['two votes', /in nodelist$/, edit('nodeid: 1', 'nodeid: 1\nquorum_votes: 2')],
  ['one vote', /^passed/, edit('nodeid: 1', 'nodeid: 1\nquorum_votes: 1')],
  ['another id of the peer', /^failed.*nodeid 2, under which n2/, edit('nodeid: 2', 'nodeid: 3')],
  ['another own address', /^failed.*for n1 the address 10.77.0.19/, edit('0.11', '0.19')],
  ['a name of another family', /^passed/, { ...edit('10.77.0.12', 'peer'), resolvesTo: 'fd00::1' }],
  [
    'another cipher',
    /^failed.*crypto_cipher aes128, but the cluster runs with aes256/,
    inTotem('crypto_cipher: aes128'),
  ],
  ['new encryption', /^failed/, running(cmap.replace('= on', '= off'))],
  [
    'a new port of one ring of two',
    /^cannot-know.*runs with 5406/,
    { ...inTotem(port.replace('{', '{\nlinknumber: 1')), ...twoRings },
  ],
  ['a new port of the first ring of two', /^cannot-know.*runs with 5405/, { ...inTotem(port), ...twoRings }],
  ['an open brace', /^cannot-know.*cannot compare/, inTotem('interface {')],
  ['no peer since the start', /^cannot-know.*no other node/, running('')],
  ['a corosync that is down', /^passed/, { ...inTotem(port), isDown: true }],
  ['a reloaded timer', /^passed/, { ...inTotem('join: 60'), commands: afterReload('totem.join (u32) = 60') }],
  [
    'a reloaded port',
    /^failed.*5415, but the cluster runs with 5405/,
    { ...inTotem(port), commands: afterReload('totem.interface.0.mcastport (u16) = 5415') },
  ],
  [
    'that port undone',
    /^passed/,
    { ...inTotem(''), commands: afterReload('totem.interface.0.mcastport (u16) = 5415') },
  ],
  [
    'a reloaded transport',
    /^failed.*runs with udpu/,
    { commands: { ...reloaded, 'corosync-cfgtool -s': { stdout: 'ID 1, transport udpu' } } },
  ],
  [
    'a failed reload',
    /^cannot-know.*has failed/,
    { ...inTotem(''), commands: afterReload(`${failure}totem.secauth (str) = off`) },
  ],
  [
    'a reload without a result',
    /^cannot-know.*cannot see/,
    {
      ...inTotem(''),
      commands: { ...reloaded, ...running(`${cmap}config.totemconfig_reload_in_progress (u8) = 0`).commands },
    },
  ],
])('the comparison of %s gives %s', async (_, words, setup) => {
  expect(await summarizeCheck(mergeSetups(ring, setup), checkSavedCorosyncSettings)).toMatch(words);
});

it.each<[string, string, Setup]>([
  ['is new', alone, {}],
  ['was only touched', 'starts', { files: {} }],
  [
    'corosync has reloaded',
    'starts',
    { commands: { ...reloaded, ...logged, 'corosync -v': { stdout: "version '3.1.0'" } } },
  ],
  ['corosync 2 cannot reload', alone, { commands: { ...reloaded, 'corosync -v': { stdout: "version '2.4.6'" } } }],
  ['a failed reload has not loaded', 'unknown', { commands: { ...afterReload(failure), ...logged } }],
  ['has moved since the reload', 'unknown', { commands: { ...afterReload('totem.keyfile (str) = /old'), ...logged } }],
  ['was noted for another start', 'unknown', { units: { 'corosync.service': { invocationId: 'next' } } }],
  [
    'is not in use',
    'starts',
    {
      ...running(cmap.replace(/.*secauth.*/, '')),
      files: { [key]: 'other', [defaultCorosyncConfPath]: conf.replace('secauth: on', '') },
    },
  ],
  ['is newer than a reload', 'unknown', { commands: reloaded }],
])('a key that %s: %s', async (_, answer, setup) => {
  const written = new Map<string, string>();
  await forecastCode({ ...ring, written, notes: true });
  expect([...written.values()].join()).not.toContain('secret');
  expect(await forecastCode(mergeSetups(ring, { written, changed: [key], files: { [key]: 'other' }, ...setup }))).toBe(
    answer,
  );
});
