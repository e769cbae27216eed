import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { damageLives } from '../../lab/support/beside-enable/events/fallback.ts';

compareBesideEnable(damageLives);
