import type { Config } from '../config/config.ts';
import { createRejoinGuard } from '../engine/guard.ts';
import { cannotTell, forecastNextBoot, type NextBootQuestion } from '../checks/verdict.ts';
import type { NextBoot } from '../outlook/next-boot.ts';
import { readLastBootRun } from '../report/history.ts';
import type { Observer } from './observer.ts';

/**
 * Predicts whether the node would start its cluster after a reboot. Returns undefined with `--user`, because muster
 * then talks to a user's own systemd manager.
 */
export async function askNextBoot(
  caller: Observer,
  config: Config,
  how: Pick<NextBootQuestion, 'ports' | 'signal' | 'isThorough'>,
): Promise<NextBoot | undefined> {
  if (caller.bus === 'user') return undefined;
  // Only root gets a prediction, because other users may lack the rights to see a prerequisite and would take it for
  // missing.
  if (!caller.isPrivileged) return cannotTell('only root can check what comes back');

  // Use a made-up boot id, so that the prediction ignores a `muster release --once`, which is valid only in the current
  // boot.
  const guard = createRejoinGuard({ ...caller.host, bootId: 'the next one', rejoin: config.rejoin });
  const lastBootRun = () => readLastBootRun({ ...caller.history, notice: () => undefined });
  return forecastNextBoot({ ...how, config, guard, lastBootRun });
}
