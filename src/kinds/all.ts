/** `all: [CHECKS]` is met when all its parts are met at the same time. */
import { defineCombinationKind } from './combinations.ts';

export const allKind = defineCombinationKind('all', 'all parts are met', partCount => partCount);
