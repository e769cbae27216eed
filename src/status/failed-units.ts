/** Lists the units that have failed in this boot, which `muster status` shows beside a problem. */
import { askLastWords } from '../cluster/logs.ts';
import { otherFailedUnits } from '../checks/cluster/node-evidence.ts';
import type { Inspection } from './inspection.ts';

export interface FailedUnit {
  readonly unit: string;
  /** The last line that its programs logged, or null if there is none or muster has not read it. */
  readonly lastLine: string | null;
}

/** muster reads the journal of this many units, because each takes a process. */
export const mostFailed = 10;

export async function failedUnits(
  shown: readonly string[],
  { ports, signal, isBrief }: Pick<Inspection, 'ports' | 'signal' | 'isBrief'>,
): Promise<FailedUnit[]> {
  const found: FailedUnit[] = [];
  for (const unit of await otherFailedUnits(shown, ports)) {
    const isRead = !isBrief && found.length < mostFailed;
    const lastLine = isRead ? await askLastWords(ports, await ports.systemd.details(unit), signal) : undefined;
    found.push({ unit, lastLine: lastLine ?? null });
  }
  return found;
}
