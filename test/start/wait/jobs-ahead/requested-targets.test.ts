import { expect, test } from 'vitest';
import { ChangeNotifier } from '../../../../src/start/context/change-notifier.ts';
import { BootJobQueue } from '../../../../src/start/gate/boot-job-queue.ts';
import { watchJobsAhead } from '../../../../src/start/wait/jobs-ahead.ts';
import type { FinishedJob } from '../../../../src/system/systemd/systemd.ts';
import { createVirtualClock } from '../../../harnesses/simulation/clock.ts';
import { plainUnit } from '../../../support/unit-details.ts';
import { contextOf, silentStates } from '../../support/context.ts';

test('a target that was asked for counts as queued before systemd has announced its job, until the job has ended', async () => {
  const target = 'resource-agents-deps.target';
  const { promise: ended, resolve: end } = Promise.withResolvers<FinishedJob>();
  // These states never show the job, because its signal is still on its way.
  const unitStates = silentStates(unit => plainUnit(unit));
  const clock = createVirtualClock();
  const wakeup = new ChangeNotifier();
  const systemd = { start: () => Promise.resolve({ job: { id: 7, ended } }) };
  const context = contextOf({ clock, systemd, unitStates, wakeup });
  const pacemaker = { ...plainUnit('pacemaker.service'), after: ['corosync.service', target] };
  context.progress.unitFacts.set('pacemaker.service', pacemaker);

  const gate = await watchJobsAhead(context, new BootJobQueue(context));
  expect(gate.listBlockingJobs()).toEqual([`${target}/start`]);
  end({ result: 'done', unit: plainUnit(target) });
  await ended;
  expect(gate.listBlockingJobs()).toEqual([]);
  // Nothing else happens then that would wake the wait at the gate.
  await clock.run(wakeup.waitForChange(clock, 60_000, new AbortController().signal));
  expect(clock.now()).toBe(0);
});
