import { expect, test } from 'vitest';
import { planEnableOrDisable, type UnitEnabler } from '../../../../src/commands/install/steps/unit-files.ts';
import { nodeOf020, siteFile } from '../support/earlier.ts';
import { nextBoot } from '../support/next-boot.ts';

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

test.each([
  ['', { rest: '', isNotable: false }],
  ['it is a timer', { rest: ', because it is a timer', isNotable: true }],
])('a step with the reason %j is pointed out only if it has one', (reason, change) => {
  const unused = () => Promise.reject(new Error('not expected here'));
  const unitFiles: UnitEnabler = {
    stateOf: unused,
    pulledInBy: unused,
    isPulledIn: unused,
    enable: unused,
    disable: unused,
  };
  expect(planEnableOrDisable('disable', 'a.timer', unitFiles, reason).change).toMatchObject(change);
});
