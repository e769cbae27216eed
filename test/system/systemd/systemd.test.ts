import { expect, test } from 'vitest';
import { decodeUnit } from '../../../src/system/systemd/properties.ts';
import { hasQueuedStartJob, isStopRequest } from '../../../src/system/systemd/systemd.ts';

const running = decodeUnit('db.service', { ActiveState: 'active' });
const inactive = decodeUnit('db.service', { ActiveState: 'inactive' });

test.each([
  ['start', true],
  [undefined, true],
  ['stop', false],
])('a job of the type %s counts as a start: %s', (type, isStart) => {
  expect(hasQueuedStartJob({ ...inactive, job: { id: 7, type } })).toBe(isStart);
});

test('a new job is a stop request for a running unit, but not for an inactive one', () => {
  const job = { id: 7, type: undefined };
  expect(isStopRequest(running, { ...running, job })).toBe(true);
  expect(isStopRequest(inactive, { ...inactive, job })).toBe(false);
});

test('a service that ends by itself has got no stop request', () => {
  expect(isStopRequest(running, inactive)).toBe(false);
});
