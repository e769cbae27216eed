/** `all: [CHECKS]` is met when all its parts are met at the same time. */
import { defineCombinationKind } from '../../shared/combine-parts.ts';

export const allKind = defineCombinationKind('all', 'all parts are met', partCount => partCount);
