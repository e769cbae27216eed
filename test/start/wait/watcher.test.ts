import { expect, test } from 'vitest';
import { PrerequisiteWatcher } from '../../../src/start/wait/watcher.ts';
import { contextOf } from '../support/context.ts';
import { event, prerequisiteOf } from '../support/needs.ts';

test('a status is reported only when it changes', () => {
  const types: string[] = [];
  const context = contextOf({ emit: ({ type }) => types.push(type) });
  const watcher = new PrerequisiteWatcher(context, prerequisiteOf('san', event('met')), () => undefined);
  watcher.reportStatus({ is: 'holds' });
  watcher.reportStatus({ is: 'holds' });
  watcher.reportStatus({ is: 'broken' });
  expect(types).toEqual(['prerequisite-met', 'prerequisite-lost', 'prerequisite-broken']);
});
