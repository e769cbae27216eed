import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { hiddenStopLives } from '../../lab/support/beside-enable/events/hidden-stops.ts';

compareBesideEnable(hiddenStopLives);
