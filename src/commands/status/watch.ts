/** `muster status --watch`. */
import { logError } from '../../lib/debug-log.ts';
import type { Milliseconds } from '../../lib/duration.ts';
import { exitStatus } from '../../lib/messages/exit-status.ts';
import { addRemedyStepsToJson } from '../../lib/messages/remedy-steps.ts';
import { openRedrawableScreen } from '../../report/live/screen.ts';
import type { NextBootVerdict } from '../../report/next-boot-verdict.ts';
import type { CommandContext } from '../shared/command-context.ts';
import { getStateFilePath } from '../shared/latest-run.ts';
import type { StatusView } from '../status/view.ts';
import { gatherNodeStatus } from './inspect/node.ts';
import { buildStatusDocument, serializeStatusWithoutDurations } from './output/json-and-metrics.ts';
import { renderStatusText } from './output/text.ts';

/**
 * The usual time between two refreshes. muster must poll, because the elapsed time on screen advances and the services
 * do not report changes.
 */
const usualInterval: Milliseconds = 2000;
/**
 * The shortest time between two refreshes of the status. It limits the load, because each refresh queries the cluster
 * daemons.
 */
const shortestInterval: Milliseconds = 500;
/**
 * How long muster reuses its answer to "would this node start after a reboot?". The answer is expensive, because it
 * checks every required prerequisite.
 */
const forecastCacheMs: Milliseconds = 60_000;

/**
 * Refreshes the status every two seconds and whenever a run writes its state file, until `signal` aborts or stdout
 * closes. A terminal is redrawn in place. Elsewhere it prints again only if more than the elapsed time has changed.
 */
export async function watchStatus(context: CommandContext, signal: AbortSignal): Promise<number> {
  const { clock, files } = context.host;
  const show = await createStatusPrinter(context);
  let changed = new AbortController();
  files.watch(getStateFilePath(context), () => changed.abort(), signal);

  let forecast: { readonly at: Milliseconds; readonly nextBoot: NextBootVerdict | undefined } | undefined;
  while (context.console.outIsOpen()) {
    changed = new AbortController();
    let notices = '';
    const capturingContext = context.withStderr(text => (notices += text));
    const known = forecast && clock.now() - forecast.at < forecastCacheMs ? forecast.nextBoot : undefined;
    const view = await gatherNodeStatus(capturingContext, signal, {}, known);
    if (known === undefined) forecast = { at: clock.now(), nextBoot: view.nextBoot };

    signal.throwIfAborted();
    show(view, notices);

    await clock.sleep(shortestInterval, signal);
    if (changed.signal.aborted) continue;
    await clock.sleep(usualInterval - shortestInterval, AbortSignal.any([signal, changed.signal])).catch(logError);
    signal.throwIfAborted();
  }
  return exitStatus.success;
}

/**
 * Returns the function that prints each refreshed status, together with any warnings that came up while muster gathered
 * it.
 */
async function createStatusPrinter(
  context: Pick<CommandContext, 'options' | 'console' | 'canRedraw' | 'style'>,
): Promise<(view: StatusView, notices: string) => void> {
  const { console, options, style } = context;
  if (options.format === 'text' && context.canRedraw(console.outIsTerminal)) {
    const screen = await openRedrawableScreen(console.out);
    return (view, notices) => {
      const columns = console.columns() - 1;
      const lines = (renderStatusText(view, { ...style, columns }) + notices).trimEnd().split('\n');
      const rows = Math.max(1, console.rows() - 1);
      screen.draw([], lines.slice(0, rows), console.columns());
    };
  }

  let shown: string | undefined;
  let shownNotices = '';
  return (view, notices) => {
    if (notices !== shownNotices) console.err(notices);
    shownNotices = notices;

    const now = serializeStatusWithoutDurations(view);
    if (now === shown) return;
    if (options.format === 'json') console.out(`${JSON.stringify(addRemedyStepsToJson(buildStatusDocument(view)))}\n`);
    else console.out((shown === undefined ? '' : '\n') + renderStatusText(view, style));
    shown = now;
  };
}
