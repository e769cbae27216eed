/** Runs the forecast and the other checks, as far as the rights and the options of the caller allow. */
import type { Config } from '../../config/config.ts';
import { readLastBootRun, type RunHistoryStore } from '../../report/history/store.ts';
import type { NextBootVerdict } from '../../report/next-boot-verdict.ts';
import { createRejoinGuard } from '../../start/rejoin/crash-records.ts';
import type { Ports } from '../../system/ports.ts';
import { createNodeFacts } from '../checks/node-facts.ts';
import { runUnprivilegedChecks } from '../checks/run.ts';
import type { NextBootInputs } from './context.ts';
import { forecastNextBoot, type ForecastRequest, type NextBootForecast } from './forecast.ts';
import { createUnknownVerdict } from './verdict.ts';

interface CheckCaller {
  readonly host: Omit<Ports, 'systemd'>;
  readonly bus: 'system' | 'user';
  readonly isPrivileged: boolean;
  /** False with `--config` or `--user`. */
  readonly usesBootFile: boolean;
  readonly history: RunHistoryStore;
}

type ForecastOptions = Pick<NextBootInputs, 'ports' | 'signal' | 'isThorough'>;

/**
 * Predicts whether the node would start its cluster after a reboot. Returns undefined with `--user`, because muster
 * then talks to a user's own systemd manager.
 */
export async function forecastNextBootIfPermitted(
  caller: CheckCaller,
  config: Config,
  options: ForecastOptions,
): Promise<NextBootVerdict | undefined> {
  if (caller.bus === 'user') return undefined;
  // Only root gets a prediction, because other users may lack the rights to see a prerequisite and would take it for
  // missing.
  if (!caller.isPrivileged) return createUnknownVerdict('only root can check what comes back');
  return (await forecastNextBoot(buildForecastInput(caller, config, options), 'verdict')).nextBoot;
}

/** Runs every check that this caller may run. */
export async function runAllPermittedChecks(
  caller: CheckCaller,
  config: Config,
  { ports, signal }: Omit<ForecastOptions, 'isThorough'>,
): Promise<Pick<NextBootForecast, 'findings'> & { readonly nextBoot: NextBootVerdict | undefined }> {
  const options = { ports, signal, isThorough: true };
  if (caller.bus === 'system' && caller.isPrivileged)
    return forecastNextBoot(buildForecastInput(caller, config, options), 'everything');

  const findings = await runUnprivilegedChecks(createNodeFacts(config, ports, { signal, network: ports.network }), {
    ...ports,
    signal,
  });
  return { findings, nextBoot: await forecastNextBootIfPermitted(caller, config, options) };
}

function buildForecastInput(caller: CheckCaller, config: Config, options: ForecastOptions): ForecastRequest {
  // Use a made-up boot id, so that the prediction ignores a `muster release --once`, which is valid only in the current
  // boot.
  const guard = createRejoinGuard({ ...caller.host, bootId: 'the next one', rejoin: config.rejoin });
  const lastBootRun = () => readLastBootRun({ ...caller.history, notice: () => undefined });
  return { ...options, config, guard, lastBootRun, isOtherFile: !caller.usesBootFile };
}
