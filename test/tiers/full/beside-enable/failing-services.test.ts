import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { failingServiceLives } from '../../lab/support/beside-enable/events/failing-services.ts';

compareBesideEnable(failingServiceLives);
