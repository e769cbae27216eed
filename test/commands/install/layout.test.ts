import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { exampleConfigText } from '../../../src/commands/install/embedded/texts.ts';
import {
  isUneditedExampleConfig,
  manualInstallPaths,
  packageInstallPaths,
  renderExampleConfig,
} from '../../../src/commands/install/layout.ts';

test.each([manualInstallPaths, packageInstallPaths])(
  'the starter file of $command is known as one until somebody edits it',
  layout => {
    const text = renderExampleConfig(exampleConfigText, layout);
    expect([
      isUneditedExampleConfig(text, exampleConfigText),
      isUneditedExampleConfig(`${text}deadline: 1min\n`, exampleConfigText),
    ]).toEqual([true, false]);
  },
);

test.each(['0.2.0', '0.3.0', '0.4.0'])('the starter file of %s is known as one', version => {
  const text = readFileSync(new URL(`../../interface/stored/${version}/starter.yaml`, import.meta.url), 'utf8');
  expect(isUneditedExampleConfig(text, exampleConfigText)).toBe(true);
});
