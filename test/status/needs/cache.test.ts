import { expect, it } from 'vitest';
import { isStillSound, rememberSound } from '../../../src/status/needs/cache.ts';
import { node } from '../../cli/support/node.ts';

it('holds until an input or the state of a needed unit changes', async () => {
  const { world, system } = node({ units: [{ name: 'helper.service', initially: 'active' }] });
  const ports = { ...system.host, systemd: world.systemd };
  expect(await isStillSound('inputs', ports)).toBe(false);

  await rememberSound('inputs', await world.systemd.list(['helper.service']), ports);
  expect(await isStillSound('inputs', ports)).toBe(true);
  expect(await isStillSound('other inputs', ports)).toBe(false);

  world.systemd.kill('helper.service', { exitStatus: 1 });
  expect(await isStillSound('inputs', ports)).toBe(false);
});
