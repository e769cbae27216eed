import { expect, test } from 'vitest';
import { san, stuckBoot } from '../support/stuck-boot.ts';

test.each(['report', 'status'])('the %s of a second invocation prints a long cause once', async verb => {
  const boot = stuckBoot('', `  data: { path: "/srv/${'long name '.repeat(14)}end" }\n`);
  boot.world.host.network.set(san, 'open');
  await boot.run('up');
  await boot.run('up');

  const [text = ''] = (await boot.run(verb)).out.replaceAll(/\s+/g, ' ').split('After a reboot');
  expect(text.match(/end does not exist/g)).toHaveLength(1);
  expect(text).toMatch(/for data: \/srv\/long name [a-z ]+ \.\.\. \(as above\)/);
});
