import { expect, test } from 'vitest';
import type { RunEventBody } from '../../../src/start/events/run-event.ts';
import type { WaitStatusByPrerequisite } from '../../../src/start/wait/decide-wait.ts';
import { WaitReporter } from '../../../src/start/wait/wait-reporter.ts';

function createReporter(): { reporter: WaitReporter; events: RunEventBody[] } {
  const events: RunEventBody[] = [];
  return { reporter: new WaitReporter(event => events.push(event)), events };
}

test('the unmet prerequisites are reported when they change, without the skipped ones', () => {
  const { reporter, events } = createReporter();
  const awaited = new Set(['san', 'clock']);
  const withoutClock: WaitStatusByPrerequisite = new Map([['clock', { is: 'skipped' }]]);
  for (const statuses of [new Map(), new Map(), withoutClock]) reporter.reportPrerequisites('app', awaited, statuses);
  expect(events).toMatchObject([{ prerequisites: ['san', 'clock'] }, { prerequisites: ['san'] }]);
});

test('a blocking job is reported again only if it had gone', () => {
  const { reporter, events } = createReporter();
  for (const jobs of [['a.mount'], ['a.mount'], [], ['a.mount']]) reporter.reportJobs(jobs);
  expect(events).toMatchObject([{ jobs: ['a.mount'] }, { jobs: ['a.mount'] }]);
});
