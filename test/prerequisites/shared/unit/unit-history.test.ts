import { expect, it } from 'vitest';
import { emptyUnitHistory, updateUnitHistory } from '../../../../src/prerequisites/shared/unit/unit-history.ts';
import type { UnitState } from '../../../../src/system/systemd/systemd.ts';
import { createWorld } from '../../support/world.ts';

async function createState(changes: Partial<UnitState>): Promise<UnitState> {
  return { ...(await createWorld().systemd.details('corosync.service')), ...changes };
}

it.each([
  ['start-pre', false],
  ['start', true],
])('a unit in the state %s has run: %s', async (subState, ran) => {
  const state = await createState({ activeState: 'activating', subState });
  expect(updateUnitHistory(emptyUnitHistory, undefined, state).ran).toBe(ran);
});

it('forgets an earlier success after a failure', async () => {
  const state = await createState({ activeState: 'failed', subState: 'failed' });
  expect(updateUnitHistory({ ...emptyUnitHistory, ran: true }, undefined, state)).toMatchObject({
    ran: false,
    failures: 'seen',
  });
});
