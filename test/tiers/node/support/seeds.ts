/** Plays seeds on several nodes at once. MUSTER_SEED names the seeds or the first of them, and MUSTER_NODES the nodes. */
import { randomInt } from 'node:crypto';
import { mkdir, writeFile } from 'node:fs/promises';
import { defaultSuite } from '../../../harnesses/lab/debian-tree.ts';
import type { LabNode } from '../../../harnesses/lab/lab-node.ts';

function readNumbers(variable: string): number[] | undefined {
  const text = process.env[variable];
  if (text === undefined) return undefined;
  if (!/^[1-9]\d*( [1-9]\d*)*$/.test(text)) throw new Error(`${variable} must be a positive whole number`);
  return text.split(' ').map(Number);
}

export function chooseSeeds(countVariable: string, fixedSeeds: number[]): number[] {
  const named = readNumbers('MUSTER_SEED');
  const count = readNumbers(countVariable)?.[0];
  if (count === undefined) return named ?? fixedSeeds;
  const first = named?.[0] ?? randomInt(1, 1e9);
  return Array.from({ length: count }, (_, index) => first + index);
}

/** All calls of `play` take their seeds from one iterator. */
export async function playInParallel(
  seeds: readonly number[],
  play: (unplayed: Iterable<number>) => Promise<void>,
): Promise<void> {
  const unplayed = seeds.values();
  const nodes = Math.min(seeds.length, readNumbers('MUSTER_NODES')?.[0] ?? 6);
  await Promise.all(Array.from({ length: nodes }, () => play(unplayed)));
}

interface FailedSeed {
  readonly testFile: string;
  readonly seed: number;
  readonly lines: readonly string[];
  readonly trace: string;
}

/** Saves the journal and prints the failure at once, because a run may take long. Returns that text. */
export async function reportFailedSeed(node: LabNode, { testFile, seed, lines, trace }: FailedSeed): Promise<string> {
  const log = `.vitest/${testFile}/${seed}.log`;
  const journal = await node.exec(['sh', '-c', 'journalctl --sync; journalctl -b --no-hostname -o short-monotonic']);
  await mkdir(`.vitest/${testFile}`, { recursive: true });
  await writeFile(log, `${trace}\n${journal.stdout}\n`);
  const repeat = `MUSTER_SUITES=${defaultSuite} MUSTER_SEED=${seed} npx vitest run --project node ${testFile}`;
  const text = [...lines, `journal: ${log}`, `repeat: ${repeat}`].join('\n  ');
  console.error(text);
  return text;
}
