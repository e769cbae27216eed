import { expect, test } from 'vitest';
import { BootQueue } from '../../../src/engine/boot-queue.ts';
import { Stop, Wakeup, type RunContext } from '../../../src/engine/context.ts';
import { watchJobsAhead } from '../../../src/engine/gate.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';
import type { JobEnd } from '../../../src/systemd/systemd.ts';

test('a target that was asked for counts as queued before systemd has told of its job, until the job has ended', async () => {
  const target = 'resource-agents-deps.target';
  const { promise: ended, resolve: end } = Promise.withResolvers<JobEnd>();
  // A board that never hears of the job: the signal is on its way.
  const unitStates = {
    follow: () => Promise.resolve(),
    get: () => ({ loadState: 'loaded', activeState: 'inactive', job: undefined }),
  };
  const clock = createVirtualClock();
  const wakeup = new Wakeup();
  const pacemaker = { after: ['corosync.service', target], requires: [], bindsTo: [] };
  const context = {
    identity: { trigger: 'manual' },
    progress: { facts: new Map([['pacemaker.service', pacemaker]]) },
    unitStates,
    config: { services: [{ unit: 'corosync.service' }, { unit: 'pacemaker.service' }], stopAfterPacemaker: [] },
    ports: { systemd: { start: () => Promise.resolve({ job: { id: 7, ended } }) } },
    stop: new Stop(),
    wakeup,
    emit: () => undefined,
    dryRun: false,
  } as unknown as RunContext;

  const gate = await watchJobsAhead(context, new BootQueue(context));
  expect(gate.blockers()).toEqual([`${target}/start`]);
  end({} as JobEnd);
  await ended;
  expect(gate.blockers()).toEqual([]);
  // Nothing else happens then that would wake the wait at the gate.
  await clock.run(wakeup.next(clock, 60_000, new AbortController().signal));
  expect(clock.now()).toBe(0);
});
