import { describe, expect, test, vi } from 'vitest';
import type { Condition, Observation } from '../../../src/prerequisites/condition.ts';
import { ChangeNotifier } from '../../../src/start/context/change-notifier.ts';
import type { RunProbes } from '../../../src/start/context/probes.ts';
import type { RunEventBody } from '../../../src/start/events/run-event.ts';
import { PrerequisiteWatchlist } from '../../../src/start/wait/watchlist.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';
import { contextOf } from '../support/context.ts';
import { event, prerequisiteOf, type NeedOptions } from '../support/needs.ts';
import { configOf } from '../support/schedule.ts';

const met: Observation = { status: 'met', reason: 'there' };
const unmet: Observation = { status: 'unmet', reason: 'not there' };

/** Conditions that tell what the test says, when it says it. */
function listOf(declared: Record<string, NeedOptions & { readonly freshFor?: number; readonly look?: Observation }>) {
  const clock = createVirtualClock();
  const all = new Set(Object.keys(declared));
  const told: RunEventBody[] = [];
  const tellers = new Map<string, (observation: Observation) => void>();
  const looks: string[] = [];
  const wakeup = new ChangeNotifier();
  const poke = vi.spyOn(wakeup, 'notify');
  const needs = Object.fromEntries(Object.entries(declared).map(([name, options]) => [name, event('lost', options)]));
  const probes: Pick<RunProbes, 'condition'> = {
    condition({ settings }): Condition {
      const name = 'path' in settings ? settings.path.replace('/needs/', '') : '';
      const { freshFor, look = met } = declared[name] ?? {};
      return {
        freshFor,
        check() {
          looks.push(name);
          return Promise.resolve(look);
        },
        watch(tell, signal) {
          tellers.set(name, tell);
          signal.addEventListener('abort', () => void tellers.delete(name));
        },
      };
    },
  };
  const context = contextOf({ config: configOf({ needs }), clock, wakeup, emit: body => void told.push(body) });
  const watchlist = new PrerequisiteWatchlist({ ...context, probes: { ...context.probes, ...probes } });
  const tell = (name: string, observation: Observation) => tellers.get(name)?.(observation);
  const judge = () => watchlist.decide(60_000, all).verdict.is;
  const lines = () =>
    told
      .splice(0)
      .map(body => `${body.type}${'name' in body ? ` ${body.name}` : ''}${'reason' in body ? `: ${body.reason}` : ''}`);
  return {
    clock,
    watchlist,
    tell,
    judge,
    lines,
    looks,
    all,
    changes: () => poke.mock.calls.length,
    watched: () => [...tellers.keys()],
  };
}

describe('watches begin when their turn comes', () => {
  test('those without `after` begin at the first decision', () => {
    const { judge, watched } = listOf({ a: {}, b: { after: ['a'] } });
    expect(watched()).toEqual([]);
    judge();
    expect(watched()).toEqual(['a']);
  });

  test('an implicit one may be checked earlier, and the wait begins with its latest result', () => {
    const { watchlist, judge, tell, watched, lines } = listOf({ a: { implicit: true }, b: {} });
    watchlist.startImplicitChecks();
    tell('a', unmet);
    tell('a', met);
    expect([watched(), lines()]).toEqual([['a'], []]);

    judge();
    expect(lines()).toEqual([
      'prerequisite-watched a',
      'prerequisite-observed a: there',
      'prerequisite-watched b',
      'prerequisite-met a',
    ]);
    tell('b', met);
    tell('a', unmet);
    expect(judge()).toBe('waiting');
  });

  test('the others begin once, in the decision that finds their `after` met', () => {
    const { judge, tell, watched, lines } = listOf({ a: {}, b: { after: ['a'] } });
    judge();
    tell('a', met);
    expect(judge()).toBe('waiting');
    judge();
    expect(watched()).toEqual(['a', 'b']);
    expect(lines().filter(line => line.startsWith('prerequisite-watched'))).toEqual([
      'prerequisite-watched a',
      'prerequisite-watched b',
    ]);
  });
});

describe('what is reported', () => {
  test('only new observations and changes of status, and only a change wakes the wait', () => {
    const { judge, tell, lines, changes } = listOf({ a: {} });
    judge();
    for (const observation of [unmet, unmet, { ...unmet, reason: 'still not' }, met, met]) {
      tell('a', observation);
      judge();
    }
    expect(lines()).toEqual([
      'prerequisite-watched a',
      'prerequisite-observed a: not there',
      'prerequisite-observed a: still not',
      'prerequisite-observed a: there',
      'prerequisite-met a',
    ]);
    expect(changes()).toBe(2);
  });

  test('lost, with the reason', () => {
    const { judge, tell, lines } = listOf({ a: {} });
    judge();
    tell('a', met);
    judge();
    lines();
    tell('a', unmet);
    expect(judge()).toBe('waiting');
    expect(lines()).toEqual(['prerequisite-observed a: not there', 'prerequisite-lost a: not there']);
  });

  test('a flap between two decisions starts `stable` anew', async () => {
    const { clock, judge, tell, lines } = listOf({ a: { stable: '3s' } });
    judge();
    tell('a', met);
    await clock.advance(3000);
    expect(judge()).toBe('holds');
    lines();
    tell('a', unmet);
    tell('a', met);
    expect(judge()).toBe('waiting');
    expect(lines().at(-1)).toBe('prerequisite-lost a: for a moment: not there');
    await clock.advance(3000);
    expect(judge()).toBe('holds');
  });
});

describe('old checks', () => {
  test('only polled ones that are met and old are checked again, all at the same time', async () => {
    const { clock, watchlist, judge, tell, looks, all } = listOf({
      event: {},
      fresh: { freshFor: 5000 },
      old: { freshFor: 2000 },
      unmet: { freshFor: 1 },
    });
    judge();
    for (const name of ['event', 'fresh', 'old']) tell(name, met);
    tell('unmet', unmet);
    await clock.advance(2000);
    expect(await watchlist.refresh(clock.now(), all)).toBe(false);
    await clock.advance(1);
    expect(await watchlist.refresh(clock.now(), all)).toBe(true);
    expect(looks).toEqual(['old']);
    expect(await watchlist.refresh(clock.now(), all)).toBe(false);
  });

  test('what they say now counts', async () => {
    const { clock, watchlist, judge, tell, all } = listOf({ a: { freshFor: 2000, look: unmet } });
    judge();
    tell('a', met);
    expect(judge()).toBe('holds');
    await clock.advance(2001);
    await watchlist.refresh(clock.now(), all);
    expect(judge()).toBe('waiting');
  });
});

describe('a reloaded list of prerequisites', () => {
  test('ends the watches of those that are not in it, and keeps those that are the same', () => {
    const { watchlist, judge, tell, watched, lines } = listOf({ a: {}, b: {}, c: {} });
    judge();
    expect(watched()).toEqual(['a', 'b', 'c']);
    watchlist.replace([prerequisiteOf('a', event('lost')), prerequisiteOf('b', event('lost', { timeout: '5s' }))]);
    expect(watched()).toEqual(['a']);
    lines();
    judge();
    expect(watched()).toEqual(['a', 'b']);
    tell('c', met);
    expect(lines()).toEqual(['prerequisite-watched b']);
  });
});

describe('a single check, for a stack that runs already', () => {
  test('checks all unwatched prerequisites, and reports them as met or skipped', async () => {
    const { clock, watchlist, lines, looks } = listOf({ a: {}, b: { look: unmet } });
    expect(await clock.run(watchlist.checkOnce(new Set(), 'it runs'))).toEqual(['b']);
    expect(looks).toEqual(['a', 'b']);
    expect(lines()).toEqual(expect.arrayContaining(['prerequisite-met a', 'prerequisite-skipped b: it runs']));
  });

  test('what is watched is not checked again, and one met since the last decision is met', async () => {
    const { clock, watchlist, judge, tell, lines, looks } = listOf({ a: {}, b: {}, c: {} });
    judge();
    tell('a', met);
    judge();
    tell('b', met);
    tell('c', unmet);
    expect(await clock.run(watchlist.checkOnce(new Set(), 'it runs'))).toEqual(['c']);
    expect(looks).toEqual([]);
    expect(lines().filter(line => line.startsWith('prerequisite-met'))).toEqual([
      'prerequisite-met a',
      'prerequisite-met b',
    ]);
    expect(watchlist.getObservation('c')).toEqual(unmet);
  });

  test('a watched prerequisite without a result is checked, and not assumed to be missing', async () => {
    const { clock, watchlist, judge, lines, looks } = listOf({ a: {} });
    judge();
    expect(await clock.run(watchlist.checkOnce(new Set(), 'it runs'))).toEqual([]);
    expect(looks).toEqual(['a']);
    expect(lines().map(line => line.split(':')[0])).toEqual([
      'prerequisite-watched a',
      'prerequisite-observed a',
      'prerequisite-met a',
    ]);
  });
});
