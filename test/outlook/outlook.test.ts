import { expect, it } from 'vitest';
import {
  atLeastOf,
  byLastBoot,
  lost,
  lostUnlessSeen,
  lostUnlessUnchanged,
  notKnown,
  orRemove,
  returns,
  unitFolder,
  unlessLost,
  type RunningNode,
} from '../../src/outlook/outlook.ts';

const loss = lost('made-by-hand', 'gone', 'mend');
const doubt = notKnown('unclear');

it.each([
  [1, [loss, returns], returns],
  [2, [loss, returns], loss],
  [1, [loss, doubt], doubt],
  [2, [doubt, loss], loss],
  [2, [returns, doubt], doubt],
  [0, [], returns],
])('at least %d of %j', (needed, parts, outlook) => {
  expect(atLeastOf(needed, parts)).toEqual(outlook);
});

it.each([
  ['met', '', 'returns returns returns'],
  ['met', '/a', 'unknown lost unknown'],
  ['met', unitFolder, 'returns unknown returns'],
  ['late', '', 'unknown unknown unknown'],
  ['missed', '', 'unknown lost lost'],
  ['never', '', 'unknown lost lost'],
] as const)('the result %s of the last boot, and a change of %j', async (result, changed, expected) => {
  const lastBoot: RunningNode['lastBoot'] = paths => Promise.resolve(paths.includes(changed) ? 'changed' : result);
  const node = { lastBoot } as RunningNode;
  const outlooks = await Promise.all([
    byLastBoot(node, '', ['/a']),
    lostUnlessUnchanged(node, loss, ['/a']),
    lostUnlessSeen(node, loss, ['/a']),
  ]);
  expect(outlooks.map(({ is }) => is).join(' ')).toBe(expected);
  expect(JSON.stringify(outlooks).includes('may have had help')).toBe(result === 'late');
});

it('a predicted loss does not depend on the current state', () => {
  expect([loss, doubt].map(outlook => unlessLost(outlook, 'harmless'))).toEqual([
    loss,
    { ...doubt, ifUnmetNow: 'harmless' },
  ]);
});

it('offers to remove only what stands in the file', () => {
  expect(['', 'b'].map(toRemove => orRemove('a', { toRemove } as RunningNode))).toEqual(['a', 'a; or b']);
});
