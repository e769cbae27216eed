import { expect, it } from 'vitest';
import { resolveSymlinksStepwise } from '../../../../src/system/host/files/follow-path.ts';

const links: Readonly<Record<string, string>> = {
  '/srv/absolute': '/home/alice',
  '/srv/relative': '../home/alice',
  '/srv/above': '../../../../../etc',
  '/srv/circle': '/srv/circle',
};

it.each([
  ['/home/alice/ready', '/home/alice/ready'],
  ['/srv/absolute/ready', '/home/alice/ready'],
  ['/srv/relative/ready', '/home/alice/ready'],
  ['/srv/above/passwd', '/etc/passwd'],
  ['/srv/circle/a', '/srv/circle/a'],
])('the walk along %s ends at %s', async (path, end) => {
  expect(await resolveSymlinksStepwise(path, next => Promise.resolve(links[next] ?? ''))).toBe(end);
});
