import { expect, test } from 'vitest';
import { nodeOf020, siteFile } from './support/earlier.ts';
import { nextBoot } from './support/next-boot.ts';

test.each([
  ['refuses', { stderr: 'Read-only file system\n' }, 'Read-only file system'],
  ['cannot run', { exitCode: undefined, spawnError: 'ENOENT' }, 'ENOENT'],
])('an upgrade stops and keeps the boot of 0.2.0 if systemctl %s', async (_, failure, reason) => {
  const node = nodeOf020('a package');
  const before = nextBoot(node);
  node.failCommand('enable', failure);
  await expect(node.migrate(siteFile)).rejects.toMatchObject({
    code: 'install-unfinished',
    message: expect.stringMatching(new RegExp(`enable muster-\\S+: ${reason}\\S`)) as string,
  });
  expect([nextBoot(node), node.record()?.complete]).toEqual([before, false]);
});
