import { expect, test } from 'vitest';
import { units } from '../../src/setup/embedded.ts';
import { config } from '../findings/support/node.ts';
import { distribution, machine } from './support/machine.ts';
import { nextBoot } from './support/next-boot.ts';

test('after a preset-all that disables the cluster, enabling it is enough for muster to start it', async () => {
  const node = machine();
  await node.install(config());
  const preset = node.tree.text('/etc/systemd/system-preset/50-muster.preset') ?? '';
  // The vendor's last line is `disable *`.
  const own = Object.keys(units).filter(unit => units[unit]?.includes('\n[Install]'));
  const others = [...distribution, ...own].filter(unit => !preset.includes(`\nenable ${unit}\n`));
  await node.systemd.disable(others);
  expect([node.enabledUnits(), nextBoot(node)]).toEqual([['muster.service', 'muster-gate.service'], 'nothing']);
  expect(others).toEqual(distribution);
  await node.systemd.enable(['corosync.service', 'pacemaker.service']);
  expect(nextBoot(node)).toBe('through muster');
});
