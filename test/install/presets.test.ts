import { expect, test } from 'vitest';
import { presetPath } from '../../src/setup/files.ts';
import { config } from '../findings/support/node.ts';
import { distribution, machine, nextBoot } from './support/machine.ts';

test('after a preset-all that disables the cluster, enabling it is enough for muster to start it', async () => {
  const node = machine();
  await node.install(config());
  const preset = node.tree.text(presetPath) ?? '';
  // The vendor's last line is `disable *`.
  const others = [...distribution, 'muster.service', 'muster-guard.service'].filter(
    unit => !preset.includes(`\nenable ${unit}\n`),
  );
  await node.systemd.disable(others);
  expect([node.enabledUnits(), nextBoot(node)]).toEqual([['muster.service', 'muster-guard.service'], 'nothing']);
  await node.systemd.enable(['corosync.service', 'pacemaker.service']);
  expect(nextBoot(node)).toBe('through muster');
});
