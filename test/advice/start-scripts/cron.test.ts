import { expect, test } from 'vitest';
import { readCronJobs } from '../../../src/advice/start-scripts/cron.ts';
import { createBoundedFileReader } from '../../../src/advice/start-scripts/file-reader.ts';
import { memoryTree } from '../../commands/install/support/memory-tree.ts';
import { createVirtualClock } from '../../harnesses/simulation/clock.ts';

test('reads the jobs that run at boot or hourly, from the tables that cron reads', async () => {
  const tree = memoryTree();
  tree.put('/etc/debian_version', '12');
  tree.put('/etc/cron.d/old.bak', '@reboot root /skipped\n');
  tree.put('/var/spool/cron/crontabs/root', '@reboot /boot\n0 3 * * * /nightly\n*/5 * * * * /often\n');
  const clock = createVirtualClock();
  const reader = createBoundedFileReader(tree, { clock, signal: new AbortController().signal });
  expect(await clock.run(readCronJobs(reader))).toMatchObject([
    { line: 1, command: '/boot' },
    { line: 3, command: '/often' },
  ]);
});
