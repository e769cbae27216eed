import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { removalLives } from '../../lab/support/beside-enable/events/removal.ts';

compareBesideEnable(removalLives);
