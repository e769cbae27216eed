import { expect, it } from 'vitest';
import { areNeedsCachedAsMet, cacheNeedsAsMet } from '../../../src/advice/resource-needs/cache.ts';
import { node } from '../../commands/support/node.ts';

it('holds until an input or the state of a needed unit changes', async () => {
  const { world, system } = node({ units: [{ name: 'helper.service', initially: 'active' }] });
  const ports = { ...system.host, systemd: world.systemd };
  expect(await areNeedsCachedAsMet('inputs', ports)).toBe(false);

  await cacheNeedsAsMet('inputs', await world.systemd.list(['helper.service']), ports);
  expect(await areNeedsCachedAsMet('inputs', ports)).toBe(true);
  expect(await areNeedsCachedAsMet('other inputs', ports)).toBe(false);

  world.systemd.kill('helper.service', { exitStatus: 1 });
  expect(await areNeedsCachedAsMet('inputs', ports)).toBe(false);
});
