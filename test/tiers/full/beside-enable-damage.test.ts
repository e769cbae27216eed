import { compareBesideEnable } from '../lab/support/beside-enable/compare.ts';
import { damageLives } from '../lab/support/beside-enable/fallback-events.ts';

compareBesideEnable(damageLives);
