import { expect, test, vi } from 'vitest';
import { createAutomountTrigger } from '../../../../src/system/host/files/automount-trigger.ts';
import type { KernelMount } from '../../../../src/system/host/files/mounts.ts';

const mount: KernelMount = { path: '/srv/auto', type: 'autofs', backing: 'remote', id: '0:9', isIndirect: false };

test('a failing automount stays below the start limit of systemd, however often muster checks', async () => {
  let now = 0;
  const access = vi.fn(() => Promise.reject(new Error('no such device')));
  const trigger = createAutomountTrigger({ now: () => now }, access);
  for (; now < 10_000; now += 100) {
    const results = await Promise.allSettled([trigger(mount), trigger(mount)]);
    expect(results.map(({ status }) => status)).toEqual(['rejected', 'rejected']);
  }
  expect(access).toHaveBeenCalledTimes(3);
});

test('a success is not remembered, because systemd may unmount an idle file system', async () => {
  const access = vi.fn(() => Promise.resolve());
  const trigger = createAutomountTrigger({ now: () => 0 }, access);
  await trigger(mount);
  await trigger(mount);
  expect(access).toHaveBeenCalledTimes(2);
});
