import { expect, test, vi } from 'vitest';
import { isChildMuster } from '../../../../src/system/host/programs/child-muster.ts';

test.each([
  { channel: 'with', send: vi.fn(), isChild: true },
  { channel: 'without', send: undefined, isChild: false },
])('the argument of the child counts $channel an IPC channel: $isChild', ({ send, isChild }) => {
  vi.stubGlobal('process', { argv: ['node', 'muster', '--child-for-checks'], send });
  const detected = isChildMuster();
  vi.unstubAllGlobals();
  expect(detected).toBe(isChild);
});
