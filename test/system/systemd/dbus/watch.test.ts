import { expect, test } from 'vitest';
import { BusNameWatcher } from '../../../../src/system/systemd/dbus/watch.ts';
import { OfflineManager } from '../support/offline-manager.ts';

test('subscribes before it reads, and reports each change once until the abort', () => {
  const manager = new OfflineManager();
  const abort = new AbortController();
  const reported: boolean[] = [];
  new BusNameWatcher(manager).add('org.example', isOwned => reported.push(isOwned), abort.signal);
  expect(manager.calls.map(({ member }) => member)).toEqual(['AddMatch', 'NameHasOwner']);

  manager.calls.at(-1)?.settle?.({ kind: 'reply', sender: 'bus', body: [false] });
  manager.events.emit('ownerChanged', 'org.example', true);
  manager.events.emit('ownerChanged', 'org.example', true);
  abort.abort();
  manager.events.emit('ownerChanged', 'org.example', false);
  expect(reported).toEqual([false, true]);
});
