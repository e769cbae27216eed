/** Checks whether anything would start the services at the next boot, and whether it would be allowed to. */
import { buildEnableClusterCommand } from '../../../cluster/remedies.ts';
import { findLastClusterDaemon } from '../../../cluster/unit-names.ts';
import { listEssentialServices } from '../../../config/essential-services.ts';
import { isoTimeToEpochMs } from '../../../lib/iso-time.ts';
import { areListedDaemonsDisabled, findDaemonOfOtherRole } from '../../../start/gate/cluster-enabled.ts';
import { rejoinGuardUnit } from '../../../start/rejoin/crash-records.ts';
import { musterServiceUnit } from '../../../system/muster-units.ts';
import { isUp } from '../../../system/systemd/systemd.ts';
import { monotonicToWallTime } from '../../../system/wall-time.ts';
import type { NodeFacts } from '../../checks/node-facts.ts';
import {
  createCannotRunResourceEffect,
  createNextBootWarning,
  startsWithoutMusterResult,
  staysDownEffect,
  type NextBootEffect,
} from '../../checks/result.ts';
import { findOtherClusterStarters } from '../../start-scripts/findings.ts';
import { describeStartScript } from '../../start-scripts/remedies.ts';
import {
  checkPassed,
  combineCheckOutcomes,
  failedWithAlarms,
  inconclusiveOutcome,
  passedWithAdvice,
  type CheckOutcome,
} from '../check-outcome.ts';
import type { NextBootContext } from '../context.ts';
import { forecastUnitLoadFailure, isUnitPulledInAtBoot } from '../prerequisites/units.ts';

export async function checkClusterStartsAtBoot(node: NextBootContext): Promise<CheckOutcome> {
  if (!(await isUnitPulledInAtBoot('multi-user.target', node)))
    return failAsDisabled(
      'the default target of systemd does not lead to multi-user.target',
      'systemctl set-default multi-user.target',
    );

  const { unitFileState, loadState } = await node.unit(musterServiceUnit);
  if (unitFileState === 'enabled' && loadState === 'loaded') {
    if (!(await areListedDaemonsDisabled(node.config, { files: node.files, systemd: node }))) return checkPassed;
    // `checkUnlistedDaemons` leaves the verdict of such a node open, and has the remedy.
    if (await findDaemonOfOtherRole(node.config, node)) return passedWithAdvice(startsWithoutMusterResult);
    return failUnlessScriptStarts(
      'the cluster is disabled on this node',
      buildEnableClusterCommand(node.config.services),
      node,
    );
  }
  if (await isUnitPulledInAtBoot(node.lastDaemon, node)) return passedWithAdvice(startsWithoutMusterResult);
  return failUnlessScriptStarts(
    `neither ${musterServiceUnit} nor ${node.lastDaemon} is enabled`,
    'muster install',
    node,
  );
}

/** muster cannot tell whether a script reaches its line, so a start script leaves the verdict open. */
async function failUnlessScriptStarts(message: string, command: string, node: NextBootContext): Promise<CheckOutcome> {
  // The search reads every unit and script of the boot, which monitoring should not pay for each minute.
  if (!node.isThorough)
    return failAsDisabled(message, command, {
      is: 'disabled',
      summary: 'neither systemd nor muster would start the cluster',
    });

  const found = await findOtherClusterStarters(node, { clock: node.ports.clock, signal: node.signal });
  const summary = 'a script or a timer may start the cluster without muster';
  const doubts = found.starters.map(describeStartScript);
  if (found.triggeredUnits.has(node.lastDaemon)) doubts.push(`a timer or a path unit starts ${node.lastDaemon}`);
  if (doubts.length > 0)
    return combineCheckOutcomes([
      passedWithAdvice(startsWithoutMusterResult),
      ...doubts.map(doubt => inconclusiveOutcome({ doubt, summary })),
    ]);

  if (found.unexplained === undefined && found.failures.length === 0) return failAsDisabled(message, command);
  return failAsDisabled(message, command, {
    is: 'disabled',
    summary: 'nothing that muster can see would start the cluster',
  });
}

function failAsDisabled(message: string, command: string, nextBoot: NextBootEffect = { is: 'disabled' }): CheckOutcome {
  const remedy = `to start it at boot: ${command}`;
  return failedWithAlarms({ code: 'not-at-boot', severity: 'note', message, remedy, nextBoot });
}

/** A file that lists no daemon does not keep the cluster down for one of its services. */
export function getEffectOfFailedService(unit: string, { services }: NodeFacts): NextBootEffect {
  return findLastClusterDaemon(services) === undefined ? createCannotRunResourceEffect(unit) : staysDownEffect;
}

export async function checkServicesLoad(node: NextBootContext): Promise<CheckOutcome> {
  const parts = listEssentialServices(node.config).map(async unit => {
    const forecast = await forecastUnitLoadFailure(await node.unit(unit), node);
    if (forecast === undefined || forecast.is === 'returns') return checkPassed;
    if (forecast.is === 'unknown') return inconclusiveOutcome(forecast.reason);
    return failedWithAlarms(
      createNextBootWarning(forecast.code, forecast.reason, forecast.remedy, getEffectOfFailedService(unit, node)),
    );
  });
  return combineCheckOutcomes(await Promise.all(parts));
}

export async function checkRejoinGuardHold(node: NextBootContext): Promise<CheckOutcome> {
  const { held, trouble } = await node.guard.previewDecision();
  // muster-guard.service records a clean shutdown only when it stops, so a running node looks as if it had crashed.
  // muster ignores that, unless the unit cannot use its state folder and so could not record the shutdown.
  if (held === undefined || (trouble === undefined && isUp(await node.unit(rejoinGuardUnit)))) return checkPassed;
  return failedWithAlarms(
    createNextBootWarning('would-be-held', `the rejoin guard would hold this node: ${held.reason}`, held.advice),
  );
}

/** A failed start overrules all checks until the cluster has started again. */
export async function checkLastStartSucceeded(node: NextBootContext): Promise<CheckOutcome> {
  const run = await node.lastBootRun();
  if (run?.outcome !== 'failed') return checkPassed;
  const { inactiveExitAt } = await node.unit(node.lastDaemon);
  const failedAt = isoTimeToEpochMs(run.startedAt) + run.durationMs;
  if (node.isClusterUp && monotonicToWallTime(inactiveExitAt, node.ports.clock) > failedAt) return checkPassed;
  return inconclusiveOutcome(`the last start has failed: ${run.reason}`);
}
