import { expect, test } from 'vitest';
import { findEndOfWait } from '../../../src/start/wait/once-per-boot.ts';
import { boot } from '../gate/support/boot.ts';

test('a later run gets the end of the first one, and another wait has its own', async () => {
  const node = await boot();
  expect(await findEndOfWait('first', 15_000, node.ports)).toBe(15_000);
  await node.pass(10_000);
  expect(await findEndOfWait('first', 15_000, node.ports)).toBe(15_000);
  expect(await findEndOfWait('second', 15_000, node.ports)).toBe(25_000);
});

test('a wait whose end cannot be recorded is over', async () => {
  const { ports } = await boot();
  const files = {
    ...ports.files,
    read: () => Promise.resolve(undefined),
    write: () => Promise.reject(new Error('ENOSPC')),
  };
  expect(await findEndOfWait('first', 15_000, { ...ports, files })).toBe(0);
});
