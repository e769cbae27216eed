/** What every kind promises, whatever it watches. A kind's test gives the world in which each case is so. */
import { describe, expect, it } from 'vitest';
import { needsPolling } from '../../src/config/parse/parse-entries.ts';
import { createCondition, prerequisiteKinds, type ConditionSpec } from '../../src/prerequisites/spec.ts';
import { createWorld, leftovers, nothing, polling, record, type World } from './support/world.ts';

export interface ContractCases {
  readonly spec: ConditionSpec;
  readonly met: (world: World) => void;
  readonly unmet: (world: World) => void;
  /** Left out by kinds that are never broken. */
  readonly broken?: (world: World) => void;
  /** It cannot be checked; left out by kinds whose every check has an answer. */
  readonly unknown?: (world: World) => void;
  /** A check that does not end by itself; left out by kinds that only ask what answers at once. */
  readonly hangs?: (world: World) => void;
}

export function testContract(cases: ContractCases): void {
  const { spec } = cases;
  const make = (world: World) => createCondition(spec, polling, world);

  describe(`${spec.kind}, as every kind`, () => {
    for (const status of ['met', 'unmet', 'broken', 'unknown'] as const) {
      const arrange = cases[status];
      if (!arrange) continue;
      it(`reports ${status} at once with a one-line reason, both in a watch and in a single check`, async () => {
        const world = createWorld();
        arrange(world);
        const recorder = await record(make(world), world);
        const looked = await world.clock.run(make(world).check(new AbortController().signal));
        recorder.abort.abort();
        expect(recorder.last.status).toBe(status);
        expect(looked).toEqual(recorder.last);
        expect(looked.reason).toMatch(/^\S.*\S$/);
        expect(looked.hint ?? 'none').toMatch(/^\S.*\S$/);
      });
    }

    it('reports when it is met later, and when it is lost again', async () => {
      const world = createWorld();
      cases.unmet(world);
      const recorder = await record(make(world), world);
      cases.met(world);
      await world.clock.advance(polling.every);
      expect(recorder.last.status).toBe('met');
      cases.unmet(world);
      // Once met, a kind may check less often: `freshFor` says how long it trusts what it saw.
      await world.clock.advance(make(world).freshFor ?? polling.every);
      expect(recorder.last.status).toBe('unmet');
      recorder.abort.abort();
    });

    const { unknown } = cases;
    if (unknown) {
      it('is never broken merely because it cannot be checked, and recovers', async () => {
        const world = createWorld();
        unknown(world);
        const recorder = await record(make(world), world);
        expect(recorder.reported.map(({ status }) => status)).not.toContain('broken');
        cases.met(world);
        await world.clock.advance(polling.every);
        expect(recorder.last.status).toBe('met');
        recorder.abort.abort();
      });
    }

    for (const state of ['met', 'unmet', 'unknown', 'hangs'] as const) {
      const arrange = cases[state];
      if (!arrange) continue;
      it(`leaves nothing behind and says nothing more after an abort (${state})`, async () => {
        const world = createWorld();
        arrange(world);
        const recorder = await record(make(world), world);
        const before = recorder.reported.length;
        recorder.abort.abort();
        cases.met(world);
        await world.clock.advance(0);
        expect(leftovers(world)).toEqual(nothing);
        await world.clock.advance(100_000);
        expect(recorder.reported).toHaveLength(before);
      });

      it(`ends a check at once on abort, with the reason of the abort (${state})`, async () => {
        const world = createWorld();
        arrange(world);
        const abort = new AbortController();
        const looking = make(world).check(abort.signal);
        abort.abort(new Error('stopped'));
        await expect(looking).rejects.toThrow('stopped');
        await world.clock.advance(0);
        expect(leftovers(world)).toEqual(nothing);
      });
    }

    it('limits the age of its results exactly if it is polled', () => {
      expect(make(createWorld()).freshFor !== undefined).toBe(needsPolling(spec, prerequisiteKinds));
    });
  });
}
