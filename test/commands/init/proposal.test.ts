import { expect, it } from 'vitest';
import { toPrerequisiteName } from '../../../src/commands/init/proposal.ts';

it.each([
  ['srv/my  data', 'srv-my-data'],
  ['/._hidden..', 'hidden'],
  ['日本語', 'mount'],
  ['x'.repeat(100), 'x'.repeat(48)],
])('the name for %j is %s', (text, name) => {
  expect(toPrerequisiteName(text, 'mount')).toBe(name);
});
