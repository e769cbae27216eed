import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { example } from '../../src/setup/embedded.ts';
import { byHand, isStarterFile, packaged, starterFile } from '../../src/setup/layout.ts';

test.each([byHand, packaged])('the starter file of $command is known as one until somebody edits it', layout => {
  const text = starterFile(example, layout);
  expect([isStarterFile(text, example), isStarterFile(`${text}deadline: 1min\n`, example)]).toEqual([true, false]);
});

test.each(['0.2.0', '0.3.0', '0.4.0'])('the starter file of %s is known as one', version => {
  const text = readFileSync(new URL(`../interface/stored/${version}/starter.yaml`, import.meta.url), 'utf8');
  expect(isStarterFile(text, example)).toBe(true);
});
