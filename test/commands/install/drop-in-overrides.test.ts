import { expect, test } from 'vitest';
import { planRemovalOfOverrides, redirectToOverrides } from '../../../src/commands/install/drop-in-overrides.ts';
import { generatedDropInPath } from '../../../src/system/muster-units.ts';
import { memoryTree } from './support/memory-tree.ts';

const overrideOf = (unit: string): string => `/run/systemd/system.control/${unit}.d/60-muster.conf`;
const order = '[Unit]\nAfter=pacemaker.service\n';

test('a write and a removal become overrides, and /etc stays as it is', async () => {
  const tree = memoryTree();
  tree.put(generatedDropInPath('old.service'), order);
  await redirectToOverrides(tree).remove(generatedDropInPath('old.service'));
  await redirectToOverrides(tree).write(generatedDropInPath('new.service'), order);
  expect(tree.text(overrideOf('old.service'))).toMatch(/^#.*\n$/);
  expect(tree.text(overrideOf('new.service'))).toContain(order);
  expect(['old.service', 'new.service'].map(unit => tree.text(generatedDropInPath(unit)))).toEqual([order, undefined]);
});

test('a later refresh removes only the overrides of muster', async () => {
  const tree = memoryTree();
  tree.put(overrideOf('site.service'), order);
  await redirectToOverrides(tree).write(generatedDropInPath('app.service'), order);
  for (const { run } of await planRemovalOfOverrides(tree)) await run();
  expect([...tree.content.keys()]).toEqual([overrideOf('site.service')]);
});
