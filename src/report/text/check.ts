/** Prints the result of `muster check`. */
import type { Observation } from '../../kinds/condition.ts';
import { count } from '../../lib/text.ts';
import type { Finding } from '../../messages/findings.ts';
import { described } from '../phrases/phase.ts';
import { Page, type Style, type Tone } from './layout.ts';
import { addFindings } from './report.ts';
import { padEnd, widthOf } from './wrap.ts';

/** The result of one check of one prerequisite. */
export interface Checked extends Omit<Observation, 'reasonCode'> {
  readonly name: string;
  readonly kind: string;
  readonly description?: string;
  readonly text: string;
  readonly required: boolean;
}

/**
 * Returns the output of `muster check`. Unmet required prerequisites come last in the list, near the prompt, where the
 * reader looks first. `findings` are further problems of the node or of muster.yaml.
 */
export function renderCheck(results: readonly Checked[], style: Style, findings: readonly Finding[] = []): string {
  const page = new Page(style);
  const names = page.widest(results, 20);

  const groups = Object.groupBy(results, getCheckTone);
  for (const tone of ['good', 'doubtful', 'bad'] as const)
    for (const { name, description, text, required, status, reason, hint } of groups[tone] ?? []) {
      const first = `${status.padEnd(7)}  ${padEnd(page.clean(name), names)}  `;
      page.say(first, described(description, reason || text) + (required ? '' : ' (optional)'), status, tone);
      if (status !== 'met') page.remedy(' '.repeat(widthOf(first)), hint);
    }

  const { good = [], bad } = groups;
  const unmet = bad && `${count(bad.length, 'required prerequisite')} ${bad.length === 1 ? 'is' : 'are'} not met`;
  page.add(`${good.length} of ${results.length} met; ${unmet ?? 'all required prerequisites are met'}`);

  addFindings(page, findings);
  return String(page);
}

function getCheckTone({ status, required }: Checked): Tone {
  if (status === 'met') return 'good';
  return required ? 'bad' : 'doubtful';
}
