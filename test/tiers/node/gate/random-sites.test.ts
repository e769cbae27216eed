/** Boots sites with random dependencies, with `systemctl enable` and with muster. MUSTER_SITES says how many. */
import { expect, test } from 'vitest';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { bootEnabled, bootWithMuster } from '../../../harnesses/sites/boot.ts';
import { findBreaches, hasWorkingStack } from '../../../harnesses/sites/laws.ts';
import { describeSite, generateSite } from '../../../harnesses/sites/site.ts';
import { chooseSeeds, playInParallel, reportFailedSeed } from '../support/seeds.ts';

/**
 * They have a unit that refuses requests, a conflict, a failed requirement, a first service that pacemaker pulls in, and
 * a stop of a service that has started ahead of its turn. The others have a partial start, sockets with an alias,
 * a helper behind a service with `requires`, and a provider of the ring address. In the next three, muster cannot run.
 * The three after those have a prelude. In the next two, a unit requires a later one, which wants a stopped one.
 * In the last one, only a target orders a service after its failed requirement.
 */
const fixedSeeds = [
  1084, 3042, 3109, 592107829, 901682, 5016879, 7100123, 8400788, 9306708, 9200124, 11000016, 11000185, 23000001,
  22000457, 24000020, 20000012, 79091813, 79091878, 293326397,
];
const seeds = chooseSeeds('MUSTER_SITES', fixedSeeds);

// Each wait in a boot has a limit of its own.
test(`${seeds.length} random sites break no law, beginning with seed ${seeds[0]}`, { timeout: 0 }, async () => {
  const failures: string[] = [];
  await playInParallel(seeds, async unplayed => {
    for (const seed of unplayed) {
      const site = generateSite(seed);
      await using lab = await Lab.create(site.provider ? { daemons: 'dummy', ring: 'late' } : { daemons: 'dummy' });
      const node = lab.node('n1');
      const enabled = await bootEnabled(node, site);
      if (!hasWorkingStack(site, enabled)) continue;
      const muster = await bootWithMuster(node, site);
      const breaches = findBreaches({ site, enabled, muster });
      if (breaches.length === 0) continue;
      const [lines, trace] = [[...describeSite(site), ...breaches], muster.trace.join('\n')];
      failures.push(await reportFailedSeed(node, { testFile: 'random-sites', seed, lines, trace }));
    }
  });
  expect(failures.length, failures.join('\n')).toBe(0);
});
