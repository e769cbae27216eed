import { expect, test } from 'vitest';
import type { RunEventBody } from '../../../src/start/events/run-event.ts';
import { ClusterObserver } from '../../../src/start/verify/cluster-observer.ts';

test('each change is reported once, with what other checks have seen', () => {
  const events: RunEventBody[] = [];
  const observer = new ClusterObserver(event => events.push(event));
  const changes = [{ quorate: true }, { quorate: true }, undefined, { dc: 'n2' }].map(seen => observer.report(seen));
  expect(changes).toEqual([true, false, false, true]);
  expect(events).toMatchObject([{ cluster: { quorate: true } }, { cluster: { quorate: true, dc: 'n2' } }]);
});

test.each([
  [false, 'n2', true],
  [false, 'n1', false],
  [false, undefined, false],
  [true, 'n2', false],
])('with quorum %s under n1, the coordinator %s outdates the quorum: %s', (quorate, dc, isOutdated) => {
  const observer = new ClusterObserver(() => undefined);
  observer.report({ quorate, dc: 'n1' });
  expect(observer.outdatesQuorum(dc === undefined ? {} : { dc })).toBe(isOutdated);
});
