import { expect, test } from 'vitest';
import { createDefaultService } from '../../../../src/config/parse/parse-entries.ts';
import { RunProgress } from '../../../../src/start/context/run-context.ts';
import { ServiceStarter } from '../../../../src/start/services/start-service.ts';
import type { FinishedJob, JobRequestResult, Systemd } from '../../../../src/system/systemd/systemd.ts';
import { createVirtualClock } from '../../../harnesses/simulation/clock.ts';
import { plainUnit } from '../../../support/unit-details.ts';
import { contextOf, silentStates } from '../../support/context.ts';
import { configOf } from '../../support/schedule.ts';

const message =
  "Transaction for pacemaker.service/start is destructive (corosync.service has 'stop' job queued, but 'start' is included in transaction).";

test.each([
  ['started by this run: whoever stops it now means it', ['corosync.service'], 'given up'],
  ['of before this run: it is over once that has stopped', [], 'asked for again'],
])('a start that stands against the stop of a corosync %s', async (_, started, what) => {
  const clock = createVirtualClock();
  const pacemaker = plainUnit('pacemaker.service');
  const ended = Promise.resolve<FinishedJob>({ result: 'done', unit: { ...pacemaker, activeState: 'active' } });
  const refusals: JobRequestResult[] = [{ refused: { error: 'TransactionIsDestructive', message } }];
  const progress = new RunProgress();
  for (const unit of started) progress.started.add(unit);
  const systemd: Partial<Systemd> = {
    start: () => Promise.resolve(refusals.shift() ?? { job: { id: 7, ended } }),
    systemState: () => Promise.resolve('running'),
    settings: () => Promise.resolve(undefined),
    list: () => Promise.resolve([plainUnit('corosync.service')]),
  };
  const config = configOf({ deadline: '1min' });
  const context = contextOf({ clock, systemd, progress, config, unitStates: silentStates(() => undefined) });
  const end = await clock.run(new ServiceStarter(context, createDefaultService('pacemaker.service')).run());
  expect(end.is === 'active' ? 'asked for again' : 'given up').toBe(what);
});
