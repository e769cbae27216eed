import { describe, expect, it } from 'vitest';
import { createCondition, describeConditionSpec } from '../../../src/prerequisites/spec.ts';
import { specOf } from '../support/explain.ts';
import { flag, portal, runs, store } from '../support/parts.ts';
import { createWorld, polling, record } from '../support/world.ts';

describe('a combination', () => {
  it('reports a certain result without waiting for a part that hangs', async () => {
    const world = createWorld();
    world.network.set('10.9.0.1:3260', 'silent');
    world.network.set('10.9.0.2:3260', 'open');
    const recorder = await record(
      createCondition(specOf('any', { parts: [portal(1), portal(2)] }), polling, world),
      world,
    );
    expect(recorder.reported).toEqual([{ status: 'met', reason: '1 of 2 met: 10.9.0.2:3260 is open' }]);
    recorder.abort.abort();
  });

  it('reports nothing while an unchecked part could change the result', async () => {
    const world = createWorld();
    world.network.set('10.9.0.1:3260', 'silent');
    world.systemd.set('store.service', runs);
    const spec = specOf('all', { parts: [portal(1), store] });
    const recorder = await record(createCondition(spec, polling, world), world);
    expect(recorder.reported).toEqual([]);
    await world.clock.advance(5000);
    expect(recorder.last.reason).toBe('1 of 2 met: 10.9.0.1:3260: no answer');
    recorder.abort.abort();
  });

  it('checks all parts in parallel, and aborts the rest once enough are met', async () => {
    const world = createWorld();
    world.network.set('10.9.0.1:3260', 'silent');
    world.network.set('10.9.0.2:3260', 'silent');
    world.network.set('10.9.0.3:3260', 'open');
    const createAtLeast = (count: number, portals: readonly number[]) =>
      createCondition(specOf('atLeast', { count, parts: portals.map(portal) }), polling, world);
    const began = world.clock.now();
    await world.clock.run(createAtLeast(1, [1, 2, 3]).check(new AbortController().signal));
    expect(world.clock.now() - began).toBe(0);
    await world.clock.run(createAtLeast(2, [1, 2, 3]).check(new AbortController().signal));
    expect(world.clock.now() - began).toBe(5000);
  });

  it('takes the shortest age limit of its parts, and has none if all follow events', () => {
    const world = createWorld();
    const config = specOf('corosync-config', { 'corosync-config': 'valid' });
    const freshFor = (parts: Parameters<typeof specOf<'all'>>[1]['parts']) =>
      createCondition(specOf('all', { parts }), polling, world).freshFor;
    expect(freshFor([store, config, portal(1)])).toBe(polling.every);
    expect(freshFor([store, config])).toBe(60_000);
    expect(freshFor([store, flag])).toBeUndefined();
  });

  it.each([
    ['all', 0],
    ['any', 12_000],
  ] as const)('reports the time of the oldest check that it relies on (%s)', async (kind, expected) => {
    const world = createWorld();
    world.network.set('10.9.0.1:3260', 'open');
    world.network.set('10.9.0.2:3260', 'open');
    const ages: number[] = [];
    const abort = new AbortController();
    createCondition(specOf(kind, { parts: [portal(1), portal(2)] }), polling, world).watch(
      (observation, lookedAt = -1) => {
        if (observation.status === 'met') ages.push(lookedAt);
      },
      abort.signal,
    );
    await world.clock.advance(0);
    const began = world.clock.now();
    world.network.set('10.9.0.1:3260', 'silent');
    // The first one's look began at 10 s and hangs; the second one's is done.
    await world.clock.advance(12_000);
    expect(ages.at(-1)).toBe(began + (expected === 0 ? 0 : 10_000));
    abort.abort();
  });

  it('describes itself by its first few parts', () => {
    const portals = [1, 2, 3, 4, 5, 6].map(portal);
    expect(describeConditionSpec(specOf('all', { parts: [store, specOf('not', { parts: [flag] })] }))).toBe(
      'all (unit store.service, not (path /run/flag))',
    );
    expect(describeConditionSpec(specOf('atLeast', { count: 2, parts: portals }))).toBe(
      'at least 2 of (tcp 10.9.0.1:3260, tcp 10.9.0.2:3260, tcp 10.9.0.3:3260, tcp 10.9.0.4:3260, and 2 more)',
    );
  });
});
