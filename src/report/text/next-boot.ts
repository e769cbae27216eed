/** The answer to "will this node come back?" as text. */
import { shortList } from '../../lib/text.ts';
import { isAlarming, type NextBoot } from '../../reboot/next-boot.ts';
import { Page, type Style, type Tone } from './layout.ts';

/** For `muster install` and `muster down`. */
export function renderNextBoot(nextBoot: NextBoot, style: Style): string {
  const page = new Page(style);
  addNextBoot(page, nextBoot);
  return String(page);
}

/** For `muster status`, whose own `to do:` must not get lost among details that raise no alarm. */
export function addBriefly(page: Page, nextBoot: NextBoot): void {
  addNextBoot(page, isAlarming(nextBoot) ? nextBoot : { ...nextBoot, reasons: [] });
}

export function addNextBoot(page: Page, nextBoot: NextBoot): void {
  const { summary, reasons, unknown } = nextBoot;
  page.say('After a reboot ', summary, 'After a reboot', verdictOf(nextBoot));
  for (const { code, message, remedy } of reasons) {
    page.say('  why:     ', `${message} [${code}]`);
    page.remedy('  to do:   ', remedy);
  }
  if (unknown.length > 0) page.say('  unknown: ', shortList(unknown, 3, '; '));
}

function verdictOf(nextBoot: NextBoot): Tone {
  if (nextBoot.outcome === 'starts') return 'good';
  return isAlarming(nextBoot) ? 'bad' : 'doubtful';
}
