import { onTestFinished } from 'vitest';
import { setDebugOutput } from '../../src/lib/debug-log.ts';

/** Switches the debug log on for this test, and returns its growing lines. Each reading of its clock takes 2 ms. */
export function captureDebugLog(): string[] {
  const lines: string[] = [];
  let now = 0;
  setDebugOutput({ write: line => lines.push(line), now: () => (now += 2) });
  onTestFinished(() => setDebugOutput(undefined));
  return lines;
}
