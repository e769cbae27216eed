import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { faultLives } from '../../lab/support/beside-enable/events/fault.ts';

compareBesideEnable(faultLives);
