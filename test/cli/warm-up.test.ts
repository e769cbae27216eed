import { expect, it } from 'vitest';
import { warmUpWithSimulatedRun } from '../../src/cli/warm-up.ts';

it('the warm-up goes through a whole start', async () => {
  expect(await warmUpWithSimulatedRun()).toMatchObject({
    exitCode: 0,
    active: ['corosync.service', 'pacemaker.service', 'pcsd.service'],
  });
});
