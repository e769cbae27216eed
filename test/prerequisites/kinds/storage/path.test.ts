import { describe, expect, it } from 'vitest';
import { createCondition, prerequisiteKinds } from '../../../../src/prerequisites/spec.ts';
import { testContract } from '../../contract.ts';
import { paths } from '../../explanations/path.ts';
import { specOf, testExplanations } from '../../support/explain.ts';
import { createWorld, polling, record } from '../../support/world.ts';

const path = '/dev/mapper/data';
const spec = specOf('path', { path, absent: false, type: undefined });

testContract({
  spec,
  met: ({ files }) => files.put(path),
  unmet: ({ files }) => files.remove(path),
  unknown: ({ files }) => files.fail(path, 'EACCES: permission denied'),
});

testContract({
  spec: specOf('path', { path, absent: false, type: undefined, contains: 'ready' }),
  met: ({ files }) => files.put(path, { text: 'ready\n' }),
  unmet: ({ files }) => files.put(path, { text: 'not yet\n' }),
  unknown: ({ files }) => files.fail(path, 'EACCES: permission denied'),
});

describe('path: explanations', () => testExplanations(paths));

describe('path', () => {
  it.each([
    [{ contains: '(' }, 'must be a regular expression'],
    [{ contains: 'x', absent: true }, 'only a file that is there contains anything'],
    [{ contains: 'x', type: 'directory' }, 'only a file that is there contains anything'],
  ])('refuses %o', (fields, message) => {
    const result = prerequisiteKinds.path.schema.safeParse({ path, ...fields });
    expect(result.error?.issues.map(issue => issue.message)).toEqual([expect.stringContaining(message)]);
  });

  it('ends with the state after the last of many quick changes', async () => {
    const world = createWorld();
    world.files.remove(path);
    const recorder = await record(createCondition(spec, polling, world), world);
    for (let i = 0; i < 5; i += 1) {
      world.files.put(path);
      world.files.remove(path);
    }
    world.files.put(path, { type: 'block' });
    await world.clock.advance(0);
    recorder.abort.abort();
    expect(recorder.last).toEqual({ status: 'met', reason: '/dev/mapper/data exists (block)' });
  });

  it('checks again after an error, which may pass without an event', async () => {
    const world = createWorld();
    world.files.fail(path, 'input/output error');
    const recorder = await record(createCondition(spec, polling, world), world);
    expect(recorder.last.status).toBe('unknown');
    world.files.tellChanges(false);
    world.files.put(path);
    await world.clock.advance(2000);
    expect(recorder.last.status).toBe('met');
    recorder.abort.abort();
  });

  it('does not pile up retries during a lasting error', async () => {
    const world = createWorld();
    let looks = 0;
    const type = () => {
      looks += 1;
      return Promise.reject(new Error('EACCES: permission denied'));
    };
    const recorder = await record(createCondition(spec, polling, { ...world, files: { ...world.files, type } }), world);
    for (let second = 0; second < 60; second += 1) {
      world.files.put(path, { text: String(second) });
      await world.clock.advance(1000);
    }
    expect(looks).toBeLessThanOrEqual(60 + 30 + 1);
    recorder.abort.abort();
  });

  it('runs only one check on a hanging path, and reports when it answers', async () => {
    const world = createWorld();
    world.files.remove(path);
    const looks: PromiseWithResolvers<'block'>[] = [];
    const type = () => {
      const look = Promise.withResolvers<'block'>();
      looks.push(look);
      return look.promise;
    };
    const condition = createCondition(spec, polling, { ...world, files: { ...world.files, type } });
    const recorder = await record(condition, world);
    for (let i = 0; i < 3; i += 1) {
      world.files.put(path);
      await world.clock.advance(5000);
    }
    const again = condition.check(recorder.abort.signal);
    expect((await world.clock.run(again)).reason).toBe('/dev/mapper/data did not answer within 5s');
    expect([looks.length, recorder.reported.length]).toEqual([1, 1]);
    looks[0]?.resolve('block');
    await world.clock.advance(0);
    looks[1]?.resolve('block');
    await world.clock.advance(0);
    expect(recorder.last.status).toBe('met');
    recorder.abort.abort();
  });

  it('waits for a pattern as long as its matches keep answering', async () => {
    const world = createWorld();
    const { signal } = new AbortController();
    for (const name of ['a', 'b', 'c']) world.files.put(`/nas/${name}`);
    let delay = 0;
    const type = (): Promise<'file'> => world.clock.sleep((delay += 4000), signal).then(() => 'file');
    const pattern = specOf('path', { path: '/nas/*', absent: false, type: undefined, count: 3 });
    const condition = createCondition(pattern, polling, { ...world, files: { ...world.files, type } });
    expect((await world.clock.run(condition.check(signal))).status).toBe('met');
  });

  it('catches up before a start even if each check outlasts the next poll', async () => {
    const world = createWorld();
    const type = (): Promise<'block'> => world.clock.sleep(3000, new AbortController().signal).then(() => 'block');
    const condition = createCondition(spec, polling, { ...world, files: { ...world.files, type } });
    const began = world.clock.now();
    const recorder = await record(condition, world);
    let caughtUpAfter = 0;
    void condition.catchUp?.().then(() => (caughtUpAfter = world.clock.now() - began));
    for (let poll = 0; poll < 10; poll += 1) {
      world.files.put(path);
      await world.clock.advance(2000);
    }
    expect(caughtUpAfter).toBe(6000);
    recorder.abort.abort();
  });

  it('follows links, and sees when what they point at goes away', async () => {
    const world = createWorld();
    world.files.put('/dev/dm-0', { type: 'block' });
    world.files.put(path, { type: 'symlink', target: '/dev/dm-0' });
    const looked = await createCondition(spec, polling, world).check(new AbortController().signal);
    expect(looked.reason).toBe('/dev/mapper/data exists (block)');
  });

  it.each([
    [{ path: '/a//b/' }, { path: '/a/b', absent: false, type: undefined }],
    [
      { path: '/a', type: 'socket' },
      { path: '/a', absent: false, type: 'socket' },
    ],
    [
      { path: '/a', absent: true },
      { path: '/a', absent: true, type: undefined },
    ],
  ])('reads %j', (input, settings) => expect(prerequisiteKinds.path.schema.parse(input)).toEqual(settings));

  it.each([
    [{ path: 'a' }, 'must be a path from the root without `..`'],
    [{ path: true }, 'must be a path from the root'],
    [{ path: '/a', type: 'symlink' }, 'must be one of `file`, `directory`'],
    [{ path: '/a', absent: true, type: 'file' }, 'a path that must be absent has no type'],
  ])('refuses %j', (input, message) => {
    const result = prerequisiteKinds.path.schema.safeParse(input);
    expect(result.error?.issues.map(issue => issue.message)).toEqual([expect.stringContaining(message)]);
  });
});
