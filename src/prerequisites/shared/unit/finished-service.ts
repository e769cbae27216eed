/** Decides whether a service has finished, also after systemd has unloaded it because no other unit refers to it. */
import type { Ports } from '../../../system/ports.ts';
import { hasReturnedFromRescue } from '../../../system/systemd/earlier-boots.ts';
import { readLoggedFinish } from '../../../system/systemd/logged-finish.ts';
import { exitedCode, type UnitDetails } from '../../../system/systemd/properties.ts';
import { met, type WaitingRun } from '../../condition.ts';
import type { UnitConditionContext, UnitConditionRules } from './unit-condition.ts';

type Wanted = 'active' | 'finished';

export function hasFinished(
  { service, ...unit }: UnitDetails,
  { ran }: Pick<UnitConditionContext, 'ran'>,
  wanted: Wanted,
): boolean {
  if (!service || unit.activeState !== 'inactive' || service.result !== 'success') return false;
  const isOneshot = service.type === 'oneshot' && !service.remainAfterExit;
  const wasReset = unit.stateChangeAt > unit.inactiveEnterAt;
  const hasRun = ran || (unit.inactiveEnterAt > 0 && !wasReset);
  return hasRun && (isOneshot || wanted === 'finished');
}

/** If ExecCondition= or the start limit has kept the unit from running again, its earlier run still counts. */
function wasRepeatRefused({ service }: UnitDetails, wanted: Wanted): boolean {
  if (service?.result !== 'exec-condition' && service?.result !== 'start-limit-hit') return false;
  return wanted === 'finished' || (service.type === 'oneshot' && !service.remainAfterExit);
}

/**
 * Keeps muster from waiting for a forgotten unit again, and from repeating its job. The record of the run comes first,
 * because the journal has no success if the log level is above `info`.
 */
export function withForgottenFinish(
  rules: UnitConditionRules,
  wanted: Wanted,
  ports: Ports,
  run: WaitingRun | undefined,
): UnitConditionRules {
  async function hasRunUnseen(details: UnitDetails, signal: AbortSignal): Promise<boolean> {
    const mayBeForgotten = details.inactiveEnterAt === 0 && hasFinished(details, { ran: true }, wanted);
    if (!mayBeForgotten) return false;
    if (run?.hasSeenFinish(details.name)) return true;
    const hasExited = details.service?.mainExitCode === exitedCode && details.service.mainExitStatus === 0;
    if (hasExited && (await hasReturnedFromRescue(ports.systemd))) return true;
    return (await readLoggedFinish(details.id, ports, signal)) > 0;
  }

  return {
    ...rules,
    async byDetails(details, context) {
      if (wasRepeatRefused(details, wanted) && run?.hasSeenFinish(details.name))
        return met(`${details.name} has finished successfully`);
      if (hasFinished(details, context, 'finished')) run?.recordFinish(details.name);
      else if (context.failures === 'seen') run?.forgetFinish(details.name);
      const ran = context.ran || (await hasRunUnseen(details, context.signal));
      return rules.byDetails(details, { ...context, ran });
    },
  };
}
