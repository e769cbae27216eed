/** Lists the units that have failed in this boot, which `muster status` shows beside a problem. */
import { listOtherFailedUnits } from '../../../advice/node/crashes-and-failed-units.ts';
import { readExitReasonFromLog } from '../../../cluster/logs/unit-log.ts';
import type { StatusCheckContext } from './context.ts';

export interface FailedUnit {
  readonly unit: string;
  /** The last line that its programs logged, or null if there is none or muster has not read it. */
  readonly lastLine: string | null;
}

/** muster reads the journal of this many units, because each takes a process. */
export const maxFailedUnitsShown = 10;

export async function inspectOtherFailedUnits(
  shown: readonly string[],
  { ports, signal, isBrief }: Pick<StatusCheckContext, 'ports' | 'signal' | 'isBrief'>,
): Promise<FailedUnit[]> {
  const found: FailedUnit[] = [];
  for (const unit of await listOtherFailedUnits(shown, ports)) {
    const isRead = !isBrief && found.length < maxFailedUnitsShown;
    const lastLine = isRead ? await readExitReasonFromLog(ports, await ports.systemd.details(unit), signal) : undefined;
    found.push({ unit, lastLine: lastLine ?? null });
  }
  return found;
}
