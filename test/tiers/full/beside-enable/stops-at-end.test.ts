import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { stopAtEndLives } from '../../lab/support/beside-enable/events/stops-at-end.ts';

compareBesideEnable(stopAtEndLives);
