import { expect, it } from 'vitest';
import { cibPath } from '../../../src/cluster/cib.ts';
import { cib } from '../support/cib.ts';
import { answerOf, merged, type Setup } from '../../outlook/support/running-node.ts';

const usual: Setup = {
  files: {
    '/lib/systemd/system/corosync.service':
      '[Service]\nEnvironmentFile=-/etc/default/corosync\nExecStart=/usr/sbin/corosync -f $COROSYNC_OPTIONS\n',
    '/usr/sbin/corosync': '',
    [cibPath]: cib(''),
  },
  modes: { '/usr/sbin/corosync': 0o755, [cibPath]: 0o600 },
  commands: { '/usr/sbin/corosync -t -d': { exitCode: 1, stderr: "invalid option -- 'd'\nusage:" } },
};
const standby = { '/lib/systemd/system/pacemaker.service': '[Service]\nEnvironment="PCMK_node_start_state=standby"\n' };
const fails = 'would-not-start';

it.each<[string, string, Setup]>([
  ['a known option', 'starts', { files: { '/etc/default/corosync': 'COROSYNC_OPTIONS="-l /run/a"' } }],
  ['an unknown option', fails, { files: { '/etc/default/corosync': 'COROSYNC_OPTIONS="-d"' } }],
  ['a missing library', fails, { commands: { ldd: { stdout: '\tlibknet.so.1 => not found\n' } } }],
  ['a missing part of pacemaker', fails, { files: { '/usr/lib/pacemaker/pacemaker-based': '' } }],
  ['a CIB of root', fails, { commands: { stat: { stdout: 'root haclient' } } }],
  ['no hacluster', fails, { commands: { getent: { exitCode: 2 } } }],
  ['a new start in standby', 'would-be-standby', { files: standby }],
  [
    'the usual start in standby',
    'starts',
    { files: { ...standby, '/proc/0/environ': 'PCMK_node_start_state=standby\0' } },
  ],
])('%s: %s', async (_, answer, setup) => {
  expect(await answerOf(merged(usual, setup))).toBe(answer);
});
