/** `not: CHECK` is met when its part was checked and is not met. */
import * as z from 'zod/mini';
import {
  combineConditions,
  defineListKind,
  notCheckedYetObservation,
  partSchema,
  type CombinedSettings,
} from './combinations.ts';
import { met, unknown, unmet, type Kind, type Observation } from './condition.ts';
import { mapped } from './fields.ts';

export const notKind: Kind<CombinedSettings> = {
  ...defineListKind('not', 'its part was checked and is not met', () => 1),
  parts: { path: ['not'], form: 'one' },
  schema: mapped(z.strictObject({ not: partSchema }), ({ not }) => ({ parts: [not] })),
  condition: ({ parts }, { clock }, _polling, createPart) =>
    combineConditions(parts.map(createPart), invertObservation, clock),
};

/**
 * Inverts the result of the check inside `not:`. An `unknown` result stays unknown, because that check may really be
 * met. A `broken` check will never be met, so it satisfies `not:`.
 */
function invertObservation(observations: readonly Observation[]): Observation {
  const { status, reason, hint } = observations[0] ?? notCheckedYetObservation;
  if (status === 'unknown') return unknown(reason, hint);
  return status === 'met' ? unmet(`must not be met, but is: ${reason}`) : met(`not met, as required: ${reason}`);
}
