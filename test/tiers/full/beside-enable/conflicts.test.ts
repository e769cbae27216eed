import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { conflictLives } from '../../lab/support/beside-enable/events/conflict.ts';

compareBesideEnable(conflictLives);
