import { compareBesideEnable } from '../lab/support/beside-enable/compare.ts';
import { instructionLives } from '../lab/support/beside-enable/instruction-events.ts';

compareBesideEnable(instructionLives);
