import { expect, test } from 'vitest';
import {
  findRunThatStartedCluster,
  includeUnstoredRun,
  selectStoredRun,
} from '../../../src/report/history/choose-run.ts';
import { inBoot, record } from '../support/boots.ts';
import * as runs from '../support/runs.ts';
import { reportOf } from '../support/stream.ts';

test('the run that started the cluster is preferred to a later one that found it running', () => {
  const boot = { offset: 0, ...record(1, reportOf(runs.goodBoot()), reportOf(runs.allUpAlready())) };
  const last = selectStoredRun(boot, undefined);
  expect(last.number).toBe(2);
  expect(findRunThatStartedCluster(boot, last).number).toBe(1);
});

test('the current run is added only if the history lacks it', () => {
  expect(includeUnstoredRun([record(1)], inBoot(1))).toEqual([record(1)]);
  expect(includeUnstoredRun([record(1)], inBoot(2))).toEqual([record(2), record(1)]);
});
