import { expect, test } from 'vitest';
import { AdminRequestQueue } from '../../../src/start/context/admin-requests.ts';
import { ChangeNotifier } from '../../../src/start/context/change-notifier.ts';
import type { RunEventBody } from '../../../src/start/events/run-event.ts';
import { configOf } from '../support/schedule.ts';

function createQueue() {
  const events: RunEventBody[] = [];
  const requests = new AdminRequestQueue({
    wakeup: new ChangeNotifier(),
    emit: body => events.push(body),
    finished: new AbortController().signal,
  });
  return { requests, events };
}

test('a skip that arrives between two waits is not kept for the second', () => {
  const { requests } = createQueue();
  requests.acceptOnly([]);
  requests.submit({ is: 'skip', name: 'early', by: 'root' });
  requests.acceptOnly(['skip']);
  requests.submit({ is: 'skip', name: 'timely', by: 'root' });
  expect(requests.queue).toMatchObject([{ name: 'timely' }]);
});

test('a reload that is still queued when the wait ends is reported as not applied', () => {
  const { requests, events } = createQueue();
  requests.submit({ is: 'reload', config: configOf({}) });
  requests.acceptOnly([]);
  expect(requests.queue).toEqual([]);
  expect(events).toMatchObject([{ type: 'config-kept' }]);
});
