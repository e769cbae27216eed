import { expect, it } from 'vitest';
import { createCondition, prerequisiteKinds } from '../../../src/prerequisites/spec.ts';
import { testContract } from '../contract.ts';
import { specOf } from '../support/explain.ts';
import { createWorld, polling, record, type World } from '../support/world.ts';

const maps = specOf('device', { device: '/dev/mapper/mpath*', count: 2 });
const matching = (path: string, contains?: string) =>
  specOf('path', { path, count: 2, absent: false, type: undefined, contains });

function map({ files, systemd }: World, name: string, activeState: 'active' | 'inactive'): void {
  files.put('/run/udev/control');
  systemd.set(`dev-mapper-${name}.device`, { activeState });
  files.put(`/dev/mapper/${name}`, { type: 'block' });
}

testContract({
  spec: maps,
  met: world => ['mpatha', 'mpathb'].forEach(name => map(world, name, 'active')),
  unmet: world => map(world, 'mpatha', 'inactive'),
  unknown: ({ files }) => files.fail('/dev/mapper', 'EIO'),
});

testContract({
  spec: matching('/sys/fc/*/state', '^Online'),
  met: ({ files }) => ['a', 'b'].forEach(host => files.put(`/sys/fc/${host}/state`, { text: 'Online' })),
  unmet: ({ files }) => files.put('/sys/fc/a/state', { text: 'Linkdown' }),
});

it('counts only devices that udev has finished with, and stops watching one that is gone', async () => {
  const world = createWorld();
  map(world, 'mpatha', 'active');
  map(world, 'mpathb', 'inactive');
  const recorder = await record(createCondition(maps, polling, world), world);
  expect(recorder.last.reason).toBe(
    '/dev/mapper/mpath*: 1 found, 2 needed; /dev/mapper/mpathb exists, but udev has not finished with it',
  );
  world.files.remove('/dev/mapper/mpathb');
  await world.clock.advance(0);
  expect(world.systemd.watches).toBe(1);
  recorder.abort.abort();
});

it.each([
  ['*', 4],
  ['.*', 1],
  ['a*a', 2],
  ['a*b*a', 1],
  ['a.*', 1],
  ['[a]*', 0],
])('%s matches %i names', async (pattern, count) => {
  const world = createWorld();
  for (const name of ['a', 'aa', 'aba', 'a.b', '.#aa']) world.files.put(`/x/${name}`);
  const { reason } = await createCondition(matching(`/x/${pattern}`), polling, world).check(
    new AbortController().signal,
  );
  expect(reason).toBe(`/x/${pattern}: ${count} found, 2 needed`);
});

it.each([
  ['device', { device: '/dev/sda', count: 2 }, 'needs a pattern'],
  ['path', { path: '/x', count: 1 }, 'needs a pattern'],
  ['path', { path: '/x*', count: 1, absent: true }, 'not: {'],
] as const)('%s refuses %j', (kind, settings, words) => {
  expect(prerequisiteKinds[kind].schema.safeParse(settings).error?.issues[0]?.message).toContain(words);
});
