import type { Config } from '../config/config.ts';
import { createRejoinGuard } from '../engine/guard.ts';
import { cannotTell, forecastNextBoot, type NextBootQuestion } from '../findings/next-boot.ts';
import type { NextBoot } from '../reboot/next-boot.ts';
import { readLastBootRun } from '../report/history.ts';
import type { Call } from '../cli/context.ts';

/** Undefined for a user's own systemd manager, which has no boot. */
export async function askNextBoot(
  call: Call,
  config: Config,
  how: Pick<NextBootQuestion, 'ports' | 'signal' | 'isThorough'>,
): Promise<NextBoot | undefined> {
  if (call.options.user) return undefined;
  // To others, a prerequisite may only seem to be missing.
  if (!call.isPrivileged) return cannotTell('only root can check what comes back');
  // `muster release --once` counts only in the boot that it was given in.
  const guard = createRejoinGuard({ ...call.host, bootId: 'the next one', rejoin: config.rejoin });
  const lastBootRun = () => readLastBootRun({ ...call.history, notice: () => undefined });
  return forecastNextBoot({ ...how, config, guard, lastBootRun });
}
