import { expect, test, vi } from 'vitest';
import type { FileCall } from '../../../../src/system/host/files/file-calls.ts';
import { fileCallTimeoutMs, PerMountCallQueues } from '../../../../src/system/host/files/mount-queue.ts';
import type { Backing } from '../../../../src/system/host/files/mounts.ts';
import { createVirtualHost } from '../../../harnesses/simulation/host.ts';

/** Mounts whose names begin with `dead` hang until `recover` is called. */
function setUp(backing: Backing) {
  const { clock } = createVirtualHost();
  const queues = new PerMountCallQueues(clock, () => vi.fn());
  const recovery = Promise.withResolvers<undefined>();
  const calls: string[] = [];
  const serve = async (where: string, paths: readonly string[]): Promise<string[]> => {
    calls.push(`${where} ${paths.join(' ')}`);
    if (paths[0]?.startsWith('/dead')) await recovery.promise;
    if (paths[0]?.startsWith('/slow')) await clock.sleep(1000, new AbortController().signal);
    return [...paths];
  };
  const call: FileCall<string> = {
    inProcess: path => serve('thread', [path]).then(String),
    inChild: paths => serve('child', paths),
    batchSize: 2,
  };
  const ask = (id: string, name: string): Promise<string> =>
    queues.run({ id, path: `/${id}`, type: '', backing, isIndirect: false }, call, `/${id}/${name}`).catch(String);
  return { clock, calls, ask, recover: () => recovery.resolve(undefined) };
}

test('a dead server holds one child, and no other mount', async () => {
  const { clock, calls, ask } = setUp('remote');
  for (let number = 0; number < 100; number += 1) void ask('dead', String(number));
  expect(await clock.run(ask('nas', 'a'))).toBe('/nas/a');
  expect(calls).toEqual(['child /dead/0', 'child /nas/a']);
});

test('calls that have timed out are dropped, and later ones succeed when the server is back', async () => {
  const { clock, calls, ask, recover } = setUp('remote');
  const [, dropped] = [ask('dead', 'a'), ask('dead', 'b')];
  await clock.advance(fileCallTimeoutMs);
  expect(await dropped).toBe('Error: the file system at /dead did not answer within 20s');
  const later = ask('dead', 'c');
  recover();
  expect(await clock.run(later)).toBe('/dead/c');
  expect(calls).toEqual(['child /dead/a', 'child /dead/c']);
});

test('waiting calls share a child, but never one that began before them', async () => {
  const { clock, calls, ask } = setUp('remote');
  const names = ['a', 'a', 'b', 'c', 'b'];
  expect(await clock.run(Promise.all(names.map(name => ask('nas', name))))).toEqual(names.map(name => `/nas/${name}`));
  expect(calls).toEqual(['child /nas/a', 'child /nas/a /nas/b', 'child /nas/c']);
});

test('disks that work cost no child and leave no timer', async () => {
  const { clock, calls, ask } = setUp('disk');
  await clock.run(Promise.all([ask('var', 'a'), ask('srv', 'a')]));
  expect([calls, clock.pending()]).toEqual([['thread /var/a', 'thread /srv/a'], 0]);
});

test('dead disks hold one thread in all', async () => {
  const { clock, calls, ask } = setUp('disk');
  void ask('dead1', 'a');
  void ask('dead2', 'a');
  expect(await clock.run(ask('var', 'a'))).toBe('/var/a');
  expect(calls).toEqual(['thread /dead1/a', 'child /dead2/a', 'child /var/a']);
});

test.each(['disk', 'remote'] as const)('a long queue of a %s mount that answers is no hang', async backing => {
  const { clock, ask } = setUp(backing);
  const answers = await clock.run(Promise.all(Array.from({ length: 60 }, (_, number) => ask('slow', String(number)))));
  expect(answers.at(-1)).toBe('/slow/59');
});

test('an hour of calls to a dead server leaves one child, and no call that still waits', async () => {
  const { clock, calls, ask, recover } = setUp('remote');
  for (let second = 0; second < 3600; second += 1) {
    void ask('dead', String(second));
    await clock.advance(1000);
  }
  await clock.advance(fileCallTimeoutMs);
  recover();
  await clock.advance(0);
  expect([calls, clock.pending()]).toEqual([['child /dead/0'], 0]);
});
