/** Finds required services that keep crashing. systemd restarts them, so they never show as failed. */
import { clusterDaemonUnits } from '../../cluster/unit-names.ts';
import type { Config } from '../../config/config.ts';
import { listPrerequisiteUnits } from '../../config/prerequisite-units.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { flatMapAsync } from '../../lib/flat-map-async.ts';
import type { ClusterObstacle } from '../../lib/messages/findings/findings.ts';
import { shellQuote } from '../../lib/text/shell-quote.ts';
import type { Ports } from '../../system/ports.ts';
import { isAutoRestartPending, isInactive } from '../../system/systemd/systemd.ts';
import { parseUnitType } from '../../system/systemd/unit-name.ts';
import { combineCheckOutcomes, inconclusiveWithFinding, type CheckOutcome } from '../next-boot/check-outcome.ts';
import type { NextBootContext } from '../next-boot/context.ts';

type CrashPorts = Pick<Ports, 'systemd' | 'clock'>;

const minRestarts = 3;
/** A service that has stayed up this long has recovered. systemd's count of its restarts never goes down by itself. */
const recoveryTime: Milliseconds = 120_000;

export function findCrashLoops(config: Config, ports: CrashPorts): Promise<ClusterObstacle[]> {
  return flatMapAsync(requiredServices(config), async (unit): Promise<ClusterObstacle[]> => {
    const restarts = await ports.systemd.restarts(unit);
    if (restarts < minRestarts || !(await hasCrashedLately(unit, ports))) return [];

    const effect = `${unit} keeps crashing`;
    const message = `${effect}, and systemd has restarted it ${restarts} times`;
    const remedy = `see why, and repair that: journalctl -b -u ${shellQuote(unit)}`;
    return [{ code: 'crash-loop', severity: 'warning', effect, blocks: false, message, remedy }];
  });
}

/** A boot gets past such a service only if one of its starts lasts long enough. */
export async function checkCrashLoops({ config, ports }: NextBootContext): Promise<CheckOutcome> {
  const loops = await findCrashLoops(config, ports);
  return combineCheckOutcomes(
    loops.map(({ message, remedy }) =>
      inconclusiveWithFinding({ code: 'crash-loop', severity: 'warning', message, remedy }),
    ),
  );
}

function requiredServices(config: Config): string[] {
  const awaited = listPrerequisiteUnits(config).filter(
    ({ prerequisite, state, alternative }) => prerequisite.required && state === 'active' && !alternative,
  );
  // muster asks the daemons themselves whether they work.
  const started = config.services.filter(({ unit, required }) => required && !clusterDaemonUnits.includes(unit));
  return [...new Set([...awaited, ...started].map(({ unit }) => unit))].filter(
    unit => parseUnitType(unit) === 'service',
  );
}

async function hasCrashedLately(unit: string, { systemd, clock }: CrashPorts): Promise<boolean> {
  const facts = await systemd.unit(unit);
  if (isAutoRestartPending(facts)) return true;
  // A service that has never left `active` has only needed several starts, as with a late disk.
  if (isInactive(facts) || facts.activeExitAt === 0) return false;
  return clock.now() < Math.max(facts.activeEnterAt, facts.activeExitAt) + recoveryTime;
}
