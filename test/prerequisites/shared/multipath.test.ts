import { expect, it } from 'vitest';
import { createCondition } from '../../../src/prerequisites/spec.ts';
import { deviceIs } from '../explanations/device.ts';
import { specOf } from '../support/explain.ts';
import { createWorld, polling, record, type World } from '../support/world.ts';

const status = ['dmsetup', 'status', '--noflush', '--', 'mpatha'];
/** As Linux 6.12 prints it for two paths. */
const statusOf = (second: 'A' | 'F'): string =>
  `0 262144 multipath 2 0 0 0 2 1 E 0 1 2 8:0 F 1 0 1 E 0 1 2 8:16 ${second} 0 0 1 \n`;

/** /dev/mapper/data is `device`. dm-0 is the map, dm-1 a partition of it, and dm-2 a volume on it and on another disk. */
function worldWith(device: string): World {
  const world = createWorld();
  deviceIs({ type: 'block' }, 'done')(world);
  const put = (path: string, text = '') => world.files.put(`/sys/block/${path}`, { text: `${text}\n` });
  put('dm-0/dm/uuid', 'mpath-3600a');
  put('dm-0/dm/name', 'mpatha');
  put('dm-0/dev', '254:0');
  put('dm-1/dm/uuid', 'part1-mpath-3600a');
  put('dm-2/dm/uuid', 'LVM-x');
  for (const path of ['dm-0/slaves/sda', 'dm-0/slaves/sdb', 'dm-1/slaves/dm-0', 'dm-2/slaves/dm-0', 'dm-2/slaves/sdc'])
    put(path);
  return { ...world, files: { ...world.files, realPath: () => Promise.resolve(`/dev/${device}`) } };
}

function setPaths({ files }: World, states: readonly [string, string], ready = 1): void {
  ['sda', 'sdb'].forEach((disk, index) => files.put(`/sys/block/${disk}/device/state`, { text: `${states[index]}\n` }));
  files.put('/run/udev/data/b254:0', { text: `E:DM_NAME=mpatha\nE:MPATH_DEVICE_READY=${ready}\n` });
}

const conditionIn = (world: World) => createCondition(specOf('device', { device: '/dev/mapper/data' }), polling, world);
const statusIn = async (world: World) => (await conditionIn(world).check(new AbortController().signal)).status;

it.each([
  ['a map with one working path', 'dm-0', ['transport-offline', 'running'], 'met'],
  ['a map on NVMe', 'dm-0', ['connecting', 'live'], 'met'],
  ['a map whose paths are dead', 'dm-0', ['transport-offline', 'blocked'], 'unmet'],
  ['a partition of such a map', 'dm-1', ['offline', 'offline'], 'unmet'],
  ['a volume that has another disk too', 'dm-2', ['offline', 'offline'], 'met'],
  ['a plain disk', 'sdc', ['offline', 'offline'], 'met'],
] as const)('%s', async (_, device, states, expected) => {
  const world = worldWith(device);
  setPaths(world, states);
  expect([await statusIn(world), world.commands.calls]).toEqual([expected, []]);
});

it.each([
  ['the kernel agrees', { stdout: statusOf('F') }, 'unmet'],
  ['the kernel has an active one', { stdout: statusOf('A') }, 'met'],
  ['the kernel cannot be asked', { exitCode: 1 }, 'met'],
])('udev says that all connected paths have failed, and %s', async (_, answer, expected) => {
  const world = worldWith('dm-0');
  setPaths(world, ['running', 'running'], 0);
  world.commands.answer(status, answer);
  expect(await statusIn(world)).toBe(expected);
});

it('notices without an event that the last path fails and the first one returns', async () => {
  const world = worldWith('dm-0');
  setPaths(world, ['running', 'running']);
  const recorder = await record(conditionIn(world), world);
  setPaths(world, ['blocked', 'blocked']);
  await world.clock.advance(2000);
  expect(recorder.last.reason).toBe('/dev/mapper/data exists, but the multipath map mpatha has no working path');
  setPaths(world, ['running', 'blocked']);
  await world.clock.advance(2000);
  expect(recorder.last.status).toBe('met');
  recorder.abort.abort();
});
