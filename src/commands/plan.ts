import { createNodeFacts } from '../advice/checks/node-facts.ts';
import { readUnitTimeouts } from '../advice/file/delays.ts';
import { runAllPermittedChecks } from '../advice/next-boot/permitted-checks.ts';
import { planRun } from '../config/worst-case-plan.ts';
import { logError } from '../lib/debug-log.ts';
import { exitStatus } from '../lib/messages/exit-status.ts';
import { renderPlanAsGraphviz } from '../report/formats/plan-graphviz.ts';
import { buildPlanJson, renderPlan } from '../report/text/plan.ts';
import { createInstallContext, rethrowAsInstallFailure } from './install/change-installation.ts';
import { createPastTenseChangePrinter } from './install/change-log.ts';
import { installStopOrderDropIns } from './install/install-muster.ts';
import type { CommandContext } from './shared/command-context.ts';
import { loadConfigOrThrow, saveValidFile } from './shared/require-config.ts';
import { createNeedsRootError } from './shared/usage-errors.ts';
import type { VerbOptions } from './verbs.ts';

/**
 * Shows whether the node would start after a reboot, the start order, the longest wait and any problems. Exits with 1
 * for an error, and with `--strict` for a warning too. Only `--fix` changes anything: it rewrites the systemd drop-ins
 * that muster generates from muster.yaml, and the last valid copy of that file.
 */
export async function runPlanCommand(context: CommandContext<VerbOptions<'plan'>>): Promise<number> {
  const { fix, strict } = context.options;
  if (fix && context.system.userId !== 0)
    throw createNeedsRootError('muster plan --fix writes below /etc/systemd/system', 'muster plan');
  const config = await loadConfigOrThrow(context);
  if (fix && context.usesBootFile) await saveValidFile(context);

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
