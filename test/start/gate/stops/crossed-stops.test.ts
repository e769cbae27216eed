/** test/units/muster-fallback/crossed-stops.test.ts has the cases that muster shares with its fallback. */
import { expect, test } from 'vitest';
import { corosync, pacemaker } from '../../../../src/cluster/unit-names.ts';
import { findRepeatedDaemonStops } from '../support/crossed-stops.ts';

test('a stop of both daemons right before a request is repeated', async () => {
  expect(await findRepeatedDaemonStops({}, {})).toEqual([corosync, pacemaker]);
});

test('a crash of corosync is no stop of pacemaker', async () => {
  expect(await findRepeatedDaemonStops({ activeState: 'failed' }, {})).toEqual([]);
});
