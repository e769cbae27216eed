/** Prints whether this node will come back after a reboot. */
import { formatShortList } from '../../lib/text/phrasing.ts';
import { isNextBootAlarming, type NextBootVerdict } from '../next-boot-verdict.ts';
import { TerminalPage, type StatusTone, type TerminalStyle } from './layout.ts';

/**
 * Returns the text that says whether this node's cluster will start after a reboot, with all reasons. `muster install`
 * and `muster down` print it.
 */
export function renderNextBoot(nextBoot: NextBootVerdict, style: TerminalStyle): string {
  const page = new TerminalPage(style);
  addNextBootSection(page, nextBoot);
  if (nextBoot.outcome === 'unknown')
    page.addRemedy('  to do:   ', 'watch the next reboot, and then read: muster report');
  return String(page);
}

/**
 * Adds the "After a reboot" line to `muster status`. It lists reasons only if the cluster is enabled but would not
 * start. Otherwise they would distract from the advice about the node's present state.
 */
export function addBriefNextBootSection(page: TerminalPage, nextBoot: NextBootVerdict): void {
  addNextBootSection(page, isNextBootAlarming(nextBoot) ? nextBoot : { ...nextBoot, reasons: [] });
}

export function addNextBootSection(page: TerminalPage, nextBoot: NextBootVerdict): void {
  const { summary, reasons, unknown, limits = [] } = nextBoot;
  page.addWrapped('After a reboot ', summary, 'After a reboot', getNextBootTone(nextBoot));
  // Even a node that would start after a reboot can have listed problems, which would keep it down after `muster
  // install`. They get the label "beware" instead of "why".
  const label = nextBoot.outcome === 'starts' ? '  beware:  ' : '  why:     ';
  for (const { code, message, remedy } of reasons) {
    page.addWrapped(label, `${message} [${code}]`);
    page.addRemedy('  to do:   ', remedy);
  }
  if (unknown.length > 0) page.addWrapped('  unknown: ', formatShortList(unknown, 3, '; '));
  if (nextBoot.outcome === 'starts')
    page.addWrapped('  note:    ', 'muster does not check hardware, kernel, and the settings of your own services');
  if (nextBoot.outcome === 'starts' && limits.length > 0)
    page.addWrapped('  note:    ', `on this node it cannot check ${formatShortList(limits, 3, '; ')}`);
}

function getNextBootTone(nextBoot: NextBootVerdict): StatusTone {
  if (nextBoot.outcome === 'starts') return 'good';
  return isNextBootAlarming(nextBoot) ? 'bad' : 'doubtful';
}

/** `muster install` exits with 0 even if the node would stay down, so its last lines must leave no doubt. */
export function formatPostInstallWarning(nextBoot: NextBootVerdict): string {
  if (!isNextBootAlarming(nextBoot)) return '';
  return 'WARNING: muster is installed, but the next boot would NOT go well.\nFix the above before you reboot; to check: muster plan --strict\n';
}
