import { expect, it } from 'vitest';
import { answerOf, type Setup } from '../../outlook/support/running-node.ts';

const says = (stderr: string): Setup => ({ commands: { '…systemd-analyze verify': { exitCode: 1, stderr } } });
const cycle = (unit: string): Setup =>
  says(`a.target: Found ordering cycle on ${unit}/start\na.target: Found dependency on b.service/start\n`);

it.each<[string, string, Setup]>([
  [
    'a missing requirement',
    'would-not-start',
    says('pacemaker.service: Failed to create pacemaker.service/start: Unit no.service not found.'),
  ],
  ['a bad setting', 'would-not-start', says('Unit corosync.service has a bad unit file setting.')],
  ['a cycle through corosync', 'would-not-start', cycle('corosync.service')],
  ['a cycle through the network', 'unknown', cycle('network.target')],
  ['another cycle', 'starts', cycle('cron.service')],
  ['a remark', 'starts', says('/etc/systemd/system/a.service:3: Unknown key name')],
  ['no manager', 'unknown', says('Failed to initialize manager: Permission denied')],
  ['no manager on systemd 239', 'unknown', says('Failed to start manager: Permission denied')],
  ['no tool', 'unknown', { commands: { unshare: { exitCode: undefined, spawnError: 'ENOENT' } } }],
  ['a slow tool', 'unknown', { commands: { unshare: { takes: Infinity } } }],
])('%s: %s', async (_, answer, setup) => {
  expect(await answerOf(setup)).toBe(answer);
});
