import { compareBesideEnable } from '../../lab/support/beside-enable/compare.ts';
import { largeSiteLives } from '../../lab/support/beside-enable/events/large-site.ts';

compareBesideEnable(largeSiteLives);
