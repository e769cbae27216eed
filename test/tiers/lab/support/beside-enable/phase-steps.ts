/** Brings muster's node into a phase of its wait for the SAN. */
import type { Phase } from '../boot-phases.ts';
import { bootWithoutSan, withMuster, type Step } from './life.ts';
import { until } from './waiting-unit-steps.ts';

export function configFor({ fields }: Phase): string {
  return `version: 1\n${fields}prerequisites:\n  san: { path: /srv/san }\n`;
}

/** The other node has its cluster by then. */
export function bootInto({ reach }: Phase): Step[] {
  return [...bootWithoutSan, withMuster(reach)];
}

export function typeMusterUp(options = ''): Step {
  const hasTakenOver = until(`grep -q '"trigger": *"manual"' /run/muster/state.json`);
  return withMuster(`setsid muster up ${options} >/dev/null 2>&1 </dev/null & ${hasTakenOver}`);
}
