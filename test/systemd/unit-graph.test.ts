import { expect, test, vi } from 'vitest';
import { decodeUnit } from '../../src/systemd/properties.ts';
import { askOnce, reach } from '../../src/systemd/unit-graph.ts';

test('follows dependencies through a cycle, and reads each unit once for all searches', async () => {
  const wanted: Record<string, string[]> = { a: ['b'], b: ['a', 'c'] };
  const unit = vi.fn((name: string) => Promise.resolve(decodeUnit(name, { Wants: wanted[name] })));
  const readUnit = askOnce({ unit });
  expect(await reach(['a'], readUnit, ({ wants }) => wants)).toEqual(new Set(['a', 'b', 'c']));
  expect(await reach(['c'], readUnit, ({ wants }) => wants)).toEqual(new Set(['c']));
  expect(unit).toHaveBeenCalledTimes(3);
});
