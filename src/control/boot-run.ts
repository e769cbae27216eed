/** What only a run of muster.service does: it gives signs of life, and it leaves a disabled cluster down. */
import { isClusterDisabled } from '../boot/enabled.ts';
import { keepClusterDown } from '../boot/parking.ts';
import { removeLoginMessage } from '../boot/pointers.ts';
import { giveSignsOfLife } from '../boot/signs-of-life.ts';
import { bootUnit } from '../boot/units.ts';
import type { Config } from '../config/config.ts';
import { restartStatus } from '../engine/ending.ts';
import type { RunResult } from '../engine/run.ts';
import { scope } from '../lib/async.ts';
import type { Ports } from '../ports.ts';
import type { Call } from '../cli/context.ts';

/** For `using`: the fallback hears of this run until the end of the block. */
export function signsOfLife(call: Call, ports: Ports): Disposable {
  const living = scope();
  if (call.atBoot) void giveSignsOfLife(call.system.giveSign, ports, living.signal);
  return living;
}

/** A run that could not reach systemd has decided nothing, so it leaves the cluster to the fallback. */
export function giveLastSign({ atBoot, system }: Call, { exitCode, lostSystemd }: RunResult): void {
  if (atBoot && !lostSystemd) system.giveSign(exitCode === restartStatus ? 'again' : 'ended');
}

/**
 * Returns true if the cluster is disabled, and muster.service is about to stop. A stop is neither a failure nor a
 * success, so systemd runs none of the hooks that report a start.
 */
export async function endIfDisabled(call: Call, config: Config, ports: Ports): Promise<boolean> {
  if (!call.atBoot || !(await isClusterDisabled(config, ports))) return false;
  const { service } = await ports.systemd.details(bootUnit);
  if (service?.mainPid !== call.system.identity().pid) return false;
  call.notice('cluster-disabled');
  await removeLoginMessage(ports);
  await keepClusterDown(config.services, ports);
  call.system.giveSign('ended');
  await ports.systemd.stopAlone(bootUnit);
  return true;
}
