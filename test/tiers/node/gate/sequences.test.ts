/**
 * Plays random sequences of starts, stops, kills and reloads on waiting nodes. MUSTER_SEQUENCES says how many, from
 * MUSTER_SEED on or else on fresh seeds. MUSTER_SEED alone may list several seeds. MUSTER_NODES nodes play at once.
 */
import { randomInt } from 'node:crypto';
import { mkdir, writeFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { defaultSuite } from '../../../harnesses/lab/debian-tree.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';
import { Lab } from '../../../harnesses/lab/lab.ts';
import { findBreaches } from '../../../harnesses/sequences/laws.ts';
import { describeSequence, generateSequence } from '../../../harnesses/sequences/sequence.ts';
import { installSite, play } from '../../../harnesses/sequences/site.ts';

/**
 * One for each moment. They stop a unit while muster restarts, through a requirement, and so that it fails. The fifth
 * restarts muster between the daemons.
 */
const fixedSeeds = [1, 4, 15, 21, 1028];
const logFolder = '.vitest/sequences';

function readNumbers(variable: string): number[] | undefined {
  const text = process.env[variable];
  if (text === undefined) return undefined;
  if (!/^[1-9]\d*( [1-9]\d*)*$/.test(text)) throw new Error(`${variable} must be a positive whole number`);
  return text.split(' ').map(Number);
}

function chooseSeeds(): number[] {
  const named = readNumbers('MUSTER_SEED');
  const count = readNumbers('MUSTER_SEQUENCES')?.[0];
  if (count === undefined) return named ?? fixedSeeds;
  const first = named?.[0] ?? randomInt(1, 1e9);
  return Array.from({ length: count }, (_, index) => first + index);
}

/** Returns the text of the failure, if the sequence breaks a law. */
async function playSeed(node: LabNode, seed: number): Promise<string | undefined> {
  const sequence = generateSequence(seed);
  const trace = await play(node, sequence);
  const breaches = findBreaches(trace);
  if (breaches.length === 0) return undefined;

  const log = `${logFolder}/${seed}.log`;
  const journal = await node.exec(['sh', '-c', 'journalctl --sync; journalctl -b --no-hostname -o short-monotonic']);
  await mkdir(logFolder, { recursive: true });
  await writeFile(log, `${trace}\n${journal.stdout}\n`);
  const repeat = `MUSTER_SUITES=${defaultSuite} MUSTER_SEED=${seed} npx vitest run --project node sequences`;
  return [describeSequence(sequence), ...breaches, `journal: ${log}`, `repeat: ${repeat}`].join('\n  ');
}

const seeds = chooseSeeds();

// Each wait in a sequence has a limit of its own.
test(`${seeds.length} random sequences break no law, beginning with seed ${seeds[0]}`, { timeout: 0 }, async () => {
  const unplayed = seeds.values();
  const failures: string[] = [];

  async function playOnNewNode(): Promise<void> {
    await using lab = await Lab.create({ daemons: 'dummy' });
    const node = lab.node('n1');
    await installSite(node);
    for (const seed of unplayed) {
      const failure = await playSeed(node, seed);
      if (failure === undefined) continue;
      console.error(failure);
      failures.push(failure);
    }
  }

  const nodes = Math.min(seeds.length, readNumbers('MUSTER_NODES')?.[0] ?? 6);
  await Promise.all(Array.from({ length: nodes }, playOnNewNode));
  expect(failures.length, failures.join('\n')).toBe(0);
});
