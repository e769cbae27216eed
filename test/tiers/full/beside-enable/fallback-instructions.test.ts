import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { instructionLives } from '../../lab/support/beside-enable/events/fallback-instructions.ts';

compareBesideEnable(instructionLives);
