import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { parkedDependencyLives } from '../../lab/support/beside-enable/events/parked-dependencies.ts';

compareBesideEnable(parkedDependencyLives);
