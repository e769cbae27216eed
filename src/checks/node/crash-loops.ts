/** Finds required services that keep crashing. systemd restarts them, so they never show as failed. */
import { clusterDaemons } from '../../cluster/units.ts';
import type { Config } from '../../config/config.ts';
import { prerequisiteUnits } from '../../config/prerequisite-units.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { shellQuote } from '../../lib/shell.ts';
import type { Obstacle } from '../../messages/findings.ts';
import type { Ports } from '../../ports.ts';
import { isInactive, restartIsDue } from '../../systemd/systemd.ts';
import { unitType } from '../../systemd/unit-name.ts';
import type { BootNode } from '../boot/boot-node.ts';
import { collect } from '../../lib/flat-map-async.ts';
import { cannotKnowEffect, combine, type Outcome } from '../outcome.ts';

type CrashPorts = Pick<Ports, 'systemd' | 'clock'>;

const minRestarts = 3;
/** A service that has stayed up this long has recovered. systemd's count of its restarts never goes down by itself. */
const recoveryTime: Milliseconds = 120_000;

export function findCrashLoops(config: Config, ports: CrashPorts): Promise<Obstacle[]> {
  return collect(requiredServices(config), async (unit): Promise<Obstacle[]> => {
    const restarts = await ports.systemd.restarts(unit);
    if (restarts < minRestarts || !(await hasCrashedLately(unit, ports))) return [];

    const effect = `${unit} keeps crashing`;
    const message = `${effect}, and systemd has restarted it ${restarts} times`;
    const remedy = `see why, and repair that: journalctl -b -u ${shellQuote(unit)}`;
    return [{ code: 'crash-loop', severity: 'warning', effect, blocks: false, message, remedy }];
  });
}

/** A boot gets past such a service only if one of its starts lasts long enough. */
export async function checkCrashLoops({ config, ports }: BootNode): Promise<Outcome> {
  const loops = await findCrashLoops(config, ports);
  return combine(
    loops.map(({ message, remedy }) => cannotKnowEffect({ code: 'crash-loop', severity: 'warning', message, remedy })),
  );
}

function requiredServices(config: Config): string[] {
  const awaited = prerequisiteUnits(config).filter(
    ({ prerequisite, state, alternative }) => prerequisite.required && state === 'active' && !alternative,
  );
  // muster asks the daemons themselves whether they work.
  const started = config.services.filter(({ unit, required }) => required && !clusterDaemons.includes(unit));
  return [...new Set([...awaited, ...started].map(({ unit }) => unit))].filter(unit => unitType(unit) === 'service');
}

async function hasCrashedLately(unit: string, { systemd, clock }: CrashPorts): Promise<boolean> {
  const facts = await systemd.unit(unit);
  if (restartIsDue(facts)) return true;
  // A service that has never left `active` has only needed several starts, as with a late disk.
  if (isInactive(facts) || facts.activeExitAt === 0) return false;
  return clock.now() < Math.max(facts.activeEnterAt, facts.activeExitAt) + recoveryTime;
}
