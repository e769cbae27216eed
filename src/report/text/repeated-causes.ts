/** Prints a long cause in full only once, because several parts of a report quote the same one. */
import type { WholeBootReport } from '../boot/whole-boot.ts';
import { TerminalPage, type TerminalStyle, type TextHighlight } from './layout.ts';

/** A cause of up to this many characters is easier to read again than to look up. */
const maxRepeatedLength = 120;
/** A repetition keeps the first words, so that the reader can find the cause above. */
const firstWords = /^.{1,50}(?= )/u;

type Shortener = (text: string) => string;

/** Returns a function that must get the texts in their printed order. It shortens the causes that it has seen before. */
export function createRepeatedCauseShortener({ prerequisites, services, events, boot }: WholeBootReport): Shortener {
  const details = [...prerequisites, ...services, ...(boot?.waits ?? [])].map(({ detail }) => detail);
  const reasons = events.flatMap(event => (event.type === 'prerequisite-observed' ? event.reason : []));
  // The events of a stored report are not validated.
  const causes = new Set(
    [...details, ...reasons].filter(cause => typeof cause === 'string' && cause.length > maxRepeatedLength),
  );
  const printed = new Set<string>();

  return text => {
    let shortened = text;
    for (const cause of causes) {
      if (!shortened.includes(cause)) continue;
      if (printed.has(cause))
        shortened = shortened.replace(cause, () => `${firstWords.exec(cause)?.[0] ?? ''} ... (as above)`);
      printed.add(cause);
    }
    return shortened;
  };
}

export class PageWithoutRepeatedCauses extends TerminalPage {
  readonly #shorten: Shortener;

  constructor(style: TerminalStyle, report: WholeBootReport) {
    super(style);
    this.#shorten = createRepeatedCauseShortener(report);
  }

  override addWrapped(label: string, text: string, word?: string, highlight?: TextHighlight): void {
    super.addWrapped(label, this.#shorten(text), word, highlight);
  }
}
