/** Prints whether this node will come back after a reboot. */
import { shortList } from '../../lib/text.ts';
import { isAlarming, type NextBoot } from '../../outlook/next-boot.ts';
import { Page, type Style, type Tone } from './layout.ts';

/**
 * Returns the text that says whether this node's cluster will start after a reboot, with all reasons. `muster install`
 * and `muster down` print it.
 */
export function renderNextBoot(nextBoot: NextBoot, style: Style): string {
  const page = new Page(style);
  addNextBoot(page, nextBoot);
  if (nextBoot.outcome === 'unknown') page.remedy('  to do:   ', 'watch the next reboot, and then read: muster report');
  return String(page);
}

/**
 * Adds the "After a reboot" line to `muster status`. It lists reasons only if the cluster is enabled but would not
 * start. Otherwise they would distract from the advice about the node's present state.
 */
export function addBriefly(page: Page, nextBoot: NextBoot): void {
  addNextBoot(page, isAlarming(nextBoot) ? nextBoot : { ...nextBoot, reasons: [] });
}

export function addNextBoot(page: Page, nextBoot: NextBoot): void {
  const { summary, reasons, unknown, limits = [] } = nextBoot;
  page.say('After a reboot ', summary, 'After a reboot', getNextBootTone(nextBoot));
  // Even a node that would start after a reboot can have listed problems, which would keep it down after `muster
  // install`. They get the label "beware" instead of "why".
  const label = nextBoot.outcome === 'starts' ? '  beware:  ' : '  why:     ';
  for (const { code, message, remedy } of reasons) {
    page.say(label, `${message} [${code}]`);
    page.remedy('  to do:   ', remedy);
  }
  if (unknown.length > 0) page.say('  unknown: ', shortList(unknown, 3, '; '));
  if (nextBoot.outcome === 'starts')
    page.say('  note:    ', 'muster does not check hardware, kernel, and the settings of your own services');
  if (nextBoot.outcome === 'starts' && limits.length > 0)
    page.say('  note:    ', `on this node it cannot check ${shortList(limits, 3, '; ')}`);
}

function getNextBootTone(nextBoot: NextBoot): Tone {
  if (nextBoot.outcome === 'starts') return 'good';
  return isAlarming(nextBoot) ? 'bad' : 'doubtful';
}

/** `muster install` exits with 0 even if the node would stay down, so its last lines must leave no doubt. */
export function warningAfterInstall(nextBoot: NextBoot): string {
  if (!isAlarming(nextBoot)) return '';
  return 'WARNING: muster is installed, but the next boot would NOT go well.\nFix the above before you reboot; to check: muster plan --strict\n';
}
