import { expect, it } from 'vitest';
import { warmUp } from '../../src/rehearsal/warm-up.ts';

it('the warm-up goes through a whole start', async () => {
  expect(await warmUp()).toMatchObject({
    exitCode: 0,
    active: ['corosync.service', 'pacemaker.service', 'pcsd.service'],
  });
});
