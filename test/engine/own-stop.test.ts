import { expect, test } from 'vitest';
import type { RunContext } from '../../src/engine/context.ts';
import { outlastStops } from '../../src/engine/job.ts';
import { Stop } from '../../src/engine/stop.ts';
import { createVirtualClock } from '../../src/rehearsal/virtual/clock.ts';
import { createVirtualFiles } from '../../src/rehearsal/virtual/host.ts';
import type { Job, JobRequest } from '../../src/systemd/systemd.ts';

const message =
  "Transaction for pacemaker.service/start is destructive (corosync.service has 'stop' job queued, but 'start' is included in transaction).";

test.each([
  ['started by this run: whoever stops it now means it', ['corosync.service'], 'given up'],
  ['of before this run: it is over once that has stopped', [], 'asked for again'],
])('a start that stands against the stop of a corosync %s', async (_, started, what) => {
  const clock = createVirtualClock();
  const systemd = {
    systemState: () => Promise.resolve('running'),
    settings: () => Promise.resolve(undefined),
    list: () => Promise.resolve([{ job: undefined }]),
  };
  const context = {
    done: { requested: new Set(), started: new Set(started) },
    ports: { systemd, clock, files: createVirtualFiles() },
    board: { onChange: () => undefined, follow: () => Promise.resolve() },
    stop: new Stop(),
    over: new AbortController().signal,
    emit: () => undefined,
  } as unknown as RunContext;
  const refused: JobRequest = { refused: { error: 'TransactionIsDestructive', message } };
  const asking = {
    ask: () => Promise.resolve({ job: {} as Job }),
    queue: { left: 60_000 },
    whyNotAgain: () => Promise.resolve(undefined),
  };
  const end = await clock.run(outlastStops(context, 'pacemaker.service', refused, asking));
  expect('job' in end ? 'asked for again' : 'given up').toBe(what);
});
