/** Prints the result of `muster check`. */
import type { Finding } from '../../lib/messages/findings/findings.ts';
import { formatCount } from '../../lib/text/phrasing.ts';
import type { Observation } from '../../prerequisites/condition.ts';
import { prependDescription } from '../phrases/states.ts';
import { TerminalPage, type StatusTone, type TerminalStyle } from './layout.ts';
import { addFindingsSection } from './report.ts';
import { displayWidth, padEnd } from './wrap.ts';

/** The result of one check of one prerequisite. */
export interface PrerequisiteCheckResult extends Omit<Observation, 'reasonCode'> {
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
export function renderCheckResults(
  results: readonly PrerequisiteCheckResult[],
  style: TerminalStyle,
  findings: readonly Finding[] = [],
): string {
  const page = new TerminalPage(style);
  const names = page.measureNameColumn(results, 20);

  const groups = Object.groupBy(results, getCheckTone);
  for (const tone of ['good', 'doubtful', 'bad'] as const)
    for (const { name, description, text, required, status, reason, hint } of groups[tone] ?? []) {
      const first = `${status.padEnd(7)}  ${padEnd(page.sanitize(name), names)}  `;
      page.addWrapped(
        first,
        prependDescription(description, reason || text) + (required ? '' : ' (optional)'),
        status,
        tone,
      );
      if (status !== 'met') page.addRemedy(' '.repeat(displayWidth(first)), hint);
    }

  const { good = [], bad } = groups;
  const unmet = bad && `${formatCount(bad.length, 'required prerequisite')} ${bad.length === 1 ? 'is' : 'are'} not met`;
  page.add(`${good.length} of ${results.length} met; ${unmet ?? 'all required prerequisites are met'}`);

  addFindingsSection(page, findings);
  return String(page);
}

function getCheckTone({ status, required }: PrerequisiteCheckResult): StatusTone {
  if (status === 'met') return 'good';
  return required ? 'bad' : 'doubtful';
}
