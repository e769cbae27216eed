import { wrapAdviceSteps } from '../../src/report/text/remedy-steps.ts';

/** The lines of an advice under its label, for tests that are about which advice is given. */
export function shownAs(advice: string, label = 'to do', columns = 80): string {
  return `${wrapAdviceSteps(`  ${label}:`.padEnd(11), advice, columns).join('\n')}\n`;
}
