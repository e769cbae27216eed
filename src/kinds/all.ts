/** `all: [CHECKS]` is met when all its parts are met at the same time. */
import { defineListKind } from './combinations.ts';

export const allKind = defineListKind('all', 'all parts are met', partCount => partCount);
