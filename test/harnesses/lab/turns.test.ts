import { expect, it } from 'vitest';
import { releases } from './debian-tree.ts';
import { pickSuitesForTurn } from './turns.ts';

it('meets each release once in as many turns as there are releases', () => {
  const round = [7, 8, 9, 10].flatMap(turn => pickSuitesForTurn(releases, turn));
  expect(round.toSorted()).toEqual(releases.toSorted());
});

it('keeps all releases if the turn is no number', () => {
  expect(pickSuitesForTurn(releases, Number('all'))).toEqual(releases);
});

it('picks nothing if no release is served', () => {
  expect(pickSuitesForTurn([], 3)).toEqual([]);
});
