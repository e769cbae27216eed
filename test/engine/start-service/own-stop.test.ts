import { expect, test } from 'vitest';
import { defaultService } from '../../../src/config/read-entries.ts';
import { Progress, Stop, type RunContext } from '../../../src/engine/context.ts';
import { Start } from '../../../src/engine/start-service.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';
import { createVirtualFiles } from '../../harnesses/simulation/host.ts';

const message =
  "Transaction for pacemaker.service/start is destructive (corosync.service has 'stop' job queued, but 'start' is included in transaction).";

test.each([
  ['started by this run: whoever stops it now means it', ['corosync.service'], 'given up'],
  ['of before this run: it is over once that has stopped', [], 'asked for again'],
])('a start that stands against the stop of a corosync %s', async (_, started, what) => {
  const clock = createVirtualClock();
  const ended = Promise.resolve({ result: 'done', unit: { activeState: 'active' } });
  const answers = [{ refused: { error: 'TransactionIsDestructive', message } }, { job: { id: 7, ended } }];
  const progress = new Progress();
  for (const unit of started) progress.started.add(unit);
  const systemd = {
    start: () => Promise.resolve(answers.shift()),
    systemState: () => Promise.resolve('running'),
    settings: () => Promise.resolve(undefined),
    list: () => Promise.resolve([{ job: undefined }]),
  };
  const context = {
    progress,
    config: { deadline: 60_000 },
    ports: { systemd, clock, files: createVirtualFiles() },
    unitStates: {
      get: () => undefined,
      when: () => undefined,
      onChange: () => undefined,
      follow: () => Promise.resolve(),
    },
    stop: new Stop(),
    finished: new AbortController().signal,
    emit: () => undefined,
  } as unknown as RunContext;
  const end = await clock.run(new Start(context, defaultService('pacemaker.service')).run());
  expect(end === 'active' ? 'asked for again' : 'given up').toBe(what);
});
