import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { measureAlternately, type Bench } from '../bench.ts';
import { ratio } from '../figures.ts';
import { program } from '../support/programs.ts';
import { TimedRun } from '../support/timed-run.ts';

const lengths = [100, 1000, 400, 4000];
const wall = 'wall';

function chainOf(length: number): string {
  const link = (index: number) => `  p${index}: { path: /run/p${index}${index > 0 ? `, after: p${index - 1}` : ''} }\n`;
  return `version: 1\nprerequisites:\n${Array.from({ length }, (_, index) => link(index)).join('')}`;
}

/** The longer pair shows a growth that the start of the process would hide. */
export const chain: Bench = {
  name: 'chain',
  title: 'muster rehearse with one chain of `after`, and with one that is ten times as long',
  async run(scale) {
    const folder = await mkdtemp(join(tmpdir(), 'muster-chain-'));
    try {
      const fileOf = (length: number) => join(folder, `${length}.yaml`);
      for (const length of lengths) await writeFile(fileOf(length), chainOf(length));
      const measure = async (length: number) => ({
        [wall]: await new TimedRun([...program.here, 'rehearse', '--quiet', '--config', fileOf(length)]).took(),
      });
      const turns = await measureAlternately(
        scale.runs(5),
        Object.fromEntries(lengths.map(length => [String(length), () => measure(length)])),
      );
      const checks = [100, 400].map(length => ({
        what: `${10 * length} beside ${length}`,
        value: ratio(turns.of(String(10 * length), wall), turns.of(String(length), wall)),
        unit: 'times' as const,
        atMost: 10,
      }));
      return { series: turns.all(), checks };
    } finally {
      await rm(folder, { recursive: true });
    }
  },
};
