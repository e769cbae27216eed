/** For each test that fails: what the newest run by hand told, and what the journals of its nodes have. */
import { afterEach } from 'vitest';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { story } from '../../lab/support/journal.ts';
import { ManualRun } from '../../lab/support/processes/manual-run.ts';

afterEach(async ({ task }) => {
  if (task.result?.state !== 'fail') return;
  for (const node of [...Lab.open].flatMap(({ nodes }) => nodes)) {
    // One that was never powered on has no journal.
    const journal = await story(node).catch(() => '');
    console.error(`${task.name}\n${ManualRun.told(node)}\n${journal}`);
  }
});
