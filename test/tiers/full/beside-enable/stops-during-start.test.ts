import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { stopDuringStartLives } from '../../lab/support/beside-enable/events/stops-during-start.ts';

compareBesideEnable(stopDuringStartLives);
