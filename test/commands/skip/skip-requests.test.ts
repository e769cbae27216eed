/** What becomes of `muster skip` when the run does not wait for the order. */
import { expect, test } from 'vitest';
import { node } from '../support/node.ts';

const file = 'version: 1\nprerequisites:\n  data: { path: /srv/data }\n';
const stateFile = '/run/muster/state.json';

/** The state of a run that waits, changed. */
async function stateOf(change: (state: { report: Record<string, unknown> }) => void): Promise<string> {
  const testNode = node({ file });
  await testNode.begin('up');
  await testNode.world.host.clock.advance(3000);
  const state = JSON.parse(testNode.stores.text(stateFile) ?? '') as { report: Record<string, unknown> };
  change(state);
  return JSON.stringify(state);
}

/** A node on which that is what there is of the run; what happens when the order is written is up to `onOrder`. */
async function nodeWith(
  { before, after }: { before?: Record<string, unknown>; after?: Record<string, unknown> },
  onOrder: (testNode: ReturnType<typeof node>) => void = () => undefined,
) {
  const change = (to: Record<string, unknown> = {}) => stateOf(({ report }) => void Object.assign(report, to));
  const [first, second] = [await change(before), await change(after)];
  const testNode: ReturnType<typeof node> = node({
    file,
    own: () => ({
      write: () => {
        if (after) testNode.stores.put(stateFile, second);
        onOrder(testNode);
        return Promise.resolve();
      },
    }),
  });
  testNode.stores.put(stateFile, first);
  testNode.world.host.files.put('/proc/401/cmdline', { text: 'node\0muster.mjs\0up' });
  return testNode;
}

const ended = { outcome: 'late', exitCode: 124, reason: 'prerequisite data was not met' };

test.each([
  ['has passed the gate', { before: { gateMs: 5 } }, undefined, 'skip-too-late: the run no longer waits for data, '],
  ['passes it meanwhile', { after: { gateMs: 5 } }, undefined, 'skip-too-late: the run no longer waits for data, '],
  [
    'ends before it has read the order',
    { after: ended },
    undefined,
    'skip-refused: data: not skipped, because the run has ended (timed out): prerequisite data was not met\n',
  ],
  [
    'has ended, and another one has begun',
    { after: { startedAt: '2025-01-01T00:01:00.000Z' } },
    undefined,
    'run-replaced: the run ended before it confirmed the skip, and a new one has started; see what it waits for: muster status\n',
  ],
  [
    'cannot be told, on a full disk',
    {},
    () => {
      throw new Error('ENOSPC: no space left on device');
    },
    'skip-unwritable: nothing was skipped, because /run/muster/skip.json cannot be written: ENOSPC',
  ],
] as const)('a run that %s: exit status 1, and why', async (_, states, onOrder, says) => {
  const testNode = await nodeWith(states, onOrder);
  const { code, out, err } = await testNode.run('skip', 'data');
  expect([code, out]).toEqual([1, '']);
  expect(err).toContain(`muster: ${says}`);
});
