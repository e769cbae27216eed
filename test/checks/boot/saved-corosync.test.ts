import { expect, it } from 'vitest';
import { usualConf } from '../../../src/cluster/corosync-conf.ts';
import { cmap, conf, key, ring } from './support/ring.ts';
import { answerOf, merged, type Setup } from '../../outlook/support/running-node.ts';

const edit = (old: string, text: string): Setup => ({
  files: { [usualConf]: conf.replace(old, text) },
  changed: [usualConf],
});
const inTotem = (line: string): Setup => edit('secauth: on', `secauth: on\n${line}`);
const alone = 'would-not-join';

it.each<[string, string, Setup]>([
  ['a comment and another token', 'starts', inTotem('# slow\n\ttoken: 9000')],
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
  expect(await answerOf(merged(ring, setup))).toBe(answer);
});

const reloaded = { 'corosync-cmapctl': { stdout: `${cmap}config.totemconfig_reload_in_progress (u8) = 0\n` } };

it.each<[string, string, Setup]>([
  ['is new', alone, {}],
  ['was only touched', 'starts', { files: {} }],
  [
    'corosync has reloaded',
    'starts',
    { commands: { ...reloaded, journalctl: { stdout: 'Config reload requested by node 1' } } },
  ],
  ['corosync 2 cannot reload', alone, { commands: { ...reloaded, 'corosync -v': { stdout: "version '2.4.6'" } } }],
  ['is newer than a reload', 'unknown', { commands: reloaded }],
])('a key that %s: %s', async (_, answer, setup) => {
  const written = new Map<string, string>();
  await answerOf({ ...ring, written, notes: true });
  expect([...written.values()].join()).not.toContain('secret');
  expect(await answerOf(merged(ring, { written, changed: [key], files: { [key]: 'other' }, ...setup }))).toBe(answer);
});
