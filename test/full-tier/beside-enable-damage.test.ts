import { compareBesideEnable } from '../lab-tier/support/beside-enable/compare.ts';
import { damageLives } from '../lab-tier/support/beside-enable/fallback-events.ts';

compareBesideEnable(damageLives);
