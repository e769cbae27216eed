import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { raceLives } from '../../lab/support/beside-enable/events/race.ts';

compareBesideEnable(raceLives);
