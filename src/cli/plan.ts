import type { Config } from '../config/config.ts';
import { planRun } from '../config/plan.ts';
import { unitTimeouts } from '../findings/delays.ts';
import { findingsByHand } from '../findings/findings.ts';
import { look } from '../findings/sight.ts';
import { ToldError } from '../messages/catalogue.ts';
import type { Finding } from '../messages/findings.ts';
import type { Ports } from '../ports.ts';
import { planDocument, planDot, renderPlan } from '../report/plan.ts';
import { applyStopOrder } from '../setup/files.ts';
import { interruptible, textOptions, withPortsToLook, type CliContext, type CommonOptions } from './context.ts';
import { loadOrExplain } from './load.ts';
import { installContext, inWords } from './setup.ts';

export interface PlanOptions extends Omit<CommonOptions, 'format'> {
  readonly format: 'text' | 'json' | 'dot';
  readonly fix?: boolean;
  readonly strict?: boolean;
}

/**
 * Shows the start order, the longest wait and the findings. The exit status is 1 for an error, and with `strict` for a warning too. Only `fix`
 * changes anything: the stop order.
 */
export async function plan(options: PlanOptions, context: CliContext): Promise<number> {
  const { console, system } = context;
  const fix = options.fix === true;
  if (fix && system.userId !== 0)
    throw new ToldError('needs-root', {
      what: 'muster plan --fix writes below /etc/systemd/system',
      look: 'muster plan',
    });
  const common = { ...options, format: options.format === 'json' ? 'json' : 'text' } as const;
  const config = await loadOrExplain(context, common);
  return await withPortsToLook(context, common, async ports => {
    if (fix) {
      const say = (line: string) => options.quiet === true || console.err(`${line}\n`);
      await applyStopOrder(config, installContext(context, ports, say)).catch((error: unknown) => {
        throw inWords(error);
      });
    }
    return await interruptible(context, signal => show(config, options, { context, ports, signal }));
  });
}

interface Looking {
  readonly context: CliContext;
  readonly ports: Ports;
  readonly signal: AbortSignal;
}

async function show(config: Config, options: PlanOptions, { context, ports, signal }: Looking): Promise<number> {
  const sight = look(config, ports, { signal });
  const [found, timeouts] = await Promise.all([
    findingsByHand(sight, ports.commands, signal),
    unitTimeouts(sight).catch(() => undefined),
  ]);
  signal.throwIfAborted();
  const planned = planRun(config, timeouts);
  const ok = passes(found, options.strict === true);
  const { console } = context;
  if (options.format === 'json') console.out(`${JSON.stringify(planDocument(planned, found, ok), null, 2)}\n`);
  else if (options.format === 'dot') console.out(planDot(planned, found));
  else if (options.quiet !== true) console.out(renderPlan(planned, found, textOptions(context, options)));
  return ok ? 0 : 1;
}

function passes(found: readonly Finding[], strict: boolean): boolean {
  return found.every(({ severity }) => severity === 'note' || (severity === 'warning' && !strict));
}
