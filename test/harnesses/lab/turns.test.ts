import { expect, it } from 'vitest';
import { releases } from './debian-tree.ts';
import { inTurn } from './turns.ts';

it('meets each release once in as many turns as there are releases', () => {
  const round = [7, 8, 9, 10].flatMap(turn => inTurn(releases, turn));
  expect(round.toSorted()).toEqual(releases.toSorted());
});

it('keeps all releases if the turn is no number', () => {
  expect(inTurn(releases, Number('all'))).toEqual(releases);
});

it('picks nothing if no release is served', () => {
  expect(inTurn([], 3)).toEqual([]);
});
