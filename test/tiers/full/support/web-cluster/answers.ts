/** What muster says about a node, and a file that keeps it. */
import { appendFile, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { LabNode } from '../../../../harnesses/lab/lab-node.ts';

export interface Answer {
  readonly exitCode: number | undefined;
  readonly text: string;
}

export interface Forecast {
  /** The whole field of `muster plan`, with its reasons and doubts. */
  readonly nextBoot: { readonly outcome: string };
  readonly check: Answer;
}

export async function ask(node: LabNode, ...args: readonly string[]): Promise<Answer> {
  const { exitCode, stdout, stderr } = await node.muster(args);
  return { exitCode, text: `${stdout}\n${stderr}`.trim() };
}

/** The check comes first, because monitoring has nobody who runs `muster plan` before it. */
export async function readForecast(node: LabNode): Promise<Forecast> {
  const check = await ask(node, 'status', '--check');
  const { stdout, stderr } = await node.muster(['plan', '--format', 'json']);
  if (stdout === '') throw new Error(`muster plan printed nothing: ${stderr}`);
  const { nextBoot } = JSON.parse(stdout) as Pick<Forecast, 'nextBoot'>;
  return { nextBoot, check };
}

export const isGreen = ({ nextBoot, check }: Forecast): boolean =>
  nextBoot.outcome === 'starts' && check.exitCode === 0;

/** To admit that something is unknown is no alarm, but WARNING and CRITICAL are. */
export function isAlarm({ nextBoot, check }: Forecast): boolean {
  return check.exitCode === 1 || check.exitCode === 2 || !['starts', 'unknown'].includes(nextBoot.outcome);
}

/** Appends a line to `.vitest/NAME.jsonl`. */
export async function record(name: string, entry: object): Promise<void> {
  const folder = join(import.meta.dirname, '../../../../../.vitest');
  await mkdir(folder, { recursive: true });
  await appendFile(join(folder, `${name}.jsonl`), `${JSON.stringify({ at: new Date(), ...entry })}\n`);
}
