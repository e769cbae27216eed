/** Runs the forecast and the other checks, as far as the rights and the options of the caller allow. */
import type { Config } from '../config/config.ts';
import { createRejoinGuard } from '../engine/guard.ts';
import type { BootQuestion } from '../checks/boot/boot-node.ts';
import { forecast, type Forecast, type ForecastQuestion } from '../checks/forecast.ts';
import { look } from '../checks/node-facts.ts';
import { findingsByHand } from '../checks/run.ts';
import { cannotTell } from '../checks/verdict.ts';
import type { NextBoot } from '../outlook/next-boot.ts';
import type { Ports } from '../ports.ts';
import { readLastBootRun, type History } from '../report/history.ts';

interface CheckCaller {
  readonly host: Omit<Ports, 'systemd'>;
  readonly bus: 'system' | 'user';
  readonly isPrivileged: boolean;
  /** False with `--config` or `--user`. */
  readonly usesBootFile: boolean;
  readonly history: History;
}

type ForecastOptions = Pick<BootQuestion, 'ports' | 'signal' | 'isThorough'>;

/**
 * Predicts whether the node would start its cluster after a reboot. Returns undefined with `--user`, because muster
 * then talks to a user's own systemd manager.
 */
export async function askNextBoot(
  caller: CheckCaller,
  config: Config,
  options: ForecastOptions,
): Promise<NextBoot | undefined> {
  if (caller.bus === 'user') return undefined;
  // Only root gets a prediction, because other users may lack the rights to see a prerequisite and would take it for
  // missing.
  if (!caller.isPrivileged) return cannotTell('only root can check what comes back');
  return (await forecast(buildForecastInput(caller, config, options), 'verdict')).nextBoot;
}

/** Runs every check that this caller may run. */
export async function checkEverything(
  caller: CheckCaller,
  config: Config,
  { ports, signal }: Omit<ForecastOptions, 'isThorough'>,
): Promise<Pick<Forecast, 'findings'> & { readonly nextBoot: NextBoot | undefined }> {
  const options = { ports, signal, isThorough: true };
  if (caller.bus === 'system' && caller.isPrivileged)
    return forecast(buildForecastInput(caller, config, options), 'everything');

  const findings = await findingsByHand(look(config, ports, { signal, network: ports.network }), { ...ports, signal });
  return { findings, nextBoot: await askNextBoot(caller, config, options) };
}

function buildForecastInput(caller: CheckCaller, config: Config, options: ForecastOptions): ForecastQuestion {
  // Use a made-up boot id, so that the prediction ignores a `muster release --once`, which is valid only in the current
  // boot.
  const guard = createRejoinGuard({ ...caller.host, bootId: 'the next one', rejoin: config.rejoin });
  const lastBootRun = () => readLastBootRun({ ...caller.history, notice: () => undefined });
  return { ...options, config, guard, lastBootRun, isOtherFile: !caller.usesBootFile };
}
