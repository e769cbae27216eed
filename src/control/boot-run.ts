/** The duties of muster.service: it gives signs of life, leaves a disabled cluster down and says why it cannot run. */
import { isClusterDisabled } from '../boot/enabled.ts';
import { keepClusterDown } from '../boot/parking.ts';
import { removeLoginMessage } from '../boot/pointers.ts';
import { giveSignsOfLife } from '../boot/signs-of-life.ts';
import { bootUnit } from '../boot/units.ts';
import type { Config } from '../config/config.ts';
import { summarise } from '../config/diagnostic.ts';
import { restartStatus } from '../engine/ending.ts';
import type { RunResult } from '../engine/run.ts';
import { scope } from '../lib/async.ts';
import type { UserError } from '../messages/catalogue.ts';
import type { Ports } from '../ports.ts';
import { load } from '../status/node-files.ts';
import type { Operator } from './operator.ts';

/** Gives the fallback signs of life until the result is disposed of. */
export function signsOfLife(caller: Operator, ports: Ports): Disposable {
  const living = scope();
  if (caller.atBoot) void giveSignsOfLife(caller.system.giveSign, ports, living.signal);
  return living;
}

/** Reports the end of a run to the fallback. A run that could not reach systemd leaves the cluster to the fallback. */
export function giveLastSign({ atBoot, system }: Operator, { exitCode, lostSystemd }: RunResult): void {
  if (atBoot && !lostSystemd) system.giveSign(exitCode === restartStatus ? 'again' : 'ended');
}

/**
 * Returns true if the cluster is disabled, and muster.service is about to stop. A stop is neither a failure nor a
 * success, so systemd runs none of the hooks that report a start.
 */
export async function endIfDisabled(caller: Operator, config: Config, ports: Ports): Promise<boolean> {
  if (!caller.atBoot || !(await isClusterDisabled(config, ports))) return false;
  const { service } = await ports.systemd.details(bootUnit);
  if (service?.mainPid !== caller.system.identity().pid) return false;

  caller.notice('cluster-disabled');
  await removeLoginMessage(ports);
  await keepClusterDown(config.services, ports);
  caller.system.giveSign('ended');
  await ports.systemd.stopAlone(bootUnit);
  return true;
}

/**
 * Shows why no run took place in `systemctl status` and on the console, because there is no report. Returns the exit
 * status if systemd is to start muster again. Otherwise it throws the error again.
 */
export async function announceRefusal(caller: Operator, error: UserError): Promise<number> {
  const { system, atBoot } = caller;
  const isFile = error.code === 'file-invalid';
  let reason = error.message;
  if (isFile) {
    const { diagnostics = [] } = await load(caller);
    reason = `the file has ${summarise(diagnostics)}; to do: muster check`;
  }

  await system.notify?.([`STATUS=${error.code}: ${reason}`]);
  if (!atBoot) throw error;

  if (isFile) await system.tellConsole(`muster: ${error.code}: ${reason}`);
  // A boot gives way only to `muster down`, and then the fallback must not start the cluster either.
  if (error.code === 'run-in-progress') system.giveSign('ended');
  if (error.code !== 'lock-untried') throw error;

  // The cause may be temporary, such as a lack of memory, so let systemd start muster again.
  caller.complain(`muster: ${error.code}: ${reason}`);
  return restartStatus;
}
