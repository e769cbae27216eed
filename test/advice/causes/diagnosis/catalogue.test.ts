import { expect, it, test } from 'vitest';
import { knownFailureCauses } from '../../../../src/advice/causes/diagnosis.ts';
import { notInTheLab, rows } from '../../../tiers/full/support/trials.ts';

it('knows at least 25 causes, each by a code of its own', () => {
  const codes = knownFailureCauses.map(({ code }) => code);
  expect(codes.length).toBeGreaterThanOrEqual(25);
  expect(new Set(codes).size).toBe(codes.length);
});

test.each(knownFailureCauses)(
  '$code says what, why and what to do, each in one line',
  ({ code, message, effect, remedy }) => {
    expect(code).toMatch(/^[a-z]+(-[a-z]+)*$/);
    for (const text of [message, effect, remedy]) {
      expect(text).not.toMatch(/\n|\.$|^\s|\s$/);
      expect(text.length).toBeGreaterThan(10);
    }
  },
);

// pcsd is started however the run ends, and a service may go down when all others are up.
test.each(knownFailureCauses)('$code does not claim that other services were not started', ({ effect }) => {
  expect(effect).not.toMatch(/not started/);
});

// Either of them on a node whose peer is alive makes two nodes run the same resources.
test.each(knownFailureCauses)('$code advises nothing that could cause a split brain', ({ remedy }) => {
  const dangerous = /quorum unblock|stonith confirm|stonith_admin\s+(?:-C|--confirm)/;
  expect(remedy).not.toMatch(dangerous);
});

it('has each remedy tried on a real node, or a reason why not', () => {
  const tried = new Set(rows.map(([code]) => code));
  expect([...tried, ...Object.keys(notInTheLab)].toSorted()).toEqual(
    knownFailureCauses.map(({ code }) => code).toSorted(),
  );
});
