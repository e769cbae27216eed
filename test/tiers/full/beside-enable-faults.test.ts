import { compareBesideEnable } from '../lab/support/beside-enable/compare.ts';
import { faultLives } from '../lab/support/beside-enable/fault-events.ts';

compareBesideEnable(faultLives);
