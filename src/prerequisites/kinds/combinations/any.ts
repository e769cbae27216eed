/** `any: [CHECKS]` is met when at least one of its parts is met. */
import { defineCombinationKind } from '../../shared/combine-parts.ts';

export const anyKind = defineCombinationKind('any', 'at least one part is met', () => 1);
