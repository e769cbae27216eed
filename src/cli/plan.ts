import { planRun } from '../config/plan.ts';
import { loadOrExplain } from '../control/load.ts';
import { unitTimeouts } from '../checks/file/delays.ts';
import { look } from '../checks/node-facts.ts';
import { logError } from '../lib/debug-log.ts';
import { exitStatus } from '../messages/exit-status.ts';
import { planDot } from '../report/plan-dot.ts';
import { planDocument, renderPlan } from '../report/plan.ts';
import { fixStopOrder } from '../setup/install.ts';
import { checkEverything } from '../status/next-boot.ts';
import { inPastTense } from './change-log.ts';
import type { Call } from './call.ts';
import { createNeedsRootError } from './usage-errors.ts';
import { installContext, throwInWords } from './change-installation.ts';
import type { VerbOptions } from './verbs.ts';

/**
 * Shows whether the node would start after a reboot, the start order, the longest wait and any problems. Exits with 1
 * for an error, and with `--strict` for a warning too. Only `--fix` changes anything: it rewrites the systemd drop-ins
 * that muster generates from muster.yaml.
 */
export async function runPlanCommand(context: Call<VerbOptions<'plan'>>): Promise<number> {
  const { fix, strict } = context.options;
  if (fix && context.system.userId !== 0)
    throw createNeedsRootError('muster plan --fix writes below /etc/systemd/system', 'muster plan');
  const config = await loadOrExplain(context);

  return context.withReadOnlyPorts(async ports => {
    if (fix)
      await fixStopOrder(config, installContext(context.system, ports, inPastTense(context.printProgress))).catch(
        throwInWords,
      );
    return context.interruptible(async signal => {
      const [{ findings: all, nextBoot }, timeouts] = await Promise.all([
        checkEverything(context, config, { ports, signal }),
        unitTimeouts(look(config, ports, { signal })).catch(logError),
      ]);
      signal.throwIfAborted();

      // The verdict shows its own reasons. An error stands below as well, because it decides the exit status.
      const found = all.filter(
        finding =>
          finding.severity === 'error' || !nextBoot?.reasons.some(({ message }) => message === finding.message),
      );
      const ok = all.every(({ severity }) => severity === 'note' || (severity === 'warning' && !strict));
      context.print(planRun(config, timeouts), {
        text: (planned, style) => renderPlan(planned, found, style, nextBoot),
        json: planned => planDocument(planned, all, ok, nextBoot),
        dot: planned => planDot(planned, all),
      });
      return ok ? exitStatus.success : exitStatus.failure;
    });
  });
}
