import { planRun } from '../config/plan.ts';
import { loadConfigOrThrow } from '../control/load.ts';
import { readUnitTimeouts } from '../checks/file/delays.ts';
import { createNodeFacts } from '../checks/node-facts.ts';
import { logError } from '../lib/debug-log.ts';
import { exitStatus } from '../messages/exit-status.ts';
import { renderPlanAsGraphviz } from '../report/plan-dot.ts';
import { buildPlanJson, renderPlan } from '../report/plan.ts';
import { installStopOrderDropIns } from '../setup/install.ts';
import { runAllPermittedChecks } from '../status/next-boot.ts';
import { createPastTenseChangePrinter } from './change-log.ts';
import type { CommandContext } from './call.ts';
import { createNeedsRootError } from './usage-errors.ts';
import { createInstallContext, rethrowAsInstallFailure } from './change-installation.ts';
import type { VerbOptions } from './verbs.ts';

/**
 * Shows whether the node would start after a reboot, the start order, the longest wait and any problems. Exits with 1
 * for an error, and with `--strict` for a warning too. Only `--fix` changes anything: it rewrites the systemd drop-ins
 * that muster generates from muster.yaml.
 */
export async function runPlanCommand(context: CommandContext<VerbOptions<'plan'>>): Promise<number> {
  const { fix, strict } = context.options;
  if (fix && context.system.userId !== 0)
    throw createNeedsRootError('muster plan --fix writes below /etc/systemd/system', 'muster plan');
  const config = await loadConfigOrThrow(context);

  return context.withReadOnlyPorts(async ports => {
    if (fix)
      await installStopOrderDropIns(
        config,
        createInstallContext(context.system, ports, createPastTenseChangePrinter(context.printProgress)),
      ).catch(rethrowAsInstallFailure);
    return context.interruptible(async signal => {
      const [{ findings: all, nextBoot }, timeouts] = await Promise.all([
        runAllPermittedChecks(context, config, { ports, signal }),
        readUnitTimeouts(createNodeFacts(config, ports, { signal })).catch(logError),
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
        json: planned => buildPlanJson(planned, all, ok, nextBoot),
        dot: planned => renderPlanAsGraphviz(planned, all),
      });
      return ok ? exitStatus.success : exitStatus.failure;
    });
  });
}
