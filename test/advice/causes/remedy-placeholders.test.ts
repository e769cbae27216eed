import { expect, test } from 'vitest';
import { fillRemedyPlaceholders } from '../../../src/advice/causes/remedy-placeholders.ts';
import { defaultCorosyncConfPath } from '../../../src/cluster/corosync-conf.ts';
import { node } from '../../commands/support/node.ts';
import { corosyncConf } from '../../harnesses/lab/cluster-files.ts';

const conf = corosyncConf(3)
  .replace('10.77.0.13', 'ring-n3')
  .replace('quorum {', 'quorum {\ndevice {\nmodel: net\nnet {\nhost: arbiter\nport: 5500\n}\n}');

test.each([
  ['test it: ping -M do -s 1472 ADDRESS; ping ADDRESS', 'test it: ping -M do -s 1472 10.77.0.12; ping 10.77.0.12'],
  ['see: getent ahosts NAME', 'see: getent ahosts ring-n3'],
  ['test it: nc -vz HOST 5403', 'test it: nc -vz arbiter 5500'],
])('%s gets the names of corosync.conf, and stays without that file', async (remedy, filled) => {
  const { host, ports } = node().world;
  host.files.remove(defaultCorosyncConfPath);
  host.files.put('/proc/sys/kernel/hostname', { text: 'n1\n' });
  expect(await fillRemedyPlaceholders(remedy, ports)).toBe(remedy);
  host.files.put(defaultCorosyncConfPath, { text: conf });
  expect(await fillRemedyPlaceholders(remedy, ports)).toBe(filled);
});

test('a command of sbd gets all its disks', async () => {
  const { host, ports } = node().world;
  for (const folder of ['default', 'sysconfig'])
    host.files.put(`/etc/${folder}/sbd`, { text: 'SBD_DEVICE="/dev/sdb;/dev/sdc"\n' });
  expect(await fillRemedyPlaceholders('see: sbd -d DEVICE dump', ports)).toBe('see: sbd -d /dev/sdb -d /dev/sdc dump');
});

test.each([
  ['the first ring of a peer', 'n1', conf.replace('10.77.0.12', '10.77.0.12\nring1_addr: 10.78.0.12'), '10.77.0.12'],
  ['no address if the file does not list this host', 'stranger', conf, 'ADDRESS'],
  ['no address if there is no peer', 'n1', corosyncConf(1), 'ADDRESS'],
])('a ping gets %s', async (_, hostname, text, address) => {
  const { host, ports } = node().world;
  host.files.put('/proc/sys/kernel/hostname', { text: `${hostname}\n` });
  host.files.put(defaultCorosyncConfPath, { text });
  expect(await fillRemedyPlaceholders('ping ADDRESS', ports)).toBe(`ping ${address}`);
});
