import { planRun } from '../config/plan.ts';
import { unitTimeouts } from '../findings/delays.ts';
import { findingsByHand } from '../findings/findings.ts';
import { look } from '../findings/node-facts.ts';
import { planDocument, planDot, renderPlan } from '../report/plan.ts';
import { fixStopOrder } from '../setup/install.ts';
import type { Call } from './context.ts';
import { loadOrExplain } from './load.ts';
import { expectRoot, installContext, throwInWords } from './setup.ts';

/**
 * Shows the start order, the longest wait and the findings. The exit status is 1 for an error, and with `strict` for
 * a warning too. Only `fix` changes anything: the drop-ins that follow from the file, such as the stop order.
 */
export async function plan(call: Call<{ fix?: boolean; strict?: boolean }>): Promise<number> {
  const { fix, strict } = call.options;
  if (fix) expectRoot(call, 'muster plan --fix writes below /etc/systemd/system', 'muster plan');
  const config = await loadOrExplain(call);
  return call.withPortsToLook(async ports => {
    if (fix) await fixStopOrder(config, installContext(call, ports, call.say)).catch(throwInWords);
    return call.interruptible(async signal => {
      const node = look(config, ports, { signal });
      const finding = findingsByHand(node, ports.commands, signal);
      const [found, timeouts] = await Promise.all([finding, unitTimeouts(node).catch(() => undefined)]);
      signal.throwIfAborted();
      const ok = found.every(({ severity }) => severity === 'note' || (severity === 'warning' && !strict));
      call.print(planRun(config, timeouts), {
        text: (planned, style) => renderPlan(planned, found, style),
        json: planned => planDocument(planned, found, ok),
        dot: planned => planDot(planned, found),
      });
      return ok ? 0 : 1;
    });
  });
}
