import { expect, test } from 'vitest';
import { createVirtualClock } from '../../../../src/commands/rehearse/virtual/clock.ts';
import { VirtualJobManager } from '../../../../src/commands/rehearse/virtual/jobs.ts';

test('a failed start fails the job of a unit that requires it', async () => {
  const clock = createVirtualClock(new Date(0));
  const manager = new VirtualJobManager(clock);
  const units = [
    { name: 'a.service', starts: [{ ends: { exitStatus: 1 } }] },
    { name: 'b.service', requires: ['a.service'], after: ['a.service'] },
  ];
  for (const unit of units) manager.units.set(unit.name, manager.create(unit));
  const results: string[] = [];
  manager.on('removed', (_, result) => results.push(result));
  manager.request('start', manager.known('b.service'));
  await clock.advanceUntil(() => false);
  expect(results).toEqual(['failed', 'dependency']);
});
