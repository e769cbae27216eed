import { expect, test } from 'vitest';
import { createVirtualClock } from '../../../../src/commands/rehearse/virtual/clock.ts';
import { VirtualUnitInstance } from '../../../../src/commands/rehearse/virtual/unit.ts';

test('a hanging start fails at the start timeout', async () => {
  const clock = createVirtualClock(new Date(0));
  const unit = new VirtualUnitInstance(
    { clock, changed: () => undefined },
    { name: 'a.service', starts: [{ ends: 'never' }], timeoutStart: 7000 },
  );
  expect(await clock.run(new Promise(resolve => unit.start(resolve)))).toBe('failed');
  expect(clock.now()).toBe(7000);
});
