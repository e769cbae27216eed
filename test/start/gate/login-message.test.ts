import { expect, test, vi } from 'vitest';
import { corosync } from '../../../src/cluster/unit-names.ts';
import {
  announceInMotdAndJournal,
  loginMessagePath,
  removeLoginMessage,
} from '../../../src/start/gate/login-message.ts';
import { memoryTree } from '../../commands/install/support/memory-tree.ts';

function createPorts() {
  return { files: memoryTree(), commands: { run: vi.fn(), follow: vi.fn() } };
}

test('logs the same message only once', async () => {
  const ports = createPorts();
  await announceInMotdAndJournal('held', [corosync], ports);
  await announceInMotdAndJournal('held', [corosync], ports);
  expect(ports.commands.run).toHaveBeenCalledOnce();
});

test('keeps the login message until it is removed, even if the logger fails', async () => {
  const ports = createPorts();
  ports.commands.run.mockRejectedValue(new Error('no journal'));
  await announceInMotdAndJournal('held', [corosync], ports);
  expect(ports.files.text(loginMessagePath)).toContain('muster status');
  await removeLoginMessage(ports);
  expect(ports.files.text(loginMessagePath)).toBeUndefined();
});
