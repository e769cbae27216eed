/** Plays random sequences of starts, stops, kills and reloads on waiting nodes. MUSTER_SEQUENCES says how many. */
import { expect, test } from 'vitest';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { findBreaches } from '../../../harnesses/sequences/laws.ts';
import { describeSequence, generateSequence } from '../../../harnesses/sequences/sequence.ts';
import { installSite, play } from '../../../harnesses/sequences/site.ts';
import { chooseSeeds, playInParallel, reportFailedSeed } from '../support/seeds.ts';

/**
 * One for each moment. They stop a unit while muster restarts, through a requirement, and so that it fails. The fifth
 * restarts muster between the daemons.
 */
const fixedSeeds = [1, 4, 15, 21, 1028];
const seeds = chooseSeeds('MUSTER_SEQUENCES', fixedSeeds);

// Each wait in a sequence has a limit of its own.
test(`${seeds.length} random sequences break no law, beginning with seed ${seeds[0]}`, { timeout: 0 }, async () => {
  const failures: string[] = [];
  await playInParallel(seeds, async unplayed => {
    await using lab = await Lab.create({ daemons: 'dummy' });
    const node = lab.node('n1');
    await installSite(node);
    for (const seed of unplayed) {
      const sequence = generateSequence(seed);
      const trace = await play(node, sequence);
      const breaches = findBreaches(trace);
      if (breaches.length === 0) continue;
      const lines = [describeSequence(sequence), ...breaches];
      failures.push(await reportFailedSeed(node, { testFile: 'sequences', seed, lines, trace }));
    }
  });
  expect(failures.length, failures.join('\n')).toBe(0);
});
