/** What the client sends, and how it takes errors. The contract tests show what a real systemd makes of it. */
import { expect, test, vi } from 'vitest';
import { prepareConditionalStart } from '../../../../src/system/systemd/dbus/conditional-start.ts';
import { SystemdJobTracker } from '../../../../src/system/systemd/dbus/jobs.ts';
import { SystemdError, type ConditionalStart } from '../../../../src/system/systemd/systemd.ts';
import { OfflineManager } from '../support/offline-manager.ts';

const unit = 'store.service';

/** systemd makes no slice here, and answers as `creation` does. */
async function prepare(
  creation: () => Promise<never>,
  signal = new AbortController().signal,
): Promise<{ manager: OfflineManager; start: ConditionalStart }> {
  const manager = new OfflineManager();
  vi.spyOn(manager, 'ask').mockImplementation(creation);
  const start = await prepareConditionalStart(
    unit,
    { watched: [], conflicts: [] },
    { manager, jobs: new SystemdJobTracker(manager) },
    signal,
  );
  return { manager, start };
}

const refuse = (): Promise<never> =>
  Promise.reject(new SystemdError('systemd-refused', { purpose: 'start a slice', reason: 'No space left on device' }));

test.each([
  { queued: 'no job', rows: [], id: undefined },
  { queued: 'only the job of another unit', rows: [[8, '/job/8', 'other.service']], id: undefined },
  {
    queued: 'its job',
    rows: [
      [8, '/job/8', 'other.service'],
      [9, '/job/9', unit],
    ],
    id: 9,
  },
])('gives the job $id if systemd has queued $queued', async ({ rows, id }) => {
  const { manager, start } = await prepare(refuse);
  const sending = start.send();
  const request = manager.calls.find(({ member }) => member === 'EnqueueUnitJob');
  request?.settle?.({ kind: 'reply', sender: ':1.0', body: [7, '/job/7', 'a.slice', '/unit/a', 'restart', rows] });
  expect((await sending)?.id).toBe(id);
});

test('stops waiting for a silent systemd once the signal aborts, and still removes the slice', async () => {
  const { manager, start } = await prepare(() => new Promise(() => undefined), AbortSignal.abort());
  start[Symbol.dispose]();
  expect(manager.calls.map(({ member }) => member)).toEqual(['StopUnit']);
});
