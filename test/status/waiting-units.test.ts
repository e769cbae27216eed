import { expect, test } from 'vitest';
import { afterBoot, lateBy, needs } from '../gate/support/boot.ts';

const [first, last] = [needs.name, afterBoot.name];

test.each([
  {
    time: 10_000,
    queued: true,
    units: [first, last],
    line: `the boot waits, and these start with the cluster: ${first}, ${last}`,
  },
  {
    time: 100_000,
    queued: false,
    units: [first],
    line: `the boot has ended, and these start with the cluster: ${first} Daemon`,
  },
])('after $time ms, status names the units that wait', async ({ time, queued, units, line }) => {
  const one = await lateBy(200_000, { enabled: [needs, afterBoot] });
  const run = await one.begin('up');
  await one.pass(time);
  one.trigger = 'manual';
  expect((await one.run('status')).out.replaceAll(/\s+/g, ' ')).toContain(line);
  const waiting = units.map(unit => ({ unit, queued }));
  expect(JSON.parse((await one.run('status', '--format', 'json')).out)).toMatchObject({ waiting });

  await run.end();
  expect((await one.run('status')).out).not.toContain('units:');
});
