import { expect, test, vi } from 'vitest';
import { decodeUnit } from '../../../src/system/systemd/properties.ts';
import { createCachedUnitReader, findReachableUnits } from '../../../src/system/systemd/unit-graph.ts';

test('follows dependencies through a cycle, and reads each unit once for all searches', async () => {
  const wanted: Record<string, string[]> = { a: ['b'], b: ['a', 'c'] };
  const unit = vi.fn((name: string) => Promise.resolve(decodeUnit(name, { Wants: wanted[name] })));
  const readUnit = createCachedUnitReader({ unit });
  expect(await findReachableUnits(['a'], readUnit, ({ wants }) => wants)).toEqual(new Set(['a', 'b', 'c']));
  expect(await findReachableUnits(['c'], readUnit, ({ wants }) => wants)).toEqual(new Set(['c']));
  expect(unit).toHaveBeenCalledTimes(3);
});
