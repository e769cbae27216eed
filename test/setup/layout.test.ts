import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { example } from '../../src/setup/embedded.ts';
import { byHand, isStarterFile, packaged, starterFile } from '../../src/setup/layout.ts';

test.each([byHand, packaged])('the starter file of $command is known as one until somebody edits it', layout => {
  const text = starterFile(example, layout);
  expect([isStarterFile(text, example), isStarterFile(`${text}deadline: 1min\n`, example)]).toEqual([true, false]);
});

test('the starter file of 0.2.0 is known as one', () => {
  const text = readFileSync(new URL('../interface/stored/0.2.0/starter.yaml', import.meta.url), 'utf8');
  expect(isStarterFile(text, example)).toBe(true);
});
