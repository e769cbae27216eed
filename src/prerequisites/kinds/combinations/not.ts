/** `not: CHECK` is met when its part was checked and is not met. */
import * as z from 'zod/mini';
import { met, unknown, unmet, type Observation, type PrerequisiteKind } from '../../condition.ts';
import {
  combineConditions,
  defineCombinationKind,
  nestedConditionSchema,
  uncheckedPartObservation,
  type CombinationSettings,
} from '../../shared/combine-parts.ts';
import { transformSchema } from '../../shared/fields.ts';

export const notKind: PrerequisiteKind<CombinationSettings> = {
  ...defineCombinationKind('not', 'its part was checked and is not met', () => 1),
  parts: { path: ['not'], form: 'one' },
  schema: transformSchema(z.strictObject({ not: nestedConditionSchema }), ({ not }) => ({ parts: [not] })),
  condition: ({ parts }, { clock }, _polling, createPart) =>
    combineConditions(parts.map(createPart), invertObservation, clock),
};

/**
 * Inverts the result of the check inside `not:`. An `unknown` result stays unknown, because that check may really be
 * met. A `broken` check will never be met, so it satisfies `not:`.
 */
function invertObservation(observations: readonly Observation[]): Observation {
  const { status, reason, hint } = observations[0] ?? uncheckedPartObservation;
  if (status === 'unknown') return unknown(reason, hint);
  return status === 'met' ? unmet(`must not be met, but is: ${reason}`) : met(`not met, as required: ${reason}`);
}
