/** `any: [CHECKS]` is met when at least one of its parts is met. */
import { defineListKind } from './combinations.ts';

export const anyKind = defineListKind('any', 'at least one part is met', () => 1);
