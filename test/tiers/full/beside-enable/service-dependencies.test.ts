import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { serviceDependencyLives } from '../../lab/support/beside-enable/events/service-dependencies.ts';

compareBesideEnable(serviceDependencyLives);
