import { expect, it } from 'vitest';
import { parseFreeSpaceBytes, spaceKind } from '../../../../src/prerequisites/kinds/storage/space.ts';
import { testContract } from '../../contract.ts';
import { specOf, testExplanations } from '../../support/explain.ts';
import type { World } from '../../support/world.ts';

const spec = specOf('space', { space: '/var', free: '1GiB' });
const has =
  (free: number, hasInodes = true) =>
  (world: World) =>
    world.files.setSpace('/var', { free, size: 2 ** 33, hasInodes });

testContract({ spec, met: has(2 ** 30), unmet: has(2 ** 30 - 1) });

testExplanations(
  [
    {
      title: 'one byte short',
      world: has(2 ** 30 - 1),
      reason: '/var has 1023MiB of 8GiB free, 1GiB needed',
      hint: 'free some space there; see: df -h',
    },
    {
      title: 'no inodes',
      world: has(2 ** 32, false),
      reason: '/var has no free inodes',
      hint: 'delete some files there; see: df -i',
    },
    { title: 'no such path', world: () => undefined, reason: '/var does not exist' },
  ].map(row => ({ ...row, spec, status: 'unmet' })),
);

it.each([
  ['2K', 2048],
  ['2kB', 2000],
  ['1.5 GiB', 1.5 * 2 ** 30],
  ['1Ti', 2 ** 40],
  ['500mb', 5e8],
  ['10%', 50],
])('reads %s', (free, bytes) => {
  expect(parseFreeSpaceBytes(spaceKind.schema.parse({ space: '/', free }).free, 500)).toBe(bytes);
});

it.each([500, '500', '100%', '-1G', '1,5G'])('refuses %j', free => {
  expect(spaceKind.schema.safeParse({ space: '/', free }).error?.issues[0]?.message).toContain('such as `500MiB`');
});
