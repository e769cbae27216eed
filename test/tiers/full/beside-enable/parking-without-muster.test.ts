import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { parkingWithoutMusterLives } from '../../lab/support/beside-enable/events/parking-without-muster.ts';

compareBesideEnable(parkingWithoutMusterLives);
